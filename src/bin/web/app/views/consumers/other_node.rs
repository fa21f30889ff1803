//! Compares the open store with a second node, given as its files or as the output of
//! `storescope offsets --json`. The comparison shows what is lost if only one of the two nodes is
//! kept.

use crate::app::query;
use crate::app::state::PtrEqRc;
use crate::app::views::compare::second_store::SecondStoreComparison;
use crate::app::views::sentence;
use crate::app::views::widgets::list_notes::render_hidden_count;
use std::rc::Rc;
use storescope_language::{Language, keys, numbers};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::node_pair::{GroupPair, NodePairComparison, QueuePair};
use storescope_model::contents::rows::Explanation;
use storescope_view::compare::nodes;
use storescope_view::navigation::route::StoreSource;
use yew::prelude::*;

/// The text keys of the two nodes' names, the open node first.
const NODE_NAME_KEYS: [&str; 2] = [keys::NODES_THIS, keys::NODES_OTHER];

/// The maximum number of rows in a table. `storescope offsets` with both stores prints them all.
const MAX_ROWS: usize = 200;

/// The open store's consumer offsets, recovery options and source.
#[derive(Clone, PartialEq, Properties)]
pub struct NodeComparisonProps {
    pub ours: PtrEqRc<ConsumerOffsets>,
    pub options: RecoveryOptions,
    pub shown: StoreSource,
    pub language: Language,
}

/// Lets the user provide a second node, and shows the comparison.
#[component]
pub fn NodeComparison(props: &NodeComparisonProps) -> Html {
    let NodeComparisonProps {
        ours,
        options,
        shown,
        language,
    } = props.clone();
    let query = move |_| query::CompareNode {
        ours: Box::new(ConsumerOffsets::clone(&ours)),
        options: options.clone(),
    };
    let show = move |reply: Rc<Result<Box<NodePairComparison>, Explanation>>| match &*reply {
        Ok(pair) => Ok(render_node_pair(pair, language)),
        Err(error) => Err(nodes::explain_why_not_comparable(error, language)),
    };
    html! {
        <SecondStoreComparison<query::CompareNode> id="other-node"
            instruction_key={keys::NODES_DROP} {language}
            {shown} {query} {show} />
    }
}

/// Renders what each node has that the other lacks, with tables of the consumer offsets and queue
/// ends on both nodes.
fn render_node_pair(pair: &NodePairComparison, language: Language) -> Html {
    let node_names = NODE_NAME_KEYS.map(|key| language.text(key));
    let sentences = nodes::sentences(pair, node_names, language);
    let group_columns = [keys::POSITIONS_GROUP, keys::POSITIONS_QUEUE];
    let queue_columns = [keys::POSITIONS_QUEUE];
    let group_rows = pair.groups.iter().map(render_group_row);
    let queue_rows = pair.queues.iter().map(render_queue_row);
    html! {
        <div id="two-nodes" data-lost={format!("{} {}", pair.left.lost, pair.right.lost)}>
            <ul class="say">
                { for sentences.iter().map(|text| html! {
                    <li>{ sentence::render_sentence(text) }</li>
                }) }
            </ul>
            if !pair.groups.is_empty() {
                { render_node_table(keys::NODES_POSITIONS, &group_columns, group_rows, language) }
            }
            if !pair.queues.is_empty() {
                { render_node_table(keys::NODES_ENDS, &queue_columns, queue_rows, language) }
            }
        </div>
    }
}

/// Renders a table with the given leading columns, followed by one column for each node. A note
/// counts the rows after the first [`MAX_ROWS`].
fn render_node_table(
    caption_key: &'static str,
    column_keys: &[&'static str],
    rows: impl ExactSizeIterator<Item = Html>,
    language: Language,
) -> Html {
    let leading_headings = column_keys
        .iter()
        .map(|key| html! { <th scope="col">{ language.text(key) }</th> });
    let node_headings = NODE_NAME_KEYS
        .map(|key| html! { <th scope="col" class="number">{ language.text(key) }</th> });
    let hidden_count = rows.len().saturating_sub(MAX_ROWS);
    html! {
        <>
            <table class="list">
                <caption class="say">{ language.text(caption_key) }</caption>
                <thead><tr>{ for leading_headings }{ for node_headings }</tr></thead>
                <tbody>{ for rows.take(MAX_ROWS) }</tbody>
            </table>
            { render_hidden_count(keys::POSITIONS_MORE, hidden_count, language) }
        </>
    }
}

fn render_group_row(group: &GroupPair) -> Html {
    html! {
        <tr>
            <th scope="row"><code>{ &group.group }</code></th>
            <td><code>{ format!("{}/{}", group.topic, group.queue_id) }</code></td>
            <td class="number">{ format_optional_offset(group.left) }</td>
            <td class="number">{ format_optional_offset(group.right) }</td>
        </tr>
    }
}

/// Formats an offset, or a dash if it is unknown.
fn format_optional_offset(offset: Option<i64>) -> String {
    offset.map_or_else(|| "–".to_owned(), numbers::offset)
}

fn render_queue_row(queue: &QueuePair) -> Html {
    html! {
        <tr>
            <th scope="row"><code>{ format!("{}/{}", queue.topic, queue.queue_id) }</code></th>
            <td class="number">{ numbers::offset(queue.left.max_offset) }</td>
            <td class="number">{ numbers::offset(queue.right.max_offset) }</td>
        </tr>
    }
}
