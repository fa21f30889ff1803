//! The verdict: the headline and what to do next; and apart from it why, the numbers, and the reasons in a few words.

use super::others::{Others, has_verdict};
use super::recovery::parts::{Link, Msg};
use super::terms::explained;
use super::{Shown, ViewProps, sentence};

use storescope::broker::Asked;
use storescope::facts;
use storescope::language::{Language, Sentence};
use storescope::recovery::advice::Action;
use storescope::recovery::plan::Plan;
use storescope::recovery::{Finding, Severity};
use storescope::view_model::route::{Go, Route, View};
use storescope::view_model::verdict::{self as judge, Chip, Tile, Verdict};
use storescope::view_model::{Tone, advice, positions, release_chips, timeline};
use yew::prelude::*;

/// What comes first on every screen; the start as it plays stands right below it.
pub fn verdict(shown: &Shown<'_>, verdict: &Verdict, view: &ViewProps) -> Html {
    let concerned = view
        .found_positions()
        .map_or_else(Vec::new, |found| positions::grave(found, view.language));
    let action = action(view);
    let tone = match (verdict.tone, action.and_then(advice::tone)) {
        (Tone::Lost, _) => Tone::Lost,
        (_, Some(tone)) => tone,
        (tone, _) if !verdict.may_start() => tone,
        _ if !concerned.is_empty() || !view.loaded.soon.is_empty() => Tone::Warn,
        _ if is_looking(view) || action.is_none() && view.loaded.asked.is_as_dropped() => {
            Tone::Plain
        }
        (tone, _) => tone,
    };
    html! {
        <section class={classes!("card", "verdict", format!("verdict-{}", tone.word()))} aria-labelledby="verdict">
            <h1 id="verdict">{ explained(&verdict.headline, &shown.terms()) }</h1>
            { next(action, view) }
            { soon(view) }
            { consumers(&concerned, view) }
            { which_release(view) }
            { capsule(shown) }
        </section>
    }
}

/// The store is not here, and this is what it said.
fn capsule(shown: &Shown<'_>) -> Html {
    let Some(capsule) = &shown.loaded.opened.capsule else {
        return html! {};
    };
    let language = shown.language;
    let part = match capsule.with_names {
        true => "capsule.part",
        false => "capsule.no-bytes",
    };
    let part = (!capsule.is_whole).then(|| language.text(part));
    html! {
        <p id="capsule" class="quiet">{ language.plain("capsule.of", &capsule.facts) }{ " " }{ for part }</p>
    }
}

/// Whether it will be known in a moment where consumers go on.
fn is_looking(view: &ViewProps) -> bool {
    view.positions.is_none() && Others::is_at_once(&view.loaded)
}

fn plans(view: &ViewProps) -> Option<&[Plan]> {
    Some(view.others.plans.as_ref()?.as_ref().ok()?.as_slice())
}

/// Returns `None` while the store is being assessed, and for an edited copy, which gets no advice.
fn action(view: &ViewProps) -> Option<Action> {
    let ViewProps { loaded, others, .. } = view;
    let is_known = others.plans.is_some() || others.is_stopped || !has_verdict(loaded);
    (is_known && loaded.asked.is_as_dropped()).then(|| Action::of(&loaded.outcome, plans(view)))
}

/// Shows the advice.
fn next(action: Option<Action>, view: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = view;
    if !loaded.asked.is_as_dropped() {
        let copy = language.sentence("next.copy", &facts! {});
        return html! { <p id="next" class="next">{ sentence::show(&copy) }</p> };
    }
    let Some(action) = action else {
        return html! { <p id="next" class="next quiet" role="status">{ language.text("advice.working") }</p> };
    };
    let next = advice::sentence(&loaded.outcome, plans(view), *language);
    let has_more =
        plans(view).is_none_or(|plans| plans.first().is_some_and(|best| !best.is_as_it_is()));
    let to_plans = (has_more && has_verdict(loaded)).then(|| {
        let (go, to) = (go.clone(), route.in_view(View::Plans));
        let onclick = move |_: MouseEvent| go.emit(Go::To(Box::new(to.clone())));
        html! { <button id="to-plans" class="small" {onclick}>{ language.text("plans.see") }</button> }
    });
    html! {
        <p id="next" class="next" data-action={action.word()}><b>{ language.text("next.label") }</b>{ " " }
            <span id="advice">{ explained(&next, &view.terms()) }</span>{ " " }{ for to_plans }</p>
    }
}

/// A start that keeps all may be followed by a clean-up that deletes the old.
fn soon(view: &ViewProps) -> Html {
    let told = |finding: &Finding| {
        let [then, _] = judge::soon(finding, view.language);
        html! { <p data-soon={finding.id.clone()}>{ explained(&then, &view.terms()) }</p> }
    };
    view.loaded.soon.iter().map(told).collect()
}

/// A start that loses nothing may still bring them old messages again, or none.
fn consumers(concerned: &[String], view: &ViewProps) -> Html {
    let ViewProps { language, go, .. } = view;
    if concerned.is_empty() {
        return html! {};
    }
    const SHOWN: usize = 3;
    let (first, more) = concerned.split_at(concerned.len().min(SHOWN));
    let mut told = first.join(" · ");
    if !more.is_empty() {
        let n = facts! { n = more.len() };
        told = format!(
            "{told} · {}",
            language.plain("positions.more-incidents", &n)
        );
    }
    let (go, to) = (go.clone(), view.route.in_view(View::Positions));
    let onclick = move |_: MouseEvent| go.emit(Go::To(Box::new(to.clone())));
    html! {
        <p id="consumers"><b>{ language.text("positions.consumers") }</b>{ " " }{ told }{ " " }
            <button id="to-positions" class="small" {onclick}>{ language.text("positions.see") }</button></p>
    }
}

/// What the verdict rests on.
pub fn grounds(shown: &Shown<'_>, verdict: &Verdict, view: &ViewProps, link: &Link) -> Html {
    let language = shown.language;
    let because = verdict
        .because
        .iter()
        .cloned()
        .fold(Sentence::default(), Sentence::then);
    html! {
        <section class="card verdict" id="grounds" aria-label={language.text("why.head")}>
            <div class="tiles">{ for verdict.tiles.iter().map(tile) }</div>
            <p><b>{ language.text("verdict.why") }</b>{ " " }{ explained(&because, &view.terms()) }</p>
            <div class="chips">
                { for verdict.chips.iter().map(|chip| show_chip(chip, link)) }
                { process_offset(shown) }
                { releases(view) }
            </div>
            { findings(&shown.loaded.outcome.findings, language) }
        </section>
    }
}

fn tile(tile: &Tile) -> Html {
    html! {
        <div class="tile" data-tile={tile.id} data-value={tile.value.to_string()}>
            <div class={classes!("n", format!("tone-{}", tile.tone.word()))} title={tile.exact.clone()}>{ &tile.shown }</div>
            <div class="l">{ tile.label }</div>
        </div>
    }
}

fn show_chip(chip: &Chip, link: &Link) -> Html {
    let class = classes!("chip", format!("chip-{}", chip.tone.word()));
    let text = sentence::show(&chip.text);
    match chip.step {
        Some(step) => {
            html! { <button {class} onclick={link.callback(move |_| Msg::Select(step))}>{ text }</button> }
        }
        None => html! { <span {class}>{ text }</span> },
    }
}

fn process_offset(shown: &Shown<'_>) -> Html {
    let Some(offset) = timeline::process_offset(&shown.loaded.replay.last) else {
        return html! {};
    };
    let text = shown
        .language
        .sentence("chip.process-offset", &facts! { offset = offset });
    html! { <span class="chip" id="process-offset" data-value={offset.to_string()}>{ sentence::show(&text) }</span> }
}

/// Asks for the release where it was guessed and the verdict hangs on it.
fn which_release(view: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        others,
        ..
    } = view;
    let all = others.all(loaded).unwrap_or_default();
    let choices = release_chips::to_choose(&loaded.outcome, &others.courses, &all, *language);
    if choices.is_empty() {
        return html! {};
    }
    let broker = &loaded.outcome.broker;
    let release = format!("{} {}", broker.family, broker.release);
    let choose = |release: &str| {
        let asked = Asked {
            release: Some(broker.asked_as(release)),
            ..route.asked.clone()
        };
        let (go, to) = (go.clone(), route.under(asked));
        Callback::from(move |_: MouseEvent| go.emit(Go::To(Box::new(to.clone()))))
    };
    html! {
        <div id="which-release" class="words">
            <p>{ sentence::show(&language.sentence("ask.release", &facts! { release = release })) }</p>
            <ul>{ for choices.iter().map(|choice| html! {
                <li><button class="small" data-choose={choice.release.clone()} onclick={choose(&choice.release)}>{ &choice.names }</button>
                    { " " }{ &choice.what }</li>
            }) }</ul>
        </div>
    }
}

/// What the start comes to under the other releases; choosing it shows them side by side.
fn releases(view: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        others,
        ..
    } = view;
    if !has_verdict(loaded) {
        return html! {};
    }
    let leads = |to: Route| {
        let go = go.clone();
        Callback::from(move |_: MouseEvent| go.emit(Go::To(Box::new(to.clone()))))
    };
    let Some(all) = others.all(loaded) else {
        let runs =
            others.runs.is_some() || (Others::is_at_once(loaded) && *others == Others::default());
        let key = if runs {
            "chip.releases-running"
        } else {
            "chip.releases-open"
        };
        return html! {
            <button class="chip quiet" data-releases={if runs { "running" } else { "open" }} onclick={leads(route.in_view(View::Releases))}>
                { language.text(key) }
            </button>
        };
    };
    let chips = release_chips::chips(&loaded.outcome, &others.courses, &all, *language);
    chips
        .into_iter()
        .map(|chip| {
            let release = loaded.outcome.broker.asked_as(&chip.release);
            let to = route.in_filtered(View::Releases, release.clone());
            html! {
                <button class={classes!("chip", format!("chip-{}", chip.tone.word()))} data-releases={release}
                    data-same={chip.is_same.to_string()} onclick={leads(to)}>{ sentence::show(&chip.text) }</button>
            }
        })
        .collect()
}

/// Ten thousand unknown files are one finding each; the first ones say it.
const SHOWN: usize = 40;

fn findings(findings: &[Finding], language: Language) -> Html {
    if findings.is_empty() {
        return html! {};
    }
    let more = findings.len().saturating_sub(SHOWN);
    html! {
        <details id="findings" class="findings">
            <summary>{ language.plain("findings.head", &facts! { n = findings.len() }) }</summary>
            <ul>
                { for findings.iter().take(SHOWN).map(|finding| html! {
                    <li class={severity(finding.severity)} data-finding={finding.id.clone()}>
                        { sentence::show(&language.finding(finding)) }
                    </li>
                }) }
                if more > 0 { <li class="quiet">{ language.plain("findings.more", &facts! { n = more }) }</li> }
            </ul>
        </details>
    }
}

fn severity(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "info",
    }
}
