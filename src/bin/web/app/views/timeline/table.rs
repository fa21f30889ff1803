//! The state of the store at the selected step as a table, which replaces the tracks on request.

use super::TimelineView;
use crate::app::views::ViewProps;
use storescope_language::{Language, keys, numbers};
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_view::layout::map_table::{self, FileLine, LaneLine, MarkLine};
use storescope_view::navigation::route::StoreState;
use yew::prelude::*;

/// The number of columns that a row across the entire table spans.
const COLUMN_SPAN: &str = "7";
const OFFSET_COLUMNS: [&str; 2] = [keys::TABLE_MARK, keys::TABLE_VALUE];
const FILE_COLUMNS: [&str; 6] = [
    keys::TABLE_FILE,
    keys::TABLE_LANE,
    keys::TABLE_START,
    keys::TABLE_SIZE,
    keys::TABLE_WROTE,
    keys::TABLE_FATE,
];
const QUEUE_COLUMNS: [&str; 5] = [
    keys::TABLE_LANE,
    keys::TABLE_END,
    keys::TABLE_LOG_OFFSET,
    keys::TABLE_REBUILT,
    keys::TABLE_CUT,
];

/// Renders the offsets, files and queues at the selected step.
pub fn render_table(timeline: &TimelineView, props: &ViewProps) -> Html {
    let (loaded, language, playback) = (&props.loaded, props.language, &timeline.playback);
    let on_disk = (props.route.state == StoreState::OnDisk).then_some(0);
    let (step, before, now) = match on_disk.or(props.requested_step()) {
        Some(step) => (step, &playback.before, &playback.now),
        None => (
            loaded.step_count(),
            &loaded.replay.last,
            &loaded.replay.last,
        ),
    };
    let max_rows = map_table::MAX_TABLE_ROWS;
    let table = map_table::table(&loaded.layout, before, now, max_rows);
    let caption = language.plain(
        keys::TABLE_TITLE,
        &facts! { step = step, of = loaded.step_count() },
    );
    let file_count = table.all_files;
    let queue_count = table.all_lanes;
    let offset_rows = table
        .marks
        .iter()
        .map(|line| render_offset_row(line, language));
    let file_rows = table
        .files
        .into_iter()
        .map(|line| html! { <FileRow {line} {language} /> });
    let queue_rows = table
        .lanes
        .into_iter()
        .map(|line| html! { <QueueOrIndexRow {line} {language} /> });
    // Each list of rows has its own fragment. Otherwise one added row would make Yew recreate the
    // headings above it.
    html! {
        <div class="table-area" tabindex="0" data-own-keys="true">
            <table id="map-table" data-step={step.to_string()}
                   data-files={file_count.to_string()}
                   data-lanes={queue_count.to_string()}>
                <caption>{ caption }</caption>
                <tbody>
                    { render_headings(keys::TABLE_MARKS, &OFFSET_COLUMNS, language) }
                    <>{ for offset_rows }</>
                </tbody>
                <tbody>
                    { render_headings(keys::TABLE_FILES, &FILE_COLUMNS, language) }
                    <>{ for file_rows }</>
                    { render_omitted_row_count(file_count.saturating_sub(max_rows), language) }
                </tbody>
                <tbody>
                    { render_headings(keys::TABLE_LANES, &QUEUE_COLUMNS, language) }
                    <>{ for queue_rows }</>
                    { render_omitted_row_count(queue_count.saturating_sub(max_rows), language) }
                </tbody>
            </table>
        </div>
    }
}

/// Renders the title of one part of the table, and the headings of its columns.
fn render_headings(
    title_key: &'static str,
    column_keys: &[&'static str],
    language: Language,
) -> Html {
    let headings = column_keys
        .iter()
        .map(|key| html! { <th scope="col">{ language.text(key) }</th> });
    html! {
        <>
            <tr class="group">
                <th scope="colgroup" colspan={COLUMN_SPAN}>{ language.text(title_key) }</th>
            </tr>
            <tr>{ for headings }</tr>
        </>
    }
}

fn render_omitted_row_count(count: usize, language: Language) -> Html {
    html! {
        if count > 0 {
            <tr class="more">
                <td colspan={COLUMN_SPAN}>
                    { language.plain(keys::TABLE_MORE, &facts! { n = count }) }
                </td>
            </tr>
        }
    }
}

fn render_offset_row(line: &MarkLine, language: Language) -> Html {
    let is_time = line.name.ends_with("Timestamp");
    let value = match line.value {
        Some(time) if is_time => language.time(time),
        Some(value) => numbers::offset(value),
        None => language.text(keys::TABLE_NOT_KNOWN).to_owned(),
    };
    html! {
        <tr class={line.changed.then_some("changed")} data-row="mark" data-mark={line.name.clone()}
            data-value={line.value.map(|value| value.to_string())}>
            <th scope="row">{ &line.name }</th>
            <td class="number" colspan="2">{ value }</td>
        </tr>
    }
}

/// The properties of a table row. Each row is a component, so that selecting another step renders
/// only the rows that changed.
#[derive(PartialEq, Properties)]
struct RowProps<L: PartialEq> {
    line: L,
    language: Language,
}

/// The row of one file, with its size and what recovery has done to it by the selected step.
#[component]
fn FileRow(RowProps { line, language }: &RowProps<FileLine>) -> Html {
    let number = |value: u64| numbers::grouped(i64::try_from(value).unwrap_or(i64::MAX));
    let fate = match line.fate {
        _ if line.deleted => language.text(keys::FATE_DELETED),
        _ if line.created => language.text(keys::FATE_CREATED),
        Some(fate) => language
            .find(&format!("fate.{}", map_table::fate_id(fate)))
            .unwrap_or(""),
        None => "",
    };
    html! {
        <tr class={line.changed.then_some("changed")} data-row="file" data-path={line.path.clone()}
            data-start={line.start.to_string()} data-size={line.size.to_string()}
            data-wrote={line.wrote.to_string()} data-deleted={line.deleted.to_string()}
            data-created={line.created.to_string()} data-fate={line.fate.map(map_table::fate_id)}>
            <th scope="row">{ &line.path }</th>
            <td>{ &line.lane }</td>
            <td class="number">{ numbers::offset(line.start) }</td>
            <td class="number">{ number(line.size) }</td>
            <td class="number">{ number(line.wrote) }</td>
            <td>{ fate }</td>
        </tr>
    }
}

/// The row of one queue or index file, with its entry counts at the selected step.
#[component]
fn QueueOrIndexRow(RowProps { line, language }: &RowProps<LaneLine>) -> Html {
    let kind = if line.kind == LaneKind::Index {
        "index"
    } else {
        "queue"
    };
    let (entries, offset) = if line.known {
        (
            numbers::grouped(line.entries),
            numbers::offset(line.log_offset),
        )
    } else {
        (
            language.text(keys::TABLE_NOT_KNOWN).to_owned(),
            String::new(),
        )
    };
    let truncated = line.cut;
    html! {
        <tr class={line.changed.then_some("changed")} data-row="lane" data-kind={kind}
            data-lane={line.name.clone()} data-known={line.known.to_string()}
            data-entries={line.entries.to_string()} data-log-offset={line.log_offset.to_string()}
            data-rebuilt={line.rebuilt.to_string()} data-cut={truncated.to_string()}>
            <th scope="row">{ &line.name }</th>
            <td class="number">{ entries }</td>
            <td class="number">{ offset }</td>
            <td class="number">{ numbers::grouped(line.rebuilt) }</td>
            <td class="number">{ numbers::grouped(truncated) }</td>
        </tr>
    }
}
