//! Verifies provisional results. The first recovery of a large store assumes that the unused space
//! of its files holds only zeros. The worker verifies that between requests, and recovers again if
//! it was wrong.

use super::error::WorkerError;
use super::{RequestHandler, WorkerHost};
use storescope_view::protocol::{Response, TrailingZeroOffsets};

/// The smallest store for which preallocated space is assumed to be zeros at first and verified
/// later. A smaller store is read completely without a noticeable delay.
pub(super) const MIN_STORE_BYTES: u64 = 128 << 20;
/// The number of assumed zero bytes to verify between two requests. A request waits for at most one
/// such chunk. Shorter chunks would spend too much time on opening the browser's read streams.
const CHUNK_BYTES: u64 = 128 << 20;

/// The progress of verifying that the preallocated space in the store's files contains only zeros.
#[derive(Default)]
pub(super) struct TrailingZerosCheckProgress {
    verified_bytes: u64,
    found_data: bool,
}

impl<H: WorkerHost> RequestHandler<H> {
    /// Returns true while the result assumes zeros in file space that has not been read. The host
    /// then calls [`Self::verify_next_trailing_zeros_chunk`] whenever no request is waiting.
    pub fn is_provisional(&self) -> bool {
        let session = self.session.as_ref();
        session.is_some_and(|session| session.verification.is_some())
    }

    /// Reads the next part of the file space that was assumed to be zeros, and reports progress.
    /// After the last part the result is final. Recovery is repeated first if any part held data.
    pub fn verify_next_trailing_zeros_chunk(&mut self) -> Result<(), String> {
        self.verify_next_chunk().map_err(|error| error.to_string())
    }

    fn verify_next_chunk(&mut self) -> Result<(), WorkerError> {
        let Some(session) = &mut self.session else {
            return Ok(());
        };
        let Some(mut verification) = session.verification.take() else {
            return Ok(());
        };
        let chunk_bytes = session.cache.assumed_zero_byte_count().min(CHUNK_BYTES);
        let is_all_zeros = session.cache.verify_zero_tails(chunk_bytes);
        verification.found_data |= !is_all_zeros;
        verification.verified_bytes = verification.verified_bytes.saturating_add(chunk_bytes);
        if session.cache.assumed_zero_byte_count() > 0 {
            session.verification = Some(verification);
            self.report_verification();
            return Ok(());
        }
        session.cache.set_assume_trailing_zeros(false);
        if verification.found_data {
            // The assumption was wrong, so the provisional result may be wrong too.
            let options = session.analysis.options().clone();
            self.send(&Response::Revised);
            self.recover_and_send_results(&options)?;
        }
        self.send_trailing_zero_offsets();
        self.send(&Response::Verified);
        Ok(())
    }

    /// Reads all remaining file space that was assumed to be zeros, so that the recovery result is
    /// final.
    pub(super) fn finish_verification(&mut self) -> Result<(), WorkerError> {
        while self.is_provisional() {
            self.verify_next_chunk()?;
        }
        Ok(())
    }

    /// If some file space is still only assumed to be zeros, tells the page that the result is
    /// provisional and how much has been verified.
    pub(super) fn report_verification(&mut self) {
        let Some(session) = &mut self.session else {
            return;
        };
        let unverified = session.cache.assumed_zero_byte_count();
        if unverified > 0 {
            let bytes = session.verification.get_or_insert_default().verified_bytes;
            let of = bytes.saturating_add(unverified);
            self.send(&Response::Verifying { bytes, of });
        }
    }

    /// Sends the offsets at which each file's trailing zeros start, so that the page's other
    /// workers need not read that space.
    pub(super) fn send_trailing_zero_offsets(&self) {
        let Some(session) = &self.session else { return };
        if !self.host.verifies_zeros_when_idle() {
            return;
        }
        let include_assumed = true;
        self.send(&Response::ZeroTails(Box::new(TrailingZeroOffsets {
            asked: session.analysis.options().clone(),
            starts: session.cache.trailing_zero_offsets(include_assumed),
            verified: session.verification.is_none(),
        })));
    }
}
