//! Tests `storescope open`, which serves the page for a store that stays on its host.

use crate::case::{self, Case};
use crate::texts::{assert_text, has_text};
use e2e::{Browser, Page, Result, TempDir};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// Writes the store of a RocketMQ 4.9.3 case into a temporary directory.
fn on_disk(case: &str) -> Result<TempDir> {
    on_disk_as(case, case)
}

fn on_disk_as(name: &str, case: &str) -> Result<TempDir> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3").join(case));
    TempDir::new(name, |folder| case.store().write_to(folder))
}

/// Returns the contents of all files in a directory tree.
fn files(folder: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut contents = BTreeMap::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            contents.extend(files(&path)?);
        } else {
            contents.insert(path.clone(), fs::read(&path)?);
        }
    }
    Ok(contents)
}

/// Returns the HTTP status of a GET request with the given path, `Host` and `Origin`.
fn status(page: &Page, path: &str, host: &str, origin: &str) -> Result<String> {
    let address = page.url().trim_start_matches("http://");
    let address = address.split('/').next().unwrap_or(address);
    let mut connection = TcpStream::connect(address)?;
    write!(
        connection,
        "GET {path} HTTP/1.1\r\nHost: {host}\r\nOrigin: {origin}\r\nConnection: close\r\n\r\n"
    )?;
    let mut answer = String::new();
    connection.take(12).read_to_string(&mut answer)?;
    Ok(answer.split(' ').nth(1).unwrap_or("").to_owned())
}

#[test]
fn a_store_read_in_place_gives_the_same_result_as_a_dropped_one() -> Result<()> {
    let store = on_disk("crash-torn-tail-body")?;
    let before = files(&store.0)?;
    let dropped = Browser::start()?;
    dropped.goto(Page::shared()?.url())?;
    dropped.wait_for_element("#drop")?;
    dropped.drop_store(&store.0)?;

    let options = [["--broker", "rocketmq-4.9.3"], fixtures::disk::USAGE_OPTION];
    let page = Page::open(&store.0, options.as_flattened())?;
    let browser = Browser::start()?;
    browser.goto(page.url())?;
    browser.wait_for_element(".workbench")?;
    assert_eq!(browser.advice()?, dropped.advice()?);
    let (ours, theirs) = (browser.outcome()?, dropped.outcome()?);
    assert_eq!(ours["marks"], theirs["marks"]);
    assert_eq!(ours["broker"]["found"], "asked");

    // Each view queries a different worker. With `open`, each worker is a process on the host.
    browser.show("messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    browser.show("losses")?;
    browser.wait_for_element("#losses")?;
    browser.show("plans")?;
    browser.wait_for_element("#plans")?;

    // The host creates the capsule, and the browser downloads it.
    browser.click("#export")?;
    browser.click("#capsule-save")?;
    browser.wait_for("the capsule", |browser| {
        let status = browser.text("#report-said")?;
        Ok(["capsule.saved", "report.saved"]
            .iter()
            .any(|key| has_text(&status, key, &[])))
    })?;
    assert!(
        !browser.exists("#capsule-format [value=link]")?,
        "the address is a secret"
    );
    browser.click("#export-close")?;

    // A dropped store is still read in the browser.
    let other = on_disk("clean-shutdown")?;
    browser.drop_store(&other.0)?;
    browser.wait_for("the other store", |browser| {
        Ok(!browser.outcome_json()?.contains("\"cut\":1"))
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    assert!(files(&store.0)? == before);
    Ok(())
}

#[test]
fn two_nodes_are_compared_and_each_can_be_opened() -> Result<()> {
    let complete = on_disk("clean-shutdown")?;
    let lagging = on_disk_as("behind", "clean-shutdown")?;
    let log = files(&lagging.0.join("commitlog"))?;
    let (last, _) = log.last_key_value().ok_or("there is no log")?;
    fs::remove_file(last)?;
    let other = lagging.0.to_string_lossy().into_owned();
    let page = Page::open(&complete.0, &[&other])?;
    let browser = Browser::start()?;
    browser.goto(page.url())?;
    let lost = |browser: &Browser| -> Result<(String, String)> {
        browser.wait_for_element("#two-nodes")?;
        let lost = browser.data("#two-nodes", "lost")?;
        let (this, other) = lost.split_once(' ').ok_or("two numbers")?;
        Ok((this.to_owned(), other.to_owned()))
    };
    browser.wait_for_element("#replicas")?;
    browser.show("positions")?;
    let (nothing, cut) = lost(&browser)?;
    assert_eq!(nothing, "0");
    assert_ne!(cut, "0");

    browser.click("#other-node .nodes a")?;
    browser.wait_for_element("#verdict")?;
    browser.show("positions")?;
    assert_eq!(lost(&browser)?, (cut, nothing));
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The store is from a month-old backup, so retention would delete most of it within minutes.
#[test]
fn an_old_store_gets_advice_on_retention() -> Result<()> {
    let store = on_disk_as("old", "crash-intact")?;
    let then = SystemTime::now() - Duration::from_hours(30 * 24);
    for path in files(&store.0)?.keys() {
        File::options().write(true).open(path)?.set_modified(then)?;
    }
    let page = Page::open(&store.0, &fixtures::disk::USAGE_OPTION)?;
    let browser = Browser::start()?;
    browser.goto(page.url())?;
    browser.wait_for("what to do", |browser| {
        Ok(browser.text("#result")?.contains("fileReservedTime"))
    })?;
    assert_text(&browser.text("#cause")?, "statement.clean-up-old", &[]);
    assert!(!browser.exists("#advice.verdict-verified")?);
    browser.wait_for_element("#map .expires")?;
    Ok(())
}

#[test]
fn requests_without_the_token_or_from_another_origin_are_refused() -> Result<()> {
    let store = on_disk("crash-tiny")?;
    let page = Page::open(&store.0, &[])?;
    let address = page.url().trim_start_matches("http://");
    let (host, path) = address.split_once('/').ok_or("there is no path")?;
    let (path, own) = (format!("/{path}"), format!("http://{host}"));
    let port = host.rsplit(':').next().unwrap_or("");
    assert_eq!(status(&page, &path, host, &own)?, "200");
    // An SSH tunnel changes the port.
    assert_eq!(
        status(&page, &path, "localhost:1", "http://localhost:1")?,
        "200"
    );
    assert_eq!(status(&page, "/", host, &own)?, "404");
    assert_eq!(status(&page, "/reader/0", host, &own)?, "404");
    for (host, origin) in [
        (host, "http://example.org".to_owned()),
        (host, "null".to_owned()),
        (
            &*format!("example.org:{port}"),
            format!("http://example.org:{port}"),
        ),
    ] {
        for path in [path.clone(), format!("{path}reader/0")] {
            assert_eq!(
                status(&page, &path, host, &origin)?,
                "403",
                "{host} {origin}"
            );
        }
    }
    Ok(())
}

#[test]
fn without_a_path_the_start_page_is_served_and_a_sample_opens() -> Result<()> {
    let page = Page::open_without_store()?;
    let browser = Browser::start()?;
    browser.goto(page.url())?;
    browser.wait_for_element("#app .sample")?;
    browser.click("#app .sample")?;
    browser.wait_for_element(".workbench")?;
    assert_eq!(browser.outcome()?["end"]["kind"], "started");
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}
