//! Fits the scaling laws to the curves of a stored sweep. The sweep's own verdict names the law of each curve, and
//! decides whether its sizes count a lead.

use crate::experiment::measured_curves::{FittedTable, MeasuredCurves, TableLayout, TableProblem};
use crate::experiment::measured_curves::{scale_from_smallest_team, table_problems};
use crate::experiment::result::{Curve, PointResult, SweepResult, is_agents};
use crate::experiment::sweep::law_fits::{CurveVerdict, has_lead, measured_speedup};
use crate::problem::{Note, Problems, plural};
use crate::scaling::sample::SizeGroup;
use crate::scaling::shapes::judgement::{Judgement, by_workers};
use crate::scaling::study::StudyOptions;
use crate::scaling::{MeasurementKind, Sample, Study};
use crate::table::measurements::CurveContext;

/// A law needs this many team sizes.
const MIN_SIZES: usize = 3;

/// Returns true if the rows time a whole job, and some of them differ only in team size often enough for a law.
pub fn has_curves(sweep: &SweepResult) -> bool {
    let is_under_load = sweep.rows.iter().any(|row| row.load.is_some_and(|load| load.utilisation.is_some()));
    !is_under_load && sweep.curves().iter().any(|curve| curve.rows.len() >= MIN_SIZES)
}

/// Fits every curve of the sweep in `folder`. A curve that cannot be fitted is left out with a warning.
///
/// # Errors
///
/// Returns the reason of every curve if none can be fitted.
pub fn fit(folder: &str, sweep: &SweepResult, options: &StudyOptions) -> Result<FittedTable, Problems> {
    let swept = sweep.curves();
    // The times of a job that grows cannot be compared with each other.
    let fits_speedups = sweep.rows.iter().any(|row| sweep.is_scaled(row));

    let mut curves = Vec::new();
    let mut contexts = Vec::new();
    let mut problems = Vec::new();
    for curve in &swept {
        let label = if swept.len() > 1 { curve.name().to_owned() } else { String::new() };
        match fit_curve(curve, sweep.is_scaled(curve.rows[0]), fits_speedups, options) {
            Ok((study, context)) => {
                curves.push((label, study));
                contexts.push(context);
            }
            Err(message) => problems.push(TableProblem { label, message, expected: String::new() }),
        }
    }
    if curves.is_empty() {
        return Err(table_problems(folder, problems));
    }

    let mut notes = Vec::new();
    if let Some(TableProblem { label, message, .. }) = problems.first() {
        let text = format!("left out {}, such as {label}: {message}", plural(problems.len(), "curve"));
        notes.push(Note::warning("rows-left-out", text));
    }
    let counts_workers = contexts.iter().any(|context| context.omits_lead);
    if counts_workers {
        let text = "a lead does no tasks, so the laws and --predict count only the workers, as in brooks sweep";
        notes.push(Note::new("lead-not-counted", text));
    }

    let measured = MeasuredCurves {
        x: if counts_workers { "workers" } else { "agents" }.to_owned(),
        y: if fits_speedups { "speedup.mean" } else { "makespan_s.mean" }.to_owned(),
        curves,
        notes: notes.iter().map(|note| note.text().to_owned()).collect(),
    };
    let by = sweep.axes.iter().filter(|path| !is_agents(path)).cloned().collect();
    let layout = TableLayout { by, contexts, has_named_laws: options.judge_all, notes, ..TableLayout::default() };
    Ok(FittedTable { measured, layout })
}

/// Fits the laws to one curve, or returns why that is impossible.
fn fit_curve(
    curve: &Curve<'_>,
    is_scaled: bool,
    fits_speedups: bool,
    options: &StudyOptions,
) -> Result<(Study, CurveContext), String> {
    let rows: Vec<&PointResult> = curve.rows.iter().copied().filter(|row| measured_speedup(row).is_some()).collect();
    if rows.len() < MIN_SIZES {
        return Err(format!(
            "a law needs speedups at {MIN_SIZES} team sizes, but there are {}; a speedup needs finished runs of both \
             the team and its baseline",
            rows.len()
        ));
    }

    let CurveVerdict { judgement, sample: relative_times, unfinished, .. } = CurveVerdict::new(curve, is_scaled);
    let mut sample = if fits_speedups { as_speedups(relative_times, is_scaled) } else { times(&rows) };
    let one_agent = sample.one().or_else(|| baseline_throughput(rows[0], &sample));

    // A curve without a law is described by its workers too, because it would otherwise seem superlinear.
    let worker_counts = rows.iter().filter(|row| row.agents > 1).count();
    let has_law_of_teams = judgement.fit.is_some() && !judgement.counts_workers;
    let omits_lead = rows.iter().any(|row| has_lead(row)) && !has_law_of_teams && worker_counts >= MIN_SIZES;
    if omits_lead {
        omit_lead(&mut sample);
    }

    let mut study = study_with_verdict(sample, &judgement, options)?;
    if study.sample.one().is_some()
        && let Some(throughput) = one_agent
    {
        study.one = throughput;
    } else {
        scale_from_smallest_team(&mut study);
    }

    let doubts = Vec::from_iter(unfinished);
    let serial_share = if is_scaled { None } else { rows[rows.len() - 1].serial_share() };
    Ok((
        study,
        CurveContext { name: curve.name().to_owned(), doubts, omits_lead, serial_share, ..CurveContext::default() },
    ))
}

/// Fits the laws of `options`. Unless the user has named them, the verdict is that of the sweep's `judgement`.
fn study_with_verdict(sample: Sample, judgement: &Judgement, options: &StudyOptions) -> Result<Study, String> {
    let mut study = Study::new(sample.clone(), options).map_err(|error| error.to_string())?;
    let law = study.follows().map(|fitted| fitted.fit.law.name);
    if options.judge_all || law == judgement.law() {
        return Ok(study);
    }

    if let Some(fit) = judgement.fit.as_ref().filter(|fit| study.law(fit.law.name).is_none()) {
        let laws = options.laws.iter().copied().chain([fit.law]).collect();
        study = Study::new(sample, &StudyOptions { laws, ..options.clone() }).map_err(|error| error.to_string())?;
    }
    study.adopt_verdict(judgement.verdict);
    Ok(study)
}

/// Returns the times of the rows in seconds.
fn times(rows: &[&PointResult]) -> Sample {
    let groups = rows.iter().filter_map(|row| {
        let time = row.makespan()?;
        let sd = if time.sd.is_finite() { time.sd } else { 0.0 };
        Some(SizeGroup { n: row.agents.into(), mean: time.mean, sd, runs: row.completed, values: Vec::new() })
    });
    Sample::from_groups(MeasurementKind::Time, groups.collect())
}

/// Restates times that are relative to the baseline as speedups. The points and their weights stay the same.
fn as_speedups(mut sample: Sample, is_scaled: bool) -> Sample {
    sample.kind = if is_scaled { MeasurementKind::Throughput } else { MeasurementKind::Speedup };
    for group in &mut sample.groups {
        group.sd /= group.mean * group.mean;
        group.mean = 1.0 / group.mean;
    }
    sample
}

/// Returns the throughput of the baseline if that is one agent. `smallest` is the row of the sample's first point.
fn baseline_throughput(smallest: &PointResult, sample: &Sample) -> Option<f64> {
    let throughput = sample.points.first()?.x / smallest.speedup?.estimate;
    smallest.over_one_agent.then_some(throughput)
}

/// Converts team sizes to numbers of workers. One agent has no lead, so its measurements are dropped.
fn omit_lead(sample: &mut Sample) {
    sample.points = by_workers(&sample.points);
    sample.groups.retain(|group| group.n > 1.0);
    for group in &mut sample.groups {
        group.n -= 1.0;
    }
}
