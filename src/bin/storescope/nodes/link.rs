//! The connection to the program that runs on one node. Every error names that node.

use super::messages::{Answer, GREETING, Order, PROTOCOL};
use super::open::{failure, shared_options};
use super::wire::{Wire, WireError};
use crate::args::Args;
use crate::node_address::{Address, SERVE_COMMAND};
use crate::progress::with_node_progress;
use std::io::{self, BufRead, BufReader};
use std::process::{Child, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};
use storescope::analysis::nodes::peer::{Peer, Reply, Request, Result, garbled};
use storescope::contents::rows::Explanation;
use storescope::facts;
use storescope::model::Fact;

pub struct Link {
    pub address: Address,
    child: Child,
    wire: Wire,
    /// The lines of the command's standard error, which say why it has ended.
    complaints: Receiver<String>,
    has_answered: bool,
    is_broken: bool,
}

impl Link {
    /// Starts the program on the node, and waits for its first answer. ssh may ask for a password
    /// meanwhile, so the nodes are connected one after another.
    pub fn connect(args: &Args, address: &Address) -> Result<Self> {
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

    fn spawn(args: &Args, address: &Address) -> io::Result<Self> {
        let mut command = args.nodes.command_for(address)?;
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
        let (sender, complaints) = mpsc::channel();
        thread::Builder::new().spawn(move || {
            let mut lines = BufReader::new(errors)
                .split(b'\n')
                .map_while(io::Result::ok);
            lines.try_for_each(|line| sender.send(String::from_utf8_lossy(&line).trim().to_owned()))
        })?;
        Ok(Self {
            address: address.clone(),
            child,
            wire: Wire::new(
                input,
                output,
                Some(format!("{GREETING}{PROTOCOL}")),
                args.nodes.timeout,
            )?,
            complaints,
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
        let received = with_node_progress(self.name(), |progress| self.wire.receive(progress));
        self.is_broken |= received.is_err();
        self.has_answered |= received.is_ok();
        match received.map_err(|error| self.explain(error))? {
            Answer::Failed(why) => Err(failure(self.name(), why)),
            answer => Ok(answer),
        }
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
            WireError::Closed => match self.last_complaints() {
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

    fn last_complaints(&self) -> String {
        const MAX_LINES: usize = 4;
        let deadline = Instant::now() + Duration::from_secs(1);
        let mut lines = Vec::new();
        while let Some(left) = deadline.checked_duration_since(Instant::now())
            && let Ok(line) = self.complaints.recv_timeout(left)
        {
            lines.extend(Some(line).filter(|line| !line.is_empty()));
        }
        let last = lines[lines.len().saturating_sub(MAX_LINES)..].join(" ");
        last.trim_end_matches('.').to_owned()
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
                return drop(self.child.kill());
            }
            thread::sleep(Duration::from_millis(5));
        }
    }
}
