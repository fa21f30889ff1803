//! Tests logs that are long enough to be scanned in parallel, by web workers in the browser and by
//! threads on the host.

use crate::sampling::sample;
use crate::{case, kafka_archive};
use e2e::{Browser, Page, Result, TempDir};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Command};

/// Returns a body of 0 to 4 MiB. Each order of magnitude is equally likely.
fn random_body(number: u64) -> Vec<u8> {
    let length = number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (42 + number % 22);
    vec![number as u8; length as usize]
}

/// Appends a Kafka batch of one record. Recovery does not parse the record, so any bytes will do.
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

/// Appends records until the log has at least `mib` MiB. Returns the number of the next record.
fn fill(log: &mut Vec<u8>, mut number: u64, mib: usize, one: impl Fn(&mut Vec<u8>, u64)) -> u64 {
    while log.len() < mib << 20 {
        one(log, number);
        number += 1;
    }
    number
}

fn crashed_store(name: &str, log: &[u8]) -> Result<TempDir> {
    let store = TempDir::new(name, |_| ())?;
    fs::create_dir(store.0.join("commitlog"))?;
    fs::write(store.0.join(format!("commitlog/{:020}", 0)), log)?;
    fs::write(store.0.join("abort"), "")?;
    Ok(store)
}

/// Returns the outcome of a dropped store, after checking that `storescope open` gives the same.
fn outcome_of(store: &Path) -> Result<Value> {
    let browser = Browser::on_start_page()?;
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
fn messages_of_any_length_may_span_stripes_before_and_after_the_truncation() -> Result<()> {
    let one = |log: &mut Vec<u8>, number| append(log, number, &random_body(number));
    let mut log = Vec::new();
    // 270 MiB reach into the stripe of the last lane.
    let kept = fill(&mut log, 0, 270, one);
    let damaged = log.len();
    append(&mut log, kept, b"as it was sent");
    log[damaged + 90] ^= 1;
    let all = fill(&mut log, kept + 1, 300, one);
    let unwritten = (330 << 20) - log.len();
    log.resize(330 << 20, 0);

    let outcome = outcome_of(&crashed_store("long-log", &log)?.0)?;
    assert_eq!(outcome["marks"]["processOffset"]["after"], damaged);
    assert_eq!(outcome["ledger"]["cutReadable"]["messages"], all - kept - 1);
    assert_eq!(outcome["ledger"]["unwritten"]["bytes"], unwritten);
    Ok(())
}

/// A tool that mirrors a cluster sends such bodies. They make each stripe guess a wrong first
/// record.
#[test]
fn messages_inside_a_body_are_not_taken_for_log_records() -> Result<()> {
    let (mut log, mut inner) = (Vec::new(), Vec::new());
    (0..500).for_each(|number| append(&mut inner, number, b"mirrored"));
    let outer = fill(&mut log, 0, 30, |log, number| append(log, number, &inner));
    log.resize(32 << 20, 0);

    let outcome = outcome_of(&crashed_store("mirrored-log", &log)?.0)?;
    assert_eq!(outcome["ledger"]["kept"]["messages"], outer);
    Ok(())
}

#[test]
fn a_long_segment_inside_an_archive_is_truncated_at_its_corrupt_batch() -> Result<()> {
    let one = |log: &mut Vec<u8>, number| append_batch(log, number, &random_body(number));
    let mut log = Vec::new();
    let kept = fill(&mut log, 0, 60, one);
    let damaged = log.len();
    fill(&mut log, kept, 70, one);
    log[damaged + 30] ^= 1;
    let folder = TempDir::new("long-segment", |_| ())?;
    let path = folder.0.join("logs.tar");
    let mut archive = tar::Builder::new(fs::File::create(&path)?);
    let mut header = tar::Header::new_gnu();
    header.set_size(log.len() as u64);
    archive.append_data(&mut header, format!("orders-0/{:020}.log", 0), &log[..])?;
    archive.finish()?;

    assert_eq!(outcome_of(&path)?["ledger"]["kept"]["bytes"], damaged);
    Ok(())
}

fn browser_counting_reads() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.cdp("Page.setBypassCSP", &json!({"enabled": true}))?;
    let watch = json!({"source": include_str!("watched_crew.js")});
    browser.cdp("Page.addScriptToEvaluateOnNewDocument", &watch)?;
    browser.goto(Page::shared()?.url())?;
    Ok(browser)
}

/// Opens a store on a fresh page with the given pool settings. Returns the outcome, and the bytes
/// that the pool and the main worker read.
fn recover_with_pool(pool: &Value, store: &Path, browser: &Browser) -> Result<(Value, Value)> {
    browser.js("window.name = arguments[0]", &json!([pool.to_string()]))?;
    let name = store.file_name().unwrap_or_default().to_string_lossy();
    browser.goto(&format!("{}?{name}#store={name}", Page::shared()?.url()))?;
    browser.wait_for_element("#drop")?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[store]),
        |browser| browser.exists("#verdict"),
    )?;
    Ok((browser.outcome()?, browser.js("return read", &json!([]))?))
}

/// A broken worker pool gives the same outcome, only more slowly. So this test checks how many
/// bytes were read.
#[test]
fn the_verdict_and_losses_of_a_long_log_use_the_parallel_scan() -> Result<()> {
    let mut log = Vec::new();
    let all = fill(&mut log, 0, 100, |log, number| {
        append(log, number, &[7; 9000])
    });
    log.resize(101 << 20, 0);
    let store = crashed_store("noted-log", &log)?;
    let (outcome, read) = recover_with_pool(&json!({}), &store.0, &browser_counting_reads()?)?;
    assert_eq!(outcome["ledger"]["kept"]["messages"], all);
    assert_eq!(outcome["losses"]["cut"], 0);
    for by in ["itself", "byCrew"] {
        assert!(read[by].as_u64().unwrap() < 20 << 20, "{read}");
    }
    Ok(())
}

/// The reference is the command line, which other tests compare with the real brokers on the same
/// stores.
#[test]
fn real_stores_give_the_same_outcome_with_any_worker_pool() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let rocketmq = case::of_release(&case::cases_folder(&root).join("4.9.3"));
    let rocketmq = rocketmq
        .iter()
        .filter(|case| case.name.starts_with("fuzz-") && case.starts());
    let kafka = ["own-short-batch", "torn-tail", "crash-undamaged"];
    let kafka = kafka.map(|name| kafka_archive::named(&root, "3.9.2", name).unpacked);
    let stores = rocketmq.take(6).map(case::Case::store).chain(kafka);
    let (browser, storescope) = (browser_counting_reads()?, e2e::command_line()?);
    for (number, store) in sample(stores.enumerate(), 3) {
        let random =
            |what: &str, below: u32| crc32c::crc32c(format!("{what} {number}").as_bytes()) % below;
        let pool = json!({
            "workers": 1 + random("workers", 4),
            "lanes": 1 + random("lanes", 9),
            "least": 0,
            "stripe": (64 << random("stripe", 9)) + random("more", 64),
            "pipe": 8 << random("pipe", 15),
        });
        let store = TempDir::new("any-crew", |folder| store.write_to(folder))?;
        let (outcome, read) = recover_with_pool(&pool, &store.0, &browser)?;
        assert!(read["byCrew"].as_u64() > Some(0), "{pool}");
        let output = Command::new(&storescope)
            .args(["recover", "--json"])
            .args(fixtures::disk::USAGE_OPTION)
            .arg(&store.0)
            .output()?;
        let expected: Value = serde_json::from_slice(&output.stdout)?;
        let [outcome, expected] = [outcome, expected].map(|mut outcome| {
            // A dropped folder shows neither the free space nor the owners.
            let basis = outcome["advice"]["basis"].as_array_mut().unwrap();
            basis.retain(|it| it["subject"] != "space" && it["subject"] != "owners");
            // The page therefore asks to check the disk after a torn write.
            let steps = outcome["advice"]["steps"].as_array_mut().unwrap();
            let text = |part: &Value| part["sentence"].as_str().unwrap().to_owned();
            let checks_disk = |step: &Value| text(step).starts_with("Check that the broker's own");
            if let Some(index) = steps.iter().position(checks_disk) {
                let step = format!(" {}", text(&steps.remove(index)));
                outcome["advice"]["sentence"] = text(&outcome["advice"]).replace(&step, "").into();
            }
            // It does not know the path that a command needs either.
            for step in outcome["advice"]["steps"].as_array_mut().unwrap() {
                step["command"].take();
            }
            outcome
        });
        let [outcome, expected] = crate::recovery::without_steps_of_folder([outcome, expected]);
        assert!(outcome == expected, "store {number}, {pool}");
    }
    Ok(())
}
