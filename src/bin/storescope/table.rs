//! Lays out a table within a width. Its cells are wrapped, the widest first.

use crate::wrap::{pad_to_width, wrap_line};
use textwrap::core::display_width;

/// How the columns of a table are set.
#[derive(Clone, Copy)]
pub struct TableStyle {
    /// The columns from this one on hold counts, and are aligned to the right.
    pub first_count: usize,
    pub gap: usize,
    /// A table is wider only if its words are, because no path or number is broken.
    pub width: usize,
}

impl TableStyle {
    /// Returns the lines for `rows`, which all have the same number of cells.
    pub fn lines(self, rows: &[Vec<String>]) -> Vec<String> {
        let widths = self.column_widths(rows);
        let mut lines = Vec::new();
        for row in rows {
            let cells: Vec<_> = row
                .iter()
                .zip(&widths)
                .map(|(cell, width)| wrap_line(cell, *width))
                .collect();
            for index in 0..cells.iter().map(Vec::len).max().unwrap_or(0) {
                let parts = cells
                    .iter()
                    .zip(&widths)
                    .enumerate()
                    .map(|(column, (cell, width))| {
                        let text = cell.get(index).map_or("", String::as_str);
                        if column < self.first_count {
                            pad_to_width(text, *width)
                        } else {
                            pad_to_width("", width.saturating_sub(display_width(text))) + text
                        }
                    });
                let line = parts.collect::<Vec<_>>().join(&" ".repeat(self.gap));
                lines.push(line.trim_end().to_owned());
            }
        }
        lines
    }

    fn column_widths(self, rows: &[Vec<String>]) -> Vec<usize> {
        let widest = |column: usize, width: usize| {
            let lines = rows.iter().flat_map(|row| wrap_line(&row[column], width));
            lines.map(|line| display_width(&line)).max().unwrap_or(0)
        };
        let columns = 0..rows.first().map_or(0, Vec::len);
        let mut widths: Vec<_> = columns
            .clone()
            .map(|column| widest(column, self.width))
            .collect();
        let least: Vec<_> = columns.clone().map(|column| widest(column, 1)).collect();
        let gaps = self.gap * columns.len().saturating_sub(1);
        while widths.iter().sum::<usize>() + gaps > self.width
            && let Some(column) = (columns
                .clone()
                .filter(|column| widths[*column] > least[*column]))
            .max_by_key(|column| widths[*column])
        {
            widths[column] -= 1;
        }
        widths
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_is_wrapped_to_its_width_without_breaking_a_word() {
        let rows = [["", "Lost"], ["Repair the commit log first", "12"]]
            .map(|row| row.map(String::from).to_vec());
        let lines = |width| {
            TableStyle {
                first_count: 1,
                gap: 2,
                width,
            }
            .lines(&rows)
        };
        assert_eq!(lines(80)[1], "Repair the commit log first    12");
        assert_eq!(lines(23)[1..], ["Repair the commit    12", "log first"]);
        assert_eq!(lines(5)[1], "Repair    12");
    }
}
