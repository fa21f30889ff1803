//! Tests that no plan discards what it cannot rebuild, in stores whose folders were renamed, nested
//! or duplicated, and in tiered partitions.

use crate::advice::invariants::analyse;
use crate::cli::repair::{all_ways_agree, contents};
use crate::planner::repair_fit::case;
use crate::support::incidents::{action, json, local_plans, overwrite, repaired_copy, steps};
use crate::support::kafka::dump_of;
use crate::support::scratch::{Scratch, stdout};
use fixtures::sampling::{sample, step};
use rayon::prelude::*;
use std::collections::HashSet;
use std::fs;
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, Store, StorePath, disk};
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;

const KAFKA: &str = "--broker kafka-3.7.1 --at 2026-12-30T08:00Z";

fn renamed_partition() -> Scratch {
    case("kafka-partition-renamed-bak", "data", KAFKA)
}

fn assert_needs_the_operator(store: &Scratch, advice: &str) {
    assert_eq!(action(store), "configure");
    assert_eq!(local_plans(store).len(), 1);
    let sentence = json(store, "recover")["advice"]["sentence"].to_string();
    assert!(
        sentence.contains(advice) && !sentence.contains("branches."),
        "{sentence}"
    );
}

/// After a repair that deleted the inner directory, the broker served none of 300 records.
#[test]
fn a_store_below_log_dirs_gets_the_right_setting() {
    let store = case("kafka-nested-after-failed-start", "data", KAFKA);
    let conf = store.store.with_file_name("server.properties");
    let setting = format!("log.dirs={}", store.store.display());
    fs::write(&conf, fs::read_to_string(&conf).unwrap() + &setting).unwrap();
    assert_needs_the_operator(&store, &format!("{setting}/data"));
}

#[test]
fn a_renamed_partition_gets_its_name_back() {
    let store = renamed_partition();
    all_ways_agree(&store, &analyse(&store)).unwrap();
    let mut store = renamed_partition();
    store.store = repaired_copy(&store);
    assert!(store.store.join("orders-0").is_dir());
    assert_eq!(action(&store), "start");
}

#[test]
fn the_losses_of_a_renamed_partition_count() {
    let lost = |name: &str| {
        let store = renamed_partition();
        let folder = store.store.join(name);
        fs::rename(store.store.join("orders-0.bak"), &folder).unwrap();
        overwrite(&folder.join(format!("{:020}.log", 0)), 100, &[7; 40]);
        local_plans(&store)[0]["expect"]["userLost"].as_u64()
    };
    assert!(lost("orders-0") > Some(0));
    assert_eq!(lost("orders-0.old"), lost("orders-0"));
}

#[test]
fn a_folder_without_a_certain_place_is_left_to_the_operator() {
    let store = renamed_partition();
    let path = |name| store.store.join(name);
    fs::create_dir(path("orders-0")).unwrap();
    assert_needs_the_operator(&store, "orders-0.bak");

    fs::rename(path("orders-0.bak"), path("orders-0")).unwrap();
    fs::create_dir(path("backup")).unwrap();
    assert_eq!(action(&store), "repair");
    fs::write(path("backup/orders.enc"), "the only copy").unwrap();
    assert_needs_the_operator(&store, "Move backup out");
}

/// Neither a link to an empty folder nor one that leaves the archive shows what the host has there.
#[test]
fn a_folder_with_a_link_is_left_to_the_operator_in_an_archive_too() {
    for target in [None, Some("../../empty"), Some("/mnt/backups")] {
        let mut store = renamed_partition();
        let path = |name| store.store.join(name);
        fs::rename(path("orders-0.bak"), path("orders-0")).unwrap();
        for folder in ["backup", "../empty"] {
            fs::create_dir(path(folder)).unwrap();
        }
        if let Some(target) = target {
            std::os::unix::fs::symlink(target, path("backup/link")).unwrap();
        }
        store.shorten_indexes();
        let expected = target.map_or("repair", |_| "configure");
        assert_eq!(action(&store), expected, "{target:?}");

        let mut tar = tar::Builder::new(Vec::new());
        tar.follow_symlinks(false);
        tar.append_dir_all("node", path("..")).unwrap();
        store.store = store.folder.path().join("node.tar");
        fs::write(&store.store, tar.into_inner().unwrap()).unwrap();
        assert_eq!(action(&store), expected, "{target:?} in the archive");
    }
}

const TIERED_EPOCHS: &str = "tiered-0/leader-epoch-checkpoint";

fn tiered_broker() -> Scratch {
    let options = "--broker kafka-4.1.1 --at 1798710766029";
    case("kafka-tiered-epochs-zeroed", "data", options)
}

fn is_deleted_by_a_plan(store: &Scratch, path: &str) -> bool {
    let plans = local_plans(store);
    let mut steps = plans.iter().flat_map(steps);
    steps.any(|it| it["path"] == path && it["do"] == "delete")
}

/// Without its epochs, the broker deleted 476 of 788 records from remote storage.
#[test]
fn a_tiered_partition_keeps_corrupt_epochs_that_cannot_be_rebuilt() {
    let store = tiered_broker();
    // Only these segments and the remote metadata show the earlier epoch.
    let mut sources = vec!["__remote_log_metadata-0/00000000000000000000.log".to_owned()];
    for (base, extension) in [476, 588]
        .into_iter()
        .flat_map(|base| ["log", "index", "timeindex"].map(|extension| (base, extension)))
    {
        sources.push(format!("tiered-0/{base:020}.{extension}"));
    }
    for path in sources {
        fs::remove_file(store.store.join(path)).unwrap();
    }
    assert_needs_the_operator(&store, &format!("Replace {TIERED_EPOCHS}"));
    assert!(stdout(&store.run("check --json")).contains("k-tiered-epochs"));

    let before = contents(&store.store);
    let undo = store.store.with_file_name("undo.zip");
    store.run(&format!("repair --in-place --undo {}", undo.display()));
    assert_eq!(contents(&store.store), before);
}

#[test]
fn only_the_metadata_log_shows_that_a_partition_of_a_tiered_broker_is_local() {
    let store = tiered_broker();
    let local_epochs = "counts-0/leader-epoch-checkpoint";
    overwrite(&store.store.join(local_epochs), 0, &[0; 4]);
    assert!(!is_deleted_by_a_plan(&store, TIERED_EPOCHS));

    fs::write(store.store.join(TIERED_EPOCHS), "0\n2\n0 0\n2 676\n").unwrap();
    assert!(is_deleted_by_a_plan(&store, local_epochs));

    fs::remove_dir_all(store.store.join("__cluster_metadata-0")).unwrap();
    assert!(!is_deleted_by_a_plan(&store, local_epochs));
}

/// Returns the intact messages of either broker that begin at the front of `bytes`.
fn messages_at(bytes: &[u8]) -> Option<Vec<Vec<u8>>> {
    let int = |at: usize| Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?));
    if int(4)? == 0xdaa3_20a7 {
        let body = bytes.get(88..88 + int(84)? as usize)?;
        let is_intact = crc32fast::hash(body) & 0x7fff_ffff == int(8)?;
        return is_intact.then(|| vec![[&bytes[12..36], body].concat()]);
    }
    let batch = bytes.get(..12 + int(8)? as usize)?;
    let is_intact = batch.len() > 61 && batch[16] == 2 && int(17)? == crc32c::crc32c(&batch[21..]);
    let lines = is_intact.then(|| dump_of(batch))?.into_iter();
    let records = lines.filter(|line| line["t"] == "rec");
    Some(records.map(|line| line.to_string().into_bytes()).collect())
}

/// Searches every position of the files, without regard to their names.
fn search<'f>(
    files: impl Iterator<Item = (&'f StorePath, &'f Rc<dyn ReadAt>)>,
) -> HashSet<Vec<u8>> {
    let mut found = HashSet::new();
    for (_, file) in files {
        // A message can end with zeros.
        let end = file.size().min(end_of_data(&**file, 0).unwrap() + 4096);
        let mut bytes = vec![0; end as usize];
        file.read_exact_at(0, &mut bytes).unwrap();
        let magics = memchr::memchr2_iter(2, 0xda, &bytes);
        let starts = magics.filter_map(|at| at.checked_sub(if bytes[at] == 2 { 16 } else { 4 }));
        found.extend(starts.filter_map(|at| messages_at(&bytes[at..])).flatten());
    }
    found
}

/// Returns `store` with the file or folder `from` moved, or else copied, to `to`.
fn mislay(store: &Store, from: &str, to: &str, keeps_original: bool) -> Store {
    let mut changed = Store::new("store");
    for (path, file) in store.files() {
        let rest = path.below(&StorePath::new(from));
        let rest = rest.or((path.as_str() == from).then_some(""));
        if let Some(rest) = rest {
            changed.insert(StorePath::new(&format!("{to}/{rest}")), file.clone());
        }
        if rest.is_none() || keeps_original {
            changed.insert(path.clone(), file.clone());
        }
    }
    changed
}

/// Applies each plan that has repairs, and returns their number.
fn assert_plans_keep_messages(input: Store, release: &str, label: &str) -> usize {
    let options = RecoveryOptions {
        release: Some(release.into()),
        replicas: Some(1),
        ..RecoveryOptions::default()
    };
    let scope = AssessmentScope {
        faster_plans: true,
        ..AssessmentScope::default()
    };
    let analysis = Analysis::new(input::open(input), &options, scope);
    let mut plans = analysis.plans(&mut drop).unwrap().to_vec();
    plans.retain(|plan| !plan.is_unrepaired() && !plan.needs_a_backup());
    let before = analysis.store();
    for plan in &plans {
        let after = edit::apply(before, &Vec::from_iter(plan.steps().cloned())).unwrap();
        let changed = before
            .files()
            .filter(|(path, old)| after.get(path).is_none_or(|new| !Rc::ptr_eq(old, new)));
        let at_risk = search(changed);
        if !at_risk.is_empty() {
            let gone = at_risk.difference(&search(after.files())).count() as u64;
            let counted = plan.expect.lost().unwrap() - plan.expect.destroyed;
            assert!(
                gone <= counted,
                "{label}: {gone} are gone, and {counted} counted"
            );
        }
        let is_doomed = |dir: &StorePath| dir.name().ends_with("-delete") && !before.is_dir(dir);
        assert!(!after.dirs().any(is_doomed), "{label}");
    }
    plans.len()
}

#[test]
fn every_plan_keeps_the_intact_messages_of_a_rearranged_store() {
    // Each store comes with a folder of messages, and another folder of the broker.
    let stores = [
        (
            "what_if/repairs/kafka-nested-after-failed-start",
            "data/data",
            "kafka-3.7.1",
            ["orders-0", "orders-1"],
        ),
        (
            "incidents/kafka-page-zeroed",
            "",
            "kafka-4.1.1",
            ["orders-0", "__cluster_metadata-0"],
        ),
        (
            "incidents/rocketmq-idle-queue-expired",
            "",
            "rocketmq-4.9.7",
            ["commitlog", "consumequeue"],
        ),
        (
            "what_if/repairs/rocketmq-no-queues-recreated-topic",
            "store",
            "rocketmq-5.3.3",
            ["commitlog", "index"],
        ),
    ];
    stores
        .par_iter()
        .for_each(|&(name, root, release, [log, other])| {
            let unpacked = Scratch::unpack(name);
            let store =
                input::open(disk::open(&unpacked.store.join(root), &mut drop).unwrap()).store;
            let in_log = store
                .files()
                .filter(|(path, _)| path.parent().as_str() == log);
            let (file, _) = in_log
                .max_by_key(|file| search([*file].into_iter()).len())
                .unwrap();
            assert!(search(store.files()).len() > 100, "{name}");
            let mut moves = vec![("", "data".to_owned()), ("", format!("{log}/old"))];
            for from in [log, other, file.as_str()] {
                let last = from.rsplit('/').next().unwrap();
                let folders = ["backup", log, &format!("{log}/old"), other];
                moves.extend(folders.map(|folder| (from, format!("{folder}/{last}"))));
                moves.extend([".bak", "0"].map(|suffix| (from, format!("{from}{suffix}"))));
            }
            let (moves, mut applied) = (sample(moves, 3), 0);
            for ((from, to), copies) in moves.iter().flat_map(|it| [(it, false), (it, true)]) {
                let label = format!("{name}: {from} to {to}, copied: {copies}");
                applied +=
                    assert_plans_keep_messages(mislay(&store, from, to, copies), release, &label);
            }
            println!("{name}: {} stores, {applied} plans", 2 * moves.len());
            assert!(applied >= 4 / step(3), "{name}: {applied}");
        });
}
