//! Reads the intact batches of a partition or a topic, also those after damage.

use super::runs::{BatchRun, IntactBatch, intact_batch_at};
use super::segments::InputSegment;
use crate::format::layout;
use crate::format::record::Record;
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use crate::startup::none_if_thrown;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Receives a batch, and the reader that can decode it.
type BatchVisitor<'v> = dyn FnMut(&mut BatchReader<'_>, &IntactBatch) -> Result<(), ReadError> + 'v;

/// Passes each intact batch of the partition in `dir` to `visit`, in the order of the log.
pub(crate) fn for_each_intact_batch(
    store: &Store,
    dir: &StorePath,
    visit: &mut BatchVisitor<'_>,
) -> Result<(), ReadError> {
    let folder = store.only_folder(dir);
    for (path, file) in (folder.files()).filter(|(path, _)| path.name().ends_with(layout::LOG)) {
        let segment = InputSegment::new(store, path, file);
        let survey = segment.survey(SegmentReadMode::Batches)?;
        let mut batches = segment.batches(0..file.size(), SegmentReadMode::Batches);
        for mut bytes in survey.runs().map(BatchRun::bytes) {
            while !bytes.is_empty()
                && let Some(intact) = intact_batch_at(&mut batches, path, bytes.start)?
            {
                visit(&mut batches, &intact)?;
                bytes.start = intact.batch.end();
            }
        }
    }
    Ok(())
}

/// Passes each intact record of `topic` to `visit`, with the folder of its partition.
pub(crate) fn for_each_intact_record(
    store: &Store,
    topic: &str,
    visit: &mut dyn FnMut(&StorePath, Record),
) -> Result<(), ReadError> {
    let is_of_topic = |dir: &&StorePath| {
        dir.as_str().starts_with(topic)
            && layout::parse_dir_name(dir.as_str(), &[]).is_some_and(|name| name.topic == topic)
    };
    for dir in store.dirs().filter(is_of_topic) {
        for_each_intact_batch(store, dir, &mut |batches, intact| {
            let decoded = none_if_thrown(batches.records(&intact.batch))?.unwrap_or_default();
            decoded
                .records
                .into_iter()
                .for_each(|record| visit(dir, record));
            Ok(())
        })?;
    }
    Ok(())
}
