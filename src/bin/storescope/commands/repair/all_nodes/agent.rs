//! The program on a node. It carries out orders until its standard input ends.

use super::change::NodeChange;
use crate::args::CommonArgs;
use crate::commands::repair::{Result, list_before_analysis};
use crate::exit::fail;
use crate::nodes::messages::{Answer, Change, GREETING, Order, PROTOCOL};
use crate::nodes::open::{self, OpenNode};
use crate::nodes::wire::{Wire, WireError};
use crate::store_writer::undo_fit::Direction;
use crate::store_writer::{Error, Listing};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;
use storescope_engine::cluster::peer::Request;
use storescope_model::Progress;

/// How long to wait for the first order, which brings the user's own timeout.
const FIRST_TIMEOUT: Duration = Duration::from_secs(60);

pub fn serve() -> ExitCode {
    match converse() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail(&error.to_string()),
    }
}

fn converse() -> Result<()> {
    writeln!(io::stdout(), "{GREETING}{PROTOCOL}").map_err(Error::other)?;
    let mut wire =
        Wire::new(io::stdin(), io::stdout(), None, FIRST_TIMEOUT).map_err(Error::other)?;
    let mut agent = None;
    while let Some(order) = next_order(&wire)? {
        let answer = match (order, &mut agent) {
            (
                Order::Select {
                    name,
                    path,
                    options,
                    timeout,
                },
                _,
            ) => {
                wire.timeout = timeout;
                open::arguments(&expand_home(path), &options).map(|args| {
                    agent = Some(Agent {
                        name,
                        args,
                        change: None,
                        opened: None,
                    });
                    Answer::Done
                })
            }
            (order, Some(agent)) => agent
                .obey(order, &wire)
                .map_err(|error| error.text(agent.args.language)),
            (_, None) => return Err(out_of_turn()),
        };
        wire.report_progress(Progress { bytes: 0, of: 0 });
        wire.send(answer.unwrap_or_else(Answer::Failed))
            .map_err(Error::other)?;
    }
    Ok(())
}

/// No shell has seen the path. A login begins in the home directory, and `sudo` changes only
/// `HOME`, so the current directory comes first.
fn expand_home(path: PathBuf) -> PathBuf {
    let Ok(rest) = path.strip_prefix("~") else {
        return path;
    };
    let here = Path::new(".").join(rest);
    match std::env::home_dir() {
        Some(home) if !here.exists() => home.join(rest),
        _ => here,
    }
}

/// Returns `None` when the other side has closed the connection.
fn next_order(wire: &Wire) -> Result<Option<Order>> {
    match wire.receive(&mut drop, &|| false) {
        Ok(order) => Ok(Some(order)),
        Err(WireError::Closed) => Ok(None),
        Err(WireError::Silent) => Err(Error::other("no request has arrived in time")),
        Err(_) => Err(Error::other("a request has arrived garbled")),
    }
}

fn out_of_turn() -> Error {
    Error::other("a request has arrived out of turn")
}

struct Agent {
    name: String,
    args: CommonArgs,
    change: Option<NodeChange>,
    /// The store, and its files as they were before it was read.
    opened: Option<(OpenNode, Listing)>,
}

impl Agent {
    fn obey(&mut self, order: Order, wire: &Wire) -> Result<Answer> {
        match order {
            Order::Ask(request) => return self.answer(request, wire),
            Order::UseUndoFile(path) => {
                let own = self.change.insert(NodeChange::open(&self.args, path)?);
                return Ok(Answer::Undo(own.state()?));
            }
            Order::Begin(change) => return self.change(change, wire),
            Order::Verify => {
                let both = self.change.as_mut().zip(self.opened.as_ref());
                let (own, (node, _)) = both.ok_or_else(out_of_turn)?;
                own.verify(node)?;
            }
            Order::Finish { are_logs_equal } => {
                let equal = self.opened.as_ref().filter(|_| are_logs_equal);
                let own = self.change.as_mut().ok_or_else(out_of_turn)?;
                own.commit(equal.map(|(opened, _)| opened.node.analysis().store()))?;
            }
            Order::Select { .. } | Order::Continue => return Err(out_of_turn()),
        }
        Ok(Answer::Done)
    }

    fn answer(&mut self, request: Request, wire: &Wire) -> Result<Answer> {
        let progress = &mut |progress| wire.report_progress(progress);
        // The store is opened again after each change.
        self.args.depth.quick &= !matches!(request, Request::ReadAll);
        // The other side adds the node's name.
        let prefix = format!("{}: ", self.name);
        let explain =
            |why| Error::other(open::explain(&self.args, &why).trim_start_matches(&prefix));
        let (node, _) = match &mut self.opened {
            Some(opened) => opened,
            none => {
                let listing = self
                    .change
                    .as_ref()
                    .map(|_| list_before_analysis(&self.args));
                let mut node =
                    OpenNode::open(&self.name, self.args.clone(), progress).map_err(explain)?;
                if let Some(own) = &self.change {
                    own.ensure_no_other_repair(node.node.analysis())?;
                    node.is_being_repaired = true;
                }
                none.insert((node, listing.transpose()?.unwrap_or_default()))
            }
        };
        node.answer(request, progress)
            .map(Answer::Reply)
            .map_err(explain)
    }

    /// Changes the store, in step with the other nodes. It is opened again for the next request.
    fn change(&mut self, change: Change, wire: &Wire) -> Result<Answer> {
        let wait = || {
            wire.send(Answer::Done).map_err(Error::other)?;
            match next_order(wire)? {
                Some(Order::Continue) => Ok(()),
                _ => Err(out_of_turn()),
            }
        };
        let own = self.change.as_mut().ok_or_else(out_of_turn)?;
        let opened = self.opened.take();
        match change {
            Change::Repair(members) => {
                let (node, listing) = opened.as_ref().ok_or_else(out_of_turn)?;
                own.repair(node, listing, members, &wait)?;
            }
            Change::Complete => own.resume(Direction::Complete, &wait)?,
            Change::Revert { is_forced } => own.resume(Direction::Revert { is_forced }, &wait)?,
        }
        Ok(Answer::Undo(own.state()?))
    }
}
