//! The strip below the headline. It shows what the advice assumes, and lets the user change that.

use crate::app::views::ViewProps;
use crate::app::views::shell::workbench::Dialog;
use crate::app::views::widgets::form::{select_value, use_select_value};
use crate::app::views::widgets::release_picker::ReleasePicker;
use storescope_language::{Language, keys, numbers};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::Basis;
use storescope_view::navigation::answers::ClusterAnswers;
use storescope_view::navigation::route::{Navigation, Route, View};
use storescope_view::results::startup_time::last_known_write;
use storescope_view::summary::{Summary, role_label};
use yew::prelude::*;

pub fn render_assumptions(view: &ViewProps, summary: Option<&Summary>) -> Html {
    let basis = Basis::of(&view.loaded.outcome, view.repair_plans());
    html! {
        <div class="assumptions" id="assumptions">
            <span class="quiet">{ view.language.text(keys::ASSUMES_LABEL) }</span>
            { render_version(view, basis.version.is_decisive) }
            if let Some(summary) = summary {
                { render_replicas(view, &basis) }
                { render_startup_time(view, &basis) }
                { render_backup(view, summary) }
            }
        </div>
    }
}

pub fn render_version(view: &ViewProps, is_decisive: bool) -> Html {
    let choose = change_options(view, |options, release| options.release = release);
    let from = view.clone();
    let compare = Callback::from(move |()| from.navigate_to(from.route.in_view(View::Releases)));
    html! {
        <span class={classes!("assumption", is_decisive.then_some("decisive"))}>
            <ReleasePicker id="release-switch" loaded={view.loaded.clone()}
                chosen={view.loaded.options.release.clone()} language={view.language} {choose} {compare} />
        </span>
    }
}

/// Returns the handler that analyses the store again with a changed option.
fn change_options<T: 'static>(
    view: &ViewProps,
    change: fn(&mut RecoveryOptions, T),
) -> Callback<T> {
    let view = view.clone();
    Callback::from(move |value| {
        let mut options = view.route.asked.clone();
        change(&mut options, value);
        view.navigate_to(view.route.with_options(options));
    })
}

/// This is the page's `--replicas`.
fn render_replicas(view: &ViewProps, basis: &Basis) -> Html {
    let (language, role) = (view.language, &basis.role);
    let chosen = view.loaded.options.replicas;
    let found = match chosen {
        Some(_) => language.text(keys::ASSUMES_FROM_FILES).to_owned(),
        None => role_label(role, language),
    };
    let several = chosen.filter(|copies| *copies > 1).unwrap_or(2);
    let options = vec![
        (String::new(), found),
        (
            "1".to_owned(),
            language.text(keys::ASK_REPLICAS_NONE).to_owned(),
        ),
        (
            several.to_string(),
            language.text(keys::ASK_REPLICAS_SOME).to_owned(),
        ),
    ];
    let choose = change_options(view, |it, value: String| it.replicas = value.parse().ok());
    html! {
        <Choice id="replicas-switch" label={language.text(keys::ASSUMES_REPLICAS)} {options} {choose}
            value={chosen.map(|copies| copies.to_string()).unwrap_or_default()}
            is_decisive={role.is_decisive} is_fixed={!view.loaded.has_file_contents()} />
    }
}

/// This is the page's `--backup none`. It is shown if the steps restore files, or if it is set.
fn render_backup(view: &ViewProps, summary: &Summary) -> Option<Html> {
    let has_no_backup = view.route.asked.has_no_backup;
    let can_choose = summary.action == AdvisedAction::Restore && view.loaded.has_file_contents();
    if !has_no_backup && !can_choose {
        return None;
    }
    let mut route = view.route.clone();
    route.asked.has_no_backup = !has_no_backup;
    route.answers.denied.remove(keys::QUESTION_HAS_COPY);
    let choose = (view.on_navigate).reform(move |_| Navigation::To(Box::new(route.clone())));
    let text = |key| view.language.text(key);
    let options = [
        ("", keys::ASSUMES_BACKUP),
        ("none", keys::ASSUMES_NO_BACKUP),
    ];
    let options = Vec::from(options.map(|(value, key)| (value.to_owned(), text(key).to_owned())));
    Some(html! {
        <Choice id="backup-switch" label={text(keys::ASSUMES_BACKUP)} {options} {choose}
            value={if has_no_backup { "none" } else { "" }} is_decisive={has_no_backup}
            is_fixed=false />
    })
}

/// Renders the user's answers about the nodes, each with the way back to the assumption.
pub fn render_cluster_answers(
    route: &Route,
    language: Language,
    on_navigate: &Callback<Navigation>,
) -> Html {
    const GIVEN: &str = "given";
    let answers = &route.answers.cluster;
    let render =
        |id, [question, assumed]: [&'static str; 2], given, undo: fn(&mut ClusterAnswers)| {
            let mut route = route.clone();
            undo(&mut route.answers.cluster);
            let choose = on_navigate.reform(move |_| Navigation::To(Box::new(route.clone())));
            let options = vec![
                (String::new(), language.text(assumed).to_owned()),
                (GIVEN.to_owned(), given),
            ];
            html! {
                <Choice {id} label={language.text(question)} {options} value={GIVEN} {choose}
                    is_decisive=true is_fixed=false />
            }
        };
    let gone = (!answers.gone.is_empty()).then(|| {
        let ids = Vec::from_iter(answers.gone.iter().cloned()).join(", ");
        let given = language.plain(keys::ASSUMES_GONE, &facts! { ids = ids });
        let texts = [keys::ASK_NODES_RETURN, keys::ASSUMES_NODES_RETURN];
        render("gone-switch", texts, given, |it| it.gone.clear())
    });
    let hosts = answers.hosts_stayed_up.then(|| {
        let given = language.text(keys::ASSUMES_HOSTS_UP).to_owned();
        let texts = [keys::ASK_HOSTS_DOWN, keys::ASSUMES_HOSTS_DOWN];
        render("hosts-switch", texts, given, |it| {
            it.hosts_stayed_up = false
        })
    });
    html! { <>{ gone }{ hosts }</> }
}

/// Renders the startup time if the user has chosen one.
pub fn render_chosen_time(view: &ViewProps) -> Option<Html> {
    view.loaded.options.at?;
    Some(render_startup_time(
        view,
        &Basis::of(&view.loaded.outcome, view.repair_plans()),
    ))
}

/// This is the page's `--at`.
fn render_startup_time(view: &ViewProps, basis: &Basis) -> Html {
    const OTHER: &str = "other";
    let (language, loaded) = (view.language, &view.loaded);
    let last_write = last_known_write(&loaded.outcome, basis);
    let (chosen, now) = (loaded.options.at, js_sys::Date::now() as i64);
    let label_of = |time: i64| {
        let ago = loaded
            .starts_in_the_past()
            .then(|| span(now - time, language));
        let facts =
            facts! { time = language.time_in_seconds(time), span = ago.unwrap_or_default() };
        language.plain(keys::ASSUMES_STARTUP_AT, &facts)
    };
    let default = match loaded.outcome.options.at.filter(|_| chosen.is_none()) {
        _ if loaded.is_users_live_store() => {
            let since = last_write
                .filter(|time| *time < now)
                .map(|time| span(now - time, language));
            language.plain(
                keys::ASSUMES_STARTUP_NOW,
                &facts! { span = since.unwrap_or_default() },
            )
        }
        Some(time) => label_of(time),
        None => language.text(keys::ASSUMES_STARTUP_AT_ONCE).to_owned(),
    };
    let at_once = last_write.filter(|time| loaded.is_users_live_store() && Some(*time) != chosen);
    let options = [
        Some((String::new(), default)),
        chosen.map(|time| (time.to_string(), label_of(time))),
        at_once.map(|time| {
            (
                time.to_string(),
                language.text(keys::ASSUMES_STARTUP_AT_ONCE).to_owned(),
            )
        }),
        Some((
            OTHER.to_owned(),
            language.text(keys::ASSUMES_OTHER_TIME).to_owned(),
        )),
    ];
    let set_time = change_options(view, |it, value: String| it.at = value.parse().ok());
    let open_dialog = view.open_dialog.clone();
    let choose = Callback::from(move |value: String| match value == OTHER {
        true => open_dialog.emit(Dialog::Settings),
        false => set_time.emit(value),
    });
    html! {
        <Choice id="startup-switch" label={language.text(keys::ASSUMES_STARTUP)} {choose}
            options={Vec::from_iter(options.into_iter().flatten())}
            value={chosen.map(|time| time.to_string()).unwrap_or_default()}
            is_decisive={loaded.starts_in_the_past()} is_fixed={!loaded.has_file_contents()} />
    }
}

fn span(ms: i64, language: Language) -> String {
    const HOUR_MS: i64 = 3_600_000;
    match ms / HOUR_MS {
        ..2 => numbers::format_duration(ms / 1000),
        hours @ ..48 => language.plain(keys::ASSUMES_HOURS, &facts! { n = hours }),
        hours => language.plain(keys::ASSUMES_DAYS, &facts! { n = hours / 24 }),
    }
}

#[derive(PartialEq, Properties)]
struct ChoiceProps {
    id: &'static str,
    label: &'static str,
    /// Each value with its text.
    options: Vec<(String, String)>,
    value: String,
    choose: Callback<String>,
    /// True if the user should look at this assumption.
    is_decisive: bool,
    is_fixed: bool,
}

#[component]
fn Choice(props: &ChoiceProps) -> Html {
    let node = use_select_value(props.value.clone());
    html! {
        <span class={classes!("assumption", props.is_decisive.then_some("decisive"))}>
            <select ref={node} id={props.id} aria-label={props.label} disabled={props.is_fixed}
                    onchange={props.choose.reform(|event| select_value(&event))}>
                { for props.options.iter().map(|(value, text)| html! {
                    <option value={value.clone()}>{ text }</option>
                }) }
            </select>
        </span>
    }
}
