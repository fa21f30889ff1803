//! Checks the settings of `server.properties` that recovery does not use against each other:
//! listeners, timeouts and buffers.
//!
//! Source: `KafkaConfig#validateValues`, `CoreUtils#listenerListToEndPoints` (3.9, 4.1).

use super::file::{VOTERS, ZOOKEEPER, is_provided, split_list};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::java;
use storescope_model::facts;
use storescope_model::{Fact, Finding};

type Settings = BTreeMap<String, String>;

/// A violated constraint: the configured setting, and what that setting requires.
pub(crate) type SettingViolation = (&'static str, &'static str);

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

/// Reports the first constraint that the settings violate. A constraint on a value from a config
/// provider is not checked.
pub(crate) fn first_violated_constraint(
    settings: &Settings,
    is_since: IsSince<'_>,
) -> Option<Finding> {
    role_violation(settings, is_since)
        .or_else(|| timeout_violation(settings))
        .or_else(|| cleaner_violation(settings))
        .or_else(|| network_violation(settings, is_since))
        .or_else(|| rebalance_violation(settings, is_since))
        .map(unmet)
        .or_else(|| listener_violation(settings, is_since))
}

/// Creates the finding that the broker exits because of a violation.
pub(crate) fn unmet((setting, requirement): SettingViolation) -> Finding {
    Finding::unmet_setting_dependency(setting, requirement)
}

/// Reports the first listener that the setting `source` names and the setting `list` lacks.
fn missing_listener(
    violation: SettingViolation,
    (source, names): (&'static str, &BTreeSet<String>),
    (list, listed): (&'static str, &BTreeSet<String>),
) -> Option<Finding> {
    let listener = Fact::text(names.difference(listed).next()?);
    let mut finding = unmet(violation);
    finding
        .facts
        .extend(facts! { listener = listener, source = source, list = list });
    Some(finding)
}

/// Returns true if the settings violate a constraint of any version. The check uses the versions
/// with the fewest and with the most constraints.
pub(crate) fn is_violated_in_any_version(settings: &Settings) -> bool {
    let oldest: IsSince<'_> = &|_| false;
    let before_4_2: IsSince<'_> = &|line| line != "4.2";
    [oldest, before_4_2]
        .into_iter()
        .any(|is_since| first_violated_constraint(settings, is_since).is_some())
}

fn setting_text<'s>(settings: &'s Settings, key: &str) -> &'s str {
    settings.get(key).map_or("", |value| value.trim())
}

/// Returns the first constraint on `process.roles` that the settings violate in this release.
fn role_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    let is_set = |key| !setting_text(settings, key).is_empty();
    let roles = || split_list(setting_text(settings, "process.roles"));
    let repeats_role = roles().collect::<BTreeSet<_>>().len() < roles().count();
    if repeats_role && is_since("2.8") && !is_since("4.2") {
        return Some(("process.roles", "ROLE ≠ ROLE"));
    }
    if is_set(ZOOKEEPER) {
        return None;
    }
    if is_set(VOTERS) && !is_set("process.roles") {
        return Some((VOTERS, "process.roles"));
    }
    let authorizer = setting_text(settings, "authorizer.class.name");
    if is_set("process.roles") && authorizer.starts_with("kafka.security.auth") {
        return Some((
            "process.roles",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ));
    }
    None
}

/// Returns a numeric setting, Kafka's `default` if it is absent, or `None` if it is not a number.
fn setting_number(settings: &Settings, key: &str, default: i64) -> Option<i64> {
    settings
        .get(key)
        .map_or(Some(default), |value| java::parse_long(value.trim()))
}

/// Returns the first violated constraint on the replica timeouts.
fn timeout_violation(settings: &Settings) -> Option<SettingViolation> {
    const DEFAULT_FETCH_WAIT_MS: i64 = 500;
    const DEFAULT_TIMEOUT_MS: i64 = 30_000;
    let fetch_wait = setting_number(settings, "replica.fetch.wait.max.ms", DEFAULT_FETCH_WAIT_MS)?;
    let is_too_short = |key: &&str| {
        setting_number(settings, key, DEFAULT_TIMEOUT_MS)
            .is_some_and(|timeout| timeout < fetch_wait)
    };
    let key = ["replica.lag.time.max.ms", "replica.socket.timeout.ms"]
        .into_iter()
        .find(is_too_short)?;
    Some((key, ">= replica.fetch.wait.max.ms"))
}

/// Returns the first violated constraint on the log cleaner. The broker divides the buffer by the
/// number of threads, even if the cleaner is disabled.
fn cleaner_violation(settings: &Settings) -> Option<SettingViolation> {
    const BUFFER: &str = "log.cleaner.dedupe.buffer.size";
    const DEFAULT_BUFFER_BYTES: i64 = 128 << 20;
    const ONE_MIB: i64 = 1 << 20;
    let threads = setting_number(settings, "log.cleaner.threads", 1)?;
    if threads == 0 {
        return Some(("log.cleaner.threads", ">= 1"));
    }
    let bytes_per_thread =
        setting_number(settings, BUFFER, DEFAULT_BUFFER_BYTES)?.checked_div(threads)?;
    (bytes_per_thread <= ONE_MIB).then_some((BUFFER, "> 1048576 * log.cleaner.threads"))
}

/// Returns the first violated constraint on request sizes and connection limits.
fn network_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<SettingViolation> {
    const UNLIMITED: i64 = -1;
    const DEFAULT_REQUEST_BYTES: i64 = 100 << 20;
    if let Some(queue_bytes) = setting_number(settings, "queued.max.request.bytes", UNLIMITED)
        && let Some(request_bytes) =
            setting_number(settings, "socket.request.max.bytes", DEFAULT_REQUEST_BYTES)
        && (1..request_bytes).contains(&queue_bytes)
    {
        return Some(("queued.max.request.bytes", ">= socket.request.max.bytes"));
    }
    let refuses_connections = setting_number(settings, CONNECTIONS, i32::MAX.into()) == Some(0);
    if refuses_connections && !is_since("2.0") {
        return Some((CONNECTIONS, ">= 1"));
    }
    if refuses_connections && setting_text(settings, CONNECTION_OVERRIDES).is_empty() {
        return Some(("max.connections.per.ip=0", CONNECTION_OVERRIDES));
    }
    None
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
fn listener_violation(settings: &Settings, is_since: IsSince<'_>) -> Option<Finding> {
    const FORM: &str = "NAME://HOST:PORT,...";
    // A value from a config provider is unknown, so it cannot be compared.
    if LISTENER_KEYS.iter().any(|key| is_provided(settings, key)) {
        return None;
    }
    let Some(bound_text) = settings.get("listeners") else {
        return default_listener_violation(settings).map(unmet);
    };
    let Some(bound) = parse_listeners(bound_text) else {
        return Some(unmet(("listeners", FORM)));
    };
    let advertised_text = settings.get("advertised.listeners").unwrap_or(bound_text);
    let Some(advertised) = parse_listeners(advertised_text) else {
        return Some(unmet(("advertised.listeners", FORM)));
    };
    let has_role =
        |role| split_list(setting_text(settings, "process.roles")).any(|name| name == role);
    let config = ListenerConfig {
        settings,
        bound_names: listener_names(&bound),
        bound,
        advertised,
        controller_names: split_list(setting_text(settings, "controller.listener.names"))
            .map(str::to_ascii_uppercase)
            .collect(),
        is_controller: has_role("controller"),
        is_kraft_broker: has_role("broker"),
    };
    config
        .bound_violation()
        .or_else(|| config.controller_violation(is_since))
        .or_else(|| config.advertised_violation())
        .or_else(|| config.wildcard_violation(is_since).map(unmet))
        .or_else(|| config.voter_violation().map(unmet))
}

/// Checks a controller without `listeners`, which binds only `PLAINTEXT`. Some container images
/// derive that setting from `advertised.listeners`.
fn default_listener_violation(settings: &Settings) -> Option<SettingViolation> {
    let lists = |key, item| split_list(setting_text(settings, key)).any(|own| own == item);
    let is_unbound = lists("process.roles", "controller")
        && settings.contains_key("controller.listener.names")
        && !lists("controller.listener.names", "PLAINTEXT")
        && !settings.contains_key("advertised.listeners");
    is_unbound.then_some(("process.roles=controller", "listeners"))
}

/// The parsed listener settings and the roles of a node.
struct ListenerConfig<'s> {
    settings: &'s Settings,
    bound: Vec<Listener<'s>>,
    bound_names: BTreeSet<String>,
    advertised: Vec<Listener<'s>>,
    controller_names: BTreeSet<String>,
    is_controller: bool,
    is_kraft_broker: bool,
}

impl ListenerConfig<'_> {
    /// Checks that the bound listeners are distinct, and that each has a security protocol.
    fn bound_violation(&self) -> Option<Finding> {
        let is_kraft = self.is_controller || self.is_kraft_broker;
        if is_kraft && self.controller_names.is_empty() {
            return Some(unmet(("process.roles", "controller.listener.names")));
        }
        if self.bound_names.len() < self.bound.len() {
            return Some(unmet(("listeners", "NAME ≠ NAME")));
        }
        if has_shared_port(&self.bound) {
            return Some(unmet(("listeners", "PORT ≠ PORT")));
        }
        let names_with_protocol =
            listener_names_with_protocol(self.settings, &self.bound_names, &self.controller_names);
        missing_listener(
            ("listeners", "NAME ∈ listener.security.protocol.map"),
            ("listeners", &self.bound_names),
            ("listener.security.protocol.map", &names_with_protocol),
        )
    }

    /// Checks that a node binds the controller listeners if and only if it is a controller.
    fn controller_violation(&self, is_since: IsSince<'_>) -> Option<Finding> {
        const CONTROLLER: &str = "process.roles=controller";
        if !self.is_controller {
            let binds_controller_listener = !self.controller_names.is_disjoint(&self.bound_names);
            return (self.is_kraft_broker && binds_controller_listener).then(|| {
                unmet((
                    "process.roles=broker",
                    "controller.listener.names ∉ listeners",
                ))
            });
        }
        // The broker compares these names as they are written with the upper-case names of its
        // listeners.
        let has_lower_case_name = setting_text(self.settings, "controller.listener.names")
            .contains(|letter: char| letter.is_ascii_lowercase());
        if has_lower_case_name && is_since("3.1") {
            return Some(unmet((CONTROLLER, "controller.listener.names=[A-Z]")));
        }
        let unbound = missing_listener(
            (CONTROLLER, "controller.listener.names ⊆ listeners"),
            ("controller.listener.names", &self.controller_names),
            ("listeners", &self.bound_names),
        );
        let unused = missing_listener(
            (CONTROLLER, "listeners ⊆ controller.listener.names"),
            ("listeners", &self.bound_names),
            ("controller.listener.names", &self.controller_names),
        );
        unbound.or(unused.filter(|_| !self.is_kraft_broker))
    }

    /// Checks that a broker advertises its inter-broker listener, and only listeners that it binds.
    fn advertised_violation(&self) -> Option<Finding> {
        const INTER_BROKER: &str = "inter.broker.listener.name";
        let inter_broker_listener = self.settings.get(INTER_BROKER);
        let inter_broker_protocol = self.settings.get("security.inter.broker.protocol");
        if inter_broker_listener.is_some() && inter_broker_protocol.is_some() {
            return Some(unmet((INTER_BROKER, "security.inter.broker.protocol = ∅")));
        }
        let is_controller_only = self.is_controller && !self.is_kraft_broker;
        if is_controller_only {
            return None;
        }
        let inter_broker_name = inter_broker_listener
            .or(inter_broker_protocol)
            .map_or("PLAINTEXT", |name| name.trim());
        let mut broker_names = listener_names(&self.advertised);
        broker_names.retain(|name| !self.controller_names.contains(name));
        // A controller's listener can be advertised, and still not serve the brokers.
        let inter_broker_name = inter_broker_name.to_ascii_uppercase();
        if self.controller_names.contains(&inter_broker_name) {
            return Some(unmet((INTER_BROKER, "NAME ∉ controller.listener.names")));
        }
        let unadvertised = missing_listener(
            (INTER_BROKER, "NAME ∈ advertised.listeners"),
            (INTER_BROKER, &BTreeSet::from([inter_broker_name])),
            ("advertised.listeners", &broker_names),
        );
        unadvertised.or(missing_listener(
            ("advertised.listeners", "NAME ∈ listeners"),
            ("advertised.listeners", &broker_names),
            ("listeners", &self.bound_names),
        ))
    }

    /// Checks that no listener is advertised with the wildcard address, which clients cannot reach.
    fn wildcard_violation(&self, is_since: IsSince<'_>) -> Option<SettingViolation> {
        // A controller listener may be bound to the wildcard address, but not advertised with it.
        let checks_controllers =
            self.settings.contains_key("advertised.listeners") && is_since("3.9");
        let advertises_wildcard = self
            .advertised
            .iter()
            .filter(|listener| {
                checks_controllers || !self.controller_names.contains(&listener.name)
            })
            .any(|listener| listener.host == "0.0.0.0");
        advertises_wildcard.then_some(("advertised.listeners", "HOST ≠ 0.0.0.0"))
    }

    /// Checks that a node with both roles can reach itself as the quorum's voter.
    fn voter_violation(&self) -> Option<SettingViolation> {
        let has_both_roles = self.is_controller && self.is_kraft_broker;
        (has_both_roles && has_voter_port_without_listener(self.settings, &self.bound))
            .then_some((VOTERS, "PORT ∈ listeners"))
    }
}
