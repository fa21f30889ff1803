//! Logs that are long enough for a crew: of workers in the browser, and of threads on the host.

use crate::{case, kafka_archive};
use e2e::{Browser, OnDisk, Page, Result};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Command};

/// From nothing to 4 MiB, each magnitude as often as the others.
fn any_body(number: u64) -> Vec<u8> {
    let length = number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (42 + number % 22);
    vec![number as u8; length as usize]
}

/// Appends a batch of one record, which a start does not look into.
fn append_batch(log: &mut Vec<u8>, number: u64, record: &[u8]) {
    let covered = [&[0; 22][..], &[0xff; 14], &1u32.to_be_bytes(), record].concat();
    log.extend(number.to_be_bytes());
    log.extend((covered.len() as u32 + 9).to_be_bytes());
    log.extend([0, 0, 0, 0, 2]);
    log.extend(crc32c::crc32c(&covered).to_be_bytes());
    log.extend(covered);
}

/// Appends a message of topic `T`, queue 0, without properties.
fn append(log: &mut Vec<u8>, number: u64, body: &[u8]) {
    let mut sum = flate2::Crc::new();
    sum.update(body);
    let (offset, length) = (log.len() as u64, body.len() as u32);
    for word in [length + 92, 0xdaa3_20a7, sum.sum() & 0x7fff_ffff, 0, 0] {
        log.extend(word.to_be_bytes());
    }
    log.extend([number, offset].map(u64::to_be_bytes).concat());
    log.extend([0; 48]);
    log.extend(length.to_be_bytes());
    log.extend(body);
    log.extend(b"\x01T\0\0");
}

/// Appends records until the log has so many MiB. Returns the next number.
fn fill(log: &mut Vec<u8>, mut number: u64, mib: usize, one: impl Fn(&mut Vec<u8>, u64)) -> u64 {
    while log.len() < mib << 20 {
        one(log, number);
        number += 1;
    }
    number
}

fn crashed_with(name: &str, log: &[u8]) -> Result<OnDisk> {
    let store = OnDisk::new(name, |_| ())?;
    fs::create_dir(store.0.join("commitlog"))?;
    fs::write(store.0.join(format!("commitlog/{:020}", 0)), log)?;
    fs::write(store.0.join("abort"), "")?;
    Ok(store)
}

/// What the page says of it, which the host says too.
fn outcome_of(store: &Path) -> Result<Value> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(store)?;
    let dropped = browser.outcome()?;

    let on_host = Page::open(store, &[])?;
    browser.goto(on_host.url())?;
    let opened = browser.outcome()?;
    for part in ["marks", "ledger", "counts", "losses"] {
        assert!(dropped[part].is_object(), "{part}");
        assert_eq!(opened[part], dropped[part]);
    }
    Ok(dropped)
}

#[test]
fn messages_of_any_length_lie_across_all_seams_before_the_cut_and_behind_it() -> Result<()> {
    let one = |log: &mut Vec<u8>, number| append(log, number, &any_body(number));
    let mut log = Vec::new();
    // Into the last lane's stripe.
    let kept = fill(&mut log, 0, 270, one);
    let damaged = log.len();
    append(&mut log, kept, b"as it was sent");
    log[damaged + 90] ^= 1;
    let all = fill(&mut log, kept + 1, 300, one);
    let unwritten = (330 << 20) - log.len();
    log.resize(330 << 20, 0);

    let outcome = outcome_of(&crashed_with("long-log", &log)?.0)?;
    assert_eq!(outcome["marks"]["processOffset"]["after"], damaged);
    assert_eq!(outcome["ledger"]["cutReadable"]["messages"], all - kept - 1);
    assert_eq!(outcome["ledger"]["unwritten"]["bytes"], unwritten);
    Ok(())
}

/// As a tool sends them that mirrors a cluster: every stripe's guess is wrong.
#[test]
fn stored_messages_in_a_body_are_none_of_the_log() -> Result<()> {
    let (mut log, mut inner) = (Vec::new(), Vec::new());
    (0..500).for_each(|number| append(&mut inner, number, b"mirrored"));
    let outer = fill(&mut log, 0, 30, |log, number| append(log, number, &inner));
    log.resize(32 << 20, 0);

    let outcome = outcome_of(&crashed_with("mirrored-log", &log)?.0)?;
    assert_eq!(outcome["ledger"]["kept"]["messages"], outer);
    Ok(())
}

#[test]
fn a_long_segment_inside_an_archive_is_cut_at_its_damaged_batch() -> Result<()> {
    let one = |log: &mut Vec<u8>, number| append_batch(log, number, &any_body(number));
    let mut log = Vec::new();
    let kept = fill(&mut log, 0, 60, one);
    let damaged = log.len();
    fill(&mut log, kept, 70, one);
    log[damaged + 30] ^= 1;
    let folder = OnDisk::new("long-segment", |_| ())?;
    let path = folder.0.join("logs.tar");
    let mut archive = tar::Builder::new(fs::File::create(&path)?);
    let mut header = tar::Header::new_gnu();
    header.set_size(log.len() as u64);
    archive.append_data(&mut header, format!("orders-0/{:020}.log", 0), &log[..])?;
    archive.finish()?;

    assert_eq!(outcome_of(&path)?["ledger"]["kept"]["bytes"], damaged);
    Ok(())
}

fn watching_crews() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.cdp("Page.setBypassCSP", &json!({"enabled": true}))?;
    let watch = json!({"source": include_str!("watched_crew.js")});
    browser.cdp("Page.addScriptToEvaluateOnNewDocument", &watch)?;
    browser.goto(Page::shared()?.url())?;
    Ok(browser)
}

/// On a fresh page. Beside the outcome: how many bytes were read by whom.
fn read_by(crew: &Value, store: &Path, browser: &Browser) -> Result<(Value, Value)> {
    browser.js("window.name = arguments[0]", &json!([crew.to_string()]))?;
    let name = store.file_name().unwrap_or_default().to_string_lossy();
    browser.goto(&format!("{}?{name}#store={name}", Page::shared()?.url()))?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[store]),
        |browser| browser.exists("#verdict"),
    )?;
    Ok((browser.outcome()?, browser.js("return read", &json!([]))?))
}

/// Where a crew fails the outcome is the same, and only slow.
#[test]
fn verdict_and_losses_of_a_long_log_come_from_the_crews_notes() -> Result<()> {
    let mut log = Vec::new();
    let all = fill(&mut log, 0, 100, |log, number| {
        append(log, number, &[7; 9000])
    });
    log.resize(101 << 20, 0);
    let store = crashed_with("noted-log", &log)?;
    let (outcome, read) = read_by(&json!({}), &store.0, &watching_crews()?)?;
    assert_eq!(outcome["ledger"]["kept"]["messages"], all);
    assert_eq!(outcome["losses"]["cut"], 0);
    for by in ["itself", "byCrew"] {
        assert!(read[by].as_u64().unwrap() < 20 << 20, "{read}");
    }
    Ok(())
}

/// The command line is held to the real brokers on the same stores.
#[test]
fn real_stores_come_to_the_same_with_any_crew() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let rocketmq = case::of_release(&case::cases_folder(&root).join("4.9.3"));
    let rocketmq = rocketmq
        .iter()
        .filter(|case| case.name.starts_with("fuzz-") && case.starts());
    let kafka = ["own-short-batch", "torn-tail", "crash-undamaged"];
    let kafka = kafka.map(|name| kafka_archive::named(&root, "3.9.2", name).unpacked);
    let stores = rocketmq.take(6).map(case::Case::store).chain(kafka);
    let (browser, storescope) = (watching_crews()?, e2e::command_line()?);
    for (number, store) in stores.enumerate() {
        let drawn =
            |what: &str, below: u32| crc32c::crc32c(format!("{what} {number}").as_bytes()) % below;
        let crew = json!({
            "workers": 1 + drawn("workers", 4),
            "lanes": 1 + drawn("lanes", 9),
            "least": 0,
            "stripe": (64 << drawn("stripe", 9)) + drawn("more", 64),
            "pipe": 8 << drawn("pipe", 15),
        });
        let store = OnDisk::new("any-crew", |folder| store.write_to(folder))?;
        let (outcome, read) = read_by(&crew, &store.0, &browser)?;
        assert!(read["byCrew"].as_u64() > Some(0), "{crew}");
        let told = Command::new(&storescope)
            .args(["recover", "--json"])
            .arg(&store.0)
            .output()?;
        let mut told: Value = serde_json::from_slice(&told.stdout)?;
        // The page runs them behind its verdict.
        told.as_object_mut().unwrap().remove("candidates");
        assert!(outcome == told, "store {number}, {crew}");
    }
    Ok(())
}
