//! The Partitions view lists every Kafka partition with its verdict, worst first. For the selected
//! partition it draws the segments on an offset axis and lists the recovery steps.

use crate::app::views::timeline::partition_summary;
use crate::app::views::widgets::legend::fill_for_tone;
use crate::app::views::widgets::virtual_table::{
    self, RowMove as GridStep, ScrollState, VirtualTable, render_virtual_table,
};
use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::language::numbers;
use storescope::recovery::result::outcome::BeforeAfter;
use storescope::recovery::result::partition::{PartitionFate, PartitionVerdict};
use storescope::recovery::{Location, Step};
use storescope::store::StorePath;
use storescope::view_model::browse::partitions::{self, PartitionDrawing, PartitionFilter};
use storescope::view_model::common::steps;
use storescope::view_model::navigation::route::{Navigation, View};
use yew::prelude::*;

/// The maximum number of steps listed for a partition.
const MAX_STEPS: usize = 200;
/// The width of the segment drawing in SVG units.
const DRAWING_WIDTH: f64 = 360.0;

/// A user action in the Partitions view.
pub enum Msg {
    Scrolled(ScrollState),
    Step(GridStep),
    Choose(String),
    Toggle(PartitionVerdict),
    Words(String),
}

/// The component of the Partitions view.
pub struct PartitionsView {
    node: NodeRef,
    scroll: ScrollState,
}

impl Component for PartitionsView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(_: &Context<Self>) -> Self {
        Self {
            node: NodeRef::default(),
            scroll: ScrollState::default(),
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if let Some(now) = self.scroll.current_if_resized(&self.node) {
            ctx.link().send_message(Msg::Scrolled(now));
        }
        if first {
            self.scroll_to_selected(ctx.props());
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                return true;
            }
            Msg::Step(step) => {
                let rows = filtered_partitions(props);
                let at = selected_partition(props).and_then(|chosen| row_index(&rows, chosen));
                let next = step.target_row(at, rows.len() as u64);
                if let Some(row) = next.and_then(|next| rows.get(next as usize)) {
                    select_partition(props, &row.name);
                    virtual_table::scroll_to_row(&self.node, next.unwrap_or(0), rows.len() as u64);
                }
            }
            Msg::Choose(name) => select_partition(props, &name),
            Msg::Toggle(verdict) => {
                let mut choice = current_filter(props);
                choice.toggle(verdict);
                set_filter(props, &choice);
            }
            Msg::Words(line) => {
                let words = PartitionFilter::parse(&line);
                set_filter(
                    props,
                    &PartitionFilter {
                        words: words.words,
                        ..current_filter(props)
                    },
                );
            }
        }
        false
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let language = props.language;
        let rows = filtered_partitions(props);
        let choice = current_filter(props);
        let oninput = link.callback(|event: InputEvent| {
            let input: web_sys::HtmlInputElement = event.target_unchecked_into();
            Msg::Words(input.value())
        });
        html! {
            <>
            <div class="view two-panes partitions-view" id="partitions-view">
                <section class="pane" aria-label={language.text("partitions.head")}>
                    <div class="toolbar">
                        <input id="partitions-filter" type="search" value={choice.words.join(" ")} {oninput}
                            placeholder={language.text("partitions.filter")} aria-label={language.text("partitions.filter")} />
                        { for partitions::counts_by_verdict(&props.loaded.outcome.partitions).into_iter().map(|(verdict, count)| {
                            let on = choice.verdicts.contains(&verdict);
                            partition_summary::render_verdict_chip(props, verdict, count, Some(on), link.callback(move |_| Msg::Toggle(verdict)))
                        }) }
                        <span class="quiet" id="partitions-count" data-rows={rows.len().to_string()}>
                            { language.plain("partitions.count", &facts! { n = rows.len() }) }</span>
                    </div>
                    { self.render_table(ctx, &rows) }
                </section>
                <aside class="pane detail" aria-label={language.text("partitions.detail")}>
                    { match selected_partition(props) {
                        Some(partition) => render_partition_detail(partition, props),
                        None => html! { <p class="quiet say">{ language.text("partitions.choose") }</p> },
                    } }
                </aside>
            </div>
            </>
        }
    }
}

impl PartitionsView {
    fn scroll_to_selected(&self, props: &ViewProps) {
        let rows = filtered_partitions(props);
        if let Some(at) = selected_partition(props).and_then(|chosen| row_index(&rows, chosen)) {
            virtual_table::scroll_to_row(&self.node, at, rows.len() as u64);
        }
    }

    fn render_table(&self, ctx: &Context<Self>, rows: &[&PartitionFate]) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let language = props.language;
        let chosen = selected_partition(props).map(|partition| &partition.name);
        let slice = self.scroll.visible_rows(rows.len() as u64);
        let column = |class, key: &'static str| (class, language.text(key).to_owned());
        let one = |partition: &&PartitionFate| {
            let name = partition.name.clone();
            let on = chosen == Some(&name);
            let tone = partitions::tone(partition.verdict).id();
            let cut = match partition.cut_bytes() {
                0 => String::new(),
                bytes => numbers::bytes(i64::try_from(bytes).unwrap_or(i64::MAX)),
            };
            html! {
                <tr class={classes!(on.then_some("on"), format!("verdict-{}", partition.verdict.as_str()))} data-partition={name.clone()}
                    aria-selected={on.to_string()} onclick={link.callback(move |_| Msg::Choose(name.clone()))}>
                    <td class="mono" title={partition.name.clone()}>{ &partition.name }</td>
                    <td class={format!("tone-{tone}")}>{ partitions::verdict_label(partition.verdict, language) }</td>
                    <td class="c-number">{ cut }</td>
                    <td class="c-number">{ format_before_after(partition.log_end) }</td>
                    <td class="c-number">{ format_before_after(partition.high_watermark) }</td>
                    <td class="c-number">{ format_before_after(partition.recovery_point) }</td>
                    <td class="c-number">{ format_before_after(partition.log_start) }</td>
                </tr>
            }
        };
        let first = usize::try_from(slice.first).unwrap_or(usize::MAX);
        let count = usize::try_from(slice.count).unwrap_or(usize::MAX);
        render_virtual_table(
            &VirtualTable {
                id: "partitions",
                label: language.text("partitions.head"),
                columns: vec![
                    column("c-name", "partitions.name"),
                    column("c-verdict", "partitions.verdict"),
                    column("c-number", "partitions.cut"),
                    column("c-number", "partitions.log-end"),
                    column("c-number", "partitions.high-watermark"),
                    column("c-number", "partitions.recovery-point"),
                    column("c-number", "partitions.log-start"),
                ],
                widths: Vec::new(),
                total: rows.len() as u64,
                slice,
                node: &self.node,
                scrolled: link.callback(Msg::Scrolled),
                stepped: link.callback(Msg::Step),
            },
            rows.iter().skip(first).take(count).map(one).collect(),
        )
    }
}

fn current_filter(props: &ViewProps) -> PartitionFilter {
    PartitionFilter::parse(props.route.filter(View::Partitions))
}

fn set_filter(props: &ViewProps, choice: &PartitionFilter) {
    props
        .go
        .emit(Navigation::Filter(View::Partitions, choice.to_string()));
}

fn select_partition(props: &ViewProps, name: &str) {
    let place = Location::whole(&StorePath::new(name), 0);
    props.go.emit(Navigation::Choose(Some(place)));
}

/// Returns the partitions that match the filter.
fn filtered_partitions(props: &ViewProps) -> Vec<&PartitionFate> {
    let choice = current_filter(props);
    let all = props.loaded.outcome.partitions.iter();
    all.filter(|partition| choice.matches(partition)).collect()
}

fn row_index(rows: &[&PartitionFate], chosen: &PartitionFate) -> Option<u64> {
    let at = rows.iter().position(|row| row.name == chosen.name)?;
    Some(at as u64)
}

/// Returns the partition whose folder is, or contains, the selected location.
fn selected_partition(props: &ViewProps) -> Option<&PartitionFate> {
    let file = &props.route.place.as_ref()?.file;
    let mut all = props.loaded.outcome.partitions.iter();
    all.find(|partition| {
        partition.name == file.as_str() || partition.name == file.parent().as_str()
    })
}

/// Formats an offset as `4096`, or as `4096 → 4000` if recovery changes it.
fn format_before_after(moved: BeforeAfter) -> String {
    match (moved.before, moved.after) {
        (Some(before), Some(after)) if before != after => {
            format!("{} → {}", numbers::offset(before), numbers::offset(after))
        }
        (_, Some(at)) | (Some(at), None) => numbers::offset(at),
        (None, None) => "–".to_owned(),
    }
}

fn render_partition_detail(partition: &PartitionFate, props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        go,
        ..
    } = props;
    let language = *language;
    let drawing = partitions::drawing(&loaded.outcome, partition, DRAWING_WIDTH);
    let to = partition_summary::partition_route(props, partition);
    let go = go.clone();
    html! {
        <div class="file-detail" id="partition-detail" data-partition={partition.name.clone()}>
            <h2 class="mono">{ &partition.name }</h2>
            <p><b class={format!("tone-{}", partitions::tone(partition.verdict).id())}>{ partitions::verdict_label(partition.verdict, language) }</b>
                { language.text("verdict.colon") }{ sentence::render_sentence(&partitions::sentence(partition, language)) }</p>
            { render_segments(&drawing) }
            <dl class="facts">
                { for drawing.ticks.iter().map(|tick| html! {
                    <><dt><code>{ tick.name }</code></dt><dd class="mono" data-mark={tick.name}>{ format_before_after(tick.moved) }</dd></>
                }) }
                <dt>{ language.text("partitions.segments") }</dt><dd class="mono">{ format_before_after(partition.segments) }</dd>
            </dl>
            <p><button id="partition-on-map" class="small" onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>{ language.text("partitions.on-map") }</button></p>
            <h3>{ language.text("partitions.steps") }</h3>
            { render_partition_steps(partition, props) }
        </div>
    }
}

/// Draws the segments on the offset axis, with a tick for each of the partition's key offsets.
fn render_segments(drawing: &PartitionDrawing) -> Html {
    let view = format!("0 0 {DRAWING_WIDTH} 34");
    let titles: Vec<&str> = drawing.bars.iter().map(|bar| bar.title.as_str()).collect();
    html! {
        <svg class="partition-axis" viewBox={view} width="100%" role="group" aria-label={titles.join("; ")}>
            { for drawing.bars.iter().map(|bar| html! {
                <rect class={format!("bar bar-{}", bar.tone.id())} fill={fill_for_tone(bar.tone)} x={bar.x.to_string()} y="8" width={bar.width.to_string()} height="18">
                    <title>{ &bar.title }</title>
                </rect>
            }) }
            { for drawing.bars.iter().map(|bar| html! {
                <path class="edge" d={format!("M{:.1} 8v18", bar.x)} />
            }) }
            { for drawing.ticks.iter().filter_map(|tick| Some((tick, tick.x?))).map(|(tick, x)| html! {
                <path class="tick" d={format!("M{x:.1} 3v28")}><title>{ format!("{} {}", tick.name, format_before_after(tick.moved)) }</title></path>
            }) }
        </svg>
    }
}

fn render_partition_steps(partition: &PartitionFate, props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = props;
    let trace = &loaded.outcome.trace;
    let (first, last) = partition.steps.unwrap_or((1, 0));
    let own: Vec<&Step> = (first..=last)
        .filter_map(|number| steps::step(trace, number))
        .collect();
    let more = own.len().saturating_sub(MAX_STEPS);
    let one = |step: &Step| {
        let to = route.at_step(step.number);
        let go = go.clone();
        let tone = steps::tone(&loaded.outcome, step).id();
        html! {
            <li class={format!("step-{tone}")}>
                <button class="plain" data-step={step.number.to_string()} onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>
                    <span class="no">{ step.number }</span>
                    <span class="says">{ sentence::render_sentence(&steps::sentence(step, *language)) }<code class="rule">{ &*step.rule }</code></span>
                </button>
            </li>
        }
    };
    html! {
        <>
        if own.is_empty() { <p class="quiet">{ language.text("partitions.no-steps") }</p> }
        else { <ol class="touching">{ for own.iter().take(MAX_STEPS).map(|step| one(step)) }</ol> }
        if more > 0 { <p class="quiet">{ language.plain("partitions.more-steps", &facts! { n = more }) }</p> }
        </>
    }
}
