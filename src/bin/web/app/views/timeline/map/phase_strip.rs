//! The strip below the log diagram shows the phases of startup and the selected step. Clicking or
//! dragging on it selects a step.

use crate::app::views::StepRenderContext;
use crate::app::views::timeline::keys::step_move_for_key;
use crate::app::views::timeline::messages::{TimelineMsg, TimelineSender};
use std::rc::Rc;
use storescope::language::{Language, keys};
use storescope::recovery::replay::rule::Phase;
use storescope::view_model::common::glossary::Glossary;
use storescope::view_model::common::steps;
use storescope::view_model::diagram::svg::text_width;
use storescope::view_model::layout::phase_strip;
use wasm_bindgen::JsCast;
use web_sys::{Element, PointerEvent};
use yew::prelude::*;

/// The width in pixels of the column of names at the left of every drawing.
pub const NAME_COLUMN_WIDTH: f64 = storescope::view_model::diagram::steps::NAMES_WIDTH;

/// Returns the closest ancestor of the event's target that matches the selector `css`. The event's
/// `current_target` cannot be used instead, because Yew attaches its listeners to the root element.
pub fn closest_target_ancestor(event: &PointerEvent, css: &str) -> Option<Element> {
    event
        .target()?
        .dyn_into::<Element>()
        .ok()?
        .closest(css)
        .ok()?
}

/// Sends the rest of a drag to `element`, even if the pointer leaves it.
pub fn capture_pointer(element: &Element, event: &PointerEvent) {
    // If capturing fails, the drag merely ends when the pointer leaves the element.
    let _ = element.set_pointer_capture(event.pointer_id());
}

/// Returns true if the primary button, and no other, is held down.
pub fn is_primary_button_held(event: &PointerEvent) -> bool {
    event.buttons() == 1
}

/// Returns true if the event's target is a button or a record, which handles clicks itself.
pub fn is_on_diagram_control(event: &PointerEvent) -> bool {
    closest_target_ancestor(event, "[role=button], .record").is_some()
}

/// Returns the step under the pointer.
pub fn step_at_pointer(context: &StepRenderContext<'_>, event: &PointerEvent) -> Option<u32> {
    let element = closest_target_ancestor(event, "#strip")?;
    let x =
        f64::from(event.client_x()) - element.get_bounding_client_rect().left() - NAME_COLUMN_WIDTH;
    phase_strip::step_at(&layout_phases(context), x)
}

fn layout_phases(context: &StepRenderContext<'_>) -> Vec<phase_strip::PhaseSection> {
    phase_strip::lay_out_sections(
        &context.loaded.phases,
        (context.width - NAME_COLUMN_WIDTH).max(1.0),
    )
}

/// Renders the bar of startup phases below the log diagram. The bar is also a slider that selects a
/// recovery step.
pub fn render_startup_phase_slider(
    context: &StepRenderContext<'_>,
    sender: &TimelineSender,
) -> Html {
    let language = context.language;
    let sections = layout_phases(context);
    let knob_x = NAME_COLUMN_WIDTH + phase_strip::step_x(&sections, context.step);
    let step = steps::step(&context.loaded.outcome.trace, context.step);
    let phase = step.map(|step| language.text(steps::phase_key("phase", step.phase)));
    let position = context.describe_step_position();
    let onpointerdown = sender.callback(start_drag);
    let onpointermove = sender.batch_callback(|event: PointerEvent| {
        is_primary_button_held(&event).then_some(TimelineMsg::Scrub(event))
    });
    let onkeydown = sender.batch_callback(|event| move_slider_on_key(&event));
    html! {
        <div class="strip" id="strip" role="slider" tabindex="0"
             aria-label={language.text(keys::STRIP_LABEL)} aria-valuemin="1"
             aria-valuemax={context.step_count().to_string()}
             aria-valuenow={context.step.to_string()} aria-valuetext={position}
             data-own-keys="true" {onpointerdown} {onpointermove} {onkeydown}>
            <svg width={context.width.to_string()} height="34" aria-hidden="true">
                <text class="name" x="0" y="14">{ language.text(keys::STRIP_STEPS) }</text>
                // The phase is also named here, because a bar may be too narrow for its label and
                // one bar covers all phases of Kafka's partitions.
                <text id="phase" x="0" y="28">{ phase }</text>
                <PhaseBars {sections} {language} terms={context.broker_glossary()} />
                <path class="position-line" d={format!("M{knob_x:.1} 3V30")} />
                <circle class="position-knob" cx={format!("{knob_x:.1}")} cy="5" r="4" />
            </svg>
        </div>
    }
}

/// Selects the step under the pointer, and lets the drag continue outside the slider.
fn start_drag(event: PointerEvent) -> TimelineMsg {
    if let Some(slider) = closest_target_ancestor(&event, "#strip") {
        capture_pointer(&slider, &event);
    }
    TimelineMsg::Scrub(event)
}

/// Handles the keys that move the slider, and ignores all others.
fn move_slider_on_key(event: &KeyboardEvent) -> Option<TimelineMsg> {
    let step_move = step_move_for_key(&event.key())?;
    event.prevent_default();
    Some(TimelineMsg::Move(step_move))
}

#[derive(PartialEq, Properties)]
struct PhaseBarsProps {
    sections: Vec<phase_strip::PhaseSection>,
    language: Language,
    terms: Rc<Glossary>,
}

/// Draws one labelled bar per startup phase. As a separate component, it is not rendered again when
/// the selected step changes.
#[component]
fn PhaseBars(props: &PhaseBarsProps) -> Html {
    let render_bar = |section: &phase_strip::PhaseSection| {
        let label = props
            .language
            .text(steps::phase_key("phase", section.phase));
        let fits = section.width > text_width(label) * 0.9 + 8.0;
        html! {
            <g class={classes!("section", phase_class(section.phase))}
               data-term={props.terms.in_label(label)}>
                <title>{ label }</title>
                <rect x={(NAME_COLUMN_WIDTH + section.x).to_string()} y="6"
                      width={section.width.to_string()} height="20" rx="3" />
                if fits {
                    <text x={(NAME_COLUMN_WIDTH + section.x + 7.0).to_string()} y="20">
                        { label }
                    </text>
                }
            </g>
        }
    };
    props.sections.iter().map(render_bar).collect()
}

fn phase_class(phase: Phase) -> &'static str {
    match phase {
        Phase::Scan | Phase::Check => "section-scan",
        Phase::Truncate => "section-truncate",
        Phase::Reput => "section-reput",
        Phase::Load
        | Phase::Queues
        | Phase::StartFile
        | Phase::Ready
        | Phase::Walk
        | Phase::Producers
        | Phase::Shutdown => "section-other",
    }
}
