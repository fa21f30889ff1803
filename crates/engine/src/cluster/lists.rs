//! Fetches what stays lost from the nodes, for the incident folder of a repair of all nodes.

use super::peer::{Peer, Reply, Request, Result, garbled};
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::num::u64_of;
use storescope_model::result::losses::Loss;
use storescope_view::incident::IncidentRecord;

/// One entry of a node's lists. They travel as JSON Lines.
#[derive(Serialize, Deserialize)]
pub enum Listed {
    /// The line of an intact message.
    Export(String),
    Gone(Box<Loss>),
    /// The periods and the groups of the listed logs.
    Account {
        record: Box<IncidentRecord>,
        has_unlisted_losses: bool,
    },
}

/// Passes each entry of the lists of `peer` to `collect`.
pub(super) fn fetch(peer: &mut dyn Peer, collect: &mut dyn FnMut(Listed)) -> Result<()> {
    let (mut position, mut rest) = (0u64, Vec::new());
    loop {
        peer.send(Request::SendLists(position))?;
        let part = match peer.receive()? {
            Reply::Entries(part) if !part.bytes.is_empty() => part.bytes,
            Reply::Entries(_) if rest.is_empty() => return Ok(()),
            _ => return Err(garbled(peer.name())),
        };
        position = position.saturating_add(u64_of(part.len()));
        for piece in part.split_inclusive(|byte| *byte == b'\n') {
            rest.extend_from_slice(piece);
            if rest.ends_with(b"\n") {
                collect(serde_json::from_slice(&rest).map_err(|_syntax| garbled(peer.name()))?);
                rest.clear();
            }
        }
    }
}
