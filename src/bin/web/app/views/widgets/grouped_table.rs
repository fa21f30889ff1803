//! A table whose rows fold under sections and under other rows, and of which one is selected.
//!
//! A view adds the rows in order, and adds a row's children only if that row is open, so a table
//! costs only what it shows. The table is one tab stop, and the arrow keys move within it.

use crate::app::views::widgets::focus::focus_by_id;
use std::collections::BTreeMap;
use storescope_language::{Language, keys};
use storescope_model::facts;
use yew::prelude::*;

/// The number of rows that a click on "N more" adds.
const PAGE_ROWS: usize = 100;

/// How many children each row shows, by key, where the user has changed that.
#[derive(Clone)]
pub struct Folding(UseStateHandle<BTreeMap<String, usize>>);

/// Keeps a table's folding between renderings.
#[hook]
pub fn use_folding() -> Folding {
    Folding(use_state(BTreeMap::new))
}

impl Folding {
    fn get(&self, key: &str) -> Option<usize> {
        self.0.get(key).copied()
    }

    fn set(&self, key: &str, count: usize) {
        let mut counts = BTreeMap::clone(&self.0);
        counts.insert(key.to_owned(), count);
        self.0.set(counts);
    }
}

/// The title and the CSS classes of a column: `number`, a width, or `wide-only` if a phone omits
/// it.
pub struct Column(pub &'static str, pub &'static str);

/// A row that can be selected.
#[derive(Default)]
pub struct Row {
    /// Identifies the row in the route and in tests.
    pub key: String,
    pub is_child: bool,
    pub class: Option<&'static str>,
    pub name: Html,
    /// The cells after the name. The last one spans any remaining columns.
    pub cells: Vec<Html>,
    pub has_children: bool,
    pub starts_open: bool,
}

/// A table under construction.
pub struct GroupedTable {
    pub id: &'static str,
    pub columns: Vec<Column>,
    pub language: Language,
    pub folding: Folding,
    /// The key of the selected row.
    pub selected: String,
    pub on_select: Callback<String>,
}

/// What is rendered for any kind of row.
struct Line {
    row: Row,
    /// `None` if the row does not fold.
    is_open: Option<bool>,
    on_activate: Callback<()>,
}

/// The rows that have been added to a table.
pub struct Rows<'t> {
    table: &'t GroupedTable,
    lines: Vec<Line>,
}

impl Rows<'_> {
    /// Adds a heading over `count` rows, unless there are none. Returns true if it is open.
    pub fn section(&mut self, key: &str, title: &str, count: usize, starts_open: bool) -> bool {
        if count == 0 {
            return false;
        }
        let row = Row {
            key: key.to_owned(),
            class: Some("section"),
            name: html! { <>{ title }<span class="quiet">{ format!(" · {count}") }</span></> },
            ..Row::default()
        };
        self.add_folding(row, starts_open, Callback::noop())
    }

    /// Adds a row, and returns true if its children are to be added. They are also shown if one of
    /// them is selected; their keys begin with that of their parent and a slash.
    pub fn row(&mut self, row: Row) -> bool {
        let key = row.key.clone();
        let starts_open = row.starts_open || self.table.selected.starts_with(&format!("{key}/"));
        let select = self.table.on_select.reform(move |()| key.clone());
        if row.has_children {
            return self.add_folding(row, starts_open, select);
        }
        self.lines.push(Line {
            row,
            is_open: None,
            on_activate: select,
        });
        false
    }

    /// Adds the first `at_first` items, and a row that reveals more of them.
    pub fn some<T>(
        &mut self,
        key: &str,
        items: &[T],
        at_first: usize,
        mut add: impl FnMut(&mut Self, &T),
    ) {
        let key = format!("{key}/more");
        let folding = self.table.folding.clone();
        let shown = folding.get(&key).unwrap_or(at_first).min(items.len());
        items[..shown].iter().for_each(|item| add(self, item));
        if shown == items.len() {
            return;
        }
        let more = facts! { n = items.len() - shown };
        self.lines.push(Line {
            row: Row {
                key: key.clone(),
                is_child: true,
                class: Some("more"),
                name: self
                    .table
                    .language
                    .plain(keys::TABLE_MORE_ROWS, &more)
                    .into(),
                ..Row::default()
            },
            is_open: Some(false),
            on_activate: Callback::from(move |()| folding.set(&key, shown + PAGE_ROWS)),
        });
    }

    fn add_folding(&mut self, row: Row, starts_open: bool, select: Callback<()>) -> bool {
        let (key, folding) = (row.key.clone(), self.table.folding.clone());
        let is_open = folding.get(&key).map_or(starts_open, |count| count > 0);
        self.lines.push(Line {
            row,
            is_open: Some(is_open),
            on_activate: Callback::from(move |()| {
                folding.set(&key, usize::from(!is_open));
                select.emit(());
            }),
        });
        is_open
    }
}

impl GroupedTable {
    /// Renders the rows that `add_rows` adds, or nothing if there are none.
    pub fn render(&self, add_rows: impl FnOnce(&mut Rows<'_>)) -> Html {
        let mut rows = Rows {
            table: self,
            lines: Vec::new(),
        };
        add_rows(&mut rows);
        if rows.lines.is_empty() {
            return Html::default();
        }
        let selected = (rows.lines.iter()).position(|line| line.row.key == self.selected);
        let lines = rows.lines.into_iter().enumerate();
        // With keys, the focus stays on its row when others unfold. The keys must be unique.
        let mut uses = BTreeMap::<String, usize>::new();
        let lines = lines.map(|(index, line)| {
            let uses = uses.entry(line.row.key.clone()).or_default();
            *uses += 1;
            let key = format!("{uses} {}", line.row.key);
            self.render_line(line, key, index, selected)
        });
        let headings = (self.columns.iter())
            .map(|&Column(title, class)| html! { <th scope="col" {class}>{ title }</th> });
        html! {
            <table class="grouped" id={self.id}>
                <thead><tr>{ for headings }</tr></thead>
                <tbody>{ for lines }</tbody>
            </table>
        }
    }

    fn render_line(&self, line: Line, key: String, index: usize, selected: Option<usize>) -> Html {
        let Line {
            row,
            is_open,
            on_activate,
        } = line;
        let is_selected = selected == Some(index);
        let last = row.cells.len();
        let span =
            |column: usize| (column == last).then(|| (self.columns.len() - last).to_string());
        let cells = (1..).zip(row.cells).map(|(column, cell)| {
            let class = self.columns.get(column).map(|Column(_, class)| *class);
            html! { <td {class} colspan={span(column)}>{ cell }</td> }
        });
        let class = classes!(
            row.class,
            row.is_child.then_some("child"),
            is_selected.then_some("on")
        );
        let onkeydown = self.key_handler(index, is_open, on_activate.clone());
        html! {
            <tr {key} {class} data-row={row.key} onclick={on_activate.reform(|_| ())}>
                <th scope="row" colspan={span(0)}>
                    <button id={button_id(self.id, index)} class="plain" {onkeydown}
                            tabindex={if index == selected.unwrap_or(0) { "0" } else { "-1" }}
                            aria-expanded={is_open.map(|open| open.to_string())}
                            aria-current={is_selected.then_some("true")}>
                        { row.name }
                    </button>
                </th>
                { for cells }
            </tr>
        }
    }

    fn key_handler(
        &self,
        index: usize,
        is_open: Option<bool>,
        on_activate: Callback<()>,
    ) -> Callback<KeyboardEvent> {
        let table = self.id;
        Callback::from(move |event: KeyboardEvent| {
            match (event.key().as_str(), is_open) {
                ("ArrowDown", _) => focus_by_id(&button_id(table, index + 1)),
                ("ArrowUp", _) => focus_by_id(&button_id(table, index.saturating_sub(1))),
                ("ArrowRight", Some(false)) | ("ArrowLeft", Some(true)) => on_activate.emit(()),
                _ => return,
            }
            event.prevent_default();
        })
    }
}

fn button_id(table: &str, index: usize) -> String {
    format!("{table}-{index}")
}
