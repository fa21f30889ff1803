//! Does what an operator does with printed advice: answers its questions, and restores files.

use super::{
    cluster,
    events::Traffic,
    files,
    layout::{Setup, Topology},
    prediction::{Prediction, Storescope},
};
use crate::{Result, oracle::Broker};
use serde_json::Value;
use std::{
    fs,
    path::{Path, PathBuf},
};

const METADATA_LOG: &str = "__cluster_metadata-0";

pub struct Operator<'a> {
    pub program: &'a Path,
    pub setup: &'a Setup,
    /// This is the damaged node.
    pub node: usize,
    /// This folder has the stores of the other nodes.
    pub recording: &'a Path,
}

impl<'a> Operator<'a> {
    fn peers(&self) -> Vec<usize> {
        Vec::from_iter((0..self.setup.nodes()).filter(|&node| node != self.node))
    }

    /// Asks about the folder of the node, and gives the number of copies or the other nodes'
    /// stores only if the advice asks for them. The last answers are saved in `answers`.
    pub fn consult<'b>(
        &self,
        store: &'b Path,
        answers: &Path,
    ) -> Result<(Storescope<'b>, Prediction)>
    where
        'a: 'b,
    {
        let options = vec!["--broker".into(), self.setup.release_name().into()];
        let mut storescope = Storescope {
            program: self.program,
            store,
            options,
            peers: Vec::new(),
        };
        let mut prediction = storescope.predict(answers)?;
        let asks_for_peers =
            |prediction: &Prediction| self.setup.nodes() > 1 && prediction.asks_for_other_stores();
        let advice = &prediction.advice;
        if advice.depends_on_role()
            && (advice.sentence.contains("--replicas") || !asks_for_peers(&prediction))
        {
            let copies = self.setup.nodes().to_string();
            storescope
                .options
                .extend(["--replicas".into(), copies.into()]);
            prediction = storescope.predict(answers)?;
        }
        if asks_for_peers(&prediction) {
            let peers = self.peers().into_iter();
            storescope.peers =
                Vec::from_iter(peers.map(|it| cluster::store_of(self.recording, it)));
            prediction = storescope.predict(answers)?;
        }
        fs::write(answers.join("command.txt"), storescope.command_line("plan"))?;
        Ok((storescope, prediction))
    }

    /// Returns true if `replicas` says to start the damaged node first. Only a controller lets the
    /// operator choose the master by the order of startup.
    pub fn starts_it_first(&self, storescope: &Storescope, answers: &Path) -> Result<bool> {
        if storescope.peers.is_empty() || self.setup.topology != Topology::Controller {
            return Ok(false);
        }
        let answer = storescope.call("replicas", &["--json"])?;
        fs::write(answers.join("replicas.json"), &answer)?;
        Ok(serde_json::from_str::<Value>(&answer)?["logs"][0]["leader"] == 0)
    }

    /// Takes the named files from a replica, and says what was done. The list is empty if no
    /// replica has any of them. There is never a backup.
    pub fn restore(
        &self,
        store: &Path,
        paths: &[String],
        sentence: &str,
        traffic: &Traffic,
    ) -> Result<Vec<String>> {
        let mut done = Vec::new();
        for path in paths {
            let Some((directory, path)) = self.locate(store, Path::new(path)) else {
                continue;
            };
            let has_quorum = self.setup.has_separate_controller() || self.setup.nodes() > 2;
            if path.starts_with(METADATA_LOG)
                && has_quorum
                && sentence.contains(&format!("move {METADATA_LOG} out"))
            {
                files::remove(&directory.join(METADATA_LOG))?;
                done.push(format!("removed {METADATA_LOG}"));
            } else if let Some((source, path)) = self.source_of(&path, traffic) {
                let target = directory.join(&path);
                fs::create_dir_all(target.parent().unwrap_or(&directory))?;
                files::copy_store(&source, &target)?;
                done.push(format!("copied {}", source.display()));
            }
        }
        Ok(done)
    }

    /// Returns the directory that a printed path belongs to, and the path relative to it.
    fn locate(&self, store: &Path, path: &Path) -> Option<(PathBuf, PathBuf)> {
        let directories = self.setup.directories(store);
        let in_folder = store.join(path);
        for directory in &directories {
            if let Ok(below) = in_folder.strip_prefix(directory) {
                return below
                    .iter()
                    .next()
                    .map(|_| (directory.clone(), below.into()));
            }
        }
        let top = path.iter().next().filter(|_| path.is_relative())?;
        // The damage may have deleted the folder that would show the directory.
        let is_only_directory = directories.len() == 1;
        let directory = directories
            .into_iter()
            .find(|it| is_only_directory || it.join(top).exists())?;
        Some((directory, path.into()))
    }

    /// Returns a replica's copy of a path, and the path that it replaces.
    fn source_of(&self, path: &Path, traffic: &Traffic) -> Option<(PathBuf, PathBuf)> {
        let top = path.iter().next()?.to_str()?;
        // An operator takes the leader's copy, or else that of any other node.
        let leader = traffic.leaders.get(top).copied();
        let peer = leader.or(self.peers().first().copied());
        let directory = if top == METADATA_LOG && self.setup.has_separate_controller() {
            cluster::coordinator_of(self.recording)
        } else {
            let store = cluster::store_of(self.recording, peer?);
            self.setup.directories(&store).remove(0)
        };
        let own_name = format!("dledger-n{}", self.node);
        let folder = match peer {
            Some(peer) if top == own_name => directory.join(format!("dledger-n{peer}")),
            _ => directory.join(top),
        };
        // The files at the top describe one node, so a replica's would be wrong here.
        if !folder.is_dir() {
            return None;
        }
        let source = folder.join(path.strip_prefix(top).ok()?);
        if source.exists() {
            return Some((source, path.into()));
        }
        // Replicas roll their segments at different offsets.
        (self.setup.broker == Broker::Kafka).then(|| (folder, top.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_segment_comes_from_the_leader_and_a_checkpoint_from_nobody() -> Result<()> {
        let folder = std::env::temp_dir().join(format!("live-restore-{}", std::process::id()));
        for node in 0..3 {
            let data = cluster::store_of(&folder, node).join("data");
            files::recreate(&data.join("orders-0"))?;
            for name in ["orders-0/0.log", "checkpoint"] {
                fs::write(data.join(name), node.to_string())?;
            }
        }
        let operator = Operator {
            program: Path::new("unused"),
            setup: &Setup::draw(Broker::Kafka, &["4.4.0"], Some(Topology::Replicated), 1)?,
            node: 0,
            recording: &folder,
        };
        let store = cluster::store_of(&folder, 0);
        let paths = ["data/orders-0/0.log", "checkpoint"].map(String::from);
        let traffic = Traffic::parse("leader\torders-0\t2\n")?;
        assert_eq!(operator.restore(&store, &paths, "", &traffic)?.len(), 1);
        assert_eq!(fs::read_to_string(store.join("data/orders-0/0.log"))?, "2");
        assert_eq!(fs::read_to_string(store.join("data/checkpoint"))?, "0");

        files::remove(&store.join("data/orders-0"))?;
        operator.restore(&store, &["orders-0/0.log".into()], "", &traffic)?;
        assert_eq!(fs::read_to_string(store.join("data/orders-0/0.log"))?, "2");
        files::remove(&folder)
    }
}
