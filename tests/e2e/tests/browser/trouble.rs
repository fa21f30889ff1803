//! A worker that dies takes nothing with it: the page says so in a sentence, the store stays open, and whoever asks next gets an answer.

use e2e::{Browser, Page, Result};
use serde_json::json;

/// The page with its workers in reach, by name. One ends as the browser tells it: with an error event, and silence from then on.
fn open(hash: &str) -> Result<Browser> {
    let browser = Browser::start()?;
    let keep_workers = "window.workers = {};
        window.Worker = class extends Worker {
            constructor(url, options) { super(url, options); workers[options.name] = this; }
            die(message) { this.terminate(); this.dispatchEvent(new ErrorEvent('error', { message })); }
        };";
    browser.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        &json!({ "source": keep_workers }),
    )?;
    browser.goto(&format!("{}{hash}", Page::shared()?.url()))?;
    Ok(browser)
}

fn kill(browser: &Browser, who: &str, message: &str) -> Result<()> {
    let script = "workers[arguments[0]].die(arguments[1])";
    browser.js(script, &json!([who, message]))?;
    Ok(())
}

const NO_MEMORY: &str = "Uncaught RuntimeError: unreachable";

#[test]
fn a_worker_that_dies_while_a_view_asks_is_told_in_a_sentence_and_replaced() -> Result<()> {
    let browser = open("#sample=flipped-byte&view=messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    let all = browser.data("#messages-count", "rows")?;

    kill(&browser, "inspect", NO_MEMORY)?;
    browser.wait_for("the sentence", |browser| browser.exists("#trouble"))?;
    let said = browser.text("#trouble")?;
    assert!(
        said.contains("memory") && !said.contains("unreachable"),
        "{said}"
    );
    assert!(browser.exists("#messages")?, "the store stays open");
    browser.click("#ask-again")?;
    browser.wait_data("#messages-count", "done", "true")?;
    assert_eq!(browser.data("#messages-count", "rows")?, all);
    assert!(!browser.exists("#trouble")?);

    // The one that recovered holds the files as the start left them: they are made again.
    kill(
        &browser,
        "recover",
        "Uncaught RangeError: Maximum call stack size exceeded",
    )?;
    browser.wait_for("the sentence", |browser| browser.exists("#trouble"))?;
    browser.click("#close-trouble")?;
    browser.show("queues")?;
    browser.wait_for("the queues", |browser| {
        browser.exists("[data-lane='TopicA/0']")
    })?;
    browser.click("[data-lane='TopicA/0']")?;
    browser.click("[data-image='reput']")?;
    browser.wait_for("its entries", |browser| {
        browser.exists("#entries tr[data-number]")
    })?;
    Ok(())
}

#[test]
fn a_worker_that_dies_while_it_recovers_is_told_and_the_store_can_be_tried_again() -> Result<()> {
    let browser = open("")?;
    browser.wait_for("the samples", |browser| browser.exists(".sample"))?;
    // It dies before it can answer: with the click.
    browser.js(
        "document.querySelectorAll('.sample')[1].click();
         const wait = setInterval(() => {
             if (!document.querySelector('[aria-busy=true]') || !workers.recover) return;
             clearInterval(wait);
             workers.recover.die(arguments[0]);
         }, 0);",
        &json!([NO_MEMORY]),
    )?;
    browser.wait_for("the sentence", |browser| browser.exists("#failure"))?;
    let said = browser.text("#failure")?;
    assert!(
        said.contains("memory") && !said.contains("unreachable"),
        "{said}"
    );
    browser.click("#try-again")?;
    browser.wait_for("the store", |browser| browser.exists("#verdict"))?;
    Ok(())
}

#[test]
fn the_successor_of_the_worker_that_recovered_has_the_files_for_another_release() -> Result<()> {
    let browser = open("#sample=flipped-byte")?;
    browser.wait_for("the count", |browser| browser.exists("[data-tile='lost']"))?;
    kill(&browser, "recover", NO_MEMORY)?;
    browser.wait_for("the sentence", |browser| browser.exists("#trouble"))?;
    browser.js(
        "location.hash = '#sample=flipped-byte&release=rocketmq-5.1.4'",
        &json!([]),
    )?;
    browser.wait_for("the other start", |browser| {
        Ok(!browser.exists("#trouble, [aria-busy=true]")?)
    })?;
    assert!(browser.exists("#verdict")?);
    assert_eq!(browser.outcome()?["broker"]["release"], "5.1.4");
    Ok(())
}

#[test]
fn an_answer_that_takes_long_shows_how_far_it_is_and_can_be_given_up() -> Result<()> {
    let browser = open("#sample=flipped-byte&view=messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    // As over a store of terabytes: it hears nothing, and tells how far it is.
    let read_on = "const slow = workers.inspect;
        slow.postMessage = () => {};
        const data = { message: JSON.stringify({ Answering: { id: 0, bytes: 2 ** 30, of: 2 ** 41 } }) };
        setInterval(() => slow.dispatchEvent(new MessageEvent('message', { data })), 100);";
    browser.js(read_on, &json!([]))?;
    browser.show("check")?;
    browser.wait_for("how far it is", |browser| {
        browser.exists("#answering progress[value='1073741824']")
    })?;

    browser.click("#give-up")?;
    browser.wait_for("the verdict", |browser| browser.exists("#verdict"))?;
    assert!(!browser.exists("#answering")?);
    browser.show("check")?;
    browser.wait_for("another worker's answer", |browser| {
        browser.exists("#check-view[data-findings]")
    })
}
