//! Builds the files of auxiliary RocketMQ stores, such as batch queues and DLedger logs, byte for
//! byte as the broker writes them.

use super::case::StoreFiles;

/// An auxiliary file with its contents, and the id of the finding that reports it.
pub type AuxiliaryFile = (&'static str, &'static str, Vec<u8>);

fn concat_bytes(parts: &[&[u8]]) -> Vec<u8> {
    parts.concat()
}

fn batch_entry(offset: i64, base: i64, count: i16) -> Vec<u8> {
    concat_bytes(&[
        &offset.to_be_bytes(),
        &222i32.to_be_bytes(),
        &0i64.to_be_bytes(),
        &1_700_000_000_000i64.to_be_bytes(),
        &base.to_be_bytes(),
        &count.to_be_bytes(),
        &[0; 8],
    ])
}

/// Encodes an entry of a consume queue extension file.
pub fn extension_entry(tags_code: i64) -> Vec<u8> {
    concat_bytes(&[
        &20i16.to_be_bytes(),
        &tags_code.to_be_bytes(),
        &1_700_000_000_000i64.to_be_bytes(),
        &0i16.to_be_bytes(),
    ])
}

fn dledger_entry(index: i64, pos: i64, body: &[u8]) -> Vec<u8> {
    concat_bytes(&[
        &1i32.to_be_bytes(),
        &(48 + body.len() as i32).to_be_bytes(),
        &index.to_be_bytes(),
        &1i64.to_be_bytes(),
        &pos.to_be_bytes(),
        &[0; 12],
        &(body.len() as i32).to_be_bytes(),
        body,
    ])
}

/// Returns one auxiliary file of each kind.
pub fn sample_files() -> Vec<AuxiliaryFile> {
    let mut batch = concat_bytes(&[&batch_entry(0, 0, 3), &batch_entry(222, 3, 4)]);
    batch.resize(460, 0);
    let mut dledger = concat_bytes(&[&dledger_entry(0, 0, b"ab"), &dledger_entry(1, 50, b"cde")]);
    dledger.resize(4096, 0);
    let manifest = b"MANIFEST-000004\n".to_vec();
    vec![
        (
            "beside-rocksdb-too",
            "consumequeue/CURRENT",
            manifest.clone(),
        ),
        (
            "beside-rocksdb-too",
            "consumequeue_rocksdb/CURRENT",
            manifest.clone(),
        ),
        ("beside-rocksdb", "rocksdbstore/CURRENT", manifest),
        (
            "beside-batch-queues",
            "batchconsumequeue/Batched/0/00000000000000000000",
            batch,
        ),
        (
            "beside-dledger",
            "dledger-n0/data/00000000000000000000",
            dledger,
        ),
        ("beside-timer-snapshots", "timerwheel.4096", vec![0; 64]),
        ("timer-wheel-length", "timerwheel", vec![0; 64]),
        (
            "beside-compaction",
            "compaction/compactionLog/Kept/0/00000000000000000000",
            vec![1; 64],
        ),
        (
            "beside-tiered",
            "config/tieredStoreMetadata.json",
            b"{}".to_vec(),
        ),
    ]
}

/// Removes the consume queue files from a store.
pub fn remove_queues(store: &mut StoreFiles) {
    store
        .files
        .retain(|path, _| !path.starts_with("consumequeue/"));
}
