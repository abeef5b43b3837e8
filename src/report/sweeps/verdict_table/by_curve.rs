//! The verdicts on a few curves, with a column for each curve. What is the same for all curves becomes a line.

use unicode_width::UnicodeWidthStr;

use crate::experiment::causes::Cause;
use crate::experiment::summary::law_test::LawOutcome;
use crate::experiment::summary::verdict::LawVerdict;
use crate::problem::one_line;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::content::{LIMIT, VerdictTable, WIDTH, at_largest_sizes, job_name};
use crate::report::sweeps::verdict_table::{one_curve, shape};
use crate::report::wording::findings::FindingWords;
use crate::report::wording::findings::laws::{self, GUNTHER, bounding_law};
use crate::report::wording::{causes, conditions};

/// The spaces before each column.
const COLUMN_GAP: usize = 2;
/// The table has a row for at most this many causes.
const MOST_CAUSES: usize = 3;

/// The subject of a row, and its cell for each curve.
type Row = (String, Vec<Option<String>>);

/// Collects the rows and the lines on some curves.
struct Comparison<'a> {
    words: &'a FindingWords<'a>,
    curves: &'a [&'a LawVerdict],
    rows: Vec<Row>,
    verdicts: VerdictTable,
    /// True if every curve of the sweep is among the `curves`, so that a line can speak for all without naming them.
    has_all_curves: bool,
}

pub(super) fn table(words: &FindingWords<'_>, curves: &[&LawVerdict]) -> VerdictTable {
    let has_all_curves = curves.len() == words.summary.verdicts.curves.len();
    let mut comparison =
        Comparison { words, curves, rows: Vec::new(), verdicts: VerdictTable::default(), has_all_curves };
    if curves.iter().all(|curve| words.explaining_limit(curve).is_some()) {
        comparison.add_limits();
    } else {
        comparison.add_bounding_law(false);
        comparison.add_bounding_law(true);
        comparison.add_gunther();
    }
    comparison.add_losses();
    comparison.add_shapes();

    let Comparison { mut rows, mut verdicts, .. } = comparison;
    if !rows.is_empty() {
        let has_both_jobs = words.summary.parts.len() > 1;
        let all: Vec<usize> = (0..curves.len()).collect();
        rows.insert(0, titles(words, curves, has_both_jobs));
        verdicts.table.parts = split_by_width(&rows, &all);
        verdicts.table.whole = Some(table_of(&rows, &all));
        if has_both_jobs && verdicts.table.parts.len() > 1 {
            verdicts.table.parts = split_by_job(words, curves, rows);
        }
        verdicts.table.parts.retain(|part| !part.rows().is_empty());
    }
    verdicts
}

/// Lays out the fixed and the growing jobs apart. The corners name the job, so that the titles need not.
fn split_by_job(words: &FindingWords<'_>, curves: &[&LawVerdict], mut rows: Vec<Row>) -> Vec<Table> {
    let mut tables = Vec::new();
    for is_scaled in [false, true] {
        let (corner, titles) = titles(words, curves, false);
        rows[0] = (format!("{corner}, {}", job_name(is_scaled)), titles);
        let of_job: Vec<usize> = (0..curves.len()).filter(|&index| curves[index].is_scaled == is_scaled).collect();
        tables.extend(split_by_width(&rows, &of_job));
    }
    tables
}

/// Returns the value if all items have the same.
fn common<T: PartialEq>(mut items: impl Iterator<Item = Option<T>>) -> Option<T> {
    let first = items.next()??;
    items.all(|item| item.as_ref() == Some(&first)).then_some(first)
}

/// Returns the head of the table. Its corner names the team that the figures are about.
fn titles(words: &FindingWords<'_>, curves: &[&LawVerdict], names_jobs: bool) -> Row {
    let corner = match common(curves.iter().map(|curve| Some(curve.largest()?.agents))) {
        Some(agents) => format!("at {}", words.terms.in_short(agents, "")),
        None => at_largest_sizes(curves.iter().copied()),
    };

    let mut titles = Vec::new();
    for curve in curves {
        let settings = words.summary.curve_settings(curve.last_point());
        let mut parts: Vec<String> = settings.chunks(1).map(conditions::phrase).collect();
        if names_jobs {
            parts.push(job_name(curve.is_scaled).to_owned());
        }
        titles.push(Some(parts.join(", ")));
    }
    (corner, titles)
}

impl Comparison<'_> {
    /// Adds a row, unless it is empty.
    fn add_row(&mut self, subject: &str, cell: impl Fn(&LawVerdict) -> Option<String>) {
        let cells: Vec<Option<String>> = self.curves.iter().map(|curve| cell(curve)).collect();
        if cells.iter().any(Option::is_some) {
            self.rows.push((subject.to_owned(), cells));
        }
    }

    fn add_shapes(&mut self) {
        let words = self.words;
        match common(self.curves.iter().map(|curve| shape::sentence(words, curve))) {
            Some(text) if self.has_all_curves => self.verdicts.lines.insert(0, (shape::LABEL, text)),
            _ => self.add_row("shape, by agents", |curve| shape::cell(words, curve)),
        }
    }

    /// Adds the capacities that explain the curves, in place of the laws.
    fn add_limits(&mut self) {
        let words = self.words;
        match common(self.curves.iter().map(|curve| words.explaining_limit(curve))) {
            Some(text) if self.has_all_curves => self.verdicts.lines.push((LIMIT, text)),
            _ => self.add_row("limit that explains the curve", |curve| {
                let limit = curve.ceiling_below_law().map_or(curve.best()?.speedup.estimate, |bound| bound.speedup);
                Some(format!("{} {}", causes::label(curve.explaining_capacity()?), words.speedup(limit)))
            }),
        }
    }

    /// Adds Gustafson's law for the growing jobs, or Amdahl's for the fixed ones.
    fn add_bounding_law(&mut self, is_scaled: bool) {
        let words = self.words;
        let law = bounding_law(is_scaled);
        let curves: Vec<&LawVerdict> =
            self.curves.iter().copied().filter(|curve| curve.is_scaled == is_scaled).collect();

        if self.has_all_curves
            && let Some(text) = common(curves.iter().map(|curve| words.against_bound(curve)))
        {
            self.verdicts.lines.push((law, text));
            self.verdicts.lines.extend(one_curve::hint_on_waiting(words, curves[0]));
            self.verdicts.explains_excess |= curves[0].above_law.is_some();
            return;
        }

        if self.has_all_curves && !curves.is_empty() && laws::all_hold(&curves) {
            let errors = curves.iter().filter_map(|curve| curve.serial).map(|test| test.error().abs());
            let fact = laws::within_law(words, &curves, errors.fold(0.0, f64::max));
            self.verdicts.lines.push((law, format!("{}. {fact}", laws::verdict(LawOutcome::Holds))));
        } else {
            let limit = |curve: &LawVerdict| Some(words.speedup(curve.amdahl_limit()?));
            let common_limit = common(curves.iter().map(|curve| limit(curve)));
            let subject = common_limit.as_ref().map_or(law.to_owned(), |limit| format!("{law}, limit {limit}"));
            self.add_row(&subject, |curve| if curve.is_scaled == is_scaled { bound_cell(curve) } else { None });
            if common_limit.is_none() && !is_scaled {
                self.add_row("  its limit", limit);
            }
            self.add_row("  tighter bound", |curve| {
                let bound = curve.ceiling_below_law().filter(|_| curve.is_scaled == is_scaled)?;
                Some(format!("{} {}", laws::bound_label(&bound.kind), words.speedup(bound.speedup)))
            });
        }

        let note = "The laws do not count a lead.".to_owned();
        if curves.iter().any(|curve| curve.has_lead) && !self.verdicts.table.notes.contains(&note) {
            self.verdicts.table.notes.push(note);
        }
    }

    fn add_gunther(&mut self) {
        let words = self.words;
        let fixed = self.curves.iter().copied().filter(|curve| !curve.is_scaled);
        // A line must not be read as a claim about a growing job.
        let scope = if words.summary.parts.len() > 1 { " for the fixed job" } else { "" };
        let outcome = common(fixed.clone().map(|curve| Some(curve.prediction?.test.outcome)));
        let verdict = if self.has_all_curves { outcome.map(laws::verdict) } else { None };

        if let Some(verdict) = verdict
            && let Some(fact) = common(fixed.clone().map(|curve| words.gunther_fact(curve)))
        {
            self.verdicts.lines.push((GUNTHER, format!("{verdict}{scope}. {fact}")));
            return;
        }

        if let Some(verdict) = verdict
            && let Some(claim) = common(fixed.clone().map(|curve| words.gunther_claim(curve)))
        {
            self.verdicts.lines.push((GUNTHER, format!("{verdict}{scope}. {claim}.")));
        } else if fixed.clone().any(|curve| curve.prediction.is_some()) {
            self.add_row(GUNTHER, gunther_cell);
        }

        let shown_fit = |curve: &LawVerdict| {
            if curve.is_kept_flat() { None } else { words.gunther_claim(curve).and(curve.shown_fit().copied()) }
        };
        self.add_row("contention σ", |curve| Some(laws::parameter(shown_fit(curve)?.sigma)));
        let mut fits = fixed.filter_map(shown_fit);
        self.add_row("coherency κ", |curve| laws::coherency(&shown_fit(curve)?));
        if fits.any(|fit| laws::has_notable_height(&fit)) {
            self.add_row("fitted speedup of one worker", |curve| {
                Some(number::speedup(shown_fit(curve)?.law.lambda, 2))
            });
        }
    }

    /// Adds a row for each of the largest causes, or one line if all curves lose the same.
    fn add_losses(&mut self) {
        let words = self.words;
        if self.has_all_curves
            && let Some(line) =
                common(self.curves.iter().map(|curve| one_curve::losses(words, &words.summary.shown_losses(curve)?)))
        {
            let ends = self.curves.iter().map(|curve| one_curve::gain_end(&words.summary.gain_end(curve)?));
            self.verdicts.lines.push(common(ends).unwrap_or(line));
            return;
        }

        let mut all_savings: Vec<(String, f64)> = self.curves.iter().flat_map(|curve| savings(words, curve)).collect();
        all_savings.sort_by(|(_, one), (_, other)| other.total_cmp(one));
        let mut names: Vec<String> = Vec::new();
        for (name, _) in all_savings {
            if names.len() < MOST_CAUSES && !names.contains(&name) {
                names.push(name);
            }
        }

        let rankings = self.curves.iter().filter_map(|curve| curve.ranking());
        let ranked: Vec<&Cause> = rankings.flat_map(|ranking| &ranking.causes).map(|finding| &finding.cause).collect();
        for name in names {
            let cause = ranked.iter().copied().find(|cause| causes::name(cause) == name);
            self.add_row(&format!("time saved without {name}"), |curve| {
                match savings(words, curve).into_iter().find(|(other, _)| *other == name) {
                    Some((_, saved)) => Some(number::whole_percent(saved)),
                    None if was_measured(curve, cause) => None,
                    None => Some("not measured".to_owned()),
                }
            });
        }
    }
}

/// Returns true if the study of a curve would have found a `cause`. `None` stands for a pair of causes, which is removed
/// only from the curves on which they hide each other.
fn was_measured(curve: &LawVerdict, cause: Option<&Cause>) -> bool {
    curve.ranking().zip(cause).is_some_and(|(ranking, cause)| ranking.diagnosis.has_measured(cause))
}

/// Returns the name of each cause of a curve, with the share of the time that removing it saves. Two causes that
/// hide each other are removed together.
fn savings(words: &FindingWords<'_>, curve: &LawVerdict) -> Vec<(String, f64)> {
    let Some(losses) = words.summary.shown_losses(curve) else { return Vec::new() };
    let ranked = losses.ranking.causes.iter();
    let mut savings: Vec<(String, f64)> =
        ranked.map(|finding| (causes::name(&finding.cause), finding.effect.time.estimate)).collect();

    if let Some(together) = losses.ranking.together
        && let [(first, _), (second, _), ..] = &savings[..]
    {
        let joint = (format!("{} and {}", first.min(second), first.max(second)), together.time.estimate);
        savings.splice(..2, [joint]);
    }
    savings
}

pub(crate) fn share_of_law(curve: &LawVerdict) -> Option<String> {
    if curve.above_law.is_some() {
        Some("does not apply".to_owned())
    } else {
        curve.share_of_law().map(number::percent)
    }
}

/// Returns "Misses (64 % of it)". The share is that of the largest team, unless only a smaller one falls short.
fn bound_cell(curve: &LawVerdict) -> Option<String> {
    let fact = match curve.dip_below_law() {
        _ if curve.above_law.is_some() => "exceeded".to_owned(),
        Some(test) => format!("{} of it at {}", number::whole_percent(1.0 + test.error()), test.agents),
        None if laws::reaches_law(curve) && curve.needs_whole_tasks() => "with whole tasks".to_owned(),
        None => format!("{} of it", number::percent(curve.share_of_law()?)),
    };
    Some(format!("{} ({fact})", laws::verdict(curve.serial?.outcome)))
}

/// Returns "Holds (2 % off)".
fn gunther_cell(curve: &LawVerdict) -> Option<String> {
    let error = worded_error(curve, " off")?;
    Some(format!("{} ({error})", laws::verdict(curve.prediction?.test.outcome)))
}

pub(crate) fn prediction_error(curve: &LawVerdict) -> Option<String> {
    let about = if curve.prediction?.test.outcome == LawOutcome::Undecided { "about " } else { "" };
    Some(format!("{about}{}", worded_error(curve, "")?))
}

/// Returns the largest error of Gunther's prediction, followed by `unit`. It names the size unless that is the largest.
fn worded_error(curve: &LawVerdict, unit: &str) -> Option<String> {
    let test = curve.prediction.filter(|_| !curve.is_scaled)?.test;
    let place = if curve.largest()?.agents == test.agents { String::new() } else { format!(" at {}", test.agents) };
    Some(format!("{}{unit}{place}", number::whole_percent(test.error().abs())))
}

/// Lays out the rows, the first of which is the head. Curves that do not fit into `WIDTH` continue in a further table.
fn split_by_width(rows: &[Row], shown: &[usize]) -> Vec<Table> {
    let subject_width = rows.iter().map(|(subject, _)| subject.width()).max().unwrap_or(0) + COLUMN_GAP;

    let mut tables = Vec::new();
    let mut curves = Vec::new();
    let mut used = subject_width;
    for &curve in shown {
        let cells = rows.iter().filter_map(|(_, cells)| cells[curve].as_deref());
        let width = cells.map(UnicodeWidthStr::width).max().unwrap_or(0) + COLUMN_GAP;
        if used + width > WIDTH && !curves.is_empty() {
            tables.push(table_of(rows, &std::mem::take(&mut curves)));
            used = subject_width;
        }
        used += width;
        curves.push(curve);
    }
    tables.push(table_of(rows, &curves));
    tables
}

fn table_of(rows: &[Row], curves: &[usize]) -> Table {
    let (corner, titles) = &rows[0];
    let mut columns = vec![Column::text("law", corner)];
    for &curve in curves {
        columns
            .push(Column::number(&format!("curve_{curve}"), &one_line(titles[curve].as_deref().unwrap_or_default())));
    }

    let mut table = Table::new(columns);
    for (subject, cells) in rows[1..].iter().filter(|(_, cells)| curves.iter().any(|&curve| cells[curve].is_some())) {
        let mut line = vec![Cell::text(subject)];
        line.extend(curves.iter().map(|&curve| Cell::optional(cells[curve].as_deref().map(one_line), Cell::text)));
        table.push(line);
    }
    table
}
