//! Keeps the released names in `view_model` working; see `docs/development/library.md`.
//!
//! The files of this folder hold the code that only released programs use. Each module below them
//! holds the aliases of the module whose path it is named after.

pub mod close_up;
pub mod costs;
pub(crate) mod figures;
pub(crate) mod lanes;
pub(crate) mod log_bars;
pub mod magnifier;
pub(crate) mod outcome_lines;
pub mod overview;
pub mod partition_steps;
pub mod phase_strip;
pub(crate) mod problems;
pub mod readout;
pub(crate) mod release_options;
pub(crate) mod repair_first;
pub(crate) mod result_table;
mod results;
pub(crate) mod selection;
pub(crate) mod step_changes;
mod step_list;
pub mod steps;
pub(crate) mod timeline;
pub(crate) mod verdict;

pub(crate) mod advice {
    use crate::model::result::advice::{Advice, StatedProblem};
    use crate::model::result::plan::Plan;
    use crate::model::{Finding, Outcome};
    use crate::view_model::summary::{Invocation, with_diagnosis};

    pub fn advice_with_commands(
        outcome: &Outcome,
        plans: Option<&[Plan]>,
        invocation: &Invocation,
    ) -> Advice {
        with_diagnosis(outcome, plans, |diagnosed| {
            diagnosed.stated_advice(invocation)
        })
    }

    pub fn stated_problems(
        outcome: &Outcome,
        plans: Option<&[Plan]>,
        findings: &[Finding],
    ) -> Vec<StatedProblem> {
        with_diagnosis(outcome, plans, |diagnosed| {
            diagnosed.stated_problems(findings)
        })
    }
}

pub(crate) mod browse_byte_rows {
    pub use crate::view_model::browse::byte_rows::{
        BYTES_PER_ROW as ROW, field_bytes as chosen, format_value as value,
        java_array_literal as java, rows_of_width as rows_of, structure_name as title,
    };
}

pub(crate) mod browse_field_gaps {
    pub use crate::view_model::browse::field_gaps::{FieldOrGap as Line, fields_and_gaps as lines};
}

pub(crate) mod browse_file_rows {
    pub use crate::view_model::browse::file_rows::{
        files_listed_in_menu as in_menu, input_paths as dropped, length_change as change,
        retention_reason as goes, steps_affecting as touching,
    };
}

pub(crate) mod browse_list_names {
    pub use crate::view_model::browse::list_names::{
        QueueOrIndexSummary as ListName, queue_or_index_summaries as names,
    };
}

pub(crate) mod browse_list_route {
    pub use crate::view_model::browse::list_route::SNAPSHOT_IDS as IMAGES;
}

pub(crate) mod browse_loss_filter {
    pub use crate::view_model::browse::loss_filter::{
        LOSS_FIELDS as NAMES, ParsedLossFilter as Parsed, has_terms as has, hour_term as hour_word,
        toggle_terms as toggled,
    };
}

pub(crate) mod browse_message_filter {
    pub use crate::view_model::browse::message_filter::{
        FilterFields as Names, MESSAGE_FIELDS as OF_MESSAGES, ParsedMessageFilter as Parsed,
        RECORD_FIELDS as OF_RECORDS, fields_for_broker as names, format_term as word_of,
        split_terms as words,
    };
    pub use crate::view_model::browse::time_range::parse_time_range as times;
}

pub(crate) mod browse_partitions {
    use crate::model::result::partition::PartitionFate;
    use crate::view_model::browse::partitions::PartitionFilter;
    pub use crate::view_model::browse::partitions::{
        OffsetMarker as Tick, PartitionDrawing as Drawing, PartitionFilter as Choice,
        counts_by_verdict as counts, deciding_step as deciding,
        partition_range_on_byte_axis as stretch, verdict_label as word,
    };

    #[doc(hidden)]
    impl PartitionFilter {
        pub fn wants(&self, partition: &PartitionFate) -> bool {
            self.matches(partition)
        }
    }
}

pub(crate) mod browse_payload {
    pub use crate::view_model::browse::payload::pretty_json as json;
}

pub(crate) mod common_broker_terms {
    pub use crate::view_model::common::broker_terms::{
        broker_specific_text_key as own, broker_text as own_text, key_for_broker as of_broker,
    };
}

pub(crate) mod common_glossary {
    use crate::language::Language;
    use crate::model::result::outcome::BrokerUsed;
    use crate::view_model::common::glossary::Glossary;
    pub use crate::view_model::common::glossary::{
        Glossary as Terms, SentenceFragment as Piece, definition as meaning,
    };

    #[doc(hidden)]
    impl Glossary {
        pub fn of(broker: &BrokerUsed, language: Language) -> Self {
            Self::new(broker, language)
        }
    }
}

pub(crate) mod common_scale {
    use crate::view_model::common::scale::Scale;
    pub use crate::view_model::common::scale::{
        AxisTick as Tick, pan_window as panned, to_float as float, to_int as whole,
        window_around as around, zoom_window as zoomed,
    };

    #[doc(hidden)]
    impl Scale {
        pub fn stretch(&self, from: i64, to: i64, least: f64) -> (f64, f64) {
            self.pixel_extent(from, to, least)
        }
    }
}

pub(crate) mod common_scroll {
    use crate::view_model::common::scroll::{RowCache, VisibleRows};
    pub use crate::view_model::common::scroll::{
        RowCache as Held, VisibleRows as Slice, is_row_visible as is_seen,
        scaled_wheel_delta as turned, scroll_top_for as top_for, visible_rows as slice,
    };

    #[doc(hidden)]
    impl<R> RowCache<R> {
        pub fn ask_for(&mut self, slice: VisibleRows) -> Option<(u64, u64)> {
            self.next_range_to_request(slice)
        }
    }
}

pub(crate) mod common_steps {
    pub use super::step_list::*;
    use crate::view_model::common::steps::StepRow;
    pub use crate::view_model::common::steps::{
        StepGroup as Run, StepRow as Row, describe_known_bug as fault,
        extend_rendered_rows as shifted, find_repetitive_step_groups as runs,
        group_containing as run_of, group_sentence as run_sentence, row_index_of as row_of,
    };

    #[doc(hidden)]
    impl StepRow {
        pub fn stands_for(&self) -> u32 {
            self.selected_step()
        }
        pub fn holds(&self, step: u32) -> bool {
            self.contains_step(step)
        }
    }
}

pub(crate) mod compare_designs {
    pub use crate::view_model::compare::designs::{
        DesignAnswer as Answer, DesignComparisonColumn as Side, DesignQuestion as Question,
        FaultScenario as Scene,
    };
    use crate::view_model::compare::designs::{
        DesignComparisonColumn, DesignQuestion, FaultScenario,
    };

    #[doc(hidden)]
    impl FaultScenario {
        pub fn word(self) -> &'static str {
            self.id()
        }
        pub fn named(word: &str) -> Option<Self> {
            Self::from_id(word)
        }
    }

    #[doc(hidden)]
    impl DesignQuestion {
        pub fn word(self) -> &'static str {
            self.id()
        }
        pub fn numbered(number: Option<u32>) -> Option<Self> {
            Self::from_number(number)
        }
    }

    #[doc(hidden)]
    impl DesignComparisonColumn {
        pub fn left(&self, by: DesignQuestion) -> i64 {
            self.surviving_order_count(by)
        }
    }
}

pub(crate) mod compare_nodes {
    pub use crate::view_model::compare::nodes::{
        SERVED_STORE_SUFFIX as ON_HOST, explain_why_not_comparable as refusal,
    };
}

pub(crate) mod compare_release_chips {
    pub use crate::view_model::compare::release_chips::{
        ReleaseDifferences as Other, ReleaseOption as Choice,
        is_simulated_with_any_release as is_own, release_options as to_choose,
    };
}

pub(crate) mod compare_side_by_side {
    use crate::model::result::outcome::Outcome;
    use crate::view_model::compare::side_by_side::RecoveryComparison;
    pub use crate::view_model::compare::side_by_side::{
        ComparedValue as Row, ComparisonRow as Line, DivergentStep as Parted,
        RecoveryComparison as Beside, compared_value as row, comparison_rows as lines,
        describe_differences as differing, describe_main_difference as foremost,
        describe_other_releases as candidates, describe_rule_releases as releases_of,
        divergent_steps as parted, log_comparison_lines as log_lines, terminal_lines as in_words,
    };

    #[doc(hidden)]
    impl RecoveryComparison {
        pub fn of(first: &Outcome, other: Outcome) -> Self {
            Self::new(first, other)
        }
    }
}

pub mod diagram_partitions {
    pub use super::steps::draw_partitions as draw;
}

pub(crate) mod layout_close_up {
    pub use crate::view_model::layout::close_up::{
        MAX_BYTE_WINDOW as BYTES, MAX_RECORD_WINDOW as RECORDS, byte_boxes as bytes,
        record_boxes as records,
    };
}

pub(crate) mod layout_lane_filter {
    use crate::model::replay::map::StoreStateAtStep;
    pub use crate::view_model::layout::lane_filter::{
        QueueRowFilter as LaneChoice, QueueSortOrder as Sort,
    };
    use crate::view_model::layout::lane_filter::{QueueRowFilter, QueueSortOrder};

    #[doc(hidden)]
    impl QueueSortOrder {
        pub fn word(self) -> &'static str {
            self.id()
        }
        pub fn named(word: &str) -> Option<Self> {
            Self::from_id(word)
        }
    }

    #[doc(hidden)]
    impl QueueRowFilter {
        pub fn of(
            &self,
            queues: &[(usize, String)],
            last: &StoreStateAtStep,
        ) -> Vec<(usize, String)> {
            self.apply(queues, last)
        }
    }
}

pub(crate) mod layout_lanes {
    pub use crate::view_model::layout::lanes::{
        name_sort_key as name_order, queues_by_impact as order,
    };
}

pub(crate) mod layout_log_bars {
    use crate::model::replay::map::StoreStateAtStep;
    pub use crate::view_model::layout::log_bars::{
        FileExtent as Span, LogLayout as Log, LogRegion as Piece, ScanCoverage as ReadSoFar,
        file_boxes as boxes, file_regions as pieces, unread_bytes as unread,
    };
    use crate::view_model::layout::log_bars::{LogLayout, ScanCoverage};

    #[doc(hidden)]
    impl<'m> ScanCoverage<'m> {
        pub fn of(now: &'m StoreStateAtStep) -> Self {
            Self::new(now)
        }
    }

    #[doc(hidden)]
    impl LogLayout {
        pub fn of(last: &StoreStateAtStep, truncated: &[(i64, i64)]) -> Self {
            Self::new(last, truncated)
        }
    }
}

pub(crate) mod layout_magnifier {
    pub use crate::view_model::layout::magnifier::{
        KIND_LABEL_WIDTH as WORDS_FIT, ScanState as Known, ScanState as ReadLog,
        kind_label as kind, lay_out_magnified_records as boxes, record_tooltip as title,
    };
}

pub(crate) mod layout_map_table {
    pub use crate::view_model::layout::map_table::{
        MAX_TABLE_ROWS as MOST_LINES, fate_id as fate_word,
    };
}

pub(crate) mod layout_phase_strip {
    pub use crate::view_model::layout::phase_strip::{
        PhaseSection as Section, lay_out_sections as sections, step_x as position,
    };
}

pub(crate) mod layout_replay {
    use crate::model::Outcome;
    pub use crate::view_model::layout::replay::ReplayCache as Replay;
    use crate::view_model::layout::replay::ReplayCache;

    #[doc(hidden)]
    impl ReplayCache {
        pub fn of(outcome: &Outcome) -> Self {
            Self::new(outcome)
        }
        pub fn follow(&mut self, outcome: &Outcome) {
            self.replay_new_steps(outcome)
        }
    }
}

pub(crate) mod layout_selection {
    pub use crate::view_model::layout::selection::{
        StepMove as Move, deciding_step as deciding, log_offset_of as of_place,
        log_offset_to_magnify as interest, step_after_move as moved, step_location as place,
    };
}

pub(crate) mod layout_step_changes {
    pub use crate::view_model::layout::step_changes::changed_range as lane;
}

pub(crate) mod layout_timeline {
    use crate::model::replay::map::StoreStateAtStep;
    use crate::model::{Location, Outcome};
    use crate::view_model::layout::replay::ReplayCache;
    pub use crate::view_model::layout::timeline::{
        Highlight as Spot, MapSelection as Chosen, MarkerLine as Line, RowLabels as Words,
        TimelineLayout as Ground, TimelineOptions as Wanted, accessible_description as summary,
        location_at as place_at,
    };
    use crate::view_model::layout::timeline::{MapSelection, TimelineLayout};

    #[doc(hidden)]
    impl TimelineLayout {
        pub fn of(outcome: &Outcome, last: &StoreStateAtStep) -> Self {
            Self::new(outcome, last)
        }
    }

    #[doc(hidden)]
    impl MapSelection {
        pub fn of(replay: &ReplayCache, place: Option<&Location>) -> Self {
            Self::new(replay, place)
        }
    }
}

pub(crate) mod navigation_lab {
    use crate::model::lab_action::SimulatedWriteOrFault;
    pub use crate::view_model::navigation::lab::{
        SuggestedLabAction as Offer, damaged_offsets as marks,
        default_message_to_write as first_message, describe_lab_action as says,
        describe_location as what, editable_fields as fields_to_set,
        lab_actions_at_location as at_place, main_differences as otherwise,
        power_loss_actions as power_losses, toggle_shutdown_marker_action as stop_file,
        write_form_label as write_word, write_stages as moments,
    };
    use crate::view_model::navigation::route::Route;

    #[doc(hidden)]
    impl Route {
        pub fn after(&self, action: SimulatedWriteOrFault) -> Self {
            self.with_lab_action(action)
        }
        pub fn without(&self, number: usize) -> Self {
            self.without_lab_action(number)
        }
    }
}

pub(crate) mod navigation_palette {
    use crate::language::Language;
    use crate::model::Outcome;
    use crate::view_model::navigation::palette::PaletteSearch;
    pub use crate::view_model::navigation::palette::{
        PaletteAction as Act, PaletteEntry as Entry, PaletteSearch as Search,
    };

    #[doc(hidden)]
    impl PaletteSearch {
        pub fn go_on(&mut self, outcome: &Outcome, language: Language) {
            self.search_next_batch(outcome, language)
        }
        pub fn is_over(&self, outcome: &Outcome) -> bool {
            self.is_finished(outcome)
        }
    }
}

pub(crate) mod navigation_route {
    use crate::broker::RecoveryOptions;
    pub use crate::view_model::navigation::route::{
        INLINE_PREFIX as INLINE, MAX_INLINE_CAPSULE as LONGEST_CAPSULE, Navigation as Go,
        StoreSource as Source,
    };
    use crate::view_model::navigation::route::{Navigation, Route, StoreSource, View};

    #[doc(hidden)]
    impl View {
        pub fn word(self) -> &'static str {
            self.id()
        }
    }

    #[doc(hidden)]
    impl Route {
        pub fn of(source: StoreSource) -> Self {
            Self::new(source)
        }
        pub fn asked_of(&self, source: &StoreSource) -> Option<&RecoveryOptions> {
            self.recovery_options_for_store(source)
        }
        pub fn under(&self, options: RecoveryOptions) -> Self {
            self.with_options(options)
        }
        pub fn went(&self, go: Navigation) -> Self {
            self.navigate(go)
        }
    }
}

pub(crate) mod navigation_stories {
    pub use crate::view_model::navigation::stories::is_sample_with_explanation as is_told;
}

pub(crate) mod results_consumer_offsets {
    pub use super::results::{
        advice_before_consumers_connect, advice_before_consumers_connect as next,
        dispatch_progress, dispatch_progress as reaches, is_next_step_about_retention,
        is_next_step_about_retention as next_keeps_messages, resumes_off_committed_offset,
        resumes_off_committed_offset as is_moved,
    };
    use crate::language::Language;
    use crate::view_model::results::consumer_offsets::ConsumerFindingGroup;
    pub use crate::view_model::results::consumer_offsets::{
        ConsumerFindingGroup as Incident, ConsumerOffsetDrawing as Ruler, GroupTotals as OfGroup,
        ResumePoints as Readers, group_details as more, queue_details as more_of_queue,
        resume_points as readers, serious_incident_labels as grave, totals_by_group as by_group,
    };

    #[doc(hidden)]
    impl ConsumerFindingGroup<'_> {
        pub fn in_short(&self, language: Language) -> String {
            self.short_label(language)
        }
    }
}

pub(crate) mod results_groups {
    use crate::contents::consumer_offsets::ConsumerOffsets;
    use crate::view_model::results::groups::{ConsumerGroup, consumer_groups_under_plans};

    pub fn consumer_groups(offsets: &ConsumerOffsets) -> Vec<ConsumerGroup<'_>> {
        consumer_groups_under_plans(offsets, &[])
    }
}

pub(crate) mod results_losses {
    pub use super::results::{
        describe_losses_in_unlisted_hours, describe_losses_in_unlisted_hours as other_times,
        describe_losses_or_truncated_bytes as headline,
    };
    pub use crate::view_model::results::losses::{
        describe_counts_by_loss_kind as kinds, describe_totals as sum, explain_loss as why,
        format_lost_offsets as offsets, line_formatter as lines, loss_kind_definitions as glossary,
        loss_kind_label as fate, message_label as name,
    };
}

mod results_overview {
    use crate::model::Outcome;
    use crate::view_model::results::overview::Overview;

    #[doc(hidden)]
    impl Overview {
        pub fn of(outcome: &Outcome) -> Self {
            Self::new(outcome)
        }
    }
}

pub(crate) mod results_plans {
    pub use crate::view_model::results::plans::{
        best_repair as better, changed_files as files_of,
        describe_caveats_and_side_effects as price, describe_faster_startup as quicker,
        describe_fastest_plan as shorter, describe_result as why, describe_settings as settings,
        explain_why_repair_first as next, instructions as to_do, messages_saved as saved,
        options_with_edits as asked, repair_instruction as to_do_alone,
        restore_and_repair_advice as in_full, result_label as result,
    };
}

pub(crate) mod results_startup_time {
    pub use crate::view_model::results::startup_time::{
        DEFAULT_DISK_SPEED as USUAL_SPEED, describe_scan_start as cause,
        describe_startup_work_and_time as work, read_duration as lasting,
    };
}

pub(crate) mod results_verdict {
    use crate::model::Outcome;
    use crate::model::replay::map::StoreStateAtStep;
    use crate::view_model::results::verdict::VerdictData;
    pub use crate::view_model::results::verdict::{
        ReasonChip as Chip, StatTile as Tile, VerdictData as Basis, describe_retention as soon,
        discards_intact_messages as can_save,
    };

    #[doc(hidden)]
    impl VerdictData {
        pub fn of(outcome: &Outcome, last: &StoreStateAtStep) -> Self {
            Self::new(outcome, last)
        }
    }
}

mod summary {
    use crate::language::{Language, Sentence};
    use crate::view_model::summary::Summary;

    #[doc(hidden)]
    impl Summary {
        pub fn split_headline(&self, _language: Language) -> (&'static str, Sentence) {
            (self.lead, self.reason())
        }

        pub fn conditions_beside_steps(&self) -> Vec<Sentence> {
            self.conditions.clone()
        }
    }
}

pub(crate) mod summary_happened {
    use crate::language::{Language, Sentence};
    use crate::model::Outcome;
    use crate::view_model::summary::happened::describe_work;

    pub fn recovery_work(outcome: &Outcome, language: Language) -> Sentence {
        describe_work(outcome, false, language)
    }
}

pub(crate) mod root {
    pub use super::costs;
    use crate::view_model::Tone;
    pub use crate::view_model::{
        browse::byte_rows, browse::field_gaps as gaps, browse::file_rows, browse::list_names,
        browse::list_route, browse::loss_filter, browse::message_filter, browse::partitions,
        browse::payload as carried, common::broker_terms as words, common::glossary as terms,
        common::scale, common::scroll, common::steps, compare::designs, compare::nodes,
        compare::release_chips, compare::side_by_side, layout::close_up,
        layout::lane_filter as lane_choice, layout::lanes, layout::log_bars, layout::magnifier,
        layout::map_table, layout::phase_strip as strip, layout::replay, layout::selection,
        layout::step_changes as changed, layout::timeline, navigation::lab, navigation::palette,
        navigation::route, navigation::stories, results::amounts,
        results::consumer_offsets as positions, results::losses, results::overview, results::plans,
        results::preview as foreseen, results::startup_time as how_long, results::verdict,
    };

    #[doc(hidden)]
    impl Tone {
        pub fn word(self) -> &'static str {
            self.id()
        }
    }
}

pub(crate) mod text {
    pub use crate::view_model::text::{
        check_lines as findings, outcome_lines as whole, severity_label as severity,
        verdict_lines as end,
    };
}

pub(crate) mod explained_log {
    use crate::language::{Language, Sentence};
    use crate::server_log::explain::LogExplanation;

    /// Says what the explanation does not cover. That is nothing, because every file is read to its
    /// end, and unknown warnings are events.
    #[doc(hidden)]
    pub fn limits(_: &LogExplanation, _: Language) -> Vec<Sentence> {
        Vec::new()
    }
}

pub(crate) mod replica_advice {
    pub use crate::view_model::cluster::advice::{ReplicaAdvice, json, replica_advice};
}

pub(crate) mod wanted_input {
    use crate::model::Outcome;
    use crate::model::result::plan::Plan;
    use crate::view_model::summary::{Summary, with_diagnosis};
    use crate::view_model::wanted_input::WantedInput;

    pub fn wanted_inputs(outcome: &Outcome, plans: &[Plan], _: &Summary) -> Vec<WantedInput> {
        with_diagnosis(outcome, Some(plans), |diagnosed| diagnosed.wanted_inputs())
    }
}

pub(crate) mod cluster_summary {
    use crate::contents::replicas::ReplicaComparison;
    use crate::language::{Language, Sentence};
    use crate::view_model::cluster::advice::{ReplicaAdvice, replica_advice};
    use crate::view_model::cluster::summary::cluster_summary;
    use crate::view_model::cluster::words::invocation_for_copies;
    use crate::view_model::summary::{DescribedStep, Invocation, ListedCause};

    #[non_exhaustive]
    pub struct ClusterSummary {
        pub advice: ReplicaAdvice,
        pub causes: Vec<ListedCause>,
        pub steps: Vec<DescribedStep>,
        pub notes: Vec<Sentence>,
    }

    impl ClusterSummary {
        pub fn new(comparison: &ReplicaComparison, language: Language) -> Self {
            Self::with_commands(comparison, language, &invocation_for_copies(comparison))
        }

        pub fn with_commands(
            comparison: &ReplicaComparison,
            language: Language,
            invocation: &Invocation,
        ) -> Self {
            let summary = cluster_summary(comparison, language, invocation);
            Self {
                advice: replica_advice(comparison, language),
                causes: summary.causes,
                steps: summary.steps,
                notes: summary
                    .branches
                    .into_iter()
                    .chain(summary.conditions)
                    .collect(),
            }
        }
    }
}
