//! Describes lost messages, both one by one and as totals.

use crate::common::broker_terms;
use std::collections::BTreeMap;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::contents::loss_table::{LostOffsets, LostTopic};
use storescope_model::facts;
use storescope_model::result::losses::{Loss, LossCount, LossFate};
use storescope_model::result::outcome::BrokerUsed;
use storescope_model::result::plan::LossTotals;

/// Returns the label for the way in which a message is lost.
pub fn loss_kind_label(fate: LossFate, language: Language) -> &'static str {
    match fate {
        LossFate::Cut => language.text(keys::LOSS_CUT),
        LossFate::Unreachable => language.text(keys::LOSS_UNREACHABLE),
        LossFate::Undelivered => language.text(keys::LOSS_UNDELIVERED),
        LossFate::Damaged => language.text(keys::LOSS_DAMAGED),
        LossFate::Gone => language.text(keys::LOSS_GONE),
        LossFate::Cleaned => language.text(keys::LOSS_CLEANED),
    }
}

/// Explains why a message is lost, and names the evidence that the message existed.
pub fn explain_loss(loss: &Loss, broker: &BrokerUsed, language: Language) -> String {
    let why = format!("loss.why.{}", loss.fate.as_str());
    let evidence = format!("loss.by.{}", loss.evidence.as_str());
    let [why, evidence] = [why, evidence].map(|key| {
        let own = broker_terms::key_for_broker(broker, &key, language);
        language.sentence(&own, &facts! {})
    });
    why.then(evidence).to_string()
}

/// Lists the lost offsets of each queue or partition: `0: 11–15; 3: 7 … 90`. Dots mean that only
/// some offsets in the range are lost.
pub(crate) fn format_lost_offsets(
    topic: &LostTopic,
    max_queues: usize,
    language: Language,
) -> String {
    let number = numbers::offset;
    let one = |(queue, offsets): (&i32, &LostOffsets)| {
        let (first, last) = (offsets.first, offsets.last);
        let all = last.abs_diff(first).saturating_add(1) == offsets.lost;
        match (all, offsets.lost) {
            (true, 1) => format!("{queue}: {}", number(first)),
            (true, _) => format!("{queue}: {}–{}", number(first), number(last)),
            (false, _) => format!("{queue}: {} … {}", number(first), number(last)),
        }
    };
    let mut shown: Vec<String> = topic.queues.iter().take(max_queues).map(one).collect();
    let more = topic.queues.len().saturating_sub(max_queues);
    shown
        .extend((more > 0).then(|| language.plain(keys::LOSSES_MORE_QUEUES, &facts! { n = more })));
    shown.join("; ")
}

/// Returns a definition for each kind of loss that occurs in `count`.
pub fn loss_kind_definitions(
    count: Option<&LossCount>,
    broker: &BrokerUsed,
    language: Language,
) -> Vec<String> {
    let named = |kind: &LossFate| {
        kind.is_loss() && count.is_some_and(|count| count.count_for_fate(*kind) > 0)
    };
    let kinds = LossFate::ALL.into_iter().filter(named);
    let meaning = |kind: LossFate| {
        let key =
            broker_terms::key_for_broker(broker, &format!("loss.why.{}", kind.as_str()), language);
        let [word, colon] = [
            loss_kind_label(kind, language),
            language.text(keys::VERDICT_COLON),
        ];
        format!("{word}{colon}{}", language.plain(&key, &facts! {}))
    };
    kinds.map(meaning).collect()
}

/// Returns the name of a topic, or says that it is unknown because damage has destroyed it.
pub fn topic_label(topic: &str, language: Language) -> &str {
    match topic {
        "" => language.text(keys::LOSSES_UNKNOWN_TOPIC),
        name => name,
    }
}

/// Returns a label with the topic, queue and offset of a lost message: `TopicA/0 #17`.
pub fn message_label(loss: &Loss) -> String {
    message_label_in(loss, Language::English)
}

/// Like [`message_label`], but names an unknown topic in `language`.
pub fn message_label_in(loss: &Loss, language: Language) -> String {
    let topic = topic_label(&loss.topic, language);
    format!(
        "{topic}/{} #{}",
        loss.slot.queue_number(),
        loss.slot.offset()
    )
}

/// Returns a function that formats a lost message as one line. It looks up the labels once, because
/// there may be millions of lines.
pub fn line_formatter(language: Language) -> impl Fn(&Loss) -> String {
    const LABEL_WIDTH: usize = 32;
    let fates = BTreeMap::from(
        LossFate::ALL.map(|kind| (kind, format!(" {:<12} ", loss_kind_label(kind, language)))),
    );
    move |loss| {
        let mut line = String::with_capacity(160) + &message_label_in(loss, language);
        line.extend((line.chars().count()..LABEL_WIDTH).map(|_| ' '));
        line.extend(fates.get(&loss.fate).map(String::as_str));
        let stored = loss.store_timestamp.map(|time| language.time(time));
        for known in [&stored, &loss.tag, &loss.keys, &loss.uniq_key]
            .into_iter()
            .flatten()
        {
            line.extend([known, "  "]);
        }
        line.truncate(line.trim_end().len());
        line
    }
}

/// Says how many messages are lost, in which ways, and how many can be saved. `count` is `None` if
/// the broker does not start.
pub fn describe_totals(
    count: Option<&LossCount>,
    broker: &BrokerUsed,
    language: Language,
) -> Sentence {
    let none = match count {
        None => keys::LOSSES_NOT_STARTED,
        Some(count) if count.lost() == 0 && count.torn_bytes > 0 => {
            return describe_torn_tail(count, language);
        }
        Some(count) if count.lost() == 0 => keys::LOSSES_NONE,
        Some(count) => return describe_user_losses(count, broker, language),
    };
    language.sentence(
        &broker_terms::key_for_broker(broker, none, language),
        &facts! {},
    )
}

/// Like [`describe_totals`], with the losses that the list lacks.
pub fn describe_all(totals: &LossTotals, broker: &BrokerUsed, language: Language) -> Sentence {
    let listed = describe_totals(totals.count.as_ref(), broker, language);
    let is_empty = (totals.count).is_some_and(|it| it.lost() == 0 && it.torn_bytes == 0);
    match describe_unlisted(totals, language) {
        Some(unlisted) if is_empty => unlisted,
        unlisted => listed.then(unlisted.unwrap_or_default()),
    }
}

/// Says that a list of losses is incomplete, if it is.
pub fn describe_unlisted(totals: &LossTotals, language: Language) -> Option<Sentence> {
    let n = Some(totals.unlisted).filter(|n| *n > 0)?;
    Some(language.sentence(keys::LOSSES_UNLISTED, &facts! { n = n }))
}

/// Describes truncated bytes that hold no intact message, and so do not appear in the list of lost
/// messages.
pub(crate) fn describe_torn_tail(count: &LossCount, language: Language) -> Sentence {
    language.sentence(keys::LOSSES_TORN, &facts! { bytes = count.torn_bytes })
}

/// Lists the counts by kind of loss, such as `3 truncated, 1 damaged`. If there is only one kind,
/// it returns just that label.
pub(crate) fn describe_counts_by_loss_kind(count: &LossCount, language: Language) -> String {
    let each = LossFate::ALL.into_iter().filter(|fate| fate.is_loss());
    let each = each
        .filter(|fate| count.count_for_fate(*fate) > 0)
        .map(|kind| {
            let of_kind = count.count_for_fate(kind);
            let word = loss_kind_label(kind, language);
            if of_kind == count.lost() {
                return word.to_owned();
            }
            language.plain(keys::LOSSES_OF_KIND, &facts! { n = of_kind, kind = word })
        });
    each.collect::<Vec<_>>()
        .join(language.text(keys::LOSSES_AND))
}

/// Describes the number of lost user messages. Internal and aborted records are mentioned
/// separately, unless a replica sends all lost user messages again. `count` must include at least
/// one loss.
fn describe_user_losses(count: &LossCount, broker: &BrokerUsed, language: Language) -> Sentence {
    let user_lost = count.lost_user_messages();
    let refetched = count.refetched_user_messages();
    let intact = count.intact_lost_user_messages();
    let others_lost = count.lost().saturating_sub(user_lost);
    let facts = facts! {
        lost = user_lost,
        how = describe_counts_by_loss_kind(count, language),
        readable = intact,
        others = others_lost,
        consumed = count.consumed,
        refetched = refetched,
        rest = count.permanently_lost_user_messages(),
    };
    let describe =
        |key| language.sentence(&broker_terms::key_for_broker(broker, key, language), &facts);
    if user_lost > 0 && refetched == user_lost {
        return describe(keys::LOSSES_ALL_REFETCHED);
    }
    let opening_key = if others_lost == 0 {
        keys::LOSSES_LOST
    } else if user_lost > 0 {
        keys::LOSSES_USER
    } else {
        keys::LOSSES_NO_USER
    };
    let details = [
        (intact_text_key(intact, user_lost), user_lost > 0),
        (keys::LOSSES_SOME_REFETCHED, refetched > 0),
        (keys::LOSSES_CONSUMED, count.consumed > 0),
        (keys::LOSSES_OTHERS, others_lost > 0),
    ];
    details
        .into_iter()
        .filter(|(_, applies)| *applies)
        .map(|(key, _)| describe(key))
        .fold(describe(opening_key), Sentence::then)
}

/// Counts the lost internal and aborted records that no replica sends again.
pub(crate) fn permanently_lost_other_records(count: LossCount) -> u64 {
    count
        .lost()
        .saturating_sub(count.lost_user_messages())
        .saturating_sub(count.refetched_other)
}

/// Returns the key of the text that says how many of the lost messages are still intact.
fn intact_text_key(intact: u64, lost: u64) -> &'static str {
    if intact == 0 {
        keys::LOSSES_READABLE_NONE
    } else if intact == lost {
        keys::LOSSES_READABLE_ALL
    } else {
        keys::LOSSES_READABLE
    }
}
