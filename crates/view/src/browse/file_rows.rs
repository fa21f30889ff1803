//! The data for the file browser: each file's role, its length before and after recovery, the steps
//! that affect it, and the cost of deleting it. The broker names the roles, and the texts
//! `file.<role>` in [`storescope_language`] explain them.

use crate::Tone;
use crate::common::broker_terms::broker_specific_text_key;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_model::ids::file_roles;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::rule::StepKind;
use storescope_model::result::outcome::{Fate, FileFate};
use storescope_model::retention::{DeletionReason, ScheduledDeletion};
use storescope_model::{Change, Outcome, Step};

/// The details of the file that the user has selected.
#[derive(Clone, Debug, PartialEq)]
pub struct FileDetail<'o> {
    pub fate: &'o FileFate,
    pub tone: Tone,
    /// The key (`file.delete.<…>`) of the text that explains, in general, what is lost if a file of
    /// this kind is deleted.
    pub delete: Option<String>,
    /// The sets of files whose deletion can be simulated: this file, and all files of the same
    /// kind, such as all consume queue files.
    pub without: Vec<Vec<StorePath>>,
}

/// Returns the colour for what recovery does to a file.
pub fn tone(fate: Fate) -> Tone {
    match fate {
        Fate::Kept | Fate::Ignored => Tone::Plain,
        Fate::NotFollowed => Tone::Warn,
        Fate::Cut | Fate::Deleted | Fate::Refused => Tone::Lost,
        Fate::Created | Fate::Changed => Tone::Rebuilt,
    }
}

/// Describes why retention deletes a file after startup.
pub fn retention_reason(goes: ScheduledDeletion, language: Language) -> String {
    let why = language.text(match goes.because {
        DeletionReason::Age => keys::GOES_AGE,
        DeletionReason::Size => keys::GOES_SIZE,
        DeletionReason::Disk => keys::GOES_DISK,
        DeletionReason::Useless => keys::GOES_USELESS,
    });
    if goes.waits {
        format!("{why} ({})", language.plain(keys::GOES_WAITS, &facts! {}))
    } else {
        why.to_owned()
    }
}

/// Returns the paths of the files that exist before recovery, in order.
pub fn input_paths(outcome: &Outcome) -> Vec<&StorePath> {
    let there = outcome.files.iter().filter(|file| file.before.is_some());
    there.map(|file| &file.path).collect()
}

/// Returns up to 400 files around the selected one, for the file menu. The list is limited, because
/// a browser needs a second to lay out 30,000 entries.
pub fn files_listed_in_menu<'f, 'p>(
    files: &'f [&'p StorePath],
    chosen: Option<&StorePath>,
) -> &'f [&'p StorePath] {
    const MAX_ITEMS: usize = 400;
    let at = files.iter().position(|file| Some(*file) == chosen);
    let first = at.unwrap_or(0).saturating_sub(MAX_ITEMS / 2);
    let end = first.saturating_add(MAX_ITEMS).min(files.len());
    files
        .get(end.saturating_sub(MAX_ITEMS)..end)
        .unwrap_or(files)
}

/// Returns the first steps that mention or change a file, the most serious first.
pub fn steps_affecting(outcome: &Outcome, path: &StorePath) -> Vec<Step> {
    const MAX_ITEMS: usize = 40;
    let file_index = file_index_in_store_map(outcome, path);
    let mut steps: Vec<&Step> = outcome
        .trace
        .steps
        .iter()
        .filter(|step| involves_file(step, path, file_index))
        .collect();
    steps.sort_by_cached_key(|step| severity_rank(step.kind));
    steps.into_iter().take(MAX_ITEMS).cloned().collect()
}

/// Returns true if a step mentions or changes the file with this path and store map index.
fn involves_file(step: &Step, path: &StorePath, file_index: Option<usize>) -> bool {
    let in_location = step
        .place
        .as_ref()
        .is_some_and(|location| location.file == *path);
    let in_facts = step
        .facts
        .values()
        .any(|fact| fact.as_text() == Some(path.as_str()));
    let in_changes = step.changes.iter().any(|change| match change {
        Change::Wrote { file, .. } | Change::Deleted { file } => file_index == Some(*file),
        Change::Created { path: created, .. } => created == path,
        _ => false,
    });
    in_location || in_facts || in_changes
}

/// Ranks a kind of step, with 0 as the most serious.
fn severity_rank(kind: StepKind) -> u8 {
    match kind {
        StepKind::Refuse | StepKind::Hang => 0,
        StepKind::Cut => 1,
        StepKind::Reject => 2,
        StepKind::Rebuild => 3,
        StepKind::Choice => 4,
        StepKind::Accept | StepKind::Notice | StepKind::Limit => 5,
    }
}

/// Returns the index by which recovery steps refer to a file. Input files come first, followed by
/// created files in the order of their steps.
fn file_index_in_store_map(outcome: &Outcome, path: &StorePath) -> Option<usize> {
    let there = outcome.map.files.iter().position(|file| file.path == *path);
    there.or_else(|| {
        let changes = outcome.trace.steps.iter().flat_map(|step| &step.changes);
        let made = changes.filter_map(|change| match change {
            Change::Created { path, .. } => Some(path),
            _ => None,
        });
        let at = made.into_iter().position(|made| made == path)?;
        Some(outcome.map.files.len().saturating_add(at))
    })
}

/// Returns the details of a file, or `None` if the outcome does not list it.
pub fn detail<'o>(outcome: &'o Outcome, path: &StorePath) -> Option<FileDetail<'o>> {
    let fate = outcome.files.iter().find(|file| file.path == *path)?;
    Some(FileDetail {
        fate,
        tone: tone(fate.fate),
        delete: deletion_text_key(outcome, fate),
        without: file_sets_for_simulated_deletion(outcome, fate),
    })
}

/// Returns the key of the text about deleting a file. A text for the file's name takes precedence
/// over one for its role (kind of file).
fn deletion_text_key(outcome: &Outcome, fate: &FileFate) -> Option<String> {
    let case = match fate.fate {
        _ if fate.before.is_none() => "made",
        Fate::NotFollowed => "not-followed",
        Fate::Refused => "refused",
        _ => fate.role.as_str(),
    };
    let keys = [
        format!("file.delete.{}", fate.path.name()),
        broker_specific_text_key(outcome, &format!("file.delete.{case}"), Language::English),
    ];
    let is_there = |key: &String| Language::English.find(key).is_some();
    keys.into_iter().find(is_there)
}

/// Returns the sets of files whose deletion can be simulated. There are none for a file that
/// recovery does not read, because the effect of deleting that file is unknown.
fn file_sets_for_simulated_deletion(outcome: &Outcome, fate: &FileFate) -> Vec<Vec<StorePath>> {
    if fate.before.is_none() || matches!(fate.fate, Fate::Ignored | Fate::NotFollowed) {
        return Vec::new();
    }
    let mut sets = vec![vec![fate.path.clone()]];
    if lane_kind(outcome, &fate.path).is_some_and(|kind| kind != LaneKind::Log) {
        let alike = |file: &&FileFate| file.before.is_some() && file.role == fate.role;
        let all = outcome.files.iter().filter(alike);
        let all: Vec<StorePath> = all.map(|file| file.path.clone()).collect();
        if all.len() > 1 {
            sets.push(all);
        }
    }
    sets
}

/// Returns whether a file belongs to the log, a queue or an index. The page uses this to choose a
/// view for the file. A file that recovery creates is classified like an input file with the same
/// `role`, such as `consumeQueue`.
pub fn lane_kind(outcome: &Outcome, path: &StorePath) -> Option<LaneKind> {
    let on_map = |path: &StorePath| {
        let file = outcome.map.files.iter().find(|file| file.path == *path)?;
        outcome.map.lanes.get(file.lane).map(|lane| lane.kind)
    };
    on_map(path).or_else(|| {
        let made = outcome.files.iter().find(|file| file.path == *path)?;
        if let Some(kind) = lane_of_role(&made.role) {
            return Some(kind);
        }
        let is_alike = |file: &&FileFate| file.before.is_some() && file.role == made.role;
        let alike = outcome.files.iter().filter(is_alike);
        let alike: foldhash::HashSet<&StorePath> = alike.map(|file| &file.path).collect();
        let like = outcome
            .map
            .files
            .iter()
            .find(|file| alike.contains(&file.path))?;
        on_map(&like.path)
    })
}

/// Returns [`LaneKind::Index`] if `role`, a file's type, names one of Kafka's index files.
/// `Outcome::map` does not list those files, so their kind cannot be looked up there.
pub(crate) fn lane_of_role(role: &str) -> Option<LaneKind> {
    matches!(
        role,
        file_roles::INDEX | file_roles::TIME_INDEX | file_roles::TXN_INDEX
    )
    .then_some(LaneKind::Index)
}

/// Returns by how many bytes recovery changes a file's length, or `None` if the length stays or the
/// file is created or deleted.
pub fn length_change(fate: &FileFate) -> Option<i64> {
    let (before, after) = (fate.before?, fate.after?);
    (before != after).then(|| long_of(after).saturating_sub(long_of(before)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn a_shortened_menu_always_contains_the_selected_file() {
        let paths: Vec<_> = (0..3000)
            .map(|no| StorePath::new(&no.to_string()))
            .collect();
        let files: Vec<&StorePath> = paths.iter().collect();
        for (chosen, offered) in [(7, 0..400), (1000, 800..1200), (2999, 2600..3000)] {
            assert_eq!(
                files_listed_in_menu(&files, Some(files[chosen])),
                &files[offered]
            );
        }
        assert_eq!(files_listed_in_menu(&files[..3], None), &files[..3]);
    }

    #[test]
    fn a_file_has_its_steps_and_the_cost_of_deleting_it() {
        let outcome = fixture::crashed_outcome();
        let touched = outcome
            .trace
            .steps
            .iter()
            .find_map(|step| step.place.as_ref())
            .unwrap();
        let steps = steps_affecting(&outcome, &touched.file);
        assert!(!steps.is_empty());
        for fate in outcome.files.iter() {
            let detail = detail(&outcome, &fate.path).unwrap();
            assert!(
                detail.delete.is_some() || !detail.without.is_empty(),
                "{}",
                fate.path
            );
        }
    }
}
