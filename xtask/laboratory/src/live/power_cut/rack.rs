//! Runs a cluster on ext4 images, and copies all images at one moment for each power cut.
//!
//! The processes are frozen during a copy and then continue, so one cluster yields several cuts.

use super::{
    cut::{Cut, UPLOADED_FILE},
    scenario::{self, TRAFFIC_TIME, Writeback},
};
use crate::{
    Result,
    live::{
        cluster::{self, Cluster, EVENTS_FILE},
        disk::Disks,
        files,
        java::Installation,
        layout::{Setup, Topology},
        recorder,
        records::{self, TIERED_PARTITION},
        sandbox::Process,
        settings::REMOTE_FOLDER,
    },
    oracle::Broker,
};
use fastrand::Rng;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

struct Rack<'a> {
    setup: &'a Setup,
    folder: &'a Path,
    client: Process,
    nodes: BTreeMap<usize, Process>,
    disks: Disks,
    /// A disk has the remote metadata of the tiered records below this offset.
    uploaded: u64,
}

/// Records the cuts of the cluster whose first seed is given, unless they can be reused.
pub fn record(work: &Path, setup: &Setup, installation: &Installation, seed: u32) -> Result<()> {
    let seeds = scenario::seeds_of_cluster(seed);
    let cuts: Vec<_> = seeds.map(|seed| Cut::new(work, setup, seed)).collect();
    if cuts.iter().all(Cut::is_usable) {
        return Ok(());
    }
    eprintln!("Recording power cuts of {}", setup.name());
    let folder = work.join(setup.name()).join(format!("recording-{seed}"));
    files::recreate(&folder)?;
    let mut rack = Rack::start(setup, installation, &folder)?;
    for cut in &cuts {
        rack.run_until(cut)?;
        rack.copy(cut)?;
    }
    drop(rack);
    for disk in mount_points(setup, &folder) {
        Disks::discard(&disk)?;
    }
    for cut in &cuts {
        for disk in mount_points(setup, &cut.folder) {
            Disks::extract(&disk)?;
        }
        cut.complete()?;
    }
    installation.archive_classes(&folder)
}

fn mount_points(setup: &Setup, folder: &Path) -> Vec<PathBuf> {
    let stores = (0..setup.nodes()).map(|node| cluster::store_of(folder, node));
    let has_coordinator = matches!(
        setup.topology,
        Topology::Dedicated | Topology::ZooKeeper | Topology::Controller
    );
    stores
        .chain(has_coordinator.then(|| cluster::coordinator_of(folder)))
        .collect()
}

impl<'a> Rack<'a> {
    fn start(setup: &'a Setup, installation: &Installation, folder: &'a Path) -> Result<Self> {
        let disks = Disks::create(&mount_points(setup, folder))?;
        let mut cluster = Cluster::new(setup, installation, folder)?;
        cluster.use_mounts(disks.namespace());
        let first_store = disks.reach(&cluster::store_of(folder, 0));
        let (mut client, nodes) = recorder::start_traffic(setup, folder, cluster, &first_store)?;
        client.reach("loaded")?;
        for disk in mount_points(setup, folder) {
            disks.write_back(&disk)?;
        }
        Ok(Self {
            setup,
            folder,
            client,
            nodes,
            disks,
            uploaded: 0,
        })
    }

    fn store(&self, node: usize) -> PathBuf {
        self.disks.reach(&cluster::store_of(self.folder, node))
    }

    fn log_files(&self, node: usize) -> Result<Vec<PathBuf>> {
        let store = self.store(node);
        Ok(match self.setup.broker {
            Broker::RocketMq => records::commit_log_files(&store)?,
            Broker::Kafka => records::segments(&store)?
                .into_iter()
                .map(|(_, file)| file)
                .collect(),
        })
    }

    fn run_until(&mut self, cut: &Cut) -> Result<()> {
        let scenario = cut.scenario();
        if let Some(node) = scenario.stopped.and_then(|node| self.nodes.remove(&node)) {
            node.shut_down()?;
        }
        let mut random = Rng::with_seed(cut.seed.into());
        let began = Instant::now();
        for writeback in &scenario.writebacks {
            thread::sleep(writeback.at.saturating_sub(began.elapsed()));
            self.write_back(writeback, &mut random)?;
        }
        thread::sleep(TRAFFIC_TIME.saturating_sub(began.elapsed()));
        if let Some(delay) = scenario.after_roll {
            self.await_roll()?;
            thread::sleep(delay);
        }
        for process in self.nodes.values_mut().chain([&mut self.client]) {
            if !process.is_running()? {
                return Err(process.failure("has exited before the power cut"));
            }
        }
        Ok(())
    }

    /// RocketMQ creates a further file whenever it begins to use one.
    fn await_roll(&self) -> Result<()> {
        let (files, began) = (self.log_files(0)?.len(), Instant::now());
        while self.log_files(0)?.len() == files {
            if began.elapsed() > Duration::from_secs(120) {
                return Err("the commit log does not roll".into());
            }
            thread::sleep(Duration::from_millis(50));
        }
        Ok(())
    }

    fn write_back(&mut self, writeback: &Writeback, random: &mut Rng) -> Result<()> {
        let node = writeback.node;
        if writeback.is_partial {
            let mut chosen = files::below(&self.store(node))?;
            chosen.retain(|_| random.bool());
            // The broker can have deleted a file since the listing.
            let mut open = chosen.iter().filter_map(|file| File::open(file).ok());
            return Ok(open.try_for_each(|file| file.sync_data())?);
        }
        // A broker deletes a local segment only after the upload is in the remote metadata.
        let segments = records::segments(&self.store(node))?;
        if let Some((_, first)) = segments.iter().find(|(name, _)| name == TIERED_PARTITION) {
            self.uploaded = self.uploaded.max(records::first_offset(first)?);
        }
        self.disks.write_back(&cluster::store_of(self.folder, node))
    }

    fn copy(&self, cut: &Cut) -> Result<()> {
        files::recreate(&cut.folder)?;
        let processes = || self.nodes.values().chain([&self.client]);
        Process::freeze_together(&processes().collect::<Vec<_>>())?;
        let copies = mount_points(self.setup, &cut.folder);
        for (disk, copy) in mount_points(self.setup, self.folder).iter().zip(copies) {
            Disks::copy_image(disk, &copy)?;
        }
        for node in 0..self.setup.nodes() {
            for file in self.log_files(node)? {
                let copy = cut.cached(node).join(file.strip_prefix(self.store(node))?);
                fs::create_dir_all(copy.parent().ok_or("a log file has no folder")?)?;
                fs::copy(file, copy)?;
            }
        }
        let remote = self.folder.join(REMOTE_FOLDER);
        if remote.exists() {
            files::copy_store(&remote, &cut.folder.join(REMOTE_FOLDER))?;
        }
        fs::copy(self.folder.join(EVENTS_FILE), cut.folder.join(EVENTS_FILE))?;
        fs::write(cut.folder.join(UPLOADED_FILE), self.uploaded.to_string())?;
        processes().try_for_each(Process::thaw)
    }
}
