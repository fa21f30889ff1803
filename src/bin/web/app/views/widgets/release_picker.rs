//! The drop-down list of broker releases, which the header, the Settings dialog and the form for
//! manual edits share.

use super::form::use_select_value;
use crate::app::state::{LoadedStore, PtrEqRc};
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_model::ids::version_sources;
use storescope_view::common::broker_terms;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// The value of the option that opens the comparison. No release has this name.
const COMPARE: &str = "compare";

/// The properties of the release picker.
#[derive(PartialEq, Properties)]
pub struct ReleasePickerProps {
    pub id: &'static str,
    pub loaded: PtrEqRc<LoadedStore>,
    /// The full name of the selected release, or `None` for the detected one.
    pub chosen: Option<String>,
    pub choose: Callback<Option<String>>,
    /// Opens the comparison of versions, if the list offers it.
    #[prop_or_default]
    pub compare: Option<Callback<()>>,
    pub language: Language,
}

/// A drop-down list of all the supported releases of the store's broker.
#[component]
pub fn ReleasePicker(props: &ReleasePickerProps) -> Html {
    let ReleasePickerProps {
        loaded, language, ..
    } = props;
    let mut releases = supported_releases(loaded);
    let chosen = props
        .chosen
        .clone()
        .map(|name| expand_short_name(name, &releases, loaded));
    include_chosen(&mut releases, chosen.as_deref());
    let chosen = chosen.unwrap_or_default();
    // Without the files, no other release can be simulated.
    releases.retain(|release| loaded.has_file_contents() || *release == chosen);
    let node = use_select_value(chosen.clone());
    let (choose, compare) = (props.choose.clone(), props.compare.clone());
    let onchange = move |event: Event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        match &compare {
            Some(compare) if select.value() == COMPARE => {
                select.set_value(&chosen);
                compare.emit(());
            }
            _ => choose.emit(selected_release(&event)),
        }
    };
    let label = language.text(keys::HEADER_RELEASE);
    html! {
        <select ref={node} id={props.id} aria-label={label} title={label} {onchange}>
            // It comes first, so that the arrow keys reach every release without passing it.
            if props.compare.is_some() {
                <option value={COMPARE}>{ language.text(keys::HEADER_COMPARE) }</option>
            }
            <option value="">{ default_option_label(loaded, *language) }</option>
            { for releases.iter().map(|release| html! {
                <option value={release.clone()}>
                    { release_label(loaded, release, *language) }
                </option>
            }) }
        </select>
    }
}

/// Expands a name such as `4.9.3`, which the command line and links may give, to its full name in
/// `releases`. Any other name is returned unchanged.
fn expand_short_name(name: String, releases: &[String], loaded: &LoadedStore) -> String {
    let full_name = loaded.outcome.broker.release_option(&name);
    if releases.contains(&full_name) {
        full_name
    } else {
        name
    }
}

/// Puts the chosen release first if the list lacks it. A link or the command line may name any
/// release.
pub fn include_chosen(releases: &mut Vec<String>, chosen: Option<&str>) {
    if let Some(chosen) = chosen
        && !releases.iter().any(|release| release == chosen)
    {
        releases.insert(0, chosen.to_owned());
    }
}

/// Returns the full names of the supported releases, newest first.
pub fn supported_releases(loaded: &LoadedStore) -> Vec<String> {
    let broker = &loaded.outcome.broker;
    let newest_first = broker.releases.iter().rev();
    newest_first
        .map(|release| broker.release_option(release))
        .collect()
}

/// Returns the release that a change event selected, or `None` for the empty option.
pub fn selected_release(event: &Event) -> Option<String> {
    let select: HtmlSelectElement = event.target_unchecked_into();
    Some(select.value()).filter(|release| !release.is_empty())
}

/// Returns the label of the default option. It names the detected release only if the shown
/// recovery used it.
fn default_option_label(loaded: &LoadedStore, language: Language) -> String {
    let broker = &loaded.outcome.broker;
    let is_guess =
        [version_sources::NARROWED, version_sources::ASSUMED].contains(&broker.found.as_str());
    match is_guess || loaded.summary.capsule.is_some() {
        true => broker_terms::release_label(broker, language),
        false => language.text(keys::RELEASE_NONE).to_owned(),
    }
}

fn release_label(loaded: &LoadedStore, release: &str, language: Language) -> String {
    let rules_of = loaded.outcome.broker.stand_in();
    match rules_of.filter(|_| loaded.options.release.as_deref() == Some(release)) {
        Some(rules_of) => {
            let facts =
                facts! { release = loaded.outcome.broker.display_name(release), rules = rules_of };
            language.plain(keys::RELEASE_RULES_OF, &facts)
        }
        None => loaded.outcome.broker.display_name(release),
    }
}
