//! An example broker that uses only the public API. Its log is one file with a record on each line:
//! the sum of a text's bytes, then the text. The file `stopped` marks a clean shutdown. Without it,
//! recovery truncates the log at the first invalid record.

use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadRequest, BrowseContext, RecoveryOptions, RecoveryResult};
use storescope_model::broker::{FaultSimulator, RepairProposer, StartupSimulator};
use storescope_model::broker::{StoreAnalyzer, StoreBrowser, StoreDetector};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{
    LogScanProgress, Message, MessageRow, RowContent, ScanPosition,
};
use storescope_model::replay::map::{MapFile, StoreMap};
use storescope_model::replay::trace::TraceRecorder;
use storescope_model::result::check_report::{CheckReport, CheckTotals};
use storescope_model::result::outcome::{Amount, BrokerInfo, BrokerUsed, LogEntryKind};
use storescope_model::result::outcome::{Outcome, Stage, StageName};
use storescope_model::{Change, Finding, Location, Progress, Severity};
use storescope_model::{facts, rules};

rules! {
    STOPPED "toy.stopped" "Toy#start" Load Choice "1";
    TORN "toy.torn" "Toy#read" Scan Reject "1";
    CUT "toy.cut" "Toy#cut" Truncate Cut "1";
}

static INFO: BrokerInfo = BrokerInfo {
    name: "Toy",
    log: LogEntryKind::Messages,
    rebuilds_entries: false,
    stop_file: None,
};

fn log() -> StorePath {
    StorePath::new("toy.log")
}

fn text(store: &Store) -> Result<String, ReadError> {
    let mut bytes = Vec::new();
    if let Some(file) = store.get(&log()) {
        bytes.resize(file.size() as usize, 0);
        file.read_exact_at(0, &mut bytes)?;
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Returns the valid records with their offsets, and the offset at which the valid data ends.
fn records(text: &str) -> (Vec<(u64, &str)>, u64) {
    let (mut found, mut at) = (Vec::new(), 0);
    for line in text.split_inclusive('\n') {
        let sum = |text: &str| text.bytes().map(u32::from).sum::<u32>().to_string();
        match line.trim_end().split_once(' ') {
            Some((stored, record)) if stored == sum(record) => found.push((at, record)),
            _ => break,
        }
        at += line.len() as u64;
    }
    (found, at)
}

/// The example broker. It implements only the required methods.
pub struct Toy;

impl StoreDetector for Toy {
    fn info(&self) -> &'static BrokerInfo {
        &INFO
    }

    fn is_store(&self, input: &Store, folder: &StorePath) -> bool {
        input.get(&folder.join("toy.log")).is_some()
    }
}

impl StartupSimulator for Toy {
    fn simulate_startup(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        _with_state: bool,
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest> {
        let (text, mut steps) = (text(store).unwrap_or_default(), TraceRecorder::default());
        let (size, (records, mut end)) = (text.len() as u64, records(&text));
        let (messages, mut after) = (records.len() as u64, Overlay::over(store));
        let rest = Location::before(&log(), end, size - end);
        if store.get(&StorePath::new("stopped")).is_some() {
            end = size;
            steps.step(&STOPPED, None, facts! {}, vec![]);
        } else if end < size {
            let (from, to) = (0, end as i64);
            let read = Change::Verified { from, to, messages };
            steps.step(&TORN, Some(rest.clone()), facts! { at = end }, vec![read]);
            let (file, from, to) = (0, size, end);
            let cut = Change::Wrote { file, from, to };
            steps.step(&CUT, Some(rest), facts! { bytes = size - end }, vec![cut]);
            after.set_size(after.find(&log()).unwrap(), end);
        }
        let mut outcome = Outcome::of(BrokerUsed::new(&INFO, "1"));
        (outcome.trace, outcome.rules) = steps.finish();
        outcome.ledger.kept = Amount::new(end, messages);
        outcome.ledger.cut_unreadable = Amount::unknown(size - end);
        outcome.ledger.total = Amount::unknown(size);
        outcome.map = StoreMap::with_log("toy", 0);
        let (path, lane, start) = (log(), 0, 0);
        outcome.map.files.push(MapFile {
            path,
            lane,
            start,
            size,
        });
        let name = StageName::Load;
        let stages = vec![Stage { name, after }];
        Ok(RecoveryResult::of(outcome, stages))
    }
}

impl StoreAnalyzer for Toy {
    fn check_integrity(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        outcome: &Outcome,
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest> {
        let text = text(store).unwrap_or_default();
        let end = records(&text).1;
        let place = Location::before(&log(), end, text.len() as u64 - end);
        let torn = Finding::new("toy-torn", Severity::Error, Some(place), facts! {});
        let found = (end < text.len() as u64).then_some(torn);
        let (seen, found) = (CheckTotals::default(), found.into_iter().collect());
        Ok(CheckReport::new(&outcome.broker, seen, found, None))
    }
}

impl RepairProposer for Toy {}

impl FaultSimulator for Toy {}

impl StoreBrowser for Toy {
    fn search_messages(
        &self,
        contents: BrowseContext<'_>,
        filter: &Filter,
        _from: ScanPosition,
        _budget: u64,
        hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
    ) -> Result<LogScanProgress, ReadError> {
        for (pos, record) in records(&text(contents.store)?).0 {
            let message = Message {
                topic: record.to_owned(),
                ..Message::default()
            };
            let row = MessageRow {
                place: Location::before(&log(), pos, record.len() as u64),
                log_offset: Some(pos as i64),
                fate: contents.known.fate(Some(pos as i64)),
                what: RowContent::Message(Box::new(message)),
                wrong: vec![],
            };
            if filter.matches_row(&row, |_| None) && !hit(ScanPosition { file: 0, pos }, pos, &row)
            {
                break;
            }
        }
        Ok(LogScanProgress::default())
    }
}
