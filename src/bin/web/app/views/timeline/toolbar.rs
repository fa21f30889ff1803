//! The bar above the tracks: the switch of states, the player, and the menu of options.

use super::commands::{Command, on_click};
use super::picture_menu::PictureMenu;
use super::playback::SPEEDS;
use super::{Msg, TimelineView, row_filter};
use crate::app::views::widgets::focus::close_menu_on_escape;
use crate::app::views::widgets::form::{input_value, select_value};
use crate::app::views::widgets::icon_button::render_icon_button;
use crate::app::views::widgets::state_switch::StateSwitch;
use crate::app::views::{ViewProps, icons};
use storescope_language::keys;
use storescope_view::diagram::tracks::axis;
use storescope_view::layout::lane_filter::{QueueRowFilter, QueueSortOrder};
use storescope_view::layout::selection::StepMove;
use storescope_view::navigation::route::{Navigation, View};
use yew::prelude::*;

impl TimelineView {
    pub(super) fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let store = &ctx.props().store;
        let ViewProps {
            loaded, language, ..
        } = store;
        let step_button = |id, key, icon, movement| {
            render_icon_button(
                id,
                language.text(key),
                icon,
                Some(on_click(ctx, Command::Move(movement))),
            )
        };
        let is_playing = self.playback.is_playing();
        let (icon, play_key) = if is_playing {
            (icons::pause(), keys::PLAYER_PAUSE)
        } else {
            (icons::play(), keys::PLAYER_PLAY)
        };
        let (input, log) = (loaded.diagram_input(*language), &self.viewport.story_log);
        let target_key = match axis::log_end(&input, log) {
            _ if !axis::damage_offsets(&input, log).is_empty() => keys::TRACKS_TO_DAMAGE,
            Some(_) => keys::TRACKS_TO_END,
            None => keys::PALETTE_DECIDE,
        };
        let previous = step_button(
            "previous-step",
            keys::PLAYER_BACK,
            icons::step_back_icon(),
            StepMove::Previous,
        );
        let next = step_button(
            "next-step",
            keys::PLAYER_FORWARD,
            icons::step_forward_icon(),
            StepMove::Next,
        );
        html! {
            <div class="timeline-tools">
                <StateSwitch route={store.route.clone()} state={store.state()} has_repair={store.has_repair()}
                    is_past={store.loaded.starts_in_the_past()} language={*language}
                    on_navigate={store.on_navigate.clone()} />
                <button id="play" class="primary" data-playing={is_playing.to_string()}
                    onclick={on_click(ctx, Command::Play)}>
                    { icon }{ language.text(play_key) }
                </button>
                { previous }
                { next }
                <button id="to-damage" onclick={on_click(ctx, Command::GoToDamage)}>
                    { language.text(target_key) }
                </button>
                if !self.shows_table {
                    if !store.awaits_comparison() {
                        <PictureMenu figure={self.viewport.figure(&ctx.props().view)} cluster={store.shown_cluster()}
                            queries={store.queries.clone()} language={*language} />
                    }
                }
                { self.render_menu(ctx) }
            </div>
        }
    }

    fn render_menu(&self, ctx: &Context<Self>) -> Html {
        let props = &ctx.props().view;
        let (language, filter) = (props.language, row_filter(props));
        let edit_filter = |edit: fn(&mut QueueRowFilter, &Event)| {
            let filter = filter.clone();
            props.on_navigate.reform(move |event: Event| {
                let mut edited = filter.clone();
                edit(&mut edited, &event);
                Navigation::Filter(View::Recovery, edited.to_string())
            })
        };
        let on_words = edit_filter(|filter, event| {
            filter.words = input_value(event)
                .split_whitespace()
                .map(str::to_owned)
                .collect()
        });
        let on_order = edit_filter(|filter, event| {
            filter.sort = QueueSortOrder::from_id(&select_value(event)).unwrap_or_default()
        });
        let on_speed = ctx.link().batch_callback(|event: Event| {
            Some(Msg::Run(Command::Speed(select_value(&event).parse().ok()?)))
        });
        let option = |value: String, label: &str, selected: bool| html! { <option {value} {selected}>{ label }</option> };
        let speeds = SPEEDS.iter().enumerate().map(|(index, (_, label))| {
            option(index.to_string(), label, index == self.playback.speed_index)
        });
        let orders = QueueSortOrder::ALL.map(|order| {
            let label = props.broker_specific_text(&format!("sort.{}", order.id()));
            option(order.id().to_owned(), label, order == filter.sort)
        });
        let buttons = [
            ("zoom-in", keys::ZOOM_IN, Command::Zoom(0.5), None),
            ("zoom-out", keys::ZOOM_OUT, Command::Zoom(2.0), None),
            ("zoom-fit", keys::ZOOM_FIT, Command::ResetZoom, None),
            (
                "map-groups",
                keys::MAP_GROUPS,
                Command::ToggleConsumers,
                Some(self.shows_consumers),
            ),
            (
                "table-toggle",
                keys::TABLE_SHOW,
                Command::ToggleTable,
                Some(self.shows_table),
            ),
        ];
        let buttons = buttons.map(|(id, key, command, pressed)| {
            html! {
                <button {id} aria-pressed={pressed.map(|on| on.to_string())}
                    onclick={on_click(ctx, command)}>{ language.text(key) }</button>
            }
        });
        html! {
            <details class="menu" onkeydown={close_menu_on_escape}>
                <summary id="timeline-menu" class="button">
                    { language.text(keys::TRACKS_OPTIONS) }
                </summary>
                <div class="card">
                    <label>
                        { language.text(keys::PLAYER_SPEED) }
                        <select id="speed" onchange={on_speed}>{ for speeds }</select>
                    </label>
                    <label>
                        { props.broker_specific_text(keys::LANES_FILTER_LABEL) }
                        <input id="lane-filter" type="search" value={filter.words.join(" ")}
                            oninput={on_words.reform(InputEvent::into)} />
                    </label>
                    <label>
                        { props.broker_specific_text(keys::LANES_SORT) }
                        <select id="lane-sort" onchange={on_order}>{ for orders }</select>
                    </label>
                    { for buttons }
                </div>
            </details>
        }
    }
}
