//! The questions at the end of each section and of an exercise. Their answers are read from the
//! simulated figure.

use super::control::{Control, LEVELS};
use super::essay::{Essay, Section};
use super::figure::{Figure, Look, Stream};
use super::scene::Scene;
use storescope_bytes::decode::num::{long_len, usize_of};

/// What a section's question asks for.
#[derive(Clone, Copy)]
enum Asked {
    Received(Stream),
    StartFile,
    FileOfMessage,
    Verified,
    Kept,
}

const PAYMENTS: Asked = Asked::Received(Stream::Pay);

/// Each section, the state that its text `essay.ID.ask` describes, and the choices.
#[rustfmt::skip]
const QUESTIONS: [(&str, &str, Asked, [i64; 3]); 20] = [
    ("flush", "sent:6,unplugged:1", PAYMENTS, [0, 1, 3]),
    ("queues", "without-queues:1", PAYMENTS, [0, 2, 4]),
    ("dispatch", "sent:7,stalled:1", PAYMENTS, [0, 2, 4]),
    ("abort", "crash:0", Asked::StartFile, [1, 2, 4]),
    ("checkpoint", "queue-time:26", Asked::StartFile, [2, 3, 4]),
    ("scan", "message:2,letter:5", Asked::Received(Stream::Ship), [1, 3, 4]),
    ("unscanned", "message:2", PAYMENTS, [1, 3, 4]),
    ("replay", "on-disk:5,queued:2", PAYMENTS, [1, 3, 4]),
    ("resume", "committed:8", PAYMENTS, [0, 1, 3]),
    ("retention", "days:3,returned:1", PAYMENTS, [0, 1, 3]),
    ("broadcast", "replaced:1", PAYMENTS, [0, 2, 4]),
    ("rocketmq-all", "letter:0,queued:2,queue-time:32,committed:0", PAYMENTS, [1, 3, 4]),
    ("segments", "sent:6,message:5", Asked::FileOfMessage, [0, 3, 6]),
    ("marker", "crash:0", Asked::Verified, [0, 3, 9]),
    ("recovery-point", "recovery-point:5", Asked::Verified, [2, 4, 6]),
    ("checksum", "letter:5", PAYMENTS, [4, 5, 8]),
    ("hidden", "message:6,letter:5", PAYMENTS, [6, 7, 9]),
    ("kafka-resume", "on-disk:7", PAYMENTS, [2, 3, 5]),
    ("replicas", "leader:2", PAYMENTS, [4, 6, 9]),
    ("kafka-all", "message:1,letter:5,committed:0", Asked::Kept, [0, 7, 9]),
];

/// The question with which a section ends.
pub struct Question {
    /// The figure plays this once the reader has answered.
    pub scene: Scene,
    pub choices: [i64; 3],
    asked: Asked,
}

impl Question {
    /// Returns `None` for an exercise.
    pub fn of(section: &'static Section) -> Option<Self> {
        let (_, state, asked, choices) = QUESTIONS.into_iter().find(|row| row.0 == section.id)?;
        let scene = Scene::parse(section, state);
        Some(Self {
            scene,
            choices,
            asked,
        })
    }

    /// Reads the answer from the figure of [`Self::scene`].
    pub fn answer(&self, figure: &Figure) -> Option<i64> {
        Some(match self.asked {
            Asked::Received(stream) => long_len(figure.received(stream)),
            Asked::StartFile => figure.files.get(figure.answers.start?)?.number,
            Asked::FileOfMessage => {
                let index = usize_of(self.scene.value(Control::Message).into());
                figure
                    .files
                    .iter()
                    .find(|file| file.messages.contains(&index))?
                    .number
            }
            Asked::Verified => {
                let log = figure.frames.last()?.log.iter();
                long_len(log.filter(|look| **look == Look::Verified).count())
            }
            Asked::Kept => long_len(figure.answers.kept),
        })
    }
}

/// One of the three questions of an exercise. Its choices are `0..=last`.
pub struct Prediction {
    pub control: Control,
    pub last: usize,
    pub answer: usize,
    /// The id of the section whose rule decides the answer.
    pub section: &'static str,
}

impl Prediction {
    /// Asks at which file the scan begins, how many messages stay, and how many payments `billing`
    /// misses. The choice after the last file says that nothing is scanned.
    pub fn all(scene: &Scene, figure: &Figure) -> [Self; 3] {
        let is_crash = scene.is_on(Control::Crash);
        let ends_with = |look| {
            figure
                .frames
                .last()
                .is_some_and(|last| last.log.contains(&look))
        };
        let start = match scene.section.essay {
            Essay::RocketMq if is_crash => "checkpoint",
            Essay::RocketMq => "abort",
            Essay::Kafka if is_crash => "recovery-point",
            Essay::Kafka => "marker",
        };
        let result = match scene.section.essay {
            Essay::RocketMq if ends_with(Look::Damaged) => "unscanned",
            Essay::RocketMq if ends_with(Look::Rejected) => "scan",
            Essay::RocketMq => "replay",
            Essay::Kafka if ends_with(Look::Damaged) => "hidden",
            Essay::Kafka if ends_with(Look::Rejected) => "checksum",
            Essay::Kafka => "recovery-point",
        };
        let (files, messages) = (figure.files.len(), &figure.messages);
        let payments = messages
            .iter()
            .filter(|message| message.stream == Stream::Pay)
            .count();
        let missed = payments.saturating_sub(figure.received(Stream::Pay));
        [
            (
                Control::GuessStart,
                files,
                figure.answers.start.unwrap_or(files),
                start,
            ),
            (
                Control::GuessEnd,
                messages.len(),
                figure.answers.kept,
                result,
            ),
            (Control::GuessLost, payments, missed, result),
        ]
        .map(|(control, last, answer, section)| Self {
            control,
            last,
            answer,
            section,
        })
    }

    pub(crate) fn is_right(&self, scene: &Scene) -> bool {
        usize_of(scene.value(self.control).into()).checked_sub(1) == Some(self.answer)
    }
}

/// A reader's results in the exercises of one essay.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Score {
    pub solved: u32,
    pub tried: u32,
}

impl Score {
    const SOLVED_PER_LEVEL: u32 = 2;

    /// Counts an exercise, which is solved if all three predictions are right.
    pub fn after(self, scene: &Scene, figure: &Figure) -> Self {
        let is_solved = Prediction::all(scene, figure)
            .iter()
            .all(|guess| guess.is_right(scene));
        Self {
            solved: self.solved.saturating_add(is_solved.into()),
            tried: self.tried.saturating_add(1),
        }
    }

    /// Returns an exercise of the level that this score has earned.
    pub fn next_exercise(self, essay: Essay, seed: u32) -> Scene {
        let level = (self.solved / Self::SOLVED_PER_LEVEL)
            .saturating_add(1)
            .min(LEVELS);
        Scene::opening(essay.random_exercise())
            .with(Control::Level, level)
            .with(Control::Seed, seed)
    }
}
