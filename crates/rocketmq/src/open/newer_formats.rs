//! Finds an intact message that the chosen release cannot read, because a later release introduced
//! its format.

use super::raw_message::{MessageFeatures, read_message_features, sample_newest_messages};
use crate::format::message::{FRAME_LEN, MessageVersion};
use crate::release::Release;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, ReadWindow, Store, StorePath};
use storescope_model::versions::newer_format::NewerFormat;
use storescope_model::{Location, Phase, Step, StepKind, Trace};

/// The first release that reads IPv6 host addresses.
const IPV6_SINCE: &str = "4.6";
/// The first release that reads the second message format, whose topics can be longer.
const V2_SINCE: &str = "5.1";

/// Returns a message that the scan in `trace` rejects, and that a later release would accept.
pub(crate) fn find_newer_format(
    store: &Store,
    release: &Release,
    trace: &Trace,
) -> Result<Option<NewerFormat>, ReadError> {
    if release.is_since(V2_SINCE) {
        return Ok(None);
    }
    let mut messages = Vec::new();
    for location in trace.steps.iter().filter_map(rejected_record) {
        if let Some(file) = store.get(&location.file) {
            let mut window = ReadWindow::for_point_reads(&**file);
            let read = read_message_features(&mut window, location.offset)?;
            messages.extend(read.map(|(features, _)| (features, location)));
        }
    }
    // Before 4.6, the broker can misread an IPv6 address without rejecting the message.
    if !release.is_since(IPV6_SINCE) {
        messages.extend(sample_newest_messages(store)?);
    }
    Ok(messages.into_iter().find_map(|(features, place)| {
        let (name, since) = newest_format(&features)?;
        (!release.is_since(since)).then_some(NewerFormat { place, name, since })
    }))
}

/// Returns the beginning of the record that a step of the scan rejects.
fn rejected_record(step: &Step) -> Option<Location> {
    if step.phase != Phase::Scan || !matches!(step.kind, StepKind::Reject | StepKind::Refuse) {
        return None;
    }
    let path = StorePath::new(step.facts.get("path")?.as_text()?);
    let position = pos_of(step.facts.get("position")?.as_number()?);
    Some(Location::before(&path, position, FRAME_LEN))
}

/// Returns the name of a message's format and the first release that reads it, or `None` if every
/// release does.
fn newest_format(message: &MessageFeatures) -> Option<(&'static str, &'static str)> {
    match message.version {
        MessageVersion::V2 => Some(("MESSAGE_VERSION_V2", V2_SINCE)),
        MessageVersion::V1 => message.has_v6_host.then_some(("IPv6", IPV6_SINCE)),
    }
}
