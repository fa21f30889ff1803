//! The intact data that a startup truncates or deletes, and that no replica will resend.

use super::losses::{Loss, LossFate};
use crate::decode::hex;
use sha2::{Digest, Sha256};

/// What a startup destroys. Data that is already damaged or missing does not count, and neither
/// does data that stays on disk without being served.
#[derive(Clone, Debug, Default)]
pub struct Destruction {
    pub user_messages: u64,
    /// Records of committed offsets and of the groups that own them.
    pub committed_offsets: u64,
    /// Records of the cluster's metadata.
    pub metadata_records: u64,
    /// Covers the identity of everything that is destroyed.
    digest: Sha256,
}

impl Destruction {
    /// Returns true if `loss` is intact, is truncated, and is not fetched again.
    pub(crate) fn is_truncation(loss: &Loss) -> bool {
        loss.fate == LossFate::Cut && loss.readable && !loss.refetched
    }

    /// Adds destroyed messages. The broker's own records change only the token, so that the token
    /// is the same whether or not a timed message is due.
    pub(crate) fn add_loss(&mut self, loss: &Loss) {
        let position = [
            i64::from(loss.slot.queue_number()),
            loss.slot.offset(),
            loss.physical_offset.unwrap_or(-1),
            loss.store_timestamp.unwrap_or(-1),
        ];
        self.identify(&loss.topic, &position);
        if loss.is_user_message() {
            self.user_messages = self.user_messages.saturating_add(loss.messages());
        }
    }

    /// Makes the token depend on the part of the log `name` that `numbers` describe.
    pub(crate) fn identify(&mut self, name: &str, numbers: &[i64]) {
        self.digest.update(name);
        self.digest.update([0]);
        for number in numbers {
            self.digest.update(number.to_be_bytes());
        }
    }

    /// Returns a short name for exactly this loss. It does not depend on the startup time.
    pub fn token(&self) -> String {
        const TOKEN_BYTES: usize = 8;
        let digest = self.digest.clone().finalize();
        hex(digest.get(..TOKEN_BYTES).unwrap_or_default())
    }
}
