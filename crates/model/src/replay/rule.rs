//! Rules: the broker's decisions as data, each with its source method and its range of releases.
//!
//! The trace cites rules, and the page explains a step with them. For each rule, a test requires a
//! case whose result changes when the rule is disabled. The texts for a rule's condition and effect
//! are in `storescope-texts`, under the rule's id.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// One decision that a broker can make during recovery, with the Java method and the releases that
/// implement it.
#[derive(Debug)]
pub struct Rule {
    /// An id such as `start.newer-than-checkpoint`.
    pub id: &'static str,
    /// The broker's class and method: `CommitLog#isMappedFileMatchedRecover`.
    pub source: &'static str,
    pub phase: Phase,
    pub kind: StepKind,
    /// The first release line (such as `4.9`) with this rule. `until` is the last one, or `None` if
    /// the newest release still has the rule.
    pub since: &'static str,
    pub until: Option<&'static str>,
    /// Present if the broker's developers consider this behaviour a bug.
    pub fault: Option<UpstreamBug>,
    /// `since` and `until` encoded as numbers for fast comparison, because recovery checks the
    /// release range many times per message.
    pub releases: (VersionNumber, VersionNumber),
}

/// A three-part version, encoded as one number with the same ordering.
pub type VersionNumber = u64;

/// A publicly reported bug in the broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpstreamBug {
    /// The upstream issue, such as `apache/rocketmq#9002`.
    pub issue: Cow<'static, str>,
    /// The first release with the fix.
    pub mended: Cow<'static, str>,
}

impl Rule {
    /// Returns true if this recovery behaviour applies in the given broker release.
    #[inline]
    pub fn is_in(&self, release: VersionNumber) -> bool {
        let (since, until) = self.releases;
        since <= release && release <= until
    }
}

/// The source method, releases and known bug of a recovery rule (one decision of the broker). They
/// are copied into the recovery result, so that the JSON output is self-contained.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleCitation {
    pub source: Cow<'static, str>,
    pub since: Cow<'static, str>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Cow<'static, str>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fault: Option<UpstreamBug>,
}

impl RuleCitation {
    /// Returns the known broker bug that causes this behaviour. Returns `None` if there is none, or
    /// if `release` has the fix.
    pub fn fault_of(&self, release: &str) -> Option<&UpstreamBug> {
        let fault = self.fault.as_ref();
        fault.filter(|fault| first_version_in_line(release) < first_version_in_line(&fault.mended))
    }
}

impl From<&'static Rule> for RuleCitation {
    fn from(rule: &'static Rule) -> Self {
        Self {
            source: rule.source.into(),
            since: rule.since.into(),
            until: rule.until.map(Cow::from),
            fault: rule.fault.clone(),
        }
    }
}

/// Returns true if a release is within the release lines `since` and `until`, inclusive.
pub(crate) fn is_between(release: VersionNumber, since: &str, until: Option<&str>) -> bool {
    first_version_in_line(since) <= release
        && release <= until.map_or(VersionNumber::MAX, last_version_in_line)
}

/// Returns the highest version number in a release line, so that `4.9` includes every 4.9.x.
pub const fn last_version_in_line(line: &str) -> VersionNumber {
    encode_version(line, VERSION_RADIX - 1)
}

/// Returns the lowest version number in a release line.
pub const fn first_version_in_line(line: &str) -> VersionNumber {
    encode_version(line, 0)
}

/// The base in which major, minor and patch are packed into one number. It is larger than any of
/// them.
const VERSION_RADIX: VersionNumber = 1 << 16;

const fn encode_version(text: &str, missing: VersionNumber) -> VersionNumber {
    let (major, rest) = parse_version_component(text.as_bytes(), missing);
    let (minor, rest) = parse_version_component(rest, missing);
    let (patch, _) = parse_version_component(rest, missing);
    major
        .wrapping_mul(VERSION_RADIX)
        .wrapping_add(minor)
        .wrapping_mul(VERSION_RADIX)
        .wrapping_add(patch)
}

/// Parses the number up to the next dot, and returns it with the rest of the text.
const fn parse_version_component(
    mut text: &[u8],
    missing: VersionNumber,
) -> (VersionNumber, &[u8]) {
    if text.is_empty() {
        return (missing, text);
    }
    let mut number: VersionNumber = 0;
    while let [byte, rest @ ..] = text {
        text = rest;
        if *byte == b'.' {
            break;
        }
        let digit = VersionNumber::from_be_bytes([0, 0, 0, 0, 0, 0, 0, byte.wrapping_sub(b'0')]);
        number = number.wrapping_mul(10).wrapping_add(digit);
    }
    (number, text)
}

/// The phase of the startup in which the broker makes a decision. The web page groups recovery
/// steps by phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Phase {
    Load,
    Queues,
    StartFile,
    Scan,
    Truncate,
    Reput,
    Ready,
    /// Selecting the segments to validate.
    Walk,
    Check,
    Producers,
    /// A clean shutdown directly after the startup.
    Shutdown,
}

/// The category of a step, by which views choose its colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum StepKind {
    /// The broker observes something and continues.
    Notice,
    /// The broker chooses between alternatives.
    Choice,
    /// The broker reads something and accepts it as valid.
    Accept,
    /// The broker finds something invalid, and stops reading or skips it.
    Reject,
    /// The broker truncates or deletes something.
    Cut,
    /// The broker rebuilds something.
    Rebuild,
    /// The broker refuses to start.
    Refuse,
    /// The broker never becomes ready.
    Hang,
    /// storescope has reached one of its own limits.
    Limit,
}

/// Defines a broker's recovery decisions as a table: one static [`crate::Rule`] per row,
/// and `ALL`, which lists them in order.
#[macro_export]
macro_rules! rules {
    (@fault) => { None };
    (@fault $issue:literal $mended:literal) => {
        Some($crate::replay::rule::UpstreamBug {
            issue: std::borrow::Cow::Borrowed($issue),
            mended: std::borrow::Cow::Borrowed($mended),
        })
    };
    ($($name:ident $id:tt $source:literal $phase:ident $kind:ident $since:literal $(to $until:literal)? $(, $issue:literal mended $mended:literal)?;)*) => {
        $(pub static $name: $crate::replay::rule::Rule = $crate::replay::rule::Rule {
            id: $id,
            source: $source,
            phase: $crate::replay::rule::Phase::$phase,
            kind: $crate::replay::rule::StepKind::$kind,
            since: $since,
            until: [$(Some($until),)? None][0],
            fault: $crate::rules!(@fault $($issue $mended)?),
            releases: (
                $crate::replay::rule::first_version_in_line($since),
                [$($crate::replay::rule::last_version_in_line($until),)? $crate::replay::rule::VersionNumber::MAX][0],
            ),
        };)*
        /// All rules, in the order in which a startup reaches them.
        pub static ALL: &[&$crate::replay::rule::Rule] = &[$(&$name),*];
    };
}

#[cfg(test)]
mod tests {
    use super::{Rule, first_version_in_line};

    rules! {
        CLOSED "closed" "" Load Notice "4.9" to "5.1";
        OPEN "open" "" Load Notice "5.1.2";
    }

    #[test]
    fn a_rule_applies_only_within_its_release_range() {
        let is_in = |rule: &Rule, release| rule.is_in(first_version_in_line(release));
        assert!(is_in(&CLOSED, "4.9.0") && is_in(&CLOSED, "5.1.4"));
        assert!(!is_in(&CLOSED, "5.2.0") && !is_in(&CLOSED, "4.8.9"));
        assert!(!is_in(&OPEN, "5.1.1") && is_in(&OPEN, "5.1.2") && is_in(&OPEN, "6.0.0"));
        assert_eq!(ALL.len(), 2);
    }
}
