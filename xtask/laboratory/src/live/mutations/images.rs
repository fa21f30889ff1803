//! Records a design, and keeps the folders of its nodes as they were at several moments.

use super::{
    design::Design,
    host::{self, Host},
};
use crate::{
    Result,
    live::{
        ageing::{Life, Story},
        cluster::{self, Cluster, EVENTS_FILE},
        disk::{self, Disks},
        files,
        java::Installation,
        layout::Past,
    },
};
use std::{
    fs,
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

pub const ROUNDS: usize = 4;
/// Every delayed message is due after this time.
const LONGEST_DELAY: Duration = Duration::from_secs(10);

/// The state of all nodes at one moment.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Image {
    /// The nodes were killed after this round of traffic, counted from 1.
    Killed(usize),
    Stopped,
    /// Every node lost the writes of the last round that it had not flushed.
    PowerFailure,
    /// This is another cluster with the same settings and topics.
    Foreign,
}

impl Image {
    pub fn name(self) -> String {
        match self {
            Self::Killed(round) => format!("killed-{round}"),
            Self::Stopped => "stopped".into(),
            Self::PowerFailure => "power-failure".into(),
            Self::Foreign => "foreign".into(),
        }
    }

    pub fn folder(self, recording: &Path) -> PathBuf {
        recording.join(self.name())
    }
}

/// Leaves the images in `folder`, and last of all the events of the clients.
pub fn record(
    design: &Design,
    installation: &Installation,
    power_failures: bool,
    folder: &Path,
) -> Result<()> {
    let live = folder.join("live");
    fs::create_dir_all(&live)?;
    let stores = Vec::from_iter((0..design.setup.nodes()).map(|it| cluster::store_of(&live, it)));
    let mut cluster = Cluster::new(&design.setup, installation, &live)?;
    let disks = power_failures.then(|| Disks::create(&stores)).transpose()?;
    let mut source = live.clone();
    if let Some(disks) = &disks {
        cluster.use_mounts(disks.namespace());
        source = disks.reach(&live);
    }
    let keep = |image: Image| {
        host::copy_nodes(design, &design.settings(0), &source, &image.folder(folder)).map(drop)
    };
    let (mut host, mut events) = if design.setup.has(Past::Aged) {
        let mut life = Life::new(Story::short(design, design.number), design, cluster, &live)?;
        life.reachable = source.clone();
        life.live()?;
        life.into_present()
    } else {
        let mut host = Host::new(cluster);
        create(&mut host, design, "own", &live)?;
        (host, String::new())
    };
    for round in 1..=ROUNDS {
        if let Some(disks) = &disks {
            stores.iter().try_for_each(|it| disks.write_back(it))?;
        }
        events += &write(&mut host, design, "own", round, &live)?;
        host.while_frozen(|| {
            if power_failures && round == ROUNDS {
                stores.iter().try_for_each(|it| Disks::cut_power(it))?;
            }
            keep(Image::Killed(round))
        })?;
    }
    host.require(&live, "stop", &[])?;
    keep(Image::Stopped)?;
    if stores.len() == 1 {
        let foreign = Image::Foreign.folder(folder);
        create(&mut host, design, "foreign", &foreign)?;
        for round in 1..ROUNDS {
            write(&mut host, design, "foreign", round, &foreign)?;
        }
    }
    drop(host);
    if let Some(disks) = &disks {
        let image = Image::PowerFailure.folder(folder);
        files::recreate(&image)?;
        for (node, store) in stores.iter().enumerate() {
            disks.unpack(store)?;
            fs::rename(
                disk::after_power_failure(store),
                cluster::store_of(&image, node),
            )?;
        }
    }
    installation.archive_classes(&live)?;
    thread::sleep(LONGEST_DELAY);
    Ok(fs::write(folder.join(EVENTS_FILE), events)?)
}

fn create(host: &mut Host, design: &Design, name: &str, folder: &Path) -> Result<()> {
    fs::create_dir_all(folder)?;
    let mut words = vec![name.to_owned()];
    for node in 0..design.setup.nodes() {
        words.push(design.write_settings(node, folder)?);
    }
    host.require(folder, "create", &words).map(drop)
}

fn write(
    host: &mut Host,
    design: &Design,
    name: &str,
    round: usize,
    folder: &Path,
) -> Result<String> {
    host.require(folder, "write", &round_arguments(design, name, round))
}

/// Returns the arguments of the command `write`. The ids of its messages begin with `name`.
pub fn round_arguments(design: &Design, name: &str, round: usize) -> Vec<String> {
    let mut words = vec![name.to_owned(), round.to_string()];
    words.extend(design.features.iter().map(|&it| it.to_owned()));
    words
}
