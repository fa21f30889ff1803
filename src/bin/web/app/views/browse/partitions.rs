//! The Partitions view lists every Kafka partition with its verdict, worst first. For the selected
//! partition it draws the segments on an offset axis and lists the recovery steps.

use super::files::render_step_link;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::legend::fill_for_tone;
use crate::app::views::widgets::virtual_table::{
    self, RowMove, ScrollState, TableColumn, VirtualTable, render_virtual_table,
};
use crate::app::views::{ViewProps, sentence};
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_language::{keys, numbers};
use storescope_model::facts;
use storescope_model::result::outcome::BeforeAfter;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};
use storescope_model::{Location, Step};
use storescope_view::browse::partitions::{self, PartitionDrawing, PartitionFilter};
use storescope_view::common::steps;
use storescope_view::navigation::route::{Navigation, View};
use yew::prelude::*;

/// The maximum number of steps listed for a partition.
const MAX_STEPS: usize = 200;
/// The width of the segment drawing in SVG units.
const DRAWING_WIDTH: f64 = 360.0;

/// The CSS class and the heading's text key of each column.
const COLUMNS: [(&str, &str); 7] = [
    ("c-name", keys::PARTITIONS_NAME),
    ("c-verdict", keys::PARTITIONS_VERDICT),
    ("c-number", keys::PARTITIONS_CUT),
    ("c-number", keys::PARTITIONS_LOG_END),
    ("c-number", keys::PARTITIONS_HIGH_WATERMARK),
    ("c-number", keys::PARTITIONS_RECOVERY_POINT),
    ("c-number", keys::PARTITIONS_LOG_START),
];

/// A user action in the Partitions view.
pub enum Msg {
    Scrolled(ScrollState),
    MoveSelection(RowMove),
    Select(String),
    ToggleVerdict(PartitionVerdict),
    FilterTyped(String),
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

    /// Applies a message. Only scrolling needs a render here, because the other messages change
    /// the route, which causes one.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                return true;
            }
            Msg::MoveSelection(row_move) => self.move_selection(row_move, props),
            Msg::Select(name) => select_partition(props, &name),
            Msg::ToggleVerdict(verdict) => {
                let mut filter = current_filter(props);
                filter.toggle(verdict);
                set_filter(props, &filter);
            }
            Msg::FilterTyped(text) => {
                let mut filter = current_filter(props);
                filter.words = PartitionFilter::parse(&text).words;
                set_filter(props, &filter);
            }
        }
        false
    }

    /// Renders the filtered table of partitions next to the details of the selected one.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let rows = filtered_partitions(props);
        let detail = match selected_partition(props) {
            Some(partition) => render_partition_detail(partition, props),
            None => html! { <p class="quiet say">{ language.text(keys::PARTITIONS_CHOOSE) }</p> },
        };
        html! {
            <>
                <div class="view two-panes partitions-view" id="partitions-view">
                    <section class="pane" aria-label={language.text(keys::PARTITIONS_HEAD)}>
                        { render_toolbar(rows.len(), ctx) }
                        { self.render_table(ctx, &rows) }
                    </section>
                    <aside class="pane detail" aria-label={language.text(keys::PARTITIONS_DETAIL)}>
                        { detail }
                    </aside>
                </div>
            </>
        }
    }
}

impl PartitionsView {
    fn scroll_to_selected(&self, props: &ViewProps) {
        let rows = filtered_partitions(props);
        if let Some(at) = selected_partition(props).and_then(|selected| row_index(&rows, selected))
        {
            virtual_table::scroll_to_row(&self.node, at, rows.len() as u64);
        }
    }

    /// Selects another row for a key press, and scrolls to it.
    fn move_selection(&self, row_move: RowMove, props: &ViewProps) {
        let rows = filtered_partitions(props);
        let row_count = rows.len() as u64;
        let current = selected_partition(props).and_then(|selected| row_index(&rows, selected));
        if let Some(target) = row_move.target_row(current, row_count)
            && let Some(partition) = rows.get(target as usize)
        {
            select_partition(props, &partition.name);
            virtual_table::scroll_to_row(&self.node, target, row_count);
        }
    }

    /// Renders the part of `rows` that is scrolled into view.
    fn render_table(&self, ctx: &Context<Self>, rows: &[&PartitionFate]) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let language = props.language;
        let selected_name = selected_partition(props).map(|partition| &partition.name);
        let visible = self.scroll.visible_rows(rows.len() as u64);
        let rendered_rows = rows
            .iter()
            .skip(visible.first as usize)
            .take(visible.count as usize)
            .map(|partition| render_row(partition, selected_name == Some(&partition.name), ctx));
        let columns = COLUMNS.map(|(class, key)| TableColumn::new(class, language.text(key)));
        let table = VirtualTable {
            id: "partitions",
            label: language.text(keys::PARTITIONS_HEAD),
            columns: columns.into(),
            row_count: rows.len() as u64,
            visible,
            node: &self.node,
            on_scroll: link.callback(Msg::Scrolled),
            on_move: link.callback(Msg::MoveSelection),
        };
        render_virtual_table(&table, rendered_rows.collect())
    }
}

/// Renders the search field, a toggle for each verdict, and the number of matching partitions.
fn render_toolbar(match_count: usize, ctx: &Context<PartitionsView>) -> Html {
    let props = ctx.props();
    let link = ctx.link();
    let language = props.language;
    let filter = current_filter(props);
    let oninput = link.callback(|event: InputEvent| Msg::FilterTyped(input_value(&event)));
    let counts = partitions::counts_by_verdict(&props.loaded.outcome.partitions);
    let chips = counts.into_iter().map(|(verdict, count)| {
        let is_pressed = Some(filter.verdicts.contains(&verdict));
        let onclick = link.callback(move |_| Msg::ToggleVerdict(verdict));
        render_verdict_chip(props, verdict, count, is_pressed, onclick)
    });
    html! {
        <div class="toolbar">
            <input id="partitions-filter" type="search" value={filter.words.join(" ")} {oninput}
                   placeholder={language.text(keys::PARTITIONS_FILTER)}
                   aria-label={language.text(keys::PARTITIONS_FILTER)} />
            { for chips }
            <span class="quiet" id="partitions-count" data-rows={match_count.to_string()}>
                { language.plain(keys::PARTITIONS_COUNT, &facts! { n = match_count }) }
            </span>
        </div>
    }
}

/// Renders a partition's verdict, its truncated bytes, and how recovery moves its key offsets.
fn render_row(partition: &PartitionFate, is_selected: bool, ctx: &Context<PartitionsView>) -> Html {
    let name = partition.name.clone();
    let onclick = ctx.link().callback(move |_| Msg::Select(name.clone()));
    let class = classes!(
        is_selected.then_some("on"),
        format!("verdict-{}", partition.verdict.as_str())
    );
    let tone = partitions::tone(partition.verdict).id();
    let verdict = partitions::verdict_label(partition.verdict, ctx.props().language);
    let truncated = match partition.cut_bytes() {
        0 => String::new(),
        bytes => numbers::bytes(long_of(bytes)),
    };
    html! {
        <tr {class} data-partition={partition.name.clone()} aria-selected={is_selected.to_string()}
            {onclick}>
            <td class="mono" title={partition.name.clone()}>{ &partition.name }</td>
            <td class={format!("tone-{tone}")}>{ verdict }</td>
            <td class="c-number">{ truncated }</td>
            <td class="c-number">{ format_before_after(partition.log_end) }</td>
            <td class="c-number">{ format_before_after(partition.high_watermark) }</td>
            <td class="c-number">{ format_before_after(partition.recovery_point) }</td>
            <td class="c-number">{ format_before_after(partition.log_start) }</td>
        </tr>
    }
}

fn current_filter(props: &ViewProps) -> PartitionFilter {
    PartitionFilter::parse(props.route.filter(View::Partitions))
}

fn set_filter(props: &ViewProps, filter: &PartitionFilter) {
    props
        .on_navigate
        .emit(Navigation::Filter(View::Partitions, filter.to_string()));
}

fn select_partition(props: &ViewProps, name: &str) {
    let location = Location::whole(&StorePath::new(name), 0);
    props.select(location);
}

/// Returns the partitions that match the filter.
fn filtered_partitions(props: &ViewProps) -> Vec<&PartitionFate> {
    let filter = current_filter(props);
    let all = props.loaded.outcome.partitions.iter();
    all.filter(|partition| filter.matches(partition)).collect()
}

fn row_index(rows: &[&PartitionFate], selected: &PartitionFate) -> Option<u64> {
    let at = rows.iter().position(|row| row.name == selected.name)?;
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

/// Renders the detail pane: the partition's verdict, its segments, its key offsets and its steps.
fn render_partition_detail(partition: &PartitionFate, props: &ViewProps) -> Html {
    let language = props.language;
    let drawing = partitions::drawing(&props.loaded.outcome, partition, DRAWING_WIDTH);
    let show_on_map = props.navigate_on_click(props.route.at_partition(partition.name.clone()));
    html! {
        <div class="file-detail" id="partition-detail" data-partition={partition.name.clone()}>
            <h2 class="mono">{ &partition.name }</h2>
            <p>
                <b class={format!("tone-{}", partitions::tone(partition.verdict).id())}>
                    { partitions::verdict_label(partition.verdict, language) }
                </b>
                { language.text(keys::VERDICT_COLON) }
                { sentence::render_sentence(&partitions::sentence(partition, language)) }
            </p>
            { render_segments(&drawing) }
            <dl class="facts">
                { for drawing.ticks.iter().map(|tick| html! {
                    <>
                        <dt><code>{ tick.name }</code></dt>
                        <dd class="mono" data-mark={tick.name}>
                            { format_before_after(tick.moved) }
                        </dd>
                    </>
                }) }
                <dt>{ language.text(keys::PARTITIONS_SEGMENTS) }</dt>
                <dd class="mono">{ format_before_after(partition.segments) }</dd>
            </dl>
            <p>
                <button id="partition-on-map" class="small" onclick={show_on_map}>
                    { language.text(keys::PARTITIONS_ON_MAP) }
                </button>
            </p>
            <h3>{ language.text(keys::PARTITIONS_STEPS) }</h3>
            { render_partition_steps(partition, props) }
        </div>
    }
}

/// Draws the segments on the offset axis, with a tick for each of the partition's key offsets.
fn render_segments(drawing: &PartitionDrawing) -> Html {
    let view_box = format!("0 0 {DRAWING_WIDTH} 34");
    let titles: Vec<&str> = drawing.bars.iter().map(|bar| bar.title.as_str()).collect();
    let ticks = drawing.ticks.iter().filter_map(|tick| {
        let path = format!("M{:.1} 3v28", tick.x?);
        let title = format!("{} {}", tick.name, format_before_after(tick.moved));
        Some(html! { <path class="tick" d={path}><title>{ title }</title></path> })
    });
    html! {
        <svg class="partition-axis" viewBox={view_box} width="100%" role="group"
             aria-label={titles.join("; ")}>
            { for drawing.bars.iter().map(|bar| html! {
                <rect class={format!("bar bar-{}", bar.tone.id())} fill={fill_for_tone(bar.tone)}
                      x={bar.x.to_string()} y="8" width={bar.width.to_string()} height="18">
                    <title>{ &bar.title }</title>
                </rect>
            }) }
            { for drawing.bars.iter().map(|bar| html! {
                <path class="edge" d={format!("M{:.1} 8v18", bar.x)} />
            }) }
            { for ticks }
        </svg>
    }
}

/// Lists the first recovery steps of a partition, each as a link to the timeline.
fn render_partition_steps(partition: &PartitionFate, props: &ViewProps) -> Html {
    let language = props.language;
    let trace = &props.loaded.outcome.trace;
    let partition_steps: Vec<&Step> = match partition.steps {
        Some((first, last)) => (first..=last)
            .filter_map(|number| steps::step(trace, number))
            .collect(),
        None => Vec::new(),
    };
    let links = partition_steps
        .iter()
        .take(MAX_STEPS)
        .map(|step| render_step_link(step, props));
    let hidden_count = partition_steps.len().saturating_sub(MAX_STEPS);
    html! {
        <>
            if partition_steps.is_empty() {
                <p class="quiet">{ language.text(keys::PARTITIONS_NO_STEPS) }</p>
            } else {
                <ol class="touching">{ for links }</ol>
            }
            if hidden_count > 0 {
                <p class="quiet">
                    { language.plain(keys::PARTITIONS_MORE_STEPS, &facts! { n = hidden_count }) }
                </p>
            }
        </>
    }
}

/// Renders a chip with the number of partitions that have a verdict.
fn render_verdict_chip(
    props: &ViewProps,
    verdict: PartitionVerdict,
    count: usize,
    pressed: Option<bool>,
    onclick: Callback<MouseEvent>,
) -> Html {
    let class = classes!("chip", format!("chip-{}", partitions::tone(verdict).id()));
    let shown = numbers::grouped(i64::try_from(count).unwrap_or(i64::MAX));
    html! {
        <button {class} data-verdict={verdict.as_str()} data-count={count.to_string()}
                aria-pressed={pressed.map(|on| on.to_string())} {onclick}>
            <b>{ shown }</b>{ " " }{ partitions::verdict_label(verdict, props.language) }
        </button>
    }
}
