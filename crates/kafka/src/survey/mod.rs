//! Surveys what the segment files hold: runs of intact batches, the damage between them, and the
//! index entries that contradict them. Each segment is surveyed once, and every startup, repair,
//! check and export of the same bytes asks that result.
//!
//! | module | purpose |
//! |---|---|
//! | `next_batch` | finds the next intact batch after damage |
//! | `repair_traces` | padded batches, and the fillers of earlier releases |
//! | `indexes` | the wrong entries of a segment's indexes |
//! | `runs` | the runs and the damage of one segment |
//! | `segments` | the segment files of a partition, each with its survey |
//! | `offset_evidence` | the offsets that a partition's files show to have existed |
//! | `replica_ends` | how far the other nodes' copies of a partition reach |
//! | `intact_batches` | the intact batches and records of a partition or a topic |

pub(crate) mod indexes;
pub(crate) mod intact_batches;
pub(crate) mod next_batch;
pub(crate) mod offset_evidence;
pub(crate) mod repair_traces;
pub(crate) mod replica_ends;
pub(crate) mod runs;
pub(crate) mod segments;
