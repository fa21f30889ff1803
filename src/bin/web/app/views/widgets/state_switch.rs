//! The switch between the states of a store: on disk, after a startup, and after the repair.

use storescope_language::{Language, keys};
use storescope_view::navigation::route::{Navigation, Route, StoreState};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct StateSwitchProps {
    pub route: Route,
    pub state: StoreState,
    pub has_repair: bool,
    /// True if the simulated startup lies in the past.
    pub is_past: bool,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
}

#[component]
pub fn StateSwitch(props: &StateSwitchProps) -> Html {
    let button = |state: StoreState| {
        let route = props.route.in_state(state);
        let onclick = (props.on_navigate).reform(move |_| Navigation::To(Box::new(route.clone())));
        let title = state.title_at(props.is_past);
        html! {
            <button id={format!("state-{}", state.id())} aria-pressed={(state == props.state).to_string()} {onclick}>
                { props.language.text(title) }
            </button>
        }
    };
    let states = StoreState::ALL.into_iter();
    let states = states.filter(|state| props.has_repair || *state != StoreState::Repaired);
    html! {
        <div class="states" role="group" aria-label={props.language.text(keys::STATE_LABEL)}>
            { for states.map(button) }
        </div>
    }
}
