//! The texts of a sweep's page: names of teams, how the runs ended, missing points and the method. Also picks the team
//! that the page shows for each facet, a set of points that compete with each other.

use crate::experiment::advice::{Policy, is_reliable};
use crate::experiment::{PointResult, Spend, SweepResult};
use crate::prediction::answer::Findings;
use crate::problem::plural;
use crate::report::render::number;
use crate::report::sweeps::sweep_page::facets::{Layout, setting};
use crate::report::sweeps::sweep_page::provenance::Provenance;
use crate::report::sweeps::sweep_table::unfinished;
use crate::report::wording::advice::{above_amdahl, baseline_in_words};

/// The assumption behind every sweep.
pub(super) const SIMULATED_AGENTS: &str =
    "The agents are simulated, so the results are only as accurate as the times and rates in their profiles.";
/// At most this many points are named one by one.
const MOST_NAMED_POINTS: usize = 5;
/// An axis with more values than this is described by its first and last value.
const MOST_VALUES: usize = 16;

/// Returns the team that the page shows for a facet, which is normally the advised team.
///
/// The usual rule advises the cheapest team that is nearly as fast as the fastest. If that rule advises no team, or if
/// the work grows with the team, the fastest team is shown. If another policy or a measurement decides, there is no
/// such fallback.
pub(super) fn team_to_show<'a>(sweep: &'a SweepResult, findings: &Findings, rows: &[usize]) -> Option<&'a PointResult> {
    let decision = &findings.decision;
    let is_overruled_by_measurement = || decision.overruled().any(|advice| rows.contains(&advice.row));
    if decision.policy != Policy::Teams || is_overruled_by_measurement() {
        let advice = decision.advised.iter().find(|advice| rows.contains(&advice.row))?;
        return Some(&sweep.rows[advice.row]);
    }

    let teams = rows.iter().map(|&row| &sweep.rows[row]);
    let is_scaled = teams.clone().any(|row| sweep.is_scaled(row));
    if !is_scaled && let Some(choice) = findings.teams.choice(rows) {
        return Some(&sweep.rows[choice.team]);
    }
    // An unreliable team is shown only if no team is reliable.
    best_among(sweep, teams.clone().filter(|row| is_reliable(row))).or_else(|| best_among(sweep, teams))
}

/// Returns the figure by which teams are ranked. Lower is better.
fn score(sweep: &SweepResult, row: &PointResult) -> Option<f64> {
    if sweep.is_scaled(row) {
        // Teams of different sizes do different jobs, so the speedup ranks them. Negating it makes lower better.
        row.speedup.map(|speedup| -speedup.estimate)
    } else {
        row.makespan().map(|makespan| makespan.mean)
    }
}

/// Returns the team with the lowest [`score`]. The smaller team wins a tie.
fn best_among<'a>(sweep: &SweepResult, rows: impl Iterator<Item = &'a PointResult>) -> Option<&'a PointResult> {
    let scored = rows.filter_map(|row| score(sweep, row).map(|score| (score, row)));
    let best = scored.min_by(|(score_a, a), (score_b, b)| score_a.total_cmp(score_b).then(a.agents.cmp(&b.agents)));
    best.map(|(_, row)| row)
}

/// Counts runs by how they ended.
#[derive(Clone, Copy, Default)]
pub(super) struct Counts {
    pub(super) runs: u64,
    pub(super) completed: u64,
    pub(super) stalled: u64,
    pub(super) timed_out: u64,
    /// What the runs that did not complete have consumed.
    unfinished: Spend,
}

impl Counts {
    pub(super) fn of<'a>(rows: impl Iterator<Item = &'a PointResult>) -> Counts {
        let mut counts = Counts::default();
        for row in rows {
            counts.runs += row.runs as u64;
            counts.completed += row.completed as u64;
            counts.stalled += row.stalled as u64;
            counts.timed_out += row.timed_out as u64;
            counts.unfinished += row.unfinished;
        }
        counts
    }

    pub(super) fn in_words(self) -> String {
        let [runs, completed, stalled, timed_out] =
            [self.runs, self.completed, self.stalled, self.timed_out].map(number::count);
        if self.completed == self.runs {
            return format!("{}, all completed", plural(runs, "run"));
        }
        let spent = unfinished(self.runs - self.completed, self.unfinished);
        format!("{runs} runs: {completed} completed, {stalled} stalled, {timed_out} reached a limit{spent}")
    }
}

/// Returns a text on how the runs ended, which also names the points with the lowest share of completed runs.
pub(crate) fn endings(sweep: &SweepResult) -> String {
    let counts = Counts::of(sweep.rows.iter());
    let points = sweep.rows.len();
    let text = format!("{}, {}", plural(number::count(points as u64), "point"), counts.in_words());
    if counts.completed == counts.runs {
        return text;
    }

    let layout = Layout::of(sweep);
    let share = |row: &PointResult| row.completed as f64 / row.runs.max(1) as f64;
    let mut incomplete: Vec<&PointResult> = sweep.rows.iter().filter(|row| row.completed < row.runs).collect();
    incomplete.sort_by(|a, b| share(a).total_cmp(&share(b)));
    let named: Vec<String> = incomplete
        .iter()
        .take(MOST_NAMED_POINTS)
        .map(|row| format!("{} ({} of {})", team_in_facet(sweep, &layout, row), row.completed, row.runs))
        .collect();
    let unnamed = incomplete.len().saturating_sub(MOST_NAMED_POINTS);
    let more = if unnamed > 0 { format!(", and {} points more", number::count(unnamed as u64)) } else { String::new() };
    format!("{text}. Figures are of completed runs only; fewest completed: {}{more}", named.join(", "))
}

/// Names a team and its facet.
fn team_in_facet(sweep: &SweepResult, layout: &Layout, row: &PointResult) -> String {
    let mut team = vec![plural(row.agents, "agent"), sweep.architecture(row).to_owned()];
    team.extend(layout.along.map(|axis| setting(sweep, row, axis)));

    let facet: Vec<String> = layout.others.iter().map(|&axis| setting(sweep, row, axis)).collect();
    if facet.is_empty() { team.join(", ") } else { format!("{}: {}", facet.join(", "), team.join(", ")) }
}

/// Returns a note on the missing points of an unfinished sweep, or an empty string if the sweep is complete.
pub(crate) fn missing(sweep: &SweepResult, origin: &Provenance) -> String {
    let Provenance { points: planned_points, missing_shards, .. } = origin;
    let present = sweep.rows.len();
    if present >= *planned_points {
        return String::new();
    }

    let [present, points] = [present, *planned_points].map(|n| number::count(n as u64));
    let shards = match missing_shards {
        Some((shards, shard_count)) if *shard_count > 1 => {
            format!(" Shards {shards} of {shard_count} are missing or unfinished.")
        }
        _ => String::new(),
    };
    // Only the version that started a sweep can resume it.
    let is_same_version = origin.brooks == crate::report::VERSION;
    let advice = if is_same_version {
        "Rerun the sweep with --resume to finish it.".to_owned()
    } else {
        format!(
            "Finish the sweep with brooks {}, or run it again in another folder.",
            crate::problem::one_line(&origin.brooks)
        )
    };
    format!("Incomplete: these results cover only {present} of {points} points.{shards} {advice}")
}

/// Returns "100 runs per point", or "20 to 100 runs per point" if the number varies.
fn runs_per_point(sweep: &SweepResult) -> String {
    let run_counts = sweep.rows.iter().map(|row| row.runs as u64);
    let fewest_runs = number::count(run_counts.clone().min().unwrap_or(0));
    let most_runs = number::count(run_counts.max().unwrap_or(0));
    if fewest_runs == most_runs {
        format!("{} per point", plural(most_runs, "run"))
    } else {
        format!("{fewest_runs} to {most_runs} runs per point")
    }
}

/// Returns a clause on whether the points share their random numbers. It is empty if the command is unknown.
fn randomness_clause(origin: &Provenance) -> &'static str {
    let Some(command) = &origin.command else { return "" };
    if command.split(' ').any(|word| word == "--independent") {
        "; every point has random numbers of its own"
    } else {
        "; all points share their random numbers"
    }
}

/// Describes the runs, the figures, the rule behind the advice, and the axes.
pub(super) fn describe_method(sweep: &SweepResult, origin: &Provenance, has_limits: bool) -> Vec<String> {
    let runs = runs_per_point(sweep);
    let randomness = randomness_clause(origin);

    let mut lines = vec![
        format!(
            "{runs}{randomness}. Brackets and whiskers are 95 % confidence intervals of the mean; single runs vary \
             more."
        ),
        format!("Speedups are relative to {}, on the same random draws.", baseline_in_words(&sweep.baseline)),
    ];
    lines.push(if sweep.scaled {
        // A scaled speedup compares work done per unit of time, and Gustafson's law is the law for such speedups.
        "The work grows with the team, so speedups are ratios of rates, and Gustafson's law is theirs.".to_owned()
    } else {
        // Amdahl's law assumes that each task is serial or parallel ("free"), and that cooperation costs nothing. The
        // work-span bound holds for every schedule. The law and the bound are both relative to one agent.
        "Amdahl's law takes tasks to be either serial or free, and nothing to be lost by working together; the \
         critical path bounds every schedule of the same tasks. Both are over one agent."
            .to_owned()
    });

    if let Some(why) = why_above_amdahl(sweep) {
        lines.push(format!("At some points {why}."));
    }
    let rule = if has_limits {
        "The advice is that of brooks optimal, which adds runs until it is 95 % confident that a team meets the limits."
    } else {
        "The advice is the cheapest team within 10 % of the fastest, among those that complete 99 % of their runs and have \
         the best quality."
    };
    lines.push(format!("{rule} Laws are fitted to the mean speedups, and do not count a lead."));

    lines.extend(sweep.axes.iter().enumerate().map(|(index, path)| describe_axis(sweep, index, path)));
    lines
}

/// Explains why a speedup exceeds Amdahl's law, for the first point that has such an explanation.
fn why_above_amdahl(sweep: &SweepResult) -> Option<String> {
    let comparable_rows = sweep.rows.iter().filter(|row| row.over_one_agent && !sweep.is_scaled(row));
    for row in comparable_rows {
        if let Some(speedup) = row.speedup
            && let Some(why) = above_amdahl(speedup.estimate, &row.laws)
        {
            return Some(why.to_string());
        }
    }
    None
}

/// Lists the values on an axis.
fn describe_axis(sweep: &SweepResult, index: usize, path: &str) -> String {
    let mut seen = std::collections::BTreeSet::new();
    let mut values: Vec<&str> = Vec::new();
    for value in sweep.rows.iter().filter_map(|row| row.axes.get(index)) {
        if seen.insert(value.as_str()) {
            values.push(value);
        }
    }

    let shown = match values.as_slice() {
        [first, .., last] if values.len() > MOST_VALUES => {
            format!("{} values, the first {first}, the last {last}", number::count(values.len() as u64))
        }
        values => values.join(", "),
    };
    format!("{path}: {shown}.")
}
