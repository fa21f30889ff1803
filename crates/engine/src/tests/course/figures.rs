//! Runs each figure of the essays over the range of its controls, and compares every number in its
//! captions with the outcome of the store that its link opens.

use super::scenes::{contents, open_link, scene, scenes, values_of};
use crate::operations;
use crate::simulation::simulate_figure;
use analysed::{parallel_map, root};
use fixtures::sampling::sample;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::{Language, sentence};
use storescope_model::result::losses::{Loss, LossFate};
use storescope_view::course::control::{Control, clock};
use storescope_view::course::essay::{Essay, Section, Topic, lesson_order};
use storescope_view::course::figure::{Figure, Look, Phrase, Stream};
use storescope_view::course::question::Question;
use storescope_view::course::scene::Scene;
use storescope_view::navigation::course::CourseRoute;
use storescope_view::navigation::route::{Navigation, Route};

const MESSAGE_BYTES: i64 = 150;
const FILE_BYTES: i64 = 400;
/// The first and the last offset of each Kafka batch.
const BATCHES: [(i64, i64); 6] = [(0, 1), (2, 2), (3, 3), (4, 5), (6, 7), (8, 8)];

/// What the command line would say about a figure's store.
struct Truth<'t> {
    scene: &'t Scene,
    store: Store,
    outcome: Value,
    losses: Vec<Loss>,
    group: Value,
}

impl<'t> Truth<'t> {
    fn new(scene: &'t Scene, figure: &Figure) -> Self {
        let (lab, options) = open_link(scene.section.essay, figure);
        let started = operations::recover(&lab.store, &options, true, &mut drop).unwrap();
        let mut losses = Vec::new();
        let mut add = |loss: Loss| losses.extend(loss.each().filter(Loss::is_lost_user_message));
        operations::losses(&lab.held, &started, &options, &mut add, &mut drop).unwrap();
        let offsets = operations::consumer_offsets(&lab.held, &started, &options);
        Self {
            scene,
            store: lab.store,
            outcome: serde_json::from_str(&started.outcome.to_json()).unwrap(),
            losses,
            group: json!(offsets.ok().and_then(|it| it.groups.into_iter().next())),
        }
    }

    fn is_kafka(&self) -> bool {
        self.scene.section.essay == Essay::Kafka
    }

    fn value(&self, control: Control) -> i64 {
        self.scene.value(control).into()
    }

    fn messages(&self) -> i64 {
        self.scene.section.essay.messages().into()
    }

    fn partition(&self) -> &Value {
        let all = self.outcome["partitions"].as_array().unwrap();
        all.iter().find(|it| it["name"] == "pay-0").unwrap()
    }

    fn steps(&self, rule: &'static str) -> impl Iterator<Item = &Value> {
        let steps = self.outcome["trace"].as_array().unwrap().iter();
        let is_own =
            |step: &&Value| !self.is_kafka() || step["place"].to_string().contains("pay-0");
        steps
            .filter(move |step| step["rule"] == rule)
            .filter(is_own)
    }

    /// Returns the number by which a figure names a log file.
    fn file_number(&self, path: &Value) -> i64 {
        let name = path.as_str().unwrap().rsplit('/').next().unwrap();
        let offset: i64 = name.trim_end_matches(".log").parse().unwrap();
        if self.is_kafka() {
            offset
        } else {
            offset / FILE_BYTES + 1
        }
    }

    fn start_file(&self) -> Option<i64> {
        if !self.is_kafka() {
            return Some(self.file_number(&self.outcome["state"]["recovery"]["startFile"]));
        }
        let mut all = self.outcome["state"]["partitions"]
            .as_array()
            .unwrap()
            .iter();
        all.find(|it| it["dir"] == "pay-0").unwrap()["recoveredSegments"][0].as_i64()
    }

    fn log_end(&self) -> Value {
        match self.is_kafka() {
            true => self.partition()["logEnd"]["after"].clone(),
            false => self.outcome["marks"]["processOffset"]["after"].clone(),
        }
    }

    /// Returns the place of a lost message in the figure's log.
    fn index(&self, loss: &Loss) -> i64 {
        if self.is_kafka() {
            loss.slot.offset()
        } else {
            2 * loss.slot.offset() + i64::from(loss.topic == "ship")
        }
    }

    fn body(&self, index: i64) -> String {
        match index % 2 {
            _ if self.is_kafka() => format!("pay 1{index}0"),
            0 => format!("pay 1{}0", index / 2),
            _ => format!("ship #{}", index / 2 + 1),
        }
    }

    fn sent(&self) -> i64 {
        let sent = self.value(Control::Sent);
        if self.is_kafka() {
            BATCHES[sent as usize - 1].1 + 1
        } else {
            sent
        }
    }

    /// Returns the values that name the message at `index`, or its batch.
    fn batch(&self, index: i64) -> Value {
        match BATCHES
            .into_iter()
            .find(|(_, last)| index <= *last)
            .unwrap()
        {
            _ if !self.is_kafka() => json!({ "first": index + 1, "body": self.body(index) }),
            (first, last) if first == last => json!({ "first": first, "body": self.body(first) }),
            (first, last) => json!({ "first": first, "last": last, "body": self.body(first) }),
        }
    }

    /// Counts the lost messages that are on the disk, and match.
    fn lost(&self, matches: impl Fn(&Loss) -> bool) -> usize {
        let on_disk = |loss: &&Loss| self.index(loss) < self.value(Control::OnDisk);
        self.losses
            .iter()
            .filter(on_disk)
            .filter(|it| matches(it))
            .count()
    }

    /// Counts the messages that follow the rejected ones in their file.
    fn truncated_in_last_file(&self, is_rejected: &dyn Fn(&Loss) -> bool) -> usize {
        let file = |loss: &Loss| loss.place.as_ref().map(|place| place.file.clone());
        let last_file = self.losses.iter().find(|it| is_rejected(it)).and_then(file);
        self.lost(|it| it.fate == LossFate::Cut && !is_rejected(it) && file(it) == last_file)
    }

    fn address(&self, told: &Value) -> Value {
        let index = self.value(Control::Message);
        let mut values = self.batch(index);
        let position = told["position"].as_u64().unwrap() as usize;
        let name = told["name"].as_str().unwrap();
        if self.is_kafka() {
            let segment = contents(&self.store, &StorePath::new("pay-0").join(name));
            let base = i64::from_be_bytes(segment[position..][..8].try_into().unwrap());
            assert_eq!(values["first"], base);
            values["position"] = position.into();
            values["entry"] = index.into();
        } else {
            values["position"] = (index * MESSAGE_BYTES).into();
            values["entry"] = (index / 2).into();
        }
        values["number"] = (index + i64::from(!self.is_kafka())).into();
        values["name"] = name.into();
        values
    }

    /// Returns the values that a sentence must have. Of a step that occurs several times, `told`
    /// only selects the occurrence.
    fn values(&self, key: &str, told: &Value) -> Value {
        let counts = &self.outcome["counts"];
        let first_time = |file: i64| clock((2 * file - 1) * 5);
        let rejected = match self.steps("k.check-torn").count() {
            0 => self.batch(self.value(Control::Message)),
            _ => self.batch(self.value(Control::OnDisk)),
        };
        let is_rejected = |loss: &Loss| self.batch(self.index(loss)) == rejected;
        let stays = |loss: &Loss| loss.fate != LossFate::Cut;
        let is_damaged = |loss: &Loss| {
            let flipped = self
                .scene
                .is_on(Control::Letter)
                .then(|| self.value(Control::Message));
            let torn = Some(self.value(Control::OnDisk)).filter(|it| *it < self.messages());
            let mut damaged = flipped.into_iter().chain(torn);
            damaged.any(|index| self.batch(index) == self.batch(self.index(loss)))
        };
        let is_crash = self.scene.is_on(Control::Crash);
        match key.strip_prefix("essay.").unwrap_or(key) {
            "step.found" | "consumer" => json!({}),
            "crash" if is_crash => json!({}),
            "clean" if !is_crash => json!({}),
            "fails" if self.outcome["end"]["kind"] != "started" => json!({}),
            "start.none" if self.start_file().is_none() || self.log_end() == 0 => json!({}),
            "loss.none" if self.losses.is_empty() => json!({}),
            "address" => self.address(told),
            "running" => {
                let on_disk = self
                    .value(Control::OnDisk)
                    .min(self.value(Control::Flushed));
                with_count(json!({ "sent": self.sent() }), self.sent() - on_disk)
            }
            "lag" => with_count(json!({}), counts["queueEntriesRebuilt"].as_i64().unwrap()),
            "altered" => {
                let body = self.body(
                    self.index(
                        self.losses
                            .iter()
                            .find(|loss| loss.fate == LossFate::Damaged)
                            .unwrap(),
                    ),
                );
                let mut altered = body.clone().into_bytes();
                altered[self.value(Control::Letter) as usize - 1] ^= 8;
                json!({ "body": body, "altered": String::from_utf8(altered).unwrap() })
            }
            "stuck" => {
                let batch = self.batch(self.value(Control::Message));
                let [first, last] = [
                    &batch["first"],
                    batch.get("last").unwrap_or(&batch["first"]),
                ]
                .map(|offset| offset.as_i64().unwrap());
                let offset = first.max(self.scene.committed_offset());
                with_count(
                    json!({ "offset": offset }),
                    self.log_end().as_i64().unwrap() - last - 1,
                )
            }
            "flush.kept" | "flush.lost" => {
                json!({ "sent": self.value(Control::Sent), "n": self.losses.len() })
            }
            "limit" => {
                let time = self
                    .value(Control::LogTime)
                    .min(self.value(Control::QueueTime));
                json!({ "flushed": clock(time), "limit": clock(time - 3) })
            }
            "step.too-new" => {
                let steps = self.steps("start.newer-than-checkpoint");
                let mut files = steps.map(|step| self.file_number(&step["place"]["file"]));
                let file = files.find(|file| told["file"] == *file).unwrap();
                json!({ "file": file, "time": first_time(file) })
            }
            start if start.starts_with("start") => match self.start_file().unwrap() {
                file if self.is_kafka() => {
                    let point = &self.partition()["recoveryPoint"]["before"];
                    json!({ "file": file, "time": clock(0), "point": point })
                }
                file => json!({ "file": file, "time": first_time(file), "point": 0 }),
            },
            "step.valid" | "step.replayed" => {
                self.batch(told["first"].as_i64().unwrap() - i64::from(!self.is_kafka()))
            }
            "invalid" | "torn" => rejected.clone(),
            "end" | "end.valid" | "end.unread" => json!({ "offset": self.log_end() }),
            "step.truncated" => json!({ "n": self.truncated_in_last_file(&is_rejected) }),
            "step.deleted" => {
                let files = self.outcome["files"].as_array().unwrap().iter();
                let logs = files
                    .filter(|it| ["commitLog", "segment"].contains(&it["role"].as_str().unwrap()));
                let deleted = logs.filter(|it| it["fate"] == "deleted");
                let mut numbers = deleted.map(|file| self.file_number(&file["path"]));
                json!({ "file": numbers.find(|number| told["file"] == *number) })
            }
            "loss.total" => json!({ "n": self.losses.len() }),
            "loss.absent" => json!({ "n": self.losses.len() - self.lost(|_| true) }),
            "loss.damaged" => json!({ "n": self.lost(|it| stays(it) && is_damaged(it)) }),
            "loss.unreachable" => json!({ "n": self.lost(|it| stays(it) && !is_damaged(it)) }),
            "loss.truncated" => {
                json!({ "n": self.lost(|it| it.fate == LossFate::Cut && !is_rejected(it)) })
            }
            "queue.truncated" => json!({ "n": counts["queueEntriesCut"] }),
            "queue.rebuilt" => json!({ "n": counts["queueEntriesRebuilt"] }),
            "step.index-deleted" => json!({ "n": self.value(Control::Sent) }),
            "step.index-rebuilt" => json!({ "n": counts["indexEntriesRebuilt"] }),
            "index.rebuilt" | "index.incomplete" => {
                let n = counts["indexEntriesRebuilt"].as_i64().unwrap();
                json!({ "n": n, "missing": counts["indexEntriesLost"] })
            }
            "watermark.below" | "watermark.lowered" => self.partition()["highWatermark"].clone(),
            consumer if consumer.starts_with("consumer.") => json!({
                "offset": self.group["next"]["offset"],
                "committed": self.group["consumerOffset"],
                "n": self.group["next"]["again"]["messages"].as_i64().or(self.group["next"]["skipped"]["messages"].as_i64()).unwrap_or(0),
            }),
            next if next.starts_with("next.") => self.group["next"]["why"]["facts"].clone(),
            other => json!({ "unexpected": other }),
        }
    }

    /// Counts the messages that the scan has accepted.
    fn verified(&self) -> u64 {
        let steps = self
            .steps("scan.accepted")
            .chain(self.steps("k.batches-good"));
        let changes = steps.flat_map(|step| step["changes"].as_array().unwrap());
        changes
            .filter_map(|change| change["messages"].as_u64())
            .sum()
    }
}

/// Adds the count of an optional part of a sentence.
fn with_count(mut values: Value, n: i64) -> Value {
    if n > 0 {
        values["n"] = n.into();
    }
    values
}

/// Returns what is wrong with a figure.
fn faults(scene: &Scene) -> Vec<String> {
    let figure = simulate_figure(scene).unwrap();
    let truth = Truth::new(scene, &figure);
    let mut faults = Vec::new();
    let mut compare = |what: &str, told: Value, expected: Value| {
        if told != expected {
            faults.push(format!(
                "{} {}: {what}: {told}, not {expected}",
                scene.section.id,
                scene.state()
            ));
        }
    };
    for phrase @ Phrase { key, facts } in figure.frames.iter().flat_map(|frame| &frame.caption) {
        let told = values_of(phrase);
        compare(key, told.clone(), truth.values(key, &told));
        for language in Language::ALL {
            let text = scene
                .section
                .essay
                .sentence(key, facts, language)
                .to_string();
            compare(
                &text,
                json!(text == *key || text.contains('}')),
                json!(false),
            );
        }
    }
    if scene.is_running() {
        return faults;
    }
    let last = figure.frames.last().unwrap();
    // A RocketMQ consumer without an offset receives all but the lost messages, and altered ones.
    for stream in Stream::ALL {
        if !truth.is_kafka() && (stream == Stream::Ship || truth.group.is_null()) {
            let missed = |index| {
                truth.losses.iter().any(|loss| {
                    truth.index(loss) == index
                        && (loss.fate != LossFate::Damaged || index >= truth.value(Control::OnDisk))
                })
            };
            let own =
                (0..truth.sent()).filter(|index| truth.body(*index).starts_with(stream.topic()));
            compare(
                stream.topic(),
                json!(figure.received(stream)),
                json!(own.filter(|index| !missed(*index)).count()),
            );
        }
    }
    let count = |looks: &[Look], look| looks.iter().filter(|it| **it == look).count();
    let scanned = figure
        .frames
        .iter()
        .map(|it| count(&it.log, Look::Verified))
        .max();
    if truth.outcome["end"]["kind"] == "started" {
        let start = figure.answers.start.map(|file| figure.files[file].number);
        let has_log = [Control::OnDisk, Control::Flushed, Control::Sent]
            .iter()
            .all(|it| scene.is_on(*it));
        compare(
            "start",
            json!(start.filter(|_| has_log)),
            json!(truth.start_file().filter(|_| has_log)),
        );
        compare(
            "end",
            json!(last.end.map(|(_, offset)| offset)),
            truth.log_end(),
        );
        compare(
            "lost",
            json!(figure.answers.lost),
            json!(truth.losses.len()),
        );
    }
    if scene.section.topics.contains(&Topic::Scan) {
        compare("verified", json!(scanned), json!(truth.verified()));
    }
    faults
}

#[test]
fn every_number_of_every_figure_is_that_of_the_outcome() {
    // `incidents.rs` checks the figures that are not about one startup.
    let sections =
        Section::all().filter(|it| !["retention", "broadcast", "replicas"].contains(&it.id));
    let all = Vec::from_iter(sections.flat_map(|it| sample(scenes(it), 3)));
    let faults = parallel_map(&all, faults).concat();
    let first = &faults[..faults.len().min(40)];
    assert!(faults.is_empty(), "{} faults: {first:#?}", faults.len());
}

/// Returns the last caption of a figure, and what its consumers receive.
fn ending(scene: &Scene) -> String {
    let last = simulate_figure(scene).unwrap().frames.pop().unwrap();
    let mut text = format!("{} {}:", scene.section.id, scene.state());
    for Phrase { key, facts } in &last.caption {
        text += &format!(
            " {}",
            scene.section.essay.sentence(key, facts, Language::English)
        );
    }
    for delivery in last.deliveries {
        text += &format!(" [{}; {:?}]", delivery.bodies.join(", "), delivery.end);
    }
    text.replace('\u{a0}', " ") + "\n"
}

/// These are the experiments that the texts propose, and the results that they promise.
#[test]
fn the_figures_show_what_the_essays_say() {
    let mut shown = String::new();
    for question in Section::all().filter_map(Question::of) {
        let answer = question
            .answer(&simulate_figure(&question.scene).unwrap())
            .unwrap();
        assert!(
            question.choices.contains(&answer),
            "{}",
            ending(&question.scene)
        );
        shown += &format!("Answer {answer}. {}", ending(&question.scene));
    }
    for (section, state) in [
        ("flush", "flushed:4,synchronous:1,unplugged:1"),
        ("abort", "crash:0,version:1"),
        ("checkpoint", "log-time:18"),
        ("checkpoint", "log-time:7"),
        ("checkpoint", "index-time:45"),
        ("dispatch", "sent:7,stalled:1,unplugged:0"),
        ("unscanned", ""),
        ("unscanned", "log-time:10"),
        ("broadcast", "replaced:1,from-first:1"),
        ("replicas", "leader:3,equalized:1"),
        ("replay", "on-disk:3,queued:6"),
        ("resume", "committed:8,version:1"),
        ("rocketmq-all", "message:2,queued:8"),
        ("rocketmq-all", "message:2,queued:8,queue-time:32"),
        ("recovery-point", "recovery-point:9,watermark:2"),
        ("checksum", "letter:0,on-disk:7"),
        ("hidden", "crash:1"),
        ("hidden", "crash:1,recovery-point:6"),
        ("kafka-resume", "committed:9"),
        ("kafka-all", "message:0"),
        ("kafka-all", "message:0,recovery-point:0"),
    ] {
        shown += &ending(&scene(section, state));
    }
    insta::assert_snapshot!(shown);
}

#[test]
fn every_figure_begins_healthy_and_serves_its_consumer() {
    for section in Essay::ALL.into_iter().flat_map(Essay::sections) {
        let figure = simulate_figure(&CourseRoute::default().scene(section)).unwrap();
        let [frame] = figure.frames.as_slice() else {
            panic!("{} has steps", section.id);
        };
        let mut looks = frame.log.iter().chain(frame.replicas.iter().flatten());
        assert!(
            looks.all(|look| matches!(*look, Look::Stored | Look::CACHED)),
            "{}",
            section.id
        );
        assert!(figure.received(Stream::Pay) > 0, "{}", section.id);
    }
}

#[test]
fn an_emptied_file_is_not_drawn_as_verified() {
    let figure = simulate_figure(&scene("rocketmq-all", "message:6")).unwrap();
    assert_eq!(
        figure.frames.last().unwrap().files[2..],
        [Look::Verified, Look::Truncated]
    );
}

#[test]
fn a_clean_shutdown_moves_the_recovery_point_to_the_end() {
    let scene = scene("hidden", "recovery-point:1");
    let truth = Truth::new(&scene, &simulate_figure(&scene).unwrap());
    assert_eq!(truth.partition()["recoveryPoint"]["before"], 9);
}

/// The ends are those that release 1200638b showed for these links.
#[test]
fn a_released_link_shows_the_same_failure() {
    for (id, state, end) in [
        ("scan", "message:2", 300),
        ("replay", "on-disk:3,queued:6", 450),
        ("checksum", "letter:0,on-disk:7", 6),
        ("hidden", "crash:1", 3),
        ("rocketmq-exercise", "checked:1", 950),
        ("kafka-exercise", "checked:1", 6),
    ] {
        let route = Route::parse(&format!("course&figure.{id}={state}"))
            .course
            .unwrap();
        let figure = simulate_figure(&route.scene(Section::find(id).unwrap())).unwrap();
        assert_eq!(figure.frames.last().unwrap().end.unwrap().1, end, "{id}");
    }
}

#[test]
fn every_lesson_belongs_to_one_section() {
    let files = std::fs::read_dir(root().join("lessons")).unwrap();
    let files = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut listed = Vec::from_iter(lesson_order().map(|id| format!("{id}.toml")));
    listed.sort();
    assert_eq!(listed, Vec::from_iter(BTreeSet::from_iter(files)));
}

#[test]
fn every_section_has_its_texts() {
    for section in Essay::ALL.into_iter().flat_map(Essay::sections) {
        for part in ["title", "text", "try", "ask"] {
            let text = Language::English.find(&format!("essay.{}.{part}", section.id));
            assert!(
                text.is_some_and(|it| sentence::slots(it).is_empty()),
                "{}",
                section.id
            );
        }
    }
}

#[test]
fn a_link_holds_the_state_of_every_figure() {
    let scene = |id, state| Navigation::Figure(Scene::parse(Section::find(id).unwrap(), state));
    let route = Route::parse("course").navigate(scene("scan", "message:2,step:4"));
    let route = route.navigate(scene("abort", "crash:0"));
    let link = "course=rocketmq&figure=abort&figure.abort=crash:0&figure.scan=message:2,step:4";
    assert_eq!(route.fragment(), link);
    assert_eq!(Route::parse(link), route);

    let preset = Route::parse(&route.navigate(scene("scan", "")).fragment());
    assert!(
        !preset
            .course
            .unwrap()
            .scene(Section::find("scan").unwrap())
            .is_running()
    );

    let exercise = Scene::parse(Essay::Kafka.random_exercise(), "seed:7");
    let link = "course=exercises&figure=kafka-exercise&figure.kafka-exercise=seed:7";
    assert_eq!(
        Route::to_course(CourseRoute::at(&exercise)).fragment(),
        link
    );
    let unknown = Route::parse("course=kafka&figure=none&figure.none=1&projector=1");
    assert_eq!(unknown.fragment(), "course=kafka&projector=1");
}
