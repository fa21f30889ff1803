//! The Plans view lists the ways to start the broker, best first, each with its steps, its losses,
//! its cost and a repair script.

use super::manual_edits::ManualEditsForm;
use crate::app::state::PtrEqRc;
use crate::app::views::compare::background_runs::{BackgroundJob, BackgroundRunMsg};
use crate::app::views::compare::run_progress::{BackgroundRunProps, render_run_progress};
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::language::Sentence;
use storescope::recovery::Fact;
use storescope::recovery::result::plan::{ExpectedPlanResult, Plan};
use storescope::report::script::{FILE, Script};
use storescope::view_model::navigation::route::{Navigation, View};
use storescope::view_model::results::plans as plan_text;
use storescope::view_model::results::startup_time;
use storescope::view_model::summary::summary;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The filter value in the route that makes the Plans view open with the script of the best plan
/// expanded.
pub const SCRIPT_FILTER: &str = "script";

/// The component of the Plans view.
#[component]
pub fn PlansView(props: &BackgroundRunProps) -> Html {
    let ViewProps {
        language,
        background,
        ..
    } = &props.view;
    // The index of the plan whose repair script is expanded, if there is one.
    let open_script = use_state(|| None::<usize>);
    let best = props.view.repair_plans().and_then(<[_]>::first);
    let has_script = best.is_some_and(|best| !best.is_unrepaired() && !best.needs_a_backup());
    let has_script = has_script && props.view.loaded.has_file_contents();
    let opens_script = has_script && props.view.route.filter(View::Plans) == SCRIPT_FILTER;
    let (run, setter, is_made) = (
        props.run.clone(),
        open_script.setter(),
        background.scripts.contains_key(&0),
    );
    use_effect_with(opens_script, move |opens_script| {
        if *opens_script {
            setter.set(Some(0));
            if !is_made {
                run.emit(BackgroundRunMsg::Script(0));
            }
        }
    });
    // The assumed disk speed in MB/s, from which the startup time is estimated.
    let speed = use_state(|| startup_time::DEFAULT_DISK_SPEED);
    let shown = match &background.plans {
        Some(Ok(plans)) => {
            let unrepaired = plans.iter().find(|plan| plan.is_unrepaired());
            let unrepaired = unrepaired.map(|plan| &plan.expect);
            let outcome = &props.view.loaded.outcome;
            let options = summary(outcome, Some(plans.as_slice()), &[], *language).options;
            let card = |(number, plan)| {
                unrepaired.map(|unrepaired| {
                    let card = PlanCard {
                        number,
                        plan,
                        title: (options.iter().find(|option| option.plan == number))
                            .map(|option| &option.label),
                        unrepaired,
                        plans,
                        speed: *speed,
                    };
                    card.render(&open_script, props)
                })
            };
            html! { <ol id="plans" data-plans={plans.len().to_string()}>{ for plans.iter().enumerate().filter_map(card) }</ol> }
        }
        Some(Err(why)) => html! { <p class="problem-inline" role="alert">{ why }</p> },
        None if background.is_pending(&BackgroundJob::Plans) => {
            html! { <div class="toolbar">{ render_run_progress(props) }</div> }
        }
        None => {
            let search = props.run.reform(|_: MouseEvent| BackgroundRunMsg::Plans);
            html! { <p><button class="primary" id="plans-search" onclick={search}>{ language.text("plans.search") }</button></p> }
        }
    };
    html! {
        <div class="view plans-view" id="plans-view">
            <p class="say">{ language.text("plans.lead") }</p>
            { shown }
            { render_startup_time(&speed, &props.view) }
            if props.view.loaded.has_file_contents() { <ManualEditsForm ..props.clone() /> }
        </div>
    }
}

/// The data for rendering one plan.
struct PlanCard<'p> {
    number: usize,
    plan: &'p Plan,
    /// The plan's name in the summary. It is `None` for the only plan, which is to start the store
    /// as it is.
    title: Option<&'p Sentence>,
    unrepaired: &'p ExpectedPlanResult,
    plans: &'p PtrEqRc<Vec<Plan>>,
    speed: u64,
}

/// Renders why startup takes as long as it does, what would shorten it, and the field for the
/// assumed disk speed.
fn render_startup_time(speed: &UseStateHandle<u64>, view: &ViewProps) -> Html {
    let language = view.language;
    let cause = startup_time::describe_scan_start(&view.loaded.outcome, language);
    let plans = view
        .background
        .plans
        .as_ref()
        .and_then(|plans| plans.as_ref().ok());
    let shorter = plans.and_then(|plans| plan_text::describe_fastest_plan(plans, language));
    let set = speed.clone();
    let oninput = move |event: InputEvent| {
        let typed = event.target_unchecked_into::<HtmlInputElement>().value();
        if let Ok(typed) = typed.parse() {
            set.set(typed);
        }
    };
    html! {
        <p class="quiet" id="how-long">
            { for cause.iter().chain(&shorter).map(|why| html! { <>{ sentence::render_sentence(why) }{ " " }</> }) }
            <label>{ language.text("how-long.speed") }
                <input id="disk-speed" type="number" min="1" value={speed.to_string()} {oninput} />
            </label>
        </p>
    }
}

impl PlanCard<'_> {
    fn render(
        &self,
        open_script: &UseStateHandle<Option<usize>>,
        props: &BackgroundRunProps,
    ) -> Html {
        let language = props.view.language;
        let plan = self.plan;
        let (result, tone) = plan_text::result_label(plan, language);
        let terms = props.view.broker_glossary();
        let mut reasons = plan_text::describe_result(plan, self.unrepaired, language);
        reasons.extend(plan_text::describe_faster_startup(
            plan, self.plans, language,
        ));
        let mut costs = plan_text::describe_caveats_and_side_effects(plan, language);
        if !plan.needs_a_backup() && plan.expect.starts {
            let (read, rebuilt) = (plan.expect.bytes_read, plan.expect.rebuilt);
            costs.push(startup_time::describe_startup_work_and_time(
                read, rebuilt, self.speed, language,
            ));
        }
        let is_best = plan_text::best_repair(self.plans) == Some(plan);
        let ids: Vec<&str> = plan
            .remedies
            .iter()
            .map(|remedy| remedy.id.as_str())
            .collect();
        let lost = plan.expect.lost().map(|lost| lost.to_string());
        html! {
            <li class={classes!("card", "plan", is_best.then_some("best"))} data-plan={self.number.to_string()} data-lost={lost}
                data-remedies={ids.join(" ")}>
                <div class="plan-head">
                    <h2>{ sentence::render_sentence(self.title.unwrap_or(&Sentence::plain(language.text("option.as-it-is")))) }</h2>
                    <b class={format!("tone-{}", tone.id())}>{ sentence::render_sentence(&result) }</b>
                </div>
                if let Some(percent) = plan_text::percent_lost(plan, self.plans) {
                    <svg class="at-stake" width="100%" height="8" aria-hidden="true">
                        <rect class="fill-verified" width="100%" height="8" />
                        <rect class="fill-lost" x={format!("{}%", 100u64.saturating_sub(percent))} width={format!("{percent}%")} height="8" />
                    </svg>
                }
                if !plan.is_unrepaired() {
                    <ul class="to-do">{ for plan_text::instructions(plan, language).iter().map(|line| html! { <li>{ render_with_glossary_tooltips(line, &terms) }</li> }) }</ul>
                }
                <p>{ render_with_glossary_tooltips(&join_sentences(&reasons), &terms) }</p>
                if !costs.is_empty() {
                    <details open={is_best || self.number == 0}>
                        <summary>{ language.text("plans.costs") }</summary>
                        <ul class="costs">{ for costs.iter().map(|cost| html! { <li>{ render_with_glossary_tooltips(cost, &terms) }</li> }) }</ul>
                    </details>
                }
                if !plan.log.is_empty() {
                    <details>
                        <summary>{ language.text("plans.expect-log") }</summary>
                        <ul class="log">{ for plan.log.iter().map(|line| html! { <li><code>{ &line.text }</code></li> }) }</ul>
                    </details>
                }
                if is_best && self.number == 0 { { render_repair_command(&props.view) } }
                if !plan.needs_a_backup() && !plan.is_unrepaired() && props.view.loaded.has_file_contents() {
                    <div class="row">{ self.render_timeline_button(&props.view) }{ self.render_script_button(open_script, props) }{ self.render_archive_button(props) }</div>
                    if **open_script == Some(self.number) { { self.render_script(props) } }
                }
            </li>
        }
    }

    /// Renders the button that opens the timeline of the repaired copy.
    fn render_timeline_button(&self, view: &ViewProps) -> Html {
        let (number, plans, from) = (self.number, self.plans.clone(), view.clone());
        // Build the route only on click, because it holds every edit of the repair plan and there
        // may be very many.
        let onclick = move |_: MouseEvent| {
            if let Some(plan) = plans.get(number) {
                let there = from.route.in_view(View::Recovery);
                let there = there.with_options(plan_text::options_with_edits(
                    plan.steps(),
                    &from.options_with_pinned_release(),
                ));
                from.go.emit(Navigation::To(Box::new(there)));
            }
        };
        html! { <button class="small" data-play={self.number.to_string()} {onclick}>{ view.language.text("plans.play") }</button> }
    }

    /// Renders the button that builds the repaired store as an archive, and then its download link.
    fn render_archive_button(&self, props: &BackgroundRunProps) -> Html {
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        let number = self.number;
        let make = props
            .run
            .reform(move |_: MouseEvent| BackgroundRunMsg::Archive(number));
        match background.archives.get(&number) {
            Some(Ok(address)) => html! {
                <>
                    <a class="button small" data-save={number.to_string()} href={address.clone()} download="storescope-store.tar">{ language.text("plans.archive.save") }</a>
                    <span class="quiet" data-chown="">{ sentence::render_sentence(&language.sentence("plans.archive.owner", &facts! {})) }</span>
                </>
            },
            Some(Err(why)) => html! { <span class="problem-inline" role="alert">{ why }</span> },
            None if background.is_pending(&BackgroundJob::Archive(number)) => {
                render_run_progress(props)
            }
            None => html! {
                <button class="small" data-archive={number.to_string()} onclick={make}>{ language.text("plans.archive") }</button>
            },
        }
    }

    fn render_script_button(
        &self,
        open_script: &UseStateHandle<Option<usize>>,
        props: &BackgroundRunProps,
    ) -> Html {
        let number = self.number;
        let is_on = **open_script == Some(number);
        let is_made = matches!(props.view.background.scripts.get(&number), Some(Ok(_)));
        let (run, open_script) = (props.run.clone(), open_script.clone());
        let onclick = move |_: MouseEvent| {
            open_script.set((!is_on).then_some(number));
            if !is_on && !is_made {
                run.emit(BackgroundRunMsg::Script(number));
            }
        };
        html! {
            <button class="small" data-script={number.to_string()} aria-expanded={is_on.to_string()} {onclick}>
                { props.view.language.text("plans.script") }
            </button>
        }
    }

    fn render_script(&self, props: &BackgroundRunProps) -> Html {
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        match background.scripts.get(&self.number) {
            Some(Ok(script)) => render_script_download(script, &props.view),
            Some(Err(why)) => {
                let why = language.plain("plans.script.failed", &facts! { why = why });
                html! { <p class="problem-inline" role="alert">{ why }</p> }
            }
            None if background.is_pending(&BackgroundJob::Script(self.number)) => {
                html! { <div class="script">{ render_script_usage(&props.view) }<div class="toolbar">{ render_run_progress(props) }</div></div> }
            }
            None => html! { <p class="quiet">{ language.text("beside.stopped") }</p> },
        }
    }
}

/// Renders the command that applies the advised plan on the broker's host, with the options that
/// the user has chosen on the page.
fn render_repair_command(view: &ViewProps) -> Html {
    let request = &view.loaded.request;
    let broker = (request.release.iter()).map(|release| format!(" --broker {release}"));
    let replicas = (request.replicas.iter()).map(|copies| format!(" --replicas {copies}"));
    let options: String = broker.chain(replicas).collect();
    let usage = view
        .language
        .sentence("plans.repair", &facts! { options = Fact::word(options) });
    html! { <p id="repair-command">{ sentence::render_sentence(&usage) }</p> }
}

fn render_script_usage(view: &ViewProps) -> Html {
    html! { <p id="script-usage">{ sentence::render_sentence(&view.language.sentence("plans.script.use", &facts! { file = FILE })) }</p> }
}

/// Renders the buttons that copy and download the script, after a warning if it contains real
/// names.
fn render_script_download((script, zip): &(Script, String), view: &ViewProps) -> Html {
    let language = view.language;
    let text = script.text.clone();
    let copy = view.copy.reform(move |_: MouseEvent| text.clone());
    html! {
        <div class="script" id="script">
            { render_script_usage(view) }
            if script.has_names { <p>{ language.text("plans.names") }</p> }
            <p class="row">
                <button class="small primary" id="script-copy" onclick={copy}>{ language.text("plans.copy") }</button>
                <a class="button small" id="script-save" href={zip.clone()} download="storescope-plan.zip">{ language.text("plans.download") }</a>
            </p>
        </div>
    }
}

fn join_sentences(sentences: &[Sentence]) -> Sentence {
    let sentences = sentences.iter().cloned();
    sentences.fold(Sentence::default(), Sentence::then)
}
