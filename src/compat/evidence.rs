//! Keeps the released names in `evidence` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod aliases {
    pub use crate::evidence::aliases::AliasTable as Table;
    use crate::evidence::aliases::{AliasTable, Aliases};
    use crate::evidence::redact::Redact as _;
    use crate::model::Finding;
    use crate::model::edit::HexBytes;
    use crate::model::replay::fact::Facts;
    use crate::model::replay::trace::{Location, LogLine};
    use crate::model::result::outcome::Outcome;
    use crate::store::{ReadError, StorePath};

    #[doc(hidden)]
    impl Aliases {
        pub fn back(table: &AliasTable) -> Self {
            Self::for_restoring_real_names(table)
        }
        pub fn redact_or_restore_repair_bytes(&mut self, bytes: &mut HexBytes) {
            bytes.apply(self)
        }
        pub fn replace_in_read_error(&mut self, unread: &mut ReadError) {
            unread.apply(self)
        }
        pub fn replace_in_location(&mut self, place: &mut Location) {
            place.apply(self)
        }
        pub fn replace_in_log_line(&mut self, line: &mut LogLine) {
            line.apply(self)
        }
        pub fn replace_in_finding(&mut self, finding: &mut Finding) {
            finding.apply(self)
        }
        pub fn replace_in_text_arguments(&mut self, facts: &mut Facts) {
            facts.apply(self)
        }
        pub fn written(&mut self, bytes: &mut HexBytes) {
            self.redact_or_restore_repair_bytes(bytes)
        }
        pub fn unread(&mut self, unread: &mut ReadError) {
            self.replace_in_read_error(unread)
        }
        pub fn other(&mut self, name: &str) -> String {
            self.name_alias(name)
        }
        pub fn outcome(&mut self, outcome: &mut Outcome) {
            self.replace_in_outcome(outcome)
        }
        pub fn topic(&mut self, name: &str) -> String {
            self.topic_alias(name)
        }
        pub fn group(&mut self, name: &str) -> String {
            self.group_alias(name)
        }
        pub fn path(&mut self, path: &mut StorePath) {
            self.replace_in_path(path)
        }
        pub fn place(&mut self, place: &mut Location) {
            self.replace_in_location(place)
        }
        pub fn line(&mut self, line: &mut LogLine) {
            self.replace_in_log_line(line)
        }
        pub fn finding(&mut self, finding: &mut Finding) {
            self.replace_in_finding(finding)
        }
        pub fn facts(&mut self, facts: &mut Facts) {
            self.replace_in_text_arguments(facts)
        }
    }
}

pub(crate) mod inputs {
    pub use crate::evidence::inputs::{
        InputFile as Input, checksum_files as all, is_used_by_recovery as is_read,
    };
}

mod redact {
    use crate::evidence::Evidence;
    use crate::evidence::aliases::Aliases;

    #[doc(hidden)]
    impl Evidence {
        pub fn take_names_out(&mut self, aliases: &mut Aliases) {
            self.redact(aliases)
        }
    }
}

mod root {
    use crate::broker::RecoveryOptions;
    use crate::evidence::Evidence;
    use crate::model::Outcome;
    use crate::store::Store;

    #[doc(hidden)]
    impl Evidence {
        /// Creates analysis results that hold only the outcome of recovery, without repair plans, a
        /// list of losses or checksums.
        pub fn from_outcome(outcome: Outcome) -> Self {
            Self {
                asked: RecoveryOptions::default(),
                findings: Vec::new(),
                outcome,
                losses: None,
                plans: None,
                checked: None,
                positions: None,
                inputs: None,
                lost_topics: None,
                first_hour: Vec::new(),
                damage: Vec::new(),
            }
        }

        pub fn of_start(outcome: Outcome) -> Self {
            Self::from_outcome(outcome)
        }
        pub fn of<'s>(store: &'s Store, options: &RecoveryOptions) -> Option<&'s Self> {
            Self::from_capsule_if_options_match(store, options)
        }
    }
}
