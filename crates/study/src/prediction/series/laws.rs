//! Compares a series with the scaling laws, by the fits of `brooks fit`.
//!
//! Amdahl's and Gunther's laws are about the time of fixed work. Gustafson's law is about the rate of growing work,
//! which is measured here in calls per second.

use crate::engine::math::ln;
use crate::experiment::measured_curves::scale_from_smallest_team;
use crate::experiment::summary::law_test::{LawOutcome, LawTest};
use crate::prediction::series::measured::{MeasuredSeries, MeasuredSize, SizeFigures, WorkKind};
use crate::scaling::shapes::power_law::PowerLaw;
use crate::scaling::study::StudyOptions;
use crate::scaling::{Fit, Interval, LAWS, MeasurementKind, Sample, Study};

/// How far the time of one run is taken to be from its true mean, as a share. Rehearsals repeat much more closely.
const RECORDED_NOISE: f64 = 0.05;
const REHEARSED_NOISE: f64 = 0.02;
/// The same for the time outside the calls, which depends on the machine.
const OUTSIDE_NOISE: f64 = 0.1;
/// The defaults of `brooks fit`.
const SEED: u64 = 42;
const RESAMPLES: u32 = 1000;
/// No law is fitted to fewer sizes.
const MIN_FITTED_SIZES: usize = 3;

pub struct SeriesLaws {
    /// The fit of the times of fixed work, or of the calls per second of growing work. It needs three sizes.
    pub study: Option<Study>,
    /// The laws that apply to this kind of work. There are none for a single size.
    pub laws: Vec<SeriesLaw>,
    /// The power of the size with which the tokens of growing work rise.
    pub token_exponent: Option<f64>,
}

/// One law beside the measured sizes.
pub struct SeriesLaw {
    /// `amdahl`, `usl` or `gustafson`.
    pub name: &'static str,
    /// The number of sizes that can test the law, which is one more than it has parameters.
    pub needed_sizes: usize,
    /// `None` if there are too few sizes.
    pub test: Option<LawTest>,
    pub fit: Option<Fit>,
    /// The fitted share or, for two sizes, the share that passes through both. Gunther's law has none.
    pub serial_share: Option<f64>,
}

impl SeriesLaw {
    pub fn outcome(&self) -> LawOutcome {
        self.test.map_or(LawOutcome::Undecided, |test| test.outcome)
    }
}

impl SeriesLaws {
    pub(super) fn new(series: &MeasuredSeries) -> SeriesLaws {
        let study = fit_laws(series);
        let applicable: &[(&'static str, usize)] = match series.work() {
            _ if series.sizes().len() == 1 => &[],
            WorkKind::Fixed => &[("amdahl", 3), ("usl", 4)],
            WorkKind::Grows => &[("gustafson", 3)],
        };

        let mut laws = Vec::new();
        for &(name, needed_sizes) in applicable {
            let fitted = study.as_ref().and_then(|study| study.law(name));
            let fit = if series.sizes().len() < needed_sizes { None } else { fitted.map(|law| law.fit.clone()) };
            let test = fit.as_ref().and_then(|fit| test_law(series, fit));
            let serial_share = serial_share(series, name, fit.as_ref());
            laws.push(SeriesLaw { name, needed_sizes, test, fit, serial_share });
        }

        let token_exponent = if series.work() == WorkKind::Grows { token_exponent(series) } else { None };
        SeriesLaws { study, laws, token_exponent }
    }
}

fn fit_laws(series: &MeasuredSeries) -> Option<Study> {
    if series.sizes().len() < MIN_FITTED_SIZES {
        return None;
    }
    let is_fixed = series.work() == WorkKind::Fixed;
    let mut rows = Vec::new();
    for size in series.sizes() {
        let values =
            size.runs.iter().map(|run| if is_fixed { run.seconds() } else { run.calls as f64 / run.seconds() });
        rows.extend(values.map(|value| (f64::from(size.size), value)));
    }

    let kind = if is_fixed { MeasurementKind::Time } else { MeasurementKind::Throughput };
    // The rates span orders of magnitude, and their errors are relative.
    let sample = Sample::from_rows_with_power(kind, &rows, (!is_fixed).then_some(1.0));
    let options = StudyOptions { laws: LAWS.iter().collect(), judge_all: false, seed: SEED, resamples: RESAMPLES };
    let mut study = Study::new(sample, &options).ok()?;
    scale_from_smallest_team(&mut study);
    Some(study)
}

/// Returns the jobs per second of fixed work, and the calls per second of growing work.
fn rate(series: &MeasuredSeries, size: &MeasuredSize) -> f64 {
    let work = if series.work() == WorkKind::Fixed { 1.0 } else { size.figures.calls };
    work / size.figures.seconds()
}

fn test_law(series: &MeasuredSeries, fit: &Fit) -> Option<LawTest> {
    let noise = if series.is_rehearsed { REHEARSED_NOISE } else { RECORDED_NOISE };
    LawTest::new(series.sizes().iter().map(|size| {
        let estimate = rate(series, size);
        let (fastest, slowest) = size.time_range();
        let seen_noise = (slowest - fastest) / 2.0 / size.figures.seconds();
        let SizeFigures { span_seconds, outside_seconds, .. } = size.figures;
        let noise = (noise * span_seconds + OUTSIDE_NOISE * outside_seconds) / size.figures.seconds();
        let half_width = estimate * noise.max(seen_noise) / (size.runs.len() as f64).sqrt();
        (size.size, Interval { estimate, half_width }, fit.throughput(size.size.into()))
    }))
}

fn serial_share(series: &MeasuredSeries, law: &str, fit: Option<&Fit>) -> Option<f64> {
    let small = f64::from(series.smallest().size);
    let large = f64::from(series.largest().size);
    let gain = rate(series, series.largest()) / rate(series, series.smallest());
    let share = match (law, fit) {
        ("amdahl", Some(fit)) => 1.0 - fit.estimate("p")?.value,
        ("gustafson", Some(fit)) => fit.estimate("s")?.value,
        // The time is proportional to s + (1 - s) / n.
        ("amdahl", None) => (large - gain * small) / (gain * small * (large - 1.0) - large * (small - 1.0)),
        // The rate is proportional to n - s (n - 1).
        ("gustafson", None) => (large - gain * small) / (large - 1.0 - gain * (small - 1.0)),
        _ => return None,
    };
    (0.0..=1.0).contains(&share).then_some(share)
}

fn token_exponent(series: &MeasuredSeries) -> Option<f64> {
    let mut totals = Vec::new();
    for size in series.sizes() {
        totals.push((f64::from(size.size), size.figures.tokens().filter(|tokens| *tokens > 0.0)?));
    }
    match totals[..] {
        [(small, from), (large, to)] => Some(ln(to / from) / ln(large / small)),
        _ => Some(PowerLaw::fit(&totals)?.exponent.estimate),
    }
}
