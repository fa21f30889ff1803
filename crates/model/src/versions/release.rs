//! Chooses the broker version to simulate, from the options or from the files, and maps it to a set
//! of rules.
//!
//! Each broker defines its own rule sets, and the features of the files that reveal a version.

use crate::facts;
use crate::ids::version_sources;
use crate::replay::rule::{Rule, VersionNumber, first_version_in_line, is_between};
use crate::{Finding, Location, Severity};
use storescope_bytes::store::{ReadError, Store};

/// A broker release whose recovery behaviour is simulated separately (a rule set), and was tested
/// against the real broker.
pub trait ReleaseRuleSet: Copy + PartialEq + 'static {
    /// The prefix of a version in the options, such as `rocketmq-`.
    const PREFIX: &'static str;
    /// The maximum number of components in a version. The minimum is two.
    const MOST_PARTS: usize;
    /// All releases whose recovery behaviour is simulated separately, oldest first.
    const PROVED: &'static [Self];
    const NEWEST: Self;

    /// Returns the broker versions that are simulated with this release's recovery behaviour.
    fn row(self) -> RuleSetVersions;
    /// Returns true if recovery behaves identically under both releases.
    fn decides_like(self, other: Self) -> bool;

    /// Returns the version, such as `4.9.3`.
    fn name(self) -> &'static str {
        self.row().name
    }

    /// Returns every broker release against which the simulation was tested, oldest first.
    fn all_tested_versions() -> Vec<&'static str> {
        let rows = Self::PROVED.iter().map(|known| known.row());
        let names = rows.flat_map(|row| row.also.iter().copied().chain([row.name]));
        let mut names: Vec<_> = names.collect();
        names.sort_by_cached_key(|name| parse_version(name, Self::MOST_PARTS));
        names
    }

    /// Returns the version as a number that can be compared.
    fn version_number(self) -> VersionNumber {
        first_version_in_line(self.name())
    }
}

/// The broker versions that share one simulated recovery behaviour.
#[derive(Clone, Copy, Debug)]
pub struct RuleSetVersions {
    /// The representative version, such as `4.9.3`, whose test cases are in the repository.
    pub name: &'static str,
    /// The first version with this recovery behaviour, according to the broker's source code.
    pub begins: &'static str,
    /// The other versions that were tested as real brokers and behaved identically, on the same
    /// test cases and on newly generated ones.
    pub also: &'static [&'static str],
}

/// The recovery rules (broker decisions) that apply in a simulation: all those of one release. A
/// test may disable one of them.
#[derive(Clone, Copy, Debug)]
pub struct ActiveRules<'c> {
    release: VersionNumber,
    without: Option<&'c str>,
}

impl<'c> ActiveRules<'c> {
    /// Enables every recovery rule that applies to `release`.
    pub fn of<K: ReleaseRuleSet>(release: K) -> Self {
        Self {
            release: release.version_number(),
            without: None,
        }
    }

    /// Disables the recovery rule with this id, so that a test can check that the rule affects the
    /// result.
    pub fn without(self, row: Option<&'c str>) -> Self {
        Self {
            without: row,
            ..self
        }
    }

    /// Returns the release's rules with none disabled.
    pub fn with_all_rules_enabled(self) -> ActiveRules<'static> {
        ActiveRules {
            release: self.release,
            without: None,
        }
    }

    /// Returns true if the simulated release has this recovery rule, and no test has disabled it.
    #[inline]
    pub fn has(&self, rule: &Rule) -> bool {
        rule.is_in(self.release) && self.without != Some(rule.id)
    }
}

/// The broker version to simulate, and the tested release (`known`) whose recovery behaviour is
/// used for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release<K> {
    /// The version, such as `4.9.3`.
    pub asked: String,
    /// How the version was chosen: `asked` by the user, `narrowed` (inferred) from the files, or
    /// `assumed` if the files give no hint.
    pub found: &'static str,
    pub known: K,
}

/// How the simulated version was chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionSource {
    /// The user named it.
    Given,
    /// The files exclude some releases.
    Inferred,
    /// The files give no hint.
    Assumed,
}

impl VersionSource {
    /// Returns the name that [`Release::found`] and the JSON output use.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Given => version_sources::ASKED,
            Self::Inferred => version_sources::NARROWED,
            Self::Assumed => version_sources::ASSUMED,
        }
    }

    /// Reverses [`Self::as_str`]. An unknown name counts as an assumption.
    pub(crate) fn from_name(name: &str) -> Self {
        let known = [Self::Given, Self::Inferred]
            .into_iter()
            .find(|source| source.as_str() == name);
        known.unwrap_or(Self::Assumed)
    }
}

/// The error for a requested broker version that storescope cannot simulate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadRelease {
    pub asked: String,
}

impl<K: ReleaseRuleSet> Release<K> {
    /// Returns the newest release, which is the default if neither the user nor the files indicate
    /// one.
    pub fn assumed() -> Self {
        Self {
            asked: K::NEWEST.name().to_owned(),
            found: VersionSource::Assumed.as_str(),
            known: K::NEWEST,
        }
    }

    /// Returns the requested version, or else the one that `detect` infers from the files, with the
    /// findings that support it.
    pub fn choose(
        requested: Option<&str>,
        store: &Store,
        detect: fn(&Store) -> Result<DetectedVersion<K>, ReadError>,
    ) -> Result<(Self, Vec<Finding>), BadRelease> {
        match requested {
            Some(requested) => Ok((Self::parse(requested)?, Vec::new())),
            // Assume the newest release if the files cannot be read. The recovery itself reports
            // the read error later.
            None => Ok(detect(store).map_or_else(
                |_| (Self::assumed(), Vec::new()),
                |narrowed| (narrowed.release, narrowed.findings),
            )),
        }
    }

    /// Like [`Self::choose`], but falls back to the newest release. It is for use after a recovery
    /// has already reported an invalid version.
    pub fn choose_or_newest(
        requested: Option<&str>,
        store: &Store,
        detect: fn(&Store) -> Result<DetectedVersion<K>, ReadError>,
    ) -> Self {
        Self::choose(requested, store, detect)
            .map_or_else(|_| Self::assumed(), |(release, _)| release)
    }

    /// Parses `rocketmq-4.9.3` or `4.9.3`. An untested version is simulated like the tested release
    /// whose version range contains it; see [`Self::is_proved`].
    pub fn parse(text: &str) -> Result<Self, BadRelease> {
        let number = text.strip_prefix(K::PREFIX).unwrap_or(text);
        let bad = || BadRelease {
            asked: text.to_owned(),
        };
        let version = parse_version(number, K::MOST_PARTS).ok_or_else(bad)?;
        let below = |known: &&K| {
            self::parse_version(known.row().begins, K::MOST_PARTS)
                .is_some_and(|known| known <= version)
        };
        Ok(Self {
            asked: number.to_owned(),
            found: VersionSource::Given.as_str(),
            known: *K::PROVED.iter().rev().find(below).ok_or_else(bad)?,
        })
    }

    /// Returns true if the broker's version is `release` or later. It compares the broker's actual
    /// version, and not the tested release that is simulated in its place.
    pub fn is_since(&self, release: &str) -> bool {
        parse_version(&self.asked, K::MOST_PARTS) >= parse_version(release, K::MOST_PARTS)
    }

    /// Returns the release that is simulated in place of this version, or `None` if it is the same
    /// version.
    pub fn rules_of(&self) -> Option<String> {
        let name = self.known.name();
        (name != self.asked).then(|| name.to_owned())
    }

    /// Returns true if the simulation was tested against this version of the real broker.
    pub fn is_proved(&self) -> bool {
        let row = self.known.row();
        row.name == self.asked || row.also.contains(&self.asked.as_str())
    }
}

/// Returns true if the version `release` comes after `other`.
pub fn is_later_version(release: &str, other: &str) -> bool {
    const MOST_PARTS: usize = 4;
    parse_version(release, MOST_PARTS) > parse_version(other, MOST_PARTS)
}

/// Parses a version into `max_parts` numbers, so that `4.0` compares equal to `4.0.0`.
fn parse_version(text: &str, max_parts: usize) -> Option<Vec<u32>> {
    let parts: Option<Vec<u32>> = text.split('.').map(|part| part.parse().ok()).collect();
    let mut parts = parts.filter(|parts| (2..=max_parts).contains(&parts.len()))?;
    parts.resize(max_parts, 0);
    Some(parts)
}

/// A feature of a store's files that gives a lower or upper bound on the version of the broker that
/// wrote them.
#[derive(Clone, Debug)]
pub struct VersionHint {
    pub bound: VersionBound,
    /// The id of the finding that describes the feature.
    pub id: &'static str,
    pub place: Option<Location>,
}

/// A lower or upper bound on a version, as a release line such as `4.9`.
#[derive(Clone, Copy, Debug)]
pub enum VersionBound {
    Since(&'static str),
    /// Up to and including every release of this line.
    Until(&'static str),
}

impl VersionBound {
    fn allows(self, version: VersionNumber) -> bool {
        match self {
            Self::Since(line) => is_between(version, line, None),
            Self::Until(line) => is_between(version, "0", Some(line)),
        }
    }
}

/// The result of inferring the broker version from a store's files.
pub struct DetectedVersion<K> {
    /// The newest possible release.
    pub release: Release<K>,
    /// The possible releases, oldest first.
    pub candidates: Vec<K>,
    /// The earliest release line, such as `4.9`, that could have written the files. It may be older
    /// than every release in `candidates`, and may then recover differently from them.
    since: Option<&'static str>,
    /// One finding for each feature of the files that excluded a release.
    pub findings: Vec<Finding>,
}

impl<K: ReleaseRuleSet> DetectedVersion<K> {
    /// Determines the releases that are consistent with the version hints found in the files.
    /// Where hints contradict each other, a lower bound wins over an upper one. If no hint excludes
    /// a release, the newest one is assumed.
    pub fn from_hints(mut hints: Vec<VersionHint>) -> Self {
        // Lower bounds come first, because a feature that is present is better evidence than one
        // that is absent.
        hints.sort_by_cached_key(|hint| matches!(hint.bound, VersionBound::Until(_)));
        let mut candidates = K::PROVED.to_vec();
        let mut since = None;
        let mut findings = Vec::new();
        for hint in hints {
            let mut remaining = candidates.clone();
            remaining.retain(|release| hint.bound.allows(release.version_number()));
            // Skip a hint that excludes no release, or that contradicts a more reliable hint. Files
            // written before an upgrade can contradict newer ones.
            if remaining.is_empty() || remaining.len() == candidates.len() {
                continue;
            }
            candidates = remaining;
            // The hint excluded a release, so it is tighter than any earlier lower bound.
            if let VersionBound::Since(line) = hint.bound {
                since = Some(line);
            }
            findings.push(Finding::new(hint.id, Severity::Info, hint.place, facts! {}));
        }

        let newest = candidates.last().copied().unwrap_or(K::NEWEST);
        let source = if findings.is_empty() {
            VersionSource::Assumed
        } else {
            VersionSource::Inferred
        };
        let release = Release {
            asked: newest.name().to_owned(),
            found: source.as_str(),
            known: newest,
        };
        Self {
            release,
            candidates,
            since,
            findings,
        }
    }

    /// Groups the releases that could have written the files by identical recovery behaviour, once
    /// without and once with all later releases.
    pub fn release_groups(&self) -> ReleaseGroups {
        let is_earlier = |known: &&K| Some(*known) != self.candidates.first();
        let earlier = K::PROVED.iter().take_while(is_earlier).count();
        let mut allowed = group_by_behaviour(&self.candidates);
        let begin = Release::<K>::parse;
        let first = self.since.and_then(|line| Some((line, begin(line).ok()?)));
        if let (Some((line, first)), Some(oldest)) = (first, self.candidates.first())
            && !first.known.decides_like(*oldest)
        {
            allowed.insert(0, vec![line]);
        }
        ReleaseGroups {
            allowed,
            onward: group_by_behaviour(K::PROVED.get(earlier..).unwrap_or(&[])),
        }
    }
}

/// Release names, oldest first, grouped by identical recovery behaviour.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReleaseGroups {
    /// The releases that could have written the files.
    pub allowed: Vec<Vec<&'static str>>,
    /// The releases that could have written the files and all later ones, because the operator may
    /// upgrade before starting.
    pub onward: Vec<Vec<&'static str>>,
}

fn group_by_behaviour<K: ReleaseRuleSet>(releases: &[K]) -> Vec<Vec<&'static str>> {
    let mut groups: Vec<(K, Vec<&'static str>)> = Vec::new();
    for known in releases {
        match groups.last_mut() {
            Some((like, names)) if known.decides_like(*like) => names.push(known.name()),
            _ => groups.push((*known, vec![known.name()])),
        }
    }
    groups.into_iter().map(|(_, names)| names).collect()
}
