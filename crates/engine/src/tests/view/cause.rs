//! The cause names the damage as an operator would, before the check that it fails.

use analysed::advice::evidence_of;
use analysed::case::StoreFiles;
use analysed::kafka::KafkaCase;
use analysed::{case, kafka, recovery_options, store_of};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_view::summary::summary;

/// A store without damage, and a log file in it.
struct Log {
    files: StoreFiles,
    options: RecoveryOptions,
    path: String,
}

impl Log {
    /// Returns the cause after `damage` has changed the log file.
    fn cause(&self, damage: impl Fn(&mut Vec<u8>)) -> String {
        let mut files = self.files.clone();
        damage(files.files.get_mut(&self.path).unwrap());
        let evidence = evidence_of(&store_of(files), &self.options);
        let plans = evidence.plans.as_deref();
        let cause = summary(&evidence.outcome, plans, &[], Language::English).cause;
        cause.unwrap().to_string().replace('\u{a0}', " ")
    }

    /// Damages the file in each way. `record` and `payload` are the first byte and one payload byte
    /// of a record that is not the last.
    fn assert_damage_is_named(&self, record: usize, payload: usize) {
        let says = |cause: String, damage: &str| {
            assert!(
                cause.contains(damage) && cause.contains(&self.path),
                "{cause}"
            );
        };
        says(
            self.cause(|log| log[payload] ^= 0x10),
            "has one flipped bit.",
        );
        says(
            self.cause(|log| log[payload] ^= 0x5b),
            "has one corrupt byte.",
        );
        says(
            self.cause(|log| log[512..1024].fill(0)),
            "has 512 B of zeros",
        );
        // Other damage gets no name, and neither does a size that only claims an incomplete record.
        for range in [payload - 5..payload, record + 1..record + 2] {
            let cause = self.cause(|log| log[range.clone()].fill(0x7e));
            let names = ["flipped", "corrupt byte", "B of zeros", "torn"];
            assert!(!names.iter().any(|name| cause.contains(name)), "{cause}");
        }
    }
}

fn size_at(bytes: &[u8], at: usize) -> usize {
    u32::from_be_bytes(bytes[at..at + 4].try_into().unwrap()) as usize
}

#[test]
fn damage_in_a_commit_log_is_named() {
    let case = case("crash-intact");
    let files = case.store();
    let has_data =
        |(path, bytes): &(&String, &Vec<u8>)| path.starts_with("commitlog/") && bytes[4] != 0;
    let (path, bytes) = files.files.iter().rfind(has_data).unwrap();
    let second = size_at(bytes, 0);
    let body_end = second + 88 + size_at(bytes, second + 84);
    let log = Log {
        path: path.clone(),
        files: files.clone(),
        options: recovery_options(&case),
    };
    log.assert_damage_is_named(second, body_end - 1);
    let cause = log.cause(|log| log[second + 60..].fill(0));
    assert!(cause.contains("ends in a torn write"), "{cause}");
}

#[test]
fn damage_in_a_segment_is_named() {
    let case = kafka::case("3.9.2", "crash-undamaged");
    let files = case.unpacked.clone();
    let mut segments = files.files.iter();
    let (path, bytes) = segments.rfind(|(path, _)| path.ends_with(".log")).unwrap();
    let second = 12 + size_at(bytes, 8);
    let end = second + 12 + size_at(bytes, second + 8);
    let log = Log {
        path: path.clone(),
        files: files.clone(),
        options: case.recovery_options(),
    };
    log.assert_damage_is_named(second + 8, end - 3);
    let cause = log.cause(|log| log.truncate(end - 3));
    assert!(cause.contains("ends in a torn write"), "{cause}");
}
