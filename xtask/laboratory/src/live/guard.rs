//! Builds the command line of `storescope guard`, and reads what it prints.

use super::{admin, cluster::Cluster, layout::Setup};
use crate::{Result, oracle::Broker, workspace};
use std::path::{self, Path};

pub const EXIT_HELD: i32 = 4;
pub const UNDECIDED: &str = "its startup could not be checked";

/// Returns the arguments of `env` that run `guard` with the example of `--check-replicas`.
pub fn words(program: &Path, setup: &Setup, cluster: &Cluster) -> Result<Vec<String>> {
    let (variable, address) = match setup.broker {
        Broker::RocketMq => ("ROCKETMQ_HOME", admin::NAME_SERVER.into()),
        Broker::Kafka => ("KAFKA_HOME", admin::bootstrap_servers(setup)),
    };
    let script = format!("examples/check-replicas/{}.sh", setup.broker.name());
    let script = admin::quote(&workspace::root().join(script).to_string_lossy());
    Ok(vec![
        format!("{variable}={}", cluster.install_tools()?.display()),
        path::absolute(program)?.display().to_string(),
        "guard".into(),
        "--check-replicas".into(),
        format!("{script} {address}"),
    ])
}

/// Returns the token in the log of a held startup.
pub fn token(hold: &str) -> Result<&str> {
    let mut words = hold
        .split_whitespace()
        .skip_while(|word| *word != "--accept");
    Ok(words.nth(1).ok_or("a hold prints no token")?)
}
