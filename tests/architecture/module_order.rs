//! Checks the order of the modules inside a crate.

use super::sources::{code_lines, sources, sources_without_tests};
use crate::support::root;
use std::fs;

/// A directory whose module head has a table of its submodules, lowest layer first.
struct ModuleTable {
    /// The folder of the crate's sources.
    folder: String,
    /// The module path, such as `["startup"]`. It is empty for the crate itself.
    path: Vec<String>,
    modules: Vec<String>,
}

/// The crates and modules whose order is enforced.
const ORDERED_FOLDERS: [&str; 20] = [
    "engine",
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
    "view",
    "view/browse",
    "view/common",
    "view/compare",
    "view/layout",
    "view/navigation",
    "view/results",
];

fn module_tables() -> Vec<ModuleTable> {
    let read_table = |module: &str| {
        let (name, inner) = module.split_once('/').unwrap_or((module, ""));
        let folder = format!("crates/{name}/src");
        let head = match inner {
            "" => format!("{folder}/lib.rs"),
            _ => format!("{folder}/{inner}/mod.rs"),
        };
        let text = fs::read_to_string(root().join(head)).unwrap();
        // The name of a public module is a link, and that of a private one is not.
        let rows = text.lines().filter_map(|line| {
            let cell = line.strip_prefix("//! | ")?;
            cell.trim_start_matches('[').strip_prefix('`')
        });
        ModuleTable {
            folder,
            path: inner.split_terminator('/').map(str::to_owned).collect(),
            modules: rows
                .map(|row| row.split('`').next().unwrap().to_owned())
                .collect(),
        }
    };
    ORDERED_FOLDERS.into_iter().map(read_table).collect()
}

/// Converts a file's path to its module path: `crates/kafka/src/format/batch.rs` becomes
/// `["format", "batch"]`.
fn module_path(name: &str) -> Vec<String> {
    let name = name
        .split_once("src/")
        .map_or(name, |(_, inner)| inner)
        .trim_end_matches(".rs");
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
    let code: Vec<&str> = code_lines(text).map(|(_, line)| line).collect();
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
        for (name, text) in sources_without_tests(&[&table.folder]) {
            found.extend(order_violations(&table, &name, &text));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn every_module_is_in_its_table() {
    for table in module_tables() {
        for (name, _) in sources(&table.folder) {
            let module = module_path(&name);
            let Some([member, ..]) = module.strip_prefix(table.path.as_slice()) else {
                continue;
            };
            assert!(member == "lib" || table.modules.contains(member), "{name}");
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
