//! The buttons and switches below a figure's rows.

use super::figure::Drawing;
use storescope::course::control::Control;
use storescope::language::keys;
use yew::prelude::*;

/// Renders each control that is not part of a row.
pub fn render_buttons(drawing: &Drawing<'_>) -> Html {
    let controls = drawing.scene.section.controls.iter();
    let buttons = Vec::from_iter(controls.filter_map(|control| render_control(*control, drawing)));
    html! { if !buttons.is_empty() { <div class="figure-buttons">{ buttons }</div> } }
}

fn render_control(control: Control, drawing: &Drawing<'_>) -> Option<Html> {
    let scene = drawing.scene;
    let (essay, value, sent) = (
        scene.section.essay,
        scene.value(control),
        scene.value(Control::Sent),
    );
    let is_off = scene.is_on(Control::Unplugged);
    // A button that is used up keeps the focus, which a disabled one would lose.
    let button = |class: &'static str, next: u32, is_possible: bool| {
        let is_possible = is_possible && !is_off;
        html! {
            <button {class} data-control={control.id()} aria-disabled={(!is_possible).to_string()}
                    onclick={is_possible.then(|| drawing.set(control, next))}>
                { drawing.name(control) }
            </button>
        }
    };
    Some(match control {
        Control::Sent => button(
            "primary",
            value + 1,
            control.range(essay).contains(&(value + 1)),
        ),
        Control::Flushed => button("", sent, value < sent),
        Control::Unplugged => button("danger", 1, true),
        Control::Synchronous | Control::WithoutQueues => html! {
            <label>
                <input type="checkbox" data-control={control.id()} checked={value > 0}
                       disabled={is_off} onchange={drawing.set(control, 1 - value)} />
                { drawing.name(control) }
            </label>
        },
        Control::Crash => {
            let names = [keys::ESSAY_CONTROL_CRASH_0, keys::ESSAY_CONTROL_CRASH_1];
            render_choices(control, 0, names.map(|key| drawing.text(key)), drawing)
        }
        Control::Version => {
            let names = essay.versions().iter().map(|it| drawing.version_name(it));
            render_choices(control, 0, names, drawing)
        }
        _ => return None,
    })
}

/// Renders a button for each of the control's values from `first` on.
pub fn render_choices(
    control: Control,
    first: u32,
    names: impl IntoIterator<Item = String>,
    drawing: &Drawing<'_>,
) -> Html {
    let disabled = drawing.scene.is_on(Control::Checked);
    let buttons = (first..).zip(names).map(|(value, name)| {
        html! {
            <button data-value={value.to_string()} {disabled} onclick={drawing.set(control, value)}
                    aria-pressed={(drawing.scene.value(control) == value).to_string()}>
                { name }
            </button>
        }
    });
    html! {
        <div class="figure-choices" role="group" data-control={control.id()} aria-label={drawing.name(control)}>
            { for buttons }
        </div>
    }
}
