//! The connection to the program that runs on one node. Every error names that node.

use super::complaints::Complaints;
use super::messages::{Answer, GREETING, Order, PROTOCOL};
use super::open::{failure, shared_options};
use super::prompt::{TerminalSettings, is_prompting};
use super::wire::{Wire, WireError};
use crate::args::CommonArgs;
use crate::node_address::{Address, SERVE_COMMAND};
use crate::progress::with_node_progress;
use crate::terminal::print_stderr_line;
use std::io;
use std::process::{Child, Stdio};
use std::thread;
use std::time::{Duration, Instant};
use storescope_engine::cluster::peer::{Peer, Reply, Request, Result, garbled};
use storescope_language::{Language, keys};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Progress};

/// The text of EACCES. The program on a node does not translate it.
const DENIED: &str = "Permission denied";

pub struct Link {
    pub address: Address,
    child: Child,
    wire: Wire,
    complaints: Complaints,
    terminal: TerminalSettings,
    language: Language,
    has_answered: bool,
    is_broken: bool,
}

impl Link {
    /// Starts the program on the node, and waits for its first answer. ssh may ask for a password
    /// meanwhile, so the nodes are connected one after another.
    pub fn connect(args: &CommonArgs, address: &Address) -> Result<Self> {
        let mut link = Self::spawn(args, address).map_err(|error| {
            Explanation::new(
                "link.unreachable",
                facts! { node = Fact::path(&address.name), why = error.to_string() },
            )
        })?;
        link.order(Order::Select {
            name: address.name.clone(),
            path: address.path.clone(),
            options: shared_options(args),
            timeout: args.nodes.timeout,
        })?;
        link.answer()?;
        Ok(link)
    }

    fn spawn(args: &CommonArgs, address: &Address) -> io::Result<Self> {
        let mut command = args.nodes.command_for(address)?;
        let terminal = TerminalSettings::save();
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        let (Some(input), Some(output), Some(errors)) =
            (child.stdout.take(), child.stdin.take(), child.stderr.take())
        else {
            return Err(io::ErrorKind::BrokenPipe.into());
        };
        Ok(Self {
            address: address.clone(),
            child,
            wire: Wire::new(
                input,
                output,
                Some(format!("{GREETING}{PROTOCOL}")),
                args.nodes.timeout,
            )?,
            complaints: Complaints::read_from(errors)?,
            terminal,
            language: args.language,
            has_answered: false,
            is_broken: false,
        })
    }

    pub fn order(&mut self, order: Order) -> Result<()> {
        self.wire
            .send(order)
            .map_err(|error| failure(self.name(), error.to_string()))
    }

    pub fn answer(&mut self) -> Result<Answer> {
        let received = with_node_progress(self.name(), |progress| self.wait(progress));
        self.is_broken |= received.is_err();
        self.has_answered |= received.is_ok();
        match received.map_err(|error| self.explain(error))? {
            Answer::Failed(why) if self.address.host.is_some() && why.contains(DENIED) => {
                let hint = self.language.plain(keys::NODES_LINK_DENIED, &facts! {});
                Err(failure(
                    self.name(),
                    format!("{}. {hint}", why.trim_end_matches('.')),
                ))
            }
            Answer::Failed(why) => Err(failure(self.name(), why)),
            answer => Ok(answer),
        }
    }

    /// A node whose disk hangs still sends heartbeats, so it is named if they show no progress.
    fn wait(&self, progress: &mut dyn FnMut(Progress)) -> std::result::Result<Answer, WireError> {
        let timeout = self.wire.timeout;
        let (mut read, mut since) = (None, None);
        let mut watch = |current: Progress| {
            let bytes = current.bytes;
            if read.replace(bytes) != Some(bytes) {
                since = Some(Instant::now());
            } else if since.take_if(|since| since.elapsed() >= timeout).is_some() {
                let facts = facts! { node = Fact::path(self.name()), n = timeout.as_secs() };
                let note = self.language.plain(keys::NODES_LINK_STALLED, &facts);
                print_stderr_line(&format!("note: {note}"));
            }
            progress(current);
        };
        let is_logging_in = || !self.has_answered && is_prompting(self.child.id());
        self.wire.receive(&mut watch, &is_logging_in)
    }

    /// Returns true if the connection has failed, as opposed to the node's work.
    pub fn is_broken(&self) -> bool {
        self.is_broken
    }

    fn explain(&self, error: WireError) -> Explanation {
        let (id, mut facts) = match error {
            WireError::Garbled => return garbled(self.name()),
            WireError::Silent => ("link.silent", facts! { n = self.wire.timeout.as_secs() }),
            WireError::Greeting(line) if line.starts_with(GREETING) && !line.ends_with('\r') => {
                ("link.incompatible", facts! {})
            }
            WireError::Greeting(line) => ("link.banner", facts! { text = line }),
            WireError::Closed => match self.complaints.last_lines() {
                why if self.has_answered => ("link.dropped", facts! { why = why }),
                why if why.contains(&format!("subcommand '{SERVE_COMMAND}'")) => {
                    ("link.incompatible", facts! {})
                }
                why => ("link.unreachable", facts! { why = why }),
            },
        };
        facts.extend(facts! { node = Fact::path(self.name()) });
        Explanation::new(id, facts)
    }
}

impl Peer for Link {
    fn name(&self) -> &str {
        &self.address.name
    }

    fn send(&mut self, request: Request) -> Result<()> {
        self.order(Order::Ask(request))
    }

    fn receive(&mut self) -> Result<Reply> {
        match self.answer()? {
            Answer::Reply(reply) => Ok(reply),
            _ => Err(garbled(self.name())),
        }
    }
}

impl Drop for Link {
    /// Gives the node time to release its locks, so that the next command finds them free.
    fn drop(&mut self) {
        self.wire.close();
        let patience = Duration::from_secs(if self.is_broken { 1 } else { 10 });
        let deadline = Instant::now() + patience;
        while matches!(self.child.try_wait(), Ok(None)) {
            if Instant::now() > deadline {
                // It may have ended since, and there is nothing else to try.
                let killed = self.child.kill().and_then(|()| self.child.wait());
                return drop(killed.and_then(|_status| self.terminal.restore()));
            }
            thread::sleep(Duration::from_millis(5));
        }
    }
}
