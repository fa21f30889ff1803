//! The requests that the page sends to a worker, and the responses that it receives.

use super::{Answer, OutcomeChunk, Question};
use crate::cluster::shared::SharedCluster;
use crate::course::lesson::Lesson;
use crate::results::overview::Overview;
use serde::{Deserialize, Serialize};
use storescope_bytes::store::StorePath;
use storescope_model::broker::{BrokerConf, RecoveryOptions};
use storescope_model::contents::loss_map::LossMap;
use storescope_model::result::losses::LossCount;
use storescope_model::result::preview::StartupPreview;
use storescope_model::{Facts, Finding};

/// The build id. The page and its workers compare it, because a cached page may not understand a
/// newly downloaded worker.
pub const BUILD: &str = match option_env!("STORESCOPE_BUILD") {
    Some(build) => build,
    None => concat!(env!("CARGO_PKG_VERSION"), "-unnumbered"),
};

/// A message from the page to a worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// Starts loading a new store with the display name `name`. `dirs` lists even empty
    /// directories, because the broker treats an empty queue directory as a queue.
    Open {
        build: String,
        name: String,
        dirs: Vec<String>,
    },
    /// Adds files to the store, with their browser file handles attached in the same order. For an
    /// early preview ([`Self::Glance`]), most files are sent without a handle.
    Add { files: Vec<String> },
    /// Runs the recovery. The page sends this request after it has added the last file.
    Recover { asked: RecoveryOptions },
    /// Like [`Self::Recover`], for a broker that is about to start: the startup time defaults to
    /// the worker's clock. The outcome's options name that time.
    RecoverNow { asked: RecoveryOptions },
    /// Repeats a [`Self::RecoverNow`] in a new worker, with the clock of the terminated one.
    RecoverAgain { asked: RecoveryOptions, now_ms: i64 },
    /// Requests a preview while the browser is still listing files. The reply is
    /// [`Response::Foreseen`], unless the file names are not enough for a preview.
    Glance { asked: RecoveryOptions },
    /// Forwards a chunk of the recovery result ([`Response::Part`]) from the worker that ran the
    /// recovery. Its JSON is attached unchanged.
    OutcomePart,
    /// Tells the worker that all chunks of the recovery result for these options have been
    /// forwarded. The worker needs the result to show which records are kept or truncated.
    OutcomeComplete {
        asked: RecoveryOptions,
        losses: Option<LossCount>,
    },
    /// Queries the store on behalf of a view of the page. The worker's answer carries the same
    /// `id`.
    Ask { id: u32, question: Question },
    /// Forwards a [`Response::ZeroTails`] from the worker that ran the recovery, so that this
    /// worker need not read the files' trailing zeros.
    ZeroTails(Box<TrailingZeroOffsets>),
}

impl Request {
    /// Parses a request. A program that called `serde_json` itself would compile the decoders of
    /// most of the library's types a second time.
    pub fn from_json(json: &str) -> serde_json::Result<Self> {
        serde_json::from_str(json)
    }
}

/// A message from a worker to the page.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Response {
    /// The worker has started, and this is its build id.
    Ready {
        build: String,
    },
    /// The number of files found so far, if the worker lists them itself.
    Listing {
        files: usize,
    },
    Opened(Box<StoreSummary>),
    Progress {
        bytes: u64,
        of: u64,
    },
    /// A preview to show while a large log is scanned.
    Foreseen(Box<StartupPreview>),
    Part(OutcomeChunk),
    /// All chunks of the recovery result have been sent.
    Recovered {
        overview: Box<Overview>,
        /// The size of the worker's WebAssembly memory after the recovery, in bytes.
        memory: f64,
    },
    /// The counts of lost messages. Counting reads the log again, so they are sent after the
    /// recovery result. `losses` is `None` if the broker does not start or the log cannot be read.
    Counted {
        losses: Option<LossCount>,
        /// The English summary of the recovery, updated with the count; see
        /// [`storescope_model::result::outcome::StartupEnd::sentence`].
        sentence: String,
    },
    /// The warnings about what retention will delete if the broker is started now. They depend on
    /// the current time, so they are kept out of the recovery result.
    FirstHour {
        hazards: Vec<Finding>,
    },
    /// The result is provisional, because it assumes that `of` bytes of preallocated space hold
    /// only zeros. So far, `bytes` of them have been verified. This response is first sent before
    /// the provisional [`Self::Recovered`] or [`Self::Counted`].
    Verifying {
        bytes: u64,
        of: u64,
    },
    /// Preallocated file space that was assumed to be zeros contained data. A new recovery result
    /// follows, and earlier answers are invalid.
    Revised,
    /// All preallocated file space that was assumed to be zeros has been read, so the latest
    /// recovery result is final.
    Verified,
    ZeroTails(Box<TrailingZeroOffsets>),
    /// The offset ranges of the lost messages, for the diagram. It is sent just before
    /// [`Response::Counted`].
    LossMap(Box<LossMap>),
    /// The progress of the long-running query `id`: `bytes` out of `of` bytes have been processed.
    Answering {
        id: u32,
        bytes: u64,
        of: u64,
    },
    Answered {
        id: u32,
        answer: Answer,
    },
    /// The request could not be parsed or carried out. The worker is still usable.
    Failed {
        why: String,
    },
    /// The worker has crashed, and sends nothing more.
    Died {
        why: String,
    },
}

/// The offset at which the trailing zeros of each preallocated file start. With these offsets,
/// other workers need not read the zeros again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrailingZeroOffsets {
    /// The options that the store was opened with.
    pub asked: RecoveryOptions,
    pub starts: Vec<(StorePath, u64)>,
    /// False while some of the zeros are only assumed and have not been read.
    pub verified: bool,
}

/// A summary of the store that a worker found in the input files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoreSummary {
    pub name: String,
    pub files: u64,
    pub bytes: u64,
    pub findings: Vec<Finding>,
    /// All stores in the input, including this one. [`RecoveryOptions::store`] selects another.
    #[serde(default)]
    pub stores: Vec<String>,
    /// The broker's configuration file, if it was provided.
    #[serde(default)]
    pub conf: Option<BrokerConf>,
    /// The lesson (a guided tutorial) that was provided with the store, or the error from parsing
    /// it.
    #[serde(default)]
    pub lesson: Option<Result<Lesson, String>>,
    /// The description of the capsule (a saved analysis) that was opened, or `None` if the input is
    /// an ordinary store.
    #[serde(default)]
    pub capsule: Option<CapsuleSummary>,
    /// The explanation of the broker's logs, if the input has logs but no store.
    #[serde(default)]
    pub explained_log: Option<storescope_model::server_log::explain::LogExplanation>,
    /// The paths of the nodes' summary files in the input.
    #[serde(default)]
    pub node_summaries: Vec<String>,
    /// The indexes of the Lab's actions that changed nothing.
    #[serde(default)]
    pub ineffective_actions: Vec<usize>,
    /// The result in the capsule of a cluster, or why that cannot be opened.
    #[serde(default)]
    pub saved_cluster: Option<Result<SharedCluster, String>>,
}

/// What the page shows about an opened capsule (a saved analysis).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CapsuleSummary {
    /// The broker, creation time and tool version, as arguments for the message template
    /// `capsule.of`.
    pub facts: Facts,
    /// True if the saved analysis contains all bytes of the store.
    pub is_whole: bool,
    /// True if the saved analysis is not redacted. A redacted one contains no bytes of the store.
    pub with_names: bool,
    /// True if a names file has undone the redaction.
    pub has_restored_names: bool,
    /// See [`crate::capsule::choices`].
    pub choices: String,
    /// True if its incident folder has the result after the repair.
    pub has_repaired_result: bool,
}
