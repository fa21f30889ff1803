//! A log that is long enough to be read ahead, by a worker in the browser and by threads on the host.

use e2e::{Browser, OnDisk, Page, Result};
use std::fs;

/// Longer than the ring that the workers share, so that each slot serves twice.
const LOG: usize = 200 << 20;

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

#[test]
fn messages_of_any_length_lie_across_all_seams_and_the_log_is_cut_at_the_damaged_one() -> Result<()>
{
    let (mut log, mut number) = (Vec::with_capacity(LOG), 0u64);
    while log.len() < LOG - (5 << 20) {
        // From nothing to 4 MiB, each magnitude as often as the others.
        let length = number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (42 + number % 22);
        append(&mut log, number, &vec![number as u8; length as usize]);
        number += 1;
    }
    let damaged = log.len();
    append(&mut log, number, b"as it was sent");
    log[damaged + 90] ^= 1;
    log.resize(LOG, 0);
    let store = OnDisk::new("long-log", |_| ())?;
    fs::create_dir(store.0.join("commitlog"))?;
    fs::write(store.0.join(format!("commitlog/{:020}", 0)), log)?;
    fs::write(store.0.join("abort"), "")?;

    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(&store.0)?;
    let dropped = browser.outcome()?;
    assert_eq!(dropped["marks"]["processOffset"]["after"], damaged);

    let on_host = Page::open(&store.0, &[])?;
    browser.goto(on_host.url())?;
    let opened = browser.outcome()?;
    for part in ["marks", "ledger", "counts", "losses"] {
        assert!(dropped[part].is_object(), "{part}");
        assert_eq!(opened[part], dropped[part]);
    }
    Ok(())
}
