//! Describes the comparison of two replicas: what is lost if either one takes over, and which one
//! should.

use crate::results::consumer_offsets;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::node_pair::{
    FailoverResult, NodePairComparison, SlaveTruncationAction,
};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

/// The suffix for the name of a store that `storescope open` serves. The suffix distinguishes a
/// served store from a local folder of the same name.
pub const SERVED_STORE_SUFFIX: &str = " (storescope open)";

/// The display names of the node that would take over, and of the other one.
#[derive(Clone, Copy)]
struct NodeNames<'n> {
    leader: &'n str,
    follower: &'n str,
}

/// Describes the cost of continuing with each node, and then gives the advice. `names` are the
/// display names of the two nodes.
pub fn sentences(pair: &NodePairComparison, names: [&str; 2], language: Language) -> Vec<Sentence> {
    let candidates = takeover_candidates(pair, names);
    let followers = candidates.iter().filter_map(|candidate| {
        describe_cost_of_following(candidate.node.follower?, candidate.names, language)
    });
    if pair.is_same() {
        let same = language.sentence(keys::NODES_SAME, &facts! {});
        return [same].into_iter().chain(followers).collect();
    }
    let mut output: Vec<_> = candidates
        .iter()
        .map(|candidate| describe_takeover_cost(candidate.node, candidate.names, language))
        .collect();
    output.extend(followers);
    if pair.forked() > 0 {
        output.push(language.sentence(keys::NODES_FORKED, &facts! { queues = pair.forked() }));
    }
    output.extend(advise_takeover(pair, &candidates, language));
    output
}

/// Explains why two nodes cannot be compared.
pub fn explain_why_not_comparable(why: &Explanation, language: Language) -> String {
    language.plain(&format!("nodes.{}", why.id), &why.facts)
}

/// Returns the comparison as lines for a terminal, followed by every queue and consumer group that
/// differs.
pub fn lines(pair: &NodePairComparison, names: [&str; 2], language: Language) -> Vec<String> {
    let output = sentences(pair, names, language);
    let output = output.iter().map(Sentence::to_string);
    let queues = pair.queues.iter().map(|queue| {
        let name = format!("{}/{}", queue.topic, queue.queue_id);
        let (left, right) = (queue.left.max_offset, queue.right.max_offset);
        format!("{name:<57} maxOffset={left} | {right}")
    });
    let groups = pair.groups.iter().map(|group| {
        let name = format!("{}/{}", group.topic, group.queue_id);
        let (left, right) = (
            consumer_offsets::format_offset(group.left),
            consumer_offsets::format_offset(group.right),
        );
        format!(
            "{:<24} {name:<32} consumerOffset={left} | {right}",
            group.group
        )
    });
    output.chain(queues).chain(groups).collect()
}

fn node_name_facts(names: NodeNames<'_>) -> Facts {
    facts! { this = Fact::text(names.leader), other = Fact::text(names.follower) }
}

fn describe_takeover_cost(
    survivor: &FailoverResult,
    names: NodeNames<'_>,
    language: Language,
) -> Sentence {
    let mut facts = node_name_facts(names);
    facts.extend(facts! {
        messages = survivor.lost, groups = survivor.groups_back, again = survivor.again, without = survivor.groups_without,
    });
    let say = |key| language.sentence(key, &facts);
    let mut sentence = say(match survivor.lost {
        _ if survivor.is_file && survivor.loses_offsets() => keys::NODES_WITH_FILE,
        _ if survivor.is_file => keys::NODES_FILE_IS_NEWER,
        0 => keys::NODES_LOSES_NOTHING,
        _ => keys::NODES_LOSES,
    });
    if survivor.groups_back > 0 {
        sentence = sentence.then(say(keys::NODES_GOES_BACK));
    }
    if survivor.groups_without > 0 {
        sentence = sentence.then(say(keys::NODES_WITHOUT));
    }
    sentence
}

/// Describes what the follower loses from its log by following the leader, or why it cannot follow.
/// A node without epochs gets a warning that the logs are not compared. Only
/// [`SlaveTruncationAction::KeepsAll`] gives `None`.
fn describe_cost_of_following(
    action: SlaveTruncationAction,
    names: NodeNames<'_>,
    language: Language,
) -> Option<Sentence> {
    let mut facts = node_name_facts(names);
    let key = match action {
        SlaveTruncationAction::KeepsAll => return None,
        SlaveTruncationAction::Cuts { offset, bytes } => {
            facts.extend(facts! { offset = offset, bytes = bytes });
            keys::NODES_FOLLOWER_CUTS
        }
        SlaveTruncationAction::CutsAtOnce {
            offset,
            bytes,
            kept_to,
        } => {
            facts.extend(facts! { offset = offset, bytes = bytes, to = kept_to });
            keys::NODES_FOLLOWER_CUTS_AT_ONCE
        }
        SlaveTruncationAction::Never => keys::NODES_FOLLOWER_NEVER,
        SlaveTruncationAction::Unasked => keys::NODES_FOLLOWER_UNASKED,
    };
    Some(language.sentence(key, &facts))
}

/// A node that could take over from the other one.
struct TakeoverCandidate<'p> {
    node: &'p FailoverResult,
    other: &'p FailoverResult,
    names: NodeNames<'p>,
}

/// Returns the left and then the right node as a candidate.
fn takeover_candidates<'p>(
    pair: &'p NodePairComparison,
    [left, right]: [&'p str; 2],
) -> [TakeoverCandidate<'p>; 2] {
    [
        TakeoverCandidate {
            node: &pair.left,
            other: &pair.right,
            names: NodeNames {
                leader: left,
                follower: right,
            },
        },
        TakeoverCandidate {
            node: &pair.right,
            other: &pair.left,
            names: NodeNames {
                leader: right,
                follower: left,
            },
        },
    ]
}

/// Says which of two nodes should take over, and what to do about its consumer offsets. If each has
/// messages that the other lacks, it says that instead. Returns `None` if neither qualifies.
fn advise_takeover(
    pair: &NodePairComparison,
    candidates: &[TakeoverCandidate<'_>; 2],
    language: Language,
) -> Option<Sentence> {
    let both_lose_messages = pair.left.lost > 0 && pair.right.lost > 0;
    if pair.forked() > 0 || both_lose_messages {
        let [left, _] = candidates;
        return Some(language.sentence(keys::NODES_BOTH_WRITTEN, &node_name_facts(left.names)));
    }
    // A node of which only the consumer offset file was given has no log to continue with.
    let lossless: Vec<_> = candidates
        .iter()
        .filter(|candidate| !candidate.node.is_file && candidate.node.lost == 0)
        .collect();
    if let Some(complete) = lossless.iter().find(|candidate| candidate.node.has_all()) {
        return Some(language.sentence(keys::NODES_TAKE, &node_name_facts(complete.names)));
    }
    // Prefer a node that can get all consumer offsets from the other node.
    let chosen = lossless
        .iter()
        .find(|candidate| !candidate.other.loses_offsets())
        .or(lossless.first())?;
    Some(advise_on_lagging_offsets(chosen, language))
}

/// Advises a takeover by a node whose consumer offsets lag. It should use the other node's offset
/// file if that loses nothing, and otherwise the offsets must be reset.
fn advise_on_lagging_offsets(candidate: &TakeoverCandidate<'_>, language: Language) -> Sentence {
    let mut facts = node_name_facts(candidate.names);
    match &candidate.other.positions_file {
        Some(path) if !candidate.other.loses_offsets() => {
            facts.extend(facts! { path = Fact::path(path.as_str()) });
            language.sentence(keys::NODES_TAKE_WITH_POSITIONS, &facts)
        }
        _ => language.sentence(keys::NODES_TAKE_AND_RESET, &facts),
    }
}
