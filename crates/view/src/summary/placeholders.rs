//! What a command has in place of the paths of a store, where those are unknown.

use super::Invocation;
use storescope_language::{Language, Sentence, keys};
use storescope_model::Finding;
use storescope_model::facts;
use storescope_model::finding::FindingRole;

/// A count in a capsule is not to be trusted with the length of a command.
const MAX_DIRECTORIES: i64 = 256;

/// Returns one placeholder for each directory that a command needs. `findings` include those from
/// opening the store.
pub fn store_placeholders(findings: &[Finding]) -> Vec<String> {
    let mut joins = findings
        .iter()
        .filter(|finding| finding.is(FindingRole::JoinsDirectories));
    match joins.find_map(|finding| finding.facts.get("count")?.as_number()) {
        Some(count @ 2..=MAX_DIRECTORIES) => (1..=count).map(|n| format!("DIR{n}")).collect(),
        _ => vec![Invocation::PLACEHOLDER.to_owned()],
    }
}

/// Says where to run a command, and what its placeholders stand for.
pub fn describe_placeholders(findings: &[Finding], language: Language) -> Sentence {
    let names = store_placeholders(findings);
    let key = match names.len() {
        1 => keys::TO_DO_ON_HOST,
        _ => keys::TO_DO_ON_HOST_DIRECTORIES,
    };
    language.sentence(key, &facts! { store = names.join(" ") })
}
