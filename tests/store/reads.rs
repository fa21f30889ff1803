//! How many bytes the command line and the page's worker read of default-size stores. These are
//! counts, so they hold on any machine.

use crate::support::incidents::{LOG, incident, overwrite, zero_middle_page};
use crate::support::scratch::Scratch;
use std::cell::RefCell;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use storescope_bytes::store::stripes::{ScanTask, ScanThreadPool, StripeResults};
use storescope_bytes::store::{ReadAt, ReadError, Store, disk};
use storescope_engine::worker::RequestHandler;
use storescope_engine::worker::WorkerHost;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::log_records::WindowRequest;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::protocol::{Answer, Question, Request, Response};

const MIB: u64 = 1 << 20;
/// 2026-12-25T23:30Z, shortly after the stores were written.
const NOW_MS: i64 = 1_798_241_400_000;

/// A file as a browser presents it: without holes, and read in large blocks.
#[derive(Clone)]
struct BrowserFile {
    file: Arc<File>,
    size: u64,
    bytes_read: Arc<AtomicU64>,
}

impl ReadAt for BrowserFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn preferred_read_size(&self) -> usize {
        1 << 20
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let threads = usize::from(task.size() >= 4 * MIB);
        ScanThreadPool::start_scan(self, task, threads)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.bytes_read
            .fetch_add(buf.len() as u64, Ordering::Relaxed);
        self.file.read_exact_at(buf, offset).unwrap();
        Ok(())
    }
}

struct Browser {
    store: Store,
    has_idle_time: bool,
    bytes_read: Arc<AtomicU64>,
    /// Each response, with the number of bytes that had been read when it was sent.
    responses: RefCell<Vec<(Response, u64)>>,
}

impl WorkerHost for Browser {
    type File = Vec<u8>;

    fn input_files(&self) -> Result<Store, String> {
        Ok(self.store.clone())
    }

    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, _: Option<Vec<u8>>) {
        let entry = (response.clone(), self.bytes_read.load(Ordering::Relaxed));
        self.responses.borrow_mut().push(entry);
    }

    fn now_ms(&self) -> i64 {
        NOW_MS
    }

    fn used_memory_bytes(&self) -> f64 {
        0.0
    }

    fn verifies_zeros_when_idle(&self) -> bool {
        self.has_idle_time
    }
}

pub struct Worker {
    host: Rc<Browser>,
    reader: RequestHandler<Browser>,
}

impl Worker {
    fn with(folder: &Path, has_idle_time: bool) -> Self {
        let bytes_read = Arc::new(AtomicU64::new(0));
        let listed = disk::open(folder, &mut |_| {}).unwrap();
        let mut store = Store::new("store");
        for (path, file) in listed.files() {
            let file = BrowserFile {
                size: file.size(),
                file: File::open(folder.join(path.as_str())).unwrap().into(),
                bytes_read: bytes_read.clone(),
            };
            store.insert(path.clone(), Rc::new(file));
        }
        Self::on(store, has_idle_time, bytes_read)
    }

    pub fn on(store: Store, has_idle_time: bool, bytes_read: Arc<AtomicU64>) -> Self {
        let host = Rc::new(Browser {
            store,
            has_idle_time,
            bytes_read,
            responses: RefCell::default(),
        });
        let reader = RequestHandler::new(host.clone());
        Self { host, reader }
    }

    fn send(&mut self, request: Request) {
        self.reader.answer(request, "").unwrap();
    }

    pub fn recover(&mut self) {
        let asked = RecoveryOptions::default();
        self.send(Request::Recover { asked });
    }

    pub fn ask(&mut self, question: Question) -> Answer {
        self.send(Request::Ask { id: 0, question });
        match self.host.responses.borrow_mut().pop() {
            Some((Response::Answered { answer, .. }, _)) => answer,
            other => panic!("{other:?}"),
        }
    }

    fn verify(&mut self) {
        while self.reader.is_provisional() {
            self.reader.verify_next_trailing_zeros_chunk().unwrap();
        }
    }

    fn bytes_read(&self) -> u64 {
        self.host.bytes_read.load(Ordering::Relaxed)
    }

    /// Returns the responses that change what the page shows, without repetitions, and the bytes
    /// read before each.
    fn events(&self) -> (Vec<&'static str>, Vec<u64>) {
        let name = |response: &Response| match response {
            Response::Verifying { .. } => Some("verifying"),
            Response::Recovered { .. } => Some("recovered"),
            Response::Revised => Some("revised"),
            Response::Verified => Some("verified"),
            _ => None,
        };
        let responses = self.host.responses.borrow();
        let named = responses
            .iter()
            .filter_map(|(response, read)| Some((name(response)?, *read)));
        let mut events: Vec<_> = named.collect();
        events.dedup_by_key(|(name, _)| *name);
        events.into_iter().unzip()
    }
}

fn zeroed_page() -> Scratch {
    zero_middle_page(incident("rocketmq-5.3.3-killed"))
}

/// The store has 23 MB of messages in 2,509 MiB of files.
#[test]
fn the_timeline_comes_before_the_unused_space_is_read_and_that_is_read_once() {
    let store = zeroed_page();
    let mut worker = Worker::with(&store.store, true);
    worker.recover();
    let Answer::Plans(Ok(plans)) = worker.ask(Question::PlansNow) else {
        panic!("no plans");
    };
    assert!(plans.len() > 1);
    let provisional = worker.bytes_read();
    worker.verify();
    worker.ask(Question::Positions);
    let (events, read) = worker.events();
    assert_eq!(events, ["verifying", "recovered", "verifying", "verified"]);
    let (total, size) = (worker.bytes_read(), worker.host.store.bytes());
    println!(
        "MiB read: {:?}",
        [read[1], provisional, total, size].map(|bytes| bytes / MIB)
    );
    assert!(read[1] <= 200 * MIB && provisional <= 300 * MIB);
    assert!(total <= size * 14 / 10);

    // Another worker looks at the same files, and an edit opens them again.
    let mut other = Worker::with(&store.store, false);
    for (response, _) in worker.host.responses.take() {
        if let Response::ZeroTails(tails) = response {
            other.send(Request::ZeroTails(tails));
        }
    }
    other.recover();
    assert!(other.bytes_read() <= 200 * MIB);
    let path = storescope_bytes::store::StorePath::new("checkpoint");
    let asked = RecoveryOptions {
        edits: vec![storescope_model::edit::Edit::Delete { path }],
        ..RecoveryOptions::default()
    };
    worker.send(Request::Recover { asked });
    assert_eq!(worker.events().0, ["recovered"]);
    assert!(worker.bytes_read() - total <= 200 * MIB);
}

#[test]
fn data_in_the_unused_space_revises_the_result_before_it_is_exported() {
    let store = zeroed_page();
    overwrite(&store.store.join(LOG), 700 * MIB + 5, b"stray");
    let [mut provisional, mut exact] = [true, false].map(|idle| Worker::with(&store.store, idle));
    provisional.recover();
    exact.recover();
    assert!(provisional.ask(Question::Json) == exact.ask(Question::Json));
    assert_eq!(
        provisional.events().0[1..],
        ["recovered", "verifying", "revised", "recovered", "verified"]
    );
    assert_eq!(exact.events().0, ["recovered"]);
}

#[test]
fn questions_share_one_assessment() {
    let store = incident("kafka-killed-128-mib-segment");
    let mut worker = Worker::with(&store.store, true);
    worker.recover();
    let plans = worker.ask(Question::PlansNow);
    worker.verify();
    let before = worker.bytes_read();
    assert_eq!(worker.ask(Question::PlansNow), plans);
    worker.ask(Question::Json);
    assert_eq!(worker.bytes_read(), before);
}

/// Returns the MiB that one call reads, by the kernel's count.
#[cfg(target_os = "linux")]
pub fn mib_read(command: &str, store: &Path) -> u64 {
    let script = r#""$0" "$@" >/dev/null 2>&1; [ $? -le 1 ] && cat /proc/$$/io"#;
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", script, env!("CARGO_BIN_EXE_storescope"), command]);
    shell.arg(store).args(fixtures::disk::usage_option(store));
    let output = shell.output().unwrap();
    let mut lines = crate::support::scratch::stdout(&output).lines();
    let bytes = lines.find_map(|line| line.strip_prefix("rchar: "));
    bytes.expect("the command failed").parse::<u64>().unwrap() / MIB
}

/// `scp` and zip files fill the holes. The commit log stays sparse here, which saves writing 2 GiB.
#[cfg(target_os = "linux")]
#[test]
fn every_command_reads_preallocated_space_once() {
    let store = zeroed_page();
    let mut dense = 0;
    for (path, file) in disk::open(&store.store, &mut |_| {}).unwrap().files() {
        if !path.as_str().starts_with("commitlog") {
            let path = store.store.join(path.as_str());
            std::fs::write(&path, std::fs::read(&path).unwrap()).unwrap();
            dense += file.size() / MIB;
        }
    }
    for command in ["recover", "check", "losses", "plan"] {
        let read = mib_read(command, &store.store);
        assert!(read <= dense * 14 / 10, "{command}: {read} MiB of {dense}");
    }
}

#[test]
fn a_worker_without_a_recovery_gives_the_same_times_for_the_axis() {
    let store = zeroed_page();
    let [mut recovered, mut other] = [(); 2].map(|()| Worker::with(&store.store, true));
    recovered.recover();
    let request = WindowRequest {
        ticks: vec![0, 1 << 20, 20 << 20],
        ..WindowRequest::default()
    };
    let question = Question::LogTimes(request.clone());
    assert_eq!(question.required_snapshot(), StoreSnapshotPoint::Before);
    let answers = [
        recovered.ask(Question::LogWindow(request)),
        other.ask(question),
    ];
    let [Answer::LogWindow(Ok(full)), Answer::LogWindow(Ok(early))] = answers else {
        panic!("{answers:?}");
    };
    assert_eq!((early.times.len(), early.times), (3, full.times));
}
