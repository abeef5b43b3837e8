//! The verdicts on many curves: medians of the curves that share their kind of job and their lowest bound.

use crate::experiment::summary::verdict::{BoundKind, LawGroup};
use crate::problem::{alternatives, one_line};
use crate::report::render::number::{self, count};
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::verdict_table::by_architecture;
use crate::report::sweeps::verdict_table::content::{NotedTable, VerdictTable, at_largest_sizes, job_name};
use crate::report::wording::findings::laws::{bound_label, bound_name};
use crate::report::wording::findings::{FindingWords, ToldFinding, under};
use crate::report::wording::ranking;

/// A screen has a column for at most this many bounds.
const MOST_BOUNDS: usize = 3;
/// Speedups of a law that are within this factor of each other, as with and without a lead, are given as one.
const SAME_LAW_FACTOR: f64 = 1.1;

pub(super) fn table(words: &FindingWords<'_>) -> VerdictTable {
    let groups = words.summary.verdicts.law_groups();
    if groups.is_empty() {
        return VerdictTable { loss: typical_loss(words), ..VerdictTable::default() };
    }

    let mut detailed = detailed_table(words, &groups);
    let table = if let Some(mut table) = by_architecture::table(words, &size_phrase(words)) {
        detailed.parts.splice(..0, table.parts.clone());
        detailed.notes.insert(0, "The medians by bound cover all architectures.".to_owned());
        table.notes.extend(describe_tighter_bounds(&groups));
        table
    } else {
        brief_table(words, &groups)
    };
    VerdictTable { table, detailed_table: Some(detailed), loss: typical_loss(words), ..VerdictTable::default() }
}

fn is_law(bound: &BoundKind) -> bool {
    matches!(bound, BoundKind::TeamSize | BoundKind::SerialShare)
}

/// Names the team size that the medians are about: `at 16 agents`.
fn size_phrase(words: &FindingWords<'_>) -> String {
    let mut sizes = words.summary.verdicts.judged().filter_map(|curve| Some(curve.largest()?.agents));
    match sizes.next() {
        Some(first) if sizes.all(|size| size == first) => format!("at {}", words.terms.in_short(first, "")),
        _ => at_largest_sizes(words.summary.verdicts.judged()),
    }
}

/// Returns the bounds that get a column: those of most curves, with the law's own bound first.
fn shown_bounds(groups: &[LawGroup]) -> Vec<&BoundKind> {
    let mut bounds: Vec<&BoundKind> = Vec::new();
    for group in groups {
        if !bounds.contains(&&group.bound) {
            bounds.push(&group.bound);
        }
    }
    bounds.sort_by_key(|bound| std::cmp::Reverse(count_curves(groups, |group| group.bound == **bound)));
    bounds.truncate(MOST_BOUNDS);
    bounds.sort_by_key(|bound| !is_law(bound));
    bounds
}

fn count_curves(groups: &[LawGroup], is_counted: impl Fn(&LawGroup) -> bool) -> u64 {
    groups.iter().filter(|group| is_counted(group)).map(|group| group.curves as u64).sum()
}

/// Builds a table with a row for each law, and a column for each bound.
fn brief_table(words: &FindingWords<'_>, groups: &[LawGroup]) -> NotedTable {
    let bounds = shown_bounds(groups);
    let corner = format!("median of the curves, {}", size_phrase(words));
    let mut columns = vec![Column::text("law", &corner), Column::number("law_speedup", "the law")];
    columns.extend(bounds.iter().map(|bound| Column::number(bound.key(), &one_line(&column_title(bound, &bounds)))));
    let mut table = Table::new(columns);

    for (is_scaled, subject) in [(false, "Amdahl: a fixed job"), (true, "Gustafson: the job grows with the team")] {
        let shown: Vec<Option<&LawGroup>> = bounds.iter().map(|bound| find_group(groups, is_scaled, bound)).collect();
        if shown.iter().any(Option::is_some) {
            table.push([vec![Cell::text(subject)], speedup_cells(words, is_scaled, &shown)].concat());
        }
    }

    let errors: Vec<Option<f64>> = bounds.iter().map(|bound| find_group(groups, false, bound)?.gunther_error).collect();
    if let Some(up_to) = groups.iter().filter_map(|group| group.gunther_up_to).max()
        && errors.iter().any(Option::is_some)
    {
        let fitted = words.terms.in_short(up_to, "");
        let subject = format!("Gunther: error when fitted up to {fitted}");
        let mut cells = vec![Cell::text(subject), Cell::default()];
        cells.extend(errors.into_iter().map(|error| Cell::shown(error, number::whole_percent)));
        table.push(cells);
    }

    let mut notes = describe_tighter_bounds(groups);
    if groups.iter().any(|group| !bounds.contains(&&group.bound)) {
        notes.push("-v adds the curves with other bounds.".to_owned());
    }
    NotedTable { parts: vec![table], whole: None, notes }
}

fn describe_tighter_bounds(groups: &[LawGroup]) -> Vec<String> {
    shown_bounds(groups)
        .into_iter()
        .filter(|bound| !is_law(bound))
        .map(|bound| describe_extent(groups, bound))
        .collect()
}

fn find_group<'a>(groups: &'a [LawGroup], is_scaled: bool, bound: &BoundKind) -> Option<&'a LawGroup> {
    groups.iter().find(|group| group.is_scaled == is_scaled && group.bound == *bound)
}

fn column_title(bound: &BoundKind, all: &[&BoundKind]) -> String {
    let has_two_laws = all.iter().filter(|other| is_law(other)).count() > 1;
    match bound {
        _ if all.len() == 1 => "simulated".to_owned(),
        BoundKind::TeamSize if has_two_laws => "without serial work".to_owned(),
        BoundKind::SerialShare if has_two_laws => "with serial work".to_owned(),
        BoundKind::TeamSize | BoundKind::SerialShare => "simulated".to_owned(),
        BoundKind::Capacity(cause) if cause.kind.key == "rate_limit" => "if rate-limited".to_owned(),
        _ => format!("under {}", bound_name(bound)),
    }
}

/// Gives the law's speedup, and the median of each group. If the law differs between the curves, because their serial
/// shares do, speedups cannot be compared with it, so the groups get their shares of the law.
fn speedup_cells(words: &FindingWords<'_>, is_scaled: bool, groups: &[Option<&LawGroup>]) -> Vec<Cell> {
    let curves = words.summary.verdicts.judged().filter(|curve| curve.is_scaled == is_scaled);
    let laws = curves.filter_map(|curve| curve.largest()?.law);
    let highest = laws.clone().fold(0.0, f64::max);
    let lowest = laws.fold(highest, f64::min);

    let has_one_law = highest <= SAME_LAW_FACTOR * lowest;
    let from = if has_one_law { String::new() } else { format!("{} to ", words.speedup(lowest)) };
    let mut cells = vec![Cell::text(from + &words.speedup(highest))];
    for group in groups {
        cells.push(Cell::optional(*group, |group| match group.share_of_law {
            Some(share) if !has_one_law => Cell::text(format!("{} of it", number::percent(share))),
            _ => Cell::text(words.speedup(group.speedup)),
        }));
    }
    cells
}

/// Returns "The tightest bound is the rate limit on 48 of the 144 fixed jobs, and on 96 of the 144 growing jobs."
fn describe_extent(groups: &[LawGroup], bound: &BoundKind) -> String {
    let mut extents = Vec::new();
    for group in groups.iter().filter(|group| group.bound == *bound) {
        let all = count_curves(groups, |other| other.is_scaled == group.is_scaled);
        let part = if group.curves as u64 == all {
            "all".to_owned()
        } else {
            format!("{} of the", count(group.curves as u64))
        };
        extents.push(format!("{part} {} {}s", count(all), job_name(group.is_scaled)));
    }
    format!("The tightest bound is {} on {}.", bound_name(bound), extents.join(", and on "))
}

/// Builds a table with a row for each group.
fn detailed_table(words: &FindingWords<'_>, groups: &[LawGroup]) -> NotedTable {
    let mut table = Table::new(vec![
        Column::text("group", &format!("medians {}, by tightest bound", size_phrase(words))),
        Column::number("curves", "curves"),
        Column::number("speedup", "speedup"),
        Column::number("share_of_law", "share of the law"),
        Column::number("falling", "fitted peaks"),
        Column::number("gunther_error", "Gunther's error"),
    ]);
    for group in groups {
        let law = if group.is_scaled { "Gustafson's" } else { "Amdahl's" };
        table.push(vec![
            Cell::text(one_line(&format!("{}, {}", job_name(group.is_scaled), bound_label(&group.bound)))),
            Cell::count(group.curves as u64),
            Cell::text(words.speedup(group.speedup)),
            Cell::shown(group.share_of_law, |share| format!("{} of {law}", number::percent(share))),
            Cell::count(group.falling as u64),
            Cell::shown(group.gunther_error, number::whole_percent),
        ]);
    }

    let mut notes = Vec::from_iter(describe_predictions(groups));
    for (is_scaled, law) in [(false, "Amdahl's"), (true, "Gustafson's")] {
        let of_job = groups.iter().filter(|group| group.is_scaled == is_scaled);
        let reaching: u64 = of_job.map(|group| group.reaching_law as u64).sum();
        if reaching > 0 {
            let all = count(count_curves(groups, |group| group.is_scaled == is_scaled));
            let verb = if reaching == 1 { "reaches" } else { "reach" };
            notes.push(format!("{} of {all} {}s {verb} {law} bound.", count(reaching), job_name(is_scaled)));
        }
    }
    NotedTable { parts: vec![table], whole: None, notes }
}

/// Says for which groups of fixed jobs Gunther's law is close, and better than guessing that the speedup stays level.
fn describe_predictions(groups: &[LawGroup]) -> Option<String> {
    let predicted = groups.iter().filter(|group| group.gunther_predicts() == Some(true));
    let bounds: Vec<String> = predicted.map(|group| bound_name(&group.bound)).collect();
    if bounds.is_empty() {
        return None;
    }

    let has_exceptions = groups.iter().any(|group| group.gunther_predicts() == Some(false));
    let scope =
        if has_exceptions { format!(" only where {} is the bound", alternatives(&bounds)) } else { String::new() };
    Some(format!("Gunther's law predicts the median fixed job{scope}."))
}

/// Quotes the ranking of the curve that represents the sweep.
fn typical_loss(words: &FindingWords<'_>) -> Option<ToldFinding> {
    let ranking = words.summary.shown_losses(words.summary.typical_verdict()?)?.ranking;
    let clause = ranking::clause(&ranking, words.terms)?;
    let text = under(&words.summary.curve_settings(ranking.row), &clause) + ".";
    Some(ToldFinding { text: one_line(&text).into_owned(), remedies: Vec::new() })
}
