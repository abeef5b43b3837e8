//! Fits a shared server to the runs of a load test.

use crate::problem::{Problem, Problems};
use crate::scaling::shared_server::SharedServer;
use crate::table::load_test::{self, LoadTestRun};
use crate::table::{ImportContext, SourceFile};

/// Runs whose requests differ in length by more than this factor are fitted separately.
const SAME_LENGTH: f64 = 1.5;
/// The least ratio of the highest concurrency to the lowest.
const LEAST_SPAN: f64 = 1.5;
/// A limit on slots is assumed only if it cuts the error to this share, and the error without it is above [`NOISE`].
const SLOTS_GAIN: f64 = 0.4;
const NOISE: f64 = 0.03;
const MOST_SLOTS: f64 = 4096.0;
/// A fitted contention below this value is rounded to 0.
const LEAST_CONTENTION: f64 = 1e-5;
/// A fit holds up to this multiple of the measured concurrency.
const REACH: f64 = 2.0;
/// A fit that misses a run by more than this is poor.
const POOR: f64 = 0.2;
/// If the lowest measured concurrency is at least this, the time of a single request is a guess.
const FAR_FROM_ALONE: f64 = 8.0;

/// The runs of one model with requests of one length, and the server that fits them.
pub struct ServerCurve {
    /// Sorted by concurrency.
    pub runs: Vec<LoadTestRun>,
    pub server: SharedServer,
    /// The seconds per output token of a request that is alone.
    alone: f64,
}

/// Returns the curves in some files of results, and notes on what was left out.
pub fn fit(name: &str, files: &[SourceFile]) -> Result<(Vec<ServerCurve>, Vec<String>), Problems> {
    let mut reading = ImportContext::default();
    let mut groups = Vec::<Vec<LoadTestRun>>::new();
    let mut runs: Vec<LoadTestRun> = files.iter().flat_map(|file| load_test::runs(file, &mut reading)).collect();
    load_test::name_setups(&mut runs);

    for run in runs {
        match groups.iter_mut().find(|group| is_same_experiment(&run, &group[0])) {
            // A sweep saves each run again in its summary.
            Some(group) if group.iter().any(|other| is_duplicate(other, &run)) => {}
            Some(group) => group.push(run),
            None => groups.push(vec![run]),
        }
    }

    let ImportContext { mut problems, mut notes, .. } = reading;
    let count: usize = groups.iter().map(Vec::len).sum();
    let curves: Vec<ServerCurve> = groups.into_iter().filter_map(ServerCurve::new).collect();
    let unused = count - curves.iter().map(|curve| curve.runs.len()).sum::<usize>();
    if curves.is_empty() && problems.is_empty() {
        let why = notes.first().map_or(String::new(), |note| format!(" ({note})"));
        let message = format!("no model was measured at two concurrencies with requests of one length{why}");
        let expected = "results for several values of --max-concurrency, such as 1, 2, 4, 8 and 16";
        problems.push(Problem::new("table", name, 0, "", message, expected));
    } else if unused > 0 {
        notes.push(format!("left out {unused} of {count} results whose model and length have only one concurrency"));
    }
    problems.or((curves, notes))
}

/// Returns true if two runs have the same model and setup, and requests of similar length.
fn is_same_experiment(run: &LoadTestRun, other: &LoadTestRun) -> bool {
    let mut lengths = run.tokens.iter().zip(other.tokens);
    run.model == other.model && run.setup == other.setup && lengths.all(|(a, b)| a.max(b) <= SAME_LENGTH * a.min(b))
}

fn is_duplicate(a: &LoadTestRun, b: &LoadTestRun) -> bool {
    a.seconds_per_token.total_cmp(&b.seconds_per_token).is_eq() && a.concurrency.total_cmp(&b.concurrency).is_eq()
}

impl ServerCurve {
    fn new(mut runs: Vec<LoadTestRun>) -> Option<ServerCurve> {
        runs.sort_by(|a, b| a.concurrency.total_cmp(&b.concurrency));
        let lowest = runs.first()?.concurrency;
        let highest = runs.last()?.concurrency;
        if highest < LEAST_SPAN * lowest {
            return None;
        }

        let unlimited = line(&runs, None);
        // Slots need two concurrencies for the line below them, and two more to show that it has ended.
        let mut levels: Vec<f64> = runs.iter().map(|run| run.concurrency.round().min(MOST_SLOTS)).collect();
        levels.dedup();
        let slots = if let [_, second, .., _, last] = levels[..] { second as u32..last as u32 } else { 0..0 };
        let limited = slots.map(|slots| line(&runs, Some(slots))).min_by(|a, b| a.error.total_cmp(&b.error));

        let LineFit { server, alone, .. } = match limited {
            Some(limited) if unlimited.error > NOISE && limited.error < SLOTS_GAIN * unlimited.error => limited,
            _ => unlimited,
        };
        Some(ServerCurve { runs, server, alone })
    }

    pub fn highest(&self) -> f64 {
        self.runs[self.runs.len() - 1].concurrency
    }

    /// Returns the concurrency up to which the fit holds.
    pub fn reach(&self) -> f64 {
        REACH * self.highest()
    }

    /// Returns the worst miss and its concurrency, if the fit is poor.
    pub fn poor_fit(&self) -> Option<(f64, f64)> {
        let (miss, at) = self.worst_miss();
        (miss > POOR).then_some((miss, at))
    }

    /// Returns the lowest measured concurrency, if it is so high that the time of a single request is a guess.
    pub fn high_start(&self) -> Option<f64> {
        let lowest = self.runs[0].concurrency;
        (lowest >= FAR_FROM_ALONE).then_some(lowest)
    }

    /// Returns the fitted seconds per output token at a concurrency.
    pub fn seconds_per_token(&self, concurrency: f64) -> f64 {
        self.alone * concurrency / self.server.speedup(concurrency)
    }

    /// Returns the largest relative error of the fit, and its concurrency.
    pub fn worst_miss(&self) -> (f64, f64) {
        let miss = |run: &LoadTestRun| (self.seconds_per_token(run.concurrency) / run.seconds_per_token - 1.0).abs();
        let misses = self.runs.iter().map(|run| (miss(run), run.concurrency));
        misses.max_by(|a, b| a.0.total_cmp(&b.0)).unwrap_or_default()
    }
}

struct LineFit {
    /// The server, with its contention rounded to two digits.
    server: SharedServer,
    /// The seconds per output token of a call that is alone.
    alone: f64,
    /// The root mean square of the relative errors.
    error: f64,
}

/// Fits the time in service as a linear function of the number of calls in service, minimising relative errors.
fn line(runs: &[LoadTestRun], slots: Option<u32>) -> LineFit {
    // x is the number of other calls in service, and y is the time in service per token.
    let limit = SharedServer { slots, contention: 0.0 };
    let mut points = Vec::new();
    for run in runs {
        let in_service = limit.in_service(run.concurrency);
        points.push((in_service - 1.0, run.seconds_per_token * in_service / run.concurrency));
    }

    // Least squares with the weights 1 / y^2.
    let sum = |term: &dyn Fn(f64, f64) -> f64| points.iter().map(|&(x, y)| term(x, y) / (y * y)).sum::<f64>();
    let weight = sum(&|_, _| 1.0);
    let x = sum(&|x, _| x);
    let y = sum(&|_, y| y);
    let slope = (weight * sum(&|x, y| x * y) - x * y) / (weight * sum(&|x, _| x * x) - x * x);
    let intercept = (y - slope * x) / weight;

    let exact = if intercept > slope { (slope / intercept).max(0.0) } else { 1.0 };
    let contention = if exact >= LEAST_CONTENTION { format!("{exact:.1e}").parse().unwrap_or(0.0) } else { 0.0 };
    let server = SharedServer { slots, contention };

    // Fit the time of a single call again, now with the rounded contention.
    let factor = |x: f64| server.slowdown(x + 1.0);
    let alone = sum(&|x, y| factor(x) * y) / sum(&|x, _| factor(x) * factor(x));
    let squares = sum(&|x, y| (alone * factor(x) - y) * (alone * factor(x) - y));
    LineFit { server, alone, error: (squares / runs.len() as f64).sqrt() }
}
