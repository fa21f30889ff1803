//! Fetches the bytes and records that the timeline shows for the selected step or record.

use super::TimelineView;
use super::messages::{BytesRequest, PAGE_BYTES, RecordsRequest, SidePanel, TimelineMsg};
use crate::app::query;
use crate::app::views::send_query;
use storescope::recovery::Location;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::view_model::layout::selection;
use yew::prelude::*;

/// The number of log bytes on each side of an offset whose records are shown in the enlarged strip
/// below the log diagram.
const MAGNIFIER_BYTES: u64 = 2048;

impl TimelineView {
    /// Returns the location to inspect: the selected record, or else the location of the selected
    /// step.
    pub(super) fn selected_location<'s>(&'s self, ctx: &'s Context<Self>) -> Option<&'s Location> {
        let picked = ctx.props().route.place.as_ref();
        picked.or_else(|| {
            selection::step_location(&ctx.props().loaded.outcome, self.playback.selected)
        })
    }

    /// Switches the side panel. Bytes are fetched only while the byte panel is visible.
    pub(super) fn show_panel(&mut self, ctx: &Context<Self>, panel: SidePanel) {
        if std::mem::replace(&mut self.panel, panel) != panel {
            self.request_selected_location_bytes(ctx);
        }
    }

    /// Fetches the bytes of the selected location, if the byte panel is visible.
    pub(super) fn request_selected_location_bytes(&mut self, ctx: &Context<Self>) {
        self.selected_field = None;
        let location = self
            .selected_location(ctx)
            .filter(|_| self.panel == SidePanel::Bytes);
        if let Some(location) =
            location.filter(|location| location.image != StoreSnapshotPoint::Missing)
        {
            self.request_bytes(ctx, location.clone(), None);
        }
    }

    /// Fetches the fields of a location, and a page of bytes that starts at `from` or at the
    /// location.
    pub(super) fn request_bytes(
        &mut self,
        ctx: &Context<Self>,
        location: Location,
        from: Option<u64>,
    ) {
        // Keep showing the previous bytes of the same location until the reply arrives.
        let previous = self
            .bytes_request
            .take()
            .filter(|request| request.location == location)
            .and_then(|request| request.inspected);
        self.bytes_request = Some(BytesRequest {
            location: location.clone(),
            from,
            inspected: previous,
        });
        let query = query::Inspect {
            location: location.clone(),
            from,
            length: PAGE_BYTES,
        };
        send_query(ctx, query, move |inspected| {
            TimelineMsg::BytesLoaded(BytesRequest {
                location: location.clone(),
                from,
                inspected: Some(inspected),
            })
        });
    }

    /// Fetches the page of the selected location's file that starts at `from`.
    pub(super) fn turn_byte_page(&mut self, ctx: &Context<Self>, from: u64) {
        if let Some(location) = self.selected_location(ctx).cloned() {
            self.request_bytes(ctx, location, Some(from));
        }
    }

    /// Stores the fetched bytes. Returns false if other bytes have been requested since.
    pub(super) fn on_bytes_loaded(&mut self, reply: BytesRequest) -> bool {
        match &mut self.bytes_request {
            Some(pending) if pending.location == reply.location && pending.from == reply.from => {
                *pending = reply;
                true
            }
            _ => false,
        }
    }

    /// Stores the fetched records. Returns false if other records have been requested since.
    pub(super) fn on_records_loaded(&mut self, reply: RecordsRequest) -> bool {
        match &mut self.records_request {
            Some(pending) if pending.around == reply.around => {
                *pending = reply;
                true
            }
            _ => false,
        }
    }

    /// Returns the log offset that the selected step, or the position inside it, concerns.
    pub(super) fn focused_log_offset(&self, ctx: &Context<Self>) -> Option<i64> {
        let loaded = &ctx.props().loaded;
        self.playback.offset_in_step.or_else(|| {
            selection::log_offset_to_magnify(
                &loaded.outcome,
                &loaded.replay,
                self.playback.selected,
                loaded.verdict_data.deciding,
            )
        })
    }

    /// Fetches the records around a log offset for the enlarged strip below the log diagram, unless
    /// they have already been requested.
    pub(super) fn request_records(&mut self, ctx: &Context<Self>, around: i64) {
        if self
            .records_request
            .as_ref()
            .map(|requested| requested.around)
            == Some(around)
        {
            return;
        }
        let records = self
            .records_request
            .take()
            .and_then(|requested| requested.records);
        self.records_request = Some(RecordsRequest { around, records });
        let bytes = MAGNIFIER_BYTES;
        send_query(ctx, query::Records { around, bytes }, move |records| {
            let records = Some(records);
            TimelineMsg::RecordsLoaded(RecordsRequest { around, records })
        });
    }
}
