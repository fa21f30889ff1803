//! Judges whether the headline, Cause and Fix of `recover` are about an injected fault.

use super::prediction::Storescope;
use crate::Result;
use std::{fs, path::Path};

/// Every store has these folders, so their names identify no fault.
const COMMON_FOLDERS: [&str; 4] = ["store", "data", "config", "consumequeue"];

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Relevance {
    /// The output has neither a Cause nor a Fix.
    NoCause,
    /// The text names the damaged file, its partition or topic, or the changed setting.
    NamesFault,
    /// The undamaged store does not get this text, but only a reader can tell what it is about.
    Unnamed,
    /// The undamaged store gets the same Cause or the same Fix.
    History,
}

impl Relevance {
    /// Asks about the damaged and the undamaged store, and saves the first text in `folder`.
    pub fn of(damaged: &Storescope, undamaged: &Path, fault: &str, folder: &Path) -> Result<Self> {
        let ask = |storescope: &Storescope| -> Result<String> {
            Ok(String::from_utf8(
                storescope.output("recover", &[])?.stdout,
            )?)
        };
        let text = ask(damaged)?;
        fs::write(folder.join("recover.txt"), &text)?;
        let explanation = Explanation::parse(&text);
        if explanation.cause.is_empty() && explanation.fix.is_empty() {
            return Ok(Self::NoCause);
        }
        let baseline = ask(&Storescope {
            store: undamaged,
            ..damaged.clone()
        })?;
        Ok(explanation.relevance(&Explanation::parse(&baseline), fault))
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::NoCause => "no cause",
            Self::NamesFault => "names the fault",
            Self::Unnamed => "unnamed",
            Self::History => "history",
        }
    }

    pub fn failure(self) -> Option<String> {
        (self == Self::History).then(|| "the undamaged store has the same Cause or Fix".into())
    }
}

struct Explanation {
    headline: String,
    cause: String,
    fix: String,
}

impl Explanation {
    fn parse(text: &str) -> Self {
        let labelled = |label: &str| {
            let mut lines = text.lines().skip_while(|line| !line.starts_with(label));
            let first = lines.next().and_then(|line| line.strip_prefix(label));
            let rest = lines.take_while(|line| line.starts_with(' '));
            unwrap_lines(first.into_iter().chain(rest))
        };
        Self {
            headline: unwrap_lines(text.lines().take_while(|line| !line.is_empty())),
            cause: labelled("Cause  "),
            fix: labelled("Fix  "),
        }
    }

    fn relevance(&self, undamaged: &Self, fault: &str) -> Relevance {
        let is_same = |own: &str, other: &str| !own.is_empty() && own == other;
        let text = [&*self.headline, &self.cause, &self.fix].join(" ");
        if is_same(&self.cause, &undamaged.cause) || is_same(&self.fix, &undamaged.fix) {
            Relevance::History
        } else if subjects(fault).any(|subject| text.contains(subject)) {
            Relevance::NamesFault
        } else {
            Relevance::Unnamed
        }
    }
}

fn unwrap_lines<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    Vec::from_iter(lines.flat_map(str::split_whitespace)).join(" ")
}

/// Returns the names in the description of a fault: the parts of its paths, and a setting's key.
fn subjects(fault: &str) -> impl Iterator<Item = &str> {
    let last = fault.split_whitespace().last();
    let words = fault.split_whitespace().filter(|word| word.contains('/'));
    let parts = words.chain(last).flat_map(|word| {
        let path = word.split('=').next().unwrap_or(word).trim_end_matches(';');
        let is_folder_itself = path.split('/').filter(|it| !it.is_empty()).count() <= 2;
        let last = path.trim_end_matches('/').rsplit('/').next();
        let specific = path.split('/').filter(|it| !COMMON_FOLDERS.contains(it));
        specific.chain(last.filter(|_| is_folder_itself))
    });
    // A queue's number would match any count.
    parts.filter(|part| part.len() > 3)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fix_that_the_undamaged_store_gets_too_is_about_history() {
        let text = |cause: &str, fix: &str| {
            Explanation::parse(&format!(
                "Wait.\n\nCause     It is\n     {cause}\nFix       {fix}\n"
            ))
        };
        let (undamaged, fault) = (
            text("idle", "Reset the group."),
            "removed data/feed-0/0.log",
        );
        let judge = |cause, fix| text(cause, fix).relevance(&undamaged, fault);
        assert_eq!(judge("feed-0", "Restore it."), Relevance::NamesFault);
        assert_eq!(judge("feed-0", "Reset the group."), Relevance::History);
        assert_eq!(judge("lost data", "Restore it."), Relevance::Unnamed);
    }
}
