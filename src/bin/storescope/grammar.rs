//! The commands and options, with the texts of their help.
//!
//! Every command accepts every option, as scripts may rely on that. An option that a command does
//! not use causes a warning.

use crate::flags;

/// A subcommand that works on a store.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Command {
    Recover,
    Dump,
    Check,
    Losses,
    Plan,
    Repair,
    Offsets,
    Report,
    Capsule,
    Open,
    Compare,
    Export,
    Replicas,
    Summary,
    Explain,
    Guard,
}

/// The syntax and the help of one subcommand.
pub struct CommandSpec {
    pub command: Command,
    pub name: &'static str,
    /// The heading under which the help lists it.
    pub group: &'static str,
    pub about: &'static str,
    /// The positional arguments as the usage line shows them.
    pub paths: &'static str,
    /// The options that the command uses besides [`STORE_OPTIONS`].
    pub options: &'static [&'static str],
    /// The examples and the exit statuses.
    pub details: &'static str,
}

impl CommandSpec {
    /// Returns true if `option` has an effect on this command.
    pub fn uses_option(&self, option: &str) -> bool {
        STORE_OPTIONS.contains(&option) || self.options.contains(&option)
    }
}

pub const COMPLETIONS: &str = "completions";
/// The options that select a store and describe its broker.
pub const STORE_OPTIONS: [&str; 10] = [
    flags::STORE,
    flags::BROKER,
    flags::CONF,
    flags::SET,
    flags::SETTINGS,
    flags::REPLICAS,
    flags::BACKUP,
    flags::USER,
    flags::DISK_USAGE,
    flags::AT,
];

pub const COMMANDS: [CommandSpec; 16] = [
    CommandSpec {
        command: Command::Recover,
        name: "recover",
        group: "Diagnose",
        about: "Say whether to start the broker, what it would lose, and why",
        paths: "PATH...",
        options: &[
            flags::VERBOSE,
            flags::JSON,
            flags::STATE,
            flags::COMMANDS,
            flags::QUICK,
            flags::FULL,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope recover /data/store
  storescope recover --conf conf/broker.conf
  storescope recover kafka-logs.tar.gz --broker kafka-3.9.1 --verbose

Exit status: 0 the broker starts and loses nothing; 1 it starts, but something is truncated, lost or
needs attention; 2 it does not start; 3 the store could not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Explain,
        name: "explain",
        group: "Diagnose",
        about: "Say what a broker's log or stack trace means, and which files to bring",
        paths: "[FILE]...",
        options: &[flags::JSON, flags::LANGUAGE, flags::OUTPUT],
        details: "\
Examples:
  storescope explain logs/server.log
  kubectl logs --previous kafka-0 | storescope explain -

Exit status: 0 nothing needs attention; 1 something does, or an error is unknown; 3 the text is not
a broker's log, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Plan,
        name: "plan",
        group: "Repair",
        about: "Compare the ways to start the broker, or write a repair script",
        paths: "PATH... [REPLICA]...",
        options: &[
            flags::JSON,
            flags::SH,
            flags::PLAN,
            flags::SPEED,
            flags::QUICK,
            flags::FULL,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope plan /data/store
  storescope plan /data/store --sh -o plan.sh
  storescope plan /data/store /other-node/store --sh -o plan.sh

With the store of another node, a plan copies the damaged ranges from it.

Exit status: 0 starting as it is loses nothing; 1 it loses messages or needs attention; 2 the broker
does not start; 3 the store could not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Repair,
        name: "repair",
        group: "Repair",
        about: "Show a plan's changes, or apply them to a copy or to the store itself",
        paths: "PATH... [REPLICA]...",
        options: &[
            flags::DRY_RUN,
            flags::COPY,
            flags::IN_PLACE,
            flags::UNDO,
            flags::REVERT,
            flags::FORCE,
            flags::ALL_NODES,
            flags::GONE,
            flags::RSH,
            flags::REMOTE_PROGRAM,
            flags::TIMEOUT,
            flags::VERBOSE,
            flags::PLAN,
            flags::JSON,
            flags::QUICK,
            flags::FULL,
            flags::LANGUAGE,
        ],
        details: "\
Examples:
  storescope repair /data/store --dry-run
  storescope repair /data/store --in-place --undo /other-disk/undo.zip
  storescope repair /data/store --revert /other-disk/undo.zip
  storescope repair /data/store --copy /other-disk/store
  storescope repair --all-nodes k1:/data k2:/data k3:/data --in-place --undo undo

Only --in-place and --revert change the store. After an interruption, run the same command again.

Exit status: 0 nothing to repair, or the result was verified and `recover` advises starting it, or
the repair was reverted; 1 the changes were only printed, or the result is incomplete, is not as
promised or needs attention, or a step remains; 3 the store was not changed, because of a refusal or
an error.",
    },
    CommandSpec {
        command: Command::Guard,
        name: "guard",
        group: "Prevent",
        about: "Run the broker's command, unless its startup would lose intact data for good",
        paths: "[PATH]...",
        options: &[
            flags::REPAIR,
            flags::SAVE,
            flags::CHECK_REPLICAS,
            flags::TIMEOUT,
            flags::UNDECIDED,
            flags::MAX_LOSS,
            flags::ACCEPT,
            flags::LANGUAGE,
            flags::READER,
        ],
        details: "\
Examples:
  storescope guard -- bin/kafka-server-start.sh config/server.properties
  storescope guard --repair /var/lib/undo --check-replicas ./check.sh -- bin/mqbroker -c broker.conf

The settings, the directories and the version come from COMMAND, unless options give them. A startup
that cannot be checked is held too.

Exit status: that of COMMAND, or 0 without one; 3 an argument is wrong; 4 the startup was held
back.",
    },
    CommandSpec {
        command: Command::Losses,
        name: "losses",
        group: "Diagnose",
        about: "List every message that consumers would not receive",
        paths: "PATH...",
        options: &[
            flags::JSON,
            flags::CSV,
            flags::EXCEL,
            flags::USER_MESSAGES,
            flags::FORCE,
            flags::AFTER_REPAIR,
            flags::PLAN,
            flags::QUICK,
            flags::FULL,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope losses /data/store
  storescope losses /data/store --after-repair --user-messages --csv --excel -o lost.csv

Use --after-repair before you repair, and with the same replicas: a repaired store no longer shows
what it has lost.

Exit status: 0 nothing is lost; 1 messages are lost; 2 the broker does not start; 3 the store could
not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Export,
        name: "export",
        group: "Repair",
        about: "Print intact messages with their bodies as JSON Lines, reading past any damage",
        paths: "PATH...",
        options: &[
            flags::LOST,
            flags::ZNODES,
            flags::AFTER_REPAIR,
            flags::PLAN,
            flags::QUICK,
            flags::FULL,
            flags::FILTER,
            flags::EXCEPT,
            flags::FORCE,
            flags::JSON,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope export /data/store --lost -o lost.jsonl
  storescope export /data/store --filter 'topic:orders key:4711'

Exit status: 0 done; 1 done, but some lost messages are destroyed; 2 with --lost, the broker does not
start; 3 the store could not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Replicas,
        name: "replicas",
        group: "Diagnose",
        about: "Compare the nodes of a broker group or cluster, and say how to make them equal",
        paths: "NODE...",
        options: &[
            flags::GONE,
            flags::RSH,
            flags::REMOTE_PROGRAM,
            flags::TIMEOUT,
            flags::QUICK,
            flags::FULL,
            flags::VERBOSE,
            flags::JSON,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope replicas k1:/data k2:/data k3:/data
  storescope replicas kafka-0:/data kafka-1:/data --rsh 'kubectl exec -i {} --'
  storescope replicas folder-with-all-nodes

A NODE is a store or its settings file, here or at HOST:PATH, or the file of `storescope summary`.

Exit status: 0 the nodes have the same messages and may start; 1 they differ, or something must be
done first; 3 a store could not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Summary,
        name: "summary",
        group: "Share",
        about: "Write a small file that stands for this node in `replicas`",
        paths: "PATH... -o FILE",
        options: &[flags::QUICK, flags::FULL, flags::LANGUAGE, flags::OUTPUT],
        details: "\
Example:
  storescope summary /data/store -o node1.summary

The file has the names of topics and groups, but no keys or bodies.",
    },
    CommandSpec {
        command: Command::Offsets,
        name: "offsets",
        group: "Diagnose",
        about: "Show where each consumer group resumes, or compare two nodes",
        paths: "PATH [PATH]...",
        options: &[flags::JSON, flags::QUICK, flags::LANGUAGE, flags::OUTPUT],
        details: "\
Examples:
  storescope offsets /data/store
  storescope offsets /data/store other-node.json

A node is a store, or the output of `offsets --json` for it.

Exit status: 0 no warning, or the nodes agree; 1 a warning, or they differ; 2 the broker does not
start; 3 the store could not be read, or the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Check,
        name: "check",
        group: "Diagnose",
        about: "Find damage and inconsistencies, including those that recovery ignores",
        paths: "PATH...",
        options: &[flags::VERBOSE, flags::JSON, flags::QUICK, flags::FULL, flags::LANGUAGE, flags::OUTPUT],
        details: "\
Example:
  storescope check /data/store

Exit status: 0 no warning or error; 1 there are some; 3 the store could not be read, or the arguments
are wrong.",
    },
    CommandSpec {
        command: Command::Dump,
        name: "dump",
        group: "Diagnose",
        about: "Print every message as one line of JSON",
        paths: "PATH...",
        options: &[flags::JSON, flags::OUTPUT],
        details: "\
Example:
  storescope dump /data/store | head",
    },
    CommandSpec {
        command: Command::Compare,
        name: "compare",
        group: "Diagnose",
        about: "Compare two stores, or one store under two versions or settings",
        paths: "PATH [PATH]...",
        options: &[
            flags::WITH,
            flags::DELETE,
            flags::CREATE,
            flags::JSON,
            flags::LANGUAGE,
            flags::OUTPUT,
        ],
        details: "\
Examples:
  storescope compare /data/store /backup/store
  storescope compare /data/store --broker 4.9.3 --with --broker 5.3.3
  storescope compare /data/store --with --delete abort

Exit status: 0 the results and the logs are the same; 1 they differ; 3 a store could not be read, or
the arguments are wrong.",
    },
    CommandSpec {
        command: Command::Report,
        name: "report",
        group: "Share",
        about: "Write an incident report as .html, .md, .json or .svg",
        paths: "PATH... -o FILE",
        options: &[
            flags::OUTPUT,
            flags::LANGUAGE,
            flags::NO_REDACT,
            flags::WORDS,
            flags::FORCE,
            flags::QUICK,
            flags::FULL,
            flags::GONE,
            flags::RSH,
            flags::REMOTE_PROGRAM,
            flags::TIMEOUT,
        ],
        details: "\
Examples:
  storescope report /data/store -o report.html
  storescope report k1:/data k2:/data k3:/data -o report.html

The exit status is that of `recover`, or for several nodes that of `replicas`.",
    },
    CommandSpec {
        command: Command::Capsule,
        name: "capsule",
        group: "Share",
        about: "Save the analysis in one small .zip or .html that opens like the store",
        paths: "PATH... -o FILE",
        options: &[flags::OUTPUT, flags::NO_REDACT, flags::FORCE, flags::QUICK, flags::FULL],
        details: "\
Example:
  storescope capsule /data/store -o case.zip

The names behind the aliases are written to case.names.json. The exit status is that of `recover`.",
    },
    CommandSpec {
        command: Command::Open,
        name: "open",
        group: "Diagnose",
        about: "Serve the page on this machine, for one store or several nodes",
        paths: "[PATH]...",
        options: &[flags::PORT, flags::GONE, flags::RSH, flags::REMOTE_PROGRAM, flags::TIMEOUT, flags::READER],
        details: "\
Examples:
  storescope open /data/store
  storescope open k1:/data k2:/data k3:/data
  storescope open

Several nodes are named as for `replicas`.",
    },
];

/// Each option's name, the name of its value if it takes one, and its help.
pub const OPTIONS: [(&str, Option<&str>, &str); 53] = [
    (flags::VERBOSE, None, "Also print every finding"),
    (flags::JSON, None, "Print JSON"),
    (
        flags::COMMANDS,
        None,
        "Print only the steps' commands for the broker's own tools",
    ),
    (
        flags::STATE,
        None,
        "With --json: add the broker's state after each stage",
    ),
    (
        flags::LOST,
        None,
        "Only messages that the next startup loses, or an earlier one lost",
    ),
    (
        flags::AFTER_REPAIR,
        None,
        "Only messages that stay lost after the advised repair, or after --plan N",
    ),
    (
        flags::FILTER,
        Some("TEXT"),
        "Only messages that match, such as 'topic:orders offset:100..200'; repeat it to add more",
    ),
    (
        flags::EXCEPT,
        Some("FILE"),
        "Leave out the messages that this earlier export has; can be repeated",
    ),
    (
        flags::ZNODES,
        None,
        "Print a script that writes Kafka's topics back into an empty ZooKeeper",
    ),
    (flags::CSV, None, "Print CSV"),
    (
        flags::EXCEL,
        None,
        "With --csv: keep long numbers and Chinese intact in a spreadsheet",
    ),
    (
        flags::USER_MESSAGES,
        None,
        "List only lost user messages: no internal, aborted or expired ones",
    ),
    (
        flags::SH,
        None,
        "Print a script that applies the best plan to a copy of the store",
    ),
    (
        flags::DRY_RUN,
        None,
        "Only print the changes, as without --copy and --in-place",
    ),
    (
        flags::COPY,
        Some("DIR"),
        "Write a repaired copy into this new or empty folder",
    ),
    (
        flags::IN_PLACE,
        None,
        "Repair the store itself; needs --undo",
    ),
    (
        flags::UNDO,
        Some("FILE"),
        "With --in-place: first save what changes in this new file, outside the store",
    ),
    (
        flags::REVERT,
        Some("FILE"),
        "Restore the store from this undo file",
    ),
    (
        flags::FORCE,
        None,
        "With -o: replace a file that is not empty. With --revert: accept changed file times",
    ),
    (
        flags::ALL_NODES,
        None,
        "Make the logs of these nodes equal; --undo and --revert then take a folder",
    ),
    (
        flags::GONE,
        Some("ID"),
        "The node with this ID will never return with its data; can be repeated",
    ),
    (
        flags::RSH,
        Some("COMMAND"),
        "The command that reaches a host, with {} for HOST [default: ssh {}]",
    ),
    (
        flags::REMOTE_PROGRAM,
        Some("PATH"),
        "Where storescope is on the hosts [default: storescope]",
    ),
    (
        flags::PLAN,
        Some("N"),
        "Apply plan N, as `storescope plan` numbers them [default: the best]",
    ),
    (
        flags::SPEED,
        Some("MB/S"),
        "The disk speed for time estimates [default: 150]",
    ),
    (
        flags::WITH,
        None,
        "Apply the options after this one to the second startup",
    ),
    (
        flags::DELETE,
        Some("FILE"),
        "After --with: remove a file or directory, in memory",
    ),
    (
        flags::CREATE,
        Some("FILE"),
        "After --with: add an empty file, in memory",
    ),
    (
        flags::NO_REDACT,
        None,
        "Keep the names of topics, groups and directories",
    ),
    (
        flags::WORDS,
        Some("FILE"),
        "A TOML file with your own summary, impact, timeline and next",
    ),
    (
        flags::PORT,
        Some("N"),
        "The port to listen on [default: any free port]",
    ),
    (
        flags::REPAIR,
        Some("DIR"),
        "Apply a RocketMQ repair that loses nothing, with an undo file in this folder",
    ),
    (
        flags::SAVE,
        Some("DIR"),
        "Before an unclean or held startup, save a redacted capsule in this folder",
    ),
    (
        flags::CHECK_REPLICAS,
        Some("COMMAND"),
        "If another node must lead first, wait until this shell command succeeds",
    ),
    (
        flags::TIMEOUT,
        Some("SECONDS"),
        "The time limit for a silent host [default: 30]",
    ),
    (
        flags::UNDECIDED,
        Some("hold|start"),
        "What to do with a startup that cannot be checked [default: hold]",
    ),
    (
        flags::MAX_LOSS,
        Some("N"),
        "Let a startup destroy up to N user messages [default: 0]",
    ),
    (
        flags::ACCEPT,
        Some("TOKEN"),
        "Accept the loss for which a hold printed this token [also: STORESCOPE_ACCEPT]",
    ),
    // This option is internal: `open` and `guard` pass it to their child processes.
    (flags::READER, None, ""),
    (
        flags::QUICK,
        None,
        "For the advice on a log over 2 GiB, read only the files that startup affects",
    ),
    (
        flags::FULL,
        None,
        "For a log over 2 GiB, also try other versions, and add the check and checksums to a report",
    ),
    (
        flags::LANGUAGE,
        Some("en|zh"),
        "The language of the text [default: en]",
    ),
    (
        flags::OUTPUT,
        Some("FILE"),
        "Write to this file, which must be outside the store",
    ),
    (
        flags::STORE,
        Some("FOLDER"),
        "The store to read, if PATH holds several",
    ),
    (
        flags::BROKER,
        Some("VERSION"),
        "Such as rocketmq-4.9.3 or kafka-3.9.1 [default: inferred]",
    ),
    (
        flags::CONF,
        Some("FILE"),
        "A broker.conf or server.properties, which also gives PATH [default: in or above PATH]",
    ),
    (
        flags::SET,
        Some("KEY=VALUE"),
        "A broker setting; overrides the file, and can be repeated",
    ),
    (
        flags::SETTINGS,
        Some("JSON"),
        "Kafka's topic settings: {\"orders\": {\"retention.ms\": \"-1\"}}",
    ),
    (
        flags::DISK_USAGE,
        Some("PERCENT"),
        "How full the broker's own disk is, for a copy [default: the disk that holds PATH]",
    ),
    (
        flags::BACKUP,
        Some("none"),
        "There is nothing to restore from, so advise what to do without it",
    ),
    (
        flags::REPLICAS,
        Some("N"),
        "The number of copies of the data, this node included [default: from the files]",
    ),
    (
        flags::USER,
        Some("UID[:GID]"),
        "The user that runs the broker [default: inferred from the owners]",
    ),
    (
        flags::AT,
        Some("TIME"),
        "The startup time, such as 2026-12-17T23:00+08:00 [default: now]",
    ),
];
