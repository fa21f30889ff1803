//! The reasons why a request fails. The page receives only their messages.

use crate::lab::SimulationError;
use std::io;
use storescope_bytes::store::ReadError;
use storescope_model::broker::BadRequest;

/// The reason why a request or a question has no answer.
#[derive(Debug, thiserror::Error)]
pub(super) enum WorkerError {
    #[error("no store is open")]
    NothingOpen,
    #[error("no outcome was received")]
    NoOutcome,
    #[error("not a browsing query")]
    NotBrowsing,
    #[error("not a query about losses")]
    NotAboutLosses,
    #[error("no repair lets the broker start")]
    NoRepair,
    /// The host could not supply the input files, for this reason.
    #[error("{0}")]
    Input(String),
    /// A capsule could not be written, for this reason.
    #[error("{0}")]
    Capsule(String),
    #[error(transparent)]
    Request(#[from] BadRequest),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Simulation(#[from] SimulationError),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    #[error(transparent)]
    Write(#[from] io::Error),
    #[error(transparent)]
    Zip(#[from] rawzip::Error),
}
