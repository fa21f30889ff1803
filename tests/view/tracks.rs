//! The labels, tooltips and totals of the diagrams agree with `losses` and `export`. `invariants`
//! applies the rule to the stores in `incidents/`, and `missing_values` to those in `all_clear/`.

use crate::advice::invariants::analyse;
use crate::support::scratch::Scratch;
use crate::support::views::draw_result;
use crate::view::missing_values::missing_value;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::Analysis;
use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::contents::log_records::{LogSlice, LogWindow};
use storescope_model::contents::loss_map::LossClass;
use storescope_model::contents::loss_table::LossTable;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::result::losses::{Loss, LossFate, Slot};
use storescope_view::browse::message_filter;
use storescope_view::common::broker_terms::is_internal_topic;
use storescope_view::diagram::data::DiagramData;
use storescope_view::diagram::svg::Element;
use storescope_view::diagram::tracks::{self, TrackOptions, Tracks, axis, readout};
use storescope_view::diagram::{Diagram, DiagramInput};
use storescope_view::layout::story::chapters;
use storescope_view::layout::timeline::TimelineLayout;

const WIDTH: f64 = 890.0;

macro_rules! ensure {
    ($holds:expr, $($problem:tt)+) => {
        if !$holds {
            return Err(format!($($problem)+));
        }
    };
}
pub(crate) use ensure;

/// What the page and its worker know about a store.
pub struct Page<'a> {
    pub analysis: &'a Analysis,
    pub outcome: Outcome,
    pub last: StoreStateAtStep,
    layout: TimelineLayout,
    data: DiagramData,
    table: LossTable,
    lost: Vec<Loss>,
}

impl<'a> Page<'a> {
    pub fn open(analysis: &'a Analysis) -> Self {
        let outcome = analysis.outcome(&mut drop).unwrap();
        let (mut lost, mut table) = (Vec::new(), LossTable::default());
        analysis
            .losses(&mut |loss| lost.push(loss), &mut drop)
            .unwrap();
        lost.iter()
            .for_each(|loss| table.add(loss, &outcome.map.clock));
        lost.retain(|loss| loss.fate.is_loss());
        table.map.damage = analysis.damaged_ranges(&table.map).unwrap();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let layout = TimelineLayout::new(&outcome, &last);
        let data = DiagramData::new(&outcome, &layout, &last, table.map.clone());
        Self {
            analysis,
            outcome,
            last,
            layout,
            data,
            table,
            lost,
        }
    }

    pub fn input(&self, language: Language) -> DiagramInput<'_> {
        DiagramInput {
            outcome: &self.outcome,
            ground: &self.layout,
            last: &self.last,
            data: &self.data,
            language,
        }
    }

    /// Draws the tracks, reads what they ask for, and draws them again.
    pub fn draw(
        &self,
        input: &DiagramInput<'_>,
        log: &str,
        window: Option<(i64, i64)>,
    ) -> (Tracks, LogWindow) {
        let mut options = TrackOptions {
            log,
            window,
            is_final: true,
            height: Some(520.0),
            ..TrackOptions::compact(input, &self.last, WIDTH)
        };
        let request = tracks::draw(input, &options).request;
        let records = self.analysis.log_window(&self.table, request).unwrap();
        options.records = Some(&records);
        (tracks::draw(input, &options), records)
    }

    pub fn user_messages(&self, is_counted: impl Fn(&Loss) -> bool) -> u64 {
        let counted = self
            .lost
            .iter()
            .filter(|loss| loss.is_user_message() && is_counted(loss));
        counted.map(Loss::messages).sum()
    }

    /// Returns the number of exported messages, without those that come from another copy.
    fn exported(&self, slice: &LogSlice, only_lost: bool) -> u64 {
        let fields = message_filter::fields_for_broker(&self.outcome);
        let parsed = message_filter::parse(&readout::filter_text(slice), fields);
        assert_eq!(parsed.unknown, [""; 0]);
        let selection = ExportSelection {
            only_lost,
            filter: parsed.filter,
        };
        let summary = self
            .analysis
            .export(&selection, &mut |_| {}, &mut drop)
            .unwrap();
        summary.exported - summary.rescued
    }

    fn check_labels(&self, diagram: &Diagram) -> Result<(), String> {
        for text in texts(diagram) {
            ensure!(missing_value(&text).is_none(), "a label says {text:?}");
        }
        let mut total = 0;
        for row in elements(diagram) {
            let Some(name) = row.attribute("data-row") else {
                continue;
            };
            let shown = row
                .descendants()
                .find_map(|label| label.attribute("data-lost"));
            let shown: u64 = shown.map_or(0, |count| count.parse().unwrap());
            let lost = self.user_messages(|loss| loss.topic == name || log_of(loss) == name);
            // A row of several topics has no losses under its own name.
            ensure!(
                lost == 0 || lost == shown,
                "{name} shows {shown} for {lost}"
            );
            total += shown;
        }
        let lost = self.user_messages(|_| true);
        ensure!(total == lost, "the rows show {total} for {lost}");
        Ok(())
    }

    /// A damaged range has no message to export, and has as many destroyed ones as it says.
    fn check_damage(&self, log: &str) -> Result<(), String> {
        for range in self
            .table
            .map
            .damage_in(log)
            .filter(|range| range.from < range.to)
            .take(3)
        {
            let slice = LogSlice {
                log: log.to_owned(),
                from: range.from,
                to: range.to,
            };
            let destroyed = self.user_messages(|loss| !loss.readable && begins_in(loss, &slice));
            ensure!(
                range.destroyed == destroyed,
                "{range:?} has {destroyed} destroyed"
            );
            ensure!(
                self.exported(&slice, false) == 0,
                "{range:?} has intact messages"
            );
        }
        Ok(())
    }

    /// The tooltip of an intact message names it, and calls it lost exactly if `losses` lists it.
    fn check_tooltips(
        &self,
        input: &DiagramInput<'_>,
        tracks: &Tracks,
        window: &LogWindow,
    ) -> Result<(), String> {
        let losing = [
            keys::READOUT_FATE_LOST,
            keys::READOUT_FATE_UNREACHABLE,
            keys::READOUT_FATE_UNDELIVERED,
        ]
        .map(|key| input.language.text(key));
        let slice = &window.request.slice;
        let lost = Vec::from_iter(self.lost.iter().filter(|loss| begins_in(loss, slice)));
        for record in window
            .records
            .iter()
            .filter(|record| record.from >= slice.from)
        {
            let (x, width) = tracks.scale.pixel_extent(record.from, record.to, 0.0);
            let hover = |y| {
                tracks
                    .describe(
                        input,
                        &self.last,
                        Some(window),
                        (tracks.left + x + width / 4.0, y),
                    )
                    .lines
            };
            let rows = Vec::from_iter(tracks.row_centres().map(hover));
            ensure!(
                rows.iter()
                    .flatten()
                    .all(|line| missing_value(line).is_none()),
                "a tooltip says {rows:?}"
            );
            let says_lost = losing.contains(&rows[0].last().unwrap().as_str());
            if let Some(message) = record
                .message
                .as_ref()
                .filter(|_| record.is_intact && self.outcome.losses.is_some())
            {
                let listed = lost.iter().find(|loss| {
                    offset_of(loss) == Some(record.from)
                        && (loss.slot == message.slot || loss.topic != message.topic)
                });
                // A delayed or transactional message is listed once, at its delivered copy.
                let is_truncated_stage = is_internal_topic(&message.topic)
                    && slice.log.is_empty()
                    && axis::log_end(input, "").is_some_and(|end| record.from >= end);
                // No checksum covers the properties, so a record can be intact and still damaged.
                let is_damaged = listed.is_some_and(|loss| loss.fate == LossFate::Damaged);
                let is_lost = listed.is_some() && !is_damaged || is_truncated_stage;
                let says_damaged = record.loss == Some(LossClass::Destroyed);
                ensure!(
                    rows[0][0].starts_with(&message.topic)
                        && (says_lost, says_damaged) == (is_lost, is_damaged),
                    "{record:?} has the tooltip {:?}",
                    rows[0]
                );
            }
            ensure!(
                record.is_intact || !says_lost,
                "{record:?} is called intact"
            );
        }
        Ok(())
    }

    /// The table of a selection has the losses of each topic, and its export the intact ones.
    fn check_selection(&self, slice: &LogSlice) -> Result<(), String> {
        let totals = self
            .analysis
            .slice_totals(&self.table, slice, &mut drop)
            .unwrap();
        for row in &totals {
            let lost = self.user_messages(|loss| loss.topic == row.topic && begins_in(loss, slice));
            ensure!(row.lost == lost, "{row:?} of {slice:?} has {lost} lost");
        }
        let lost = self.user_messages(|loss| begins_in(loss, slice));
        ensure!(
            totals.iter().map(|row| row.lost).sum::<u64>() == lost,
            "{totals:?} lacks a topic"
        );
        let intact = self.user_messages(|loss| loss.readable && begins_in(loss, slice));
        // An export also has the messages that an earlier startup truncated.
        if intact > 0 && !self.outcome.was_truncated_earlier() {
            let exported = self.exported(slice, true);
            ensure!(
                exported == intact,
                "{slice:?} exports {exported} for {intact}"
            );
        }
        Ok(())
    }

    /// The chapters are few, and together have each step once.
    fn check_story(&self, log: &str, language: Language) -> Result<(), String> {
        let story = chapters(&self.outcome, &self.last, log, 0);
        let steps = story
            .iter()
            .flat_map(|chapter| chapter.first..=chapter.last);
        ensure!(
            story.len() <= 10 && steps.eq(self.outcome.trace.steps.iter().map(|step| step.number)),
            "the story is {story:?}"
        );
        for title in story
            .iter()
            .map(|chapter| chapter.title(&self.outcome, language).to_string())
        {
            ensure!(missing_value(&title).is_none(), "a chapter says {title:?}");
        }
        Ok(())
    }
}

fn log_of(loss: &Loss) -> String {
    match loss.slot {
        Slot::Queue { .. } => String::new(),
        Slot::Partition { partition, .. } => format!("{}-{partition}", loss.topic),
    }
}

fn offset_of(loss: &Loss) -> Option<i64> {
    match loss.slot {
        Slot::Queue { .. } => loss.physical_offset,
        Slot::Partition { offset, .. } => Some(offset),
    }
}

fn begins_in(loss: &Loss, slice: &LogSlice) -> bool {
    offset_of(loss).is_some_and(|offset| (slice.from..slice.to).contains(&offset))
        && log_of(loss) == slice.log
}

pub fn elements(diagram: &Diagram) -> impl Iterator<Item = &Element> {
    diagram.elements.iter().flat_map(Element::descendants)
}

pub fn texts(diagram: &Diagram) -> Vec<String> {
    let texts = elements(diagram).map(|element| element.text.replace('\u{a0}', " "));
    texts.filter(|text| !text.is_empty()).collect()
}

/// Checks the most affected log: all of it, at its first damaged ranges, and at its end.
pub fn diagrams_agree(analysis: &Analysis) -> Result<bool, String> {
    let page = Page::open(analysis);
    let english = page.input(Language::English);
    let log = axis::most_affected_log(&english);
    let damage = axis::damage_offsets(&english, log).into_iter().take(3);
    let landmarks = Vec::from_iter(damage.chain(axis::log_end(&english, log)));
    for input in Language::ALL.map(|language| page.input(language)) {
        page.check_story(log, input.language)?;
        page.check_labels(&draw_result(&input, WIDTH))?;
        page.check_labels(&page.draw(&input, log, None).0.diagram)?;
        for offset in &landmarks {
            let window = axis::window_of_messages(&input, log, *offset);
            let (tracks, records) = page.draw(&input, log, Some(window));
            page.check_labels(&tracks.diagram)?;
            page.check_tooltips(&input, &tracks, &records)?;
        }
    }
    crate::view::story::check(&page)?;
    page.check_damage(log)?;
    if let Some(&from) = landmarks.first() {
        let to = axis::extent(&english, log).1;
        page.check_selection(&LogSlice {
            log: log.to_owned(),
            from,
            to,
        })?;
    }
    Ok(!page.lost.is_empty())
}

#[test]
fn two_holes_are_drawn_as_two_holes_with_intact_messages_between_them() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let input = page.input(Language::English);
    let [first, second, ..] = &page.table.map.damage[..] else {
        panic!("{:?}", page.table.map.damage);
    };
    assert!(first.bytes < 6000 && second.bytes < 6000);
    let between = LogSlice {
        log: String::new(),
        from: first.to,
        to: second.from,
    };
    assert!(page.exported(&between, true) > 50);
    for diagram in [
        draw_result(&input, WIDTH),
        page.draw(&input, "", None).0.diagram,
    ] {
        let texts = texts(&diagram).join("\n");
        assert!(
            texts.contains("4 KiB of zeros") && !texts.contains("104 KiB"),
            "{texts}"
        );
    }
}

#[test]
fn absent_queues_are_drawn_as_unknown() {
    let mut files = Scratch::unpack("advice/all_clear/loose-files");
    files.store.push("five");
    let analysis = analyse(&files);
    let page = Page::open(&analysis);
    let input = page.input(Language::English);
    for diagram in [
        draw_result(&input, WIDTH),
        page.draw(&input, "", None).0.diagram,
    ] {
        assert!(texts(&diagram).contains(&"1 of 48 queues".to_owned()));
        let rows = elements(&diagram).filter(|row| row.attribute("data-row").is_some());
        let paints = Vec::from_iter(
            rows.flat_map(Element::descendants)
                .filter_map(|bar| bar.attribute("data-paint")),
        );
        assert!(
            paints.contains(&"unknown") && !paints.contains(&"rebuilt"),
            "{paints:?}"
        );
    }
}

#[test]
fn a_long_partition_opens_on_the_segments_that_recovery_scans() {
    let mut files = Store::new("logs");
    let mut insert =
        |path: &str, bytes: Vec<u8>| files.insert(StorePath::new(path), Rc::new(bytes));
    // Each segment has one batch, whose only record has no key and a value of 128 KiB.
    let record = [
        &[0x90, 0x80, 0x10, 0, 0, 0, 1, 0x80, 0x80, 0x10][..],
        &[7; 1 << 17],
        &[0],
    ]
    .concat();
    let covered = [&[0; 22][..], &[0xff; 14], &1u32.to_be_bytes(), &record].concat();
    let [len, crc] = [covered.len() as u32 + 9, crc32c::crc32c(&covered)].map(u32::to_be_bytes);
    for offset in 0..20u64 {
        let batch = [
            &offset.to_be_bytes()[..],
            &len,
            &[0, 0, 0, 0, 2],
            &crc,
            &covered,
        ]
        .concat();
        insert(&format!("orders-0/{offset:020}.log"), batch);
        insert(&format!("orders-0/{offset:020}.index"), Vec::new());
        insert(&format!("orders-0/{offset:020}.timeindex"), Vec::new());
    }
    insert(
        "recovery-point-offset-checkpoint",
        b"0\n1\norders 0 18\n".into(),
    );
    let analysis = Analysis::from_files(files, &Default::default(), &mut drop).unwrap();
    let page = Page::open(&analysis);
    let input = page.input(Language::English);
    assert_eq!(axis::extent(&input, "orders-0"), (0, 20));
    assert_eq!(axis::default_window(&input, "orders-0"), (18, 20));
    let (tracks, _) = page.draw(&input, "orders-0", None);
    assert_eq!((tracks.scale.from, tracks.scale.to), (18, 20));
    let overview = (0..200).find_map(|y| tracks.overview_at(y.into())).unwrap();
    assert_eq!((overview.from, overview.to), (0, 20));
}
