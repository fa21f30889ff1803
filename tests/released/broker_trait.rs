//! A broker that implements the released trait `Broker` still works in the released `Brokers`.

use crate::architecture::toy::Toy;
use std::rc::Rc;
use storescope::broker::{BadRequest, Broker, BrowseContext, RecoveryOptions, RecoveryResult};
use storescope::brokers::Brokers;
use storescope::contents::filter::Filter;
use storescope::contents::rows::{LogScanProgress, MessageRow, RecoveredLogState, ScanPosition};
use storescope::recovery::Progress;
use storescope::recovery::result::check_report::CheckReport;
use storescope::recovery::result::outcome::{BrokerInfo, Outcome};
use storescope::rocketmq::RocketMq;
use storescope::store::{ReadError, Store, StorePath};

/// The example broker as an implementation of the released trait, with only its required methods.
pub struct ReleasedToy;

impl Broker for ReleasedToy {
    fn family(&self) -> &'static BrokerInfo {
        Toy.family()
    }

    fn recognises(&self, input: &Store, folder: &StorePath) -> bool {
        Toy.recognises(input, folder)
    }

    fn recover(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        with_state: bool,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryResult, BadRequest> {
        Toy.recover(store, options, with_state, progress)
    }

    fn check(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest> {
        Toy.check(store, options, outcome, progress)
    }

    fn search(
        &self,
        contents: BrowseContext<'_>,
        filter: &Filter,
        from: ScanPosition,
        budget: u64,
        hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
    ) -> Result<LogScanProgress, ReadError> {
        Toy.search(contents, filter, from, budget, hit)
    }
}

#[test]
fn a_broker_with_the_released_trait_is_detected_recovered_checked_and_searched() {
    let (brokers, options) = (Brokers(&[&ReleasedToy, &RocketMq]), Default::default());
    let mut input = Store::new("somewhere");
    let log = b"322 one\n536 thr".to_vec();
    input.insert(StorePath::new("backup/toy.log"), Rc::new(log));
    let store = brokers.open(input, &options, &mut drop).unwrap().store;
    let broker = brokers.of(&store, &options);
    assert_eq!(broker.family().name, "Toy");

    let recovered = broker.recover(&store, &options, false, &mut drop);
    let outcome = recovered.unwrap().outcome;
    assert_eq!(outcome.ledger.cut_unreadable.bytes, 7);

    let checked = broker.check(&store, &options, &outcome, &mut drop).unwrap();
    assert_eq!(checked.findings[0].id, "toy-torn");

    let log_state = RecoveredLogState::of(&outcome);
    let contents = BrowseContext::of(&store, &options, &log_state);
    let (filter, from, mut offsets) = (Filter::default(), ScanPosition::default(), Vec::new());
    let mut hit = |_: ScanPosition, _: u64, row: &MessageRow| {
        offsets.push(row.log_offset);
        true
    };
    let searched = broker.search(contents, &filter, from, u64::MAX, &mut hit);
    searched.unwrap();
    assert_eq!(offsets, [Some(0)]);
}
