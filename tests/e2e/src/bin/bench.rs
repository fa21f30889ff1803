//! The browser part of `cargo xtask bench`: measures how long the page takes to show a verdict,
//! after a drop and with `storescope open`.

use e2e::{Browser, Page, Result, usage};
use serde_json::{Value, json};
use std::{env, path::Path, thread, time::Duration};

const ROUNDS: usize = 5;

fn main() -> Result<()> {
    let arguments: Vec<String> = env::args().skip(1).collect();
    match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["advice", name, store, gib] => measure_advice(name, Path::new(store), gib.parse()?),
        ["log", name, store, settings] => measure_long_log(name, Path::new(store), settings),
        ["incident", store] => measure_default_store(Path::new(store)),
        ["large", store, small] => measure_large_stores(Path::new(store), Path::new(small)),
        ["many", store, tar, queues] => {
            measure_many_partitions(Path::new(store), Path::new(tar))?;
            measure_many_queues(Path::new(queues))
        }
        _ => Err("bench advice NAME STORE GIB | log NAME STORE SETTINGS | incident STORE | large STORE STORE | many STORE TAR STORE".into()),
    }
}

/// Compares the CPU time until the page's complete advice with that of a bare read of its `gib`.
fn measure_advice(name: &str, store: &Path, gib: f64) -> Result<()> {
    let visit = Visit::first_screen("")?;
    let before = cpu_seconds_once_idle();
    let visit = visit.with(store)?;
    let cost_until = |event| visit.until(event).map(|_| usage::cpu_seconds() - before);
    let (timeline, advice) = (cost_until("outcome")?, cost_until("plans")?);
    let memory = usage::peak_mib();
    drop(visit);

    let visit = Visit::first_screen("")?;
    // The first read fills the page cache.
    visit.time_without_page(store, "bareRead(0.25)")?;
    let before = cpu_seconds_once_idle();
    visit.number(&format!("bareRead({gib})"))?;
    let bare = usage::cpu_seconds() - before;
    let ratio = advice / bare;
    println!("| {name}: a bare read in the browser | {bare:.1} CPU-seconds | |");
    println!("| {name}: the page's Timeline | {timeline:.1} CPU-seconds | |");
    println!(
        "| {name}: the page's advice | {advice:.1} CPU-seconds, {memory} MiB, {ratio:.2}× | 600 MiB, 1.5× |"
    );
    Ok(())
}

/// Waits up to a minute for the browser to finish loading, and returns its CPU time so far.
fn cpu_seconds_once_idle() -> f64 {
    let mut seconds = usage::cpu_seconds();
    for _ in 0..60 {
        thread::sleep(Duration::from_secs(1));
        let before = std::mem::replace(&mut seconds, usage::cpu_seconds());
        if seconds - before < 0.2 {
            break;
        }
    }
    seconds
}

/// Compares recovery of a long log with the browser's fastest plain read. `settings` has the form
/// of command-line options.
fn measure_long_log(name: &str, store: &Path, settings: &str) -> Result<()> {
    let options: Vec<&str> = settings.split_whitespace().collect();
    let folder = store.file_name().unwrap_or_default().to_string_lossy();
    let link = format!("#store={folder}{}", settings.replace("--set ", "&set."));
    let [ratio, task, of_open] = medians(ROUNDS, || {
        let read = Visit::first_screen("")?.time_without_page(store, "bestRead()")?;
        let (dropped, task) = Visit::first_screen(&link)?.with(store)?.verdict()?;
        Ok([
            read / dropped,
            task,
            dropped / time_with_open(store, &options)?.0,
        ])
    })?;
    println!(
        "| {name}, dropped: speed relative to the fastest read into wasm | {ratio:.2} | 0.7 |"
    );
    println!("| {name}, dropped: longest task of the main thread | {task:.0} ms | 100 |");
    println!("| {name}, through `open`: speed relative to a drop | {of_open:.1} | |");
    Ok(())
}

/// Measures a store with default file sizes, most of which is unused space.
fn measure_default_store(store: &Path) -> Result<()> {
    let [timeline, early_mib, plans, verified, all_mib] = medians(3, || {
        let visit = Visit::first_screen("")?;
        let before = usage::mib_read();
        let visit = visit.with(store)?;
        let timeline = visit.until_polling("outcome", Duration::from_millis(20))?;
        let early = usage::mib_read() - before;
        let (plans, verified) = (visit.until("plans")?, visit.until("verified")?);
        let all = usage::mib_read() - before;
        Ok([timeline / 1e3, early, plans / 1e3, verified / 1e3, all])
    })?;
    let name = "23 MB in 2,516 MiB of files, dropped";
    println!("| {name}: the timeline | {timeline:.1} s | 3 |");
    println!("| {name}: read until then | {early_mib:.0} MiB | 200 |");
    println!("| {name}: the plans | {plans:.1} s | |");
    println!("| {name}: the verified result | {verified:.1} s | |");
    println!("| {name}: total read | {all_mib:.0} MiB | 3,522 |");
    Ok(())
}

/// Measures stores that are too large for a browser's memory.
fn measure_large_stores(store: &Path, small_messages: &Path) -> Result<()> {
    let [preview, stopped] = medians(ROUNDS, || {
        let visit = Visit::drop_on_start_page(store)?;
        Ok([visit.until("foreseen")?, visit.number("cancel()")?])
    })?;
    println!("| 20 GiB, dropped: time to the preview | {preview:.0} ms | 500 |");
    println!("| 20 GiB, dropped: from Cancel to the start page | {stopped:.0} ms | 200 |");
    for (name, store) in [("20 GiB", store), ("16 million messages", small_messages)] {
        let visit = Visit::drop_on_start_page(store)?;
        let (_, task) = visit.verdict()?;
        let memory = visit.number("wasmMiB()")?;
        println!("| {name}, dropped, all rebuilt: wasm memory | {memory:.0} MiB | 256 |");
        println!("| {name}, dropped: longest task of the main thread | {task:.0} ms | 100 |");
    }
    Ok(())
}

fn measure_many_partitions(store: &Path, tar: &Path) -> Result<()> {
    let row = |way: &str, rounds, verdict: &dyn Fn() -> Result<(f64, f64)>| -> Result<()> {
        let [took, task] = medians(rounds, || verdict().map(Into::into))?;
        println!(
            "| 2,000 partitions, {way}: the verdict | {:.1} s | 3 |",
            took / 1e3
        );
        println!(
            "| 2,000 partitions, {way}: longest task of the main thread | {task:.0} ms | 100 |"
        );
        Ok(())
    };
    row("through `open`", ROUNDS, &|| time_with_open(store, &[]))?;
    row("dropped as a .tar", ROUNDS, &|| {
        Visit::drop_on_start_page(tar)?.verdict()
    })?;
    let [first] = medians(ROUNDS, || {
        Ok([Visit::drop_on_start_page(store)?.until("foreseen")? / 1e3])
    })?;
    println!("| 2,000 partitions, dropped as a folder: time to the preview | {first:.1} s | 3 |");
    row("dropped as a folder", 1, &|| {
        Visit::drop_on_start_page(store)?.verdict()
    })?;
    let seconds = Visit::first_screen("")?.time_without_page(store, "handOut()")? / 1e3;
    println!(
        "| 2,000 partitions: the browser's own time to list and read the files | {seconds:.1} s | |"
    );
    Ok(())
}

fn measure_many_queues(store: &Path) -> Result<()> {
    let [opened, dropped] = medians(ROUNDS, || {
        let (dropped, _) = Visit::drop_on_start_page(store)?.verdict()?;
        Ok([time_with_open(store, &[])?.0 / 1e3, dropped / 1e3])
    })?;
    println!("| 2,000 queues, through `open`: the verdict | {opened:.1} s | |");
    println!("| 2,000 queues, dropped: the verdict | {dropped:.1} s | |");
    Ok(())
}

fn medians<const N: usize>(
    rounds: usize,
    round: impl Fn() -> Result<[f64; N]>,
) -> Result<[f64; N]> {
    let mut all = (0..rounds).map(|_| round()).collect::<Result<Vec<_>>>()?;
    Ok(std::array::from_fn(|figure| {
        all.sort_by(|one, other| one[figure].total_cmp(&other[figure]));
        all[rounds / 2][figure]
    }))
}

/// Times the verdict with `storescope open`, from the browser's request for the page. Also returns
/// the longest main-thread task.
fn time_with_open(store: &Path, options: &[&str]) -> Result<(f64, f64)> {
    let page = Page::open(store, options)?;
    Visit::new(page.url())?.verdict()
}

/// A fresh browser in which `bench.js` times the page's events.
struct Visit(Browser);

impl Visit {
    fn new(url: &str) -> Result<Self> {
        let browser = Browser::start_cold()?;
        browser.set_viewport(1280, 720)?;
        // The plain read starts workers from blobs, which the page's policy forbids.
        browser.cdp("Page.setBypassCSP", &json!({"enabled": true}))?;
        let watch = json!({"source": include_str!("bench.js")});
        browser.cdp("Page.addScriptToEvaluateOnNewDocument", &watch)?;
        // A browser that has just started keeps both cores busy for a while.
        thread::sleep(Duration::from_secs(2));
        browser.goto(url)?;
        Ok(Self(browser))
    }

    /// Opens the start page and waits as long as a user needs to find a directory.
    fn first_screen(link: &str) -> Result<Self> {
        let visit = Self::new(&format!("{}{link}", Page::shared()?.url()))?;
        visit.until("drop")?;
        thread::sleep(Duration::from_secs(2));
        Ok(visit)
    }

    fn drop_on_start_page(store: &Path) -> Result<Self> {
        Self::first_screen("")?.with(store)
    }

    fn with(self, store: &Path) -> Result<Self> {
        self.0.drop_paths("#drop", &[store])?;
        Ok(self)
    }

    /// Times a function of `bench.js` on a dropped store. The page does not receive the drop.
    fn time_without_page(&self, store: &Path, work: &str) -> Result<f64> {
        self.evaluate("keepsDrop = true")?;
        self.0.drop_paths("#drop", &[store])?;
        self.number(work)
    }

    /// Returns the milliseconds until the verdict, and those of the longest main-thread task until
    /// a second after it.
    fn verdict(&self) -> Result<(f64, f64)> {
        let took = self.until("verdict")?;
        thread::sleep(Duration::from_secs(1));
        Ok((took, self.number("longestTask")?))
    }

    /// Returns the milliseconds until an element appeared. The page records the time itself,
    /// because frequent polling would slow it down.
    fn until(&self, id: &str) -> Result<f64> {
        self.until_polling(id, Duration::from_millis(250))
    }

    fn until_polling(&self, id: &str, interval: Duration) -> Result<f64> {
        for _ in 0..300_000 / interval.as_millis() {
            if let Some(took) = self.evaluate(&format!("came.{id}"))?.as_f64() {
                return Ok(took);
            }
            thread::sleep(interval);
        }
        Err(format!("timed out waiting for #{id}").into())
    }

    fn number(&self, what: &str) -> Result<f64> {
        Ok(serde_json::from_value(self.evaluate(what)?)?)
    }

    fn evaluate(&self, what: &str) -> Result<Value> {
        self.0.js(&format!("return bench.{what}"), &json!([]))
    }
}
