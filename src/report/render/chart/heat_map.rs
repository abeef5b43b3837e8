//! A grid of coloured cells that carry their values as text, so that colour is never the only cue.

use crate::report::render::chart::style::{STYLE, colour_class};
use crate::report::render::chart::svg::{Svg, width};

const ROW_HEIGHT: f64 = 40.0;
/// The distance from the top of a row to the baseline of a single line of text.
const ROW_BASELINE: f64 = 23.0;
const TOP: f64 = 44.0;
/// A column has room for a text of at least this width.
const MIN_TEXT_WIDTH: f64 = 40.0;
/// The estimated width of a text is enlarged by this factor, as a safety margin.
const TEXT_WIDTH_FACTOR: f64 = 1.15;
const CELL_PADDING: f64 = 12.0;
/// A heat map. Its size follows from its labels, which are never cut.
pub(crate) struct HeatMap {
    pub(crate) title: String,
    /// Title and labels of the columns.
    pub(crate) columns: (String, Vec<String>),
    /// Title and labels of the rows.
    pub(crate) rows: (String, Vec<String>),
    /// By row and column.
    pub(crate) cells: Vec<Vec<Option<HeatCell>>>,
}

pub(crate) struct HeatCell {
    pub(crate) text: String,
    /// Strength of the colour, from 0 to 1.
    pub(crate) strength: f64,
}

impl HeatMap {
    pub(crate) fn to_svg(&self, is_file: bool) -> String {
        let (column_title, column_labels) = &self.columns;
        let (row_title, row_labels) = &self.rows;

        let filled_cells = self.cells.iter().flatten().filter_map(Option::as_ref);
        let cell_texts = filled_cells.map(|cell| &cell.text);
        let text_width = widest(cell_texts.chain(column_labels)).max(MIN_TEXT_WIDTH);
        let column_width = text_width * TEXT_WIDTH_FACTOR + CELL_PADDING;
        let left = widest(row_labels.iter().chain([row_title])) + 14.0;
        let grid_width = column_width * column_labels.len() as f64;
        let title_room = width(column_title).max(grid_width);
        let height = TOP + ROW_HEIGHT * row_labels.len() as f64 + 4.0;

        let mut svg =
            Svg::new(left + title_room + 4.0, height, &self.title, &self.description(), is_file.then_some(STYLE));
        svg.text("mid faint", left + title_room / 2.0, 16.0, column_title);
        svg.text("end faint", left - 8.0, TOP - 8.0, row_title);
        for (column, label) in column_labels.iter().enumerate() {
            svg.text("mid", left + column_width * (column as f64 + 0.5), TOP - 8.0, label);
        }

        for (row, (label, cells)) in row_labels.iter().zip(&self.cells).enumerate() {
            let y = TOP + ROW_HEIGHT * row as f64;
            svg.text("end", left - 8.0, y + ROW_BASELINE, label);
            for (column, cell) in cells.iter().enumerate() {
                let x = left + column_width * column as f64;
                match cell {
                    Some(cell) => cell.draw(&mut svg, x, y, column_width),
                    None => svg.text("mid faint", x + column_width / 2.0, y + ROW_BASELINE, "none"),
                }
            }
        }
        svg.finish()
    }

    /// Lists the cells for screen readers.
    fn description(&self) -> String {
        let (_, column_labels) = &self.columns;
        let (row_title, row_labels) = &self.rows;

        let mut rows = Vec::new();
        for (label, cells) in row_labels.iter().zip(&self.cells) {
            let cells = column_labels.iter().zip(cells).map(|(column, cell)| match cell {
                Some(cell) => format!("{column}: {}", cell.text),
                None => format!("{column}: none"),
            });
            rows.push(format!("{} {label}. {}", row_title, cells.collect::<Vec<_>>().join(", ")));
        }
        rows.join("; ")
    }
}

impl HeatCell {
    /// Draws the cell with its top left corner at (`x`, `y`).
    fn draw(&self, svg: &mut Svg, x: f64, y: f64, column_width: f64) {
        // At most half opaque, which keeps the text legible on light and dark paper.
        let opacity = 0.06 + 0.44 * self.strength.clamp(0.0, 1.0);
        svg.push(&format!(
            "<rect class=\"bar {}\" x=\"{x:.1}\" y=\"{y:.1}\" width=\"{:.1}\" height=\"{}\" fill-opacity=\"{:.2}\"/>",
            colour_class(0),
            column_width - 2.0,
            ROW_HEIGHT - 2.0,
            opacity
        ));

        svg.text("mid small", x + column_width / 2.0, y + ROW_BASELINE, &self.text);
    }
}

fn widest<'a>(texts: impl Iterator<Item = &'a String>) -> f64 {
    texts.map(|text| width(text)).fold(0.0, f64::max)
}
