//! The overview of the explorer: where the tile of each condition lies, and what it shows.
//!
//! A *layer* is one figure for all tiles, such as the advised team size. The tiles show one layer at a time.

use std::collections::BTreeMap;

use crate::experiment::summary::law_test::{HOLDS_WITHIN, LawOutcome};
use crate::experiment::summary::verdict::LawVerdict;
use crate::report::listed;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::explorer::builder::{Builder, SCALING};
use crate::report::sweeps::sweep_answer::explorer::columns::{SPEEDUP, SPENDING, TIME};
use crate::report::sweeps::sweep_answer::explorer::data::{Condition, ConditionAxis, Layer, Overview, Spark};
use crate::report::sweeps::sweep_answer::explorer::grid::ConditionRows;
use crate::report::sweeps::sweep_summary::serial_law;
use crate::report::wording::conditions::capitalised;

/// Up to this many columns and rows, each tile has a text and a curve.
const MOST_COLUMNS: usize = 12;
const MOST_ROWS: usize = 16;
/// The same limit for the tiles of a single axis, which run over several lines.
const MOST_WRAPPED: usize = 40;
/// A dense overview labels at most this many of its columns and rows.
const DENSE_COLUMN_TICKS: usize = 6;
const DENSE_ROW_TICKS: usize = 28;
/// The number of shades from the lowest value to the highest. They have the numbers 0 to 4.
const SHADES: usize = 5;
/// The shades of a prediction that is undecided, that holds and that misses, and of a tile without a value.
const UNDECIDED: usize = 5;
const HOLDS: usize = 6;
const MISSES: usize = 7;
const BLANK: usize = 8;

/// The text and the shade of a tile.
type Tile = (String, usize);

impl Builder<'_> {
    /// Arranges the tiles, fills them in, and drops the ticks of `axes` that have no room. Returns `None` if there is
    /// only one condition.
    pub(super) fn overview(
        &self,
        axes: &mut [ConditionAxis],
        conditions: &mut [Condition],
        is_thinned: bool,
    ) -> Option<Overview> {
        if axes.is_empty() {
            return None;
        }

        let (rows, columns) = self.sides();
        let is_wrapped = axes.len() == 1;
        let is_dense = if is_wrapped {
            self.count(&columns) > MOST_WRAPPED
        } else {
            self.count(&columns) > MOST_COLUMNS || self.count(&rows) > MOST_ROWS
        };
        for (side, most_ticks) in [(&columns, DENSE_COLUMN_TICKS), (&rows, DENSE_ROW_TICKS)] {
            if is_dense && let Some(&axis) = side.last() {
                thin_ticks(&mut axes[axis], most_ticks);
            }
        }

        let mut layers = Vec::new();
        for (mut layer, tiles) in self.layers() {
            for (condition, tile) in conditions.iter_mut().zip(tiles) {
                condition.tile.push(tile);
            }
            if !is_dense {
                layer.note = format!("{} {}", layer.note, self.spark_note());
            }
            layers.push(layer);
        }
        if !is_dense {
            for (condition, spark) in conditions.iter_mut().zip(self.sparks()) {
                condition.spark = spark;
            }
        }

        let all = if is_thinned { "" } else { "All " };
        let title = format!("{all}{} conditions", number::count(conditions.len() as u64));
        let caption = self.caption(&rows, &columns);
        Some(Overview { title, caption, columns, rows, is_dense, is_wrapped, layers })
    }

    /// Counts the combinations of some axes of conditions.
    fn count(&self, axes: &[usize]) -> usize {
        axes.iter().map(|&axis| self.grid.axes[axis].count()).product()
    }

    /// Returns the axes down the side and across the top. The axis with the largest effect runs down and the next one
    /// across. Up to two more are nested around them, if there is room.
    fn sides(&self) -> (Vec<usize>, Vec<usize>) {
        let view = self.view();
        let effects = self.answer.summary().parts.first().map_or(&[][..], |part| &part.best.effects);
        let is_scaling = |index: usize| view.sweep.axes[self.grid.axes[index].axes[0]] == SCALING;
        let mut ranked: Vec<usize> = (0..self.grid.axes.len()).collect();
        ranked.sort_by_key(|&index| {
            let name = view.axis_name(self.grid.axes[index].axes[0]);
            (is_scaling(index), effects.iter().position(|effect| effect.name == name).unwrap_or(effects.len()))
        });
        let [first, second, others @ ..] = &ranked[..] else { return (Vec::new(), ranked) };

        let mut rows = vec![*first];
        let mut columns = vec![*second];
        // A long axis makes narrow columns, which is better than a page of rows.
        if self.count(&rows) > MOST_ROWS.max(self.count(&columns)) {
            std::mem::swap(&mut rows, &mut columns);
        }

        let mut others = others.to_vec();
        others.sort_by_key(|&axis| !is_scaling(axis));
        for axis in others {
            let fits = |side: &[usize], most| side.len() == 1 && self.count(&[axis, side[0]]) <= most;
            let fits_columns = fits(&columns, MOST_COLUMNS);
            if fits(&rows, MOST_ROWS) && (is_scaling(axis) || !fits_columns) {
                rows.insert(0, axis);
            } else if fits_columns {
                columns.insert(0, axis);
            }
        }
        (rows, columns)
    }

    fn caption(&self, rows: &[usize], columns: &[usize]) -> String {
        let name = |index: usize| self.axis_name(self.grid.axes[index].axes[0]);
        let across = name(columns[columns.len() - 1]);
        let mut sentences = vec![match rows.last() {
            Some(&down) => format!("Rows: {}. Columns: {across}.", name(down)),
            None => format!("By {across}."),
        }];

        let held = (0..self.grid.axes.len()).filter(|axis| !rows.contains(axis) && !columns.contains(axis));
        let held: Vec<String> = held.map(name).collect();
        if !held.is_empty() {
            sentences.push(format!("The controls set the {}.", listed(&held)));
        }
        sentences.push("Choose a tile.".to_owned());
        sentences.join(" ")
    }

    fn first_curve<'c>(&self, condition: &'c ConditionRows) -> &'c [Option<usize>] {
        &condition.curves[self.first_team(condition)]
    }

    /// Returns true if tiles show the advised team size. Otherwise they show the last step.
    fn shows_advice(&self) -> bool {
        self.view().is_along_agents() && self.has_advice
    }

    /// Returns the row that the tile of a condition shows.
    fn tile_row(&self, condition: &ConditionRows) -> Option<usize> {
        if self.shows_advice() {
            self.advised(condition)
                .first()
                .copied()
                .or_else(|| self.decided_row(&condition.rows).filter(|&row| self.is_open(row)))
        } else {
            *self.first_curve(condition).last()?
        }
    }

    fn is_open(&self, row: usize) -> bool {
        self.view().findings.summary.is_open(row)
    }

    fn layers(&self) -> Vec<(Layer, Vec<Tile>)> {
        let view = self.view();
        let rows: Vec<Option<usize>> = self.grid.conditions.iter().map(|condition| self.tile_row(condition)).collect();
        let mut layers = Vec::new();
        if self.shows_advice() {
            layers.push(self.size_layer(&rows));
        }

        let last_step = self.grid.steps.examples[self.grid.steps.count() - 1];
        let scope = if self.shows_advice() {
            format!("with the advised {}", self.size_name())
        } else {
            format!("with {}", view.label(last_step, &self.grid.steps.axes))
        };
        // A time is too long for a small tile, so it only stands in for a speedup over sizes.
        let pace = if view.is_along_agents() && self.values.measure(SPEEDUP).is_some() { SPEEDUP } else { TIME };
        let is_shown = |key: &'static str| key == pace || key == "quality" || SPENDING.contains(&key);
        for measure in self.values.measures.iter().filter(|measure| is_shown(measure.key)) {
            let values = rows.iter().map(|&row| Some((measure.means[row?]?, self.values.text(measure, row?))));
            let (tiles, shades) = shaded(&values.collect::<Vec<_>>());
            let note = format!("Each tile gives the {} {scope}.", measure.label.to_lowercase());
            layers.push((Layer { id: measure.key, label: measure.label.clone(), shades, note }, tiles));
        }

        let verdicts: Vec<Option<&LawVerdict>> =
            self.grid.conditions.iter().map(|condition| self.verdict(self.first_curve(condition))).collect();
        layers.extend(share_layer(&verdicts));
        layers.extend(prediction_layer(&verdicts));
        layers
    }

    fn size_name(&self) -> &'static str {
        let terms = self.view().terms();
        if terms.is_workflow { terms.candidate() } else { "team size" }
    }

    fn size_layer(&self, rows: &[Option<usize>]) -> (Layer, Vec<Tile>) {
        let sizes = rows.iter().map(|row| row.map(|row| self.view().sweep.rows[row].agents));
        let values: Vec<_> = sizes.map(|size| size.map(|size| (f64::from(size), size.to_string()))).collect();
        let (mut tiles, shades) = shaded(&values);

        let mut doubt = "";
        let mut plus = "";
        for ((text, _), row) in tiles.iter_mut().zip(rows) {
            if row.is_some_and(|row| self.is_open(row)) {
                text.push('+');
                plus = " A plus means that more agents keep helping.";
            } else if row.is_some_and(|row| !self.is_settled(row)) {
                text.push('?');
                doubt = " A question mark means that more runs could change it.";
            }
        }
        let note = format!("Each tile gives the advised {}.{plus}{doubt}", self.size_name());
        (Layer { id: "size", label: capitalised(self.size_name()), shades, note }, tiles)
    }

    fn spark_note(&self) -> String {
        let figure = self.values.measures[self.first_measure()].label.to_lowercase();
        let dot = if self.shows_advice() { ", with a dot at the advised size" } else { "" };
        format!("The line is the {figure} by {}{dot}.", self.axis_name(self.grid.steps.axes[0]))
    }

    /// Returns the small curve of each tile. All tiles with the same kind of work share their scale.
    fn sparks(&self) -> Vec<Spark> {
        let measure = &self.values.measures[self.first_measure()];
        let ranges = [false, true].map(|is_scaled| {
            let conditions = self.grid.conditions.iter().filter(|condition| self.is_scaled(condition) == is_scaled);
            let rows: Vec<usize> = conditions.flat_map(|condition| condition.rows.iter().copied()).collect();
            measure.range(&rows, &[], None, self.grid.range.is_log)
        });

        let mut sparks = Vec::new();
        for condition in &self.grid.conditions {
            let range = ranges[usize::from(self.is_scaled(condition))];
            let place = |row: usize| {
                let x = 100.0 * self.grid.range.share(self.view().x(row)?);
                Some(format!("{x:.0},{:.0}", 100.0 - 100.0 * range.share(measure.means[row]?)))
            };
            let line: Vec<String> = self.first_curve(condition).iter().filter_map(|&row| place(row?)).collect();
            let dot = if self.shows_advice() { self.advised(condition).first().copied().and_then(place) } else { None };
            sparks.push(Spark { line: line.join(" "), dot });
        }
        sparks
    }
}

fn thin_ticks(axis: &mut ConditionAxis, most: usize) {
    let stride = axis.values.len().div_ceil(most);
    for value in axis.values.chunks_mut(stride).flat_map(|values| values.iter_mut().skip(1)) {
        value.tick.clear();
    }
}

fn blank() -> Tile {
    (number::NONE.to_owned(), BLANK)
}

fn share_layer(verdicts: &[Option<&LawVerdict>]) -> Option<(Layer, Vec<Tile>)> {
    let shares = verdicts.iter().map(|verdict| verdict.and_then(LawVerdict::share_of_law));
    let values: Vec<_> = shares.map(|share| share.map(|share| (share, number::percent(share)))).collect();
    if values.iter().all(Option::is_none) {
        return None;
    }

    let occurs = |is_scaled: &bool| verdicts.iter().flatten().any(|verdict| verdict.is_scaled == *is_scaled);
    let laws: Vec<&str> = [false, true].into_iter().filter(occurs).map(serial_law).collect();
    let (tiles, shades) = shaded(&values);
    let note = "Each tile gives the share of the law's speedup that its curve reaches at the largest size.";
    Some((Layer { id: "law", label: laws.join(", "), shades, note: note.to_owned() }, tiles))
}

fn prediction_layer(verdicts: &[Option<&LawVerdict>]) -> Option<(Layer, Vec<Tile>)> {
    let tests = verdicts.iter().map(|verdict| Some(verdict.and_then(LawVerdict::quoted_prediction)?.test));
    if tests.clone().all(|test| test.is_none()) {
        return None;
    }

    let tolerance = number::percent(HOLDS_WITHIN);
    let mut shades = vec![String::new(); BLANK];
    let mut tiles = Vec::new();
    for test in tests {
        let Some(test) = test else {
            tiles.push(blank());
            continue;
        };
        let (shade, meaning) = match test.outcome {
            LawOutcome::Holds => (HOLDS, format!("within {tolerance}")),
            LawOutcome::Undecided => (UNDECIDED, "more runs would tell".to_owned()),
            LawOutcome::Misses => (MISSES, format!("over {tolerance} off")),
        };
        shades[shade] = meaning;
        tiles.push((number::whole_percent(test.error().abs()), shade));
    }

    let note = "Each tile gives the error of Gunther's prediction for its curve. There is none for a \
                growing job, or for a curve that follows Amdahl's law or ends at a hard limit.";
    Some((Layer { id: "gunther", label: "Gunther".to_owned(), shades, note: note.to_owned() }, tiles))
}

/// Shades values, each given with its text, by their rank. Equal texts get the same shade. Also returns the range of
/// the texts in each shade.
fn shaded(values: &[Option<(f64, String)>]) -> (Vec<Tile>, Vec<String>) {
    let mut sorted: Vec<&(f64, String)> = values.iter().flatten().collect();
    sorted.sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut texts: Vec<&str> = sorted.iter().map(|(_, text)| text.as_str()).collect();
    texts.dedup();

    let mut shade_of = BTreeMap::new();
    let mut groups: Vec<Vec<&str>> = vec![Vec::new(); SHADES];
    for (rank, &text) in texts.iter().enumerate() {
        // A few values are spread over all shades, so that they differ most.
        let shade = if texts.len() > SHADES {
            rank * SHADES / texts.len()
        } else {
            rank * (SHADES - 1) / (texts.len() - 1).max(1)
        };
        shade_of.insert(text, shade);
        groups[shade].push(text);
    }

    let ranges = groups.iter().map(|texts| match texts[..] {
        [first, .., last] => format!("{first} to {last}"),
        _ => texts.concat(),
    });
    let tiles = values.iter().map(|value| match value {
        Some((_, text)) => (text.clone(), shade_of[text.as_str()]),
        None => blank(),
    });
    (tiles.collect(), ranges.collect())
}
