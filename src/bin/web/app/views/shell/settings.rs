//! The Settings dialog shows the release and every broker setting that affects recovery, with the
//! source of each value. Running with new settings adds an entry to the browser's history.

use crate::app::views::ViewProps;
use crate::app::views::widgets::form::{input_value, select_value};
use crate::app::views::widgets::release_picker::ReleasePicker;
use std::collections::{BTreeMap, BTreeSet};
use storescope_language::{Language, keys, numbers};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::outcome::SettingSource;
use yew::prelude::*;

/// The properties of the Settings dialog.
#[derive(Clone, PartialEq, Properties)]
pub struct SettingsProps {
    pub view: ViewProps,
    pub close: Callback<()>,
}

/// An edit in the dialog, or its submission.
pub enum Msg {
    SetRelease(Option<String>),
    SetStartupTime(Option<i64>),
    /// Sets a value. An empty value removes the override, so that the value from the files or the
    /// broker's default applies again.
    SetValue(String, String),
    Reset,
    Submit,
}

/// The component of the dialog, which holds the user's edits until they are submitted.
pub struct SettingsDialog {
    startup_time: Option<i64>,
    release: Option<String>,
    settings: BTreeMap<String, String>,
    /// The keys of `settings` that still have their value from the file of `open --conf`.
    keys_from_file: Option<BTreeSet<String>>,
}

impl Component for SettingsDialog {
    type Message = Msg;
    type Properties = SettingsProps;

    fn create(ctx: &Context<Self>) -> Self {
        let options = &ctx.props().view.loaded.options;
        Self {
            release: options.release.clone(),
            startup_time: options.at,
            settings: options.settings.clone(),
            keys_from_file: options.file_settings.clone(),
        }
    }

    /// Applies an edit, or closes the dialog and recovers again if the options have changed.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::SetRelease(release) => self.release = release,
            Msg::SetStartupTime(time) => self.startup_time = time,
            Msg::SetValue(key, value) => self.set_value(key, value),
            Msg::Reset => {
                self.release = None;
                self.startup_time = None;
                self.settings.clear();
                self.keys_from_file = None;
            }
            Msg::Submit => {
                self.submit(ctx.props());
                return false;
            }
        }
        true
    }

    /// Renders one row for the release and one for each setting, above the dialog's buttons.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let SettingsProps { view, close } = ctx.props();
        let language = view.language;
        let link = ctx.link();
        let text = |key| language.text(key);
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Submit
        });
        let setting_keys = view.loaded.outcome.options.settings.keys();
        let has_changes = self.release != view.loaded.options.release
            || self.startup_time != view.loaded.options.at
            || self.settings != view.loaded.options.settings;
        html! {
            <div class="veil">
                <form class="card dialog settings" id="settings" role="dialog" aria-modal="true"
                      aria-labelledby="settings-head" {onsubmit}>
                    <h2 id="settings-head">{ text(keys::SETTINGS_HEAD) }</h2>
                    <p class="quiet">{ text(keys::SETTINGS_LEAD) }</p>
                    <table>
                        { self.render_release_row(ctx) }
                        { for setting_keys.map(|key| self.render_setting_row(key, ctx)) }
                        { self.render_startup_time_row(ctx) }
                    </table>
                    <div class="dialog-buttons">
                        <button type="button" class="plain" onclick={link.callback(|_| Msg::Reset)}>
                            { text(keys::SETTINGS_RESET) }
                        </button>
                        <div class="grow"></div>
                        <button type="button" id="settings-close"
                                onclick={close.reform(|_: MouseEvent| ())}>
                            { text(keys::ACTION_CLOSE) }
                        </button>
                        <button type="submit" id="settings-run" class="primary"
                                disabled={!has_changes}>
                            { text(keys::SETTINGS_RUN) }
                        </button>
                    </div>
                </form>
            </div>
        }
    }
}

impl SettingsDialog {
    /// Overrides a setting, or removes its override if `value` is blank.
    fn set_value(&mut self, key: String, value: String) {
        if let Some(keys_from_file) = &mut self.keys_from_file {
            keys_from_file.remove(&key);
        }
        if value.trim().is_empty() {
            self.settings.remove(&key);
        } else {
            self.settings.insert(key, value);
        }
    }

    /// Closes the dialog, and recovers again if the options have changed.
    fn submit(&self, props: &SettingsProps) {
        let route = &props.view.route;
        let options = RecoveryOptions {
            release: self.release.clone(),
            at: self.startup_time,
            settings: self.settings.clone(),
            file_settings: self.keys_from_file.clone(),
            ..route.asked.clone()
        };
        props.close.emit(());
        if options != route.asked {
            props.view.navigate_to(route.with_options(options));
        }
    }

    /// Renders the page's `--at`.
    fn render_startup_time_row(&self, ctx: &Context<Self>) -> Html {
        const MINUTE_FORMAT: &str = "2026-12-17T23:00";
        let language = ctx.props().view.language;
        let mut value = self.startup_time.map(numbers::time).unwrap_or_default();
        value.truncate(MINUTE_FORMAT.len());
        let onchange = ctx.link().callback(|event: Event| {
            let input: web_sys::HtmlInputElement = event.target_unchecked_into();
            let time = input.value_as_number();
            Msg::SetStartupTime(time.is_finite().then_some(time as i64))
        });
        html! {
            <tr>
                <th scope="row">
                    <label for="startup-at">{ language.text(keys::SETTINGS_STARTUP_TIME) }</label>
                </th>
                <td>
                    <input id="startup-at" type="datetime-local"
                           value={value.replace(' ', "T")} {onchange} />
                </td>
                <td class="quiet">{ language.text(keys::SETTINGS_STARTUP_TIME_DEFAULT) }</td>
            </tr>
        }
    }

    fn render_release_row(&self, ctx: &Context<Self>) -> Html {
        let view = &ctx.props().view;
        let language = view.language;
        html! {
            <tr>
                <th scope="row">
                    <label for="release">{ language.text(keys::SETTINGS_RELEASE) }</label>
                </th>
                <td>
                    <ReleasePicker id="release" loaded={view.loaded.clone()}
                        chosen={self.release.clone()} {language}
                        choose={ctx.link().callback(Msg::SetRelease)} />
                </td>
                <td class="quiet">{ release_source_label(view, self.release.as_deref()) }</td>
            </tr>
        }
    }

    /// Collects what the shown recovery, the configuration file and the user say about a setting.
    fn setting<'s>(&'s self, key: &'s str, view: &'s ViewProps) -> Setting<'s> {
        let simulated = view.loaded.outcome.options.settings.get(key);
        let conf = view.loaded.summary.conf.as_ref();
        Setting {
            key,
            simulated_value: simulated.and_then(Fact::as_text).unwrap_or(""),
            entered_value: self.settings.get(key).map(String::as_str),
            is_in_conf: conf.is_some_and(|conf| conf.settings.contains_key(key)),
        }
    }

    /// Renders a setting's name, the control that overrides it, and the source of its value.
    fn render_setting_row(&self, key: &str, ctx: &Context<Self>) -> Html {
        let view = &ctx.props().view;
        let setting = self.setting(key, view);
        let control = match setting.simulated_value {
            "true" | "false" => setting.render_flag_selector(ctx),
            _ => setting.render_text_input(ctx),
        };
        html! {
            <tr data-setting={key.to_owned()}>
                <th scope="row">
                    <label for={setting.control_id()}><code>{ key.to_owned() }</code></label>
                </th>
                <td>{ control }</td>
                <td class="quiet">{ setting.source_label(view) }</td>
            </tr>
        }
    }
}

/// One broker setting in the dialog.
struct Setting<'s> {
    key: &'s str,
    /// The value that the shown recovery used.
    simulated_value: &'s str,
    /// The value that the user has entered instead.
    entered_value: Option<&'s str>,
    /// True if the broker's configuration file sets the value.
    is_in_conf: bool,
}

impl Setting<'_> {
    fn control_id(&self) -> String {
        format!("set-{}", self.key)
    }

    /// Says where the value comes from.
    fn source_label(&self, view: &ViewProps) -> String {
        let language = view.language;
        if self.entered_value.is_some() {
            return language.text(keys::SETTINGS_FROM_ASKED).to_owned();
        }
        if self.is_in_conf
            && let Some(conf) = &view.loaded.summary.conf
        {
            return language.plain(keys::SETTINGS_FROM_CONF, &facts! { file = &conf.file });
        }
        let source = view.loaded.outcome.options.assumed.get(self.key);
        value_source_label(source, language).to_owned()
    }

    /// Labels the simulated value as a default, unless it comes from the configuration file.
    fn unchanged_label(&self, language: Language) -> String {
        let value = self.simulated_value.to_owned();
        if self.is_in_conf {
            return value;
        }
        language.plain(keys::SETTINGS_VALUE_NONE, &facts! { value = value })
    }

    /// Renders the choice between `true`, `false` and no override.
    fn render_flag_selector(&self, ctx: &Context<SettingsDialog>) -> Html {
        let language = ctx.props().view.language;
        let key = self.key.to_owned();
        let onchange = ctx
            .link()
            .callback(move |event: Event| Msg::SetValue(key.clone(), select_value(&event)));
        let flags = ["true", "false"].map(|value| {
            let selected = self.entered_value == Some(value);
            html! { <option {value} {selected}>{ value }</option> }
        });
        html! {
            <select id={self.control_id()} {onchange}>
                if self.entered_value.is_none() {
                    <option value="" selected=true>{ self.unchanged_label(language) }</option>
                } else {
                    <option value="">{ language.text(keys::SETTINGS_UNSET) }</option>
                }
                { for flags }
            </select>
        }
    }

    fn render_text_input(&self, ctx: &Context<SettingsDialog>) -> Html {
        let key = self.key.to_owned();
        let oninput = ctx
            .link()
            .callback(move |event: InputEvent| Msg::SetValue(key.clone(), input_value(&event)));
        html! {
            <input id={self.control_id()} type="text"
                   value={self.entered_value.unwrap_or("").to_owned()}
                   placeholder={self.simulated_value.to_owned()} spellcheck="false" {oninput} />
        }
    }
}

fn value_source_label(source: Option<&SettingSource>, language: Language) -> &'static str {
    language.text(match source {
        Some(SettingSource::Files) => keys::SETTINGS_FROM_FILES,
        Some(SettingSource::Default) => keys::SETTINGS_FROM_DEFAULT,
        None => keys::SETTINGS_FROM_ASKED,
    })
}

fn release_source_label(view: &ViewProps, release: Option<&str>) -> &'static str {
    view.language.text(if release.is_some() {
        keys::SETTINGS_FROM_ASKED
    } else {
        keys::SETTINGS_RELEASE_WHY
    })
}
