//! A virtualized table, which renders only the rows that are visible.

use storescope_view::common::scroll::{self, VisibleRows};
use web_sys::{Element, Event, KeyboardEvent};
use yew::prelude::*;
use yew::virtual_dom::Key;

/// The height of a row in pixels. It must match the style sheet.
pub const ROW_HEIGHT: f64 = 26.0;

/// The scroll offset and the viewport height of a table, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ScrollState {
    pub top: f64,
    pub height: f64,
}

impl Default for ScrollState {
    fn default() -> Self {
        Self {
            top: 0.0,
            height: 600.0,
        }
    }
}

impl ScrollState {
    /// Reads the scroll state of an element.
    pub fn from_element(element: &Element) -> Self {
        Self {
            top: f64::from(element.scroll_top()),
            height: f64::from(element.client_height()),
        }
    }

    /// Returns the current scroll state if the viewport height has changed.
    pub fn current_if_resized(self, node: &NodeRef) -> Option<Self> {
        let now = Self::from_element(&node.cast::<Element>()?);
        ((now.height - self.height).abs() > 1.0).then_some(now)
    }

    /// Returns the visible part of a table with this many rows.
    pub fn visible_rows(self, rows: u64) -> VisibleRows {
        scroll::visible_rows(rows, ROW_HEIGHT, self.top, self.height)
    }
}

/// Scrolls a row into view, unless it is already visible.
pub fn scroll_to_row(node: &NodeRef, row: u64, rows: u64) {
    let Some(element) = node.cast::<Element>() else {
        return;
    };
    let viewport = ScrollState::from_element(&element);
    if !scroll::is_row_visible(row, rows, ROW_HEIGHT, viewport.top, viewport.height) {
        element
            .set_scroll_top(scroll::scroll_top_for(row, rows, ROW_HEIGHT, viewport.height) as i32);
    }
}

/// A move of the row selection by keyboard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowMove {
    By(i64),
    First,
    Last,
}

impl RowMove {
    /// Returns the move for a key, or `None` if the key is not for navigation.
    pub fn from_key(event: &KeyboardEvent) -> Option<Self> {
        if event.ctrl_key() || event.meta_key() || event.alt_key() {
            return None;
        }
        Some(match event.key().as_str() {
            "ArrowDown" | "j" => Self::By(1),
            "ArrowUp" | "k" => Self::By(-1),
            "PageDown" => Self::By(20),
            "PageUp" => Self::By(-20),
            "Home" => Self::First,
            "End" => Self::Last,
            _ => return None,
        })
    }

    /// Returns the row that this move reaches from row `at`, or `None` if the table is empty.
    pub fn target_row(self, at: Option<u64>, rows: u64) -> Option<u64> {
        let last = rows.checked_sub(1)?;
        Some(match self {
            Self::First => 0,
            Self::Last => last,
            Self::By(by) => at.map_or(0, |at| at.saturating_add_signed(by).min(last)),
        })
    }
}

/// A column of a virtualized table.
pub struct TableColumn {
    pub class: &'static str,
    pub heading: String,
    /// The width in pixels, or `None` if the style sheet sets it by `class`.
    pub width: Option<u16>,
}

impl TableColumn {
    /// Creates a column whose width the style sheet sets.
    pub fn new(class: &'static str, heading: &str) -> Self {
        Self {
            class,
            heading: heading.to_owned(),
            width: None,
        }
    }
}

/// The columns, size and callbacks of a virtualized table.
pub struct VirtualTable<'g> {
    pub id: &'static str,
    pub label: &'g str,
    pub columns: Vec<TableColumn>,
    pub row_count: u64,
    pub visible: VisibleRows,
    pub node: &'g NodeRef,
    pub on_scroll: Callback<ScrollState>,
    pub on_move: Callback<RowMove>,
}

/// Renders the table around its visible `rows`, with spacers in place of the others.
pub fn render_virtual_table(table: &VirtualTable<'_>, rows: Html) -> Html {
    let on_scroll = table
        .on_scroll
        .reform(|event: Event| ScrollState::from_element(&event.target_unchecked_into()));
    let onkeydown = move_selection_on_key(table.on_move.clone());
    let onwheel = scaled_wheel_handler(table.node.clone(), table.row_count);
    let spacer = |height: f64| {
        let column_count = table.columns.len().to_string();
        html! {
            <tr class="space" aria-hidden="true">
                <td colspan={column_count} height={format!("{height:.0}")}></td>
            </tr>
        }
    };
    let headings = table.columns.iter().map(|column| {
        let heading = &column.heading;
        html! { <th scope="col" class={column.class} title={heading.clone()}>{ heading }</th> }
    });
    html! {
        <div class="grid-area" ref={table.node.clone()} onscroll={on_scroll} {onwheel} {onkeydown}
             tabindex="0" data-own-keys="true" role="region" aria-label={table.label.to_owned()}>
            <table class="grid" id={table.id} aria-rowcount={table.row_count.to_string()}
                   data-rows={table.row_count.to_string()}>
                <colgroup>{ for table.columns.iter().map(render_column) }</colgroup>
                <thead><tr>{ for headings }</tr></thead>
                <tbody>
                    { spacer(table.visible.above) }{ rows }{ spacer(table.visible.below) }
                </tbody>
            </table>
        </div>
    }
}

/// Returns the `aria-rowindex` of a row, which counts from 1.
pub fn aria_row_index(row: u64) -> String {
    (row + 1).to_string()
}

/// Renders a row that has not been fetched yet.
pub fn render_placeholder_row(key: impl Into<Key>, row: u64, column_count: usize) -> Html {
    html! {
        <tr {key} aria-rowindex={aria_row_index(row)} class="coming">
            <td colspan={column_count.to_string()}>{ "…" }</td>
        </tr>
    }
}

/// Renders a column of a fixed width, or else one that the style sheet sizes by its class.
fn render_column(column: &TableColumn) -> Html {
    match column.width {
        Some(width) => html! { <col width={width.to_string()} data-of={column.class} /> },
        None => html! { <col class={column.class} /> },
    }
}

fn move_selection_on_key(on_move: Callback<RowMove>) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        if let Some(row_move) = RowMove::from_key(&event) {
            event.prevent_default();
            on_move.emit(row_move);
        }
    })
}

/// Returns a handler that scrolls by the scaled distance if the table has so many rows that its
/// scroll range is scaled down. Otherwise the browser scrolls as usual.
fn scaled_wheel_handler(node: NodeRef, row_count: u64) -> Callback<WheelEvent> {
    Callback::from(move |event: WheelEvent| {
        let is_up_or_down = !event.ctrl_key()
            && !event.shift_key()
            && event.delta_y().abs() > event.delta_x().abs();
        if is_up_or_down
            && let Some(distance) =
                scroll::scaled_wheel_delta(row_count, ROW_HEIGHT, event.delta_y())
            && let Some(area) = node.cast::<Element>()
        {
            event.prevent_default();
            area.scroll_by_with_x_and_y(0.0, distance);
        }
    })
}
