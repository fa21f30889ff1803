//! Another node's queues and positions: of its store, or from the small file that `storescope offsets --json` wrote beside it. Of a broker's
//! own file of positions there are no queues.

use crate::broker::Asked;
use crate::brokers;
use crate::contents::node_pair::NodePair;
use crate::contents::positions::Positions;
use crate::contents::rows::Why;
use crate::decode::num::usize_of;
use crate::decode::text;
use crate::facts;
use crate::recovery::outcome::{EndKind, SCHEMA};
use crate::recovery::{Fact, Progress};
use crate::store::{ReadError, Store};

/// What a node's own positions are, or why that cannot be told: `nodes.<id>` is the sentence.
pub fn positions(
    dropped: Store,
    asked: &Asked,
    progress: &mut dyn FnMut(Progress),
) -> Result<Positions, Why> {
    if let Some(said) = written(&dropped).map_err(unread)? {
        return said;
    }
    let name = Fact::path(dropped.name());
    let failed = |why: String| Why::new("unread", facts! { path = name.clone(), why = why });
    let opened = brokers::ALL.open(dropped, asked, progress);
    let opened = opened.map_err(|bad| failed(bad.to_string()))?;
    let asked = asked.with(opened.conf.as_ref());
    let started = brokers::recover(&opened.store, &asked, false, progress);
    let started = started.map_err(|bad| failed(bad.to_string()))?;
    if started.outcome.end.kind == EndKind::Unreadable {
        return Err(Why::new("no-store", facts! { path = name }));
    }
    brokers::positions(&opened.store, &started, &asked).map_err(unread)
}

fn unread(error: ReadError) -> Why {
    Why::new(
        "unread",
        facts! { path = Fact::path(error.file.as_str()), why = error.to_string() },
    )
}

/// More no list of queues and groups takes.
const MOST_BYTES: u64 = 1 << 30;

/// None where it is no JSON, and so may be a store or an archive of one.
fn written(dropped: &Store) -> Result<Option<Result<Positions, Why>>, ReadError> {
    let mut files = dropped.files();
    let (Some((path, file)), None) = (files.next(), files.next()) else {
        return Ok(None);
    };
    let in_file = |error: ReadError| error.in_file(path.as_str());
    let mut head = vec![0; usize_of(file.size().min(4096))];
    if file.size() == 0 || file.size() > MOST_BYTES {
        return Ok(None);
    }
    file.read_exact_at(0, &mut head).map_err(in_file)?;
    if !text::decode(&head).trim_start().starts_with('{') {
        return Ok(None);
    }
    let mut text = vec![0; usize_of(file.size())];
    file.read_exact_at(0, &mut text).map_err(in_file)?;
    let text = text::decode(&text);
    let read = serde_json::from_str::<Positions>(&text).ok();
    let is_ours = |read: &Positions| read.schema == SCHEMA;
    let brokers_own = || brokers::read_positions(path, text.trim_start());
    let other = || Why::new("other-json", facts! { path = path });
    let read = read.filter(is_ours).or_else(brokers_own);
    Ok(Some(read.ok_or_else(other)))
}

/// Both nodes' positions beside each other.
pub fn beside(left: &Positions, right: &Positions) -> Result<NodePair, Why> {
    let family = |of: &Positions| of.broker.as_ref().map(|broker| broker.family.clone());
    if let (Some(ours), Some(theirs)) = (family(left), family(right))
        && ours != theirs
    {
        return Err(Why::new(
            "other-broker",
            facts! { left = Fact::word(ours), right = Fact::word(theirs) },
        ));
    }
    // Of a store that does not start nobody knows where its queues would end.
    let is_known = |of: &Positions| of.knows_queues() || !of.groups.is_empty();
    match (is_known(left), is_known(right)) {
        (true, true) => Ok(NodePair::of(left, right)),
        (ours, _) => Err(Why::new(
            if ours {
                "right-unknown"
            } else {
                "left-unknown"
            },
            facts! {},
        )),
    }
}
