//! What to do: the question, the steps with their commands, and the conditions.

use super::export_button::ExportButton;
use super::incident_button::IncidentButton;
use super::problems::pin_class;
use super::question::Question;
use super::script_button::ScriptButton;
use super::znodes_button::ZnodesButton;
use crate::app::views::shell::workbench::Dialog;
use crate::app::views::{ViewProps, sentence};
use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_view::Tone;
use storescope_view::diagram::svg::text_width;
use storescope_view::navigation::route::{StoreState, View};
use storescope_view::results::groups::consumer_groups_under_plans;
use storescope_view::summary::{
    CommandEffect, DescribedStep, ShellCommand, StepPurpose, Summary, describe_placeholders,
    step_exports,
};
use yew::prelude::*;

/// A title of more than three lines is not set in bold.
const LONG_TITLE_WIDTH: f64 = 900.0;

pub fn render_steps(view: &ViewProps, summary: Option<&Summary>) -> Html {
    let Some(summary) = summary else {
        return html! {};
    };
    // The conditions then have to be read before the only step.
    let starts_at_once = summary.only_starts();
    let render = |steps: &[DescribedStep]| render_each_step(view, summary, steps);
    let question = Question {
        route: &view.route,
        language: view.language,
        on_navigate: &view.on_navigate,
        can_analyse_again: view.loaded.has_file_contents(),
    };
    html! {
        <>
            if summary.is_past && view.loaded.is_users_live_store() {
                { render_way_back(view) }
            } else {
                { render_restart_warning(summary, view.language) }
            }
            if starts_at_once { { render_conditions(&summary.conditions) } }
            { question.render_with_steps(summary, render) }
            if !starts_at_once { { render_conditions(&summary.conditions) } }
            <WayToConsumers ..view.clone() />
        </>
    }
}

pub fn render_restart_warning(summary: &Summary, language: Language) -> Option<Html> {
    let warning = summary.restart_warning(language)?;
    Some(html! { <p id="keep-stopped">{ sentence::render_sentence(&warning) }</p> })
}

pub fn render_way_to_report(view: &ViewProps) -> Html {
    let preview = view
        .open_dialog
        .reform(|_: MouseEvent| Dialog::ReportPreview);
    html! {
        <section>
            <h3>{ view.language.text(keys::TO_DO_WRITE_UP) }</h3>
            <button id="to-preview" aria-haspopup="dialog" onclick={preview}>
                { view.language.text(keys::TO_DO_PREVIEW) }
            </button>
        </section>
    }
}

/// Leads to the Consumers section, if a group there needs attention.
#[component]
fn WayToConsumers(view: &ViewProps) -> Html {
    // This sorts every queue of every group, and the steps are rendered at each move of the
    // timeline.
    let sources = (view.consumer_offsets.clone(), view.background.plans.clone());
    let is_needed = use_memo(sources, |_| {
        let plans = view.repair_plans().unwrap_or_default();
        view.loaded_consumer_offsets().is_some_and(|offsets| {
            let groups = consumer_groups_under_plans(offsets, plans);
            groups.iter().any(|group| group.needs_attention())
        })
    });
    html! {
        if *is_needed {
            <section>
                <button id="to-positions" class="plain link"
                        onclick={view.navigate_on_click(view.route.in_view(View::Positions))}>
                    { view.language.text(keys::RESULT_CONSUMERS) }
                </button>
            </section>
        }
    }
}

pub fn render_way_back(view: &ViewProps) -> Html {
    let now = view.route.with_options(RecoveryOptions {
        at: None,
        ..view.route.asked.clone()
    });
    html! {
        <section id="in-the-past">
            <p>{ view.language.text(keys::TO_DO_PAST) }</p>
            <button id="to-now" class="primary" onclick={view.navigate_on_click(now)}>
                { view.language.text(keys::TO_DO_TO_NOW) }
            </button>
        </section>
    }
}

fn runs(step: &DescribedStep, subcommand: &str) -> bool {
    (step.commands.iter()).any(|command| command.subcommand == Some(subcommand))
}

/// Returns true if the incident folder has what `step` lists or exports. It lacks an export that is
/// only a reserve, and needs steps that end in a startup.
fn saves_incident(steps: &[DescribedStep], step: &DescribedStep) -> bool {
    let exports_other = |command: &ShellCommand| matches!(&command.effect, Some(CommandEffect::Export(export)) if export.file != "lost.jsonl");
    step.purpose == StepPurpose::SaveLosses
        && !step.commands.iter().any(exports_other)
        && steps.iter().any(|it| it.starts_broker)
}

fn render_each_step(view: &ViewProps, summary: &Summary, steps: &[DescribedStep]) -> Html {
    let has_files = view.loaded.has_file_contents();
    let exports = step_exports(steps, view.message_filter_fields());
    // Returns the button that takes the place of an `export` command.
    let export_button = |command: &ShellCommand| match command.effect.as_ref()? {
        _ if !has_files => None,
        CommandEffect::Export(own) => {
            let step = exports.iter().find(|it| it.file == own.file)?.clone();
            Some(html! {
                <ExportButton key={command.to_string()} queries={view.queries.clone()} language={view.language} {step} />
            })
        }
        CommandEffect::Znodes { file } => Some(html! {
            <ZnodesButton key={command.to_string()} view={view.clone()} file={file.clone()} />
        }),
        CommandEffect::Repair { .. } => None,
    };
    let render = |step: &DescribedStep| {
        let numbers = summary.numbers_of(step);
        let is_selective = summary.pins.len() > 1 && steps.len() > 1;
        let pins = summary
            .pins
            .iter()
            .filter(|it| is_selective && numbers.contains(&it.number));
        // The page lists, analyses and exports the messages itself, if it has the files.
        let commands = step
            .commands
            .iter()
            .filter(|command| match command.subcommand {
                None | Some("repair") => true,
                Some("export") => export_button(command).is_none(),
                Some(_) => step.compares_nodes() || command.is_after_repair() && !has_files,
            });
        // Nobody should run a command that was worked out for the past.
        let commands = Vec::from_iter(commands.filter(|_| !view.loaded.starts_in_the_past()));
        let has_incident_button = has_files && saves_incident(steps, step);
        let has_placeholder = commands.iter().any(|it| it.subcommand.is_some());
        html! {
            <li>
                { render_title(step, pins.map(|pin| (pin.number, pin.tone))) }
                if has_placeholder {
                    <p>{ sentence::render_sentence(&describe_placeholders(&view.loaded.outcome.findings, view.language)) }</p>
                }
                { render_commands(view.language, &commands) }
                <div class="row">
                    { render_copy_button(view.language, &view.copy, &commands) }
                    { render_plan_button(view, step) }
                    if has_incident_button {
                        <IncidentButton ..view.clone() />
                    } else {
                        { for step.commands.iter().filter_map(export_button) }
                    }
                    { render_list_button(view, step, has_incident_button) }
                    { render_only_copy_button(view, step) }
                </div>
            </li>
        }
    };
    steps.iter().map(render).collect()
}

/// Renders what a step says, with the number and the tone of each problem that it is for.
pub fn render_title(step: &DescribedStep, pins: impl Iterator<Item = (usize, Tone)>) -> Html {
    let is_long = text_width(&step.title.to_string()) > LONG_TITLE_WIDTH;
    html! {
        <>
            <h3 class={is_long.then_some("long")}>
                { sentence::render_sentence(&step.title) }
                { for pins.map(|(number, tone)| html! { <span class={pin_class(tone)}>{ number }</span> }) }
            </h3>
            if !step.detail.is_empty() { <p>{ sentence::render_sentence(&step.detail) }</p> }
        </>
    }
}

/// Renders commands that break only between their words.
pub fn render_commands(language: Language, commands: &[&ShellCommand]) -> Option<Html> {
    commands.first()?;
    let line = |command: &&ShellCommand| {
        let words = command
            .words
            .iter()
            .map(|word| html! { <><span>{ word }</span>{ " " }</> });
        html! { <code>{ for words }</code> }
    };
    // Several commands scroll in their box, which the keyboard must then reach.
    let tabindex = (commands.len() > 1).then_some("0");
    Some(html! {
        <div class="commands" role="group" {tabindex} aria-label={language.text(keys::TO_DO_COMMANDS)}>
            { for commands.iter().map(line) }
        </div>
    })
}

pub fn render_copy_button(
    language: Language,
    copy: &Callback<String>,
    commands: &[impl ToString],
) -> Option<Html> {
    commands.first()?;
    let text = Vec::from_iter(commands.iter().map(ToString::to_string)).join("\n");
    let onclick = copy.reform(move |_: MouseEvent| text.clone());
    Some(
        html! { <button class="primary copy" {onclick}>{ language.text(keys::TO_DO_COPY) }</button> },
    )
}

/// Renders the button that downloads the script of the plan that the step applies, or opens the
/// plans if it has none.
fn render_plan_button(view: &ViewProps, step: &DescribedStep) -> Option<Html> {
    let plan = step
        .commands
        .iter()
        .find_map(|command| match command.effect {
            Some(CommandEffect::Repair { plan }) => Some(plan),
            _ => None,
        })?;
    let best = view.repair_plans()?.get(plan)?;
    let onclick = view.navigate_on_click(view.route.in_view(View::Plans));
    Some(html! {
        if best.needs_a_backup() || !view.loaded.has_file_contents() {
            <button id="to-plans" {onclick}>{ view.language.text(keys::PLANS_SEE) }</button>
        } else {
            <ScriptButton view={view.clone()} {plan} />
        }
    })
}

/// Renders the button that does the work of `storescope losses`.
fn render_list_button(
    view: &ViewProps,
    step: &DescribedStep,
    has_incident_button: bool,
) -> Option<Html> {
    let is_after_repair = step.commands.iter().any(ShellCommand::is_after_repair);
    // The list after a repair is in the incident folder, and needs the files.
    let is_offered = !is_after_repair || !has_incident_button && view.loaded.has_file_contents();
    if !runs(step, "losses") || !is_offered {
        return None;
    }
    let route = match view.route.state {
        _ if is_after_repair => view.route.in_state(StoreState::Repaired),
        StoreState::Repaired => view.route.in_state(StoreState::Started),
        _ => view.route.clone(),
    };
    let onclick = view.navigate_on_click(route.in_view(View::Losses));
    Some(
        html! { <button id="to-losses" {onclick}>{ view.language.text(keys::TO_DO_LIST) }</button> },
    )
}

/// Renders the button that does the work of `storescope recover --replicas 1`.
fn render_only_copy_button(view: &ViewProps, step: &DescribedStep) -> Option<Html> {
    let applies = view.loaded.has_file_contents() && step.analyses_as_only_copy();
    let onclick = view.navigate_on_click(view.route.with_options(RecoveryOptions {
        replicas: Some(1),
        ..view.route.asked.clone()
    }));
    let label = view.language.text(keys::TO_DO_AS_ONLY_COPY);
    applies.then(|| html! { <button id="as-only-copy" {onclick}>{ label }</button> })
}

pub fn render_conditions(conditions: &[Sentence]) -> Option<Html> {
    conditions.first()?;
    let render = |it| html! { <p class="condition">{ sentence::render_sentence(it) }</p> };
    Some(html! { <section id="conditions">{ for conditions.iter().map(render) }</section> })
}
