//! Gives each node a real `sshd` on the sandbox's loopback, with keys that only this trial has.
//!
//! Each server runs as the broker's user in its own mount namespace. There that user has an account
//! with a home, and the other nodes' disks are hidden. The operator sees no node's disk.

use super::host::Host;
use crate::{
    Result,
    live::{
        admin::quote,
        cluster::Cluster,
        files,
        sandbox::{self, BROKER_USER, Process},
    },
};
use std::{fs, path::Path, process::Command, time::Duration};

/// The value of `--rsh`, for a command that runs in the trial's folder.
pub const REMOTE_SHELL: &str = "ssh -F ssh/config {}";
/// `sshd` must be started by its absolute path.
pub const SERVER: &str = "/usr/sbin/sshd";
const FIRST_PORT: usize = 2200;

/// Starts a server for each host, and writes the client's settings.
pub fn start_servers(cluster: &Cluster, folder: &Path, hosts: &[Host]) -> Result<Vec<Process>> {
    let keys = folder.join("ssh");
    files::recreate(&keys)?;
    for name in ["host", "operator"] {
        let mut generate = Command::new("ssh-keygen");
        generate.args(["-q", "-t", "ed25519", "-N", "", "-f"]);
        files::output_of(generate.arg(keys.join(name)))?;
    }
    sandbox::give_to_broker(&keys.join("host"))?;
    let host_key = fs::read_to_string(keys.join("host.pub"))?;
    fs::write(keys.join("known_hosts"), format!("* {host_key}"))?;
    let mut config = String::from(
        "HostName 127.0.0.1
         User broker
         IdentityFile ssh/operator
         IdentitiesOnly yes
         IdentityAgent none
         UserKnownHostsFile ssh/known_hosts
         KexAlgorithms curve25519-sha256
         BatchMode yes\n",
    );
    let mut servers = Vec::new();
    for (port, host) in (FIRST_PORT..).zip(hosts) {
        let name = &host.name;
        config += &format!("Host {name}\nPort {port}\n");
        write_server_files(&keys, host, port)?;
        let script = format!(
            "mount --bind ssh/{name}.passwd /etc/passwd
             exec setpriv {} --pdeathsig KILL {SERVER} -D -e -f ssh/{name}.conf",
            sandbox::as_user(BROKER_USER).join(" ")
        );
        let others = hosts.iter().filter(|other| other.name != *name);
        servers.push(start_apart_from(
            others,
            cluster,
            &script,
            &format!("sshd-{name}"),
        )?);
    }
    fs::write(keys.join("config"), config)?;
    for server in &mut servers {
        if !server.prints("Server listening", Duration::from_secs(60))? {
            return Err(server.failure("does not listen"));
        }
    }
    Ok(servers)
}

fn write_server_files(keys: &Path, host: &Host, port: usize) -> Result<()> {
    fs::create_dir_all(&host.home)?;
    sandbox::give_to_broker(&host.home)?;
    let account = format!(
        "broker:*:{BROKER_USER}:{BROKER_USER}::{}:/bin/sh\n",
        host.home.display()
    );
    fs::write(keys.join(format!("{}.passwd", host.name)), account)?;
    // `StrictModes` would reject keys in a work folder below a shared one.
    let settings = format!(
        r#"ListenAddress 127.0.0.1:{port}
           HostKey "{keys}/host"
           AuthorizedKeysFile "{keys}/operator.pub"
           AuthenticationMethods publickey
           StrictModes no
           PidFile none"#,
        keys = keys.display()
    );
    Ok(fs::write(
        keys.join(format!("{}.conf", host.name)),
        settings,
    )?)
}

/// Starts a script that cannot see the disks of these hosts. The log is `name`.log.
pub fn start_apart_from<'a>(
    hosts: impl IntoIterator<Item = &'a Host>,
    cluster: &Cluster,
    script: &str,
    name: &str,
) -> Result<Process> {
    let hide = |host: &Host| {
        format!(
            "mount -r -t tmpfs none {}\n",
            quote(&host.disk.to_string_lossy())
        )
    };
    let script = hosts.into_iter().map(hide).collect::<String>() + script;
    let words = ["--mount", "--propagation=private", "sh", "-ec", &script];
    cluster.start_as_root("unshare", &words.map(String::from), name)
}
