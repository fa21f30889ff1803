//! The stores of `advice/history`, whose brokers ran for a long time.

use super::scratch::Scratch;

const DAY_MS: i64 = 86_400_000;

/// Yields the name, version, time and state of each aged store.
pub fn index() -> impl Iterator<Item = [&'static str; 4]> {
    let lines = include_str!("../cases/advice/history/index.tsv")
        .lines()
        .skip(1);
    lines.map(|line| Vec::from_iter(line.split('\t')).try_into().unwrap())
}

/// Selects the store and the settings in a copy of a RocketMQ installation.
pub fn in_installation(mut copy: Scratch) -> Scratch {
    let conf = copy.store.join("opt/conf/broker.conf");
    copy.options.push(format!("--conf={}", conf.display()));
    copy.store.push("store");
    copy
}

/// Unpacks an aged store for a startup `days` after its copy. The first two options are that time.
pub fn aged(name: &str, days: i64) -> Scratch {
    let [_, broker, time, _] = index().find(|row| row[0] == name).unwrap();
    let time = time.parse::<i64>().unwrap() + days * DAY_MS;
    let mut store =
        Scratch::unpack(&format!("advice/history/{name}")).with(&format!("--at {time}"));
    if name.starts_with("rocketmq") {
        store = in_installation(store);
    }
    match broker {
        "" => store,
        _ => store.with(&format!("--broker {broker}")),
    }
}
