//! Draws the rows of a figure. They share a grid with one column for each message.

use super::figure::Drawing;
use crate::app::views::sentence::render_sentence;
use std::ops::Range;
use storescope::course::control::{Control, clock};
use storescope::course::essay::{Essay, Row};
use storescope::course::figure::{Look, Message, MessageBytes};
use storescope::facts;
use storescope::language::keys;
use yew::prelude::*;

pub fn render_rows(drawing: &Drawing<'_>) -> Html {
    let section = drawing.scene.section;
    let class = classes!("rows", format!("columns-{}", section.essay.messages()));
    html! { <div {class}>{ for section.rows.iter().map(|row| render_row(*row, drawing)) }</div> }
}

fn render_row(row: Row, drawing: &Drawing<'_>) -> Html {
    let frame = drawing.frame;
    let named = |class, key, cells| labelled(class, html! { drawing.text(key) }, cells);
    let has_memory = drawing.scene.section.rows.contains(&Row::Memory);
    match row {
        Row::Marker => named("marker", keys::ESSAY_ROW_MARKER, marker(drawing)),
        Row::Slider(control) => slider(control, drawing),
        Row::Partition => {
            let name = cell(
                Look::Trusted,
                0..columns(drawing),
                html! { <code>{ "orders-0/" }</code> },
                drawing,
            );
            named("partition", keys::ESSAY_ROW_PARTITION, name)
        }
        Row::Files => named("files", keys::ESSAY_ROW_FILES, files(drawing)),
        Row::Search => labelled("search", html! {}, search(drawing)),
        Row::Batches => named("batches", keys::ESSAY_ROW_BATCHES, batches(drawing)),
        Row::Memory => named("memory", keys::ESSAY_ROW_MEMORY, memory(drawing)),
        Row::End => {
            let label =
                |offset| drawing.sentence(keys::ESSAY_END_MARKER, &facts! { offset = offset });
            let end = frame
                .end
                .map(|(kept, offset)| pointer(kept, label(offset).to_string(), drawing));
            labelled("end", html! {}, end.unwrap_or_default())
        }
        Row::Log if has_memory => named("log", keys::ESSAY_ROW_DISK, log(drawing)),
        Row::Log => named("log", keys::ESSAY_ROW_LOG, log(drawing)),
        Row::Queue => named(
            "entries",
            keys::ESSAY_ROW_QUEUE,
            entries(&frame.queue, drawing),
        ),
        Row::Index => named(
            "entries",
            keys::ESSAY_ROW_INDEX,
            entries(&frame.index, drawing),
        ),
        Row::Consumer => {
            let next = frame
                .resumes
                .map(|it| pointer(it, drawing.text(keys::ESSAY_RESUMES), drawing));
            named(
                "consumer",
                keys::ESSAY_ROW_CONSUMER,
                next.unwrap_or_default(),
            )
        }
        Row::Bytes => bytes(drawing),
    }
}

fn labelled(class: &'static str, name: Html, cells: Html) -> Html {
    html! {
        <div class={format!("figure-row row-{class}")}>
            <span class="row-name">{ name }</span>
            <div class="cells">{ cells }</div>
        </div>
    }
}

fn columns(drawing: &Drawing<'_>) -> usize {
    drawing.scene.section.essay.messages() as usize
}

/// The page's security policy allows no inline style, so classes place a cell in the grid.
fn span(columns: &Range<usize>) -> String {
    format!("span-{}", columns.len())
}

/// Renders the sign that tells a state apart without its colour, and its name for screen readers.
fn state(look: Look, drawing: &Drawing<'_>) -> (Html, Html) {
    let sign = match look {
        Look::Verified => "✓",
        Look::Rejected => "✗",
        Look::Damaged => "⚠",
        Look::Rebuilt => "+",
        Look::Unreachable => "?",
        Look::Absent | Look::Stored | Look::Trusted | Look::Truncated => "",
    };
    let name = drawing.text(&format!("essay.look.{}", look.id()));
    (
        html! { <span class="sign" aria-hidden="true">{ sign }</span> },
        html! { <span class="visually-hidden">{ format!(" ({name})") }</span> },
    )
}

fn cell(look: Look, columns: Range<usize>, label: Html, drawing: &Drawing<'_>) -> Html {
    let class = classes!("cell", format!("look-{}", look.id()), span(&columns));
    let (sign, name) = state(look, drawing);
    html! { <span {class}><span>{ sign }{ label }</span>{ name }</span> }
}

fn marker(drawing: &Drawing<'_>) -> Html {
    let key = match drawing.scene.is_on(Control::Crash) {
        true => keys::ESSAY_MARKER,
        false => keys::ESSAY_MARKER_CLEAN,
    };
    html! {
        <>
            <span class="plate">{ render_sentence(&drawing.sentence(key, &facts! {})) }</span>
            // The prediction depends on it.
            if drawing.scene.section.is_exercise() {
                <b class="version">{ drawing.version_name(drawing.scene.version()) }</b>
            }
        </>
    }
}

fn slider(control: Control, drawing: &Drawing<'_>) -> Html {
    let (range, value) = (
        control.range(drawing.scene.section.essay),
        drawing.scene.value(control),
    );
    let shown = if control.is_time() {
        clock(value)
    } else {
        value.to_string()
    };
    let input = html! {
        <input type="range" min={range.start().to_string()} max={range.end().to_string()}
               value={value.to_string()} disabled={!drawing.has(control)} data-control={control.id()}
               aria-label={drawing.name(control)} aria-valuetext={shown.clone()}
               oninput={drawing.follow_slider(control)} />
    };
    labelled(
        "slider",
        html! { <>{ drawing.name(control) }{ " " }<b>{ shown }</b></> },
        input,
    )
}

fn files(drawing: &Drawing<'_>) -> Html {
    let rows = drawing.scene.section.rows;
    let has_times = rows.contains(&Row::Slider(Control::LogTime));
    let files = drawing
        .figure
        .files
        .iter()
        .zip(&drawing.frame.files)
        .map(|(file, look)| {
            let name = drawing.sentence(keys::ESSAY_FILE, &facts! { file = file.number });
            let time = drawing.sentence(
                keys::ESSAY_FILE_TIME,
                &facts! { time = clock(file.first_time) },
            );
            let label = html! {
                <>
                    <span class="name">{ name.to_string() }</span>
                    // On a phone, a file with one message has room only for this.
                    <span class="number">{ file.number }</span>
                    if has_times { <small>{ time.to_string() }</small> }
                </>
            };
            cell(*look, file.messages.clone(), label, drawing)
        });
    html! { <>{ for files }if has_times { { time_limit(drawing) } }</> }
}

/// Draws the time that the search compares the files with, on the axis of the sliders.
fn time_limit(drawing: &Drawing<'_>) -> Html {
    let Some(limit) = drawing.frame.limit else {
        return html! {};
    };
    let (first, last) = Control::LogTime.range(Essay::RocketMq).into_inner();
    let share = (limit as f64 - f64::from(first)).max(0.0) / f64::from(last - first);
    let x = format!("{:.1}%", share * 100.0);
    html! {
        <svg class="limit" aria-hidden="true">
            <line x1={x.clone()} x2={x.clone()} y1="0" y2="100%" />
            <text {x} dx="5" y="60%">{ clock(limit) }</text>
        </svg>
    }
}

fn search(drawing: &Drawing<'_>) -> Html {
    let frame = drawing.frame;
    let notes = drawing
        .figure
        .files
        .iter()
        .enumerate()
        .map(|(index, file)| {
            let (class, key) = match frame.start {
                Some(start) if index == start => ("begins", Some(keys::ESSAY_SEARCH_BEGINS)),
                _ if frame.too_new.contains(&index) => {
                    ("too-new", Some(keys::ESSAY_SEARCH_TOO_NEW))
                }
                _ if frame.files[index] == Look::Trusted => ("", Some(keys::ESSAY_LOOK_TRUSTED)),
                _ => ("", None),
            };
            let class = classes!("note", class, span(&file.messages));
            html! { <span {class}>{ key.map(|key| drawing.text(key)) }</span> }
        });
    html! { for note in notes { { note } } }
}

fn batches(drawing: &Drawing<'_>) -> Html {
    let messages = &drawing.figure.messages;
    let firsts = (messages.iter().enumerate()).filter(|(index, it)| it.batch.start == *index);
    let cells = firsts.map(|(_, Message { batch, number, .. })| {
        let look = match drawing.frame.log[batch.clone()] {
            [
                Look::Stored | Look::Trusted,
                ..,
                Look::Damaged | Look::Absent,
            ] => Look::Damaged,
            ref looks => looks[0],
        };
        let label = match messages[batch.end - 1].number {
            last if last == *number => number.to_string(),
            last => format!("{number}–{last}"),
        };
        cell(look, batch.clone(), html! { label }, drawing)
    });
    cells.collect()
}

fn message_label(message: &Message, drawing: &Drawing<'_>) -> Html {
    let has_noun = drawing.scene.section.essay == Essay::RocketMq;
    let class = if has_noun { "noun" } else { "visually-hidden" };
    html! { <><span {class}>{ drawing.text(keys::ESSAY_NOUN) }{ "\u{a0}" }</span>{ message.number }</> }
}

/// Renders the places of the messages that have not been sent.
fn unused(drawing: &Drawing<'_>) -> Html {
    let free = drawing.figure.messages.len()..columns(drawing);
    free.map(|_| html! { <span class="cell look-absent" /> })
        .collect()
}

fn memory(drawing: &Drawing<'_>) -> Html {
    let is_off = drawing.scene.is_on(Control::Unplugged);
    let cells = drawing.figure.messages.iter().zip(&drawing.frame.log).map(|(message, look)| {
        let class = match look {
            Look::Absent if is_off => "look-truncated",
            Look::Absent => "unflushed",
            _ if is_off => return html! { <span class="cell look-absent" /> },
            _ => "look-trusted",
        };
        html! { <span class={classes!("cell", class)}><span>{ message_label(message, drawing) }</span></span> }
    });
    html! { <>{ for cells }{ unused(drawing) }</> }
}

fn log(drawing: &Drawing<'_>) -> Html {
    let selected = drawing.scene.value(Control::Message);
    let has_memory = drawing.scene.section.rows.contains(&Row::Memory);
    let messages = drawing.figure.messages.iter().zip(&drawing.frame.log);
    let cells = (0..).zip(messages).map(|(index, (message, look))| {
        let label = message_label(message, drawing);
        if has_memory && *look == Look::Absent {
            return html! { <span class="cell look-absent" /> };
        }
        if !drawing.has(Control::Message) {
            return cell(*look, 0..1, label, drawing);
        }
        let (sign, name) = state(*look, drawing);
        html! {
            <button class={classes!("cell", format!("look-{}", look.id()))} data-message={index.to_string()}
                    aria-pressed={(index == selected).to_string()} onclick={drawing.set(Control::Message, index)}>
                <span>{ sign }{ label }</span>{ name }
            </button>
        }
    });
    html! { <>{ for cells }{ unused(drawing) }</> }
}

/// Renders each entry under the message that it points to.
fn entries(looks: &[Look], drawing: &Drawing<'_>) -> Html {
    let selected = (drawing.has(Control::Message)).then(|| drawing.scene.value(Control::Message));
    let entries = (0..).zip(drawing.figure.messages.iter().zip(looks));
    let cells = entries.map(|(index, (message, look))| {
        let label = html! { if *look != Look::Absent { { message.offset } } };
        let class = classes!("entry-slot", (selected == Some(index)).then_some("on"));
        html! { <span {class}>{ cell(*look, 0..1, label, drawing) }</span> }
    });
    cells.collect()
}

/// Renders a line before the message at `index`, with a label on the side that has more room.
fn pointer(index: usize, label: String, drawing: &Drawing<'_>) -> Html {
    let (before, after) = (0..index, index..columns(drawing));
    match before.len() > after.len() {
        true => html! { <span class={classes!("pointer", "left", span(&before))}>{ label }</span> },
        false => html! {
            <>
                if index > 0 { <span class={span(&before)} /> }
                <span class={classes!("pointer", "right", span(&after))}>{ label }</span>
            </>
        },
    }
}

fn bytes(drawing: &Drawing<'_>) -> Html {
    let selected = drawing
        .figure
        .messages
        .get(drawing.scene.value(Control::Message) as usize);
    let name = facts! { number = selected.map_or(0, |message| message.number) };
    let fields = match &drawing.figure.bytes {
        Some(bytes) => fields(bytes, drawing),
        None => html! { <span class="remark">{ drawing.text(keys::ESSAY_BYTES_MISSING) }</span> },
    };
    labelled(
        "bytes",
        html! { drawing.sentence(keys::ESSAY_ROW_BYTES, &name).to_string() },
        fields,
    )
}

fn fields(bytes: &MessageBytes, drawing: &Drawing<'_>) -> Html {
    let text = |key, facts| drawing.sentence(key, &facts).to_string();
    let letters = (1..).zip(bytes.body.chars()).map(|(number, letter)| {
        let is_flipped = drawing.scene.value(Control::Letter) == number;
        html! {
            <button class="letter" data-letter={number.to_string()} aria-pressed={is_flipped.to_string()}
                    title={text(keys::ESSAY_BYTES_FLIP, facts! { n = number })}
                    aria-label={format!("{letter}: {}", text(keys::ESSAY_BYTES_FLIP, facts! { n = number }))}
                    onclick={drawing.set(Control::Letter, if is_flipped { 0 } else { number })}>
                { letter }
            </button>
        }
    });
    let differs = bytes.stored_checksum != bytes.computed_checksum;
    let remark = if differs {
        keys::ESSAY_BYTES_DIFFERS
    } else {
        keys::ESSAY_BYTES_MATCHES
    };
    html! {
        <>
            <span class="plate">{ text(keys::ESSAY_BYTES_SIZE, facts! { size = bytes.size }) }</span>
            <span class="plate">{ text(keys::ESSAY_BYTES_CHECKSUM, facts! { checksum = bytes.stored_checksum }) }</span>
            <span class="letters">{ for letters }</span>
            <span class={classes!("remark", differs.then_some("differs"))}>
                { text(remark, facts! { checksum = bytes.computed_checksum }) }
            </span>
        </>
    }
}
