//! The card for a startup that skips the broker's own validation, as Kafka does after a clean
//! shutdown. It can simulate deleting the files that make the broker skip validation.

use crate::app::query;
use crate::app::views::widgets::table_head::render_table_head;
use crate::app::views::{ViewProps, sentence};
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::outcome::EndKind;
use storescope_model::what_if::{OutcomeSummary, WhatIf};
use storescope_model::{Facts, Outcome};
use storescope_view::summary::consequence;
use yew::prelude::*;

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
    WhatIf,
    /// The result of simulating startup without one set of files. The `usize` is the index of that
    /// set.
    WhatIfResult(usize, Result<Box<OutcomeSummary>, String>),
}

/// The card that warns when startup skips validation.
#[derive(Default)]
pub struct SkippedValidationCard {
    is_what_if_requested: bool,
    summaries: Vec<Option<Result<Box<OutcomeSummary>, String>>>,
}

impl Component for SkippedValidationCard {
    type Message = SkippedValidationMsg;
    type Properties = ViewProps;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    /// Handles a button press or a worker reply.
    fn update(&mut self, ctx: &Context<Self>, msg: SkippedValidationMsg) -> bool {
        let (props, on_msg) = (ctx.props(), &ctx.link().callback(|msg| msg));
        match msg {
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
                <p id="verdict-of-start">{ sentence::render_sentence(&startup_verdict(props)) }</p>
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
pub fn skips_validation(outcome: &Outcome) -> bool {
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
