//! Describes the results of a recovery: the verdict, the losses, the repair plans, the consumer
//! offsets and the startup time.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`amounts`] | How much of the log is verified, truncated and not read. |
//! | [`consumer_offsets`] | Where each consumer group resumes. |
//! | [`groups`] | Which consumer groups need attention. |
//! | [`export`] | The result of exporting messages. |
//! | [`losses`] | Lost messages, one by one and as totals. |
//! | [`sent_keys`] | A producer's own record of its messages. |
//! | [`plans`] | Repair plans and their side effects. |
//! | [`downloads`] | Whether a repair can be had as a script, or as a copy. |
//! | [`startup_time`] | How long startup takes. |
//! | [`preview`] | The preview that is shown while the log is scanned. |
//! | `verdict` | Whether the broker starts, and what is truncated or lost. |
//! | [`reconcile`] | How a view's own figures relate to the summary's. |
//! | [`overview`] | Data that needs a pass over all steps or files. |

pub mod amounts;
pub mod consumer_offsets;
pub mod downloads;
pub mod export;
pub mod groups;
pub mod losses;
pub mod overview;
pub mod plans;
pub mod preview;
pub mod reconcile;
pub mod sent_keys;
pub mod startup_time;
pub(crate) mod verdict;
