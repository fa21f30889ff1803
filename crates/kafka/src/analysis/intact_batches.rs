//! Reads the intact batches of a partition or a topic, also those after damage.

use super::offset_evidence::{IntactBatch, intact_batch_at};
use crate::contents::next_batch::IntactBatchFinder;
use crate::contents::walk::decode_batch_records;
use crate::format::layout;
use crate::format::record::Record;
use crate::startup::batches::BatchReader;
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
        let mut batches = BatchReader::new(&**file, path, 0, file.size());
        let mut finder = IntactBatchFinder::new(&**file, path);
        let mut position = 0;
        while position < file.size() {
            position = match intact_batch_at(&mut batches, path, position)? {
                Some(intact) => visit(&mut batches, &intact).map(|()| intact.batch.end())?,
                None => finder.next_intact_position(position)?,
            };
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
            let records = decode_batch_records(batches, &intact.batch)?.records;
            records.into_iter().for_each(|record| visit(dir, record));
            Ok(())
        })?;
    }
    Ok(())
}
