//! Chooses a broker-specific text where the brokers use different terms: `map.queues.kafka`
//! overrides `map.queues`.

use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_model::ids::version_sources;
use storescope_model::result::outcome::BrokerUsed;

/// Returns true for a topic or partition that the broker keeps for itself, including RocketMQ's
/// retry topics. Views fold these.
pub fn is_internal_topic(name: &str) -> bool {
    storescope_model::replay::lane::is_internal_topic(name)
}

/// Returns the variant of a text key for the outcome's broker, or the key itself if there is no
/// variant.
pub fn broker_specific_text_key(outcome: &Outcome, key: &str, language: Language) -> String {
    key_for_broker(&outcome.broker, key, language)
}

/// Returns the variant of a text key for `broker`, or the key itself if there is no variant.
pub fn key_for_broker(broker: &BrokerUsed, key: &str, language: Language) -> String {
    let own = format!("{key}.{}", broker.family.to_lowercase());
    if language.find(&own).is_some() {
        own
    } else {
        key.to_owned()
    }
}

/// Returns the text for a key in the terms of the outcome's broker. The text must have no
/// placeholders.
pub fn broker_text(outcome: &Outcome, key: &str, language: Language) -> &'static str {
    language
        .find(&broker_specific_text_key(outcome, key, language))
        .unwrap_or("")
}

/// Names the broker's version, and says so if it is a guess.
pub fn release_label(broker: &BrokerUsed, language: Language) -> String {
    let release = format!("{} {}", broker.family, broker.release);
    let key = match broker.found.as_str() {
        version_sources::NARROWED => keys::RELEASE_NARROWED,
        version_sources::ASSUMED => keys::RELEASE_ASSUMED,
        _ => return release,
    };
    language.plain(key, &facts! { release = release })
}
