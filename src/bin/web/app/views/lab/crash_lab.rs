//! The crash lab. The user picks a location, applies damage to it, and sees the new recovery next
//! to the original one.
//!
//! The URL holds all the damage that has been applied. The damaged copy is opened like any other
//! store, so every other view shows it too.

use super::write_messages::{WriteMessagesForm, route_with_pinned_release};
use crate::app::query;
use crate::app::views::browse::files::render_file_options;
use crate::app::views::timeline::map::diagram::{LogDiagramOptions, render_log_diagram};
use crate::app::views::timeline::map::magnifier::render_nearby_records_strip;
use crate::app::views::timeline::map::phase_strip::NAME_COLUMN_WIDTH;
use crate::app::views::timeline::messages::RecordsRequest;
use crate::app::views::widgets::width_observer::WidthObserver;
use crate::app::views::{StepRenderContext, ViewProps, send_query, sentence};
use storescope::broker::{LogRecordSpan, RecordKind, RecoveryOptions};
use storescope::contents::InspectedBytes;
use storescope::facts;
use storescope::recovery::lab_action::{PowerLossRisk, SimulatedWriteOrFault};
use storescope::recovery::{Fact, Location};
use storescope::store::StorePath;
use storescope::view_model::browse::file_rows;
use storescope::view_model::common::broker_terms;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::compare::side_by_side::{ComparedValue, RecoveryComparison};
use storescope::view_model::layout::log_bars::short_name;
use storescope::view_model::layout::timeline;
use storescope::view_model::navigation::lab::{self, SuggestedLabAction};
use storescope::view_model::navigation::route::{Navigation, Route, View};
use storescope::view_model::results::plans;
use storescope::view_model::summary::consequence;
use storescope::what_if::WhatIf;
use web_sys::{Element, HtmlElement, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// A user action or a worker reply in the crash lab, the view that applies simulated damage to a
/// copy of the store.
pub enum Msg {
    Width(f64),
    /// The user clicked on the diagram of the log.
    Point(MouseEvent),
    Pointed(i64, Vec<LogRecordSpan>),
    Choose(Location),
    Records(RecordsRequest),
    Inspected(Location, Box<InspectedBytes>),
    AtRisk(Location, PowerLossRisk),
    Baseline(Box<RecoveryComparison>),
    Field(String),
    Value(String),
    With(String),
    Apply(SimulatedWriteOrFault),
}

/// The crash lab: a view in which the user damages a copy of the store and sees how the recovery
/// changes.
pub struct DamageSimulatorView {
    width: f64,
    drawing: NodeRef,
    now: NodeRef,
    measure: Option<WidthObserver>,
    /// The records around the selected location.
    records: Option<RecordsRequest>,
    inspected: Option<Box<InspectedBytes>>,
    /// The unflushed data that a power failure could lose from the selected location onwards. It is
    /// `None` outside the log.
    at_risk: Option<PowerLossRisk>,
    /// The recovery of the undamaged store, for comparison.
    before: Option<Box<RecoveryComparison>>,
    field: Option<String>,
    value: Option<String>,
    swap_with: Option<String>,
}

/// The number of bytes on each side of a location in which records are fetched.
const CONTEXT_BYTES: u64 = 2048;

impl Component for DamageSimulatorView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut lab = Self {
            width: 0.0,
            drawing: NodeRef::default(),
            now: NodeRef::default(),
            measure: None,
            records: None,
            inspected: None,
            at_risk: None,
            before: None,
            field: None,
            value: None,
            swap_with: None,
        };
        lab.load_undamaged_recovery(ctx);
        let last = ctx.props().route.asked.actions.last();
        let is_written = matches!(last, Some(SimulatedWriteOrFault::Live { .. }));
        match selected_location(ctx.props()) {
            Some(_) if !is_written => lab.request_selected_location_details(ctx),
            _ => select_last_record(ctx),
        }
        lab
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(element) = self.drawing.cast::<Element>() {
            self.measure = WidthObserver::observe(element, ctx.link().callback(Msg::Width));
            let is_changed = !ctx.props().loaded.request.has_no_store_edits();
            if is_changed && let Some(now) = self.now.cast::<HtmlElement>() {
                // Applying damage recreates this view and removes the button that had the focus, so
                // move the focus to the new verdict.
                let _ = now.focus();
            }
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        if old.route.place != ctx.props().route.place {
            (self.field, self.value) = (None, None);
            self.request_selected_location_details(ctx);
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let ViewProps { go, .. } = ctx.props();
        match msg {
            Msg::Width(width) => self.width = width,
            Msg::Point(event) => {
                if let Some(offset) = self.offset_at_pointer(ctx, &event) {
                    request_records_around(ctx, offset, move |records| {
                        Msg::Pointed(offset, records)
                    });
                }
                return false;
            }
            Msg::Pointed(offset, records) => {
                let starts_before = |record: &&LogRecordSpan| record.log_offset <= offset;
                if let Some(record) = records.iter().rfind(starts_before) {
                    go.emit(Navigation::Choose(Some(record.place.clone())));
                }
                return false;
            }
            Msg::Choose(place) => {
                go.emit(Navigation::Choose(Some(place)));
                return false;
            }
            Msg::Records(records) => self.records = Some(records),
            Msg::Inspected(of, inspected) if selected_location(ctx.props()) == Some(&of) => {
                self.inspected = Some(inspected)
            }
            Msg::AtRisk(of, at_risk) if selected_location(ctx.props()) == Some(&of) => {
                self.at_risk = Some(at_risk);
            }
            Msg::Inspected(..) | Msg::AtRisk(..) => return false,
            Msg::Baseline(before) => self.before = Some(before),
            Msg::Field(field) => (self.field, self.value) = (Some(field), None),
            Msg::Value(value) => self.value = Some(value),
            Msg::With(file) => self.swap_with = Some(file),
            Msg::Apply(action) => {
                go.emit(Navigation::To(Box::new(
                    route_with_pinned_release(ctx.props()).with_lab_action(action),
                )));
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            <div class="view lab-view" id="lab-view" data-happened={ctx.props().loaded.request.actions.len().to_string()}>
                <div class="lab-main">
                    { self.render_verdict(ctx.props()) }
                    <section class="card lab-map" aria-label={ctx.props().language.text("timeline.label")}>
                        <div ref={self.drawing.clone()}>{ self.render_log_diagram(ctx) }</div>
                    </section>
                    { self.render_damage_buttons(ctx) }
                    { self.render_location_form(ctx) }
                </div>
                { self.render_action_history(ctx) }
            </div>
        }
    }
}

/// Returns the selected location, if its file exists before recovery.
fn selected_location(props: &ViewProps) -> Option<&Location> {
    let place = props.route.place.as_ref()?;
    let mut files = props.loaded.outcome.files.iter();
    let exists = files.any(|file| file.path == place.file && file.before.is_some());
    exists.then_some(place)
}

/// Selects the last record that the broker keeps, as the default location.
fn select_last_record(ctx: &Context<DamageSimulatorView>) {
    let loaded = &ctx.props().loaded;
    let end = timeline::process_offset(&loaded.replay.last).unwrap_or(loaded.layout.to);
    let last = end.saturating_sub(1).max(loaded.layout.from);
    request_records_around(ctx, last, move |records| Msg::Pointed(last, records));
}

fn request_records_around(
    ctx: &Context<DamageSimulatorView>,
    around: i64,
    to_message: impl Fn(Vec<LogRecordSpan>) -> Msg + 'static,
) {
    let bytes = CONTEXT_BYTES;
    send_query(ctx, query::Records { around, bytes }, move |records| {
        records.ok().map(&to_message)
    });
}

impl DamageSimulatorView {
    /// Requests the fields at the selected location, the records around it, and the unflushed data
    /// after it that a power failure could lose.
    fn request_selected_location_details(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        (self.inspected, self.at_risk) = (None, None);
        let Some(chosen) = selected_location(props).cloned() else {
            return;
        };
        let outcome = &props.loaded.outcome;
        let in_log = outcome.map.files.iter().find(|file| {
            let is_log = file.lane == 0;
            is_log && file.path == chosen.file
        });
        if let Some(file) = in_log {
            let at = i64::try_from(chosen.offset).unwrap_or(0);
            let around = file.start.saturating_add(at);
            request_records_around(ctx, around, move |records| {
                let records = Some(Ok(records));
                Msg::Records(RecordsRequest { around, records })
            });
            let of = chosen.clone();
            let place = chosen.clone();
            send_query(ctx, query::AtRisk { place }, move |at_risk| {
                Some(Msg::AtRisk(of.clone(), at_risk.ok()?))
            });
        }
        let of = chosen.clone();
        let query = query::Inspect {
            place: chosen,
            from: None,
            length: 1,
        };
        send_query(ctx, query, move |inspected| {
            Some(Msg::Inspected(of.clone(), Box::new(inspected.ok()?)))
        });
    }

    /// Gets the recovery of the undamaged store, for comparison. The page usually has that result
    /// already. If a link opened the damaged copy directly, a worker simulates the undamaged store.
    fn load_undamaged_recovery(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        let loaded = &props.loaded;
        if loaded.request.has_no_store_edits() {
            return;
        }
        if let Some(plain) = &props.unmodified {
            let before = RecoveryComparison::new(&loaded.outcome, plain.outcome.clone());
            self.before = Some(Box::new(before));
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
            before.ok().map(Msg::Baseline)
        });
    }

    fn offset_at_pointer(&self, ctx: &Context<Self>, event: &MouseEvent) -> Option<i64> {
        let element = self.drawing.cast::<Element>()?;
        let x = f64::from(event.client_x())
            - element.get_bounding_client_rect().left()
            - NAME_COLUMN_WIDTH;
        let loaded = &ctx.props().loaded;
        let scale = loaded
            .diagram
            .scale(&loaded.layout, None, self.width - NAME_COLUMN_WIDTH);
        (x >= 0.0).then(|| scale.offset(x))
    }

    /// Renders the current verdict, and how it differs from that of the undamaged store.
    fn render_verdict(&self, props: &ViewProps) -> Html {
        let ViewProps {
            loaded, language, ..
        } = props;
        let language = *language;
        let headline = consequence(&loaded.outcome, language);
        let before = self.before.as_ref().map(|before| {
            let rows = lab::main_differences(before, language);
            let row = |row: &ComparedValue| html! { <li><span>{ &row.label }</span>{ " " }<s>{ &row.left }</s>{ " → " }<b>{ &row.right }</b></li> };
            html! {
                <>
                <p id="lab-before"><b>{ language.text("lab.as-it-was") }</b>{ " " }{ sentence::render_sentence(&consequence(&before.outcome, language)) }</p>
                if rows.is_empty() { <p class="quiet" id="lab-same">{ language.text("lab.same") }</p> }
                else { <ul id="lab-differs" data-differs={rows.len().to_string()}>{ for rows.iter().map(row) }</ul> }
                </>
            }
        });
        html! {
            <section class="card lab-verdict">
                <p id="lab-now" role="status" tabindex="-1" ref={self.now.clone()}><b>{ language.text("lab.now") }</b>{ " " }{ sentence::render_sentence(&headline) }</p>
                { before.unwrap_or_else(|| html! { <p class="quiet">{ language.text("lab.lead") }</p> }) }
            </section>
        }
    }

    fn render_log_diagram(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let loaded = &props.loaded;
        let shown = StepRenderContext {
            loaded,
            before: &loaded.replay.last,
            now: &loaded.replay.last,
            selected: loaded.step_count(),
            width: self.width,
            language: props.language,
        };
        let marks = lab::damaged_offsets(&loaded.outcome, &props.route.asked.actions);
        let over = |scale: &Scale, (y, _): (f64, f64)| {
            let mark = |offset: &i64| {
                let x = NAME_COLUMN_WIDTH + scale.x(*offset);
                html! { <path class="lab-mark" d={format!("M{:.1} {:.1}l-5 -9h10z", x, y)} /> }
            };
            marks.iter().map(mark).collect::<Html>()
        };
        let options = LogDiagramOptions {
            overlay: &over,
            ..LogDiagramOptions::compact("lab-map")
        };
        html! {
            <>
            <div class="map-area" onclick={ctx.link().callback(Msg::Point)}>{ render_log_diagram(&shown, selected_location(props), &options) }</div>
            { render_nearby_records_strip(&shown, self.records.as_ref(), selected_location(props), &ctx.link().callback(Msg::Choose)) }
            </>
        }
    }

    /// Renders the form for selecting a location by file and offset, which works without a mouse,
    /// and for editing the fields at that location.
    fn render_location_form(&self, ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let language = props.language;
        let files = file_rows::input_paths(&props.loaded.outcome);
        let chosen = selected_location(props);
        let file = chosen.map(|place| place.file.clone());
        let to_file = link.callback(|event: Event| {
            let file = event.target_unchecked_into::<HtmlSelectElement>().value();
            Msg::Choose(Location::before(&StorePath::new(&file), 0, 1))
        });
        let to_byte = file.clone().map(|file| {
            link.batch_callback(move |event: Event| {
                let typed = event.target_unchecked_into::<HtmlInputElement>().value();
                let byte = typed.trim().parse().ok()?;
                Some(Msg::Choose(Location::before(&file, byte, 1)))
            })
        });
        html! {
            <div class="toolbar lab-place">
                <label>{ language.text("lab.file") }
                    <select id="lab-file" onchange={to_file}>
                        { render_file_options(&files, file.as_ref(), shorten_path, language) }
                    </select></label>
                <label>{ language.text("lab.bytes") }
                    <input id="lab-byte" class="short" inputmode="numeric" value={chosen.map(|place| place.offset.to_string())} onchange={to_byte} /></label>
                { self.render_field_editor(ctx) }
                { self.render_file_swap_form(&files, ctx) }
            </div>
        }
    }

    /// Renders the controls that set a field of the selected record to another value.
    fn render_field_editor(&self, ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let language = props.language;
        let fields = self
            .inspected
            .as_ref()
            .map(|inspected| lab::editable_fields(&inspected.fields));
        let fields = fields.unwrap_or_default();
        let named = |name: &String| fields.iter().find(|(field, _)| field == name);
        let Some(((field, was), place)) = self
            .field
            .as_ref()
            .and_then(named)
            .or(fields.first())
            .zip(selected_location(props))
        else {
            return html! {};
        };
        let value = self.value.clone().unwrap_or_else(|| was.clone());
        let set = SimulatedWriteOrFault::Set {
            file: place.file.clone(),
            at: place.offset,
            field: field.clone(),
            value: value.clone(),
        };
        html! {
            <>
            <label>{ language.text("lab.field") }
                <select id="lab-field" onchange={link.callback(|event: Event| Msg::Field(event.target_unchecked_into::<HtmlSelectElement>().value()))}>
                    { for fields.iter().map(|(name, _)| html! { <option value={name.clone()} selected={name == field}>{ name }</option> }) }
                </select></label>
            <input id="lab-value" class="short" aria-label={language.text("lab.value")} {value}
                oninput={link.callback(|event: InputEvent| Msg::Value(event.target_unchecked_into::<HtmlInputElement>().value()))} />
            <button class="small" id="lab-set" onclick={link.callback(move |_: MouseEvent| Msg::Apply(set.clone()))}>{ language.text("lab.set") }</button>
            </>
        }
    }

    /// Renders the controls that swap the selected file with another one in its folder.
    fn render_file_swap_form(&self, files: &[&StorePath], ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let Some(file) = selected_location(props).map(|place| place.file.clone()) else {
            return html! {};
        };
        let others: Vec<&str> = file_rows::files_listed_in_menu(files, Some(&file))
            .iter()
            .filter(|other| other.parent() == file.parent() && ***other != file)
            .map(|other| other.as_str())
            .collect();
        let chosen = self.swap_with.as_deref();
        let chosen = chosen.filter(|with| others.contains(with));
        let Some(with) = chosen.or(others.first().copied()) else {
            return html! {};
        };
        let swap = SimulatedWriteOrFault::Swap {
            file,
            with: StorePath::new(with),
        };
        html! {
            <span class="row">
            <button class="small" id="lab-swap" onclick={link.callback(move |_: MouseEvent| Msg::Apply(swap.clone()))}>{ props.language.text("lab.swap") }</button>
            <select id="lab-with" aria-label={props.language.text("lab.swap")}
                onchange={link.callback(|event: Event| Msg::With(event.target_unchecked_into::<HtmlSelectElement>().value()))}>
                { for others.iter().map(|other| html! {
                    <option value={(*other).to_owned()} selected={*other == with}>{ short_name(StorePath::new(other).name()) }</option>
                }) }
            </select>
            </span>
        }
    }

    /// Renders a button for each kind of damage that applies to the selected location.
    fn render_damage_buttons(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let Some(place) = selected_location(props) else {
            return html! { <p class="quiet say">{ language.text("lab.choose") }</p> };
        };
        let fields = self.inspected.as_ref().map(|inspected| &inspected.fields);
        let damage = lab::lab_actions_at_location(&props.loaded.outcome, place, fields);
        let power = self
            .at_risk
            .map(|at_risk| lab::power_loss_actions(place, at_risk));
        let records = self.records.as_ref();
        let records = records.and_then(|fetched| fetched.records.as_ref()?.as_ref().ok());
        let records = records.map_or(&[][..], Vec::as_slice);
        let is_message =
            |record: &LogRecordSpan| record.place == *place && record.kind == RecordKind::Message;
        let is_message = records.iter().any(is_message);
        html! {
            <section class="lab-do">
                <h2 id="lab-at">{ sentence::render_sentence(&lab::describe_location(place, records, language)) }</h2>
                <div class="lab-offers">{ for damage.into_iter().map(|offer| render_damage_button(offer, ctx)) }</div>
                if let Some(power) = power {
                    if power.is_empty() {
                        if is_message { <p class="quiet" id="lab-forced">{ language.text("lab.forced") }</p> }
                    } else {
                        <h2>{ language.text("lab.power") }</h2>
                        <div class="lab-offers">{ for power.into_iter().map(|offer| render_damage_button(offer, ctx)) }</div>
                    }
                }
            </section>
        }
    }

    /// Renders the list of applied actions, with buttons to remove, undo and redo them.
    fn render_action_history(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let ViewProps {
            route,
            go,
            language,
            ..
        } = props;
        let language = *language;
        let to = |route: Route| {
            let go = go.clone();
            Callback::from(move |_: MouseEvent| go.emit(Navigation::To(Box::new(route.clone()))))
        };
        let route_button = |id: &'static str, key: &'static str, there: Option<Route>| {
            html! { <button class="small" {id} disabled={there.is_none()} onclick={there.map(to)}>{ language.text(key) }</button> }
        };
        let one = |(number, action): (usize, &SimulatedWriteOrFault)| {
            let label = language.text("lab.take-out");
            html! {
                <li data-action={number.to_string()}>
                    <span>{ sentence::render_sentence(&lab::describe_lab_action(&props.loaded.outcome, action, language)) }</span>
                    <button class="small" title={label} aria-label={label} onclick={to(route.without_lab_action(number))}>{ "×" }</button>
                </li>
            }
        };
        let actions = &route.asked.actions;
        // A lesson or a repair plan may have edited the copy before this view opened. Show all
        // those edits as the first list entry.
        let edits = &route.asked.edits;
        let changed = (!edits.is_empty()).then(|| {
            let facts = facts! { files = plans::changed_files(edits).join(", ") };
            let label = language.text("lab.take-out");
            let without = Route {
                place: route.place.clone(),
                ..route.with_options(RecoveryOptions {
                    edits: Vec::new(),
                    ..route.asked.clone()
                })
            };
            html! {
                <li data-action="before">
                    <span>{ sentence::render_sentence(&language.sentence("lab.changed-before", &facts)) }</span>
                    <button class="small" title={label} aria-label={label} onclick={to(without)}>{ "×" }</button>
                </li>
            }
        });
        html! {
            <aside class="lab-side" aria-labelledby="lab-happened">
                <h2 id="lab-happened">{ language.text("lab.happened") }</h2>
                if actions.is_empty() && changed.is_none() { <p class="quiet">{ language.text("lab.nothing-yet") }</p> }
                <ol id="lab-actions">{ for changed }{ for actions.iter().enumerate().map(one) }</ol>
                <div class="row">{ route_button("lab-undo", "lab.undo", route.undone()) }{ route_button("lab-redo", "lab.redo", route.redone()) }</div>
                { for lab::toggle_shutdown_marker_action(&props.loaded.outcome).map(|offer| render_damage_button(offer, ctx)) }
                <WriteMessagesForm ..props.clone() />
                { route_button("lab-steps", "lab.see-steps", Some(Route { place: None, ..route.in_view(View::Recovery) })) }
            </aside>
        }
    }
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
