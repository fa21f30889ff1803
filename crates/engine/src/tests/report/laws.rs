//! Whatever the user chooses for a recorded store, the page has the command line's numbers, and
//! shares them. `SEED` draws other stores and choices.

use super::author::{Author, NOW_MS};
use crate::Analysis;
use analysed::kafka::{self, KafkaCase};
use analysed::{cases, parallel_map, recovery_options, store_of};
use fastrand::Rng;
use storescope_bytes::store::Store;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::plan::Plan;
use storescope_view::navigation::route::{Route, StoreSource, StoreState, View};
use storescope_view::protocol::{Answer, Question};
use storescope_view::report::Format;
use storescope_view::summary::{Invocation, Summary};

const DAY_MS: i64 = 86_400_000;

fn for_each_seed(count: u64, law: impl Fn(u64) + Sync) {
    let first = std::env::var("SEED").map_or(0, |seed| seed.parse().unwrap());
    // These read their cases on all cores, which a thread of the pool below must not wait for.
    drop((cases(), kafka::cases()));
    parallel_map(&Vec::from_iter(first..first + count), |seed| law(*seed));
}

/// Makes one choice that the analysis takes.
fn choose(rng: &mut Rng, asked: &mut RecoveryOptions) {
    match rng.u8(..5) {
        0 => asked.replicas = rng.choice([None, Some(1), Some(2)]).unwrap(),
        1 => asked.at = Some(NOW_MS + rng.i64(1..30) * DAY_MS),
        2 => asked.at = Some(NOW_MS - rng.i64(1..DAY_MS)),
        3 => asked.has_no_backup = rng.bool(),
        _ => asked.release = None,
    }
}

fn draw(seed: u64) -> (Store, RecoveryOptions) {
    let mut rng = Rng::with_seed(seed);
    let (store, mut asked) = if rng.bool() {
        let case = rng.choice(cases()).unwrap();
        (store_of(case.store()), recovery_options(&case))
    } else {
        let case = rng.choice(kafka::cases()).unwrap();
        (case.store(), case.recovery_options())
    };
    asked.at = Some(NOW_MS);
    (0..rng.u8(..4)).for_each(|_| choose(&mut rng, &mut asked));
    (store, asked)
}

fn summary(analysis: &mut Analysis) -> Summary {
    let outcome = analysis.outcome(&mut drop).unwrap();
    let invocation = Invocation::default();
    let hazards = analysis
        .evidence_for_output(true, &mut drop)
        .unwrap()
        .first_hour;
    analysis.with_diagnosis(&outcome, |it| {
        it.summary(&hazards, Language::English, &invocation)
    })
}

fn on_command_line(store: &Store, asked: &RecoveryOptions) -> Analysis {
    Analysis::from_files(store.clone(), asked, &mut drop).unwrap()
}

#[test]
fn the_page_has_the_numbers_of_the_command_line() {
    for_each_seed(60, |seed| {
        let (store, asked) = draw(seed);
        let expected = on_command_line(&store, &asked);
        let mut page = Author::of(store, asked);
        let (Answer::Plans(plans), _) = page.ask(Question::PlansNow) else {
            panic!("seed {seed}");
        };
        // The page also searches for faster startups, which are never the advice.
        let advised = |plans: &[Plan]| [plans.first().cloned(), Plan::unrepaired(plans).cloned()];
        let printed = expected.plans(&mut drop).ok().map(advised);
        assert!(plans.ok().as_deref().map(advised) == printed, "seed {seed}");
        let losses = expected.losses(&mut drop, &mut drop).unwrap();
        assert_eq!(page.lost(), losses.map(|it| it.lost()), "seed {seed}");
        let (Answer::Positions(offsets), _) = page.ask(Question::Positions) else {
            panic!("seed {seed}");
        };
        let printed = expected.consumer_offsets(&mut drop).ok();
        assert_eq!(offsets.ok().as_deref(), printed, "seed {seed}");
    });
}

#[test]
fn a_capsule_a_link_and_a_report_have_the_authors_headline_and_steps() {
    for_each_seed(40, |seed| {
        let (store, asked) = draw(seed);
        let is_past = asked.at < Some(NOW_MS - 600_000);
        let mut expected = on_command_line(&store, &asked);
        let printed = summary(&mut expected);
        let outcome = expected.outcome(&mut drop).unwrap();
        let mut seen = expected.with_diagnosis(&outcome, |it| {
            it.with_known_first(printed, Language::English)
        });
        if is_past {
            seen = seen.in_the_past(&outcome, expected.plans(&mut drop).ok(), Language::English);
        }
        let titles = |it: &Summary| Vec::from_iter(it.steps.iter().map(|it| it.title.to_string()));
        let mut author = Author::of(store, asked);

        let named = summary(&mut author.share(true));
        assert_eq!(
            named.headline.to_string(),
            seen.headline.to_string(),
            "seed {seed}"
        );
        assert_eq!(titles(&named), titles(&seen), "seed {seed}");
        // These have aliases in place of the names.
        let shape = |it: &Summary| (it.action, it.tone, it.lost, it.steps.len(), it.is_past);
        for mut reader in [author.share(false), author.share_link()] {
            assert_eq!(shape(&summary(&mut reader)), shape(&seen), "seed {seed}");
        }
        let report = author.report(Format::Markdown, Vec::new());
        let words = |text: &str| text.replace(|it: char| !it.is_alphanumeric(), "");
        assert!(
            words(&report).contains(&words(&seen.headline.to_string())),
            "seed {seed}: {}",
            seen.headline
        );
        assert_eq!(
            report.contains("not advice for today"),
            is_past,
            "seed {seed}"
        );
    });
}

#[test]
fn moving_through_the_page_neither_forgets_nor_carries_over_an_answer() {
    for_each_seed(200, |seed| {
        let mut rng = Rng::with_seed(seed);
        let source = |key: &str| StoreSource::Own(key.to_owned());
        let mut route = Route::new(source("store/1"));
        let (mut asked, mut answers) = (route.asked.clone(), route.answers.clone());
        for _ in 0..20 {
            route = match rng.u8(..6) {
                0 => {
                    choose(&mut rng, &mut asked);
                    route.with_options(asked.clone())
                }
                1 => {
                    answers.denied.insert(format!("question.{}", rng.u8(..3)));
                    answers.cluster.gone.insert(rng.u8(..3).to_string());
                    answers.cluster.hosts_stayed_up = rng.bool();
                    Route {
                        answers: answers.clone(),
                        ..route
                    }
                }
                2 => route.in_view(rng.choice(View::ALL).unwrap()),
                3 => route.in_state(
                    rng.choice([StoreState::Started, StoreState::Repaired])
                        .unwrap(),
                ),
                4 => route.in_filtered(View::Losses, "key:\"a&b\"".to_owned()),
                // Back and a reload restore the route from its address.
                _ => Route::parse(&route.fragment()),
            };
            assert_eq!(
                (&route.asked, &route.answers),
                (&asked, &answers),
                "seed {seed}"
            );
            assert_eq!(route.recovery_options_for_store(&source("store/2")), None);
        }
    });
}
