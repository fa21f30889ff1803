//! Checks the order of dependencies between modules, and the rules that every source file must
//! meet.

use std::fs;
use std::path::{Path, PathBuf};

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the path from the repository root and the text of every Rust file under a directory.
pub fn sources(folder: &str) -> Vec<(String, String)> {
    let mut sources = Vec::new();
    let mut todo: Vec<PathBuf> = vec![root().join(folder)];
    while let Some(path) = todo.pop() {
        if path.is_dir() {
            todo.extend(
                fs::read_dir(&path)
                    .unwrap()
                    .map(|entry| entry.unwrap().path()),
            );
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let name = path
                .strip_prefix(root())
                .unwrap()
                .to_string_lossy()
                .replace('\\', "/");
            sources.push((name, fs::read_to_string(&path).unwrap()));
        }
    }
    sources.sort();
    assert!(!sources.is_empty(), "{folder}");
    sources
}

/// Returns the numbered lines that are not comments. Comments may refer to any module.
fn code_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.trim_start().starts_with("//"))
}

/// Asserts that none of `words` occurs in the code under `folders`, except in the files of
/// `except`.
pub fn assert_absent(folders: &[&str], except: &[&str], words: &[&str]) {
    let mut found = Vec::new();
    for (name, text) in folders.iter().flat_map(|folder| sources(folder)) {
        if except.iter().any(|part| name.starts_with(part)) {
            continue;
        }
        for (number, line) in code_lines(&text) {
            for word in words.iter().filter(|word| line.contains(**word)) {
                found.push(format!("{name}:{number} names {word}"));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// A directory whose module head has a table of its submodules, lowest layer first.
struct ModuleTable {
    /// The module path, such as `["rocketmq"]`. It is empty for `src/` itself.
    path: Vec<String>,
    modules: Vec<String>,
}

/// The directories under `src/` whose order is enforced.
const ORDERED_FOLDERS: [&str; 20] = [
    "",
    "kafka",
    "model",
    "model/replay",
    "model/result",
    "model/versions",
    "rocketmq",
    "rocketmq/startup",
    "rocketmq/startup/common",
    "rocketmq/startup/key_index",
    "rocketmq/startup/metadata",
    "rocketmq/startup/queues",
    "rocketmq/startup/rocksdb_store",
    "view_model",
    "view_model/browse",
    "view_model/common",
    "view_model/compare",
    "view_model/layout",
    "view_model/navigation",
    "view_model/results",
];

fn module_tables() -> Vec<ModuleTable> {
    let read_table = |folder: &str| {
        let head = match folder {
            "" => "src/lib.rs".to_owned(),
            _ => format!("src/{folder}/mod.rs"),
        };
        let text = fs::read_to_string(root().join(head)).unwrap();
        // The name of a public module is a link, and that of a private one is not.
        let rows = text.lines().filter_map(|line| {
            let cell = line.strip_prefix("//! | ")?;
            cell.trim_start_matches('[').strip_prefix('`')
        });
        ModuleTable {
            path: folder.split_terminator('/').map(str::to_owned).collect(),
            modules: rows
                .map(|row| row.split('`').next().unwrap().to_owned())
                .collect(),
        }
    };
    ORDERED_FOLDERS.into_iter().map(read_table).collect()
}

/// Converts a file's path to its module path: `crates/kafka/src/format/batch.rs` becomes
/// `["kafka", "format", "batch"]`.
fn module_path(name: &str) -> Vec<String> {
    let name = name.trim_start_matches("src/").trim_end_matches(".rs");
    let name = name.trim_end_matches("/mod");
    name.split('/').map(str::to_owned).collect()
}

/// Returns every path in `code` that begins with `crate` or `super`, made absolute and with brace
/// groups expanded.
fn used_paths(code: &str, module: &[String]) -> Vec<Vec<String>> {
    /// Parses the rest of a path after a `::`.
    fn read(rest: &str, path: &[String], found: &mut Vec<Vec<String>>) {
        let rest = rest.trim_start();
        if let Some(inner) = rest.strip_prefix('{') {
            let mut depth = 0;
            let mut start = 0;
            for (at, letter) in inner.char_indices() {
                match letter {
                    '{' => depth += 1,
                    '}' if depth > 0 => depth -= 1,
                    ',' | '}' if depth == 0 => {
                        read(&inner[start..at], path, found);
                        start = at + 1;
                        if letter == '}' {
                            break;
                        }
                    }
                    _ => {}
                }
            }
            return;
        }
        let end = rest.find(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let (name, rest) = rest.split_at(end.unwrap_or(rest.len()));
        let mut path = path.to_vec();
        match name {
            "super" => drop(path.pop()),
            _ => path.push(name.to_owned()),
        }
        match rest.strip_prefix("::") {
            Some(rest) => read(rest, &path, found),
            None => found.push(path),
        }
    }
    let mut found = Vec::new();
    let own =
        |at: usize| !code[..at].ends_with(|letter: char| letter.is_alphanumeric() || letter == ':');
    for (at, head) in code.match_indices("crate::").filter(|(at, _)| own(*at)) {
        read(&code[at + head.len()..], &[], &mut found);
    }
    let parent = module.split_last().map_or(&[][..], |(_, parent)| parent);
    for (at, head) in code.match_indices("super::").filter(|(at, _)| own(*at)) {
        read(&code[at + head.len()..], parent, &mut found);
    }
    found
}

/// Returns a file's references to modules that are listed after its own in the table.
fn order_violations(table: &ModuleTable, name: &str, text: &str) -> Vec<String> {
    let module = module_path(name);
    let row_of = |path: &[String]| {
        let inner = path.strip_prefix(table.path.as_slice())?;
        // A submodule may have a later row of its own.
        let contains =
            |member: &String| inner.starts_with(&module_path(&member.replace("::", "/")));
        table.modules.iter().rposition(contains)
    };
    let Some(own) = row_of(&module) else {
        return Vec::new();
    };
    let code: Vec<&str> = code_lines(text)
        .map(|(_, line)| line)
        .filter(|line| !line.trim_start().starts_with("pub use crate::compat::"))
        .collect();
    let named = used_paths(&code.join("\n"), &module);
    let above = named.iter().filter(|path| row_of(path) > Some(own));
    above
        .map(|path| format!("{name} names {}", path.join("::")))
        .collect()
}

#[test]
fn a_module_uses_only_those_listed_before_it() {
    let mut found = Vec::new();
    for table in module_tables() {
        for (name, text) in sources("src") {
            if !name.starts_with("src/bin/") {
                found.extend(order_violations(&table, &name, &text));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn every_module_is_in_its_table() {
    for table in module_tables() {
        for (name, _) in sources("src") {
            let module = module_path(&name);
            let Some([member, ..]) = module.strip_prefix(table.path.as_slice()) else {
                continue;
            };
            let is_unlisted = ["lib", "bin"].contains(&member.as_str());
            assert!(is_unlisted || table.modules.contains(member), "{name}");
        }
    }
}

/// Tests the order check itself, with an invented import in each direction.
#[test]
fn an_import_against_the_order_is_found_between_any_two_neighbours() {
    for table in module_tables() {
        for pair in table.modules.windows(2) {
            let [low, high] = pair else { unreachable!() };
            let file = |member: &str| {
                let path = table
                    .path
                    .iter()
                    .map(String::as_str)
                    .chain([member, "made_up"]);
                format!("src/{}.rs", path.collect::<Vec<_>>().join("/")).replace("::", "/")
            };
            let names = |user: &str, member: &str| {
                let root = "super::".repeat(2 + user.matches("::").count());
                let path: String = table.path.iter().map(|part| format!("{part}::")).collect();
                [
                    format!("use crate::{path}{member}::Thing;"),
                    format!("use {root}{{{member}::{{A, B}}, other}};"),
                    format!("fn f() {{\n    crate::{path}{member}::f()\n}}"),
                ]
            };
            for text in names(low, high) {
                assert_eq!(
                    order_violations(&table, &file(low), &text).len().min(1),
                    1,
                    "{low}: {text}"
                );
            }
            for text in names(high, low) {
                assert!(
                    order_violations(&table, &file(high), &text).is_empty(),
                    "{high}: {text}"
                );
            }
        }
    }
}

#[test]
fn a_broker_is_named_only_by_the_list_of_brokers() {
    let brokers = [
        "crates/rocketmq/src/",
        "crates/kafka/src/",
        "src/compat/",
        "crates/engine/src/input/mod.rs",
        "crates/engine/src/input/scanners.rs",
    ];
    assert_absent(&["src"], &brokers, &["rocketmq::", "kafka::"]);
    let tables = [
        "crates/rocketmq/src/",
        "crates/kafka/src/",
        "src/compat/",
        "crates/model/src/ids",
    ];
    assert_absent(&["src"], &tables, &["rule_ids"]);
    assert_absent(&["crates/rocketmq/src"], &[], &["kafka"]);
    assert_absent(&["crates/kafka/src"], &[], &["rocketmq"]);
}

#[test]
fn a_broker_knows_nothing_of_the_page_and_the_languages() {
    let shown = ["crate::view_model", "crate::language", "crate::report"];
    assert_absent(&["crates/rocketmq/src", "crates/kafka/src"], &[], &shown);
}

#[test]
fn the_advice_and_the_plans_are_decided_without_a_view() {
    let shown = ["view_model", "crate::language", "crate::report"];
    assert_absent(
        &[
            "crates/advice/src",
            "crates/engine/src/planner",
            "crates/engine/src/lab",
        ],
        &[],
        &shown,
    );
}

#[test]
fn the_command_line_opens_and_analyses_a_store_only_through_analysis() {
    let engines = [
        "storescope_engine::planner",
        "storescope_engine::lab",
        "storescope_engine::operations",
        "storescope_engine::cluster",
        "storescope_kafka",
        "storescope_rocketmq",
        "Analysis::new",
        "disk::open(",
        "disk::open_directories",
    ];
    assert_absent(&["src/bin/storescope"], &[], &engines);
    // These read a settings file, a version, a log, recorded errors or the names in a folder.
    let without_a_store = [
        "src/bin/storescope/broker_version.rs",
        "src/bin/storescope/commands/explain.rs",
        "src/bin/storescope/commands/guard/target.rs",
        "src/bin/storescope/failed_reads.rs",
        "src/bin/storescope/output_file.rs",
        "src/bin/storescope/paths.rs",
        "src/bin/storescope/settings_file.rs",
    ];
    assert_absent(
        &["src/bin/storescope"],
        &without_a_store,
        &["storescope_engine::input"],
    );
}

#[test]
fn the_modules_of_the_command_line_form_no_import_circle() {
    let mut imports = Vec::new();
    for (name, text) in sources("src/bin/storescope") {
        let module = &module_path(&name.replace("bin/storescope/", ""));
        let code: Vec<&str> = code_lines(&text).map(|(_, line)| line).collect();
        for used in used_paths(&code.join("\n"), module) {
            imports.push((module[0].clone(), used[0].clone()));
        }
    }
    imports.retain(|(user, used)| user != used);
    assert!(!imports.is_empty());
    // An import of a module that imports nothing is in no circle.
    while let Some(at) = imports
        .iter()
        .position(|(_, used)| imports.iter().all(|(user, _)| user != used))
    {
        imports.remove(at);
    }
    assert!(imports.is_empty(), "{imports:?}");
}

#[test]
fn only_one_module_of_the_library_opens_a_path() {
    assert_absent(
        &["src"],
        &["crates/bytes/src/store/disk", "src/bin/"],
        &["std::fs", "File::open"],
    );
    let with_paths = [
        "crates/bytes/src/store/disk",
        "crates/engine/src/analysis/open.rs",
        "src/bin/",
    ];
    assert_absent(&["src"], &with_paths, &["std::path"]);
    assert_absent(
        &["src"],
        &["src/bin/"],
        &[
            "println!",
            "eprintln!",
            "dbg!",
            "SystemTime",
            "Instant::now",
        ],
    );
}

#[test]
fn every_module_says_what_it_is_for() {
    for (name, text) in ["crates", "src", "tests", "xtask"]
        .iter()
        .flat_map(|folder| sources(folder))
    {
        let first = text.lines().next().unwrap_or_default();
        assert!(first.starts_with("//! "), "{name} begins with {first:?}");
    }
}

#[test]
fn released_names_are_defined_only_in_compat_files() {
    for (name, text) in sources("src") {
        if name.contains("/compat") || name == "src/lib.rs" {
            continue;
        }
        let hidden = text.split("#[doc(hidden)]\n").skip(1);
        for line in hidden.filter_map(|rest| rest.lines().next()) {
            let is_alias = line.starts_with("pub use") || line.starts_with("impl");
            assert!(!is_alias || line.contains("compat::"), "{name}: {line}");
        }
    }
}

#[test]
fn only_the_tests_of_released_names_use_a_former_module() {
    let former = ["brokers", "lesson", "recovery", "salvage", "what_if"];
    let mut found = Vec::new();
    for (name, text) in ["src", "tests"].into_iter().flat_map(sources) {
        if name.starts_with("src/compat/") || name.starts_with("tests/released/") {
            continue;
        }
        let is_library = name.starts_with("src/") && !name.starts_with("src/bin/");
        let code: Vec<&str> = code_lines(&text).map(|(_, line)| line).collect();
        let mut code = code.join("\n");
        if !is_library {
            code = code.replace("crate::", "own::");
        }
        code = code.replace("super::", "own::");
        for path in used_paths(&code.replace("storescope::", "crate::"), &[]) {
            if path
                .first()
                .is_some_and(|root| former.contains(&root.as_str()))
            {
                found.push(format!("{name} names {}", path.join("::")));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
