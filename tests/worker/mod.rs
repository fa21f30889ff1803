//! The page's worker and the command line must agree on every recorded store, when the page
//! takes the startup time from its clock.

#[cfg(unix)]
mod clusters;
mod host;
mod saved_lists;

use crate::support::incidents::{incident, json};
use crate::support::scratch::{cases, with_fixed_disk_usage};
use rayon::prelude::*;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::path::PathBuf;
use std::rc::Rc;
use storescope_bytes::store::Store;
use storescope_engine::Analysis;
use storescope_engine::worker::{RequestHandler, WorkerHost};
use storescope_model::broker::RecoveryOptions;
use storescope_view::protocol::{Answer, Question, Request, Response};

/// 2027-01-05T00:00Z. Retention and timers affect the stores by then, so the clock matters.
const NOW_MS: i64 = 1_799_107_200_000;

struct Page {
    store: PathBuf,
    json: RefCell<Value>,
    /// The losses that the page shows beside its timeline.
    counted: RefCell<Value>,
}

impl WorkerHost for Page {
    type File = Vec<u8>;

    fn input_files(&self) -> Result<Store, String> {
        Analysis::list_files(std::slice::from_ref(&self.store), &mut drop)
            .map(with_fixed_disk_usage)
            .map_err(|error| error.to_string())
    }

    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, _: Option<Vec<u8>>) {
        match response {
            Response::Answered {
                answer: Answer::Json(text),
                ..
            } => drop(self.json.replace(serde_json::from_str(text).unwrap())),
            Response::Counted { losses, .. } => drop(self.counted.replace(json!(losses))),
            _ => {}
        }
    }

    fn now_ms(&self) -> i64 {
        NOW_MS
    }

    fn used_memory_bytes(&self) -> f64 {
        0.0
    }
}

/// Returns the outcome that the page exports, with the losses that it shows as `shown`.
fn outcome_on_page(store: PathBuf) -> Value {
    let page = Rc::new(Page {
        store,
        json: RefCell::default(),
        counted: RefCell::default(),
    });
    let mut worker = RequestHandler::new(page.clone());
    let asked = RecoveryOptions::default();
    worker.answer(Request::RecoverNow { asked }, "").unwrap();
    for question in [Question::PlansNow, Question::Json] {
        worker.answer(Request::Ask { id: 1, question }, "").unwrap();
    }
    let mut outcome = page.json.take();
    outcome["shown"] = page.counted.take();
    outcome
}

#[test]
fn the_page_counts_the_timed_messages_that_a_long_outage_skips() {
    let outcome = outcome_on_page(incident("rocketmq-5.3.3-killed").store.clone());
    for losses in [&outcome["shown"], &outcome["losses"]] {
        let count = |name: &str| losses[name].as_u64().unwrap();
        let (timed, undecided_transactions) = (365, 138);
        assert_eq!(
            count("undelivered") - count("internal"),
            timed + undecided_transactions
        );
    }
}

/// One store in eight is compared, and all of them if `EVERY` is set.
#[test]
fn the_worker_gives_the_verdict_and_the_counts_of_the_command_line() {
    let mut names: Vec<String> = std::fs::read_dir(cases().join("incidents"))
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter_map(|name| Some(name.split_once(".tar.")?.0.to_owned()))
        .collect();
    names.sort();
    let step = fixtures::sampling::step(8);
    let differences = |name: &String| {
        let store = incident(name).with(&format!("--at {NOW_MS}"));
        let mut of_command = json(&store, "recover");
        of_command["shown"] = of_command["losses"].clone();
        // Only the command is given the disk's usage, so only the page asks to check it.
        let mut on_page = outcome_on_page(store.store.clone());
        let step = storescope_language::Language::English.text("fix.check-space");
        let advice = &mut on_page["advice"]["sentence"];
        *advice = json!(advice.as_str().unwrap().replace(&format!(" {step}"), ""));
        // The page's JSON has no startup time, and so cannot rule out an early delivery.
        if on_page["problems"]
            .to_string()
            .contains("hazard-delivery-time")
        {
            let no_fault = storescope_language::Language::English.text("summary.only-downtime");
            let advice = &mut of_command["advice"]["sentence"];
            *advice = json!(
                advice
                    .as_str()
                    .unwrap()
                    .replace(&format!(" {no_fault}"), "")
            );
        }
        // The page saves the lists by steps of their own, so only the headline is the same.
        if of_command["advice"]["sentence"]
            .to_string()
            .contains("incident folder")
        {
            for outcome in [&mut on_page, &mut of_command] {
                let advice = &mut outcome["advice"]["sentence"];
                *advice = json!(advice.as_str().unwrap().split(". ").next());
            }
        }
        let outcomes = [on_page, of_command];
        assert!(outcomes[0]["advice"].is_object(), "{name}");
        let members = [
            "/advice/action",
            "/advice/sentence",
            "/advice/claims",
            "/advice/dependsOn",
            "/losses",
            "/shown",
            "/counts",
            "/ledger",
        ];
        Vec::from_iter(members.into_iter().filter_map(|member| {
            let [page, command] = outcomes.each_ref().map(|outcome| outcome.pointer(member));
            (page != command).then(|| json!([name, member, page, command]).to_string())
        }))
    };
    let all: Vec<String> = names
        .par_iter()
        .step_by(step)
        .flat_map(differences)
        .collect();
    assert!(all.is_empty(), "{all:#?}");
}
