//! The card for a startup that skips the broker's own validation, as Kafka does after a clean
//! shutdown. It shows the startup's verdict next to a full check of the same files. It can also
//! simulate deleting the files that make the broker skip validation.

use crate::app::query;
use crate::app::views::widgets::table_head::render_table_head;
use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::lab::{OutcomeSummary, WhatIf};
use storescope::language::{Language, Sentence, keys, numbers};
use storescope::model::edit::Edit;
use storescope::model::result::check_report::CheckReport;
use storescope::model::result::outcome::{EndKind, LARGE_LOG_BYTES};
use storescope::model::{Facts, Outcome, Severity};
use storescope::store::StorePath;
use storescope::view_model::navigation::route::View;
use storescope::view_model::summary::consequence;
use yew::prelude::*;

/// The maximum number of findings on the card. The Check view has them all.
const MAX_FINDINGS: usize = 3;

/// The text keys of the headings of the table that compares startups.
const WHAT_IF_COLUMNS: [&str; 5] = [
    keys::SELF_CHECK_WHAT_IF,
    keys::SELF_CHECK_ENDS,
    keys::SELF_CHECK_READ,
    keys::SELF_CHECK_CUT_RECORDS,
    keys::SELF_CHECK_CUT_BYTES,
];

/// A button press or a worker reply for the card.
pub enum SkippedValidationMsg {
    Check,
    Checked(Box<CheckReport>),
    WhatIf,
    /// The result of simulating startup without one set of files. The `usize` is the index of that
    /// set.
    WhatIfResult(usize, Result<Box<OutcomeSummary>, String>),
}

/// The card that warns when startup skips validation.
#[derive(Default)]
pub struct SkippedValidationCard {
    is_checking: bool,
    report: Option<Box<CheckReport>>,
    is_what_if_requested: bool,
    summaries: Vec<Option<Result<Box<OutcomeSummary>, String>>>,
}

impl Component for SkippedValidationCard {
    type Message = SkippedValidationMsg;
    type Properties = ViewProps;

    /// Creates the card, and starts the full check at once if the store is small.
    fn create(ctx: &Context<Self>) -> Self {
        let (props, on_msg) = (ctx.props(), &ctx.link().callback(|msg| msg));
        let mut card = Self::default();
        let outcome = &props.loaded.outcome;
        if skips_validation(outcome) && outcome.ledger.total.bytes <= LARGE_LOG_BYTES {
            card.start_full_check(props, on_msg);
        }
        card
    }

    /// Handles a button press or a worker reply.
    fn update(&mut self, ctx: &Context<Self>, msg: SkippedValidationMsg) -> bool {
        let (props, on_msg) = (ctx.props(), &ctx.link().callback(|msg| msg));
        match msg {
            SkippedValidationMsg::Check => self.start_full_check(props, on_msg),
            SkippedValidationMsg::Checked(checked) => self.report = Some(checked),
            SkippedValidationMsg::WhatIf => self.simulate_deletions(props, on_msg),
            SkippedValidationMsg::WhatIfResult(number, summary) => {
                if let Some(slot) = self.summaries.get_mut(number) {
                    *slot = Some(summary);
                }
            }
        }
        true
    }

    /// Renders the card, or nothing if startup does not skip its validation.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let (props, on_msg) = (ctx.props(), &ctx.link().callback(|msg| msg));
        if !skips_validation(&props.loaded.outcome) {
            return html! {};
        }
        let language = props.language;
        let checksum_note = language.sentence(keys::SELF_CHECK_NO_FILE_CHECKSUM, &Facts::new());
        html! {
            <section class="card self-check" id="self-check"
                     aria-label={language.text(keys::SELF_CHECK_HEAD)}>
                <div class="two-verdicts">
                    <div>
                        <h2>{ language.text(keys::SELF_CHECK_START) }</h2>
                        <p id="verdict-of-start">
                            { sentence::render_sentence(&startup_verdict(props)) }
                        </p>
                    </div>
                    <div>
                        <h2>{ language.text(keys::SELF_CHECK_AUDIT) }</h2>
                        { self.render_full_check(props, on_msg) }
                    </div>
                </div>
                <p class="quiet" id="no-file-checksum">
                    { sentence::render_sentence(&checksum_note) }
                </p>
                if self.is_what_if_requested {
                    { self.render_what_if_table(props) }
                } else if props.loaded.has_file_contents() {
                    <p>
                        <button class="small" id="what-if-no-flag"
                                onclick={on_msg.reform(|_| SkippedValidationMsg::WhatIf)}>
                            { language.text(keys::SELF_CHECK_WHAT_IF) }
                        </button>
                    </p>
                }
            </section>
        }
    }
}

impl SkippedValidationCard {
    /// Renders the result of the full check, and until then its progress or the button that starts
    /// it.
    fn render_full_check(
        &self,
        props: &ViewProps,
        on_msg: &Callback<SkippedValidationMsg>,
    ) -> Html {
        let language = props.language;
        if let Some(report) = &self.report {
            return render_check_result(report, props);
        }
        if self.is_checking {
            return html! { <p class="quiet" role="status">{ language.text(keys::CHECK_RUNNING) }</p> };
        }
        let size = facts! { bytes = props.loaded.outcome.ledger.total.bytes };
        let onclick = on_msg.reform(|_| SkippedValidationMsg::Check);
        html! {
            <p>
                <button class="small" id="check-all" {onclick}>
                    { language.plain(keys::SELF_CHECK_CHECK, &size) }
                </button>
            </p>
        }
    }

    fn start_full_check(&mut self, props: &ViewProps, on_msg: &Callback<SkippedValidationMsg>) {
        self.is_checking = true;
        let on_msg = on_msg.clone();
        props.queries.send(query::Check, move |report| {
            on_msg.emit(SkippedValidationMsg::Checked(report))
        });
    }

    /// Simulates startup once for each set of files that lets the broker skip validation (such as a
    /// clean-shutdown marker), with that set deleted.
    fn simulate_deletions(&mut self, props: &ViewProps, on_msg: &Callback<SkippedValidationMsg>) {
        self.is_what_if_requested = true;
        let loaded = &props.loaded;
        let sets = &loaded.outcome.spared;
        self.summaries = vec![None; sets.len()];
        for (number, files) in sets.iter().enumerate() {
            let on_msg = on_msg.clone();
            let what_if = WhatIf {
                asked: loaded.options.clone(),
                edits: files.iter().cloned().map(Edit::delete).collect(),
            };
            props
                .queries
                .send(query::SummarizeWhatIf { what_if }, move |summary| {
                    on_msg.emit(SkippedValidationMsg::WhatIfResult(number, summary));
                });
        }
    }

    /// Renders a table with one row for the unmodified startup and one for each set of deleted
    /// files.
    fn render_what_if_table(&self, props: &ViewProps) -> Html {
        let language = props.language;
        let outcome = &props.loaded.outcome;
        let unmodified_label = language.text(keys::SELF_CHECK_AS_IT_IS).to_owned();
        let unmodified_row =
            render_outcome_row(unmodified_label, &OutcomeSummary::of(outcome), language);
        let deleted_sets = &outcome.spared;
        let results = deleted_sets.iter().zip(&self.summaries);
        let deletion_rows =
            results.map(|(files, summary)| render_deletion_row(files, summary.as_ref(), language));
        let cost_note = language.sentence(keys::SELF_CHECK_COST, &Facts::new());
        html! {
            <>
                <table class="list" id="what-if-table">
                    { render_table_head(&WHAT_IF_COLUMNS, language) }
                    <tbody>{ unmodified_row }{ for deletion_rows }</tbody>
                </table>
                <p class="quiet">{ sentence::render_sentence(&cost_note) }</p>
            </>
        }
    }
}

/// Returns true if the store has files that make startup skip validating the log.
fn skips_validation(outcome: &Outcome) -> bool {
    !outcome.spared.is_empty()
}

/// Says how many bytes startup leaves unchecked, or how startup ends if the broker does not start.
fn startup_verdict(props: &ViewProps) -> Sentence {
    let ViewProps {
        loaded, language, ..
    } = props;
    let outcome = &loaded.outcome;
    if outcome.end.kind != EndKind::Started {
        return consequence(outcome, *language);
    }
    let facts = facts! { bytes = outcome.ledger.unread.bytes };
    language.sentence(keys::SELF_CHECK_START_SAYS, &facts)
}

/// Renders the startup without `files`. `summary` is `None` while it is being simulated.
fn render_deletion_row(
    files: &[StorePath],
    summary: Option<&Result<Box<OutcomeSummary>, String>>,
    language: Language,
) -> Html {
    let names: Vec<&str> = files.iter().map(|file| file.name()).collect();
    let facts = facts! { files = names.join(language.text(keys::SELF_CHECK_AND)) };
    let label = language.plain(keys::SELF_CHECK_WITHOUT, &facts);
    match summary {
        Some(Ok(summary)) => render_outcome_row(label, summary, language),
        Some(Err(error)) => {
            html! { <tr><th scope="row">{ label }</th><td colspan="4">{ error }</td></tr> }
        }
        None => html! {
            <tr>
                <th scope="row">{ label }</th>
                <td colspan="4" class="quiet">{ language.text(keys::CHECK_RUNNING) }</td>
            </tr>
        },
    }
}

/// Renders how one startup ends, how much it reads, and how much it truncates.
fn render_outcome_row(label: String, summary: &OutcomeSummary, language: Language) -> Html {
    let ledger = &summary.ledger;
    let to_i64 = |n: u64| i64::try_from(n).unwrap_or(i64::MAX);
    let truncated_bytes = to_i64(ledger.cut_readable.bytes + ledger.cut_unreadable.bytes);
    let truncated_records = to_i64(ledger.cut_readable.messages.unwrap_or(0));
    let (end_key, tone) = match summary.end.kind {
        EndKind::Started => (keys::DIFFERS_STARTS, "plain"),
        EndKind::Refused => (keys::DIFFERS_REFUSES, "lost"),
        EndKind::Hangs => (keys::DIFFERS_HANGS, "lost"),
        EndKind::Unreadable => (keys::DIFFERS_UNREADABLE, "lost"),
    };
    let loss_class = (truncated_bytes > 0).then_some("tone-lost");
    html! {
        <tr data-read={summary.ledger.read_bytes().to_string()}
            data-cut={truncated_bytes.to_string()} data-records={truncated_records.to_string()}>
            <th scope="row">{ label }</th>
            <td class={format!("tone-{tone}")}>{ language.text(end_key) }</td>
            <td class="number">{ numbers::bytes(to_i64(summary.ledger.read_bytes())) }</td>
            <td class={classes!("number", loss_class)}>{ numbers::grouped(truncated_records) }</td>
            <td class={classes!("number", loss_class)}>{ numbers::bytes(truncated_bytes) }</td>
        </tr>
    }
}

/// Returns the number of problems that startup does not encounter. They stay in the files, and
/// consumers will run into them.
fn unhandled_problem_count(report: &CheckReport) -> usize {
    let handled = report.startup_affecting_problem_count();
    report.problem_count().saturating_sub(handled)
}

/// Says how many problems stay in the files and how many startup handles, or that there are none.
fn check_verdict(report: &CheckReport, language: Language) -> Sentence {
    let handled = report.startup_affecting_problem_count();
    let unhandled = unhandled_problem_count(report);
    let totals = facts! { records = report.seen.messages, n = unhandled };
    if report.problem_count() == 0 {
        return language.sentence(keys::SELF_CHECK_AUDIT_SOUND, &totals);
    }
    let mut verdict = Sentence::default();
    if unhandled > 0 {
        verdict = language.sentence(keys::SELF_CHECK_AUDIT_WRONG, &totals);
    }
    if report.losses.is_some_and(|losses| losses.blocking > 0) {
        verdict = verdict.then(language.sentence(keys::SELF_CHECK_AUDIT_BLOCKS, &totals));
    }
    if handled > 0 {
        verdict =
            verdict.then(language.sentence(keys::SELF_CHECK_AUDIT_MET, &facts! { n = handled }));
    }
    verdict
}

/// Renders the verdict of the full check and its first [`MAX_FINDINGS`] problems, including those
/// that startup handles. If there are any, a button opens the Check view.
fn render_check_result(report: &CheckReport, props: &ViewProps) -> Html {
    let language = props.language;
    let unhandled = unhandled_problem_count(report);
    let verdict = check_verdict(report, language);
    let open_check = props.navigate_on_click(props.route.in_view(View::Check));
    // Severities are ordered worst first, so this keeps the errors and warnings.
    let problems = report
        .findings
        .iter()
        .filter(|finding| finding.severity < Severity::Info);
    html! {
        <div id="verdict-of-audit" data-findings={unhandled.to_string()}>
            <p class={(unhandled > 0).then_some("tone-lost")}>
                { sentence::render_sentence(&verdict) }
            </p>
            <ul>
                { for problems.take(MAX_FINDINGS).map(|finding| html! {
                    <li data-finding={finding.id.clone()}>
                        { sentence::render_sentence(&language.finding(finding)) }
                    </li>
                }) }
            </ul>
            if report.problem_count() > 0 {
                <button class="small" onclick={open_check}>{ language.text(keys::NAV_CHECK) }</button>
            }
        </div>
    }
}
