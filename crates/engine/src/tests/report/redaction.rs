//! A redacted report contains no user data. These tests replace every body, key, tag, property,
//! topic, host, file name and setting in real stores with random secrets. They then search every
//! report format for the secrets: as text, in common encodings, and as checksums, from which a
//! short text is easy to guess.

use crate::Analysis;
use crate::input;
use crate::planner::assessment::AssessmentScope;
use crate::tests::capsule::results as capsule;
use analysed::case::StoreFiles;
use analysed::kafka::KafkaCase;
use analysed::kafka::Recover;
use analysed::sampling::sample;
use analysed::views::report_options;
use analysed::{cases, recovery_options};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD_NO_PAD, URL_SAFE_NO_PAD};
use md5::Md5;
use sha1::Sha1;
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_view::capsule::open::Capsule;
use storescope_view::report::{Format, ReportOptions, report};

/// The minimum length of a searched byte string. Shorter ones occur in any text by chance.
const SHORTEST: usize = 6;

/// Generates secrets of the same length as the data they replace, so that a store keeps its layout.
/// A name always gets the same secret.
struct Secrets {
    rng: fastrand::Rng,
    drawn: BTreeSet<Vec<u8>>,
    names: HashMap<Vec<u8>, Vec<u8>>,
}

impl Secrets {
    fn new(seed: u64) -> Self {
        Self {
            rng: fastrand::Rng::with_seed(seed),
            drawn: BTreeSet::new(),
            names: HashMap::new(),
        }
    }

    fn below(&mut self, limit: usize) -> usize {
        self.rng.usize(..limit)
    }

    /// Generates letters and digits, Chinese characters, or only digits if the result is long
    /// enough to be an account number.
    fn draw(&mut self, length: usize) -> Vec<u8> {
        const LETTERS: &[u8] = b"abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ0123456789";
        let secret: Vec<u8> = match self.below(4) {
            0 if length >= 12 => (0..length).map(|_| b"123456789"[self.below(9)]).collect(),
            1 if length >= 12 && length.is_multiple_of(3) => (0..length / 3)
                .flat_map(|_| {
                    let letter = char::from_u32(0x4e00 + self.below(0x5000) as u32).unwrap();
                    letter.to_string().into_bytes()
                })
                .collect(),
            _ => (0..length)
                .map(|_| LETTERS[self.below(LETTERS.len())])
                .collect(),
        };
        if length >= SHORTEST {
            self.drawn.insert(secret.clone());
        }
        secret
    }

    fn text(&mut self, length: usize) -> String {
        String::from_utf8(self.draw(length)).unwrap()
    }

    fn name(&mut self, name: &[u8]) -> Vec<u8> {
        if let Some(known) = self.names.get(name) {
            return known.clone();
        }
        let secret = self.draw(name.len());
        self.names.insert(name.to_vec(), secret.clone());
        secret
    }

    fn name_text(&mut self, name: &str) -> String {
        String::from_utf8(self.name(name.as_bytes())).unwrap()
    }
}

fn java_hash(text: &[u8]) -> i32 {
    let text = String::from_utf8_lossy(text);
    text.encode_utf16().fold(0i32, |hash, unit| {
        hash.wrapping_mul(31).wrapping_add(unit.into())
    })
}

fn hex(bytes: &[u8]) -> String {
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits
        .map(|digit| char::from(b"0123456789abcdef"[usize::from(digit)]))
        .collect()
}

/// Returns every encoding and checksum under which a secret could appear.
fn forms(secret: &[u8]) -> Vec<Vec<u8>> {
    let units: Vec<u16> = String::from_utf8_lossy(secret).encode_utf16().collect();
    let little: Vec<u8> = units.iter().flat_map(|unit| unit.to_le_bytes()).collect();
    let big: Vec<u8> = units.iter().flat_map(|unit| unit.to_be_bytes()).collect();
    let mut texts = vec![secret.iter().map(|byte| format!("%{byte:02X}")).collect()];
    let digests = [
        Md5::digest(secret).to_vec(),
        Sha1::digest(secret).to_vec(),
        Sha256::digest(secret).to_vec(),
    ];
    for bytes in [secret, &little, &big]
        .into_iter()
        .chain(digests.iter().map(Vec::as_slice))
    {
        texts.extend([hex(bytes), hex(bytes).to_uppercase()]);
        texts.extend([STANDARD_NO_PAD.encode(bytes), URL_SAFE_NO_PAD.encode(bytes)]);
    }
    for sum in [
        crc32fast::hash(secret),
        crc32c::crc32c(secret),
        java_hash(secret) as u32,
    ] {
        for sum in [sum, sum & 0x7fff_ffff] {
            texts.extend([format!("{sum}"), format!("{}", sum as i32)]);
            texts.extend([format!("{sum:08x}"), format!("{sum:08X}")]);
        }
    }
    let mut forms: Vec<Vec<u8>> = texts.into_iter().map(String::into_bytes).collect();
    forms.extend([secret.to_vec(), little, big]);
    // Short numbers occur in every report.
    forms.retain(|form| form.len() >= SHORTEST && (form == secret || form.len() >= 8));
    forms
}

/// Returns the secrets that a text reveals in any form.
fn revealed_secrets(text: &str, secrets: &BTreeSet<Vec<u8>>) -> Vec<String> {
    let mut by_start = foldhash::HashMap::<&[u8], Vec<[&[u8]; 2]>>::default();
    let forms: Vec<(&Vec<u8>, Vec<Vec<u8>>)> = secrets
        .iter()
        .map(|secret| (secret, forms(secret)))
        .collect();
    for (secret, forms) in &forms {
        for form in forms {
            by_start
                .entry(&form[..SHORTEST])
                .or_default()
                .push([form, secret]);
        }
    }
    let text = text.as_bytes();
    let mut told = BTreeSet::new();
    for (at, start) in text.windows(SHORTEST).enumerate() {
        for [form, secret] in by_start.get(start).into_iter().flatten() {
            // Ignore a match inside a longer number.
            let digit = |at: Option<usize>| {
                at.and_then(|at| text.get(at))
                    .is_some_and(u8::is_ascii_digit)
            };
            let is_number = form.iter().all(u8::is_ascii_digit);
            let is_inside = digit(at.checked_sub(1)) || digit(Some(at + form.len()));
            if text[at..].starts_with(form) && !(is_number && is_inside) {
                let (secret, form) = (
                    String::from_utf8_lossy(secret),
                    String::from_utf8_lossy(form),
                );
                told.insert(format!("{secret} as {form}"));
            }
        }
    }
    told.into_iter().collect()
}

/// Returns all redacted exports of a store as one text, without digit separators.
fn all_reports(store: StoreFiles, name: &str, asked: &RecoveryOptions) -> Option<String> {
    let mut dropped = Store::new(name);
    for dir in store.dirs {
        dropped.insert_dir(StorePath::new(&dir));
    }
    for (path, bytes) in store.files {
        dropped.insert(StorePath::new(&path), Rc::new(bytes));
    }
    let opened = input::SUPPORTED.open(dropped, asked, &mut |_| {}).ok()?;
    let mut analysis = Analysis::new(opened, asked, AssessmentScope::default());
    let evidence = analysis.evidence(&mut drop).ok()?;
    let mut text = String::new();
    for format in [Format::Html, Format::Markdown, Format::Json] {
        for language in Language::ALL {
            let wanted = ReportOptions {
                made_ms: None,
                ..report_options(format, language)
            };
            text += &report(evidence.clone(), &wanted);
        }
    }
    // Add the contents of a redacted capsule, with its numbers in decimal.
    let packed = analysis.capsule(false, 0, &mut drop).unwrap();
    let Capsule {
        about, evidence, ..
    } = capsule::opened(&packed);
    text += &serde_json::to_string(&(about, &*evidence)).unwrap();
    Some(text.replace(['\u{202f}', '\u{a0}'], ""))
}

/// Returns true for names that the broker defines itself.
fn is_own(name: &str) -> bool {
    storescope_model::replay::reserved_names::is_broker_defined_path(name) || name == "%SYS%"
}

/// Replaces each message's body, topic and properties, and recomputes its checksum. Every fifth
/// body is then corrupted, so that only its checksum still reveals the secret.
fn edit_messages(log: &mut [u8], secrets: &mut Secrets, tags: &mut BTreeMap<i64, i64>, start: i64) {
    let int =
        |log: &[u8], at: usize| i32::from_be_bytes(log[at..at + 4].try_into().unwrap()) as usize;
    let mut at = 0;
    while at + 91 <= log.len() {
        let size = int(log, at);
        if size < 91
            || at.saturating_add(size) > log.len()
            || log[at + 4..at + 8] != [0xda, 0xa3, 0x20, 0xa7]
        {
            return;
        }
        let flags = int(log, at + 36);
        let host = |flag| if flags & flag == 0 { 8 } else { 20 };
        let (born, stored) = (host(0x10), host(0x20));
        let body = at + 48 + born + 8 + stored + 12;
        let from = body + 4;
        // A message whose lengths are damaged stays as it is.
        let message = &log[..at + size];
        let fits = |length: &usize| {
            let topic = message.get(from.saturating_add(*length));
            topic.is_some_and(|topic| from + length + usize::from(*topic) + 3 <= message.len())
        };
        let length = (from <= message.len()).then(|| int(message, body));
        let Some(length) = length.filter(fits) else {
            at += size;
            continue;
        };
        let secret = secrets.draw(length);
        log[from..from + length].copy_from_slice(&secret);
        let sum = crc32fast::hash(&secret) & 0x7fff_ffff;
        log[at + 8..at + 12].copy_from_slice(&sum.to_be_bytes());
        if length > 0 && secrets.below(5) == 0 {
            log[from] ^= 1;
        }
        let topic = from + length + 1;
        let end = topic + usize::from(log[topic - 1]);
        let name = secrets.name(&log[topic..end]);
        log[topic..end].copy_from_slice(&name);
        edit_properties(
            &mut log[end + 2..at + size],
            secrets,
            start + at as i64,
            tags,
        );
        at += size;
    }
}

fn edit_properties(
    properties: &mut [u8],
    secrets: &mut Secrets,
    offset: i64,
    tags: &mut BTreeMap<i64, i64>,
) {
    const OWN: [&[u8]; 8] = [
        b"KEYS",
        b"TAGS",
        b"UNIQ_KEY",
        b"DELAY",
        b"WAIT",
        b"REAL_TOPIC",
        b"REAL_QID",
        b"CLUSTER",
    ];
    for property in properties.split_mut(|byte| *byte == 2) {
        let Some(middle) = property.iter().position(|byte| *byte == 1) else {
            continue;
        };
        let (name, value) = property.split_at_mut(middle);
        let value = &mut value[1..];
        match &*name {
            // Without a numeric value here, a delayed message would end the scan.
            b"DELAY" | b"REAL_QID" => continue,
            own if OWN.contains(&own) => {}
            _ => name.copy_from_slice(&secrets.draw(name.len())),
        }
        value.copy_from_slice(&secrets.draw(value.len()));
        if name == b"TAGS" {
            tags.insert(offset, java_hash(value).into());
        }
    }
}

fn edited_rocketmq(
    case: &analysed::case::Case,
    seed: u64,
) -> (StoreFiles, String, RecoveryOptions, Secrets) {
    let mut secrets = Secrets::new(seed);
    let (mut files, mut tags) = (BTreeMap::new(), BTreeMap::new());
    let store = case.store();
    for (path, mut bytes) in store.files {
        if let Some(name) = path.strip_prefix("commitlog/") {
            edit_messages(
                &mut bytes,
                &mut secrets,
                &mut tags,
                name.parse().unwrap_or(0),
            );
        }
        files.insert(path, bytes);
    }
    let mut renamed = |path: &str| match path.strip_prefix("consumequeue/") {
        Some(inside) => {
            let (topic, rest) = inside.split_once('/').unwrap_or((inside, ""));
            format!("consumequeue/{}/{rest}", secrets.name_text(topic))
        }
        None => path.to_owned(),
    };
    let dirs = store.dirs.iter().map(|dir| renamed(dir)).collect();
    files = files
        .into_iter()
        .map(|(path, bytes)| (renamed(&path), bytes))
        .collect();
    for (path, bytes) in &mut files {
        if path.starts_with("consumequeue/") {
            for unit in bytes.chunks_exact_mut(20) {
                let offset = i64::from_be_bytes(unit[..8].try_into().unwrap());
                if let Some(tag) = tags.get(&offset) {
                    unit[12..].copy_from_slice(&tag.to_be_bytes());
                }
            }
        }
    }
    let mut asked = recovery_options(case);
    plant_names(&mut files, &mut secrets);
    for path in [
        "consumequeue/*/0/00000000000000000000",
        "consumequeue/*/*",
        "config/*.json",
        "index/*",
    ] {
        let parts: Vec<String> = path.split('*').map(str::to_owned).collect();
        let path = parts.join(&secrets.text(14));
        files.insert(path, secrets.draw(40));
    }
    let group = secrets.text(15);
    let offsets = format!(
        r#"{{"offsetTable":{{"{}@{group}":{{0:7}}}}}}"#,
        secrets.text(13)
    );
    files.insert(
        "config/consumerOffset.json".to_owned(),
        offsets.into_bytes(),
    );
    files.insert("abort".to_owned(), secrets.draw(12));
    if seed.is_multiple_of(3) {
        let levels = format!("1s 5s {}", secrets.text(12));
        asked
            .settings
            .insert("messageDelayLevel".to_owned(), levels);
    }
    if seed.is_multiple_of(5) {
        let roots = format!("/data/{}/commitlog", secrets.text(12));
        asked
            .settings
            .insert("storePathCommitLog".to_owned(), roots);
    }
    asked.settings.insert(secrets.text(16), secrets.text(12));
    if seed.is_multiple_of(4) {
        let conf = format!(
            "brokerName={}\nstorePathRootDir=/{}\nstoreType={}\n",
            secrets.text(12),
            secrets.text(12),
            secrets.text(12),
        );
        files.insert("broker.conf".to_owned(), conf.into_bytes());
    }
    (StoreFiles { files, dirs }, secrets.text(12), asked, secrets)
}

/// Adds files and directories that no broker created.
fn plant_names(files: &mut BTreeMap<String, Vec<u8>>, secrets: &mut Secrets) {
    let (folder, file) = (secrets.text(12), secrets.text(17));
    files.insert(format!("{folder}/{file}"), secrets.draw(12));
    files.insert(secrets.text(20), secrets.draw(12));
    files.insert(format!("{}.log", secrets.text(12)), secrets.draw(12));
}

#[test]
fn reports_of_sampled_rocketmq_stores_reveal_no_secret() {
    let cases: Vec<_> = sample(cases(), 23).into_iter().zip(1u64..).collect();
    let told = analysed::parallel_map(&cases, |(case, seed)| {
        let (store, name, asked, secrets) = edited_rocketmq(case, *seed);
        let text = all_reports(store, &name, &asked);
        text.map(|text| {
            (
                secrets.drawn.len(),
                case.label(),
                revealed_secrets(&text, &secrets.drawn),
            )
        })
    });
    assert_none_revealed(told, 2000);
}

/// Replaces every run of text in uncompressed batches with a secret. Some checksums are recomputed,
/// and the other batches become corrupt.
fn edit_batches(log: &mut [u8], secrets: &mut Secrets) {
    let mut at = 0;
    while at + 61 <= log.len() {
        let length = i32::from_be_bytes(log[at + 8..at + 12].try_into().unwrap());
        let end = at
            .saturating_add(12)
            .saturating_add(usize::try_from(length).unwrap_or(usize::MAX));
        if end > log.len() || end < at + 61 || log[at + 16] != 2 {
            return;
        }
        if log[at + 22] & 0x27 == 0 {
            let is_text = |byte: &u8| byte.is_ascii_alphabetic() || *byte == b' ';
            for run in log[at + 61..end].split_mut(|byte| !is_text(byte)) {
                if run.len() >= SHORTEST {
                    // The first byte may be a length that happens to be a letter.
                    let run = &mut run[1..];
                    run.copy_from_slice(&secrets.draw(run.len()));
                }
            }
            if secrets.below(4) > 0 {
                let sum = crc32c::crc32c(&log[at + 21..end]);
                log[at + 17..at + 21].copy_from_slice(&sum.to_be_bytes());
            }
        }
        at = end;
    }
}

fn edited_kafka(
    case: &analysed::kafka::Case,
    seed: u64,
) -> (StoreFiles, String, RecoveryOptions, Secrets) {
    let mut secrets = Secrets::new(seed);
    let mut asked = case.recovery_options();
    // Keep the partition number and any other suffix after the topic, as in `topic-7`.
    let renamed = |path: &str, secrets: &mut Secrets| {
        let (folder, rest) = path.split_once('/').unwrap_or((path, ""));
        match folder.split_once('-') {
            Some((topic, partition)) if !is_own(folder) => {
                let topic = secrets.name_text(&format!("{topic}-of-somebody"));
                format!("{topic}-{partition}/{rest}")
            }
            _ => path.to_owned(),
        }
    };
    let dirs = case
        .unpacked
        .dirs
        .iter()
        .map(|dir| renamed(dir, &mut secrets))
        .collect();
    let mut files = BTreeMap::new();
    for (path, bytes) in case.files() {
        let mut bytes = bytes.clone();
        if path.ends_with(".log") {
            edit_batches(&mut bytes, &mut secrets);
        } else if path.ends_with("offset-checkpoint") && !path.contains('/') {
            let text = String::from_utf8_lossy(&bytes).into_owned();
            let lines = text.lines().map(|line| match line.split_once(' ') {
                Some((topic, rest)) => {
                    format!(
                        "{} {rest}\n",
                        secrets.name_text(&format!("{topic}-of-somebody"))
                    )
                }
                None => format!("{line}\n"),
            });
            bytes = lines.collect::<String>().into_bytes();
        }
        files.insert(renamed(path, &mut secrets), bytes);
    }
    let meta = format!("version=1\ncluster.id={}\nnode.id=1\n", secrets.text(22));
    files.insert("meta.properties".to_owned(), meta.into_bytes());
    plant_names(&mut files, &mut secrets);
    files.insert(
        format!("{}/leader-epoch-checkpoint", secrets.text(12)),
        secrets.draw(12),
    );
    asked.settings.insert(secrets.text(14), secrets.text(12));
    let of_topic = BTreeMap::from([(secrets.text(13), secrets.text(12))]);
    asked.topics.insert(secrets.text(12), of_topic);
    (StoreFiles { files, dirs }, secrets.text(12), asked, secrets)
}

#[test]
fn reports_of_sampled_kafka_directories_reveal_no_secret() {
    let cases: Vec<_> = sample(analysed::kafka::cases(), 7)
        .into_iter()
        .zip(1u64..)
        .collect();
    let told = analysed::parallel_map(&cases, |(case, seed)| {
        let (store, name, asked, secrets) = edited_kafka(case, *seed);
        let text = all_reports(store, &name, &asked);
        text.map(|text| {
            (
                secrets.drawn.len(),
                case.label(),
                revealed_secrets(&text, &secrets.drawn),
            )
        })
    });
    assert_none_revealed(told, 500);
}

fn assert_none_revealed(found: Vec<Option<(usize, String, Vec<String>)>>, least: usize) {
    let found: Vec<_> = found.into_iter().flatten().collect();
    let planted: usize = found.iter().map(|(planted, ..)| planted).sum();
    assert!(
        planted >= least,
        "{planted} secrets in {} stores",
        found.len()
    );
    let told: Vec<String> = found
        .into_iter()
        .filter(|(_, _, told)| !told.is_empty())
        .map(|(_, label, told)| format!("{label}: {}", told.join(", ")))
        .collect();
    assert!(
        told.is_empty(),
        "{} stores:\n{}",
        told.len(),
        told.join("\n")
    );
}

/// The text of a short record can be found by brute force from the checksum of its batch.
#[test]
fn no_report_reveals_the_checksum_of_a_batch() {
    for release in ["0.8.2.2", "3.9.2"] {
        let case = analysed::kafka::case(release, "crc-flip-first");
        let outcome = case.recover();
        let steps = outcome.trace.steps.iter();
        let sums: BTreeSet<i64> = steps
            .flat_map(|step| [step.facts.get("stored"), step.facts.get("computed")])
            .flatten()
            .filter_map(Fact::as_number)
            .collect();
        assert!(sums.len() >= 2, "{release}: {sums:?}");
        let mut store = StoreFiles::default();
        for (path, bytes) in case.files() {
            store.files.insert(path.clone(), bytes.clone());
        }
        let reports = all_reports(store, "logs", &case.recovery_options()).unwrap();
        for sum in sums {
            for form in [sum.to_string(), format!("{sum:08x}")] {
                assert!(!reports.contains(&form), "{release}: {form}");
            }
        }
    }
}

#[test]
fn a_secret_is_found_in_each_of_its_forms() {
    let secret = b"4111222233334444".to_vec();
    let secrets = BTreeSet::from([secret.clone()]);
    for form in forms(&secret) {
        let text = format!("before {} behind", String::from_utf8_lossy(&form));
        assert!(!revealed_secrets(&text, &secrets).is_empty(), "{text:?}");
    }
    assert!(revealed_secrets("before 411122223333444 behind", &secrets).is_empty());
}
