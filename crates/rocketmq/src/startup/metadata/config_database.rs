//! Opens the RocksDB databases in `config/`. Both formats of the metadata use the same options.

use crate::format::fastjson;
use serde_json::Value;
use storescope_bytes::decode::java;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_rocksdb::write_ahead::WalRecoveryMode;
use storescope_rocksdb::{Database, DatabaseError, DatabaseResult, OpenOptions};

/// Opens a database as the broker does (`ConfigHelper#createConfigDBOptions`).
pub(super) fn open(store: &Store, folder: &StorePath) -> DatabaseResult<Database> {
    let options = OpenOptions {
        families: None,
        replay: WalRecoveryMode::PastDamage,
    };
    Database::open(store, folder, options)
}

/// Separates a failed read from damage, for which the inner error gives the file.
pub(super) fn locate_damage<T>(
    store: &Store,
    result: DatabaseResult<T>,
) -> Result<Result<T, Location>, ReadError> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(DatabaseError::Unread(error)) => Err(error),
        Err(DatabaseError::Damaged { file, .. }) => {
            let size = store.get(&file).map_or(0, |file| file.size());
            Ok(Err(Location::whole(&file, size)))
        }
    }
}

pub(super) fn parse_json(bytes: &[u8]) -> Option<Value> {
    fastjson::parse(&java::string(bytes)).ok()
}
