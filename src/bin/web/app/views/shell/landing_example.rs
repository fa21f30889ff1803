//! The example on the landing page: a small animated diagram of a real recovery, with the current
//! work as its caption. It plays until the user's first input, unless the system prefers reduced
//! motion. A button and a slider control it.

use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::widgets::recovery_player::RecoveryPlayer;
use crate::app::views::widgets::tracks::TracksView;
use gloo::events::EventListener;
use storescope_language::{Language, keys};
use yew::prelude::*;

/// The recovered sample, and the callback that opens it in full.
#[derive(Clone, PartialEq, Properties)]
pub struct LandingExampleProps {
    pub loaded: PtrEqRc<LoadedStore>,
    pub language: Language,
    pub on_open: Callback<()>,
}

/// A player action or a timer tick.
pub enum Msg {
    Step(Option<u32>),
    Tick,
    /// The user clicked, typed or scrolled anywhere on the page.
    UserInput,
    Play,
}

/// The component of the example.
pub struct LandingPageRecoveryDemo {
    player: RecoveryPlayer,
    _input_listeners: Vec<EventListener>,
}

impl Component for LandingPageRecoveryDemo {
    type Message = Msg;
    type Properties = LandingExampleProps;

    fn create(ctx: &Context<Self>) -> Self {
        let (loaded, repeats) = (&ctx.props().loaded, true);
        let mut player = RecoveryPlayer::new(loaded, repeats, ctx.link().callback(|()| Msg::Tick));
        player.start_by_itself(loaded);
        let listeners = player.is_playing().then(|| listen_for_user_input(ctx));
        Self {
            player,
            _input_listeners: listeners.unwrap_or_default(),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Step(step) => self.player.show(step),
            Msg::Tick => self.player.advance(&ctx.props().loaded),
            Msg::UserInput => {
                self._input_listeners.clear();
                self.player.pause();
            }
            Msg::Play => self.player.toggle(),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let LandingExampleProps {
            loaded,
            language,
            on_open,
        } = ctx.props();
        let (language, link, player) = (*language, ctx.link(), &self.player);
        let (on_toggle, on_step) = (link.callback(|_| Msg::Play), link.callback(Msg::Step));
        html! {
            <section class="card picture" aria-labelledby="picture-head"
                     data-step={player.step(loaded).to_string()}
                     data-playing={player.is_playing().to_string()}>
                <h2 id="picture-head">{ language.text(keys::FIRST_PICTURE) }</h2>
                { player.render_controls(loaded, language, on_toggle, &on_step) }
                <TracksView id="map" loaded={loaded.clone()} {language} state={player.state(loaded)} />
                { player.render_caption(loaded, language) }
                <button id="open-picture" onclick={on_open.reform(|_| ())}>
                    { language.text(keys::FIRST_PICTURE_OPEN) }
                </button>
            </section>
        }
    }
}

/// Sends `Msg::UserInput` whenever the user clicks, types or scrolls.
fn listen_for_user_input(ctx: &Context<LandingPageRecoveryDemo>) -> Vec<EventListener> {
    let Some(window) = web_sys::window() else {
        return Vec::new();
    };
    let listen = |event_name| {
        let link = ctx.link().clone();
        EventListener::new(&window, event_name, move |_| {
            link.send_message(Msg::UserInput)
        })
    };
    ["pointerdown", "keydown", "wheel"].map(listen).into()
}
