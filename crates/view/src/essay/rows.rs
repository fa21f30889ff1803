//! Draws the rows of a figure.

use super::drawing::{Drawing, row};
use super::node::{Action, Node, element};
use crate::course::control::{Control, NEVER_INDEXED, clock};
use crate::course::essay::{Essay, Row, Topic};
use crate::course::figure::{DISK_LIMIT, Look, Message, Stream};
use storescope_language::keys;
use storescope_model::facts;

/// The columns of one RocketMQ queue. Its consumer takes as many.
const QUEUE_COLUMNS: usize = 4;

fn colour(stream: Stream) -> String {
    format!("of-{}", stream.topic())
}

/// Fills a row up to `columns` with the places of messages that have not been sent.
fn padded(cells: impl Iterator<Item = Node>, columns: usize) -> Node {
    cells
        .chain(std::iter::repeat(element("span", "cell")))
        .take(columns)
        .collect()
}

impl Drawing<'_> {
    pub fn rows(&self, rows: &[Row]) -> Node {
        let tells = |topic| self.scene.section.tells(topic);
        let plates = |key, cells| row("plates", self.text(key), cells);
        let has_producer = tells(Topic::Dispatch) || tells(Topic::Replicas);
        element("div", &format!("rows columns-{}", self.columns()))
            .with_children(has_producer.then(|| plates(keys::ESSAY_ROW_PRODUCER, self.producer())))
            .with_children(
                tells(Topic::Retention).then(|| plates(keys::ESSAY_ROW_USAGE, self.disk_usage())),
            )
            .with_children(rows.iter().map(|row| self.row(*row)))
            .with_children(
                tells(Topic::Broadcast)
                    .then(|| plates(keys::ESSAY_ROW_CONTAINER, self.offset_file())),
            )
    }

    fn producer(&self) -> Node {
        self.sentence(
            keys::ESSAY_PRODUCER,
            facts! { n = self.figure.messages.len() },
        )
        .into()
    }

    fn row(&self, kind: Row) -> Node {
        let named = |class, key, cells| row(class, self.text(key), cells);
        match kind {
            Row::Marker => named("plates", keys::ESSAY_ROW_MARKER, self.marker()),
            Row::Slider(control) => self.slider(control),
            Row::Partition => named("queue", keys::ESSAY_ROW_PARTITION, self.other_partition()),
            Row::Files => named("files", keys::ESSAY_ROW_FILES, self.files()),
            Row::Search if self.essay() == Essay::Kafka => {
                row("start", "", self.scan_start().into())
            }
            Row::Search => row("search", "", self.search()),
            Row::Batches => named("batches", keys::ESSAY_ROW_BATCHES, self.batches()),
            Row::Memory => named("memory", keys::ESSAY_ROW_MEMORY, self.page_cache()),
            Row::End => {
                let label =
                    |offset: i64| self.sentence(keys::ESSAY_END_MARKER, facts! { offset = offset });
                row(
                    "end",
                    "",
                    self.frame
                        .end
                        .map(|(kept, offset)| self.pointer(kept, label(offset)))
                        .into(),
                )
            }
            Row::Log if self.scene.section.tells(Topic::Replicas) => self.replicas(),
            Row::Log if self.has_row(Row::Memory) => {
                let flushed = self.frame.log.partition_point(|look| *look == Look::Stored);
                named(
                    "log",
                    keys::ESSAY_ROW_DISK,
                    self.log(&vec![Look::Stored; flushed]),
                )
            }
            Row::Log => named("log", keys::ESSAY_ROW_LOG, self.log(&self.frame.log)),
            Row::Queue => {
                let dispatcher = self
                    .scene
                    .section
                    .tells(Topic::Dispatch)
                    .then(|| row("dispatcher", "", self.dispatcher()));
                dispatcher
                    .into_iter()
                    .chain(Stream::ALL.map(|stream| self.queue(stream)))
                    .collect()
            }
            Row::Index => {
                let entries = self.entries(&self.frame.index).map(|(_, entry)| entry);
                named("index", keys::ESSAY_ROW_INDEX, entries.collect())
            }
            Row::Consumer => {
                let consumers = match self.essay() {
                    Essay::RocketMq => Stream::ALL
                        .into_iter()
                        .map(|stream| self.consumer(stream, QUEUE_COLUMNS))
                        .collect(),
                    Essay::Kafka => self.consumer(Stream::Pay, self.columns()),
                };
                named("consumer", keys::ESSAY_ROW_CONSUMER, consumers)
            }
            Row::Bytes => {
                let name = self.sentence(
                    keys::ESSAY_ROW_BYTES,
                    facts! { number = self.scene.value(Control::Message) },
                );
                row("bytes", name, self.bytes())
            }
        }
    }

    fn marker(&self) -> Node {
        let is_clean = !self.scene.is_running() && !self.scene.is_on(Control::Crash);
        let key = if is_clean {
            keys::ESSAY_MARKER_CLEAN
        } else {
            keys::ESSAY_MARKER
        };
        // The prediction depends on the version.
        let version = element("b", "").with_child(self.version_name(self.scene.version()));
        Node::default()
            .with_child(element("span", "plate").with_child(self.text(key)))
            .with_child(self.scene.section.is_exercise().then_some(version))
    }

    fn slider(&self, control: Control) -> Node {
        let (range, value) = (control.range(self.essay()), self.scene.value(control));
        let shown = match control {
            Control::IndexTime if value == NEVER_INDEXED => {
                self.text(keys::ESSAY_NEVER).to_string()
            }
            Control::Committed => self.scene.committed_offset().to_string(),
            _ if control.is_time() => clock(value),
            _ => value.to_string(),
        };
        let (class, step) = match control {
            Control::Committed if self.essay() == Essay::RocketMq => {
                ("slider of-pay over-queue", 2)
            }
            Control::Committed => ("slider of-pay", 1),
            Control::Watermark => ("slider of-watermark", 1),
            Control::OnDisk | Control::Queued => ("slider", 1),
            _ => ("slider of-checkpoint", 1),
        };
        let input = element("input", "")
            .with_attribute("type", "range")
            .with_attribute("min", range.start())
            .with_attribute("max", range.end())
            .with_attribute("step", step)
            .with_attribute("value", value)
            .with_attribute("data-control", control.id())
            .with_attribute("aria-label", self.name(control))
            .with_attribute("aria-valuetext", &shown)
            .disabled_if(!self.scene.section.has(control) || self.scene.is_set_by_shutdown(control))
            .on(Action::Slide(self.scene.clone(), control));
        let name = Node::from(self.name(control))
            .with_child(" ")
            .with_child(element("b", "").with_text(shown));
        row(class, name, input)
    }

    fn files(&self) -> Node {
        let has_times = self.has_row(Row::Slider(Control::LogTime));
        let files =
            self.figure
                .files
                .iter()
                .zip(&self.frame.files)
                .map(|(file, look)| {
                    let time = self.sentence(
                        keys::ESSAY_FILE_TIME,
                        facts! { time = clock(file.first_time) },
                    );
                    let label = Node::default()
                        .with_child(element("span", "name").with_child(
                            self.sentence(keys::ESSAY_FILE, facts! { file = file.number }),
                        ))
                        // On a phone, a file with one message has room only for its number.
                        .with_child(
                            (file.messages.len() == 1)
                                .then(|| element("span", "number").with_text(file.number)),
                        )
                        .with_child(has_times.then(|| element("small", "").with_child(time)));
                    self.cell(*look, &format!("span-{}", file.messages.len()), label)
                });
        files
            .chain(self.time_limit().filter(|_| has_times))
            .collect()
    }

    /// Draws the time that the search compares the files with, on the axis of the sliders.
    fn time_limit(&self) -> Option<Node> {
        let limit = u32::try_from(self.frame.limit?).ok()?;
        let (first, last) = Control::LogTime.range(Essay::RocketMq).into_inner();
        let share = f64::from(limit.saturating_sub(first)) / f64::from(last.abs_diff(first));
        let x = format!("{:.1}%", share * 100.0);
        let line = element("line", "")
            .with_attribute("x1", &x)
            .with_attribute("x2", &x)
            .with_attribute("y2", "100%");
        let label = element("text", "")
            .with_attribute("x", &x)
            .with_attribute("dx", 5)
            .with_attribute("y", "70%");
        Some(
            element("svg", "limit")
                .with_attribute("aria-hidden", true)
                .with_child(line)
                .with_child(label.with_text(clock(limit))),
        )
    }

    fn search(&self) -> Node {
        let frame = self.frame;
        let files = self.figure.files.iter().zip(&frame.files).enumerate();
        let notes = files.map(|(index, (file, look))| {
            let (class, key) = match look {
                _ if frame.start == Some(index) => ("begins", Some(keys::ESSAY_SEARCH_BEGINS)),
                _ if frame.too_new.contains(&index) => {
                    ("too-new", Some(keys::ESSAY_SEARCH_TOO_NEW))
                }
                Look::Trusted if !self.scene.is_running() => ("", Some(keys::ESSAY_LOOK_TRUSTED)),
                _ => ("", None),
            };
            element(
                "span",
                &format!("note span-{} {class}", file.messages.len()),
            )
            .with_children(key.map(|key| self.text(key).into()))
        });
        notes.collect()
    }

    /// Points at the first record of the scanned segment, wherever the recovery point is.
    fn scan_start(&self) -> Option<Node> {
        let segment = self.figure.files.get(self.frame.start?)?;
        Some(self.pointer(segment.messages.start, self.text(keys::ESSAY_SEARCH_BEGINS)))
    }

    fn batches(&self) -> Node {
        let batches = self.figure.messages.chunk_by(|a, b| a.batch == b.batch);
        let cells = batches.filter_map(|records| {
            let (first, last) = records.first().zip(records.last())?;
            let look = match self.frame.log.get(first.batch.clone())? {
                [
                    Look::Stored | Look::Trusted,
                    ..,
                    Look::Damaged | Look::Absent,
                ] => Look::Damaged,
                [Look::Stored, .., Look::CACHED] => Look::CACHED,
                looks => *looks.first()?,
            };
            let label = match records.len() {
                1 => first.number.to_string(),
                _ => format!("{}–{}", first.number, last.number),
            };
            Some(self.cell(
                look,
                &format!("span-{}", records.len()),
                label.as_str().into(),
            ))
        });
        cells.collect()
    }

    fn page_cache(&self) -> Node {
        let messages = self.figure.messages.iter().zip(&self.frame.log);
        let cells = messages.map(|(message, look)| match look {
            Look::Absent => self.message(message, Look::Truncated),
            _ if self.scene.is_running() => self.message(message, *look),
            _ => element("span", "cell"),
        });
        padded(cells, self.columns())
    }

    fn message(&self, message: &Message, look: Look) -> Node {
        let offset =
            (self.essay() == Essay::Kafka).then(|| element("small", "").with_text(message.offset));
        let label = Node::default()
            .with_child(offset)
            .with_child(message.stored_body());
        self.cell(look, &colour(message.stream), label)
    }

    fn selected(&self) -> Option<u32> {
        self.scene
            .section
            .has(Control::Message)
            .then(|| self.scene.value(Control::Message))
    }

    fn log(&self, looks: &[Look]) -> Node {
        let messages = self.figure.messages.iter().zip(looks);
        let cells = (0..).zip(messages).map(|(index, (message, look))| {
            let mut cell = self.message(message, *look);
            let Some(selected) = self.selected() else {
                return cell;
            };
            cell.tag = "button";
            cell.with_attribute("data-message", index)
                .with_attribute("aria-pressed", index == selected)
                .on(self.set(Control::Message, index))
        });
        padded(cells, self.columns())
    }

    fn dispatcher(&self) -> Node {
        let queue = &self.frame.queue;
        let done = queue
            .iter()
            .take_while(|look| **look != Look::Absent)
            .count();
        let facts = match queue.len().saturating_sub(done) {
            0 => facts! {},
            n => facts! { n = n },
        };
        self.pointer(done, self.sentence(keys::ESSAY_DISPATCHER, facts))
    }

    /// Yields each message's entry in its queue or in the index.
    fn entries(&self, looks: &[Look]) -> impl Iterator<Item = (Stream, Node)> {
        let section = self.scene.section;
        let entries = self.figure.messages.iter().zip(looks);
        (0..)
            .zip(entries.clone())
            .map(move |(index, (message, look))| {
                let label = match look {
                    Look::Absent if section.tells(Topic::Dispatch) => {
                        self.text(keys::ESSAY_ENTRY_PENDING)
                    }
                    // A committed offset counts entries, and a missing one takes no number.
                    _ if section.tells(Topic::Consumer) && *look != Look::Absent => {
                        let earlier = entries.clone().filter(|(other, look)| {
                            other.stream == message.stream
                                && other.entry < message.entry
                                && **look != Look::Absent
                        });
                        self.sentence(keys::ESSAY_ENTRY_NUMBER, facts! { n = earlier.count() })
                    }
                    _ => self.sentence(keys::ESSAY_ENTRY, facts! { offset = message.offset }),
                };
                let is_chosen = section.tells(Topic::Address) && self.selected() == Some(index);
                let class = colour(message.stream) + if is_chosen { " on" } else { "" };
                (message.stream, self.cell(*look, &class, label.into()))
            })
    }

    fn queue(&self, stream: Stream) -> Node {
        let entries = self.entries(&self.frame.queue);
        let own = entries.filter_map(|(of, entry)| (of == stream).then_some(entry));
        let name = self.sentence(keys::ESSAY_ROW_QUEUE, facts! { topic = stream.topic() });
        row(
            "queue",
            name,
            padded(own, QUEUE_COLUMNS).with_child(self.consumer(stream, QUEUE_COLUMNS)),
        )
    }

    fn other_partition(&self) -> Node {
        let bodies = &self.figure.other_partition;
        let cells = bodies
            .iter()
            .map(|body| self.cell(Look::Stored, &colour(Stream::Ship), body.as_str().into()));
        let consumer = self.consumer(Stream::Ship, self.columns().saturating_sub(bodies.len()));
        cells.chain([consumer]).collect()
    }

    fn replicas(&self) -> Node {
        let rows = self
            .frame
            .replicas
            .iter()
            .enumerate()
            .map(|(index, looks)| {
                let leads = self.frame.leader == Some(index);
                let key = if leads {
                    keys::ESSAY_ROW_LEADER
                } else {
                    keys::ESSAY_ROW_NODE
                };
                row(
                    "log",
                    self.sentence(key, facts! { node = index.saturating_add(1) }),
                    self.log(looks),
                )
            });
        rows.collect()
    }

    fn disk_usage(&self) -> Node {
        let [percent, limit] = [self.frame.disk_percent.unwrap_or(0), DISK_LIMIT].map(u32::from);
        let bar = |class| element("rect", class).with_attribute("height", "100%");
        let gauge = element("svg", "gauge")
            .with_attribute("aria-hidden", true)
            .with_child(
                bar(if percent > limit { "fill-lost" } else { "" })
                    .with_attribute("width", format!("{percent}%")),
            )
            .with_child(
                bar("gauge-limit")
                    .with_attribute("x", format!("{limit}%"))
                    .with_attribute("width", 2),
            );
        Node::default().with_child(gauge).with_child(self.sentence(
            keys::ESSAY_USAGE,
            facts! { percent = percent, limit = limit },
        ))
    }

    fn offset_file(&self) -> Node {
        let facts = if self.scene.is_on(Control::Replaced) {
            facts! {}
        } else {
            facts! { offset = self.scene.committed_offset() }
        };
        element("span", "plate").with_child(self.sentence(keys::ESSAY_LOCAL_OFFSET, facts))
    }

    fn bytes(&self) -> Node {
        let Some(bytes) = &self.figure.bytes else {
            return element("span", "remark").with_child(self.text(keys::ESSAY_BYTES_MISSING));
        };
        let letters = (1u32..).zip(bytes.body.chars()).map(|(number, letter)| {
            let is_flipped = self.scene.value(Control::Letter) == number;
            let hint = self.sentence(keys::ESSAY_BYTES_FLIP, facts! { n = number });
            element("button", "letter")
                .with_text(letter)
                .with_attribute("data-letter", number)
                .with_attribute("aria-pressed", is_flipped)
                .with_attribute("aria-label", format!("{letter}: {hint}"))
                .on(self.set(Control::Letter, if is_flipped { 0 } else { number }))
        });
        let (class, key) = if bytes.stored_checksum == bytes.computed_checksum {
            ("remark", keys::ESSAY_BYTES_MATCHES)
        } else {
            ("remark differs", keys::ESSAY_BYTES_DIFFERS)
        };
        let stored = self.sentence(
            keys::ESSAY_BYTES_CHECKSUM,
            facts! { checksum = bytes.stored_checksum },
        );
        Node::default()
            .with_child(element("span", "letters").with_children(letters))
            .with_child(element("span", "plate").with_child(stored))
            .with_child(
                element("span", class)
                    .with_child(self.sentence(key, facts! { checksum = bytes.computed_checksum })),
            )
    }
}
