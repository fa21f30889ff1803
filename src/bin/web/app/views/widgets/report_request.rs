//! Asks the worker for a report or its picture.

use crate::app::cluster::ShownCluster;
use crate::app::query::{ExportClusterReport, ExportReport};
use crate::app::query_sender::QuerySender;
use storescope_language::Language;
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{Figure, Format, ReportOptions};

/// Requests the report of the `cluster` if the advice comes from one, because a node's own advice
/// would contradict it. Only the report of one store has `figures`.
pub fn request_report(
    queries: &QuerySender,
    cluster: Option<&ShownCluster>,
    options: ReportOptions,
    figures: Vec<Figure>,
    on_report: impl Fn(String) + 'static,
) {
    match cluster.map(ShownCluster::to_shared) {
        Some(cluster) => queries.send(ExportClusterReport { cluster, options }, on_report),
        None => queries.send(ExportReport { options, figures }, on_report),
    }
}

pub fn report_options(
    format: Format,
    language: Language,
    with_names: bool,
    notes: &AuthorNotes,
) -> ReportOptions {
    ReportOptions {
        format,
        language,
        made_ms: Some(js_sys::Date::now() as i64),
        with_names,
        words: notes.clone(),
        picture: None,
    }
}
