//! Decides what to do with a store. Every command, the page and the report word one [`Diagnosis`].
//!
//! What is decided is the list of [`Problem`]s. The action, the headline, the steps and the exit
//! statuses all follow from that list. No decision reads the facts of a finding or a step, which
//! are only the values for texts.
//!
//! The baseline is the broker that never stopped: what it would have left or deleted too is
//! [history](storescope_model::Finding::history), and decides nothing.
//!
//! | module | responsibility |
//! |---|---|
//! | `problems` | Builds the problems, each with its costs and its remedies. |
//! | `ledger` | Sums up the costs as it is, and after the steps. |
//! | `concern` | Tells to which question a problem matters. |
//! | `grounds` | Derives the action from the problems. |
//! | `all_clear` | Proves that a startup is harmless. |
//! | `headline` | Chooses what the first line says. |
//! | `question` | Finds the unsettled premises that would change the steps. |
//! | `steps` | Puts the remedies in the order in which to apply them. |
//! | `status` | Gives the exit status of each answer. |
//! | `diagnosis` | Holds all of these decisions. |
//! | `consequences` | Says what each problem leads to, including harms without a count. |
//! | `check` | Joins the findings of a check with the problems. |
//! | `replicas` | Makes the same decisions for a cluster. |
//! | `guard` | Decides whether an unattended startup is held back. |
//! | `out_of_reach` | Finds the problems that make intact or new messages unreadable. |
//! | `unseen_loss` | Decides whether only another node can show that it is safe. |
//! | `unattended` | Decides whether a repair needs an operator. |

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

mod all_clear;
pub mod check;
mod concern;
mod consequences;
mod diagnosis;
mod grounds;
mod guard;
mod headline;
mod ledger;
mod out_of_reach;
pub mod problems;
mod question;
pub mod replicas;
mod status;
mod steps;
mod unattended;
mod unseen_loss;

pub use all_clear::{AllClear, Objection};
pub use concern::is_cause;
pub use consequences::{Consequence, repeats_uncounted};
pub use diagnosis::Diagnosis;
pub use grounds::action_for;
pub use guard::concerns_log_entries;
pub use guard::{AcceptedLosses, GuardDecision, GuardVerdict, LostOnMaster, OtherCopy};
pub use headline::{Headline, RepairEffect, WaitReason};
pub use ledger::Ledger;
pub use problems::omit_intended_effects;
pub use question::{Assumption, Question};
pub use replicas::ClusterDiagnosis;
pub use status::Status;
pub use steps::AdvisedStep;
pub use steps::StepKind;
pub use storescope_model::result::problem::Problem;
pub use unattended::{RepairRefusal, UnattendedRepair};
pub use unseen_loss::{Boot, UnseenCause, UnseenLoss};
