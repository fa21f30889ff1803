//! The Settings dialog shows the release and every broker setting that affects recovery, with the
//! source of each value. Running with new settings adds an entry to the browser's history.

use crate::app::views::ViewProps;
use crate::app::views::widgets::release_picker::ReleasePicker;
use std::collections::BTreeMap;
use storescope::broker::RecoveryOptions;
use storescope::facts;
use storescope::language::Language;
use storescope::recovery::Fact;
use storescope::recovery::result::outcome::SettingSource;
use storescope::view_model::navigation::route::Navigation;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// The properties of the Settings dialog.
#[derive(Clone, PartialEq, Properties)]
pub struct SettingsProps {
    pub view: ViewProps,
    pub close: Callback<()>,
}

/// An edit in the dialog, or its submission.
pub enum Msg {
    Release(Option<String>),
    /// Sets a value. An empty value removes the override, so that the value from the files or the
    /// broker's default applies again.
    Set(String, String),
    Reset,
    Run,
}

/// The component of the dialog, which holds the user's edits until they are submitted.
pub struct SettingsDialog {
    release: Option<String>,
    settings: BTreeMap<String, String>,
}

impl Component for SettingsDialog {
    type Message = Msg;
    type Properties = SettingsProps;

    fn create(ctx: &Context<Self>) -> Self {
        let options = &ctx.props().view.loaded.request;
        Self {
            release: options.release.clone(),
            settings: options.settings.clone(),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Release(release) => self.release = release,
            Msg::Set(key, value) if value.trim().is_empty() => {
                self.settings.remove(&key);
            }
            Msg::Set(key, value) => {
                self.settings.insert(key, value);
            }
            Msg::Reset => {
                self.release = None;
                self.settings.clear();
            }
            Msg::Run => {
                let ViewProps { route, go, .. } = &ctx.props().view;
                let options = RecoveryOptions {
                    release: self.release.clone(),
                    settings: self.settings.clone(),
                    ..route.asked.clone()
                };
                ctx.props().close.emit(());
                if options != route.asked {
                    go.emit(Navigation::To(Box::new(route.with_options(options))));
                }
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let SettingsProps { view, close } = ctx.props();
        let (language, link) = (view.language, ctx.link());
        let text = |key| language.text(key);
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Run
        });
        let changed = self.release != view.loaded.request.release
            || self.settings != view.loaded.request.settings;
        html! {
            <div class="veil">
                <form class="card dialog settings" id="settings" role="dialog" aria-modal="true" aria-labelledby="settings-head" {onsubmit}>
                    <h2 id="settings-head">{ text("settings.head") }</h2>
                    <p class="quiet">{ text("settings.lead") }</p>
                    <table>
                        <tr><th scope="row"><label for="release">{ text("settings.release") }</label></th><td>
                            <ReleasePicker id="release" loaded={view.loaded.clone()} chosen={self.release.clone()} {language}
                                choose={link.callback(Msg::Release)} />
                        </td>
                            <td class="quiet">{ release_source_label(view, self.release.as_deref()) }</td></tr>
                        { for view.loaded.outcome.options.settings.keys().map(|key| self.render_setting_row(key, ctx)) }
                    </table>
                    <div class="dialog-buttons">
                        <button type="button" class="plain" onclick={link.callback(|_| Msg::Reset)}>{ text("settings.reset") }</button>
                        <div class="grow"></div>
                        <button type="button" id="settings-close" onclick={close.reform(|_: MouseEvent| ())}>{ text("action.close") }</button>
                        <button type="submit" id="settings-run" class="primary" disabled={!changed}>{ text("settings.run") }</button>
                    </div>
                </form>
            </div>
        }
    }
}

impl SettingsDialog {
    fn render_setting_row(&self, key: &str, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = &ctx.props().view;
        let options = &loaded.outcome.options;
        let used = options
            .settings
            .get(key)
            .and_then(Fact::as_text)
            .unwrap_or("");
        let set = self.settings.get(key).map(String::as_str);
        let of_conf = loaded
            .opened
            .conf
            .as_ref()
            .filter(|conf| conf.settings.contains_key(key));
        let is_flag = matches!(used, "true" | "false");
        let id = format!("set-{key}");
        let field = if is_flag {
            let key = key.to_owned();
            let onchange = ctx.link().callback(move |event: Event| {
                let select: HtmlSelectElement = event.target_unchecked_into();
                Msg::Set(key.clone(), select.value())
            });
            let assumed = if of_conf.is_some() {
                used.to_owned()
            } else {
                language.plain("settings.value.none", &facts! { value = used.to_owned() })
            };
            html! {
                <select {id} {onchange}>
                    if set.is_none() { <option value="" selected=true>{ assumed }</option> }
                    else { <option value="">{ language.text("settings.unset") }</option> }
                    { for ["true", "false"].iter().map(|value| html! {
                        <option value={*value} selected={set == Some(*value)}>{ *value }</option>
                    }) }
                </select>
            }
        } else {
            let key = key.to_owned();
            let oninput = ctx.link().callback(move |event: InputEvent| {
                let input: HtmlInputElement = event.target_unchecked_into();
                Msg::Set(key.clone(), input.value())
            });
            html! {
                <input {id} type="text" value={set.unwrap_or("").to_owned()} placeholder={used.to_owned()} spellcheck="false" {oninput} />
            }
        };
        let from = match (set, of_conf, options.assumed.get(key)) {
            (Some(_), _, _) => language.text("settings.from.asked").to_owned(),
            (None, Some(conf), _) => {
                language.plain("settings.from.conf", &facts! { file = &conf.file })
            }
            (None, None, source) => value_source_label(source, *language).to_owned(),
        };
        html! {
            <tr data-setting={key.to_owned()}><th scope="row"><label for={format!("set-{key}")}><code>{ key.to_owned() }</code></label></th><td>{ field }</td>
                <td class="quiet">{ from }</td></tr>
        }
    }
}

fn value_source_label(source: Option<&SettingSource>, language: Language) -> &'static str {
    language.text(match source {
        Some(SettingSource::Files) => "settings.from.files",
        Some(SettingSource::Default) => "settings.from.default",
        None => "settings.from.asked",
    })
}

fn release_source_label(view: &ViewProps, release: Option<&str>) -> &'static str {
    view.language.text(if release.is_some() {
        "settings.from.asked"
    } else {
        "settings.release.why"
    })
}
