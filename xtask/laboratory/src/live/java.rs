//! Fetches a broker release, compiles the clients against it, and builds Java command lines.

use super::{files, layout::Setup, readers::Readers};
use crate::{Result, oracle::Broker, workspace};
use std::{
    collections::HashSet,
    env, fs,
    path::{Path, PathBuf},
    process::Command,
    sync::Mutex,
};

/// Runs are short, so startup time matters more than peak speed.
pub const FAST_STARTUP: [&str; 3] = [
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
    "-XX:-UsePerfData",
];

pub const HEAP_MIB: u32 = 768;

/// RocketMQ unmaps its files through these packages.
pub const OPENED_PACKAGES: [&str; 5] = [
    "java.nio",
    "sun.nio.ch",
    "java.lang",
    "java.util",
    "jdk.internal.ref",
];

pub fn sources() -> PathBuf {
    workspace::root().join("tests/brokers/live")
}

pub fn maven() -> Command {
    let mut maven = Command::new("mvn");
    let inherited = env::var("MAVEN_OPTS").unwrap_or_default();
    maven
        .env(
            "MAVEN_OPTS",
            format!("{} {inherited}", FAST_STARTUP.join(" ")),
        )
        .args(["--quiet", "--batch-mode", "--file"])
        .arg(sources().join("pom.xml"));
    maven
}

/// Downloads a broker's jars into `folder` unless they are there, and returns their class path.
pub fn fetch_jars(folder: &Path, broker: Broker, release: &str) -> Result<String> {
    let lib = folder.join("lib");
    if !lib.exists() {
        // An interrupted download must not look like a complete one.
        let partial = folder.join("lib.partial");
        workspace::run(
            maven()
                .arg(format!("-P{}", broker.name()))
                .arg(format!("-Dbroker.version={release}"))
                .args(
                    (broker == Broker::Kafka && release < "2.4").then_some("-Dscala.version=2.12"),
                )
                .arg(format!("-DoutputDirectory={}", partial.display()))
                .args(["-DincludeScope=runtime", "dependency:copy-dependencies"]),
        )?;
        fs::rename(partial, &lib)?;
    }
    let class_path = env::join_paths(files::below(&lib)?)?;
    Ok(class_path.to_string_lossy().into_owned())
}

/// Downloads one of Kafka's artifacts without its dependencies, unless `folder` exists.
fn fetch_kafka_jar(artifact: &str, folder: &Path) -> Result<()> {
    if folder.exists() {
        return Ok(());
    }
    let partial = folder.with_extension("partial");
    workspace::run(
        maven()
            .arg(format!("-Dartifact=org.apache.kafka:{artifact}"))
            .arg(format!("-DoutputDirectory={}", partial.display()))
            .arg("dependency:copy"),
    )?;
    Ok(fs::rename(partial, folder)?)
}

/// Compiles `sources` into the emptied folder `classes`, with every warning as an error.
pub fn javac(sources: &[PathBuf], class_path: &str, classes: &Path) -> Result<()> {
    files::recreate(classes)?;
    // The two disabled checks report defects in the brokers' jars, not in the sources.
    workspace::run(
        Command::new("javac")
            .args(FAST_STARTUP.map(|flag| format!("-J{flag}")))
            .args(["-Xlint:all,-path,-classfile", "-Werror", "-proc:none"])
            .args(["-encoding", "UTF-8", "-cp", class_path, "-d"])
            .arg(classes)
            .args(sources),
    )
}

/// The jars of one broker release, with the clients compiled against them.
pub struct Installation {
    folder: PathBuf,
    broker: Broker,
    is_old_kafka: bool,
    has_workloads: bool,
    libraries: String,
    pub readers: Readers,
    /// Recordings of one release end in parallel, and only one may build the archive.
    archiving: Mutex<()>,
}

impl Installation {
    pub fn prepare(work: &Path, setup: &Setup) -> Result<Self> {
        let folder = work.join("brokers").join(setup.release_name());
        let mut libraries = fetch_jars(&folder, setup.broker, &setup.release)?;
        if setup.can_run_workloads() {
            // Kafka's tests have the only implementation of remote storage that needs no service.
            let release = &setup.release;
            for (name, artifact) in [
                ("streams", format!("kafka-streams:{release}")),
                ("tiered", format!("kafka-storage:{release}:jar:test")),
            ] {
                fetch_kafka_jar(&artifact, &folder.join(name))?;
                for jar in files::below(&folder.join(name))? {
                    libraries += &format!(":{}", jar.display());
                }
            }
        }
        let installation = Self {
            folder,
            broker: setup.broker,
            is_old_kafka: setup.is_old_kafka(),
            has_workloads: setup.can_run_workloads(),
            libraries,
            readers: Readers::in_folder(work),
            archiving: Mutex::new(()),
        };
        installation.compile()?;
        Ok(installation)
    }

    /// Downloads Kafka's command-line tools, which are not among the broker's dependencies.
    pub fn fetch_tools(&self, release: &str) -> Result<()> {
        match self.broker {
            Broker::Kafka => fetch_kafka_jar(
                &format!("kafka-tools:{release}"),
                &self.folder.join("tools"),
            ),
            Broker::RocketMq => Ok(()),
        }
    }

    /// Returns a checksum of the client sources other than `excluded`, for use in cache keys.
    pub fn checksum_without(&self, excluded: &[&str]) -> Result<u32> {
        let mut hasher = crc32fast::Hasher::new();
        for source in self.client_sources()? {
            if !excluded.iter().any(|name| source.ends_with(name)) {
                hasher.update(&fs::read(source)?);
            }
        }
        Ok(hasher.finalize())
    }

    fn client_sources(&self) -> Result<Vec<PathBuf>> {
        if self.is_old_kafka {
            let names = ["common/Harness.java", "kafka-old/SizeLimits.java"];
            return Ok(names.map(|name| sources().join(name)).into());
        }
        let mut all = files::below(&sources().join("common"))?;
        all.extend(files::below(&sources().join(self.broker.name()))?);
        if self.has_workloads {
            all.extend(files::below(&sources().join("kafka-workloads"))?);
        }
        all.retain(|file| files::has_extension(file, "java"));
        Ok(all)
    }

    fn example(&self) -> PathBuf {
        workspace::root().join(match self.broker {
            Broker::RocketMq => "examples/resend/ResendRocketMq.java",
            Broker::Kafka => "examples/resend/ResendKafka.java",
        })
    }

    /// Returns the JVM arguments that run the program beside `lines`, with only the broker's jars.
    pub fn resend_arguments(&self, folder: &Path, lines: &Path) -> Vec<String> {
        let program = lines.with_file_name(self.example().file_name().unwrap_or_default());
        let home = folder.display();
        let mut arguments = FAST_STARTUP.map(String::from).to_vec();
        arguments.extend([
            format!("-Djdk.net.hosts.file={home}/hosts"),
            format!("-Duser.home={home}/home"),
            "-cp".into(),
            format!("{}/lib/*", self.folder.display()),
            program.display().to_string(),
        ]);
        arguments
    }

    fn compile(&self) -> Result<()> {
        let mut client_sources = self.client_sources()?;
        client_sources.extend((!self.is_old_kafka).then(|| self.example()));
        let mut text = Vec::new();
        for source in &client_sources {
            text.extend(fs::read(source)?);
        }
        let stamp = self.folder.join("compiled-sources");
        if fs::read(&stamp).is_ok_and(|compiled| compiled == text) {
            return Ok(());
        }
        javac(
            &client_sources,
            &self.libraries,
            &self.folder.join("classes"),
        )?;
        Ok(fs::write(stamp, text)?)
    }

    fn archive(&self) -> PathBuf {
        self.folder.join("classes.jsa")
    }

    /// Builds a class-data archive from the class lists in `folder`, to shorten every later start.
    pub fn archive_classes(&self, folder: &Path) -> Result<()> {
        let _only_one = self.archiving.lock();
        if self.archive().exists() {
            return Ok(());
        }
        let (mut seen, mut merged) = (HashSet::new(), String::new());
        for file in files::below(folder)? {
            if !files::has_extension(&file, "classlist") {
                continue;
            }
            let text = fs::read_to_string(file)?;
            // The last line of a killed process may be incomplete.
            for line in text
                .split_inclusive('\n')
                .filter_map(|line| line.strip_suffix('\n'))
            {
                // Newer JDKs number the classes, and the numbers of two lists would collide.
                let entry = line.split(" id: ").next().unwrap_or(line);
                if seen.insert(entry.to_owned()) {
                    merged.extend([entry, "\n"]);
                }
            }
        }
        let list = self.folder.join("merged.classlist");
        fs::write(&list, merged)?;
        // A JVM that starts meanwhile must not find half of an archive.
        let partial = self.folder.join("classes.partial");
        files::output_of(
            Command::new("java")
                .args(["-Xshare:dump", "-cp", &self.libraries])
                .arg(format!("-XX:SharedClassListFile={}", list.display()))
                .arg(format!("-XX:SharedArchiveFile={}", partial.display())),
        )?;
        Ok(fs::rename(partial, self.archive())?)
    }

    /// Returns the JVM arguments for the process `name`, which writes only inside `folder`.
    pub fn arguments(&self, folder: &Path, name: &str) -> Vec<String> {
        let home = folder.display();
        let mut arguments = FAST_STARTUP.map(String::from).to_vec();
        arguments
            .extend(OPENED_PACKAGES.map(|it| format!("--add-opens=java.base/{it}=ALL-UNNAMED")));
        arguments.extend([
            "-XX:+UnlockDiagnosticVMOptions".into(),
            "-XX:-BytecodeVerificationRemote".into(),
            "-Xms192m".into(),
            format!("-Xmx{HEAP_MIB}m"),
            "-Xlog:gc".into(),
            "-Dfile.encoding=UTF-8".into(),
            "-Djava.net.preferIPv4Stack=true".into(),
            format!("-Djdk.net.hosts.file={home}/hosts"),
            format!("-Djava.io.tmpdir={home}/home"),
            format!("-Duser.home={home}/home"),
            "-cp".into(),
            format!(
                "{}:{}:{}",
                self.libraries,
                self.folder.join("classes").display(),
                self.folder.join("tools/*").display()
            ),
        ]);
        arguments.push(if self.archive().exists() {
            format!("-XX:SharedArchiveFile={}", self.archive().display())
        } else {
            format!("-XX:DumpLoadedClassList={home}/{name}.classlist")
        });
        arguments
    }
}
