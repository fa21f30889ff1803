//! Solves the exercises with the rules of the essays, and with a naive rule.

use super::scenes::scene;
use crate::simulation::simulate_figure;
use analysed::parallel_map;
use storescope_view::course::control::{Control, LEVELS};
use storescope_view::course::essay::{Essay, Section};
use storescope_view::course::figure::{Figure, Look};
use storescope_view::course::question::{Prediction, Score};
use storescope_view::course::scene::Scene;

const SEEDS: u32 = 200;

/// Answers the three questions with nothing but what the essays state.
fn by_the_essays(scene: &Scene, figure: &Figure) -> [usize; 3] {
    let value = |control| scene.value(control) as usize;
    let on_disk = value(Control::OnDisk);
    let files = figure
        .files
        .iter()
        .filter(|file| file.messages.start < on_disk);
    let last_file = |is_early: &dyn Fn(i64, i64) -> bool| {
        let early = files
            .clone()
            .filter(|file| is_early(file.number, file.first_time));
        Some(early.count().saturating_sub(1))
    };
    let limit = value(Control::LogTime).min(value(Control::QueueTime)) as i64 - 3;
    let start = match (scene.section.essay, scene.is_on(Control::Crash)) {
        (Essay::RocketMq, true) => last_file(&|_, time| time <= limit),
        (Essay::RocketMq, false) => Some(if scene.is_on(Control::Version) { 3 } else { 1 }),
        (Essay::Kafka, true) => last_file(&|base, _| base <= value(Control::RecoveryPoint) as i64),
        (Essay::Kafka, false) => None,
    };
    let batch = |index: usize| figure.messages.get(index).map(|it| it.batch.clone());
    let complete = batch(on_disk).map_or(on_disk, |torn| torn.start);
    let damaged = batch(value(Control::Message)).filter(|_| scene.is_on(Control::Letter));
    let first_scanned = start.map_or(usize::MAX, |file| figure.files[file].messages.start);

    let first_bad = damaged.map_or(complete, |batch| batch.start.min(complete));
    let kept = if first_bad >= first_scanned {
        first_bad
    } else {
        complete
    };
    let missed = match scene.section.essay {
        // Every other message is a payment, and an altered one is delivered.
        Essay::RocketMq => 4 - kept.div_ceil(2),
        Essay::Kafka => 9 - first_bad,
    };
    [start.unwrap_or(figure.files.len()), kept, missed]
}

/// The naive rule is: begin with the first file, and truncate at the first mark. It is granted the
/// third answer.
#[test]
fn the_essays_solve_every_exercise_and_the_naive_rule_at_most_a_fifth() {
    for essay in Essay::ALL {
        let opening = Scene::opening(essay.random_exercise());
        let draw = |seed| {
            opening
                .with(Control::Level, 1 + seed % LEVELS)
                .with(Control::Seed, seed)
        };
        let scenes: Vec<_> = (0..SEEDS).map(draw).collect();
        let is_naive = parallel_map(&scenes, |scene| {
            let figure = simulate_figure(scene).unwrap();
            let answers = Prediction::all(scene, &figure).map(|prediction| {
                assert_eq!(Section::find(prediction.section).unwrap().essay, essay);
                prediction.answer
            });
            assert_eq!(
                answers,
                by_the_essays(scene, &figure),
                "{essay:?} {}",
                scene.state()
            );
            let unmarked = figure.frames[0]
                .log
                .iter()
                .take_while(|look| **look == Look::Stored);
            answers[..2] == [0, unmarked.count()]
        });
        let solved: u32 = is_naive.into_iter().map(u32::from).sum();
        println!("{essay:?}: the naive rule solves {solved} of {SEEDS}");
        assert!(solved <= SEEDS / 5);
    }
}

#[test]
fn only_solved_exercises_raise_the_level() {
    let wrong = scene("kafka-exercise", "level:1");
    let figure = simulate_figure(&wrong).unwrap();
    let right = Prediction::all(&wrong, &figure)
        .iter()
        .fold(wrong.clone(), |scene, guess| {
            scene.with(guess.control, guess.answer as u32 + 1)
        });
    let mut score = Score::default();
    let levels = [&right, &wrong, &right, &right, &right, &right, &right].map(|scene| {
        score = score.after(scene, &figure);
        score.next_exercise(Essay::Kafka, 1).value(Control::Level)
    });
    assert_eq!(levels, [1, 1, 2, 2, 3, 3, 3]);
    assert_eq!((score.solved, score.tried), (6, 7));
}
