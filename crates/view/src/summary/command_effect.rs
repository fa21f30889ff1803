//! What a command of a step does, for a view that can do the same without the command line.

use crate::browse::message_export::ExportRequest;

/// The work from which a command is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommandEffect {
    Export(FileExport),
    /// Writes the script that puts the topics back into an empty ZooKeeper.
    Znodes {
        file: String,
    },
    /// Applies the plan with this index to the store.
    Repair {
        plan: usize,
    },
}

/// An export of messages into a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileExport {
    pub request: ExportRequest,
    pub file: String,
    /// The files whose messages it leaves out.
    pub except: Vec<String>,
    /// The index of the node that has the messages, if the steps are for a cluster.
    pub node: Option<usize>,
}
