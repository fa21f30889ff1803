//! The requests that the page sends to a worker, and the responses that it receives.

use super::{Answer, OutcomeChunk, Question};
use crate::broker::{BrokerConf, RecoveryOptions};
use crate::contents::loss_map::LossMap;
use crate::lesson::Lesson;
use crate::recovery::result::losses::LossCount;
use crate::recovery::result::preview::Preview;
use crate::recovery::{Facts, Finding};
use crate::store::StorePath;
use crate::view_model::results::overview::Overview;
use serde::{Deserialize, Serialize};

/// The build id. The page and its workers compare it, because a cached page may not understand a newly downloaded worker.
pub const BUILD: &str = match option_env!("STORESCOPE_BUILD") {
    Some(build) => build,
    None => concat!(env!("CARGO_PKG_VERSION"), "-unnumbered"),
};

/// A message from the page to a worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// Begins a new store. `name` is its display name. `dirs` lists all directories, because the broker treats an empty queue directory
    /// as a queue.
    Open {
        build: String,
        name: String,
        dirs: Vec<String>,
    },
    /// Adds files to the store. Their handles are attached in the same order. Before a [`Self::Glance`], most files have no handle yet.
    Add { files: Vec<String> },
    /// Runs the recovery. It is sent after the last file.
    Recover { asked: RecoveryOptions },
    /// Requests a preview while the browser is still listing files. The reply is [`Response::Foreseen`], unless the file names are not
    /// enough for a preview.
    Glance { asked: RecoveryOptions },
    /// Forwards a [`Response::Part`] from the recovering worker. Its JSON is attached unchanged.
    Hear,
    /// Tells the worker that the forwarded chunks form the recovery result for these options, so that it can mark records as kept or
    /// truncated.
    Learn {
        asked: RecoveryOptions,
        losses: Option<LossCount>,
    },
    /// Asks a question for a view. The answer has the same `id`.
    Ask { id: u32, question: Question },
    /// Forwards a [`Response::ZeroTails`] from the worker that ran the recovery, so that this worker need not read the files' trailing
    /// zeros.
    ZeroTails(Box<ZeroTails>),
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
    Foreseen(Box<Preview>),
    Part(OutcomeChunk),
    /// All parts of the outcome have been sent.
    Recovered {
        overview: Box<Overview>,
        /// The size of the worker's WebAssembly memory after the recovery, in bytes.
        memory: f64,
    },
    /// The loss counts. They follow the outcome because counting reads the log again. `losses` is `None` if the broker does not start or
    /// the log cannot be read.
    Counted {
        losses: Option<LossCount>,
        /// The verdict in English, updated with the count; see [`crate::recovery::result::outcome::StartupEnd::sentence`].
        sentence: String,
    },
    /// The warnings about what retention will delete if the broker is started now. They are sent separately so that the outcome does not
    /// depend on the clock.
    FirstHour {
        hazards: Vec<Finding>,
    },
    /// The result is provisional: it assumes that `of` bytes of unused space hold only zeros, and `bytes` of them have been verified. This
    /// response is first sent before the [`Self::Recovered`] or [`Self::Counted`] that it applies to.
    Verifying {
        bytes: u64,
        of: u64,
    },
    /// The space that was assumed to be zeros contained data. A new outcome follows, and all earlier answers are invalid.
    Revised,
    /// All space that was assumed to be zeros has been read, so the latest result is final.
    Verified,
    ZeroTails(Box<ZeroTails>),
    /// The offset ranges of the lost messages, for the diagram. It is sent just before [`Response::Counted`].
    LossMap(Box<LossMap>),
    /// The progress of a slow question.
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

/// Where the unused space of each file starts. With these offsets, other workers need not read that space again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ZeroTails {
    /// The options that the store was opened with.
    pub asked: RecoveryOptions,
    pub starts: Vec<(StorePath, u64)>,
    /// False while the result is provisional.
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
    /// The lesson that was provided with the store, or the error from parsing it.
    #[serde(default)]
    pub lesson: Option<Result<Lesson, String>>,
    /// The description of the capsule, if the input was one.
    #[serde(default)]
    pub capsule: Option<CapsuleSummary>,
}

/// What the page shows about an opened capsule (a saved analysis).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CapsuleSummary {
    /// The arguments for the text `capsule.of`.
    pub facts: Facts,
    /// The capsule contains all bytes of the store.
    pub is_whole: bool,
    /// The capsule is not redacted. A redacted capsule contains no bytes of the store.
    pub with_names: bool,
}
