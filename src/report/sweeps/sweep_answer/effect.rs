//! The answer of a sweep in which there is no team to choose. It says how much the results differ between the points.
//!
//! For example: "The cost ranges from $1.00 (A) to $4.00 (B), while the time goes from 9m 10s to 5m 42s." The figure
//! that opens the sentence is called the leading figure.

use crate::experiment::PointResult;
use crate::experiment::advice::TeamOutcome;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::sweep_answer::columns::whole_count;
use crate::report::sweeps::sweep_answer::view::SweepView;
use crate::report::wording::conditions::tied_points;
use crate::report::wording::terms::time_name;
use crate::scaling::Proportion;

/// The answer starts with the completion rate or the quality if it differs by at least this much between points.
const NOTABLE_SHARE: f64 = 0.05;
const COMPLETION: &str = "completion rate";

/// The values of one figure, such as the cost, at all points of the sweep.
struct Series {
    title: &'static str,
    /// Formats a value.
    show: fn(f64) -> String,
    /// One value for each row of the sweep, or `None` where the figure is unknown.
    values: Vec<Option<f64>>,
}

/// The value of a figure in one row of the sweep.
#[derive(Clone, Copy)]
struct RowValue {
    row: usize,
    value: f64,
}

impl Series {
    /// Returns the lowest and the highest value, or `None` if they look the same when formatted.
    fn extremes(&self) -> Option<[RowValue; 2]> {
        let known =
            self.values.iter().enumerate().filter_map(|(row, value)| value.map(|value| RowValue { row, value }));
        let lowest = known.clone().min_by(|a, b| a.value.total_cmp(&b.value))?;
        let highest = known.max_by(|a, b| a.value.total_cmp(&b.value))?;

        let look_different = (self.show)(lowest.value) != (self.show)(highest.value);
        look_different.then_some([lowest, highest])
    }

    /// Returns the rows whose value is formatted like `value`.
    fn rows_showing(&self, value: f64) -> Vec<usize> {
        let shown = Some((self.show)(value));
        (0..self.values.len()).filter(|&row| self.values[row].map(self.show) == shown).collect()
    }

    /// Returns the value of some rows as it is shown, if it is the same for all of them.
    fn common_value(&self, rows: &[usize]) -> Option<String> {
        let shown = self.values[*rows.first()?].map(self.show);
        if rows.iter().all(|&row| self.values[row].map(self.show) == shown) { shown } else { None }
    }

    /// Returns the highest value minus the lowest.
    fn spread(&self) -> f64 {
        self.extremes().map_or(0.0, |[lowest, highest]| highest.value - lowest.value)
    }

    /// Returns the highest value divided by the lowest.
    fn ratio(&self) -> f64 {
        self.extremes().map_or(1.0, |[lowest, highest]| highest.value / lowest.value)
    }
}

/// Builds a series by reading `figure` from the outcome of each point.
fn team_series(
    view: &SweepView<'_>,
    title: &'static str,
    show: fn(f64) -> String,
    figure: fn(&TeamOutcome) -> f64,
) -> Series {
    Series { title, show, values: view.advice.outcomes.iter().map(|team| team.as_ref().map(figure)).collect() }
}

fn time_series(view: &SweepView<'_>) -> Series {
    team_series(view, time_name(view.findings.focus.time()), number::seconds, |team| {
        let (_, time) = team.judged();
        time.mean
    })
}

/// Returns the cost of each point, or its tokens if nothing has a price, or its calls if nobody stated tokens.
fn spending_series(view: &SweepView<'_>) -> Series {
    if view.advice.outcomes.iter().flatten().any(|team| team.cost.is_some()) {
        team_series(view, "cost", number::money, |team| team.cost.map_or(0.0, |cost| cost.mean))
    } else if view.hides_tokens {
        let values = view.sweep.rows.iter().map(PointResult::served_calls).collect();
        Series { title: "number of calls", show: whole_count, values }
    } else {
        team_series(view, "token use", number::tokens, |team| team.tokens)
    }
}

/// Returns true if the user asked about cost, or if there is no team to choose and the cost varies more than the time.
pub(super) fn is_about_cost(view: &SweepView<'_>) -> bool {
    if matches!(view.advice.metric.as_str(), "cost" | "tokens") {
        return true;
    }
    view.advice.choices.is_empty() && spending_series(view).ratio() > time_series(view).ratio()
}

/// Returns the figures that differ between the points, the leading figure first.
fn varying_figures(view: &SweepView<'_>) -> Vec<Series> {
    let rows = &view.sweep.rows;
    let mut figures = Vec::new();

    let asks_for_time = matches!(view.advice.metric.as_str(), "makespan_s" | "response_s" | "request_p95_s");
    if !asks_for_time {
        let values = (0..rows.len()).map(|row| Some(view.value(row)?.estimate)).collect();
        figures.push(Series { title: view.title, show: view.show, values });
    }

    let completed_shares = rows.iter().map(|row| Some(row.completed as f64 / row.runs.max(1) as f64)).collect();
    let completion = Series { title: COMPLETION, show: number::percent, values: completed_shares };
    let quality = team_series(view, "quality", number::quality, |team| team.quality.mean);
    for series in [completion, quality] {
        if series.spread() >= NOTABLE_SHARE {
            figures.push(series);
        }
    }

    let time = time_series(view);
    let spending = spending_series(view);
    if spending.ratio() > time.ratio() {
        figures.extend([spending, time]);
    } else {
        figures.extend([time, spending]);
    }

    figures.retain(|series| series.extremes().is_some());
    figures
}

/// States the range of the leading figure, and how the next figure changes between the two ends of that range.
pub(super) fn sentence(view: &SweepView<'_>) -> Option<String> {
    let figures = varying_figures(view);
    let Some(leading) = figures.first() else {
        let team = view.advice.outcomes.iter().flatten().next()?;
        return Some(format!("Every point with a completed run takes {}.", view.figures(team)));
    };

    let [lowest, highest] = leading.extremes()?;
    let low_rows = leading.rows_showing(lowest.value);
    let high_rows = leading.rows_showing(highest.value);

    // The conditions usually suffice to name a point. In a sampled design the team size differs too.
    let agents_in = |row: usize| view.sweep.rows[row].agents;
    let has_one_size = low_rows.iter().chain(&high_rows).all(|&row| agents_in(row) == agents_in(lowest.row));
    let all_axes: Vec<usize> = (0..view.sweep.axes.len()).collect();
    let naming_axes = if has_one_size { &view.advice.conditions } else { &all_axes };
    let describe = |value: f64| format!("{} ({})", (leading.show)(value), points_at(view, leading, value, naming_axes));

    // The other figures leave out the failed runs, so next to the completion rate they would suggest a false trade-off.
    let second_clause = if leading.title == COMPLETION || view.advice.metric == "completed" {
        completion_margin(view, [lowest.row, highest.row])
    } else {
        let mut others = figures.iter().filter(|other| other.title != leading.title);
        others.find_map(|other| change_between(other, &low_rows, &high_rows))
    };

    Some(format!(
        "The {} ranges from {} to {}{}.",
        leading.title,
        describe(lowest.value),
        describe(highest.value),
        second_clause.unwrap_or_default()
    ))
}

/// Returns a clause such as ", while the time goes from 9m 10s to 5m 42s". Each set of rows must show a single
/// value, and the two values must differ.
fn change_between(series: &Series, from_rows: &[usize], to_rows: &[usize]) -> Option<String> {
    let from = series.common_value(from_rows)?;
    let to = series.common_value(to_rows)?;
    (from != to).then(|| format!(", while the {} goes from {from} to {to}", series.title))
}

/// Names the points at which a figure has a value.
fn points_at(view: &SweepView<'_>, series: &Series, value: f64, axes: &[usize]) -> String {
    let names: Vec<String> = series.rows_showing(value).into_iter().map(|row| view.label(row, axes)).collect();
    tied_points(&names)
}

/// States the margin of the completion rates of two rows; `None` if neither has both finished and failed runs.
fn completion_margin(view: &SweepView<'_>, rows: [usize; 2]) -> Option<String> {
    let rows = rows.map(|row| &view.sweep.rows[row]);
    if rows.iter().all(|row| row.completed == 0 || row.completed == row.runs) {
        return None;
    }

    let shares = rows.map(|row| Proportion::new(row.completed as u64, row.runs as u64));
    let margins = shares.iter().map(|share| (share.high - share.estimate()).max(share.estimate() - share.low));
    let points = (100.0 * margins.fold(0.0, f64::max)).ceil();
    Some(format!(", within {} (95 % confidence)", plural(points as u32, "point")))
}

/// Compares the largest teams by the metric that the user asked for: "The quality is 80 % with A, but 95 % with B."
pub(super) fn among_largest(view: &SweepView<'_>) -> Option<String> {
    let rows = &view.sweep.rows;
    let largest_size = rows.iter().map(|row| row.agents).max()?;
    let value_if_largest = |row: usize| {
        if rows[row].agents != largest_size {
            return None;
        }
        Some(view.value(row)?.estimate)
    };
    let series = Series { title: view.title, show: view.show, values: (0..rows.len()).map(value_if_largest).collect() };

    let axes = view.axes_without_size();
    let describe =
        |end: RowValue| format!("{} with {}", (view.show)(end.value), points_at(view, &series, end.value, &axes));
    let [lowest, highest] = series.extremes()?.map(describe);
    Some(format!("The {} is {lowest}, but {highest}.", view.title))
}
