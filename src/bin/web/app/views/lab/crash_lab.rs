//! The crash lab. The user picks a location, applies damage to it, and sees the new recovery next
//! to the original one.
//!
//! The URL holds all the damage that has been applied. The damaged copy is opened like any other
//! store, so every other view shows it too.

use super::write_messages::{WriteMessagesForm, route_with_pinned_release};
use crate::app::query;
use crate::app::views::browse::files::render_file_options;
use crate::app::views::widgets::byte_fields::byte_location;
use crate::app::views::widgets::form::{input_value, select_value};
use crate::app::views::widgets::tracks::{TrackEvent, TracksView};
use crate::app::views::{ViewProps, send_query, sentence};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::{LogRecordSpan, RecordKind, RecoveryOptions};
use storescope_model::contents::InspectedBytes;
use storescope_model::facts;
use storescope_model::lab_action::{PowerLossRisk, SimulatedWriteOrFault};
use storescope_model::what_if::WhatIf;
use storescope_model::{Fact, Location};
use storescope_view::browse::file_rows;
use storescope_view::capsule::describe_read_error;
use storescope_view::common::broker_terms;
use storescope_view::compare::side_by_side::{ComparedValue, RecoveryComparison};
use storescope_view::layout::log_bars::short_name;
use storescope_view::layout::timeline;
use storescope_view::navigation::lab::{self, SuggestedLabAction};
use storescope_view::navigation::route::{Route, View};
use storescope_view::results::plans;
use storescope_view::summary::consequence;
use web_sys::HtmlElement;
use yew::prelude::*;

/// A user action or a worker reply in the crash lab, the view that applies simulated damage to a
/// copy of the store.
pub enum Msg {
    SelectRecordAt(i64, Vec<LogRecordSpan>),
    Select(Location),
    RecordsLoaded(Location, Vec<LogRecordSpan>),
    Inspected(Location, Box<InspectedBytes>),
    RiskLoaded(Location, PowerLossRisk),
    BaselineLoaded(Box<RecoveryComparison>),
    BaselineFailed(String),
    ReadFailed(ReadError),
    SelectField(String),
    ValueTyped(String),
    SelectSwapPartner(String),
    Apply(SimulatedWriteOrFault),
}

/// The crash lab: a view in which the user damages a copy of the store and sees how the recovery
/// changes.
#[derive(Default)]
pub struct DamageSimulatorView {
    verdict_node: NodeRef,

    /// The records around the selected location.
    records: Vec<LogRecordSpan>,
    inspected: Option<Box<InspectedBytes>>,
    /// The unflushed data that a power failure could lose from the selected location onwards. It is
    /// `None` outside the log.
    power_loss_risk: Option<PowerLossRisk>,
    /// The recovery of the undamaged store, for comparison.
    baseline: Option<Box<RecoveryComparison>>,
    baseline_error: Option<String>,
    /// The latest read that failed since the location was selected.
    read_error: Option<ReadError>,
    selected_field: Option<String>,
    typed_value: Option<String>,
    swap_partner: Option<StorePath>,
}

/// The number of bytes on each side of a location in which records are fetched.
const CONTEXT_BYTES: u64 = 2048;

/// The index of the log among the lanes of the store's map.
const LOG_LANE: usize = 0;

impl Component for DamageSimulatorView {
    type Message = Msg;
    type Properties = ViewProps;

    /// Requests the recovery of the undamaged store and the details of the selected location.
    /// Without a selection, it selects the log's last record.
    fn create(ctx: &Context<Self>) -> Self {
        let mut lab = Self::default();
        lab.load_undamaged_recovery(ctx);
        if selected_location(ctx.props()).is_none() {
            select_last_record(ctx);
        } else {
            lab.request_selected_location_details(ctx);
        }
        lab
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first {
            let is_changed = !ctx.props().loaded.options.has_no_store_edits();
            if is_changed && let Some(now) = self.verdict_node.cast::<HtmlElement>() {
                // Applying damage recreates this view and removes the button that had the focus, so
                // move the focus to the new verdict.
                let _ = now.focus();
            }
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        if old.route.place != ctx.props().route.place {
            self.selected_field = None;
            self.typed_value = None;
            self.request_selected_location_details(ctx);
        }
        true
    }

    /// Applies a message, and returns true if the view must be rendered again. The records, bytes
    /// and power loss risk of a location that is no longer selected are ignored.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::SelectRecordAt(offset, records) => {
                let starts_at_or_before = |record: &&LogRecordSpan| record.log_offset <= offset;
                if let Some(record) = records.iter().rfind(starts_at_or_before) {
                    props.select(record.place.clone());
                }
                return false;
            }
            Msg::Select(location) => {
                props.select(location);
                return false;
            }
            Msg::RecordsLoaded(location, _)
            | Msg::Inspected(location, _)
            | Msg::RiskLoaded(location, _)
                if selected_location(props) != Some(&location) =>
            {
                return false;
            }
            Msg::RecordsLoaded(_, records) => self.records = records,
            Msg::Inspected(_, inspected) => self.inspected = Some(inspected),
            Msg::RiskLoaded(_, risk) => self.power_loss_risk = Some(risk),
            Msg::BaselineLoaded(comparison) => self.baseline = Some(comparison),
            Msg::BaselineFailed(error) => self.baseline_error = Some(error),
            Msg::ReadFailed(error) => self.read_error = Some(error),
            Msg::SelectField(field) => {
                self.selected_field = Some(field);
                self.typed_value = None;
            }
            Msg::ValueTyped(value) => self.typed_value = Some(value),
            Msg::SelectSwapPartner(file) => self.swap_partner = Some(StorePath::new(&file)),
            Msg::Apply(action) => {
                props.navigate_to(route_with_pinned_release(props).with_lab_action(action));
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let on_event = ctx.link().batch_callback(|event| match event {
            TrackEvent::Choose(place) => place.map(Msg::Select),
            _ => None,
        });
        html! {
            <div class="view lab-view" id="lab-view"
                 data-happened={ctx.props().loaded.options.actions.len().to_string()}>
                <div class="lab-main">
                    { self.render_verdict(ctx.props()) }
                    { self.render_errors(ctx.props().language) }
                    <section class="card lab-map"
                             aria-label={ctx.props().language.text(keys::TIMELINE_LABEL)}>
                        <TracksView id="lab-map" loaded={props.loaded.clone()}
                            language={props.language} queries={props.queries.clone()}
                            chosen={selected_location(props).cloned()} {on_event} />
                    </section>
                    { self.render_damage_buttons(ctx) }
                    <details>
                        <summary id="lab-advanced">{ props.language.text(keys::LAB_ADVANCED) }</summary>
                        { self.render_location_form(ctx) }
                    </details>
                </div>
                { render_side_pane(ctx) }
            </div>
        }
    }
}

/// Returns the selected location, if its file exists before recovery.
fn selected_location(props: &ViewProps) -> Option<&Location> {
    let location = props.route.place.as_ref()?;
    let mut files = props.loaded.outcome.files.iter();
    let exists = files.any(|file| file.path == location.file && file.before.is_some());
    exists.then_some(location)
}

/// Selects the last record that the broker keeps, as the default location.
fn select_last_record(ctx: &Context<DamageSimulatorView>) {
    let loaded = &ctx.props().loaded;
    let end = timeline::process_offset(&loaded.replay.last).unwrap_or(loaded.layout.to);
    let last = end.saturating_sub(1).max(loaded.layout.from);
    request_records_around(ctx, last, move |records| Msg::SelectRecordAt(last, records));
}

fn request_records_around(
    ctx: &Context<DamageSimulatorView>,
    around: i64,
    to_message: impl Fn(Vec<LogRecordSpan>) -> Msg + 'static,
) {
    let bytes = CONTEXT_BYTES;
    send_query(ctx, query::Records { around, bytes }, move |records| {
        records.map_or_else(Msg::ReadFailed, &to_message)
    });
}

/// Returns the log offset of a location, or `None` if it is not in a log file.
fn log_offset_of(location: &Location, props: &ViewProps) -> Option<i64> {
    let mut files = props.loaded.outcome.map.files.iter();
    let log_file = files.find(|file| file.lane == LOG_LANE && file.path == location.file)?;
    let offset_in_file = i64::try_from(location.offset).unwrap_or(0);
    Some(log_file.start.saturating_add(offset_in_file))
}

fn request_power_loss_risk(ctx: &Context<DamageSimulatorView>, location: Location) {
    let query = query::AtRisk {
        location: location.clone(),
    };
    send_query(ctx, query, move |risk| match risk {
        Ok(risk) => Msg::RiskLoaded(location.clone(), risk),
        Err(error) => Msg::ReadFailed(error),
    });
}

/// Requests the fields of the record at a location. The lab shows no hex dump, so a page of one
/// byte is enough.
fn request_fields(ctx: &Context<DamageSimulatorView>, location: Location) {
    let query = query::Inspect {
        location: location.clone(),
        from: None,
        length: 1,
    };
    send_query(ctx, query, move |inspected| match inspected {
        Ok(inspected) => Msg::Inspected(location.clone(), Box::new(inspected)),
        Err(error) => Msg::ReadFailed(error),
    });
}

impl DamageSimulatorView {
    /// Requests the fields at the selected location, the records around it, and the unflushed data
    /// after it that a power failure could lose.
    fn request_selected_location_details(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        self.inspected = None;
        self.power_loss_risk = None;
        self.read_error = None;
        let Some(selected) = selected_location(props).cloned() else {
            return;
        };
        if let Some(around) = log_offset_of(&selected, props) {
            let location = selected.clone();
            request_records_around(ctx, around, move |records| {
                Msg::RecordsLoaded(location.clone(), records)
            });
            request_power_loss_risk(ctx, selected.clone());
        }
        request_fields(ctx, selected);
    }

    /// Gets the recovery of the undamaged store, for comparison. The page usually has that result
    /// already. If a link opened the damaged copy directly, a worker simulates the undamaged store.
    fn load_undamaged_recovery(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        let loaded = &props.loaded;
        if loaded.options.has_no_store_edits() {
            return;
        }
        if let Some(plain) = &props.unmodified {
            let before = RecoveryComparison::new(&loaded.outcome, plain.outcome.clone());
            self.baseline = Some(Box::new(before));
            return;
        }
        let what_if = WhatIf {
            asked: RecoveryOptions {
                edits: Vec::new(),
                actions: Vec::new(),
                ..props.options_with_pinned_release()
            },
            edits: Vec::new(),
        };
        send_query(ctx, query::CompareWhatIf { what_if }, |before| {
            before.map_or_else(Msg::BaselineFailed, Msg::BaselineLoaded)
        });
    }

    fn render_errors(&self, language: Language) -> Html {
        let read_error = self.read_error.as_ref();
        let read_error = read_error.map(|error| describe_read_error(error, language));
        let errors = self.baseline_error.clone().into_iter().chain(read_error);
        errors
            .map(|error| html! { <p class="problem-inline" role="alert">{ error }</p> })
            .collect()
    }

    /// Renders the current verdict, and how it differs from that of the undamaged store.
    fn render_verdict(&self, props: &ViewProps) -> Html {
        let language = props.language;
        let headline = consequence(&props.loaded.outcome, language);
        html! {
            <section class="card lab-verdict">
                <p id="lab-now" role="status" tabindex="-1" ref={self.verdict_node.clone()}>
                    <b>{ language.text(keys::LAB_NOW) }</b>{ " " }
                    { sentence::render_sentence(&headline) }
                </p>
                if let Some(baseline) = &self.baseline {
                    { render_baseline(baseline, language) }
                } else {
                    <p class="quiet">{ language.text(keys::LAB_LEAD) }</p>
                }
            </section>
        }
    }

    /// Renders the form for selecting a location by file and offset, which works without a mouse,
    /// and for editing the fields at that location.
    fn render_location_form(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let language = props.language;
        let files = file_rows::input_paths(&props.loaded.outcome);
        let selected = selected_location(props);
        let file = selected.map(|location| location.file.clone());
        let on_file_change = link.callback(|event: Event| {
            let file = StorePath::new(&select_value(&event));
            Msg::Select(byte_location(&file, 0))
        });
        let on_offset_change = file.clone().map(|file| {
            link.batch_callback(move |event: Event| {
                let offset = input_value(&event).trim().parse().ok()?;
                Some(Msg::Select(byte_location(&file, offset)))
            })
        });
        html! {
            <div class="toolbar lab-place">
                <label>
                    { language.text(keys::LAB_FILE) }
                    <select id="lab-file" onchange={on_file_change}>
                        { render_file_options(&files, file.as_ref(), shorten_path, language) }
                    </select>
                </label>
                <label>
                    { language.text(keys::LAB_BYTES) }
                    <input id="lab-byte" class="short" inputmode="numeric"
                           value={selected.map(|location| location.offset.to_string())}
                           onchange={on_offset_change} />
                </label>
                { self.render_field_editor(ctx) }
                { self.render_file_swap_form(&files, ctx) }
            </div>
        }
    }

    /// Renders the controls that set a field of the selected record to another value.
    fn render_field_editor(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let language = props.language;
        let (Some(inspected), Some(location)) = (&self.inspected, selected_location(props)) else {
            return html! {};
        };
        let fields = lab::editable_fields(&inspected.fields);
        let chosen_field = fields
            .iter()
            .find(|(name, _)| self.selected_field.as_ref() == Some(name));
        let Some((field, stored_value)) = chosen_field.or(fields.first()) else {
            return html! {};
        };
        let value = self
            .typed_value
            .clone()
            .unwrap_or_else(|| stored_value.clone());
        let action = SimulatedWriteOrFault::Set {
            file: location.file.clone(),
            at: location.offset,
            field: field.clone(),
            value: value.clone(),
        };
        let onchange = link.callback(|event: Event| Msg::SelectField(select_value(&event)));
        let oninput = link.callback(|event: InputEvent| Msg::ValueTyped(input_value(&event)));
        html! {
            <>
                <label>
                    { language.text(keys::LAB_FIELD) }
                    <select id="lab-field" {onchange}>
                        { for fields.iter().map(|(name, _)| html! {
                            <option value={name.clone()} selected={name == field}>{ name }</option>
                        }) }
                    </select>
                </label>
                <input id="lab-value" class="short" aria-label={language.text(keys::LAB_VALUE)} {value}
                       {oninput} />
                <button class="small" id="lab-set"
                        onclick={link.callback(move |_: MouseEvent| Msg::Apply(action.clone()))}>
                    { language.text(keys::LAB_SET) }
                </button>
            </>
        }
    }

    /// Renders the controls that swap the selected file with another one in its folder.
    fn render_file_swap_form(&self, files: &[&StorePath], ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let Some(file) = selected_location(props).map(|location| location.file.clone()) else {
            return html! {};
        };
        let siblings = sibling_paths(files, &file);
        let chosen = self
            .swap_partner
            .as_ref()
            .filter(|path| siblings.contains(path));
        let Some(partner) = chosen.or(siblings.first().copied()) else {
            return html! {};
        };
        let action = SimulatedWriteOrFault::Swap {
            file,
            with: partner.clone(),
        };
        let onchange = link.callback(|event: Event| Msg::SelectSwapPartner(select_value(&event)));
        html! {
            <span class="row">
                <button class="small" id="lab-swap"
                        onclick={link.callback(move |_: MouseEvent| Msg::Apply(action.clone()))}>
                    { props.language.text(keys::LAB_SWAP) }
                </button>
                <select id="lab-with" aria-label={props.language.text(keys::LAB_SWAP)} {onchange}>
                    { for siblings.iter().map(|other| html! {
                        <option value={other.as_str().to_owned()} selected={*other == partner}>
                            { short_name(other.name()) }
                        </option>
                    }) }
                </select>
            </span>
        }
    }

    /// Renders a button for each kind of damage that applies to the selected location.
    fn render_damage_buttons(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let Some(location) = selected_location(props) else {
            return html! { <p class="quiet say">{ language.text(keys::LAB_CHOOSE) }</p> };
        };
        let fields = self.inspected.as_ref().map(|inspected| &inspected.fields);
        // The fields decide which byte a button changes.
        if fields.is_none() && self.read_error.is_none() {
            return html! {};
        }
        let damage_actions = lab::lab_actions_at_location(&props.loaded.outcome, location, fields);
        let heading = lab::describe_location(location, &self.records, language);
        html! {
            <section class="lab-do">
                <h2 id="lab-at">{ sentence::render_sentence(&heading) }</h2>
                { render_damage_button_row(damage_actions, ctx) }
                { self.render_power_loss_buttons(location, ctx) }
            </section>
        }
    }

    /// Renders the power failures that can be simulated at a location in the log. For a message
    /// that no power failure can lose, it says so instead.
    fn render_power_loss_buttons(&self, location: &Location, ctx: &Context<Self>) -> Html {
        let Some(risk) = self.power_loss_risk else {
            return html! {};
        };
        let language = ctx.props().language;
        let actions = lab::power_loss_actions(location, risk);
        let is_message = self
            .records
            .iter()
            .any(|record| record.place == *location && record.kind == RecordKind::Message);
        html! {
            if !actions.is_empty() {
                <h2>{ language.text(keys::LAB_POWER) }</h2>
                { render_damage_button_row(actions, ctx) }
            } else if is_message {
                <p class="quiet" id="lab-forced">{ language.text(keys::LAB_FORCED) }</p>
            }
        }
    }
}

/// Renders the side pane: the applied actions with buttons to remove, undo and redo them, the
/// actions that need no selected location, and a link to the timeline.
fn render_side_pane(ctx: &Context<DamageSimulatorView>) -> Html {
    let props = ctx.props();
    let route = &props.route;
    let language = props.language;
    let outcome = &props.loaded.outcome;
    let shutdown_toggle = lab::toggle_shutdown_marker_action(outcome);
    let timeline_route = Route {
        place: None,
        ..route.in_view(View::Recovery)
    };
    html! {
        <aside class="lab-side" aria-labelledby="lab-happened">
            <h2 id="lab-happened">{ language.text(keys::LAB_HAPPENED) }</h2>
            { render_applied_actions(props) }
            <div class="row">
                { render_route_button("lab-undo", keys::LAB_UNDO, route.undone(), props) }
                { render_route_button("lab-redo", keys::LAB_REDO, route.redone(), props) }
            </div>
            { for shutdown_toggle.map(|action| render_damage_button(action, ctx)) }
            <WriteMessagesForm ..props.clone() />
            { render_route_button("lab-steps", keys::LAB_SEE_STEPS, Some(timeline_route), props) }
        </aside>
    }
}

/// Renders a button that navigates to `target`. It is disabled if there is no target.
fn render_route_button(
    id: &'static str,
    label_key: &'static str,
    target: Option<Route>,
    props: &ViewProps,
) -> Html {
    let disabled = target.is_none();
    let onclick = target.map(|target| props.navigate_on_click(target));
    html! {
        <button class="small" {id} {disabled} {onclick}>{ props.language.text(label_key) }</button>
    }
}

/// Returns the other files of the drop-down list that are in the folder of `file`.
fn sibling_paths<'f>(files: &[&'f StorePath], file: &StorePath) -> Vec<&'f StorePath> {
    file_rows::files_listed_in_menu(files, Some(file))
        .iter()
        .copied()
        .filter(|&other| other.parent() == file.parent() && other != file)
        .collect()
}

/// Renders the verdict of the undamaged store, and the main values that the damage has changed.
fn render_baseline(baseline: &RecoveryComparison, language: Language) -> Html {
    let differences = lab::main_differences(baseline, language);
    let item = |value: &ComparedValue| {
        html! {
            <li>
                <span>{ &value.label }</span>{ " " }<s>{ &value.left }</s>{ " → " }
                <b>{ &value.right }</b>
            </li>
        }
    };
    html! {
        <>
            <p id="lab-before">
                <b>{ language.text(keys::LAB_AS_IT_WAS) }</b>{ " " }
                { sentence::render_sentence(&consequence(&baseline.outcome, language)) }
            </p>
            if differences.is_empty() {
                <p class="quiet" id="lab-same">{ language.text(keys::LAB_SAME) }</p>
            } else {
                <ul id="lab-differs" data-differs={differences.len().to_string()}>
                    { for differences.iter().map(item) }
                </ul>
            }
        </>
    }
}

/// Lists the edits and actions that have been applied to the store, or says that there are none.
fn render_applied_actions(props: &ViewProps) -> Html {
    let route = &props.route;
    let language = props.language;
    let outcome = &props.loaded.outcome;
    let earlier_edits = render_earlier_edits(props);
    let actions = &route.asked.actions;
    let entries = actions.iter().enumerate().map(|(index, action)| {
        let description = if props.loaded.summary.ineffective_actions.contains(&index) {
            lab::describe_ineffective_action(action, language)
        } else {
            lab::describe_lab_action(outcome, action, language)
        };
        render_history_entry(
            index.to_string(),
            &description,
            route.without_lab_action(index),
            props,
        )
    });
    html! {
        <>
            if actions.is_empty() && earlier_edits.is_none() {
                <p class="quiet">{ language.text(keys::LAB_NOTHING_YET) }</p>
            }
            <ol id="lab-actions">{ for earlier_edits }{ for entries }</ol>
        </>
    }
}

/// Renders an entry of the action history, with a button that navigates to the route without it.
fn render_history_entry(
    id: String,
    description: &Sentence,
    route_without_entry: Route,
    props: &ViewProps,
) -> Html {
    let label = props.language.text(keys::LAB_TAKE_OUT);
    let onclick = props.navigate_on_click(route_without_entry);
    html! {
        <li data-action={id}>
            <span>{ sentence::render_sentence(description) }</span>
            <button class="small" title={label} aria-label={label} {onclick}>{ "×" }</button>
        </li>
    }
}

/// Renders one history entry for all the edits that a lesson or a repair plan made to the copy
/// before this view opened. Returns `None` if there are none.
fn render_earlier_edits(props: &ViewProps) -> Option<Html> {
    let route = &props.route;
    if route.asked.edits.is_empty() {
        return None;
    }
    let facts = facts! { files = plans::changed_files(&route.asked.edits).join(", ") };
    let description = props.language.sentence(keys::LAB_CHANGED_BEFORE, &facts);
    let options = RecoveryOptions {
        edits: Vec::new(),
        ..route.asked.clone()
    };
    let unedited = Route {
        place: route.place.clone(),
        ..route.with_options(options)
    };
    Some(render_history_entry(
        "before".to_owned(),
        &description,
        unedited,
        props,
    ))
}

/// Shortens a path to the form `commitlog/…000016384`, because log file names differ only in their
/// last digits.
fn shorten_path(path: &StorePath) -> String {
    match path.parent().as_str() {
        "" => path.as_str().to_owned(),
        folder => format!("{folder}/{}", short_name(path.name())),
    }
}

fn render_damage_button(offer: SuggestedLabAction, ctx: &Context<DamageSimulatorView>) -> Html {
    let language = ctx.props().language;
    let SuggestedLabAction { id, action } = offer;
    let path = action.file().map_or("", StorePath::as_str);
    let facts = facts! { path = Fact::path(path) };
    let label = language.sentence(&format!("lab.do.{id}"), &facts);
    let why = format!("lab.do.{id}.why");
    let why = language.find(&broker_terms::broker_specific_text_key(
        &ctx.props().loaded.outcome,
        &why,
        language,
    ));
    let onclick = ctx
        .link()
        .callback(move |_: MouseEvent| Msg::Apply(action.clone()));
    html! {
        <button class="lab-offer" data-do={id} {onclick}>
            <b>{ sentence::render_sentence(&label) }</b>
            if let Some(why) = why { <span>{ why }</span> }
        </button>
    }
}

fn render_damage_button_row(
    actions: Vec<SuggestedLabAction>,
    ctx: &Context<DamageSimulatorView>,
) -> Html {
    let buttons = actions
        .into_iter()
        .map(|action| render_damage_button(action, ctx));
    html! { <div class="lab-offers">{ for buttons }</div> }
}
