//! The reader as a process: requests come on standard input, responses leave on standard output, each frame behind its length. The server starts
//! one for each worker of a page, and ends it with the worker.

use super::super::{dropped, now_ms};
use super::frame::{pack, unpack};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;
use storescope::protocol::Response;
use storescope::reader::{Host, Reader};
use storescope::store::Store;

/// Until nobody asks any more.
pub fn read(path: &Path) -> ExitCode {
    let host = Rc::new(OnHost {
        path: path.to_owned(),
    });
    std::panic::set_hook(Box::new(|info| {
        let why = info.to_string();
        post(&Response::Died { why }, None);
    }));
    let mut reader = Reader::new(host.clone());
    while let Ok(bytes) = next(&mut io::stdin().lock()) {
        let request = unpack(&bytes).ok_or_else(|| "a message without words".to_owned());
        let answered = request.and_then(|(message, text)| {
            let request = serde_json::from_str(message).map_err(|error| error.to_string())?;
            reader.answer(request, text)
        });
        if let Err(why) = answered {
            host.post(&Response::Failed { why }, None);
        }
    }
    ExitCode::SUCCESS
}

fn next(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let mut bytes = vec![0; usize::try_from(u32::from_le_bytes(length)).map_err(io::Error::other)?];
    from.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// A listing tells how far it is after so many files.
const TOLD_FILES: usize = 2000;

struct OnHost {
    path: PathBuf,
}

impl Host for OnHost {
    type File = Held;

    fn dropped(&self) -> Result<Store, String> {
        dropped(&self.path, &mut |files| {
            if files % TOLD_FILES == 0 && files > 0 {
                self.post(&Response::Listing { files }, None);
            }
        })
    }

    /// The system reads ahead by itself.
    fn expect_reading(&self) {}

    fn post(&self, response: &Response, file: Option<Held>) {
        post(response, file);
    }

    fn now(&self) -> i64 {
        now_ms().unwrap_or_default()
    }

    /// A page asks this only of its own workers.
    fn memory(&self) -> f64 {
        0.0
    }
}

fn post(response: &Response, file: Option<Held>) {
    let file = file.unwrap_or_default().0;
    let message = serde_json::to_string(response).map_err(io::Error::other);
    let posted = message.and_then(|message| {
        let frame = pack(&message, &file).ok_or(io::ErrorKind::FileTooLarge)?;
        let length = u32::try_from(frame.len()).map_err(io::Error::other)?;
        let mut out = io::stdout().lock();
        out.write_all(&length.to_le_bytes())?;
        out.write_all(&frame)?;
        out.flush()
    });
    if posted.is_err() {
        // Nobody hears it: the page is gone, and whoever started this for it.
        std::process::exit(0);
    }
}

/// A file on its way to the browser is held in memory. A copy of a large store has no business there.
#[derive(Default)]
struct Held(Vec<u8>);

const MOST_HELD: usize = 256 << 20;

impl Write for Held {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len().saturating_add(bytes.len()) > MOST_HELD {
            return Err(io::Error::other(
                "larger than 256 MiB: make it on the host, with the plan's script or with `storescope losses`",
            ));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
