//! Checks the settings of `server.properties` that recovery does not use against each other:
//! listeners, timeouts and buffers.
//!
//! Source: `KafkaConfig#validateValues`, `CoreUtils#listenerListToEndPoints` (3.9, 4.1).

use super::file::{VOTERS, ZOOKEEPER, is_provided, split_list};
use crate::decode::java;
use std::collections::{BTreeMap, BTreeSet};

type Settings = BTreeMap<String, String>;

/// A violated constraint: the configured setting, and what that setting requires.
type SettingViolation = (&'static str, &'static str);

/// The settings that do not affect recovery and are read only to check that `server.properties` is
/// consistent.
pub(crate) const KEYS: [&str; 17] = [
    "listeners",
    "advertised.listeners",
    "controller.listener.names",
    "listener.security.protocol.map",
    "inter.broker.listener.name",
    "security.inter.broker.protocol",
    "authorizer.class.name",
    "replica.fetch.wait.max.ms",
    "replica.lag.time.max.ms",
    "replica.socket.timeout.ms",
    "log.cleaner.dedupe.buffer.size",
    "log.cleaner.threads",
    "queued.max.request.bytes",
    "socket.request.max.bytes",
    CONNECTIONS,
    CONNECTION_OVERRIDES,
    REBALANCE_PROTOCOLS,
];

const CONNECTIONS: &str = "max.connections.per.ip";
const CONNECTION_OVERRIDES: &str = "max.connections.per.ip.overrides";
const REBALANCE_PROTOCOLS: &str = "group.coordinator.rebalance.protocols";

/// The settings that the listener constraints compare.
const LISTENER_KEYS: [&str; 7] = [
    "process.roles",
    "listeners",
    "advertised.listeners",
    "controller.listener.names",
    "listener.security.protocol.map",
    "inter.broker.listener.name",
    "security.inter.broker.protocol",
];

/// Says whether the broker is at least of a release line, such as `3.9`.
pub(crate) type IsSince<'r> = &'r dyn Fn(&str) -> bool;

const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

/// Returns the first constraint that the settings violate. A constraint on a value from a config
/// provider is not checked.
pub(crate) fn first_violated_constraint(
    settings: &Settings,
    is_since: IsSince<'_>,
) -> Option<SettingViolation> {
    role_violation(settings, is_since)
        .or_else(|| numeric_violation(settings, is_since))
        .or_else(|| rebalance_violation(settings, is_since))
        .or_else(|| listener_violation(settings, is_since))
}

/// Returns the first violation whose condition is true.
fn first_violation<const N: usize>(
    checks: [(bool, &'static str, &'static str); N],
) -> Option<SettingViolation> {
    let (_, given, needs) = checks.into_iter().find(|(fails, ..)| *fails)?;
    Some((given, needs))
}

fn setting_text<'s>(settings: &'s Settings, key: &str) -> &'s str {
    settings.get(key).map_or("", |value| value.trim())
}

/// Returns the first constraint on `process.roles` that the settings violate in this release.
fn role_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    let has = |key| !setting_text(settings, key).is_empty();
    let roles = || split_list(setting_text(settings, "process.roles"));
    let repeats_role = roles().collect::<BTreeSet<_>>().len() < roles().count();
    first_violation([
        (
            repeats_role && is_since("2.8") && !is_since("4.2"),
            "process.roles",
            "ROLE ≠ ROLE",
        ),
        (
            has(VOTERS) && !has("process.roles") && !has(ZOOKEEPER),
            VOTERS,
            "process.roles",
        ),
        (
            has("process.roles")
                && !has(ZOOKEEPER)
                && setting_text(settings, "authorizer.class.name")
                    .starts_with("kafka.security.auth"),
            "process.roles",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ),
    ])
}

fn numeric_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    let number = |key, default| match settings.get(key) {
        Some(value) => java::parse_long(value.trim()),
        None => Some(default),
    };
    let is_below =
        |low: Option<i64>, high: Option<i64>| low.zip(high).is_some_and(|(low, high)| low < high);
    let fetch_wait = number("replica.fetch.wait.max.ms", 500);
    let threads = number("log.cleaner.threads", 1);
    let buffer = number("log.cleaner.dedupe.buffer.size", 128 << 20);
    let per_thread = buffer
        .zip(threads)
        .and_then(|(bytes, threads)| bytes.checked_div(threads));
    let queued = number("queued.max.request.bytes", -1).filter(|bytes| *bytes > 0);
    let refuses_all = number(CONNECTIONS, 1) == Some(0);
    first_violation([
        (
            is_below(number("replica.lag.time.max.ms", 30_000), fetch_wait),
            "replica.lag.time.max.ms",
            ">= replica.fetch.wait.max.ms",
        ),
        (
            is_below(number("replica.socket.timeout.ms", 30_000), fetch_wait),
            "replica.socket.timeout.ms",
            ">= replica.fetch.wait.max.ms",
        ),
        // The broker divides the buffer by the number of threads, even if the cleaner is disabled.
        (threads == Some(0), "log.cleaner.threads", ">= 1"),
        (
            per_thread.is_some_and(|bytes| bytes <= 1 << 20),
            "log.cleaner.dedupe.buffer.size",
            "> 1048576 * log.cleaner.threads",
        ),
        (
            is_below(queued, number("socket.request.max.bytes", 100 << 20)),
            "queued.max.request.bytes",
            ">= socket.request.max.bytes",
        ),
        (refuses_all && !is_since("2.0"), CONNECTIONS, ">= 1"),
        (
            refuses_all && setting_text(settings, CONNECTION_OVERRIDES).is_empty(),
            "max.connections.per.ip=0",
            CONNECTION_OVERRIDES,
        ),
    ])
}

fn rebalance_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    const NAMES: [&str; 5] = ["classic", "consumer", "share", "streams", "unknown"];
    let protocols = settings.get(REBALANCE_PROTOCOLS)?;
    let is_valid = split_list(protocols).all(|name| NAMES.contains(&name))
        && split_list(protocols).any(|name| name == "classic");
    let is_checked = is_since("3.7") && !is_provided(settings, REBALANCE_PROTOCOLS);
    (is_checked && !is_valid).then_some((REBALANCE_PROTOCOLS, "classic[,consumer,share,streams]"))
}

struct Listener<'s> {
    /// The listener's name in upper case.
    name: String,
    host: &'s str,
    port: i32,
}

fn parse_listeners(value: &str) -> Option<Vec<Listener<'_>>> {
    let items = split_list(value).filter(|item| !item.is_empty());
    let parsed = items.map(|item| {
        let (name, address) = item.split_once("://")?;
        let (host, port) = address.rsplit_once(':')?;
        Some(Listener {
            name: name.to_ascii_uppercase(),
            host,
            port: java::parse_int(port)?,
        })
    });
    parsed.collect()
}

fn listener_names(listeners: &[Listener<'_>]) -> BTreeSet<String> {
    listeners.iter().map(|own| own.name.clone()).collect()
}

/// Returns true if two listeners share a port, which only an IPv4 and an IPv6 address may do.
fn has_shared_port(listeners: &[Listener<'_>]) -> bool {
    let mut taken = BTreeSet::new();
    let mut fixed = listeners.iter().filter(|listener| listener.port != 0);
    fixed.any(|listener| !taken.insert((listener.port, listener.host.contains(':'))))
}

/// Returns the listener names that have a security protocol. Controller listeners are plaintext by
/// default, unless another listener is secured.
fn listener_names_with_protocol(
    settings: &Settings,
    bound: &BTreeSet<String>,
    controllers: &BTreeSet<String>,
) -> BTreeSet<String> {
    if let Some(map) = settings.get("listener.security.protocol.map") {
        let names = split_list(map).filter_map(|entry| entry.split(':').next());
        return names.map(|name| name.trim().to_ascii_uppercase()).collect();
    }
    let is_secured = |name: &String| name != "PLAINTEXT" && PROTOCOLS.contains(&name.as_str());
    let has_secured = bound.union(controllers).any(is_secured);
    let implied = controllers.iter().filter(|_| !has_secured).cloned();
    implied.chain(PROTOCOLS.map(str::to_owned)).collect()
}

/// Returns true if this node's own entry in `controller.quorum.voters` names a local port on which
/// it does not listen.
fn has_voter_port_without_listener(settings: &Settings, bound: &[Listener<'_>]) -> bool {
    let own = split_list(setting_text(settings, VOTERS)).filter_map(|voter| {
        let (id, address) = voter.split_once('@')?;
        let (host, port) = address.rsplit_once(':')?;
        let is_local =
            id == setting_text(settings, "node.id") && ["localhost", "127.0.0.1"].contains(&host);
        java::parse_int(port).filter(|_| is_local)
    });
    let ports: Vec<i32> = own.collect();
    split_list(setting_text(settings, VOTERS)).count() == 1
        && ports
            .iter()
            .any(|port| bound.iter().all(|own| own.port != *port))
}

/// Returns the first violated listener constraint. Without a `listeners` line nothing is checked,
/// because a start script often supplies that setting with `--override`.
fn listener_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    const FORM: &str = "NAME://HOST:PORT,...";
    const INTER_BROKER: &str = "inter.broker.listener.name";
    if LISTENER_KEYS.iter().any(|key| is_provided(settings, key)) {
        return None;
    }
    let line = settings.get("listeners")?;
    let Some(bound) = parse_listeners(line) else {
        return Some(("listeners", FORM));
    };
    let Some(mut advertised) =
        parse_listeners(settings.get("advertised.listeners").unwrap_or(line))
    else {
        return Some(("advertised.listeners", FORM));
    };
    let controllers = split_list(setting_text(settings, "controller.listener.names"));
    let controllers: BTreeSet<String> = controllers.map(str::to_ascii_uppercase).collect();
    // The broker compares these names as they are written with the upper-case names of its
    // listeners.
    let has_lower_case_controller = setting_text(settings, "controller.listener.names")
        .contains(|letter: char| letter.is_ascii_lowercase());
    // A controller listener may be bound to the wildcard address, but not advertised with it.
    let is_wildcard = |listener: &Listener<'_>| listener.host == "0.0.0.0";
    let advertises_wildcard =
        settings.contains_key("advertised.listeners") && advertised.iter().any(is_wildcard);
    advertised.retain(|listener| !controllers.contains(&listener.name));
    let bound_names = listener_names(&bound);
    let has_role =
        |role| split_list(setting_text(settings, "process.roles")).any(|own| own == role);
    let is_controller = has_role("controller");
    let is_kraft_broker = has_role("broker");
    let is_broker = is_kraft_broker || !is_controller;
    let inter_broker =
        [INTER_BROKER, "security.inter.broker.protocol"].map(|key| settings.get(key));
    let inter_broker_name = inter_broker.into_iter().flatten().next();
    let inter_broker_name = inter_broker_name.map_or("PLAINTEXT", |name| name.trim());
    first_violation([
        (
            (is_controller || is_kraft_broker) && controllers.is_empty(),
            "process.roles",
            "controller.listener.names",
        ),
        (bound_names.len() < bound.len(), "listeners", "NAME ≠ NAME"),
        (has_shared_port(&bound), "listeners", "PORT ≠ PORT"),
        (
            !bound_names.is_subset(&listener_names_with_protocol(
                settings,
                &bound_names,
                &controllers,
            )),
            "listeners",
            "NAME ∈ listener.security.protocol.map",
        ),
        (
            is_controller && has_lower_case_controller && is_since("3.1"),
            "process.roles=controller",
            "controller.listener.names=[A-Z]",
        ),
        (
            is_controller && !controllers.is_subset(&bound_names),
            "process.roles=controller",
            "controller.listener.names ⊆ listeners",
        ),
        (
            is_kraft_broker && !is_controller && !controllers.is_disjoint(&bound_names),
            "process.roles=broker",
            "controller.listener.names ∉ listeners",
        ),
        (
            !is_broker && !bound_names.is_subset(&controllers),
            "process.roles=controller",
            "listeners ⊆ controller.listener.names",
        ),
        (
            inter_broker.iter().all(Option::is_some),
            INTER_BROKER,
            "security.inter.broker.protocol = ∅",
        ),
        (
            is_broker
                && !listener_names(&advertised).contains(&inter_broker_name.to_ascii_uppercase()),
            INTER_BROKER,
            "NAME ∈ advertised.listeners",
        ),
        (
            is_broker && !listener_names(&advertised).is_subset(&bound_names),
            "advertised.listeners",
            "NAME ∈ listeners",
        ),
        (
            advertised.iter().any(is_wildcard) || advertises_wildcard && is_since("3.9"),
            "advertised.listeners",
            "HOST ≠ 0.0.0.0",
        ),
        (
            is_controller && is_kraft_broker && has_voter_port_without_listener(settings, &bound),
            VOTERS,
            "PORT ∈ listeners",
        ),
    ])
}
