//! Compares a broker's table of settings and paths with those of real brokers.

use storescope_bytes::store::inventory::{EntryKind, Inventory};

/// Asserts that the table agrees with what was recorded from real brokers. A line of `settings`
/// has a name, and its default after a tab. A line of `paths` has one path.
pub fn assert_classifies(inventory: &Inventory, settings: &str, paths: &str) {
    let is_classified = |is_path: bool, name: &str| {
        let mut entries = inventory.matching(name);
        entries.any(|entry| (entry.kind == EntryKind::Path) == is_path)
    };
    let settings = settings.lines().map(|row| row.split_once('\t').unwrap());
    let names = settings.clone().map(|(key, _)| (false, key));
    let names = names.chain(paths.lines().map(|path| (true, path)));
    let unclassified: Vec<_> = names
        .filter(|(is_path, name)| !is_classified(*is_path, name))
        .collect();
    assert!(unclassified.is_empty(), "{unclassified:?}");

    let relevant = inventory.relevant(EntryKind::Setting);
    for name in relevant.chain(inventory.relevant(EntryKind::HostSetting)) {
        let (_, default) = settings.clone().find(|(key, _)| *key == name).expect(name);
        let limit = inventory.limit_setting(name);
        if let Some(limit) = limit.filter(|limit| limit.kind == EntryKind::Setting) {
            assert_eq!(limit.value, default, "{name}");
        }
    }
}
