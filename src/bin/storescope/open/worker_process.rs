//! Runs the library's request handler as a child process. Requests arrive on standard input and
//! responses leave on standard output, each as a length-prefixed frame. The server starts one
//! process for each worker of the page, and kills it when the worker ends.

use super::frame::{decode_frame, encode_frame};
use crate::clock::now_ms;
use crate::exit::fail;
use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::rc::Rc;
use storescope_bytes::store::Store;
use storescope_bytes::store::host::Host;
use storescope_engine::Analysis;
use storescope_engine::worker::{RequestHandler, WorkerHost};
use storescope_view::protocol::{Request, Response};

/// Gives a worker process the host settings of `--conf`, as JSON. They name paths on this host, so
/// they are not in the page's address with the other options.
pub const HOST_SETTINGS_VARIABLE: &str = "STORESCOPE_HOST_SETTINGS";

/// What the page does not know about the broker's host.
#[derive(Default, serde::Serialize, serde::Deserialize)]
#[serde(default)]
pub struct HostSettings {
    pub settings: BTreeMap<String, String>,
    pub files: Option<Host>,
}

/// Answers requests about the store at `paths` until standard input is closed.
pub fn serve_requests(paths: &[PathBuf]) -> ExitCode {
    std::panic::set_hook(Box::new(|info| {
        let why = info.to_string();
        write_response(&Response::Died { why }, None);
    }));
    let json = std::env::var(HOST_SETTINGS_VARIABLE).unwrap_or_else(|_| "{}".to_owned());
    let HostSettings { settings, files } = match serde_json::from_str(&json) {
        Ok(settings) => settings,
        Err(error) => return fail(&format!("{HOST_SETTINGS_VARIABLE}: {error}")),
    };
    let host = Rc::new(WorkerProcessEnvironment {
        paths: paths.to_vec(),
        files,
    });
    let mut handler = RequestHandler::new(host.clone());
    while let Ok(frame) = read_frame(&mut io::stdin().lock()) {
        let result = parse_request(&frame, &settings)
            .and_then(|(request, attachment)| handler.answer(request, attachment));
        if let Err(why) = result {
            host.send_response(&Response::Failed { why }, None);
        }
    }
    ExitCode::SUCCESS
}

/// Returns the request in a frame and its attachment. `host_settings` are added to the request's
/// recovery options, because the page does not know them.
fn parse_request<'f>(
    frame: &'f [u8],
    host_settings: &BTreeMap<String, String>,
) -> Result<(Request, &'f str), String> {
    let (message, attachment) = decode_frame(frame).ok_or("malformed request frame")?;
    let mut request = Request::from_json(message).map_err(|error| error.to_string())?;
    if let Request::Recover { asked: options }
    | Request::RecoverNow { asked: options }
    | Request::RecoverAgain { asked: options, .. }
    | Request::Glance { asked: options }
    | Request::OutcomeComplete { asked: options, .. } = &mut request
    {
        options.host_settings.clone_from(host_settings);
    }
    Ok((request, attachment))
}

fn read_frame(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let mut bytes = vec![0; usize::try_from(u32::from_le_bytes(length)).map_err(io::Error::other)?];
    from.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// While a store's files are listed, a progress message is sent to the page after each batch of
/// this many files.
const FILES_PER_PROGRESS_REPORT: usize = 2000;

/// Gives the request handler access to the local disk and to standard output.
struct WorkerProcessEnvironment {
    paths: Vec<PathBuf>,
    files: Option<Host>,
}

impl WorkerHost for WorkerProcessEnvironment {
    type File = DownloadBuffer;

    fn input_files(&self) -> Result<Store, String> {
        let listed = Analysis::list_files_of_host(&self.paths, self.files.as_ref(), &mut |files| {
            if files % FILES_PER_PROGRESS_REPORT == 0 && files > 0 {
                self.send_response(&Response::Listing { files }, None);
            }
        });
        listed.map_err(|error| error.to_string())
    }

    /// Does nothing, because the operating system already reads ahead.
    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, file: Option<DownloadBuffer>) {
        write_response(response, file);
    }

    fn now_ms(&self) -> i64 {
        now_ms().unwrap_or_default()
    }

    /// Returns 0, because the page asks only its web workers for their memory use.
    fn used_memory_bytes(&self) -> f64 {
        0.0
    }
}

fn write_response(response: &Response, file: Option<DownloadBuffer>) {
    let file = file.unwrap_or_default().0;
    let message = serde_json::to_string(response).map_err(io::Error::other);
    let posted = message.and_then(|message| {
        let frame = encode_frame(&message, &file).ok_or(io::ErrorKind::FileTooLarge)?;
        let length = u32::try_from(frame.len()).map_err(io::Error::other)?;
        let mut out = io::stdout().lock();
        out.write_all(&length.to_le_bytes())?;
        out.write_all(&frame)?;
        out.flush()
    });
    if posted.is_err() {
        // Exit quietly, because a failed write means that the server which started this process is
        // gone.
        std::process::exit(0);
    }
}

/// Buffers a download in memory. Its size is limited, so that a copy of a large store cannot
/// exhaust the host's memory.
#[derive(Default)]
struct DownloadBuffer(Vec<u8>);

const MAX_DOWNLOAD_BYTES: usize = 256 << 20;

impl Write for DownloadBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len().saturating_add(bytes.len()) > MAX_DOWNLOAD_BYTES {
            return Err(io::Error::other(
                "larger than 256 MiB: create it on the host, with the plan's script or with `storescope losses`",
            ));
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
