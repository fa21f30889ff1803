//! The list of steps: the broker's start as it would tell it, with like steps folded.

use super::recovery::parts::{Link, Msg};
use super::terms::explained_in_button;
use super::{Shown, icons};
use crate::app::state::{Loaded, Shared};
use std::rc::Rc;
use storescope::facts;
use storescope::language::Language;
use storescope::view_model::steps::{self, Row};
use storescope::view_model::terms::Terms;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// Rows on the page at a time, around the selected one. An opened group of twenty thousand steps stays quick.
const WINDOW: usize = 160;
const SHIFT: isize = 80;

pub fn step_list(
    shown: &Shown<'_>,
    loaded: &Shared<Loaded>,
    rows: &[Row],
    from: usize,
    link: &Link,
) -> Html {
    let (language, terms) = (shown.language, Rc::new(shown.terms()));
    let line = |row: &Row| {
        let (key, first) = match *row {
            Row::Step { number } => (number.to_string(), number),
            Row::Group { first, last, .. } => (format!("{first}-{last}"), first),
        };
        html! {
            <Line {key} row={row.clone()} current={row.holds(shown.selected)} later={first > shown.selected}
                loaded={loaded.clone()} {language} terms={terms.clone()} link={link.clone()} />
        }
    };
    let to = from.saturating_add(WINDOW).min(rows.len());
    let rest = |key, n: usize, by: isize| {
        let label = language.plain(key, &facts! { n = n });
        html! {
            if n > 0 {
                <li class="rest"><button class="plain" onclick={link.callback(move |_| Msg::ShiftSteps(by))}>{ label }</button></li>
            }
        }
    };
    html! {
        <section class="steps">
            <h2 id="steps-head">{ language.text("steps.head") }<span class="quiet">{ format!("{} / {}", shown.selected, shown.of()) }</span></h2>
            <ol id="steps" aria-labelledby="steps-head">
                { rest("steps.earlier", from, -SHIFT) }
                { for rows.get(from..to).unwrap_or(&[]).iter().map(line) }
                { rest("steps.later", rows.len().saturating_sub(to), SHIFT) }
            </ol>
        </section>
    }
}

/// The first row of the window. It stays where it is while the selected row is inside it.
pub fn window_around(start: usize, at: usize, rows: usize) -> usize {
    let last = rows.saturating_sub(WINDOW);
    if (start..start + WINDOW).contains(&at) {
        start.min(last)
    } else {
        at.saturating_sub(WINDOW / 2).min(last)
    }
}

#[derive(Properties)]
struct LineProps {
    row: Row,
    current: bool,
    later: bool,
    loaded: Shared<Loaded>,
    language: Language,
    terms: Rc<Terms>,
    link: Link,
}

/// Terms follow from store and language, and a link always leads to the same view.
impl PartialEq for LineProps {
    fn eq(&self, other: &Self) -> bool {
        let looks = |line: &Self| (line.current, line.later, line.language, line.loaded.token);
        self.row == other.row && looks(self) == looks(other)
    }
}

/// A component, so that a step on makes two sentences anew and not all of them.
#[component]
fn Line(line: &LineProps) -> Html {
    match line.row {
        Row::Step { number } => one(number, line),
        Row::Group { first, last, open } => group((first, last), open, line),
    }
}

fn one(number: u32, line: &LineProps) -> Html {
    let LineProps {
        loaded,
        terms,
        link,
        ..
    } = line;
    let (language, current) = (line.language, line.current);
    let Some(step) = steps::step(&loaded.outcome.trace, number) else {
        return html! {};
    };
    let class = classes!(
        "step",
        format!("step-{}", steps::tone(&loaded.outcome, step).word()),
        current.then_some("current"),
        line.later.then_some("later"),
        (number == loaded.deciding).then_some("deciding"),
    );
    html! {
        <li {class}>
            <button data-step={number.to_string()} data-rule={step.rule.to_string()} aria-current={current.then_some("step")}
                tabindex={if current { "0" } else { "-1" }} onclick={link.callback(move |_| Msg::Select(number))}>
                <span class="no">{ number }</span><span class="says">{ explained_in_button(&steps::sentence(step, language), terms) }</span>
            </button>
        </li>
    }
}

fn group((first, last): (u32, u32), open: bool, line: &LineProps) -> Html {
    let LineProps {
        loaded,
        terms,
        link,
        ..
    } = line;
    let (language, current) = (line.language, line.current);
    let class = classes!(
        "step",
        "group",
        current.then_some("current"),
        line.later.then_some("later"),
        open.then_some("open"),
    );
    let said = steps::run_sentence(&loaded.outcome.trace, first, last, language);
    let fold = link.callback(move |_: MouseEvent| Msg::Fold { first });
    let choose = if open {
        fold.clone()
    } else {
        link.callback(move |_: MouseEvent| Msg::Select(last))
    };
    let label = language.text(if open { "steps.close" } else { "steps.open" });
    html! {
        <li {class}>
            <button data-first={first.to_string()} data-last={last.to_string()} aria-current={current.then_some("step")}
                tabindex={if current { "0" } else { "-1" }} onclick={choose}>
                <span class="no">{ format!("{first}–{last}") }</span><span class="says">{ explained_in_button(&said, terms) }</span>
            </button>
            <button class="fold plain" aria-expanded={open.to_string()} aria-label={label} title={label} onclick={fold}>{ icons::chevron() }</button>
        </li>
    }
}

/// Scrolls to the current row, and takes the focus along if it was in the list.
pub fn bring_into_view() {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else {
        return;
    };
    let Ok(Some(current)) = document.query_selector("#steps [aria-current=step]") else {
        return;
    };
    scroll_to(&current);
    let focused = document.active_element();
    let inside = focused.is_some_and(|focused| focused.closest("#steps").ok().flatten().is_some());
    if inside && let Ok(current) = current.dyn_into::<HtmlElement>() {
        // It is on the page; a refusal would only leave the focus where it was.
        let _ = current.focus();
    }
}

/// What scrolls by itself.
const LISTS: &str = "#steps, #palette-list, .field-area, .hex";

/// Into view inside its list, no further than needed. The page stays where the person reads: on a phone the list is a long way down.
pub fn scroll_to(element: &Element) {
    let Ok(Some(list)) = element.closest(LISTS) else {
        return;
    };
    let (row, seen) = (
        element.get_bounding_client_rect(),
        list.get_bounding_client_rect(),
    );
    // Some of what stands around it is seen too.
    let room = seen.height() / 4.0;
    let above = row.top() - seen.top() - room;
    let below = row.bottom() - seen.bottom() + room;
    let by = if above < 0.0 {
        above
    } else {
        below.clamp(0.0, above)
    };
    list.set_scroll_top(list.scroll_top() + by as i32);
}
