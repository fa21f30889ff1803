//! Summarizes the recovery of a Kafka directory: the number of partitions with each verdict, and
//! the worst partitions.

use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::language::{keys, numbers};
use storescope::recovery::result::partition::{PartitionFate, PartitionVerdict};
use storescope::view_model::browse::partitions::{self, PartitionFilter};
use storescope::view_model::common::scale;
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::navigation::route::{Navigation, Route, View};
use yew::prelude::*;

/// The number of partitions listed. The Partitions view has them all.
const MAX_PARTITIONS: usize = 5;

/// Renders the number of partitions with each verdict and links to the worst ones, or nothing if
/// there are fewer than two partitions.
pub fn render_partition_summary(props: &ViewProps) -> Html {
    let language = props.language;
    let all_partitions = &props.loaded.outcome.partitions;
    if all_partitions.len() < 2 {
        return html! {};
    }
    let counts = partitions::counts_by_verdict(all_partitions);
    let chips = counts.into_iter().map(|(verdict, count)| {
        let filter = PartitionFilter {
            verdicts: [verdict].into(),
            ..PartitionFilter::default()
        };
        // These chips are links, not toggles.
        let is_pressed = None;
        render_verdict_chip(
            props,
            verdict,
            count,
            is_pressed,
            open_list_on_click(&filter, props),
        )
    });
    // The partitions and the verdicts are both ordered worst first.
    let worst = all_partitions
        .iter()
        .filter(|partition| partition.verdict <= PartitionVerdict::Rebuilt)
        .take(MAX_PARTITIONS);
    let total = language.plain(keys::PARTITIONS_COUNT, &facts! { n = all_partitions.len() });
    html! {
        <section class="card roll-up" id="roll-up" aria-label={language.text(keys::PARTITIONS_HEAD)}>
            <div class="chips">
                <button class="plain" id="all-partitions"
                        onclick={open_list_on_click(&PartitionFilter::default(), props)}>
                    <b>{ total }</b>
                </button>
                { for chips }
            </div>
            <ol class="worst">
                { for worst.map(|partition| render_partition_link(partition, props)) }
            </ol>
        </section>
    }
}

/// Returns a click handler that opens the Partitions view with a filter.
fn open_list_on_click(filter: &PartitionFilter, props: &ViewProps) -> Callback<MouseEvent> {
    let route = props
        .route
        .in_filtered(View::Partitions, filter.to_string());
    props.navigate_on_click(route)
}

/// Renders a partition's verdict as a button that opens its deciding step.
fn render_partition_link(partition: &PartitionFate, props: &ViewProps) -> Html {
    let language = props.language;
    let onclick = {
        let props = props.clone();
        let partition = partition.clone();
        move |_| {
            let route = partition_route(&props, &partition);
            props.on_navigate.emit(Navigation::To(Box::new(route)));
        }
    };
    html! {
        <li>
            <button class="plain" data-partition={partition.name.clone()} {onclick}>
                <code>{ &partition.name }</code>
                <b class={format!("tone-{}", partitions::tone(partition.verdict).id())}>
                    { partitions::verdict_label(partition.verdict, language) }
                </b>
                <span>
                    { sentence::render_sentence(&partitions::sentence(partition, language)) }
                </span>
            </button>
        </li>
    }
}

/// Renders a chip with the number of partitions that have a verdict.
pub fn render_verdict_chip(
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

/// Returns the route to the step that decides a partition's verdict, with the diagram zoomed to its
/// segments and its row pinned on top.
pub fn partition_route(props: &ViewProps, partition: &PartitionFate) -> Route {
    let ViewProps { loaded, route, .. } = props;
    let step = partitions::deciding_step(&loaded.outcome, partition);
    let to = step.map_or_else(|| route.in_view(View::Recovery), |step| route.at_step(step));
    let full_range = (loaded.layout.from, loaded.layout.to);
    let range = partitions::partition_range_on_byte_axis(&loaded.outcome, partition);
    let pinned = QueueRowFilter {
        pins: vec![partition.name.clone()],
        ..QueueRowFilter::default()
    };
    to.navigate(Navigation::Zoom(
        range.and_then(|range| scale::window_around(full_range, range)),
    ))
    .navigate(Navigation::Filter(View::Recovery, pinned.to_string()))
}
