//! The Plans view lists the ways to start the broker, best first, each with its steps, its losses,
//! its cost and a repair script.

use super::manual_edits::ManualEditsForm;
use crate::app::state::PtrEqRc;
use crate::app::views::compare::background_runs::{BackgroundJob, BackgroundRunMsg};
use crate::app::views::compare::run_progress::{BackgroundRunProps, render_run_progress};
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::{ViewProps, sentence};
use std::num::NonZeroU64;
use storescope_language::{Language, Sentence, keys};
use storescope_model::Fact;
use storescope_model::facts;
use storescope_model::result::plan::{ExpectedPlanResult, Plan};
use storescope_view::navigation::route::{Navigation, View};
use storescope_view::report::script::{FILE, Script};
use storescope_view::results::downloads::{is_whole_store, lacks_files_for_script};
use storescope_view::results::plans as plan_text;
use storescope_view::results::startup_time;
use storescope_view::summary::Invocation;
use yew::prelude::*;

/// The filter value in the route that makes the Plans view open with the script of the best plan
/// expanded.
const SCRIPT_FILTER: &str = "script";

/// The index of the best plan, because the plans are sorted best first.
const BEST_PLAN: usize = 0;

/// Returns the index of the plan whose repair script is expanded. If the route asks for the script
/// of the best plan, that script is expanded and generated.
#[hook]
fn use_open_script(props: &BackgroundRunProps) -> UseStateHandle<Option<usize>> {
    let open_script = use_state(|| None::<usize>);
    let job_queue = props.job_queue.clone();
    let open_script_setter = open_script.setter();
    let is_script_generated = props.view.background.scripts.contains_key(&BEST_PLAN);
    use_effect_with(route_opens_best_script(&props.view), move |&opens_script| {
        if opens_script {
            open_script_setter.set(Some(BEST_PLAN));
            if !is_script_generated {
                job_queue.emit(BackgroundRunMsg::Enqueue(BackgroundJob::Script(BEST_PLAN)));
            }
        }
    });
    open_script
}

/// Lists the repair plans, or offers to search for them. Below them are the explanation of the
/// startup time and the form for the user's own edits.
#[component]
pub fn PlansView(props: &BackgroundRunProps) -> Html {
    let ViewProps {
        language,
        background,
        ..
    } = &props.view;
    let open_script = use_open_script(props);
    // The assumed disk speed in MB/s, from which the startup time is estimated.
    let disk_speed = use_state(|| startup_time::DEFAULT_DISK_SPEED);
    let content = match &background.plans {
        Some(Ok(plans)) => render_plan_list(plans, *disk_speed, &open_script, props),
        Some(Err(error)) => html! { <p class="problem-inline" role="alert">{ error }</p> },
        None if background.is_pending(&BackgroundJob::Plans) => {
            html! { <div class="toolbar">{ render_run_progress(props) }</div> }
        }
        None => {
            let search = props.enqueue_on_click(BackgroundJob::Plans);
            html! {
                <p>
                    <button class="primary" id="plans-search" onclick={search}>
                        { language.text(keys::PLANS_SEARCH) }
                    </button>
                </p>
            }
        }
    };
    html! {
        <div class="view plans-view" id="plans-view">
            <p class="say">{ language.text(keys::PLANS_LEAD) }</p>
            { content }
            { render_startup_time(&disk_speed, &props.view) }
            if props.view.loaded.has_file_contents() { <ManualEditsForm ..props.clone() /> }
        </div>
    }
}

/// Returns true if the route asks for the script of the best plan, and that plan has one.
fn route_opens_best_script(view: &ViewProps) -> bool {
    let best = view.repair_plans().and_then(|plans| plans.get(BEST_PLAN));
    best.is_some_and(|plan| {
        has_script(plan, view)
            && !lacks_files_for_script(&view.loaded.outcome, view.repair_plans(), plan)
    }) && view.route.filter(View::Plans) == SCRIPT_FILTER
}

/// Returns true if a plan changes the store, and can be carried out with the input files alone.
fn has_script(plan: &Plan, view: &ViewProps) -> bool {
    !plan.is_unrepaired() && !plan.needs_a_backup() && view.loaded.has_file_contents()
}

/// Renders a card for each plan. Every card compares its plan with an unrepaired startup, so the
/// list is empty without that plan.
fn render_plan_list(
    plans: &PtrEqRc<Vec<Plan>>,
    disk_speed: u64,
    open_script: &UseStateHandle<Option<usize>>,
    props: &BackgroundRunProps,
) -> Html {
    let view = &props.view;
    let plan_count = plans.len().to_string();
    let Some(unrepaired) = Plan::unrepaired(plans) else {
        return html! { <ol id="plans" data-plans={plan_count}></ol> };
    };
    // The summary is needed only for the plans' titles.
    let summary = view.with_diagnosis(|it| it.summary(&[], view.language, &Invocation::default()));
    let best_repair = plan_text::best_repair(plans);
    let cards = plans.iter().enumerate().map(|(index, plan)| {
        let option = summary.options.iter().find(|option| option.plan == index);
        let card = PlanCard {
            index,
            plan,
            title: option.map(|option| &option.label),
            is_best_repair: best_repair == Some(plan),
            unrepaired: &unrepaired.expect,
            plans,
            disk_speed,
        };
        card.render(open_script, props)
    });
    html! { <ol id="plans" data-plans={plan_count}>{ for cards }</ol> }
}

/// Renders why startup takes as long as it does, what would shorten it, and the field for the
/// assumed disk speed.
fn render_startup_time(disk_speed: &UseStateHandle<u64>, view: &ViewProps) -> Html {
    let language = view.language;
    let cause = startup_time::describe_scan_start(&view.loaded.outcome, language);
    let fastest_plan = view
        .repair_plans()
        .and_then(|plans| plan_text::describe_fastest_plan(plans, language));
    let explanations = cause
        .iter()
        .chain(&fastest_plan)
        .map(|text| html! { <>{ sentence::render_sentence(text) }{ " " }</> });
    let speed_setter = disk_speed.setter();
    let oninput = move |event: InputEvent| {
        // While the field is empty, zero or invalid, the previous speed applies.
        if let Ok(speed) = input_value(&event).parse::<NonZeroU64>() {
            speed_setter.set(speed.get());
        }
    };
    html! {
        <p class="quiet" id="how-long">
            { for explanations }
            <label>
                { language.text(keys::HOW_LONG_SPEED) }
                <input id="disk-speed" type="number" min="1" value={disk_speed.to_string()}
                       {oninput} />
            </label>
        </p>
    }
}

/// The data for rendering one plan.
struct PlanCard<'p> {
    index: usize,
    plan: &'p Plan,
    /// The plan's name in the summary. It is `None` for the only plan, which is to start the store
    /// as it is.
    title: Option<&'p Sentence>,
    /// True for the best plan that needs no backup, unless that plan changes nothing.
    is_best_repair: bool,
    unrepaired: &'p ExpectedPlanResult,
    plans: &'p PtrEqRc<Vec<Plan>>,
    disk_speed: u64,
}

impl PlanCard<'_> {
    /// Renders the plan's result, instructions and costs, and the buttons that carry it out.
    fn render(
        &self,
        open_script: &UseStateHandle<Option<usize>>,
        props: &BackgroundRunProps,
    ) -> Html {
        let view = &props.view;
        let plan = self.plan;
        // The best repair needs no backup, so a plan that restores one may still rank above it.
        let is_advised = self.is_best_repair && self.index == BEST_PLAN;
        let repair_ids: Vec<&str> = plan
            .remedies
            .iter()
            .map(|repair| repair.id.as_str())
            .collect();
        let lost = plan.expect.lost().map(|lost| lost.to_string());
        html! {
            <li class={classes!("card", "plan", self.is_best_repair.then_some("best"))}
                data-plan={self.index.to_string()} data-lost={lost}
                data-remedies={repair_ids.join(" ")}>
                { self.render_heading(view.language) }
                { self.render_instructions_and_result(view) }
                { self.render_costs(view) }
                if !plan.log.is_empty() { { self.render_expected_log(view.language) } }
                if is_advised { { render_repair_command(view) } }
                if has_script(plan, view) {
                    <div class="row">
                        { self.render_timeline_button(view) }
                        { render_missing_files(plan, view).unwrap_or_else(|| self.render_script_button(open_script, props)) }
                        if is_whole_store(&view.loaded.outcome, Some(self.plans)) {
                            { self.render_archive_control(props) }
                        }
                    </div>
                    if **open_script == Some(self.index) { { self.render_script(props) } }
                }
            </li>
        }
    }

    /// Renders the lines that the broker will log when it starts after this plan.
    fn render_expected_log(&self, language: Language) -> Html {
        let lines = self
            .plan
            .log
            .iter()
            .map(|line| html! { <li><code>{ &line.text }</code></li> });
        html! {
            <details>
                <summary>{ language.text(keys::PLANS_EXPECT_LOG) }</summary>
                <ul class="log">{ for lines }</ul>
            </details>
        }
    }

    /// Renders the plan's title and result, and a bar with the share of messages that it loses.
    fn render_heading(&self, language: Language) -> Html {
        let default_title = Sentence::plain(language.text(keys::OPTION_AS_IT_IS));
        let (result, tone) = plan_text::result_label(self.plan, language);
        html! {
            <>
                <div class="plan-head">
                    <h2>{ sentence::render_sentence(self.title.unwrap_or(&default_title)) }</h2>
                    <b class={format!("tone-{}", tone.id())}>
                        { sentence::render_sentence(&result) }
                    </b>
                </div>
                if let Some(percent) = plan_text::percent_lost(self.plan, self.plans) {
                    <svg class="at-stake" width="100%" height="8" aria-hidden="true">
                        <rect class="fill-verified" width="100%" height="8" />
                        <rect class="fill-lost" x={format!("{}%", 100u64.saturating_sub(percent))}
                              width={format!("{percent}%")} height="8" />
                    </svg>
                }
            </>
        }
    }

    /// Renders what the user must do, and what that achieves compared with an unrepaired startup.
    fn render_instructions_and_result(&self, view: &ViewProps) -> Html {
        let plan = self.plan;
        let language = view.language;
        let mut result = plan_text::describe_result(plan, self.unrepaired, language);
        result.extend(plan_text::describe_faster_startup(
            plan, self.plans, language,
        ));
        html! {
            <>
                if !plan.is_unrepaired() {
                    <ul class="to-do">
                        { render_list_items(&plan_text::instructions(plan, language), view) }
                    </ul>
                }
                <p>
                    { render_with_glossary_tooltips(
                        &join_sentences(&result),
                        &view.broker_glossary(),
                    ) }
                </p>
            </>
        }
    }

    /// Renders the plan's caveats, side effects and startup time, if it has any.
    fn render_costs(&self, view: &ViewProps) -> Html {
        let plan = self.plan;
        let language = view.language;
        let mut costs = plan_text::describe_caveats_and_side_effects(plan, language);
        if !plan.needs_a_backup() && plan.expect.starts {
            costs.push(startup_time::describe_startup_work_and_time(
                plan.expect.bytes_read,
                plan.expect.rebuilt,
                self.disk_speed,
                language,
            ));
        }
        html! {
            if !costs.is_empty() {
                <details open={self.is_best_repair || self.index == BEST_PLAN}>
                    <summary>{ language.text(keys::PLANS_COSTS) }</summary>
                    <ul class="costs">{ render_list_items(&costs, view) }</ul>
                </details>
            }
        }
    }

    /// Renders the button that opens the timeline of the repaired copy.
    fn render_timeline_button(&self, view: &ViewProps) -> Html {
        let index = self.index;
        let plans = self.plans.clone();
        let from = view.clone();
        // Build the route only on click, because it holds every edit of the repair plan and there
        // may be very many.
        let onclick = move |_: MouseEvent| {
            if let Some(plan) = plans.get(index) {
                let there = from.route.in_view(View::Recovery);
                let there = there.with_options(plan_text::options_with_edits(
                    plan.steps(),
                    &from.options_with_pinned_release(),
                ));
                from.on_navigate.emit(Navigation::To(Box::new(there)));
            }
        };
        html! {
            <button class="small" data-play={self.index.to_string()} {onclick}>
                { view.language.text(keys::PLANS_PLAY) }
            </button>
        }
    }

    /// Renders the button that builds the repaired store as an archive. The progress replaces it
    /// during the build, and the download link or the error afterwards.
    fn render_archive_control(&self, props: &BackgroundRunProps) -> Html {
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        let index = self.index;
        let job = BackgroundJob::Archive(index);
        match background.archives.get(&index) {
            Some(Ok(url)) => self.render_archive_link(url, *language),
            Some(Err(error)) => {
                html! { <span class="problem-inline" role="alert">{ error }</span> }
            }
            None if background.is_pending(&job) => render_run_progress(props),
            None => html! {
                <button class="small" data-archive={index.to_string()}
                        onclick={props.enqueue_on_click(job)}>
                    { language.text(keys::PLANS_ARCHIVE) }
                </button>
            },
        }
    }

    /// Renders the link that downloads the archive, and the note on the owner of its files.
    fn render_archive_link(&self, url: &str, language: Language) -> Html {
        let owner_note = language.sentence(keys::PLANS_ARCHIVE_OWNER, &facts! {});
        html! {
            <>
                <a class="button small" data-save={self.index.to_string()} href={url.to_owned()}
                   download="storescope-store.tar">
                    { language.text(keys::PLANS_ARCHIVE_SAVE) }
                </a>
                <span class="quiet" data-chown="">{ sentence::render_sentence(&owner_note) }</span>
            </>
        }
    }

    fn render_script_button(
        &self,
        open_script: &UseStateHandle<Option<usize>>,
        props: &BackgroundRunProps,
    ) -> Html {
        let index = self.index;
        let is_open = **open_script == Some(index);
        let is_generated = matches!(props.view.background.scripts.get(&index), Some(Ok(_)));
        let job_queue = props.job_queue.clone();
        let open_script = open_script.clone();
        let onclick = move |_: MouseEvent| {
            open_script.set((!is_open).then_some(index));
            if !is_open && !is_generated {
                job_queue.emit(BackgroundRunMsg::Enqueue(BackgroundJob::Script(index)));
            }
        };
        html! {
            <button class="small" data-script={index.to_string()}
                    aria-expanded={is_open.to_string()} {onclick}>
                { props.view.language.text(keys::PLANS_SCRIPT) }
            </button>
        }
    }

    fn render_script(&self, props: &BackgroundRunProps) -> Html {
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        match background.scripts.get(&self.index) {
            Some(Ok(script)) => render_script_download(script, &props.view),
            Some(Err(why)) => {
                let why = language.plain(keys::PLANS_SCRIPT_FAILED, &facts! { why = why });
                html! { <p class="problem-inline" role="alert">{ why }</p> }
            }
            None if background.is_pending(&BackgroundJob::Script(self.index)) => html! {
                <div class="script">
                    { render_script_usage(&props.view) }
                    <div class="toolbar">{ render_run_progress(props) }</div>
                </div>
            },
            None => html! { <p class="quiet">{ language.text(keys::BESIDE_STOPPED) }</p> },
        }
    }
}

/// Renders the command that applies the advised plan on the broker's host, with the options that
/// the user has chosen on the page.
fn render_repair_command(view: &ViewProps) -> Html {
    let options = &view.loaded.options;
    let broker = (options.release.iter()).map(|release| format!(" --broker {release}"));
    let replicas = (options.replicas.iter()).map(|copies| format!(" --replicas {copies}"));
    let flags: String = broker.chain(replicas).collect();
    let usage = view
        .language
        .sentence(keys::PLANS_REPAIR, &facts! { options = Fact::word(flags) });
    html! { <p id="repair-command">{ sentence::render_sentence(&usage) }</p> }
}

/// Asks for the files without which there is no script, if the input lacks any.
pub(super) fn render_missing_files(plan: &Plan, view: &ViewProps) -> Option<Html> {
    let text = (view.language).sentence(keys::PLANS_SCRIPT_NEEDS_FILES, &facts! {});
    lacks_files_for_script(&view.loaded.outcome, view.repair_plans(), plan)
        .then(|| html! { <p class="needs-files">{ sentence::render_sentence(&text) }</p> })
}

pub(super) fn render_script_usage(view: &ViewProps) -> Html {
    html! {
        <p id="script-usage">
            { sentence::render_sentence(
                &view.language.sentence(keys::PLANS_SCRIPT_USE, &facts! { file = FILE }),
            ) }
        </p>
    }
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
            if script.has_names { <p>{ language.text(keys::PLANS_NAMES) }</p> }
            <p class="row">
                <button class="small primary" id="script-copy" onclick={copy}>
                    { language.text(keys::PLANS_COPY) }
                </button>
                <a class="button small" id="script-save" href={zip.clone()}
                   download="storescope-plan.zip">
                    { language.text(keys::PLANS_DOWNLOAD) }
                </a>
            </p>
        </div>
    }
}

fn render_list_items(sentences: &[Sentence], view: &ViewProps) -> Html {
    let glossary = view.broker_glossary();
    sentences
        .iter()
        .map(|text| html! { <li>{ render_with_glossary_tooltips(text, &glossary) }</li> })
        .collect()
}

fn join_sentences(sentences: &[Sentence]) -> Sentence {
    let sentences = sentences.iter().cloned();
    sentences.fold(Sentence::default(), Sentence::then)
}
