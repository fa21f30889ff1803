//! Replays the steps of a recovery on the messages of a figure, one message at a time.

use super::caption;
use super::staging::{Record, Stage, second_of};
use std::collections::BTreeSet;
use std::ops::Range;
use storescope_bytes::decode::num::{long_len, long_of};
use storescope_bytes::store::StorePath;
use storescope_language::keys;
use storescope_model::contents::consumer_offsets::GroupProgress;
use storescope_model::facts;
use storescope_model::ids::RuleRole;
use storescope_model::replay::map::{Lane, LaneKind, StoreStateAtStep};
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::replay::trace::LaneMove;
use storescope_model::{Change, Fact, Outcome, Step};
use storescope_view::course::control::clock;
use storescope_view::course::essay::{Row, Topic};
use storescope_view::course::figure::{Frame, Look, Message, Phrase, Stream};
use storescope_view::course::scene::Scene;
use storescope_view::layout::log_bars::process_offset;

/// Returns the frames that the figure's topics ask for, and the state after the last step.
pub(super) fn replay(scene: &Scene, stage: &Stage, outcome: &Outcome) -> (Vec<Frame>, Frame) {
    let mut player = Player {
        scene,
        stage,
        outcome,
        last: outcome.map.at(&outcome.trace, u32::MAX),
        now: as_found(stage, outcome),
        replayed: Vec::new(),
        frames: Vec::new(),
    };
    player.push(Phrase::new(keys::ESSAY_STEP_FOUND, facts! {}));
    for step in &outcome.trace.steps {
        player.play(step);
    }
    player.finish();
    (player.frames, player.now)
}

/// Returns the number of the entry that a queue or the index has for the message at `index`.
fn entry_in(lane: &Lane, index: usize, message: &Message) -> Option<i64> {
    match lane.kind {
        LaneKind::Index => Some(long_len(index)),
        _ => lane
            .name
            .starts_with(message.stream.topic())
            .then_some(message.entry),
    }
}

/// Shows what the disk holds before the startup.
pub(super) fn as_found(stage: &Stage, outcome: &Outcome) -> Frame {
    let state = outcome.map.as_found(&outcome.trace);
    let entries = |kind| {
        let look = |(index, message)| {
            let mut lanes = state.lanes.iter().filter(|lane| lane.lane.kind == kind);
            stored_if(lanes.any(|lane| {
                entry_in(&lane.lane, index, message).is_some_and(|entry| entry < lane.end.entries)
            }))
        };
        stage.messages().enumerate().map(look).collect()
    };
    let look = |record: &Record| match record.message.altered.is_some() {
        true => Look::Damaged,
        false => stored_if(record.is_on_disk),
    };
    let has_file = |record: &Record| stage.store.get(&record.place.file).is_some();
    let firsts = (stage.files.iter()).map(|file| stage.records.get(file.messages.start));
    Frame {
        files: firsts
            .map(|it| stored_if(it.is_some_and(has_file)))
            .collect(),
        log: stage.records.iter().map(look).collect(),
        queue: entries(LaneKind::Queue),
        index: entries(LaneKind::Index),
        ..Frame::default()
    }
}

fn stored_if(is_stored: bool) -> Look {
    if is_stored {
        Look::Stored
    } else {
        Look::Absent
    }
}

/// Changes those of `looks` in `range` that are one of `from`, and returns their number.
fn change(looks: &mut [Look], range: Range<usize>, from: &[Look], to: Look) -> usize {
    let looks = looks.iter_mut().take(range.end).skip(range.start);
    let matching = looks.filter(|look| from.contains(look));
    matching.fold(0, |count, look| {
        *look = to;
        count.saturating_add(1)
    })
}

const ALL: Range<usize> = 0..usize::MAX;
const UNREAD: &[Look] = &[Look::Stored, Look::Damaged];
const PRESENT: &[Look] = &[Look::Stored, Look::Damaged, Look::Trusted, Look::Verified];

fn only(index: usize) -> Range<usize> {
    index..index.saturating_add(1)
}

struct Player<'p> {
    scene: &'p Scene,
    stage: &'p Stage,
    outcome: &'p Outcome,
    /// The state after the last step, which also has the files and lanes that recovery creates.
    last: StoreStateAtStep,
    now: Frame,
    /// The entries that the scan rebuilds. Each is shown once its message is verified.
    replayed: Vec<Change>,
    frames: Vec<Frame>,
}

impl Player<'_> {
    fn push(&mut self, phrase: Phrase) {
        self.frames.push(Frame {
            caption: vec![phrase],
            ..self.now.clone()
        });
    }

    /// Adds a frame if the figure tells about `topic`.
    fn tell(&mut self, topic: Topic, phrase: Phrase) {
        if self.scene.section.topics.contains(&topic) {
            self.push(phrase);
        }
    }

    fn file_index(&self, path: &StorePath) -> Option<usize> {
        let first_of = |start: usize| self.stage.records.get(start);
        let mut files = self.stage.files.iter();
        files.position(|it| first_of(it.messages.start).is_some_and(|it| it.place.file == *path))
    }

    fn play(&mut self, step: &Step) {
        if let Some(phrase) = caption::shutdown(RuleRole::of(&step.rule)) {
            self.tell(Topic::Shutdown, phrase);
        }
        let file = (step.place.as_ref()).and_then(|place| self.file_index(&place.file));
        let verified = step.changes.iter().find_map(|change| match *change {
            Change::Verified { from, to, .. } => Some(from..to),
            _ => None,
        });
        let is_scanning = step.phase == Phase::Scan && self.now.end.is_none();
        let is_replay = |change: &&Change| {
            is_scanning
                && matches!(
                    change,
                    Change::Lane {
                        how: LaneMove::Rebuilt,
                        ..
                    }
                )
        };
        let (replayed, changes): (Vec<_>, Vec<_>) = step.changes.iter().partition(is_replay);
        self.replayed.extend(replayed.into_iter().cloned());
        match (file, verified) {
            (Some(file), _) if step.phase == Phase::StartFile => self.search(step, file),
            (Some(file), Some(range)) => self.verify(file, range),
            (Some(file), None) if step.kind == StepKind::Reject => self.reject(step, file),
            _ => {}
        }
        for change in changes {
            match *change {
                Change::Wrote { file, to, .. } => self.truncate(file, Some(to)),
                Change::Deleted { file } => self.truncate(file, None),
                Change::Lane { .. } => self.tell_about_entries(change),
                _ => {}
            }
        }
    }

    /// Shows one comparison of the backward search. The last one is shown as the scan's beginning.
    fn search(&mut self, step: &Step, file: usize) {
        let number = |name| step.facts.get(name).and_then(Fact::as_number);
        let (Some(time), Some(limit)) = (number("storeTimestamp"), number("limit")) else {
            return;
        };
        if self.now.limit.replace(second_of(limit)).is_none()
            && let Some(phrase) = caption::limit(self.outcome)
        {
            self.tell(Topic::Search, phrase);
        }
        let next = self.outcome.trace.step(step.number.saturating_add(1));
        if next.is_some_and(|next| next.phase == Phase::StartFile) {
            self.now.too_new.push(file);
            let number = self.stage.files.get(file).map_or(0, |file| file.number);
            let facts = facts! { file = number, time = clock(second_of(time)) };
            self.tell(Topic::Search, Phrase::new(keys::ESSAY_STEP_TOO_NEW, facts));
        }
    }

    fn begin_scan(&mut self, file: usize) {
        if self.now.start.is_none() {
            self.now.start = Some(file);
            let first = self.stage.files.get(file).map_or(0, |it| it.messages.start);
            change(&mut self.now.files, 0..file, &[Look::Stored], Look::Trusted);
            change(&mut self.now.log, 0..first, &[Look::Stored], Look::Trusted);
            for topic in [Topic::Start, Topic::Search] {
                let phrase = caption::start(topic, self.stage, self.outcome, &self.now);
                self.tell(topic, phrase);
            }
        }
        change(&mut self.now.files, only(file), UNREAD, Look::Verified);
    }

    /// Yields the first message of each batch in a file.
    fn batches(&self, file: usize) -> impl Iterator<Item = &'_ Record> + use<'_> {
        let messages = self
            .stage
            .files
            .get(file)
            .map_or(0..0, |it| it.messages.clone());
        let records = messages.filter_map(|index| Some((index, self.stage.records.get(index)?)));
        records.filter_map(|(index, it)| (it.message.batch.start == index).then_some(it))
    }

    /// Shows each batch in `range`, which is on the axis of the store's map.
    fn verify(&mut self, file: usize, range: Range<i64>) {
        self.begin_scan(file);
        let on_axis = |record: &Record| {
            let mut files = self.outcome.map.files.iter();
            let file = files.find(|file| file.path == record.place.file)?;
            Some(file.start.saturating_add(long_of(record.batch_bytes.start)))
        };
        let is_verified = |record: &&Record| on_axis(record).is_some_and(|at| range.contains(&at));
        let batches = self.batches(file).filter(is_verified);
        for batch in Vec::from_iter(batches.map(|first| first.message.batch.clone())) {
            change(&mut self.now.log, batch.clone(), UNREAD, Look::Verified);
            let queue_before = self.now.queue.clone();
            for lane_change in self.replayed.clone() {
                self.move_entries(&lane_change, batch.clone());
            }
            let is_replayed =
                queue_before != self.now.queue && self.scene.section.rows.contains(&Row::Queue);
            let key = match is_replayed {
                true => keys::ESSAY_STEP_REPLAYED,
                false => keys::ESSAY_STEP_VALID,
            };
            self.tell(Topic::Scan, caption::about_batch(key, self.stage, &batch));
        }
    }

    fn reject(&mut self, step: &Step, file: usize) {
        self.begin_scan(file);
        let position = step.place.as_ref().map_or(0, |place| place.offset);
        let found = self
            .batches(file)
            .find(|it| it.batch_bytes.contains(&position));
        let batch = found.map_or(0..0, |first| first.message.batch.clone());
        change(&mut self.now.log, batch, UNREAD, Look::Rejected);
        if let Some(phrase) = caption::rejection(self.stage, &self.now) {
            self.tell(Topic::Scan, phrase);
        }
    }

    /// Shows that a file of the store's map ends at `length`, or is deleted.
    fn truncate(&mut self, map_file: usize, length: Option<u64>) {
        let path = self.outcome.map.files.get(map_file).map(|file| &file.path);
        let Some(file) = path.and_then(|path| self.file_index(path)) else {
            return;
        };
        let is_removed = |record: &&Record| record.batch_bytes.start >= length.unwrap_or(0);
        let batches = self.batches(file).filter(is_removed);
        let batches = Vec::from_iter(batches.map(|first| first.message.batch.clone()));
        let count = batches.into_iter().fold(0usize, |count, batch| {
            count.saturating_add(change(&mut self.now.log, batch, PRESENT, Look::Truncated))
        });
        self.mark_end();
        let number = self.stage.files.get(file).map_or(0, |file| file.number);
        let phrase = match length {
            Some(_) if count == 0 => return,
            Some(_) => Phrase::new(keys::ESSAY_STEP_TRUNCATED, facts! { n = count }),
            None => {
                change(&mut self.now.files, only(file), PRESENT, Look::Truncated);
                Phrase::new(keys::ESSAY_STEP_DELETED, facts! { file = number })
            }
        };
        self.tell(Topic::Scan, phrase);
    }

    fn mark_end(&mut self) {
        let own = caption::partition(self.outcome);
        let end = own.map_or_else(|| process_offset(&self.last), |it| it.log_end.after);
        let records = self.stage.records.iter();
        self.now.end = end.map(|end| (records.filter(|it| it.message.offset < end).count(), end));
        if let Some((kept, _)) = self.now.end {
            let emptied = self
                .stage
                .files
                .partition_point(|file| file.messages.start < kept);
            change(
                &mut self.now.files,
                emptied..usize::MAX,
                &[Look::Verified],
                Look::Truncated,
            );
        }
    }

    /// Shows the change of a queue or the index. Changes of one kind share the frame of the last.
    fn tell_about_entries(&mut self, lane_change: &Change) {
        let Some((topic, look, count)) = self.move_entries(lane_change, ALL) else {
            return;
        };
        let key = match (topic, look) {
            (Topic::Queue, Look::Rebuilt) => keys::ESSAY_QUEUE_REBUILT,
            (Topic::Queue, _) => keys::ESSAY_QUEUE_TRUNCATED,
            (_, Look::Rebuilt) => keys::ESSAY_STEP_INDEX_REBUILT,
            _ => keys::ESSAY_STEP_INDEX_DELETED,
        };
        self.frames
            .retain(|frame| frame.caption.iter().all(|it| it.key != key));
        self.tell(topic, Phrase::new(key, facts! { n = count }));
    }

    /// Applies the change of a queue or the index to the entries of the messages in `within`. If
    /// one of them changes, it returns their new look, and how many entries now have it.
    fn move_entries(
        &mut self,
        lane_change: &Change,
        within: Range<usize>,
    ) -> Option<(Topic, Look, usize)> {
        let Change::Lane {
            lane,
            from,
            to,
            how,
        } = *lane_change
        else {
            return None;
        };
        let lane = &self.last.lanes.get(lane)?.lane;
        let (looks, topic) = match lane.kind {
            LaneKind::Queue if !self.outcome.broker.has_partitions() => {
                (&mut self.now.queue, Topic::Queue)
            }
            LaneKind::Index => (&mut self.now.index, Topic::Index),
            _ => return None,
        };
        let (old, look): (&[_], _) = match how {
            LaneMove::Read => return None,
            LaneMove::Cut | LaneMove::Destroyed => (&[Look::Stored], Look::Truncated),
            LaneMove::Rebuilt => (&[Look::Absent, Look::Truncated], Look::Rebuilt),
        };
        // A queue ends at the end of its last message, and the index at its beginning.
        let rebuilt = from.log_offset..to.log_offset.saturating_add((topic == Topic::Index).into());
        let mut has_changed = false;
        for (index, message) in self.stage.messages().enumerate() {
            let is_moved = entry_in(lane, index, message).is_some_and(|entry| match how {
                LaneMove::Rebuilt => within.contains(&index) && rebuilt.contains(&message.offset),
                _ => (to.entries..from.entries).contains(&entry),
            });
            has_changed |= is_moved && change(looks, only(index), old, look) > 0;
        }
        has_changed.then(|| (topic, look, caption::count(looks, look)))
    }

    fn finish(&mut self) {
        if self.outcome.end.gets_ready() {
            self.mark_end();
            change(&mut self.now.files, ALL, &[Look::Stored], Look::Trusted);
            change(&mut self.now.log, ALL, &[Look::Stored], Look::Trusted);
        }
    }
}

/// Adds what only the analysis after the startup knows: the lost messages that stay in the log, and
/// where the consumer resumes.
pub(super) fn mark_result(
    last: &mut Frame,
    stage: &Stage,
    lost: &BTreeSet<usize>,
    group: Option<&GroupProgress>,
) {
    for &index in lost {
        let batch = stage
            .records
            .get(index)
            .map_or(0..0, |it| it.message.batch.clone());
        let mut batch = batch.filter_map(|index| stage.records.get(index));
        let look = match batch.any(|record| record.message.altered.is_some() || !record.is_on_disk)
        {
            true => Look::Damaged,
            false => Look::Unreachable,
        };
        change(&mut last.log, only(index), PRESENT, look);
    }
    last.resumes = group.and_then(|group| group.next.offset).and_then(|_| {
        let Some(first) = last.delivery(Stream::Pay)?.bodies.first() else {
            return last.end.map(|(kept, _)| kept);
        };
        stage
            .messages()
            .position(|message| message.stored_body() == first)
    });
}

/// Makes scanned and trusted messages look alike, if the figure does not tell about the scan.
pub(super) fn hide_unexplained_scan(scene: &Scene, frames: &mut [Frame]) {
    let is_about_scan = |topic: &Topic| matches!(topic, Topic::Start | Topic::Search | Topic::Scan);
    if !scene.section.topics.iter().any(is_about_scan) {
        for looks in frames
            .iter_mut()
            .flat_map(|it| [&mut it.files, &mut it.log])
        {
            change(looks, ALL, &[Look::Verified, Look::Trusted], Look::Stored);
        }
    }
}
