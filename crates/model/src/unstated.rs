//! Reads the scopes and the marks of a finding from its facts. That is needed only for findings
//! that state none: those in old capsules, and those of a broker from another package.

use super::effect::AdvisedAction;
use super::finding::{Finding, Marks};
use super::replay::fact::Fact;
use super::scope::{Scope, partition_folder};
use storescope_bytes::store::StorePath;

/// Returns the scopes that the facts name, the most specific first.
pub fn scopes_of(finding: &Finding) -> Vec<Scope> {
    let text = |name| finding.facts.get(name).and_then(Fact::as_text);
    let number = |name| finding.facts.get(name).and_then(Fact::as_number);
    let place = finding.place.as_ref().map(|place| &place.file);
    let is_partition = |label: &&str| !label.contains('/') && partition_folder(label).is_some();
    let partition = [
        text("queue").filter(is_partition),
        text("path"),
        place.map(StorePath::as_str),
    ]
    .into_iter()
    .flatten()
    .find_map(partition_folder);
    let is_setting = finding
        .facts
        .get("key")
        .is_some_and(|key| !key.is_user_data());
    let bytes = match (
        &partition,
        number("position"),
        number("offset").or(number("from")),
    ) {
        (Some(_), Some(position), _) => place
            .and_then(|index| index.as_str().rsplit_once('.'))
            .map(|(segment, _)| StorePath::new(&format!("{segment}.log")))
            .map(|segment| Scope::bytes(segment, position..position.saturating_add(1))),
        (None, _, Some(offset)) if finding.is_about_log_damage() => {
            let end = number("to").or_else(|| offset.checked_add(number("bytes")?));
            Some(Scope::commit_log(
                offset..end.unwrap_or(offset.saturating_add(1)),
            ))
        }
        _ => None,
    };
    [
        text("path")
            .filter(|_| partition.is_none())
            .map(|path| Scope::file(&StorePath::new(path))),
        text("group").map(Scope::group),
        partition.as_ref().map(Scope::partition),
        text("queue")
            .filter(|label| !is_partition(label))
            .map(Scope::queue),
        text("topic").map(Scope::topic),
        text("key").filter(|_| is_setting).map(Scope::setting),
        bytes,
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Returns the marks that earlier releases kept among the facts.
pub fn marks_of(finding: &Finding) -> Marks {
    let facts = &finding.facts;
    let text = |name| facts.get(name).and_then(Fact::as_text);
    let count = |name| u64::try_from(facts.get(name)?.as_number()?).ok();
    let actions = [
        AdvisedAction::Start,
        AdvisedAction::Restore,
        AdvisedAction::Configure,
        AdvisedAction::Unknown,
    ];
    Marks {
        is_item: facts.contains_key("item"),
        is_after_repair: facts.contains_key("afterRepair"),
        is_caused_by_downtime: facts.contains_key("downtime"),
        is_preallocated: facts.contains_key("preallocated"),
        messages: count("intact").or_else(|| count("messages")),
        action: actions
            .into_iter()
            .find(|action| text("action") == Some(action.as_str())),
        rest_of: text("kind")
            .filter(|_| facts.contains_key("more"))
            .map(str::to_owned),
    }
}
