//! The kinds of text that a finding can have. The build script compiles this file too, to check
//! the texts, so it imports nothing.

/// A kind of text about a finding. The text's key is the kind's prefix, a dot and the finding's id.
///
/// `build/texts/findings.rs` says which kinds a finding must have. The others are optional.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FindingText {
    /// The complete description. Its short form is the default wherever one sentence is needed.
    Full,
    /// The summary's Cause, and the finding's name in the list of problems.
    Problem,
    /// A name without values, under which the Consumers view groups findings.
    Title,
    /// Why a message is unreachable. It also has the slots `log` and `offset` of that message.
    Cause,
    /// The line among the summary's warnings.
    Warning,
    /// What was taken for history, although a fault would leave the same files.
    Doubt,
    /// The name of the part that was not simulated.
    Limit,
    /// A label of a few words.
    Chip,
    /// The verdict of a recovery that the finding ends.
    End,
    /// The finding's sentence in the verdict of a recovery.
    Headline,
    /// What the broker will do once the finding no longer stops it.
    Starts,
    /// The summary's headline if the advice is not to start the broker.
    WaitHeadline,
    /// The summary's headline if the advice is to start it.
    StartHeadline,
    /// What the operator should do.
    Next,
    /// Which files the operator should restore. It takes precedence over `Next`.
    Restore,
    /// How to obtain a complete result.
    Fix,
    /// The short form of a plan's condition.
    Condition,
}

impl FindingText {
    /// Returns the key of this kind of text for the finding `id`.
    pub(crate) fn key(self, id: &str) -> String {
        let prefix = match self {
            Self::Full => "finding",
            Self::Problem => "problem",
            Self::Title => "title",
            Self::Cause => "cause",
            Self::Warning => "warning",
            Self::Doubt => "doubt",
            Self::Limit => "limit",
            Self::Chip => "chip",
            Self::End => "end",
            Self::Headline => "headline",
            Self::Starts => "starts",
            Self::WaitHeadline => "summary.wait",
            Self::StartHeadline => "summary.start",
            Self::Next => "next",
            Self::Restore => "restore",
            Self::Fix => "fix",
            Self::Condition => "condition",
        };
        format!("{prefix}.{id}")
    }
}
