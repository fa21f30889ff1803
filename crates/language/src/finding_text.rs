//! The kinds of text that a finding can have.

/// Declares each kind together with the prefix of its keys.
macro_rules! kinds {
    ($($(#[$doc:meta])+ $kind:ident = $prefix:literal,)+) => {
        /// A kind of text about a finding. The text's key is the kind's prefix, a dot and the
        /// finding's id.
        ///
        /// `tests/findings.rs` says which kinds a finding must have. The others are optional.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum FindingText {
            $($(#[$doc])+ $kind,)+
        }

        impl FindingText {
            /// Every kind with its prefix.
            pub const ALL: &[(Self, &str)] = &[$((Self::$kind, $prefix),)+];
        }
    };
}

kinds! {
    /// The complete description. Its short form is the default wherever one sentence is needed.
    Full = "finding",
    /// The sentence in the summary's Cause.
    Statement = "statement",
    /// The finding's name in the list of problems.
    Problem = "problem",
    /// A name without values, under which the Consumers view groups findings.
    Title = "title",
    /// Why a message is unreachable. It also has the slots `log` and `offset` of that message.
    Cause = "cause",
    /// The line among the summary's warnings.
    Warning = "warning",
    /// What was taken for history, although a fault would leave the same files.
    Doubt = "doubt",
    /// The name of the part that was not simulated.
    Limit = "limit",
    /// A label of a few words.
    Chip = "chip",
    /// The verdict of a recovery that the finding ends.
    End = "end",
    /// The finding's sentence in the verdict of a recovery.
    Headline = "headline",
    /// The summary's headline if the advice is not to start the broker.
    WaitHeadline = "summary.wait",
    /// The summary's headline if the advice is to start it.
    StartHeadline = "summary.start",
    /// What the summary's headline adds about an earlier startup.
    AlsoHeadline = "summary.also",
    /// A harm that no count of lost messages includes, as a clause with "would".
    HarmClause = "harm-clause",
    /// That harm in a few words, for a table of costs and a report's title.
    HarmLabel = "harm-label",
    /// The cost in a table, if no simulation counts it.
    CostLabel = "cost-label",
    /// What the operator should do: one order, and its reason.
    Next = "next",
    /// When that order does not apply, and what to do then.
    Otherwise = "otherwise",
    /// What the order assumes, if it would do harm otherwise. It comes before the steps.
    Question = "question",
    /// That assumption as a question, whose answer is yes.
    Ask = "ask",
    /// Which files the operator should restore. It takes precedence over `Next`.
    Restore = "restore",
    /// The broker's own command for that. It is left out if the finding lacks one of its values.
    Command = "command",
    /// A command that must run before the `Command`, if the finding has its values.
    PriorCommand = "command.prior",
    /// The command for older versions of the broker, whose findings have its values instead.
    OlderCommand = "command.older",
    /// One command for several findings whose values in it are the same. Its word `{parts}` stands
    /// for the `CommandPart` of each.
    JointCommand = "command.joint",
    /// What one finding adds to its `JointCommand`.
    CommandPart = "command.part",
    /// A command of storescope with its options, which precedes the `Command`. It gets the
    /// finding's value `filter` as `--filter`.
    OwnCommand = "command.own",
    /// How to obtain a complete result.
    Fix = "fix",
    /// The short form of a plan's condition.
    Condition = "condition",
}

impl FindingText {
    /// Returns the key of this kind of text for the finding `id`.
    pub fn key(self, id: &str) -> String {
        let row = Self::ALL.iter().find(|(kind, _)| *kind == self);
        format!("{}.{id}", row.map_or("", |(_, prefix)| prefix))
    }
}
