//! Damages stores at random. The same seed gives the same damage.
//!
//! Some damage ignores the file format. The rest is format-aware: it puts extreme values where no
//! checksum covers them, or recomputes the checksum afterwards. This file does not use the library,
//! so that `xtask` can include it.

use super::case::StoreFiles;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::Write;

/// A seeded random number generator that gives the same sequence on every machine.
pub struct SeededRng(fastrand::Rng);

impl SeededRng {
    /// Creates a generator from a seed.
    pub fn of_seed(seed: u64) -> Self {
        Self(fastrand::Rng::with_seed(seed))
    }

    /// Returns any 64-bit number.
    pub fn roll(&mut self) -> u64 {
        self.0.u64(..)
    }

    /// Returns a number below `limit`, or 0 if `limit` is 0.
    pub fn below(&mut self, limit: usize) -> usize {
        (self.roll() % limit.max(1) as u64) as usize
    }

    /// Picks one of `items`.
    pub fn of<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }

    /// Returns a boundary value that is `len` bytes long.
    fn hostile(&mut self, len: usize) -> Vec<u8> {
        const VALUES: [i64; 16] = [
            0,
            -1,
            1,
            2,
            3,
            -20,
            20,
            4096,
            1 << 20,
            i32::MAX as i64 - 1,
            i32::MAX as i64,
            i32::MIN as i64,
            1 << 40,
            i64::MAX - 1,
            i64::MAX,
            i64::MIN,
        ];
        let value = *self.of(&VALUES);
        value.to_be_bytes()[8 - len..].to_vec()
    }

    fn fill(&mut self, bytes: &mut [u8]) {
        bytes.iter_mut().for_each(|byte| *byte = self.roll() as u8);
    }
}

/// Applies one to five random changes, some of them format-aware.
pub fn damage(store: &mut StoreFiles, dice: &mut SeededRng) {
    for _ in 0..1 + dice.below(5) {
        let paths: Vec<String> = store.files.keys().cloned().collect();
        if paths.is_empty() {
            return;
        }
        let path = dice.of(&paths).clone();
        if dice.below(3) == 0 {
            damage_blindly(store, &path, dice);
        } else {
            damage_by_format(store, &path, dice);
        }
    }
}

/// Damages a file without regard to its format: changes bits, ranges, its length or its name, or
/// deletes it.
pub fn damage_blindly(store: &mut StoreFiles, path: &str, dice: &mut SeededRng) {
    let bytes = store.files.get_mut(path).unwrap();
    let at = dice.below(bytes.len());
    match dice.below(13) {
        0..=3 if !bytes.is_empty() => bytes[at] ^= 1 << dice.below(8),
        4..=5 if !bytes.is_empty() => {
            let end = (at + 1 + dice.below(60)).min(bytes.len());
            dice.fill(&mut bytes[at..end]);
        }
        6..=8 if bytes.len() > 8 => {
            let at = at.min(bytes.len() - 8) / 4 * 4;
            bytes[at..at + 4].copy_from_slice(&dice.hostile(4));
        }
        9 => bytes.truncate(at),
        10 => bytes.resize(bytes.len() + dice.below(5000), dice.roll() as u8),
        11 => {
            store.files.remove(path);
        }
        _ => rename(store, path, dice),
    }
}

/// Renames a file to another number or to a name that is not a number. A Kafka file keeps its
/// extension.
fn rename(store: &mut StoreFiles, path: &str, dice: &mut SeededRng) {
    const NAMES: [&str; 10] = [
        "-4096",
        "-9223372036854775808",
        "9223372036854775807",
        "09223372036854771712",
        "99999999999999999999",
        "x",
        "17",
        "00000000000000000007",
        "+8",
        "١",
    ];
    let bytes = store.files.remove(path).unwrap();
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let ending = name.find('.').map_or("", |dot| &name[dot..]);
    let name = format!("{folder}/{}{ending}", dice.of(&NAMES));
    store
        .files
        .insert(name.trim_start_matches('/').to_owned(), bytes);
}

/// Damages a file according to its format.
fn damage_by_format(store: &mut StoreFiles, path: &str, dice: &mut SeededRng) {
    let bytes = store.files.get_mut(path).unwrap();
    if dice.below(40) == 0 {
        return repeat(bytes, dice);
    }
    if path.contains("commitlog/") {
        message(bytes, dice);
    } else if path.contains("consumequeue/") {
        field(bytes, 0, 20, &[(0, 8), (8, 4), (12, 8)], dice);
    } else if path.contains("index/") {
        index(bytes, dice);
    } else if path.ends_with(".log") {
        batch(bytes, dice);
    } else if path.ends_with(".snapshot") && bytes.len() > 10 {
        let at = 6 + dice.below(bytes.len() - 6);
        let end = (at + 1 + dice.below(8)).min(bytes.len());
        let hostile = dice.hostile(end - at);
        bytes[at..end].copy_from_slice(&hostile);
        let crc = crc32c::crc32c(&bytes[6..]);
        bytes[2..6].copy_from_slice(&crc.to_be_bytes());
    } else if path.ends_with("checkpoint") || path.ends_with(".json") {
        number_in_text(bytes, dice);
    } else {
        damage_blindly(store, path, dice);
    }
}

/// Repeats a part of the file for megabytes, so that a search for record headers matches
/// everywhere.
fn repeat(bytes: &mut Vec<u8>, dice: &mut SeededRng) {
    if bytes.is_empty() {
        return;
    }
    let at = dice.below(bytes.len());
    let end = (at + 1 + dice.below(200)).min(bytes.len());
    let piece = bytes[at..end].to_vec();
    let size = dice.below(6 << 20).max(bytes.len());
    while bytes.len() < size {
        bytes.extend_from_slice(&piece);
    }
}

/// Overwrites one field, given as `(offset, length)`, in an array of fixed-size records.
fn field(
    bytes: &mut [u8],
    front: usize,
    len: usize,
    fields: &[(usize, usize)],
    dice: &mut SeededRng,
) {
    let count = bytes.len().saturating_sub(front) / len;
    if count > 0 {
        // Prefer the first records, which are in use.
        let number = dice.below(count).min(dice.below(40));
        let (offset, width) = *dice.of(fields);
        let at = front + number * len + offset;
        bytes[at..at + width].copy_from_slice(&dice.hostile(width));
    }
}

/// Damages an index file's header, or writes small numbers into slots and entries so that hash
/// chains merge or loop.
fn index(bytes: &mut [u8], dice: &mut SeededRng) {
    if dice.below(3) == 0 {
        return field(
            bytes,
            0,
            40,
            &[(0, 8), (8, 8), (16, 8), (24, 8), (32, 4), (36, 4)],
            dice,
        );
    }
    for _ in 0..50 {
        let words = bytes.len().saturating_sub(40) / 4;
        if words > 0 {
            let at = 40 + dice.below(words) * 4;
            let number = dice.below(20) as u32;
            bytes[at..at + 4].copy_from_slice(&number.to_be_bytes());
        }
    }
}

/// Replaces a number in a text file.
fn number_in_text(bytes: &mut Vec<u8>, dice: &mut SeededRng) {
    const NUMBERS: [&str; 7] = [
        "-1",
        "0",
        "2147483647",
        "2147483648",
        "9223372036854775807",
        "-9223372036854775808",
        "1e9",
    ];
    let starts: Vec<usize> = (0..bytes.len())
        .filter(|at| bytes[*at].is_ascii_digit() && (*at == 0 || !bytes[*at - 1].is_ascii_digit()))
        .collect();
    if starts.is_empty() {
        return;
    }
    let start = *dice.of(&starts);
    let len = bytes[start..]
        .iter()
        .take_while(|byte| byte.is_ascii_digit())
        .count();
    bytes.splice(start..start + len, dice.of(&NUMBERS).bytes());
}

fn int(bytes: &[u8], at: usize) -> usize {
    let four = bytes.get(at..at + 4).map(|four| four.try_into().unwrap());
    four.map_or(0, |four| i32::from_be_bytes(four).max(0) as usize)
}

/// Returns the bounds of a log's records. A record's length field is at `at`, and excludes `more`
/// bytes.
fn records(bytes: &[u8], at: usize, more: usize) -> Vec<(usize, usize)> {
    let mut found = Vec::new();
    let mut start = 0;
    loop {
        let len = int(bytes, start + at) + more;
        if len < 30 || start + len > bytes.len() {
            return found;
        }
        found.push((start, start + len));
        start += len;
    }
}

/// Damages a RocketMQ message. Its checksum covers only the body.
fn message(bytes: &mut [u8], dice: &mut SeededRng) {
    const FIELDS: [(usize, usize); 13] = [
        (0, 4),
        (12, 4),
        (16, 4),
        (20, 8),
        (28, 8),
        (36, 4),
        (40, 8),
        (48, 8),
        (56, 8),
        (64, 8),
        (72, 4),
        (76, 8),
        (84, 4),
    ];
    const BODY: usize = 88;
    let all = records(bytes, 0, 0);
    let all: Vec<_> = all
        .into_iter()
        .filter(|(from, to)| to - from > BODY + 8)
        .collect();
    if all.is_empty() {
        return;
    }
    let (start, end) = *dice.of(&all);
    let record = &mut bytes[start..end];
    match dice.below(4) {
        0 | 1 => {
            let (at, len) = *dice.of(&FIELDS);
            record[at..at + len].copy_from_slice(&dice.hostile(len));
        }
        2 => {
            let len = dice.below(record.len() - BODY);
            record[84..BODY].copy_from_slice(&(len as u32).to_be_bytes());
        }
        // The topic and the properties are at the end of the record.
        _ => {
            let tail = BODY + int(record, 84).min(record.len() - BODY - 1);
            let at = tail + dice.below(record.len() - tail);
            let texts: [&[u8]; 6] = [
                b"\x01",
                b"\x02",
                b"\x02DELAY\x0199999999999\x02",
                b"\x02INNER_NUM\x01-1\x02",
                b"/../",
                b"\xff\xff",
            ];
            let text = *dice.of(&texts);
            let len = text.len().min(record.len() - at);
            record[at..at + len].copy_from_slice(&text[..len]);
        }
    }
    let body = BODY..(BODY + int(record, 84)).min(record.len());
    let crc = crc32fast::hash(&record[body]) & 0x7fff_ffff;
    record[8..12].copy_from_slice(&crc.to_be_bytes());
}

/// Damages a Kafka v2 batch or an older message. Its checksum covers everything after the checksum
/// field.
fn batch(bytes: &mut Vec<u8>, dice: &mut SeededRng) {
    const FIELDS: [(usize, usize); 9] = [
        (21, 2),
        (23, 4),
        (27, 8),
        (35, 8),
        (43, 8),
        (51, 2),
        (53, 4),
        (57, 4),
        (8, 4),
    ];
    const RECORDS: usize = 61;
    let all = records(bytes, 8, 12);
    if all.is_empty() {
        return;
    }
    let (start, end) = *dice.of(&all);
    let mut record = bytes[start..end].to_vec();
    let is_second = record[16] == 2 && record.len() > RECORDS;
    match dice.below(6) {
        0 | 1 if is_second => {
            let (at, len) = *dice.of(&FIELDS);
            record[at..at + len].copy_from_slice(&dice.hostile(len));
        }
        2 if is_second => {
            // A few kilobytes that decompress to many megabytes.
            record.truncate(RECORDS);
            record.extend(gzip_bomb(dice));
            record[21..23].copy_from_slice(&[0, 1]);
            let len = (record.len() - 12) as u32;
            record[8..12].copy_from_slice(&len.to_be_bytes());
        }
        3 => record[..8].copy_from_slice(&dice.hostile(8)),
        _ => {
            let front = if is_second { RECORDS } else { 17 };
            let at = front + dice.below(record.len() - front);
            let to = (at + 1 + dice.below(6)).min(record.len());
            let hostile = dice.hostile(to - at);
            record[at..to].copy_from_slice(&hostile);
        }
    }
    if is_second {
        let crc = crc32c::crc32c(&record[21..]);
        record[17..21].copy_from_slice(&crc.to_be_bytes());
    } else {
        let crc = crc32fast::hash(&record[16..]);
        record[12..16].copy_from_slice(&crc.to_be_bytes());
    }
    bytes.splice(start..end, record);
}

/// Returns gzip data that expands to zeros or to empty records.
fn gzip_bomb(dice: &mut SeededRng) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    let megabyte = vec![*dice.of(&[0, 0x0e, 0xff]); 1 << 20];
    for _ in 0..1 + dice.below(300) {
        gzip.write_all(&megabyte).unwrap();
    }
    gzip.finish().unwrap()
}
