//! Summarizes and adds up the intact records of a commit log file, on the threads that read it.
//!
//! The output for one read has three parts:
//!
//! 1. the summaries of its records;
//! 2. the places of the excerpts among them;
//! 3. the totals of a run that begins with this read and continues in the next ones, or nothing.
//!
//! Most scans pass such a run by its totals, so the summaries never travel to another core.

use super::summary::{RecordSummary, add_up, summarize_record};
use super::survey::is_at_step;
use crate::format::message::{self, MessageVersion};
use bytemuck::{Pod, Zeroable};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{pos_of, u64_of, usize_of};
use storescope_bytes::store::stripes::{
    RecordScanner, ScanBuffer, ScanProgress, VerifiedRecordRange,
};

/// Writes a summary of each consecutive intact record in one part of a file.
pub struct IntactRecordScanner;

/// Where a summary has copied the bytes of its record.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C, packed)]
struct ExcerptPlace {
    /// The record's distance from the first one.
    distance: u64,
    /// The end of the copy among the summaries.
    end: u64,
    len: u64,
}

/// The parts of the scanner's output for one read.
#[derive(Default)]
pub(super) struct ScannerOutput<'o> {
    pub summaries: &'o [u8],
    excerpts: &'o [ExcerptPlace],
    /// See [`super::run_totals::RunTotals::decode`].
    pub totals: &'o [u8],
}

/// The number of bytes in which the length of the second or the third part follows it.
const LENGTH_BYTES: usize = size_of::<u64>();

/// Ends the part of `output` that begins at `start`.
fn end_part(output: &mut Vec<u8>, start: usize) {
    let len = u64_of(output.len().saturating_sub(start));
    output.extend_from_slice(&len.to_le_bytes());
}

fn split_off_part<'o>(output: &mut &'o [u8]) -> Option<&'o [u8]> {
    let (rest, len) = output.split_last_chunk::<LENGTH_BYTES>()?;
    *output = rest;
    output.split_off(rest.len().checked_sub(usize_of(u64::from_le_bytes(*len)))?..)
}

impl<'o> ScannerOutput<'o> {
    pub fn of(mut output: &'o [u8]) -> Self {
        let mut parse = || {
            Some(Self {
                totals: split_off_part(&mut output)?,
                excerpts: bytemuck::try_cast_slice(split_off_part(&mut output)?).ok()?,
                summaries: output,
            })
        };
        parse().unwrap_or_default()
    }
}

impl RecordScanner for IntactRecordScanner {
    fn find_first_record(&self, bytes: &[u8], _: u64) -> Option<usize> {
        message::find_magic(bytes.get(usize_of(message::MAGIC_AT)..)?)
    }

    fn scan_records(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress {
        let (mut good, mut excerpts) = (0, Vec::new());
        let needs = loop {
            let rest = buffer.bytes.get(good..).unwrap_or_default();
            if good >= buffer.until {
                break None;
            }
            let Ok(frame) = message::parse_size_and_magic(&mut Cursor::whole(rest), &mut ()) else {
                break Some(8);
            };
            let size = usize::try_from(frame.total_size).ok();
            let Some((size, version)) = size.zip(MessageVersion::from_magic(frame.magic)) else {
                break None;
            };
            if rest.len() < size {
                break Some(size);
            }
            match summarize_record(rest, size, version, output) {
                None => break None,
                Some(0) => {}
                Some(len) => excerpts.push(ExcerptPlace {
                    distance: u64_of(good),
                    end: u64_of(output.len()),
                    len: u64_of(len),
                }),
            }
            good = good.saturating_add(size);
        };
        let start = output.len();
        output.extend_from_slice(bytemuck::cast_slice(&excerpts));
        end_part(output, start);
        end_part(output, output.len());
        ScanProgress { good, needs }
    }

    fn bytes_per_total(&self) -> u64 {
        4 << 20
    }

    fn add_totals(&self, results: &mut [VerifiedRecordRange]) {
        let are_joined = |one: &VerifiedRecordRange, next: &VerifiedRecordRange| {
            one.stop == next.start
                && !is_examined_by_recovery(one)
                && !is_examined_by_recovery(next)
        };
        for run in results.chunk_by_mut(are_joined).filter(|run| run.len() > 1) {
            let totals = add_up(run.iter().map(|it| ScannerOutput::of(&it.notes).summaries));
            if let Some(totals) = totals
                && let [first, ..] = run
            {
                let output = &mut first.notes;
                let start = output.len().saturating_sub(LENGTH_BYTES);
                output.truncate(start);
                if totals.encode(output).is_none() {
                    output.truncate(start);
                }
                end_part(output, start);
            }
        }
    }

    fn serialize_for_worker(&self) -> String {
        "records".to_owned()
    }

    fn has_independent_records(&self) -> bool {
        true
    }

    fn is_rarely_replayed(&self) -> bool {
        true
    }

    fn for_each_excerpt(&self, output: &[u8], visit: &mut dyn FnMut(u64, &[u8])) {
        let output = ScannerOutput::of(output);
        for place in output.excerpts {
            let range = usize_of(place.end.saturating_sub(place.len))..usize_of(place.end);
            visit(
                place.distance,
                output.summaries.get(range).unwrap_or_default(),
            );
        }
    }
}

/// Returns true if recovery probably records a step among these records. A worker does not know
/// their position in the file, but log files usually begin at a step.
fn is_examined_by_recovery(records: &VerifiedRecordRange) -> bool {
    RecordSummary::parse(&records.notes).is_some_and(|first| {
        let start = pos_of(first.fields().commit_log_offset);
        is_at_step(&(start..start.saturating_add(records.stop.abs_diff(records.start))))
    })
}

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::encode_message;
    use super::super::summaries::RecordSummaries;
    use recorded::host::VariedBlockFile;
    use std::rc::Rc;
    use storescope_bytes::store::cache::Cache;
    use storescope_bytes::store::{Store, StorePath};

    #[test]
    fn runs_of_several_reads_and_the_records_in_a_declined_one_add_up_to_the_log() {
        let mut log = Vec::new();
        for number in 0..20_000u64 {
            let mut record = encode_message("Orders", &[7; 400], "KEYS\u{1}k");
            record[20..28].copy_from_slice(&number.to_be_bytes());
            record[28..36].copy_from_slice(&(log.len() as u64).to_be_bytes());
            record[56..64].copy_from_slice(&(number + 1).to_be_bytes());
            log.extend(record);
        }
        let (path, mut store) = (StorePath::new("log"), Store::new("store"));
        let file = VariedBlockFile::with_three_threads(log, 16 << 10);
        store.insert(path.clone(), Rc::new(file));
        Cache::wrap_store_files(&mut store);
        let file = store.get(&path).unwrap();
        for declined in [1_234_567, 7_654_321, u64::MAX] {
            let mut summaries = RecordSummaries::of(&**file, file.size());
            let (mut at, mut messages, mut runs, mut visited) = (0, 0, 0, 0);
            while at < file.size() {
                let run = summaries.run_at(at, at as i64);
                match run.filter(|run| !(at..at + run.record_bytes()).contains(&declined)) {
                    Some(run) => {
                        (at, messages, runs) =
                            (at + run.record_bytes(), messages + run.messages, runs + 1)
                    }
                    None => {
                        (at, visited) = (at + summaries.at(at).unwrap().record_len(), visited + 1)
                    }
                }
            }
            assert_eq!(messages + visited, 20_000);
            let visited_bytes = visited * (file.size() / 20_000);
            assert!(
                runs < 300 && visited_bytes <= 256 << 10,
                "{runs} runs, {visited} records"
            );
        }
    }
}
