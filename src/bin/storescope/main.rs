//! The command line: the same library for hosts without a browser. Standard output holds the answer alone.

#![deny(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "what is printed may hold a stranger's text: see `terminal`"
)]

mod call;
mod capsule;
mod compare;
mod grammar;
mod losses;
mod offsets;
mod open;
mod plan;
mod progress;
mod screen;
mod stream;
mod terminal;
mod values;
mod wrap;
mod written;

use call::{Call, Command, Parsed};
use progress::{listing, telling};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::SystemTime;
use storescope::broker::{Asked, BadRequest, Recovered};
use storescope::brokers::{self, Opened};
use storescope::language::Language;
use storescope::recovery::outcome::{EndKind, Outcome};
use storescope::recovery::plan::Plan;
use storescope::recovery::{Finding, Severity};
use storescope::report::{self, Format, Wanted};
use storescope::store::{Store, disk};
use storescope::view_model::summary::{edited_notice, summary};
use storescope::view_model::{advice, foreseen, text};
use storescope::what_if::{self, assessment::advise, evidence::evidence_within};
use terminal::{FAILED, note, tell};
use written::NewFile;

#[global_allocator]
static MEMORY: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let status = match call::parse() {
        Ok(Parsed::Call(call)) => run(*call),
        Ok(Parsed::Text(text)) => terminal::answer(text.lines(), 0),
        Ok(Parsed::Usage(error)) => {
            error.lines().for_each(terminal::error_line);
            ExitCode::from(FAILED)
        }
        Err(error) => wrong_call(&error),
    };
    terminal::print_notes();
    status
}

fn run(mut call: Call) -> ExitCode {
    if let (Command::Offsets, Some(other)) = (call.command, &call.beside.path) {
        return offsets::of_two(&call, other);
    }
    let answer: fn(&Call, Opened) -> ExitCode = match call.command {
        Command::Recover => recover,
        Command::Dump => dump,
        Command::Check => check,
        Command::Losses => |call, opened| with_verdict(call, &opened, losses::losses),
        Command::Plan => |call, opened| with_verdict(call, &opened, plan::plan),
        Command::Offsets => |call, opened| with_verdict(call, &opened, offsets::offsets),
        Command::Report => write_report,
        Command::Capsule => |call, opened| capsule::capsule(call, &opened),
        Command::Compare => compare::compare,
        // It reads the store when a page asks.
        Command::Open => return open_page(&call),
    };
    match open(&call.path, &mut call.asked) {
        Ok(opened) => answer(&call, opened),
        Err(error) => wrong_call(&error),
    }
}

fn open_page(call: &Call) -> ExitCode {
    match call.open.is_reader {
        true => open::read(&call.path),
        false => open::open(call),
    }
}

/// The files at a path, as they lie there.
fn dropped(path: &Path, listed: &mut dyn FnMut(usize)) -> Result<Store, String> {
    let mut files = |path: &Path| {
        disk::open(path, listed).map_err(|error| format!("{}: {error}", path.display()))
    };
    let mut dropped = files(path)?;
    // Who owns a capsule has its names beside it.
    let names = capsule::names_of(path);
    if path.is_file() && names.is_file() {
        for (name, file) in files(&names)?.files() {
            dropped.insert(name.clone(), file.clone());
        }
    }
    Ok(dropped)
}

/// Finds the store that was asked for; the settings of a broker.conf beside it are put to use.
fn open(path: &Path, asked: &mut Asked) -> Result<Opened, String> {
    let dropped = match stream::read(path) {
        Some(read) => read.map_err(|error| format!("{}: {error}", path.display()))?,
        None => listing(|listed| dropped(path, listed))?,
    };
    let opened = telling(|tell| brokers::ALL.open(dropped, asked, tell));
    let opened = opened.map_err(|bad| bad.to_string())?;
    *asked = asked.with(opened.conf.as_ref());
    if let Some(about) = &opened.capsule {
        note(&Language::English.plain("capsule.of", &about.facts()));
        let findings = opened.findings.iter();
        for unused in findings.filter(|finding| finding.id.starts_with("names-")) {
            note(&Language::English.finding(unused).to_string());
        }
        about.edited.iter().for_each(|notice| note(notice));
    }
    if let [first, others @ ..] = opened.stores.as_slice()
        && !others.is_empty()
        && asked.store.is_none()
    {
        note(&format!(
            "there are {} stores here, and {first} is read; for another one: --store {}",
            opened.stores.len(),
            others.join(", --store ")
        ));
    }
    Ok(opened)
}

/// For those who read the answer from a file or a pipe: what could not be read, and what to do.
fn tell_unread(opened: &Opened) {
    let gravest = |finding: &&Finding| finding.severity == Severity::Error;
    for finding in opened.findings.iter().filter(gravest) {
        tell(&Language::English.finding(finding).to_string());
    }
}

fn failed(error: &str) -> ExitCode {
    tell(error);
    ExitCode::from(FAILED)
}

fn wrong_call(error: &str) -> ExitCode {
    tell(error);
    terminal::error_line("For more information, try 'storescope --help'.");
    ExitCode::from(FAILED)
}

fn recover(call: &Call, opened: Opened) -> ExitCode {
    // A large log takes a while to read, and this much is known before.
    let preview = call
        .verbose
        .then(|| brokers::foresee(&opened.store, &call.asked));
    for sentence in preview
        .flatten()
        .iter()
        .flat_map(|known| foreseen::sentences(known, call.language))
    {
        terminal::error_line(&format!("note: {sentence}"));
    }
    let asked = call.startup();
    let recovered = telling(|tell| brokers::recover(&opened.store, &asked, call.state, tell));
    let mut recovered = match recovered {
        Ok(recovered) => recovered,
        Err(bad) => return wrong_call(&bad.to_string()),
    };
    recovered
        .outcome
        .findings
        .splice(0..0, opened.findings.clone());
    let plans = assess(call, &opened, &mut recovered, &asked);
    let outcome = &mut recovered.outcome;
    match what_if::candidates(&opened.store, &asked, outcome, &mut |_| {}) {
        Ok(candidates) => outcome.candidates = candidates,
        Err(bad) => return wrong_call(&bad.to_string()),
    }
    brokers::clean_up(&opened.store, &mut recovered, &asked);
    let mut outcome = recovered.outcome;
    text::fill_sentences(&mut outcome);
    let status = plans.as_ref().map_or(FAILED, |_| status(&outcome));
    if call.json {
        return call.print([text::json(&outcome)], status);
    }
    let mut lines = screen::lines(call, &outcome, plans.as_deref(), opened.capsule.is_some());
    if call.verbose {
        lines.push(String::new());
        lines.extend(text::details(&outcome, call.language));
    } else {
        note_ignored_input(call, &outcome);
    }
    call.print_text(lines, status)
}

/// Writes the count of losses and the advice into the outcome. Returns the plans, or `None` if the files could not be read for them.
fn assess(
    call: &Call,
    opened: &Opened,
    started: &mut Recovered,
    asked: &Asked,
) -> Option<Vec<Plan>> {
    let plans =
        telling(|tell| advise(&opened.store, started, asked, call.scope(), &mut drop, tell));
    plans.inspect_err(|error| tell(&error.to_string())).ok()
}

/// A mistyped `--set` key, or an unreadable file that the broker does not use, changes nothing. The answer alone would not show that.
fn note_ignored_input(call: &Call, outcome: &Outcome) {
    let findings = outcome.findings.iter();
    let ignored = ["setting-ignored", "setting-topic-unknown", "unlisted-aside"];
    for finding in findings.filter(|finding| ignored.contains(&finding.id.as_str())) {
        note(&call.language.finding(finding).to_string());
    }
}

/// Recovers the store for a command that builds on the result, and notes what limits that result.
fn with_verdict(
    call: &Call,
    opened: &Opened,
    answer: impl FnOnce(&Call, &Opened, &Recovered) -> ExitCode,
) -> ExitCode {
    // `offsets` prints the time of the startup, and has never assumed one for the simulation.
    let asked = if matches!(call.command, Command::Offsets) {
        call.asked.clone()
    } else {
        call.startup()
    };
    let recovered = telling(|tell| brokers::recover(&opened.store, &asked, false, tell));
    let mut recovered = match recovered {
        Ok(recovered) => recovered,
        Err(bad) => return wrong_call(&bad.to_string()),
    };
    let (outcome, language) = (&mut recovered.outcome, call.language);
    outcome.findings.splice(0..0, opened.findings.clone());
    if outcome.end.kind == EndKind::Unreadable {
        let result = summary(outcome, None, &[], language);
        for sentence in [result.headline]
            .into_iter()
            .chain(result.cause)
            .chain(result.fix)
        {
            tell(&sentence.to_string());
        }
        return ExitCode::from(FAILED);
    }
    note_ignored_input(call, outcome);
    // The text of `plan` starts with the summary, which says all of this.
    if call.command != Command::Plan || call.json || call.sh {
        if outcome.end.fails() {
            text::end(outcome, language)
                .iter()
                .take(1)
                .for_each(|line| note(line));
        }
        for limit in outcome
            .limits()
            .filter(|limit| limit.severity < Severity::Info)
        {
            note(&language.finding(limit).to_string());
        }
    }
    answer(call, opened, &recovered)
}

/// What no count of lost messages says and no plan mends: an answer about either has it too.
fn uncounted(outcome: &Outcome, language: Language) -> impl Iterator<Item = String> {
    let gravest = outcome.hazards();
    let gravest = gravest.filter(|finding| finding.severity == Severity::Error);
    gravest.map(move |finding| language.finding(finding).to_string())
}

fn status(outcome: &Outcome) -> u8 {
    let counts = &outcome.counts;
    let ledger = &outcome.ledger;
    let lost = outcome.losses.is_some_and(|losses| losses.lost() > 0)
        || ledger.cut_readable.bytes > 0
        || ledger.cut_unreadable.bytes > 0
        || counts.queue_entries_cut > 0
        || counts.index_entries_lost > 0
        // What the next hour brings is told, and is no fault of the store.
        || outcome.hazards().any(|hazard| !hazard.is_later());
    match outcome.end.kind {
        EndKind::Unreadable => FAILED,
        // load() came back with true: the process runs, and its start waits.
        EndKind::Hangs if outcome.end.after_load => 1,
        EndKind::Refused | EndKind::Hangs => 2,
        EndKind::Started => u8::from(lost || outcome.is_limited()),
    }
}

fn dump(call: &Call, opened: Opened) -> ExitCode {
    tell_unread(&opened);
    let mut answer = call.answer(0);
    let broker = brokers::of(&opened.store, &call.asked);
    let read = broker.dump(&opened.store, &call.asked, &mut |line| {
        answer.line(&line.to_string());
    });
    let is_unread = |finding: &Finding| finding.severity == Severity::Error;
    let unread = opened.findings.iter().any(is_unread);
    let printed = answer.end(if unread { FAILED } else { 0 });
    match read {
        Ok(()) => printed,
        Err(error) => failed(&error.to_string()),
    }
}

fn check(call: &Call, opened: Opened) -> ExitCode {
    let (store, asked) = (&opened.store, &call.startup());
    let checked = telling(|tell| {
        let started = brokers::recover(store, asked, false, tell)?;
        Ok::<_, BadRequest>((
            brokers::check_started(store, asked, &started.outcome, tell)?,
            started,
        ))
    });
    let (mut checked, mut started) = match checked {
        Ok(both) => both,
        Err(bad) => return wrong_call(&bad.to_string()),
    };
    started
        .outcome
        .findings
        .splice(0..0, opened.findings.clone());
    let mut scope = call.scope();
    scope.all_losses = true;
    // The check itself reports what could not be read.
    let plans = telling(|tell| advise(store, &mut started, asked, scope, &mut drop, tell));
    checked.losses = started.outcome.losses;
    note_ignored_input(call, &started.outcome);
    checked.advice = started.outcome.advice.take();
    if let Some(advice) = checked.advice.as_mut().filter(|_| !call.json) {
        let plans = plans.as_deref().ok();
        advice.sentence = advice::sentence(&started.outcome, plans, call.language).to_string();
    }
    checked.findings.splice(0..0, opened.findings);
    text::fill_finding_sentences(&mut checked.findings);
    let lines = if call.json {
        vec![checked.to_json()]
    } else {
        let notice = edited_notice(&started.outcome, call.language);
        let notice = notice.iter().map(ToString::to_string);
        notice
            .chain(text::findings(&checked, call.language))
            .collect()
    };
    let status = match checked.unread {
        Some(_) => FAILED,
        None => u8::from(checked.above_info() > 0),
    };
    call.print_text(lines, status)
}

fn write_report(call: &Call, opened: Opened) -> ExitCode {
    let Some(output) = &call.output else {
        return wrong_call("report needs -o FILE.html, FILE.md, FILE.json or FILE.svg");
    };
    let Some(format) = Format::of(&output.to_string_lossy()) else {
        return wrong_call(&format!(
            "{} ends in none of .html, .md, .json and .svg",
            output.display()
        ));
    };
    tell_unread(&opened);
    // A text has its picture beside it, as a code host shows it: under a name that is nobody else's.
    let picture = (format == Format::Markdown).then(|| output.with_added_extension("svg"));
    let place = |path: &PathBuf| NewFile::outside(&call.path, path);
    let (place, picture) = match (place(output), picture.as_ref().map(place).transpose()) {
        (Ok(place), Ok(picture)) => (place, picture),
        (Err(error), _) | (_, Err(error)) => return failed(&error),
    };
    let (store, asked) = (&opened.store, &call.asked);
    let evidence =
        match telling(|tell| evidence_within(store, &opened.findings, asked, call.scope(), tell)) {
            Ok(evidence) => evidence,
            Err(untried) => return failed(&untried.to_string()),
        };
    let outcome = &evidence.outcome;
    note_ignored_input(call, outcome);
    let mut status = status(outcome);
    if evidence.losses.is_none() && outcome.end.is_loaded() {
        tell("what is lost could not be counted: the report says why");
        status = FAILED;
    }
    let wanted = Wanted {
        format,
        language: call.language,
        made_ms: now_ms(),
        with_names: call.with_names,
        words: call.words.clone(),
        picture: picture.is_some().then(|| beside(output)),
    };
    let drawn = picture.map_or(Ok(()), |place| {
        let format = Format::Svg;
        let wanted = Wanted {
            format,
            ..wanted.clone()
        };
        place.write(report::report(evidence.clone(), &wanted).as_bytes())
    });
    let written = drawn.and_then(|()| place.write(report::report(evidence, &wanted).as_bytes()));
    match written {
        Ok(()) => ExitCode::from(status),
        Err(error) => failed(&error),
    }
}

/// The name of a text's picture, as an address: a space ends one in Markdown.
fn beside(text: &Path) -> String {
    let picture = text.with_added_extension("svg");
    let name = picture.file_name().unwrap_or_default().to_string_lossy();
    format!("<{}>", name.replace(['<', '>'], ""))
}

/// A clock that stands before 1970 is one that nobody set.
fn now_ms() -> Option<i64> {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    i64::try_from(since.ok()?.as_millis()).ok()
}
