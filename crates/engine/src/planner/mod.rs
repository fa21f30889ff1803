//! Searches for the repairs that lose the least, and ranks the plans.
//!
//! | module | responsibility |
//! |---|---|
//! | [`assessment`] | Runs the search once for a store, and lists its plans, best first. |
//! | [`plans`] | Collects the repairs, and decides which combinations to try. |
//! | `combinations` | Enumerates the combinations of optional repairs. |
//! | `safeguard` | Refuses a repair that discards irreplaceable data. |
//! | `trial` | Simulates one plan. |
//! | `finishing` | Adds the repairs that depend on the result of the others. |
//! | `only_copy` | Adds the repair for someone who has nothing to restore from. |
//! | `full_disk` | Adds the plan that frees a full disk, which is never advised. |
//! | `ranking` | Orders the plans by their harm, which decides the advised one. |
//! | `verification` | Assesses the result of the advised plan as a store of its own. |
//! | `unrepaired` | Lists the problems of a startup without any plan, for `guard`. |
//! | `destruction` | Gathers the rules that say which losses are final. |
//! | `damage` | Says what happened to the bytes of a damaged record. |
//! | `basis`, `claims` | Record what the advice assumes, and what was checked. |

pub mod assessment;
mod basis;
mod claims;
mod combinations;
pub(crate) mod damage;
mod destruction;
mod finishing;
mod full_disk;
mod growing_plan;
mod only_copy;
pub mod plans;
mod ranking;
mod safeguard;
mod trial;
pub(crate) mod unrepaired;
mod verification;

pub(crate) use trial::with_folders_moved_back;
