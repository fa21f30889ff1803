//! Parts of a store that did not come along: what of its verdict hangs on them.

use crate::broker::{Asked, BadRequest, Broker};
use crate::facts;
use crate::recovery::{Fact, Finding, Outcome, Severity};
use crate::store::{Store, StorePath};
use std::rc::Rc;

/// A larger log is not read once more to see what a missing file decides.
const READ_AGAIN: u64 = 256 << 20;

/// Only a part of a store came along, and the rest is taken as absent: says so, and what of the cut hangs on the file that tells how
/// the broker stopped, by starting once more with it.
pub(super) fn tell(
    broker: &dyn Broker,
    store: &Store,
    asked: &Asked,
    outcome: &mut Outcome,
) -> Result<(), BadRequest> {
    let parts = broker.missing(store);
    if parts.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = parts.iter().map(StorePath::as_str).collect();
    let names = facts! { parts = Fact::word(names.join(", ")) };
    let mut told = vec![Finding::new("parts-missing", Severity::Warning, None, names).limiting()];
    if let Some(stop) = broker
        .family()
        .stop_file
        .map(StorePath::new)
        .filter(|stop| parts.contains(stop))
    {
        let cut = |outcome: &Outcome| {
            let ledger = &outcome.ledger;
            let readable = ledger.cut_readable.bytes;
            readable.saturating_add(ledger.cut_unreadable.bytes)
        };
        let mut facts = facts! { path = &stop, cut = cut(outcome) };
        let is_large = outcome.ledger.total.bytes > READ_AGAIN || outcome.has_many_files();
        let (id, severity) = if is_large {
            ("stop-open", Severity::Warning)
        } else {
            let mut with_stop = store.clone();
            with_stop.insert(stop.clone(), Rc::new(Vec::new()));
            // What the files alone tell of the release stays as it is.
            let asked = Asked {
                release: Some(outcome.broker.asked_as(&outcome.broker.release)),
                ..asked.clone()
            };
            let other = broker.recover(&with_stop, &asked, false, &mut |_| {})?;
            let other = other.outcome;
            facts.insert("other".into(), cut(&other).into());
            match (other.end.kind == outcome.end.kind, cut(&other)) {
                (false, _) => ("stop-ends", Severity::Warning),
                (true, same) if same == cut(outcome) => ("stop-same", Severity::Info),
                (true, _) => ("stop-differs", Severity::Warning),
            }
        };
        told.push(Finding::new(id, severity, None, facts));
    }
    outcome.findings.splice(0..0, told);
    Ok(())
}
