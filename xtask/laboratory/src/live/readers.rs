//! Reads Kafka's partitions with kcat (librdkafka), kafka-python and sarama, and compares what each
//! gets with what the Java client has saved.
//!
//! Every client prints each record as the line `PARTITION OFFSET TIMESTAMP KEY_SIZE VALUE_SIZE`,
//! followed by the bytes of the key and of the value. The size of a null is -1.

use super::{files, java, sandbox::Sandbox};
use crate::{Result, prerequisites, workspace};
use std::{
    collections::BTreeMap,
    fmt,
    fs::{self, File},
    path::{Path, PathBuf},
    process::Command,
};

pub const ISOLATION_LEVELS: [&str; 2] = ["read_committed", "read_uncommitted"];
/// kcat has no limit of its own on a stall.
const KCAT_SECONDS: &str = "30";

#[derive(Clone, Debug, PartialEq)]
pub struct Record {
    timestamp: i64,
    pub key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
}

/// The offsets and records that a client got from each partition, in the order of their arrival.
pub type Readout = BTreeMap<String, Vec<(i64, Record)>>;

/// The first difference between one client's records of a partition and Java's.
pub struct Mismatch {
    pub partition: String,
    pub client: String,
    pub why: String,
}

impl fmt::Display for Mismatch {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(
            formatter,
            "{} on {}: {}",
            self.client, self.partition, self.why
        )
    }
}

/// The folder in which the clients are installed.
pub struct Readers(PathBuf);

impl Readers {
    pub fn in_folder(work: &Path) -> Self {
        Self(work.join("readers"))
    }

    pub fn install(&self) -> Result<()> {
        prerequisites::ensure_program("kcat", &["kcat"])?;
        self.install_python_packages()?;
        workspace::run(go()?.args(["build", "-o"]).arg(self.sarama()))
    }

    /// Runs ruff and mypy on the Python reader.
    pub fn lint_python(&self) -> Result<()> {
        self.install_python_packages()?;
        let checks: [&[&str]; 3] = [
            &["ruff", "check", "--no-cache"],
            &["ruff", "format", "--check", "--no-cache"],
            &["mypy", "."],
        ];
        checks.into_iter().try_for_each(|check| {
            let mut python = Command::new(self.python());
            python.env("MYPY_CACHE_DIR", self.0.join("mypy-cache"));
            workspace::run(python.current_dir(sources()).arg("-m").args(check))
        })
    }

    fn install_python_packages(&self) -> Result<()> {
        let requirements = sources().join("requirements.txt");
        let (environment, stamp) = (self.0.join("python"), self.0.join("python/installed"));
        let wanted = fs::read(&requirements)?;
        if self.python().exists() && fs::read(&stamp).is_ok_and(|installed| installed == wanted) {
            return Ok(());
        }
        prerequisites::ensure_python()?;
        let create = ["-m", "venv", "--clear"];
        workspace::run(Command::new("python3").args(create).arg(environment))?;
        workspace::run(
            Command::new(self.python())
                .args([
                    "-m",
                    "pip",
                    "install",
                    "--quiet",
                    "--disable-pip-version-check",
                    "-r",
                ])
                .arg(requirements),
        )?;
        Ok(fs::write(stamp, wanted)?)
    }

    fn python(&self) -> PathBuf {
        let program = if cfg!(windows) {
            "Scripts/python.exe"
        } else {
            "bin/python"
        };
        self.0.join("python").join(program)
    }

    fn sarama(&self) -> PathBuf {
        self.0.join("sarama-reader")
    }

    /// Reads the partitions that `Readout.java` has saved in `folder`. The errors of each client
    /// stay there, and so do its records if they differ.
    pub fn compare(&self, sandbox: &Sandbox, broker: &str, folder: &Path) -> Result<Vec<Mismatch>> {
        let mut mismatches = Vec::new();
        for level in ISOLATION_LEVELS {
            let expected = read_java(folder, level)?;
            for (client, commands) in self.commands(sandbox, broker, level, &expected) {
                let path = folder.join(format!("{client}.{level}"));
                let output = File::create(&path)?;
                let errors = File::create(folder.join(format!("{client}.{level}.log")))?;
                for mut command in commands {
                    // A client that fails lacks records, which the comparison reports.
                    command.stdout(output.try_clone()?);
                    command.stderr(errors.try_clone()?).status()?;
                }
                let actual = parse(&fs::read(&path)?);
                let known = mismatches.len();
                for (partition, records) in &expected {
                    let own = actual.get(partition).map_or(&[][..], Vec::as_slice);
                    mismatches.extend(first_difference(records, own).map(|why| Mismatch {
                        partition: partition.clone(),
                        client: format!("{client} with {level}"),
                        why,
                    }));
                }
                if mismatches.len() == known {
                    files::remove(&path)?;
                }
            }
        }
        Ok(mismatches)
    }

    /// Returns the commands with which each client reads up to the last of the `expected` records.
    fn commands(
        &self,
        sandbox: &Sandbox,
        broker: &str,
        level: &str,
        expected: &Readout,
    ) -> [(&'static str, Vec<Command>); 3] {
        let mut python = sandbox.command(self.python());
        python.arg(sources().join("read_partitions.py"));
        python.args([broker, level]);
        let mut sarama = sandbox.command(self.sarama());
        sarama.args([broker, level]);
        let mut kcats = Vec::new();
        for (partition, records) in expected {
            let (topic, number) = partition.rsplit_once('-').unwrap_or_default();
            let last_offset = records.last().map_or(-1, |(offset, _)| *offset);
            python.arg(format!("{topic}:{number}:{last_offset}"));
            sarama.arg(format!("{topic}:{number}:{last_offset}"));
            let mut kcat = sandbox.command("timeout");
            kcat.args(["--signal=KILL", KCAT_SECONDS, "kcat", "-C", "-e", "-u"])
                .args(["-b", broker, "-t", topic, "-p", number, "-o", "beginning"])
                .args(["-X", &format!("isolation.level={level}")])
                .args(["-X", "check.crcs=true", "-X", "fetch.wait.max.ms=20"])
                .args(["-f", "%t-%p %o %T %K %S\n%k%s"]);
            kcats.push(kcat);
        }
        [
            ("kcat", kcats),
            ("kafka-python", vec![python]),
            ("sarama", vec![sarama]),
        ]
    }
}

fn sources() -> PathBuf {
    java::sources().join("kafka/readers")
}

fn go() -> Result<Command> {
    let mut go = Command::new(prerequisites::ensure_program("go", &["golang-go"])?);
    go.current_dir(sources());
    Ok(go)
}

/// Runs gofmt and `go vet` on the sarama reader.
pub fn lint_go() -> Result<()> {
    let root = files::output_of(go()?.args(["env", "GOROOT"]))?;
    let gofmt = Path::new(root.trim()).join("bin/gofmt");
    let unformatted = files::output_of(Command::new(gofmt).arg("-l").arg(sources()))?;
    if !unformatted.is_empty() {
        return Err(format!("run `gofmt -w` on {}", unformatted.trim()).into());
    }
    workspace::run(go()?.arg("vet"))
}

/// Returns what `Readout.java` has saved in `folder`.
pub fn read_java(folder: &Path, level: &str) -> Result<Readout> {
    Ok(parse(&fs::read(folder.join(format!("java.{level}")))?))
}

/// Ignores an unfinished last record, which a killed client can leave.
fn parse(mut output: &[u8]) -> Readout {
    let mut readout = Readout::new();
    while let Some((partition, record)) = take_record(&mut output) {
        readout.entry(partition).or_default().push(record);
    }
    readout
}

fn take_record(output: &mut &[u8]) -> Option<(String, (i64, Record))> {
    let line = output.split_off(..=output.iter().position(|byte| *byte == b'\n')?)?;
    let mut words = str::from_utf8(line).ok()?.split_whitespace();
    let partition = words.next()?.to_owned();
    let mut number = || words.next()?.parse::<i64>().ok();
    let (offset, timestamp) = (number()?, number()?);
    let mut field = || match usize::try_from(number()?) {
        Ok(size) => Some(Some(output.split_off(..size)?.to_vec())),
        Err(_) => Some(None),
    };
    let (key, value) = (field()?, field()?);
    Some((
        partition,
        (
            offset,
            Record {
                timestamp,
                key,
                value,
            },
        ),
    ))
}

/// Further records are no difference, because an internal topic can grow after Java has read it.
fn first_difference(expected: &[(i64, Record)], actual: &[(i64, Record)]) -> Option<String> {
    let mut actual = actual.iter();
    expected
        .iter()
        .find_map(|(offset, record)| match actual.next() {
            None => Some(format!("it stops before offset {offset}")),
            Some((own, _)) if own != offset => Some(format!("it gets offset {own} for {offset}")),
            Some((_, own)) => (own != record).then(|| format!("its record at {offset} differs")),
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_invented_or_changed_record_is_a_difference() {
        let read = |output: &str| parse(output.as_bytes()).remove("t-0").unwrap_or_default();
        let java = read("t-0 0 5 -1 2\na\nt-0 7 5 1 0\nk");
        assert_eq!(java.len(), 2);
        for (output, difference) in [
            ("t-0 0 5 -1 2\na\nt-0 7 5 1 0\nkt-0 8 5 -1 -1\n", None),
            (
                "t-0 0 5 -1 2\na\nt-0 7 5 1 0\n",
                Some("it stops before offset 7"),
            ),
            (
                "t-0 0 5 -1 2\na\nt-0 0 5 1 -1\nk",
                Some("it gets offset 0 for 7"),
            ),
            ("t-0 0 5 0 2\na\n", Some("its record at 0 differs")),
        ] {
            assert_eq!(
                first_difference(&java, &read(output)).as_deref(),
                difference
            );
        }
    }
}
