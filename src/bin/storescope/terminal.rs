//! Does all printing except progress: the result goes to standard output or a file, and errors and
//! notes go to standard error.
//!
//! Names in a store, and the arguments, may be hostile. Control characters are escaped (`\u001b`),
//! so that no name can clear the screen or add a line. The escape is also valid JSON for the same
//! character.

use super::output_file::OutputFile;
use super::unfinished_file::UnfinishedFile;
use std::io::{self, BufWriter, StdoutLock, Write};
use std::process::{self, ExitCode};
use std::sync::Mutex;
use storescope_language::escape::escape_control;
use storescope_language::numbers::with_plain_spaces;

/// The exit status if the arguments are wrong, or something could not be read or written.
pub const EXIT_FAILED: u8 = 3;

/// Notes are printed after the result, so that they are not mistaken for errors.
static NOTES: Mutex<Vec<String>> = Mutex::new(Vec::new());

enum OutputDestination<'f> {
    Stdout(StdoutLock<'static>),
    File(&'f OutputFile, UnfinishedFile),
    Null,
}

impl Write for OutputDestination<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Stdout(out) => out.write(bytes),
            Self::File(_, file) => file.write(bytes),
            Self::Null => Ok(bytes.len()),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Stdout(out) => out.flush(),
            Self::File(_, file) => file.flush(),
            Self::Null => Ok(()),
        }
    }
}

/// Writes a command's result line by line.
pub struct ResultWriter<'f> {
    /// The buffered destination, or the first write error, after which nothing more is written.
    out: io::Result<BufWriter<OutputDestination<'f>>>,
    /// The exit status if the reader closes the pipe early.
    status: u8,
    /// True if the lines are for reading and searching, and false if they are data that must stay
    /// exact.
    is_text: bool,
}

impl<'f> ResultWriter<'f> {
    /// Writes to `file`, or to standard output if there is none. `status` is the exit status if the
    /// pipe is closed early.
    pub fn new(file: Option<&'f OutputFile>, status: u8) -> Self {
        let sink = match file {
            Some(file) if file.is_null_device() => Ok(OutputDestination::Null),
            Some(file) => file
                .create_temporary()
                .map(|temporary| OutputDestination::File(file, temporary)),
            None => Ok(OutputDestination::Stdout(io::stdout().lock())),
        };
        Self {
            out: sink.map(BufWriter::new),
            status,
            is_text: false,
        }
    }

    /// Says whether the result is text for people, in which numbers get plain spaces.
    pub fn for_text(self, is_text: bool) -> Self {
        Self { is_text, ..self }
    }

    /// Writes one line, with its control characters escaped.
    pub fn write_line(&mut self, line: &str) {
        let line = if self.is_text {
            with_plain_spaces(line)
        } else {
            line.into()
        };
        self.write(format_args!("{}\n", escape_control(&line)));
    }

    /// Writes a byte order mark, which tells a spreadsheet that the text is UTF-8.
    pub fn write_byte_order_mark(&mut self) {
        self.write(format_args!("\u{feff}"));
    }

    fn write(&mut self, text: std::fmt::Arguments<'_>) {
        if let Ok(out) = &mut self.out
            && let Err(error) = out.write_fmt(text)
        {
            // Dropping the sink removes an unfinished file.
            self.out = Err(error);
        }
        if let Err(error) = &self.out {
            exit_on_write_error(error, self.status);
        }
    }

    /// Writes all the lines and finishes the output.
    pub fn write_all_lines<L: AsRef<str>>(
        mut self,
        lines: impl IntoIterator<Item = L>,
    ) -> ExitCode {
        for line in lines {
            self.write_line(line.as_ref());
        }
        let status = self.status;
        self.finish(status)
    }

    /// Flushes the output and returns `status`. Exits the process if that fails.
    pub fn finish(self, status: u8) -> ExitCode {
        let sink = self
            .out
            .and_then(|out| out.into_inner().map_err(|error| error.into_error()));
        let ended = sink.and_then(|sink| match sink {
            OutputDestination::Stdout(mut out) => out.flush(),
            OutputDestination::File(file, temporary) => file.persist(temporary),
            OutputDestination::Null => Ok(()),
        });
        match ended {
            Ok(()) => ExitCode::from(status),
            Err(error) => exit_on_write_error(&error, status),
        }
    }
}

/// Exits after a write error. A closed pipe (`| head`) is not a failure.
pub fn exit_on_write_error(error: &io::Error, status: u8) -> ! {
    if error.kind() == io::ErrorKind::BrokenPipe {
        print_notes();
        process::exit(status.into());
    }
    print_error(&format!("the output could not be written: {error}"));
    process::exit(EXIT_FAILED.into());
}

/// Prints lines on standard output.
pub fn print_lines<L: AsRef<str>>(lines: impl IntoIterator<Item = L>, status: u8) -> ExitCode {
    ResultWriter::new(None, status).write_all_lines(lines)
}

/// Prints an error at once.
pub fn print_error(message: &str) {
    print_stderr_line(&format!("storescope: {message}"));
}

/// Prints a line on standard error. A write error is ignored, because it cannot be reported
/// anywhere.
pub fn print_stderr_line(line: &str) {
    let _ = writeln!(io::stderr(), "{}", escape_control(&with_plain_spaces(line)));
}

/// Queues a note for [`print_notes`], unless the same note is already queued.
pub fn queue_note(message: &str) {
    if let Ok(mut notes) = NOTES.lock()
        && !notes.iter().any(|queued| queued == message)
    {
        notes.push(message.to_owned());
    }
}

/// Notes that `option` has no effect without the `needed` one, if `is_unused`.
pub fn note_if_unused(is_unused: bool, option: &str, needed: &str) {
    if is_unused {
        queue_note(&format!("{option} has no effect without {needed}"));
    }
}

/// Removes a queued note that no longer holds.
pub fn withdraw_note(message: &str) {
    if let Ok(mut notes) = NOTES.lock() {
        notes.retain(|queued| queued != message);
    }
}

/// Returns the number of queued notes, for [`discard_notes_after`].
pub fn note_count() -> usize {
    NOTES.lock().map_or(0, |notes| notes.len())
}

/// Discards all but the first `count` notes, because the files that they describe have changed.
pub fn discard_notes_after(count: usize) {
    if let Ok(mut notes) = NOTES.lock() {
        notes.truncate(count);
    }
}

/// Prints the queued notes on standard error.
pub fn print_notes() {
    if let Ok(mut notes) = NOTES.lock() {
        for note in notes.drain(..) {
            print_stderr_line(&format!("note: {note}"));
        }
    }
}

/// Returns the width of the terminal, or `None` if standard output is not one. `COLUMNS` overrides
/// both.
pub fn terminal_width() -> Option<usize> {
    const NARROWEST: usize = 40;
    let given = std::env::var("COLUMNS").ok();
    let measured = || Some(terminal_size::terminal_size_of(io::stdout())?.0.0.into());
    let columns: usize = given.and_then(|text| text.parse().ok()).or_else(measured)?;
    Some(columns.max(NARROWEST))
}
