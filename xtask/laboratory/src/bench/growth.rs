//! Measures how the cost of `recover` grows with the log, the partitions and the queues. The
//! stores are synthetic, because a real broker would take too long to write them.

use super::cost::Cost;
use super::stores::{self, Store};
use crate::Result;
use std::path::Path;

/// Prints a row for a small and a large store of each kind.
pub fn run(storescope: &Path) -> Result<()> {
    let measure = |unit: &str, sizes: [u64; 2], arguments, make: fn(u64) -> Result<Store>| {
        sizes.into_iter().try_for_each(|size| -> Result<()> {
            let cost = Cost::of_storescope(storescope, arguments, &make(size)?)?;
            println!("| {size} {unit}, `{arguments}` | {cost} | |");
            Ok(())
        })
    };
    measure(
        "GiB of RocketMQ log, one page zeroed",
        [1, 4],
        "recover",
        |gib| stores::with_zeroed_page(&stores::rocketmq(gib)?),
    )?;
    measure(
        "GiB of Kafka log, one page zeroed",
        [1, 4],
        "recover",
        |gib| stores::with_zeroed_page(&stores::kafka(gib)?),
    )?;
    measure(
        "queues",
        [2000, 20_000],
        "recover --broker rocketmq-4.9.7",
        |count| Store::new(stores::many_queues(count, 5)?, "commitlog"),
    )?;
    measure(
        "sparse log files with ten times as many queues",
        [50, 500],
        "recover",
        stores::many_log_files,
    )?;
    measure(
        "partitions, every tenth damaged",
        [2000, 20_000],
        "recover --broker kafka-3.9.2 --replicas 1",
        stores::damaged_partitions,
    )
}
