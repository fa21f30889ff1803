//! The released module `recovery`, which is now `model` and `server_log`.

pub use self::replay::{
    fact, lane, map, reserved_names as own_words, rule, scanned_ranges as log_read,
    sub_steps as moments, trace,
};
pub use self::result::{
    amount, check_report as checked, difference, losses, outcome, partial_log as partial,
    partition, plan, preview as foreseen,
};
pub use self::versions::{matrix, release};
pub use self::{
    finding_collector as notes, lab_action as action, retention as clean_up, server_log as own_log,
};
pub use crate::model::{Location as Place, StepKind as Kind, StepReference as DependsOn, *};

pub mod edit {
    pub use crate::model::edit::HexBytes as Hex;
    pub use crate::model::edit::*;
}

pub mod finding {
    pub use crate::model::finding::StepReference as DependsOn;
    pub use crate::model::finding::*;
    use crate::model::replay::fact::Facts;
    use crate::model::replay::trace::Location;

    #[doc(hidden)]
    impl Finding {
        pub fn is_beside(&self) -> bool {
            self.blocks_startup()
        }
        pub fn beside(id: &str, place: Option<Location>, facts: Facts) -> Self {
            Self::startup_blocker(id, place, facts)
        }
    }
}

pub mod finding_collector {
    pub use crate::model::finding_collector::FindingCollector as Notes;
    pub use crate::model::finding_collector::*;
}

pub mod lab_action {
    pub use crate::model::lab_action::*;
    pub use crate::model::lab_action::{
        PowerLossRisk as AtRisk, SimulatedMessageSpec as Message, SimulatedWriteOrFault as Action,
        SurvivingPages as Kept, UnflushedRange as Unforced, WriteStage as Until,
        Xorshift as Chance,
    };
}

pub mod retention {
    use crate::model::Finding;
    pub use crate::model::retention::*;
    pub use crate::model::retention::{
        DeletionReason as Because, RetentionForecast as CleanUp, ScheduledDeletion as Goes,
    };

    #[doc(hidden)]
    impl RetentionForecast {
        pub fn tell(&mut self, finding: Finding, is_unexpected: bool) {
            self.add_finding(finding, is_unexpected)
        }
    }
}

pub mod server_log {
    pub use crate::server_log::*;
    pub use crate::server_log::{
        LineMatch as Says, LogEvent as Line, LogTemplate as Row, MatchedLine as Held,
        PastEventLogPattern as Memory, PendingLogLines as Waiting, ServerLogCheck as HeldLog,
        compare_server_log as hold, fill_template as fill,
    };
}

pub mod replay {
    pub use crate::model::replay::*;

    pub mod fact {
        pub use crate::model::replay::fact::*;
        pub use crate::model::replay::fact::{FactValue as Told, UserDataKind as Name};

        #[doc(hidden)]
        impl Fact {
            pub fn told(&self) -> FactValue<'_> {
                self.value()
            }
            pub fn is_somebodys(&self) -> bool {
                self.is_user_data()
            }
        }
    }

    pub mod map {
        pub use crate::model::replay::map::*;
        pub use crate::model::replay::map::{
            EntryLogRange as Stretch, FileState as FileNow, LaneState as LaneNow,
            RebuiltAndTruncatedCounts as Sums, StoreStateAtStep as MapNow,
        };
    }

    pub mod reserved_names {
        pub use crate::model::replay::reserved_names::*;
        pub use crate::model::replay::reserved_names::{
            NameOrigin as Whose, classify_path_components as parts,
            is_broker_defined_path as all_in,
        };
    }

    pub mod rule {
        pub use crate::model::replay::rule::*;
        pub use crate::model::replay::rule::{
            RuleCitation as Cited, StepKind as Kind, UpstreamBug as Fault, VersionNumber as Number,
            first_version_in_line as first_of, last_version_in_line as last_of,
        };
    }

    pub mod scanned_ranges {
        pub use crate::model::replay::scanned_ranges::ScannedRanges as LogRead;
        pub use crate::model::replay::scanned_ranges::*;
    }

    pub mod sub_steps {
        pub use crate::model::replay::sub_steps::*;
        pub use crate::model::replay::sub_steps::{
            SubStep as Moment, SubStepRange as Stretch, SubStepRecorder as MomentRecorder,
            SubSteps as Moments,
        };
        use crate::model::replay::trace::Change;

        #[doc(hidden)]
        impl SubStepRecorder {
            pub fn tell(&mut self, to: i64, verified: bool, changes: Vec<Change>) {
                self.record(to, verified, changes)
            }
        }
    }

    pub mod trace {
        use crate::model::replay::rule::Rule;
        pub use crate::model::replay::trace::*;
        pub use crate::model::replay::trace::{
            Location as Place, LogLevel as Level, RedactableName as Named,
            StoreSnapshotPoint as Image, TraceRecorder as Recorder,
        };

        #[doc(hidden)]
        impl Location {
            pub fn in_image(self, image: StoreSnapshotPoint) -> Self {
                self.in_snapshot(image)
            }
        }

        #[doc(hidden)]
        impl LogLevel {
            pub fn word(self) -> &'static str {
                self.as_str()
            }
        }

        #[doc(hidden)]
        impl Trace {
            pub fn portions(steps: &[Step], size: usize) -> impl Iterator<Item = &[Step]> {
                Self::split_into_chunks(steps, size)
            }
        }

        #[doc(hidden)]
        impl TraceRecorder {
            pub fn run(
                &mut self,
                rule: &'static Rule,
                place: Option<Location>,
                facts: Facts,
                changes: Vec<Change>,
                tally: Vec<(RuleId, u64)>,
                log: Vec<LogLine>,
            ) {
                self.step_with_log(rule, place, facts, changes, tally, log)
            }
            pub fn printed_last(&mut self, log: Vec<LogLine>) {
                self.append_log_to_last_step(log)
            }
        }
    }
}

pub mod result {
    pub use crate::model::result::*;

    pub mod advice {
        pub use crate::model::result::advice::StatedProblem as Problem;
        pub use crate::model::result::advice::*;
        use crate::model::result::claim::ClaimState;

        #[doc(hidden)]
        impl Advice {
            /// Returns true if the files contradict each other.
            pub fn has_broken_claim(&self) -> bool {
                let mut claims = self.claims.iter();
                claims.any(|claim| claim.state == ClaimState::Broken)
            }
        }
    }

    pub mod amount {
        pub use crate::model::result::amount::BeforeAfter as Moved;
        pub use crate::model::result::amount::*;
    }

    pub mod check_report {
        pub use crate::model::result::check_report::*;
        pub use crate::model::result::check_report::{CheckReport as Checked, CheckTotals as Seen};
        use crate::model::result::outcome::BrokerUsed;
        use crate::model::{Finding, Severity};
        use crate::store::ReadError;

        #[doc(hidden)]
        impl CheckReport {
            pub fn of_a_part(broker: &BrokerUsed, unread: ReadError) -> Self {
                Self::incomplete(broker, unread)
            }
            pub fn above_info(&self) -> usize {
                self.problem_count()
            }
            /// Returns the number of errors and warnings that affect a step of the startup.
            pub fn startup_affecting_problem_count(&self) -> usize {
                let is_met =
                    |finding: &&Finding| finding.severity < Severity::Info && finding.decisive;
                self.findings.iter().filter(is_met).count()
            }

            pub fn met_by_start(&self) -> usize {
                self.startup_affecting_problem_count()
            }
        }
    }

    pub mod difference {
        pub use crate::model::result::difference::*;
        pub use crate::model::result::difference::{
            AffectedMessageCount as Cost, ComparedVerdictField as Differs,
            FileDifference as FileDiffers, OutcomeDifference as Difference, StepAlignment as Pair,
            UNUSED_MARK as NOT_KEPT, compare_verdict_fields as compared,
            verdict_differences as verdict,
        };

        #[doc(hidden)]
        impl ComparedVerdictField {
            pub fn is_otherwise(&self) -> bool {
                self.is_different()
            }
        }
    }

    pub mod losses {
        pub use crate::model::result::losses::LossEvidence as Evidence;
        pub use crate::model::result::losses::*;

        #[doc(hidden)]
        impl Slot {
            pub fn of(self) -> i32 {
                self.queue_number()
            }
        }

        #[doc(hidden)]
        impl LossFate {
            pub fn word(self) -> &'static str {
                self.as_str()
            }
        }

        #[doc(hidden)]
        impl LossEvidence {
            pub fn word(self) -> &'static str {
                self.as_str()
            }
        }

        #[doc(hidden)]
        impl LossCount {
            pub fn of(self, fate: LossFate) -> u64 {
                self.count_for_fate(fate)
            }
        }
    }

    pub mod outcome {
        pub use crate::model::result::outcome::*;
        pub use crate::model::result::outcome::{
            AffectedMessageCount as Cost, AlternativeReleases as Candidate, BeforeAfter as Moved,
            BrokerInfo as Family, ComparedVerdictField as Differs, EntryCounts as Counts,
            LARGE_LOG_BYTES as UNASKED_BYTES, LogEntryKind as Holds, SettingSource as Source,
            StartupEnd as End,
        };
        use crate::model::retention::RetentionForecast;
        use std::collections::BTreeMap;

        #[doc(hidden)]
        impl Outcome {
            pub fn take_clean_up(&mut self, at: i64, clean_up: RetentionForecast) {
                self.add_retention(at, clean_up)
            }
            pub fn has_exportable_truncated_messages(&self) -> bool {
                use crate::model::history;
                history::main_earlier_truncation_finding(self.findings.iter())
                    .is_some_and(|finding| history::intact_truncated_message_count(finding) > 0)
            }
        }

        #[doc(hidden)]
        impl BrokerUsed {
            pub fn has_records(&self) -> bool {
                self.has_partitions()
            }
            pub fn asked_as(&self, release: &str) -> String {
                self.release_option(release)
            }
            pub fn named(&self, asked: &str) -> String {
                self.display_name(asked)
            }
        }

        #[doc(hidden)]
        impl OptionsUsed {
            pub fn as_asked(&self) -> BTreeMap<String, String> {
                self.settings_as_strings()
            }
        }
    }

    pub mod partial_log {
        pub use crate::model::result::partial_log::*;
        pub use crate::model::result::partial_log::{
            MissingLogFilesCause as Absence, partial_log_finding as limit_of,
        };
    }

    pub mod partition {
        pub use crate::model::result::partition::*;
        pub use crate::model::result::partition::{
            PartitionVerdict as Verdict, sort_worst_first as worst_first,
        };

        #[doc(hidden)]
        impl PartitionVerdict {
            pub fn word(self) -> &'static str {
                self.as_str()
            }
        }
    }

    pub mod plan {
        pub use crate::model::result::plan::*;
        pub use crate::model::result::plan::{ExpectedPlanResult as Expected, Repair as Remedy};

        #[doc(hidden)]
        impl Plan {
            pub fn is_as_it_is(&self) -> bool {
                self.is_unrepaired()
            }
        }

        #[doc(hidden)]
        impl ExpectedPlanResult {
            pub fn blocking(&self) -> u64 {
                self.decoder_failures()
            }
        }
    }

    pub mod preview {
        pub use crate::model::result::preview::*;
        pub use crate::model::result::preview::{
            StartupPreview as Foreseen, preview_file_filter as is_glanced_at,
        };
    }
}

pub mod versions {
    pub mod matrix {
        pub use crate::model::versions::matrix::*;
        pub use crate::model::versions::matrix::{
            ReleaseTestResult as Proof, TestedRelease as Line, parse_release_test_table as lines,
        };
    }

    pub mod release {
        pub use crate::model::versions::release::*;
        pub use crate::model::versions::release::{
            ActiveRules as InForce, DetectedVersion as Narrowed, ReleaseGroups as Courses,
            ReleaseRuleSet as Known, RuleSetVersions as Row, VersionBound as Bound,
            VersionHint as Sign,
        };
        use crate::store::{ReadError, Store};

        #[doc(hidden)]
        impl<'c> ActiveRules<'c> {
            pub fn whole(self) -> ActiveRules<'static> {
                self.with_all_rules_enabled()
            }
        }

        #[doc(hidden)]
        impl<K: ReleaseRuleSet> DetectedVersion<K> {
            pub fn courses(&self) -> ReleaseGroups {
                self.release_groups()
            }
            pub fn by(signs: Vec<VersionHint>) -> Self {
                Self::from_hints(signs)
            }
        }

        #[doc(hidden)]
        impl<K: ReleaseRuleSet> Release<K> {
            pub fn chosen(
                requested: Option<&str>,
                store: &Store,
                detect: fn(&Store) -> Result<DetectedVersion<K>, ReadError>,
            ) -> Self {
                Self::choose_or_newest(requested, store, detect)
            }
        }
    }
}
