//! The story beside the tracks: the chapters of the recovery, their steps, and the explanation of
//! the selected step.

use super::TimelineView;
use super::commands::{Command, on_click};
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::focus::focused_element;
use crate::app::views::widgets::scroll::scroll_within_container;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use storescope_bytes::decode::num::long_of;
use storescope_language::{Sentence, keys, numbers};
use storescope_model::Step;
use storescope_model::facts;
use storescope_view::common::steps;
use storescope_view::compare::side_by_side::describe_rule_releases;
use storescope_view::layout::story::Chapter;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// An unfolded chapter lists this many of its steps at a time. It may have a million.
const PAGE_STEPS: u32 = 20;

impl TimelineView {
    pub(super) fn render_story(&self, ctx: &Context<Self>) -> Html {
        let chapters = (1..)
            .zip(&self.chapters)
            .map(|(number, chapter)| self.render_chapter(ctx, number, chapter));
        html! { <ol>{ for chapters }</ol> }
    }

    fn render_chapter(&self, ctx: &Context<Self>, number: u32, chapter: &Chapter) -> Html {
        let props = &ctx.props().view;
        let (outcome, language, selected) = (
            &props.loaded.outcome,
            props.language,
            self.playback.selected,
        );
        let is_unfolded = self.unfolded.contains(&chapter.first);
        let explained = steps::step(&outcome.trace, selected)
            .filter(|_| chapter.contains(selected) && !is_unfolded);
        let title = Sentence::plain(&format!("{number}.")).then(chapter.title(outcome, language));
        let step_count = chapter.last - chapter.first + 1;
        let is_later = chapter.first > selected && !self.is_final(props);
        html! {
            <li class={classes!("chapter", is_later.then_some("later"), highlight(props, explained))}>
                { render_link(ctx, chapter.key_step, &title, explained.is_some()) }
                if step_count > 1 {
                    { " " }
                    <button class="fold plain" aria-expanded={is_unfolded.to_string()}
                        onclick={on_click(ctx, Command::Fold(Some(chapter.first)))}>
                        { language.plain(keys::CHAPTER_STEPS, &facts! { n = step_count }) }
                    </button>
                }
                if is_unfolded {
                    { self.render_steps(ctx, chapter) }
                }
                { explained.map(|step| self.render_explanation(props, step, Some(chapter))) }
            </li>
        }
    }

    /// Renders the page of a chapter's steps that has the selected one, or else its first page.
    fn render_steps(&self, ctx: &Context<Self>, chapter: &Chapter) -> Html {
        let props = &ctx.props().view;
        let (language, selected) = (props.language, self.playback.selected);
        let earlier = if chapter.contains(selected) {
            (selected - chapter.first) / PAGE_STEPS * PAGE_STEPS
        } else {
            0
        };
        let before = chapter.first + earlier - 1;
        let last = (before + PAGE_STEPS).min(chapter.last);
        let others = |key, count: u32, step| {
            let link = render_link(
                ctx,
                step,
                &language.sentence(key, &facts! { n = count }),
                false,
            );
            (count > 0).then(|| html! { <li class="rest">{ link }</li> })
        };
        let rows = props
            .loaded
            .outcome
            .trace
            .between(before, last)
            .iter()
            .map(|step| {
                let explained = (step.number == selected).then_some(step);
                let text = steps::sentence(step, language);
                html! {
                    <li class={classes!("step", highlight(props, explained))}>
                        { render_link(ctx, step.number, &text, explained.is_some()) }
                        { explained.map(|step| self.render_explanation(props, step, None)) }
                    </li>
                }
            });
        html! {
            <ol>
                { others(keys::STEPS_EARLIER, earlier, before) }
                <>{ for rows }</>
                { others(keys::STEPS_LATER, chapter.last - last, last + 1) }
            </ol>
        }
    }

    /// Explains a step: its cause, what follows, the broker's method, and the way to the bytes.
    /// The key step of a `folded` chapter is explained for this store, and any other by its rule.
    /// In the list of steps, the step's own sentence is already there, and more detail is wanted.
    fn render_explanation(&self, props: &ViewProps, step: &Step, folded: Option<&Chapter>) -> Html {
        let is_listed = folded.is_none();
        let (outcome, language) = (&props.loaded.outcome, props.language);
        let rule_text = |part: &str| {
            let key = format!("rule.{}.{part}", step.rule);
            language
                .find(&key)
                .map(|_| language.sentence(&key, &step.facts))
        };
        let cause = if is_listed {
            rule_text("when")
        } else {
            Some(steps::sentence(step, language).ended(language.text(keys::VERDICT_FULL_STOP)))
        };
        let parts = [
            cause,
            match folded.filter(|chapter| chapter.key_step == step.number) {
                Some(chapter) => chapter.detail(outcome, language),
                None => rule_text("then"),
            },
            steps::describe_known_bug(outcome, &step.rule, language),
        ];
        let why = parts
            .into_iter()
            .flatten()
            .fold(Sentence::default(), Sentence::then);
        let rule = outcome.rules.get(&step.rule);
        let releases = rule
            .filter(|_| is_listed)
            .map(|rule| describe_rule_releases(rule, &outcome.broker.family, language));
        let tally = step
            .tally
            .iter()
            .filter(|_| is_listed)
            .map(|(rule, count)| {
                format!(
                    "{} × {}",
                    numbers::grouped(long_of(*count)),
                    steps::tally_sentence(rule, language)
                )
            });
        let position = language.plain(
            keys::PLAYER_POSITION,
            &facts! { step = step.number, of = props.loaded.step_count() },
        );
        html! {
            <div class="why" id="why" data-rule={step.rule.to_string()}>
                <p>{ render_with_glossary_tooltips(&why, &props.broker_glossary()) }</p>
                { for tally.chain(releases).map(|line| html! { <p class="source">{ line }</p> }) }
                <p class="source">
                    { rule.map(|rule| format!("{} · ", rule.source)) }{ position }
                    if let Some(route) = self.route_to_step_bytes(props) {
                        { " · " }
                        <button id="step-bytes" class="plain link"
                            onclick={props.navigate_on_click(route)}>
                            { language.text(keys::PALETTE_BYTES) }
                        </button>
                    }
                </p>
            </div>
        }
    }
}

/// Returns the classes of the row that explains a step.
fn highlight(props: &ViewProps, explained: Option<&Step>) -> Option<String> {
    let tone = steps::tone(&props.loaded.outcome, explained?);
    Some(format!("current current-{}", tone.id()))
}

fn render_link(ctx: &Context<TimelineView>, step: u32, text: &Sentence, is_current: bool) -> Html {
    html! {
        <a href={format!("#{}", ctx.props().view.route.at_step(step).fragment())}
            data-step={step.to_string()} aria-current={is_current.then_some("step")}
            onclick={on_click(ctx, Command::Step(step))}>
            { render_sentence(text) }
        </a>
    }
}

/// Scrolls to the selected step, and moves the focus to it if the focus was in the story.
pub fn scroll_to_current_step() {
    let Ok(Some(link)) = gloo::utils::document().query_selector("#steps [aria-current=step]")
    else {
        return;
    };
    if let Some(row) = link.parent_element() {
        scroll_within_container(&row);
    }
    if focused_element().is_some_and(|focused| matches!(focused.closest("#steps"), Ok(Some(_)))) {
        // A failure only leaves the focus where it was.
        let _ = link.unchecked_into::<HtmlElement>().focus();
    }
}
