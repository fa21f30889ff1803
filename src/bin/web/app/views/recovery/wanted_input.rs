//! Asks for the files that could change the answer.

use crate::app::views::ViewProps;
use crate::app::views::shell::workbench::Dialog;
use crate::app::views::widgets::form::drop_handler;
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::navigation::drops::Listing;
use storescope_view::wanted_input::WantedInput;
use yew::prelude::*;

/// Renders the request. A drop on it is always added, whereas elsewhere a store replaces this one.
pub fn render_request(view: &ViewProps) -> Option<Html> {
    let ViewProps {
        loaded, language, ..
    } = view;
    view.repair_plans()
        .filter(|_| loaded.is_users_live_store())?;
    let mut wanted = view.with_diagnosis(|diagnosed| diagnosed.wanted_inputs());
    wanted.retain(|input| *input != WantedInput::OtherNode || view.cluster.is_none());
    wanted.first()?;
    let names: Vec<_> = wanted
        .iter()
        .map(|input| view.broker_specific_text(input.key()))
        .collect();
    let facts = facts! { names = names.join(language.text(keys::LOSSES_AND)) };
    let input = Listing {
        folder: None,
        files: &[loaded.source.name().to_owned()],
    };
    let is_part =
        |input: &WantedInput| matches!(input, WantedInput::Config | WantedInput::RestOfStore);
    let must_unpack = input.has_archive() && wanted.iter().any(is_part);
    let choose = view.open_dialog.reform(|_: MouseEvent| Dialog::Files);
    Some(html! {
        <div id="wanted" role="note" ondrop={view.add_files.clone().map(drop_handler)}>
            <p>
                { language.plain(keys::WANTED_LEAD, &facts) }
                if must_unpack { { " " }{ language.text(keys::WANTED_UNPACK) } }
            </p>
            if view.add_files.is_some() {
                <button class="plain link" aria-haspopup="dialog" onclick={choose}>
                    { language.text(keys::WANTED_DROP) }
                </button>
            }
        </div>
    })
}
