//! Reads the files that a node in controller mode needs at startup: the epoch history
//! (`AutoSwitchHAService#init`, 5.0) and its own identity
//! (`ReplicasManager#confirmNowRegisteringState`, 5.1.1).
//!
//! The controller's replies are not simulated, because the store does not reveal them.

use crate::format::broker_identity::{BrokerIdentity, parse_identity};
use crate::format::epoch_file::{EpochFileError, parse_epochs};
use crate::format::layout::{EPOCHS, IDENTITY};
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::contents::epochs::Epochs;

/// The result of loading `epochFileCheckpoint` or its backup.
#[derive(Clone, Debug, PartialEq)]
pub enum EpochLoadResult {
    /// The epochs were loaded from the file `from`. If neither the file nor its backup has any, the
    /// list is empty and startup continues.
    Taken {
        epochs: Epochs,
        from: Option<StorePath>,
    },
    /// An uncaught exception at this location prevents startup.
    Thrown(Location),
}

/// Loads the epoch file, and falls back to its backup (`CheckpointFile#read`).
pub fn read_epochs(store: &Store) -> Result<EpochLoadResult, ReadError> {
    for name in EPOCHS {
        let path = StorePath::new(name);
        let Some(bytes) = read_small_file(store, &path)? else {
            continue;
        };
        match parse_epochs(&bytes) {
            Ok(epochs) if !epochs.is_empty() => {
                let from = Some(path);
                return Ok(EpochLoadResult::Taken { epochs, from });
            }
            Ok(_) | Err(EpochFileError::Refused) => {}
            Err(EpochFileError::NoNumber { at }) => {
                return Ok(EpochLoadResult::Thrown(Location::before(&path, at, 1)));
            }
        }
    }
    Ok(EpochLoadResult::Taken {
        epochs: Epochs::default(),
        from: None,
    })
}

/// The state of a node's registration with its controller, according to its identity files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RegistrationState {
    Has(BrokerIdentity),
    /// The node has requested this id and will ask the controller to confirm it.
    Applies(BrokerIdentity),
    /// The node has no usable identity file, so it will request a new id from the controller.
    Asks,
}

/// Determines the node's registration state from `brokerIdentity` and `brokerIdentity-temp`.
pub fn read_identity(store: &Store) -> Result<RegistrationState, ReadError> {
    let [own, temporary] = IDENTITY.map(StorePath::new);
    let read = |path, is_temporary| {
        let bytes = read_small_file(store, path)?;
        Ok::<_, ReadError>(bytes.and_then(|bytes| parse_identity(&bytes, is_temporary)))
    };
    if let Some(own) = read(&own, false)? {
        return Ok(RegistrationState::Has(own));
    }
    let applied = read(&temporary, true)?;
    Ok(applied.map_or(RegistrationState::Asks, RegistrationState::Applies))
}

/// The most bytes that are read from an epoch or identity file. Real files are far smaller.
const MAX_FILE_BYTES: u64 = 1 << 20;

fn read_small_file(store: &Store, path: &StorePath) -> Result<Option<Vec<u8>>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let mut bytes = vec![0; usize_of(file.size().min(MAX_FILE_BYTES))];
    let read = file.read_exact_at(0, &mut bytes);
    read.map_err(|error| error.in_file(path.as_str()))?;
    Ok(Some(bytes))
}
