//! A release that was asked for or is narrowed by what the files show, and the one whose rules are used for it. Which rules those are, and
//! what shows it, is each broker's business.

use super::rule::{Number, Rule, first_of, is_between};
use super::{Finding, Place, Severity};
use crate::facts;
use crate::store::{ReadError, Store};

/// The releases of a broker that are proved against the real one.
pub trait Known: Copy + PartialEq + 'static {
    /// `rocketmq-`
    const PREFIX: &'static str;
    /// Numbers that a release's name may have; two at least.
    const MOST_PARTS: usize;
    /// Oldest first.
    const PROVED: &'static [Self];
    const NEWEST: Self;

    fn row(self) -> Row;
    /// Whether a start takes the same course under both.
    fn decides_like(self, other: Self) -> bool;

    /// `4.9.3`
    fn name(self) -> &'static str {
        self.row().name
    }

    /// Every release that was seen to follow one of the rows, oldest first.
    fn all_proved() -> Vec<&'static str> {
        let rows = Self::PROVED.iter().map(|known| known.row());
        let names = rows.flat_map(|row| row.also.iter().copied().chain([row.name]));
        let mut names: Vec<_> = names.collect();
        names.sort_by_cached_key(|name| version(name, Self::MOST_PARTS));
        names
    }

    /// The same for comparing.
    fn number(self) -> Number {
        first_of(self.name())
    }
}

/// The releases that have one set of rules.
#[derive(Clone, Copy, Debug)]
pub struct Row {
    /// `4.9.3`: the one whose cases are kept.
    pub name: &'static str,
    /// The first one, by the broker's source.
    pub begins: &'static str,
    /// Others that the real broker was run in, over the same cases and fresh ones, and that did the same.
    pub also: &'static [&'static str],
}

/// The rows of a decision table that hold: those of a release, but for one that a test takes out.
#[derive(Clone, Copy, Debug)]
pub struct InForce<'c> {
    release: Number,
    without: Option<&'c str>,
}

impl<'c> InForce<'c> {
    pub fn of<K: Known>(release: K) -> Self {
        Self {
            release: release.number(),
            without: None,
        }
    }

    pub fn without(self, row: Option<&'c str>) -> Self {
        Self {
            without: row,
            ..self
        }
    }

    /// All of the release's.
    pub fn whole(self) -> InForce<'static> {
        InForce {
            release: self.release,
            without: None,
        }
    }

    #[inline]
    pub fn has(&self, rule: &Rule) -> bool {
        rule.is_in(self.release) && self.without != Some(rule.id)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release<K> {
    /// `4.9.3`
    pub asked: String,
    /// `asked`, `narrowed` by what the files show, or `assumed`
    pub found: &'static str,
    pub known: K,
}

/// No rules are known for a release that was asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadRelease {
    pub asked: String,
}

impl<K: Known> Release<K> {
    /// Nobody said which, and no file tells: the newest one.
    pub fn assumed() -> Self {
        Self {
            asked: K::NEWEST.name().to_owned(),
            found: "assumed",
            known: K::NEWEST,
        }
    }

    /// The one that was asked for, or the one that the files show, with the signs of it.
    pub fn choose(
        asked: Option<&str>,
        store: &Store,
        narrow: fn(&Store) -> Result<Narrowed<K>, ReadError>,
    ) -> Result<(Self, Vec<Finding>), BadRelease> {
        match asked {
            Some(asked) => Ok((Self::parse(asked)?, Vec::new())),
            // Where the files cannot be read the recovery will say so.
            None => Ok(narrow(store).map_or_else(
                |_| (Self::assumed(), Vec::new()),
                |narrowed| (narrowed.release, narrowed.findings),
            )),
        }
    }

    /// The same behind a recovery, which has said what was wrong with the one that was asked for.
    pub fn chosen(
        asked: Option<&str>,
        store: &Store,
        narrow: fn(&Store) -> Result<Narrowed<K>, ReadError>,
    ) -> Self {
        Self::choose(asked, store, narrow).map_or_else(|_| Self::assumed(), |(release, _)| release)
    }

    /// `rocketmq-4.9.3` or `4.9.3`. One that nobody could run has the row in which its number falls, and [`Self::is_proved`] says so.
    pub fn parse(text: &str) -> Result<Self, BadRelease> {
        let number = text.strip_prefix(K::PREFIX).unwrap_or(text);
        let bad = || BadRelease {
            asked: text.to_owned(),
        };
        let version = version(number, K::MOST_PARTS).ok_or_else(bad)?;
        let below = |known: &&K| {
            self::version(known.row().begins, K::MOST_PARTS).is_some_and(|known| known <= version)
        };
        Ok(Self {
            asked: number.to_owned(),
            found: "asked",
            known: *K::PROVED.iter().rev().find(below).ok_or_else(bad)?,
        })
    }

    /// Whether it is this release or a later one, by its own number and not by the one whose rules are used.
    pub fn is_since(&self, release: &str) -> bool {
        version(&self.asked, K::MOST_PARTS) >= version(release, K::MOST_PARTS)
    }

    /// The release whose rules are used, where it is another one.
    pub fn rules_of(&self) -> Option<String> {
        let name = self.known.name();
        (name != self.asked).then(|| name.to_owned())
    }

    /// Whether the real broker was seen to do by this release what its rules say.
    pub fn is_proved(&self) -> bool {
        let row = self.known.row();
        row.name == self.asked || row.also.contains(&self.asked.as_str())
    }
}

fn version(text: &str, most: usize) -> Option<Vec<u32>> {
    let parts: Option<Vec<u32>> = text.split('.').map(|part| part.parse().ok()).collect();
    parts.filter(|parts| (2..=most).contains(&parts.len()))
}

/// A sign in the files of the release that wrote them; lines as in a [`super::Rule`].
#[derive(Clone, Debug)]
pub struct Sign {
    pub bound: Bound,
    /// The finding that tells it.
    pub id: &'static str,
    pub place: Option<Place>,
}

#[derive(Clone, Copy, Debug)]
pub enum Bound {
    Since(&'static str),
    /// Up to all of this line.
    Until(&'static str),
}

/// What a store's files say about its broker.
pub struct Narrowed<K> {
    /// The newest that is left.
    pub release: Release<K>,
    /// The known releases that the signs leave, oldest first.
    pub candidates: Vec<K>,
    /// The first line that the signs leave: one before the oldest candidate takes the rules of an older release.
    since: Option<&'static str>,
    /// The signs that left out any, each as a sentence with its bytes.
    pub findings: Vec<Finding>,
}

impl<K: Known> Narrowed<K> {
    pub fn by(mut signs: Vec<Sign>) -> Self {
        // What is there is surer than what is missing.
        signs.sort_by_key(|sign| matches!(sign.bound, Bound::Until(_)));
        let mut candidates = K::PROVED.to_vec();
        let (mut since, mut findings) = (None, Vec::new());
        for sign in signs {
            let fits = |known: &K| match sign.bound {
                Bound::Since(line) => is_between(known.number(), line, None),
                Bound::Until(line) => is_between(known.number(), "0", Some(line)),
            };
            let left: Vec<K> = candidates.iter().copied().filter(fits).collect();
            // A sign that says nothing new, or contradicts the surer ones before it: an upgrade leaves such.
            if left.is_empty() || left.len() == candidates.len() {
                continue;
            }
            candidates = left;
            if let Bound::Since(line) = sign.bound {
                since = Some(line);
            }
            findings.push(Finding::new(sign.id, Severity::Info, sign.place, facts! {}));
        }
        let known = candidates.last().copied().unwrap_or(K::NEWEST);
        let release = Release {
            asked: known.name().to_owned(),
            found: if findings.is_empty() {
                "assumed"
            } else {
                "narrowed"
            },
            known,
        };
        Self {
            release,
            candidates,
            since,
            findings,
        }
    }

    pub fn courses(&self) -> Courses {
        let is_earlier = |known: &&K| Some(*known) != self.candidates.first();
        let earlier = K::PROVED.iter().take_while(is_earlier).count();
        let mut allowed = courses(&self.candidates);
        let begin = |line: &str| Release::<K>::parse(&format!("{line}.0")).or(Release::parse(line));
        let first = self.since.and_then(|line| Some((line, begin(line).ok()?)));
        if let (Some((line, first)), Some(oldest)) = (first, self.candidates.first())
            && !first.known.decides_like(*oldest)
        {
            allowed.insert(0, vec![line]);
        }
        Courses {
            allowed,
            onward: courses(K::PROVED.get(earlier..).unwrap_or(&[])),
        }
    }
}

/// Releases by name, oldest first, those under which a start takes the same course together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Courses {
    /// Those that the files allow.
    pub allowed: Vec<Vec<&'static str>>,
    /// Those, and every later one: an upgrade may start with it.
    pub onward: Vec<Vec<&'static str>>,
}

fn courses<K: Known>(releases: &[K]) -> Vec<Vec<&'static str>> {
    let mut courses: Vec<(K, Vec<&'static str>)> = Vec::new();
    for known in releases {
        match courses.last_mut() {
            Some((like, names)) if known.decides_like(*like) => names.push(known.name()),
            _ => courses.push((*known, vec![known.name()])),
        }
    }
    courses.into_iter().map(|(_, names)| names).collect()
}
