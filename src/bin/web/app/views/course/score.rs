//! Saves the score of each essay's exercises in the browser.

use crate::landing::preferences::{read_setting, write_setting};
use storescope_view::course::essay::Essay;
use storescope_view::course::question::Score;

/// Both scores. They also count if the browser allows no storage.
pub struct Scores([Score; 2]);

fn key(essay: Essay, part: &str) -> String {
    format!("storescope.score.{}.{part}", essay.id())
}

impl Scores {
    pub fn load() -> Self {
        let number = |essay, part| read_setting(&key(essay, part))?.parse().ok();
        Self(Essay::ALL.map(|essay| Score {
            solved: number(essay, "solved").unwrap_or(0),
            tried: number(essay, "tried").unwrap_or(0),
        }))
    }

    pub fn of(&self, essay: Essay) -> Score {
        self.0[essay as usize]
    }

    pub fn save(&mut self, essay: Essay, score: Score) {
        self.0[essay as usize] = score;
        write_setting(&key(essay, "solved"), &score.solved.to_string());
        write_setting(&key(essay, "tried"), &score.tried.to_string());
    }
}
