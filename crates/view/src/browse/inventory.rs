//! The inventory of an input: which kinds of file were provided, which are missing, and which files
//! were not recognised.

use storescope_bytes::store::StorePath;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::ids::file_roles;
use storescope_model::{Finding, Outcome, ids};

/// The roles of the files that a recovery depends on, as in
/// [`storescope_model::result::outcome::FileFate::role`].
const COMMIT_LOG_KINDS: [&str; 6] = [
    file_roles::COMMIT_LOG,
    file_roles::CONSUME_QUEUE,
    file_roles::INDEX,
    file_roles::CHECKPOINT,
    file_roles::ABORT,
    file_roles::CONFIG,
];
const PARTITION_KINDS: [&str; 5] = [
    file_roles::SEGMENT,
    file_roles::INDEX,
    file_roles::SNAPSHOT,
    file_roles::CHECKPOINT,
    file_roles::CONFIG,
];

/// What an input contains.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inventory {
    pub kinds: Vec<FileKind>,
    /// The files that have no role in the store.
    pub unrecognised: Vec<StorePath>,
    /// True if the input is a selection of files, so that a missing kind may exist on the broker.
    pub is_partial: bool,
}

/// One kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileKind {
    /// The role of the files. The texts `inventory.<id>` and `inventory.<id>.adds` name the kind
    /// and say what it adds to the result.
    pub id: &'static str,
    pub state: KindState,
}

/// Whether an input has a kind of file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KindState {
    Provided,
    /// Only some of the queues that the scanned messages name were provided.
    Partial {
        provided: usize,
        total: usize,
    },
    /// A queue file was provided, but not the messages that show which queue it belongs to.
    Unplaced,
    /// The only log file is a preallocated one without messages.
    Empty,
    Missing,
}

impl KindState {
    /// Returns the ID for style sheets, tests and the text `inventory.state.<id>`.
    pub fn id(self) -> &'static str {
        match self {
            Self::Provided => "provided",
            Self::Partial { .. } => "partial",
            Self::Unplaced => "unplaced",
            Self::Empty => "empty",
            Self::Missing => "missing",
        }
    }

    /// Returns the state in words, such as "1 of 57 queues".
    pub fn label(self, language: Language) -> String {
        match self {
            Self::Partial { provided, total } => language.plain(
                keys::COVERAGE_QUEUES,
                &facts! { provided = provided, total = total },
            ),
            _ => language.plain(&format!("inventory.state.{}", self.id()), &facts! {}),
        }
    }
}

impl Inventory {
    /// Returns the inventory of a recovered store.
    pub fn of(outcome: &Outcome) -> Self {
        let provided = || outcome.files.iter().filter(|file| file.before.is_some());
        let kinds: &[_] = if outcome.broker.has_partitions() {
            &PARTITION_KINDS
        } else {
            &COMMIT_LOG_KINDS
        };
        // `abort.bak` has the role of `abort`, but says nothing about the shutdown.
        let has = |kind: &str| {
            provided().any(|file| file.role == kind && file.path.as_str() != "abort.bak")
        };
        let unrecognised = provided().filter(|file| file.role == file_roles::OTHER);
        let mut kinds = states(kinds, has, &outcome.findings);
        if let Some(coverage) = outcome
            .queue_coverage()
            .filter(|coverage| coverage.provided > 0)
            && let Some(queues) = kinds
                .iter_mut()
                .find(|kind| kind.id == file_roles::CONSUME_QUEUE)
        {
            queues.state = KindState::Partial {
                provided: coverage.provided,
                total: coverage.total(),
            };
        }
        Self {
            kinds,
            unrecognised: unrecognised.map(|file| file.path.clone()).collect(),
            is_partial: Self::is_partial(outcome),
        }
    }

    /// Returns true if a store was assembled from single files, or lacks parts that the broker
    /// always has.
    pub fn is_partial(outcome: &Outcome) -> bool {
        outcome.findings.iter().any(|finding| {
            finding.id == ids::PARTS_MISSING
                || finding.is(FindingRole::PlacedFiles)
                || finding.is(FindingRole::UnplacedFile)
        })
    }

    /// Returns true if the input lacks `abort`, which the store may have had.
    pub fn lacks_abort(&self) -> bool {
        let is_missing =
            |kind: &FileKind| kind.id == file_roles::ABORT && kind.state == KindState::Missing;
        self.kinds.iter().any(is_missing)
    }

    /// Returns the inventory of an input that is not a store yet, from the findings of opening it.
    /// Returns `None` if no file was recognised.
    pub fn without_log(findings: &[Finding]) -> Option<Self> {
        let placed = findings
            .iter()
            .find(|finding| finding.is(FindingRole::PlacedFiles));
        let roles = placed.and_then(|finding| finding.facts.get("kinds")?.as_text());
        let has = |kind: &str| roles.is_some_and(|roles| roles.split(' ').any(|role| role == kind));
        let kinds = states(&COMMIT_LOG_KINDS, has, findings);
        let has_any = kinds.iter().any(|kind| kind.state != KindState::Missing);
        has_any.then(|| Self {
            kinds,
            unrecognised: Vec::new(),
            is_partial: true,
        })
    }
}

fn states(
    kinds: &[&'static str],
    is_provided: impl Fn(&str) -> bool,
    findings: &[Finding],
) -> Vec<FileKind> {
    let unplaced = || {
        findings
            .iter()
            .filter(|finding| finding.is(FindingRole::UnplacedFile))
    };
    let has_unplaced = unplaced().any(|finding| !finding.is_about_preallocated_log());
    let has_empty_log = unplaced().any(Finding::is_about_preallocated_log);
    let state = |id: &str| match id {
        _ if is_provided(id) => KindState::Provided,
        file_roles::CONSUME_QUEUE if has_unplaced => KindState::Unplaced,
        file_roles::COMMIT_LOG if has_empty_log => KindState::Empty,
        _ => KindState::Missing,
    };
    let kinds = kinds.iter().map(|id| FileKind {
        id,
        state: state(id),
    });
    kinds.collect()
}
