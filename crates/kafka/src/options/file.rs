//! Validates the lines of `server.properties` as the broker does.
//!
//! Kafka trims every value, ignores keys that it does not know, and exits if a value has the wrong
//! type or is out of range.
//!
//! Source: `ConfigDef#parseType`, `KafkaConfig`.

use crate::release::Release;
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_model::broker::RecoveryOptions;

/// The setting that lists the KRaft controllers. It does not affect log recovery.
pub(crate) const VOTERS: &str = "controller.quorum.voters";
/// The setting that selects ZooKeeper mode. It does not affect log recovery.
pub(crate) const ZOOKEEPER: &str = "zookeeper.connect";
/// The setting that can switch compaction off. It does not affect log recovery.
pub(crate) const CLEANER_ENABLED: &str = "log.cleaner.enable";
/// Replaces a value that a config provider or a shell supplies when the broker starts. It passes
/// every check, because the real value is unknown.
pub const PROVIDED: &str = "${config.providers}";

const TYPES: &str = include_str!("types.tsv");

/// Replaces each value that has a variable such as `${env:NAME}` with [`PROVIDED`]. Kafka resolves
/// the variables before it checks any value, and leaves those of an undeclared provider as they are
/// (`AbstractConfig#resolveConfigVariables`).
pub(crate) fn mark_provided_values(settings: &mut BTreeMap<String, String>) {
    let declared = settings
        .get("config.providers")
        .cloned()
        .unwrap_or_default();
    let is_declared = |variable: &str| {
        let provider = variable
            .split_once('}')
            .and_then(|(name, _)| name.split_once(':'));
        provider.is_some_and(|(provider, _)| split_list(&declared).any(|name| name == provider))
    };
    for value in settings.values_mut() {
        if value.split("${").skip(1).any(is_declared) {
            PROVIDED.clone_into(value);
        }
    }
}

/// Returns true if a config provider supplies the setting `key`.
pub(crate) fn is_provided(settings: &BTreeMap<String, String>, key: &str) -> bool {
    settings.get(key).is_some_and(|value| value == PROVIDED)
}

/// Returns true if `process.roles` has any value, even an invalid one or one from a provider.
pub(crate) fn has_process_roles(settings: &BTreeMap<String, String>) -> bool {
    let roles = settings.get("process.roles");
    roles.is_some_and(|roles| !roles.trim().is_empty())
}

/// Returns true if `key` is a setting that only a broker has. Clients share many of the other
/// names.
pub(crate) fn is_broker_setting(key: &str) -> bool {
    const PREFIXES: [&str; 9] = [
        "log.",
        "num.",
        "offsets.",
        "transaction.state.",
        "replica.",
        "controller.",
        "default.replication.",
        "min.insync.",
        "auto.create.",
    ];
    PREFIXES.iter().any(|prefix| key.starts_with(prefix)) && validation_rules(key).next().is_some()
}

/// Returns a setting's validation rules from `types.tsv`, each with the Kafka versions that it
/// applies to. A rule such as `INT >= 1` needs no translation, so it is also shown to the user.
fn validation_rules(key: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    TYPES.lines().filter_map(move |line| {
        let (versions, rest) = line.split_once('\t')?;
        Some((versions, rest.strip_prefix(key)?.strip_prefix('\t')?))
    })
}

/// Returns true if at least one version rejects the value.
pub(crate) fn is_rejected_by_any_version(key: &str, value: &str) -> bool {
    validation_rules(key).any(|(_, rule)| !rule_accepts(rule, value))
}

/// Returns the validation rule that `value` violates, if the broker rejects it. If the rules of the
/// requested release are not known, a value counts as rejected only if every version rejects it.
pub(crate) fn violated_constraint(
    key: &str,
    value: &str,
    options: &RecoveryOptions,
) -> Option<&'static str> {
    let release = options.release.as_deref();
    let other = match release.and_then(|name| Release::parse(name).ok()) {
        Some(release) if release.is_since("4.1") => "3",
        Some(release) if !release.is_since("4.0") => "4",
        _ => "",
    };
    let mut own = validation_rules(key).filter(|(versions, _)| *versions != other);
    let (_, first) = own.next()?;
    (!rule_accepts(first, value) && own.all(|(_, rule)| !rule_accepts(rule, value)))
        .then_some(first)
}

/// Returns true if the broker accepts `value` for a setting. `rule` is a type with an optional
/// range, a choice of words separated by `|`, or the allowed items of a list.
fn rule_accepts(rule: &str, value: &str) -> bool {
    if value == PROVIDED {
        return true;
    }
    let value = value.trim();
    let (kind, range) = rule.split_once(' ').unwrap_or((rule, ""));
    let number = java::parse_long(value).filter(|number| is_within_range(range, *number));
    match kind {
        "LONG" => number.is_some(),
        "INT" => number.is_some_and(|number| i32::try_from(number).is_ok()),
        "SHORT" => number.is_some_and(|number| i16::try_from(number).is_ok()),
        "DOUBLE" => is_double_within_range(range, value),
        // The rule for a boolean is `true | false`.
        "true" => value.eq_ignore_ascii_case("true") || value.eq_ignore_ascii_case("false"),
        "ID@HOST:PORT,..." => parse_voters(value).is_some(),
        _ if rule.contains('|') => rule.split(" | ").any(|word| word == value),
        _ => split_list(value).all(|item| split_list(rule).any(|word| word == item)),
    }
}

/// Returns true if `value` is a Java `double` within `range`, such as `0..1`. An empty `range`
/// accepts every number.
fn is_double_within_range(range: &str, value: &str) -> bool {
    let digits = value.strip_suffix(['d', 'D', 'f', 'F']).unwrap_or(value);
    let Ok(number) = digits.parse::<f64>() else {
        return false;
    };
    let bounds = range
        .split_once("..")
        .and_then(|(min, max)| Some(min.parse::<f64>().ok()?..=max.parse().ok()?));
    bounds.is_none_or(|bounds| bounds.contains(&number))
}

/// Returns true if `number` is within `range`, such as `>= 1` or `1..17`. An empty `range` accepts
/// every number.
fn is_within_range(range: &str, number: i64) -> bool {
    let range = range.trim_start_matches(">= ");
    let (least, most) = range.split_once("..").unwrap_or((range, ""));
    java::parse_long(least).is_none_or(|least| number >= least)
        && java::parse_long(most).is_none_or(|most| number <= most)
}

/// Splits a comma-separated value into trimmed items. A blank value has none.
pub(crate) fn split_list(value: &str) -> impl Iterator<Item = &str> {
    let words = value.split(',').map(str::trim);
    words.filter(move |_| !value.trim().is_empty())
}

/// Returns the node ids in `controller.quorum.voters`, or `None` if an entry is malformed.
pub(crate) fn parse_voters(value: &str) -> Option<Vec<i64>> {
    let id = |voter: &str| {
        let (id, address) = voter.split_once('@')?;
        java::parse_int(address.rsplit_once(':')?.1)?;
        java::parse_int(id).map(i64::from)
    };
    split_list(value).map(id).collect()
}
