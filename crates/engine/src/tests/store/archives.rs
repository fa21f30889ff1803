//! A store gives the same outcome in a directory and in every kind of archive. Archives are
//! untrusted: escaping paths, links, false sizes and truncation only produce findings.

use crate::analysis::nodes::open_nodes_and_summaries;
use crate::input::{self, OpenedStore};
use crate::operations;
use crate::tests::checks::check_without_plans;
use analysed::archives::{Entry, entries_of, gz, input_files, tar_of, zip_of, zst};
use analysed::{case, recovery_options, store_of};
use rawzip::CompressionMethod;
use std::fs::{self, File};
use std::io::{Seek, SeekFrom, Write};
use std::rc::Rc;
use storescope_bytes::store::archive::{self, ArchiveError, Limits, SkipReason};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_model::result::outcome::EndKind;

pub fn recovered(opened: &OpenedStore, asked: &RecoveryOptions) -> Outcome {
    let recovered = operations::recover(&opened.store, asked, true, &mut |_| {});
    recovered.unwrap().outcome
}

fn outcome_of(opened: &OpenedStore, asked: &RecoveryOptions) -> String {
    recovered(opened, asked).to_json()
}

pub fn content(store: &Store) -> Vec<(String, Vec<u8>)> {
    store
        .files()
        .map(|(path, file)| {
            let mut bytes = vec![0; file.size() as usize];
            file.read_exact_at(0, &mut bytes).unwrap();
            (path.to_string(), bytes)
        })
        .collect()
}

/// Returns the id and English text of each finding about the input.
pub fn input_findings(opened: &OpenedStore) -> Vec<String> {
    opened
        .findings
        .iter()
        .map(|finding| {
            let words = Language::English.plain(&format!("finding.{}", finding.id), &finding.facts);
            assert!(!words.contains('{'), "a slot without a fact: {words}");
            format!("{} {words}", finding.id).replace(['\u{202f}', '\u{a0}'], " ")
        })
        .collect()
}

#[test]
fn every_archive_format_gives_the_same_outcome() {
    for name in [
        "crash-torn-tail-body",
        "clean-queue-folder-empty",
        "crash-lag",
    ] {
        let case = case(name);
        let asked = recovery_options(&case);
        let plain = case.store();
        let expected = outcome_of(&input::open(store_of(plain.clone())), &asked);
        for folder in ["", "./", "store/", "home/rocketmq/store/"] {
            let mut names = Vec::new();
            let entries = entries_of(&plain, &mut names, folder);
            let tar = tar_of(&entries);
            let archives = [
                ("store.zip", zip_of(&entries, CompressionMethod::STORE)),
                ("packed.zip", zip_of(&entries, CompressionMethod::DEFLATE)),
                ("store.tar.gz", gz(&tar)),
                ("store.tgz", gz(&tar)),
                ("store.tar.zst", zst(&tar)),
                ("store.tar", tar),
            ];
            for (file, bytes) in archives {
                let opened = input::open(input_files(&[(file, bytes)]));
                assert_eq!(
                    input_findings(&opened),
                    [] as [&str; 0],
                    "{name} {folder}{file}"
                );
                assert!(
                    outcome_of(&opened, &asked) == expected,
                    "{name} in {file} below '{folder}'"
                );
            }
        }
    }
}

/// Returns 9 MB of incompressible bytes with a long run of zeros in the middle.
fn large() -> Vec<u8> {
    let mut bytes = vec![0; 9_000_000];
    fastrand::Rng::with_seed(7).fill(&mut bytes);
    bytes[2_000_000..7_500_000].fill(0);
    bytes
}

#[test]
fn a_large_packed_file_is_read_anywhere_in_any_order() {
    let large = large();
    let entries = [
        ("a/small", Some(b"x".as_slice())),
        ("a/large", Some(&large)),
    ];
    let tar = tar_of(&entries);
    // A gzip file with several members, as `cat a.gz b.gz` and pigz produce.
    let (front, back) = tar.split_at(3_000_001);
    let members = [gz(front), gz(back)].concat();
    for bytes in [
        zip_of(&entries, CompressionMethod::DEFLATE),
        zip_of(&entries, CompressionMethod::STORE),
        gz(&tar),
        members,
        zst(&tar),
        tar,
    ] {
        let opened = archive::open("a", Rc::new(bytes), Limits::default(), &mut |_, _| {})
            .unwrap_or_else(|_| panic!());
        let file = opened.store.get(&StorePath::new("a/large")).unwrap();
        let mut rng = fastrand::Rng::with_seed(3);
        for _ in 0..60 {
            let at = rng.usize(..large.len());
            let len = rng.usize(..70_000).min(large.len() - at);
            let mut buf = vec![1; len];
            file.read_exact_at(at as u64, &mut buf).unwrap();
            assert!(buf == large[at..at + len], "{len} bytes at {at}");
        }
        let mut whole = vec![0; large.len()];
        file.read_exact_at(0, &mut whole).unwrap();
        assert!(whole == large);
        assert!(file.read_exact_at(8_999_999, &mut [0; 2]).is_err());
    }
}

#[test]
fn escaping_paths_links_and_duplicates_are_ignored_and_reported() {
    let mut tar = tar::Builder::new(Vec::new());
    for (kind, name, link) in [
        (tar::EntryType::Symlink, "commitlog/link", "/etc/passwd"),
        (tar::EntryType::Link, "commitlog/hard", "../x"),
        (tar::EntryType::Fifo, "pipe", ""),
    ] {
        let mut header = tar::Header::new_gnu();
        header.set_entry_type(kind);
        header.set_size(0);
        if link.is_empty() {
            tar.append_data(&mut header, name, [].as_slice()).unwrap();
        } else {
            tar.append_link(&mut header, name, link).unwrap();
        }
    }
    let links = tar.into_inner().unwrap();
    let hostile = tar_of(&[
        ("/etc/shadow", Some(b"abs")),
        ("../../out", Some(b"up")),
        ("commitlog/0", Some(b"first")),
        ("commitlog/0", Some(b"second")),
        ("commitlog/0/below-a-file", Some(b"x")),
        ("commitlog", Some(b"a file where a folder is")),
        ("._commitlog", Some(b"of macOS")),
    ]);
    // Join two archives by removing the end marker of the first.
    let bytes = [&links[..links.len() - 1024], &hostile].concat();
    let opened = input::open(input_files(&[("x.tar", bytes)]));
    let expected = [
        ("commitlog/0".to_owned(), b"second".to_vec()),
        ("etc/shadow".to_owned(), b"abs".to_vec()),
    ];
    assert_eq!(content(&opened.store), expected);
    let lines = input_findings(&opened);
    for (id, words) in [
        ("archive-left-name", "3 entries"),
        ("archive-left-earlier", "1 file more than once"),
        ("archive-left-link", "2 entries of `x.tar` are links"),
        ("archive-left-special", "1 entry"),
    ] {
        let words = words.replace('`', "");
        assert!(
            lines
                .iter()
                .any(|line| line.starts_with(id) && line.contains(&words)),
            "{id} {words}: {lines:?}"
        );
    }

    let zip = zip_of(
        &[
            ("../up", Some(b"x")),
            ("C:\\abs", Some(b"x")),
            ("store\\commitlog\\0", Some(b"of Windows")),
            ("__MACOSX/store/._commitlog", Some(b"of macOS")),
        ],
        CompressionMethod::STORE,
    );
    let opened = input::open(input_files(&[("x.zip", zip)]));
    assert_eq!(
        content(&opened.store),
        [("commitlog/0".to_owned(), b"of Windows".to_vec())]
    );
    assert!(
        input_findings(&opened)[0].contains("2 entries"),
        "{:?}",
        input_findings(&opened)
    );
}

#[test]
fn a_tar_file_may_have_as_many_files_as_a_large_broker() {
    let names = Vec::from_iter((0..200_000).map(|n| format!("orders-{}/{n:020}.log", n / 10)));
    let entries = Vec::from_iter(names.iter().map(|name| (&**name, Some(b"".as_slice()))));
    let opened = archive::open(
        "a",
        Rc::new(tar_of(&entries)),
        Limits::default(),
        &mut |_, _| {},
    );
    assert_eq!(opened.map(|opened| opened.store.len()), Ok(names.len()));
}

/// The limits apply to memory use and to data that must be decompressed in advance, not to the
/// archive's size.
#[test]
fn what_takes_too_much_memory_is_refused_and_what_is_only_large_is_not() {
    let limits = Limits {
        held: 100_000,
        unpacked: 1 << 20,
    };
    let open = |bytes: Vec<u8>| {
        archive::open("a", Rc::new(bytes), limits, &mut |_, _| {})
            .map(|unpacked| unpacked.store.len())
    };
    let held = Err(ArchiveError::TooMuchToHold { limit: 100_000 });
    let names: Vec<String> = (0..1000).map(|n| n.to_string()).collect();
    let many: Vec<Entry<'_>> = names
        .iter()
        .map(|name| (name.as_str(), Some(b"".as_slice())))
        .collect();
    assert_eq!(open(tar_of(&many)), held);
    assert_eq!(open(zip_of(&many, CompressionMethod::STORE)), held);
    assert_eq!(open(gz(&tar_of(&many))), held);
    // Each of these paths implies 2,000 nested directories.
    let deep = "d/".repeat(2000);
    assert_eq!(open(tar_of(&[(&deep, None)])), held);
    let noise = &large()[..500_000];
    assert_eq!(open(zst(&tar_of(&[("noise", Some(noise))]))), held);

    let zeros = vec![0; 20 << 20];
    let large = [("large", Some(zeros.as_slice()))];
    for bytes in [
        zip_of(&large, CompressionMethod::DEFLATE),
        zip_of(&large, CompressionMethod::STORE),
        gz(&tar_of(&large)),
        tar_of(&large),
    ] {
        assert_eq!(open(bytes), Ok(1));
    }
    let bomb = zst(&tar_of(&large));
    let limit = (1 << 20) + 200 * bomb.len() as u64;
    assert_eq!(open(bomb), Err(ArchiveError::TooLarge { limit }));
}

/// Fifty entries point at the same bytes, so a small file would take very long to read.
#[test]
fn overlapping_zip_entries_are_refused() {
    let noise = &large()[..100_000];
    let names: Vec<String> = (0..50).map(|n| format!("commitlog/{n}")).collect();
    let mut entries: Vec<Entry<'_>> = names
        .iter()
        .map(|name| (name.as_str(), Some(b"".as_slice())))
        .collect();
    entries[0].1 = Some(noise);
    let mut zip = zip_of(&entries, CompressionMethod::STORE);
    let headers: Vec<usize> = (100_000..zip.len() - 4)
        .filter(|at| zip[*at..].starts_with(b"PK\x01\x02"))
        .collect();
    // Copy the checksum, both lengths and the entry's offset.
    for fields in [16..28, 42..46] {
        let first = zip[headers[0] + fields.start..headers[0] + fields.end].to_vec();
        for at in &headers {
            zip[at + fields.start..at + fields.end].copy_from_slice(&first);
        }
    }
    let opened = archive::open("a", Rc::new(zip), Limits::default(), &mut |_, _| {});
    let refused = opened.err().expect("it is refused");
    assert!(
        refused
            .to_string()
            .contains("more bytes than the archive has"),
        "{refused}"
    );
}

/// A name of several megabytes compresses to kilobytes.
#[test]
fn an_entry_with_an_oversized_name_is_skipped() {
    let name = "a/".repeat(3 << 20);
    let tar = tar_of(&[(&name, Some(b"x")), ("commitlog/0", Some(b"log"))]);
    let opened = input::open(input_files(&[("a.tar.gz", gz(&tar))]));
    assert_eq!(
        content(&opened.store),
        [("commitlog/0".to_owned(), b"log".to_vec())]
    );
    let lines = input_findings(&opened);
    assert!(
        lines[0].starts_with("archive-left-name") && lines[0].len() < 400,
        "{lines:?}"
    );
}

/// Each gzip member has its own header, decoder state and checksum.
#[test]
fn a_gz_of_many_members_reads_as_one() {
    let tar = tar_of(&[("commitlog/0", Some(&large()[..50_000]))]);
    let members: Vec<u8> = tar.chunks(7).flat_map(gz).collect();
    let opened = input::open(input_files(&[("a.tar.gz", members)]));
    assert_eq!(content(&opened.store)[0].1, large()[..50_000]);
    assert_eq!(input_findings(&opened), [] as [&str; 0]);
}

/// After `cat commitlog.tar queues.tar > store.tar`, ordinary tools silently stop at the end of the
/// first archive.
#[test]
fn concatenated_archives_are_all_read() {
    let first = tar_of(&[("store/commitlog/00000000000000000000", Some(&[1; 700]))]);
    let second = tar_of(&[("store/checkpoint", Some(&[0; 4096]))]);
    let padding = vec![0; first.len().next_multiple_of(10 << 10) - first.len()];
    let both = [first, padding, second].concat();
    let opened = input::open(input_files(&[("store.tar", both)]));
    let files: Vec<String> = content(&opened.store)
        .into_iter()
        .map(|(path, _)| path)
        .collect();
    assert_eq!(files, ["checkpoint", "commitlog/00000000000000000000"]);
    assert_eq!(input_findings(&opened), Vec::<String>::new());
}

/// Headers are read in blocks of 256 KiB, and the padding after the end marker may cross into the
/// next block.
#[test]
fn an_archive_may_end_anywhere_in_a_block_of_the_reader() {
    for size in (240 << 10..260 << 10).step_by(512) {
        let body = vec![1; size];
        let tar = tar_of(&[("store/commitlog/00000000000000000000", Some(&body))]);
        let padded = [tar, vec![0; 9 << 10]].concat();
        let opened = input::open(input_files(&[("store.tar", padded)]));
        let expected = [("commitlog/00000000000000000000".to_owned(), body)];
        assert!(content(&opened.store) == expected, "{size}");
    }
}

#[test]
fn a_truncated_archive_shows_its_complete_entries() {
    let noise = large()[..400_000].to_vec();
    let entries = [
        ("commitlog/0", Some(b"whole".as_slice())),
        ("commitlog/1", Some(&noise)),
        ("commitlog/2", Some(b"behind")),
    ];
    let tar = tar_of(&entries);
    for (name, bytes) in [("a.tar.gz", gz(&tar)), ("a.tar", tar.clone())] {
        let cut = bytes[..bytes.len() / 2].to_vec();
        let opened = input::open(input_files(&[(name, cut)]));
        let expected = [("commitlog/0".to_owned(), b"whole".to_vec())];
        assert!(content(&opened.store) == expected, "{name}");
        let lines = input_findings(&opened);
        for id in ["archive-cut", "archive-left-cut"] {
            assert!(
                lines.iter().any(|line| line.starts_with(id)),
                "{name}: {lines:?}"
            );
        }
    }
    // The zstd decoder holds back its window until the frame continues, so a short truncated frame
    // yields nothing.
    let cut = zst(&tar)[..200_000].to_vec();
    let opened = input::open(input_files(&[("a.tar.zst", cut)]));
    assert!(
        input_findings(&opened)[0].starts_with("archive-damaged"),
        "{:?}",
        input_findings(&opened)
    );
    // A zip's directory is at its end, and nothing can be read without it.
    let zip = zip_of(&entries, CompressionMethod::DEFLATE);
    let opened = input::open(input_files(&[("a.zip", zip[..zip.len() / 2].to_vec())]));
    assert!(
        input_findings(&opened)[0].starts_with("archive-damaged"),
        "{:?}",
        input_findings(&opened)
    );
}

/// The archive is truncated, encrypted or in an unsupported format. Startup could depend on any
/// file that was not read.
#[test]
fn an_incompletely_read_archive_gets_no_verdict() {
    let case = case("clean-shutdown");
    let store = case.store();
    let mut names = Vec::new();
    let entries = entries_of(&store, &mut names, "store/");
    let tar = tar_of(&entries);
    let zip = zip_of(&entries, CompressionMethod::DEFLATE);
    let mut encrypted = zip.clone();
    let mut headers: Vec<usize> = Vec::new();
    headers.extend((0..zip.len() - 4).filter(|at| zip[*at..].starts_with(b"PK\x01\x02")));
    headers.iter().for_each(|at| encrypted[at + 8] |= 1);
    let half = |bytes: &[u8]| bytes[..bytes.len() / 2].to_vec();
    // Truncate between two files, so that no entry is torn.
    let between = tar.len() - 1024;
    let archives = [
        ("half.zip", half(&zip)),
        ("half.tar", half(&tar)),
        ("between.tar", tar[..between].to_vec()),
        ("half.tar.gz", half(&gz(&tar))),
        ("half.tar.zst", half(&zst(&tar))),
        ("encrypted.zip", encrypted),
        ("store.tar.xz", b"\xfd7zXZ\0\0\x04 and so on".to_vec()),
        ("store.7z", b"7z\xbc\xaf\x27\x1c and so on".to_vec()),
        ("store.rar", b"Rar!\x1a\x07\x01 and so on".to_vec()),
        ("store.tar.bz2", b"BZh91AY&SY and so on".to_vec()),
        ("store.zip", b"<html>404</html>".to_vec()),
        (
            "outer.zip",
            zip_of(&[("half.zip", Some(&half(&zip)))], CompressionMethod::STORE),
        ),
    ];
    for (name, bytes) in archives {
        let opened = input::open(input_files(&[(name, bytes)]));
        let lines = input_findings(&opened);
        assert!(
            lines
                .iter()
                .any(|line| line.contains(name.rsplit('.').next().unwrap())),
            "{name}: {lines:?}"
        );
        let asked = RecoveryOptions::default();
        let outcome = recovered(&opened, &asked);
        assert_eq!(outcome.end.kind, EndKind::Unreadable, "{name}");
        assert!(
            input::model_for(&opened.store, &asked)
                .dump_log_as_json(&opened.store, &asked, &mut |_| {})
                .is_err(),
            "{name}"
        );
        let checked = check_without_plans(&opened.store, &asked, &mut |_| {}).unwrap();
        assert!(checked.unread.is_some(), "{name}");
    }
}

/// Ticket systems wrap attachments in another archive, and `gzip` compresses a single file.
#[test]
fn nested_archives_and_compressed_files_are_opened() {
    let case = case("crash-torn-tail-body");
    let store = case.store();
    let mut names = Vec::new();
    let tar = gz(&tar_of(&entries_of(&store, &mut names, "store/")));
    let zip = zip_of(
        &[("ticket/store.tar.gz", Some(&tar))],
        CompressionMethod::DEFLATE,
    );
    let expected = outcome_of(
        &input::open(store_of(store.clone())),
        &recovery_options(&case),
    );
    let opened = input::open(input_files(&[("4711.zip", zip)]));
    assert_eq!(outcome_of(&opened, &recovery_options(&case)), expected);

    let log = &store.files["commitlog/00000000000000000000"];
    let opened = input::open(input_files(&[("00000000000000000000.gz", gz(log))]));
    assert_eq!(
        content(&opened.store),
        [("commitlog/00000000000000000000".to_owned(), log.clone())]
    );
}

/// A flipped bit in the archive must not be mistaken for damage to the store, whether or not
/// recovery would notice it.
#[test]
fn a_zip_entry_with_a_wrong_checksum_gives_no_verdict() {
    let case = case("crash-tiny");
    let store = case.store();
    let mut names = Vec::new();
    let entries = entries_of(&store, &mut names, "");
    let log = "commitlog/00000000000000000000";
    for method in [CompressionMethod::STORE, CompressionMethod::DEFLATE] {
        let zip = zip_of(&entries, method);
        let told_of = |zip: Vec<u8>| {
            let opened = input::open(input_files(&[("a.zip", zip)]));
            let end = recovered(&opened, &recovery_options(&case)).end.kind;
            (input_findings(&opened), end == EndKind::Unreadable)
        };
        assert_eq!(told_of(zip.clone()), (Vec::new(), false));
        // The entry's data follows its name. In compressed data, a flipped bit can also change the
        // length.
        let name = memchr::memmem::find(&zip, log.as_bytes()).unwrap();
        for at in 40..100 {
            let mut flipped = zip.clone();
            flipped[name + log.len() + at] ^= 1;
            let (lines, is_unreadable) = told_of(flipped);
            let is_told = lines.iter().any(|l| l.starts_with("archive-left-damaged"));
            assert!(is_told && is_unreadable, "{method:?} {at}: {lines:?}");
        }
    }
}

/// The files are too large to be verified when the archive is opened.
#[test]
fn corrupt_compressed_data_is_a_read_error_with_its_offset() {
    let noise = [vec![0; 64 << 20], large()[..400_000].to_vec()].concat();
    let mut zip = zip_of(&[("commitlog/1", Some(&noise))], CompressionMethod::DEFLATE);
    let middle = zip.len() / 2;
    zip[middle] ^= 0x10;
    let opened = input::open(input_files(&[("a.zip", zip)]));
    let file = opened.store.get(&StorePath::new("commitlog/1")).unwrap();
    let error = file.read_exact_at(file.size() - 1000, &mut [0; 1000]);
    let error = error.unwrap_err();
    assert!(error.why.contains("the archive is damaged at"), "{error}");
}

/// The decoder accepts any literal byte, so only the frame's checksum reveals the damage.
#[test]
fn a_zst_with_a_wrong_checksum_is_not_a_store() {
    let (store, asked) = (
        case("clean-shutdown").store(),
        recovery_options(&case("clean-shutdown")),
    );
    let mut names = Vec::new();
    let tar = tar_of(&entries_of(&store, &mut names, "store/"));
    let size = u32::try_from(tar.len()).unwrap();
    // Build one frame of raw blocks, followed by its checksum.
    let mut frame = [&[0x28, 0xb5, 0x2f, 0xfd, 0xa4][..], &size.to_le_bytes()].concat();
    let mut blocks = tar.chunks(100_000).peekable();
    while let Some(block) = blocks.next() {
        let head = u32::try_from(block.len()).unwrap() << 3 | u32::from(blocks.peek().is_none());
        frame.extend(&head.to_le_bytes()[..3]);
        frame.extend(block);
    }
    let sum = twox_hash::XxHash64::oneshot(0, &tar) as u32;
    let with_sum = |sum: u32| {
        let file = [frame.as_slice(), &sum.to_le_bytes()].concat();
        let opened = input::open(input_files(&[("a.tar.zst", file)]));
        recovered(&opened, &asked).end.kind
    };
    assert_eq!(with_sum(sum), EndKind::Started);
    assert_eq!(with_sum(sum ^ 1), EndKind::Unreadable);
}

#[test]
fn encryption_and_unsupported_compression_methods_are_reported() {
    let mut zip = zip_of(&[("commitlog/1", Some(b"x"))], CompressionMethod::STORE);
    let directory = zip
        .windows(4)
        .position(|four| four == b"PK\x01\x02")
        .unwrap();
    zip[directory + 8] |= 1;
    let opened = archive::open("a", Rc::new(zip.clone()), Limits::default(), &mut |_, _| {});
    let opened = opened.unwrap_or_else(|_| panic!());
    assert!(opened.left_out.contains_key(&SkipReason::Encrypted));
    zip[directory + 8] &= !1;
    zip[directory + 10] = 93;
    let opened = input::open(input_files(&[("a.zip", zip)]));
    assert!(
        input_findings(&opened)[0].starts_with("archive-left-method"),
        "{:?}",
        input_findings(&opened)
    );
}

/// `tar --sparse` stores only the written ranges, but a file must read back at its full length.
#[test]
fn sparse_files_keep_their_length_and_their_zeros() {
    let folder = fixtures::scratch_folder().join("sparse");
    fs::create_dir_all(&folder).unwrap();
    let path = folder.join("00000000000000000000");
    let mut file = File::create(&path).unwrap();
    file.set_len(1 << 30).unwrap();
    for piece in 0..9 {
        file.seek(SeekFrom::Start(piece * (100 << 20))).unwrap();
        file.write_all(&[piece as u8 + 1; 5000]).unwrap();
    }
    drop(file);
    let mut tar = tar::Builder::new(Vec::new());
    tar.append_path_with_name(&path, "commitlog/00000000000000000000")
        .unwrap();
    let gnu = tar.into_inner().unwrap();
    fs::remove_dir_all(&folder).unwrap();
    assert!(gnu.len() < 1 << 20, "this file system knows no holes");

    // In PAX 1.0, which GNU tar and libarchive write, the sparse map precedes the data.
    let mut tar = tar::Builder::new(Vec::new());
    let extensions: [(&str, &[u8]); 4] = [
        ("GNU.sparse.major", b"1"),
        ("GNU.sparse.minor", b"0"),
        ("GNU.sparse.name", b"commitlog/00000000000000000000"),
        ("GNU.sparse.realsize", b"1073741824"),
    ];
    tar.append_pax_extensions(extensions).unwrap();
    let mut body = b"9\n".to_vec();
    for piece in 0..9 {
        body.extend(format!("{}\n5000\n", piece * (100 << 20)).bytes());
    }
    body.resize(512, 0);
    (0..9).for_each(|piece| body.extend([piece as u8 + 1; 5000]));
    let mut header = tar::Header::new_ustar();
    header.set_size(body.len() as u64);
    tar.append_data(&mut header, "GNUSparseFile.1/0", body.as_slice())
        .unwrap();
    let pax = tar.into_inner().unwrap();

    for bytes in [gz(&gnu), gz(&pax), gnu, pax] {
        let opened = input::open(input_files(&[("a.tar", bytes)]));
        assert_eq!(input_findings(&opened), [] as [&str; 0]);
        let path = StorePath::new("commitlog/00000000000000000000");
        let file = opened.store.get(&path).unwrap();
        assert_eq!(file.size(), 1 << 30);
        let mut seam = vec![9; 10_000];
        file.read_exact_at((700 << 20) - 2500, &mut seam).unwrap();
        assert!(seam[..2500].iter().all(|byte| *byte == 0));
        assert!(seam[2500..7500].iter().all(|byte| *byte == 8));
        assert!(seam[7500..].iter().all(|byte| *byte == 0));
    }
}

#[test]
fn of_several_stores_one_is_chosen_and_another_can_be_asked_for() {
    let (a, b) = (case("crash-lag"), case("clean-shutdown"));
    let mut names = Vec::new();
    let inner = b.store();
    let zip = zip_of(
        &entries_of(&inner, &mut names, "data/store/"),
        CompressionMethod::DEFLATE,
    );
    let mut all = input_files(&[("broker-b.zip", zip)]);
    for (path, bytes) in a.store().files {
        all.insert(StorePath::new(&format!("broker-a/{path}")), Rc::new(bytes));
    }
    let opened = input::open(all.clone());
    assert_eq!(opened.stores, ["broker-a", "broker-b/data/store"]);
    assert!(
        input_findings(&opened)[0].contains("broker-a"),
        "{:?}",
        input_findings(&opened)
    );

    let mut wanted = recovery_options(&b);
    wanted.store = Some("broker-b/data/store/".to_owned());
    let opened = input::SUPPORTED
        .open(all.clone(), &wanted, &mut |_| {})
        .unwrap_or_else(|_| panic!());
    let expected = input::open(store_of(b.store()));
    assert_eq!(
        outcome_of(&opened, &recovery_options(&b)),
        outcome_of(&expected, &recovery_options(&b))
    );

    wanted.store = Some("broker-c".to_owned());
    let Err(BadRequest::Store { stores, .. }) = input::SUPPORTED.open(all, &wanted, &mut |_| {})
    else {
        panic!("there is no broker-c");
    };
    assert_eq!(stores.len(), 2);
}

/// Opening a zip reads its directory and the entry headers, but no large entry.
#[test]
fn zip_entries_are_read_on_demand() {
    struct Counted(Vec<u8>, Rc<std::cell::Cell<u64>>);
    impl ReadAt for Counted {
        fn size(&self) -> u64 {
            self.0.size()
        }
        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.1.set(self.1.get() + buf.len() as u64);
            self.0.read_exact_at(offset, buf)
        }
    }
    let large = vec![1; (64 << 20) + 1];
    let zip = zip_of(&[("commitlog/0", Some(&large))], CompressionMethod::STORE);
    let read = Rc::new(std::cell::Cell::new(0));
    let mut store = Store::new("dropped");
    store.insert(StorePath::new("a.zip"), Rc::new(Counted(zip, read.clone())));
    let opened = input::open(store);
    assert!(read.get() < 2 << 20, "{} bytes were read", read.get());
    let file = opened.store.get(&StorePath::new("commitlog/0")).unwrap();
    file.read_exact_at(5, &mut [0; 10]).unwrap();
    assert!(read.get() < 2 << 20, "{} bytes were read", read.get());
}

/// The damage is either reported or read, without a panic or an endless loop.
#[test]
fn random_damage_to_an_archive_is_survived() {
    let case = case("clean-tiny");
    let store = case.store();
    let mut names = Vec::new();
    let entries = entries_of(&store, &mut names, "store/");
    let tar = tar_of(&entries);
    let archives = [
        zip_of(&entries, CompressionMethod::DEFLATE),
        zip_of(&entries, CompressionMethod::STORE),
        gz(&tar),
        zst(&tar),
        tar,
    ];
    for (kind, archive) in archives.iter().enumerate() {
        let mut rng = fastrand::Rng::with_seed(kind as u64);
        let mut roll = |bound: usize| rng.usize(..bound.max(1));
        for trial in 0..300 {
            let mut bytes = archive.clone();
            for _ in 0..=roll(3) {
                // Headers and directories are at the two ends, so each end is hit as often as the
                // middle.
                let at = match roll(3) {
                    0 => roll(600).min(bytes.len() - 1),
                    1 => bytes.len() - 1 - roll(600).min(bytes.len() - 1),
                    _ => roll(bytes.len()),
                };
                bytes[at] = roll(256) as u8;
            }
            if roll(4) == 0 {
                let len = roll(bytes.len()).max(1);
                bytes.truncate(len);
            }
            let opened = input::open(input_files(&[("a.tar", bytes)]));
            for (path, file) in opened.store.files() {
                let mut start = vec![0; (file.size() as usize).min(4096)];
                // A read may fail, but must give a reason.
                if let Err(error) = file.read_exact_at(0, &mut start) {
                    assert!(!error.why.is_empty(), "{kind}/{trial} {path}");
                }
            }
        }
    }
}

#[test]
fn zeros_that_end_at_a_header_or_near_the_end_are_reported() {
    let second = 1024;
    for (size, zeroed) in [
        (2048, 512 + 2048),
        (2048, 1024),
        (5 << 20, (5 << 20) + 1536),
    ] {
        let mut tar = tar_of(&[
            ("store/commitlog/00000000000000000000", Some(&[1; 512])),
            ("store/checkpoint", Some(&vec![1; size])),
            ("store/abort", Some(&[1; 512])),
        ]);
        tar[second..second + zeroed].fill(0);
        let opened = input::open(input_files(&[("store.tar", tar)]));
        assert!(
            opened
                .findings
                .iter()
                .any(|finding| finding.id == "archive-cut"),
            "{zeroed}"
        );
    }
}

#[test]
fn each_node_in_an_archive_is_told_what_was_left_out() {
    let tar = tar_of(&[
        ("n1/commitlog/00000000000000000000", Some(b"one".as_slice())),
        ("n2/commitlog/00000000000000000000", Some(b"old")),
        ("n2/commitlog/00000000000000000000", Some(b"new")),
    ]);
    let files = input_files(&[("nodes.tar", tar)]);
    let (nodes, _) =
        open_nodes_and_summaries(files, &RecoveryOptions::default(), &mut drop).unwrap();
    assert_eq!(nodes.len(), 2);
    for (name, node) in nodes {
        let lines = input_findings(node.opened());
        let is_told = |line: &String| line.starts_with("archive-left-earlier");
        assert!(lines.iter().any(is_told), "{name}: {lines:?}");
    }
}
