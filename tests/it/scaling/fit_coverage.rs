//! Whether intervals hold what they promise, and laws are recognised: on data made from known laws.
//!
//! 1,000 seeds under `BROOKS_COVERAGE=1`; tests/accuracy/details.md has the figures. `BROOKS_SHOW=1` prints them.

use brooks::internal::engine::{Keys, Purpose, Stream};
use brooks::internal::scaling::stats::Summary;
use brooks::internal::scaling::study::StudyOptions;
use brooks::internal::scaling::verdict::judge_means;
use brooks::internal::scaling::{Fit, MeasurementKind, Sample, Study, Verdict, fit, law};

use crate::support::worlds::is_thorough;

const SIZES: [f64; 8] = [1.0, 2.0, 3.0, 4.0, 6.0, 8.0, 12.0, 16.0];

fn seeds() -> u64 {
    if is_thorough() { 1000 } else { 40 }
}

fn plan(laws: &[&str], resamples: u32) -> StudyOptions {
    let laws = laws.iter().filter_map(|name| law(name)).collect();
    StudyOptions { laws, judge_all: true, seed: 1, resamples }
}

/// How measurements come about.
#[derive(Clone, Copy, Debug)]
enum Noise {
    /// One measurement a size, off by as much everywhere.
    Alike(f64),
    /// One measurement a size, off by a share of itself.
    Share(f64),
    /// The same, and it is said that they are off by a share.
    ShareSaid(f64),
    /// One time a size, off by a share of itself.
    OneTime(f64),
    /// So many times, lognormal with a coefficient of variation.
    Times(usize, f64),
    /// So many rates a size, off by as much everywhere.
    Rates(usize, f64),
}

fn sample(name: &str, shape: [f64; 2], sizes: &[f64], noise: Noise, seed: u64) -> Sample {
    let curve = law(name).expect("registered").curve;
    let mut rows = Vec::new();
    for &n in sizes {
        let mut stream: Stream = Keys::new(7, seed).stream(Purpose::Choice, n as u64);
        let x = 10.0 * curve.speedup(n, shape);
        match noise {
            Noise::Alike(sd) => rows.push((n, x + sd * stream.normal())),
            Noise::Share(share) | Noise::ShareSaid(share) => rows.push((n, x * (1.0 + share * stream.normal()))),
            Noise::OneTime(cv) => rows.push((n, (cv * stream.normal()).exp() / x)),
            Noise::Rates(runs, sd) => rows.extend((0..runs).map(|_| (n, x + sd * stream.normal()))),
            Noise::Times(runs, cv) => {
                let sigma = (1.0 + cv * cv).ln().sqrt();
                let draw = |stream: &mut Stream| (sigma * stream.normal() - sigma * sigma / 2.0).exp() / x;
                rows.extend((0..runs).map(|_| (n, draw(&mut stream))));
            }
        }
    }
    let kind = if matches!(noise, Noise::Times(..) | Noise::OneTime(_)) {
        MeasurementKind::Time
    } else {
        MeasurementKind::Throughput
    };
    let power = if matches!(noise, Noise::ShareSaid(_)) { Some(1.0) } else { None };
    Sample::from_rows_with_power(kind, &rows, power)
}

/// Share of the seeds in which the interval of each parameter of shape holds the truth.
fn coverage(name: &str, shape: [f64; 2], noise: Noise) -> Vec<(&'static str, f64)> {
    let row = law(name).expect("registered");
    let mut hits = vec![0; row.curve.shape().len()];
    for seed in 0..seeds() {
        let study = Study::new(sample(name, shape, &SIZES, noise, seed), &plan(&[name], 0)).expect("enough points");
        let fitted = study.law(name).expect("fitted");
        for (place, hit) in hits.iter_mut().enumerate() {
            let interval = fitted.intervals[place + 1].expect("degrees of freedom");
            // An end that is found to ten digits may miss a truth at the bound by the last of them.
            let slack = 1e-9;
            *hit += usize::from(interval.low - slack <= shape[place] && shape[place] <= interval.high + slack);
        }
    }
    let share = |hit: &usize| *hit as f64 / seeds() as f64;
    row.curve.shape().iter().zip(&hits).map(|(parameter, hit)| (parameter.name, share(hit))).collect()
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_intervals_of_fitted_parameters_cover_the_true_values() {
    let noises = [
        Noise::Alike(0.8),
        Noise::OneTime(0.05),
        Noise::Times(20, 0.2),
        Noise::Times(10, 0.2),
        Noise::Times(4, 0.2),
        Noise::Times(20, 0.5),
        Noise::Rates(20, 2.0),
        Noise::Share(0.03),
        Noise::ShareSaid(0.03),
    ];
    let laws = [
        ("amdahl", [0.5, 0.0]),
        ("amdahl", [0.9, 0.0]),
        ("amdahl", [0.99, 0.0]),
        ("usl", [0.05, 0.002]),
        ("usl", [0.02, 0.0005]),
        ("usl", [0.2, 0.01]),
        ("usl", [0.1, 0.0]),
        ("gustafson", [0.2, 0.0]),
    ];
    let cells = laws.iter().flat_map(|&law| noises.map(|noise| (law, noise)));
    let mut wrong = Vec::new();
    for (place, ((name, shape), noise)) in cells.enumerate() {
        if !is_thorough() && place % 7 != 0 {
            continue;
        }
        for (parameter, covered) in coverage(name, shape, noise) {
            if std::env::var_os("BROOKS_SHOW").is_some() {
                eprintln!("{name} {shape:?} {noise:?}: {parameter} {:.1} %", 100.0 * covered);
            }
            // One rate a size with noise that grows with it is not what equal weights are for (--error share is); and with
            // noise of 50 % a curve near both bounds is little more than its bounds.
            let (low, high) = match noise {
                Noise::Share(_) => (0.78, 1.0),
                Noise::Times(_, cv) if cv > 0.3 => (0.92, 0.98),
                _ => (0.93, 0.97),
            };
            // Three standard errors of the share itself; the table of tests/accuracy/details.md has the figures.
            let slack = 3.0 * (0.05 * 0.95 / seeds() as f64).sqrt() * if is_thorough() { 0.5 } else { 1.0 };
            if !(low - slack..=high + slack).contains(&covered) {
                wrong.push(format!("{name} {shape:?} {noise:?}: {parameter} {covered}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn mean_interval_covers_true_mean() {
    for (runs, cv, least) in [
        (10, 0.2, 0.93),
        (10, 0.5, 0.91),
        (20, 0.2, 0.93),
        (20, 0.5, 0.92),
        (50, 0.5, 0.93),
        (20, 1.0, 0.88),
        (50, 1.0, 0.9),
    ] {
        let sigma = f64::ln(1.0 + cv * cv).sqrt();
        let seeds = if is_thorough() { 10_000 } else { 1_000 };
        let held = (0..seeds).filter(|&seed| {
            let mut stream: Stream = Keys::new(11, seed).stream(Purpose::Choice, 1);
            let mut draws: Vec<f64> =
                (0..runs).map(|_| (sigma * stream.normal() - sigma * sigma / 2.0).exp()).collect();
            let interval = Summary::from_sample(&mut draws).expect("not empty").interval();
            interval.low() <= 1.0 && 1.0 <= interval.high()
        });
        let share = held.count() as f64 / seeds as f64;
        if std::env::var_os("BROOKS_SHOW").is_some() {
            eprintln!("mean of {runs} lognormal, cv {cv}: {:.1} %", 100.0 * share);
        }
        assert!((least - 0.01..=0.97).contains(&share), "{runs} {cv}: {share}");
    }
}

/// The law that is read off a sample; none without a regime.
fn recognised(sample: &Sample, laws: &[&str]) -> Option<&'static str> {
    let fits: Vec<Fit> = laws
        .iter()
        .filter_map(|name| fit::fit_means(law(name).expect("registered"), &sample.points, sample.pure).ok())
        .collect();
    match judge_means(&sample.points, sample.pure, &fits) {
        Verdict::Regime { law } => Some(law),
        Verdict::NoRegime(_) => None,
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn slow_the_fit_identifies_the_true_law_despite_noise() {
    const FIXED: &[&str] = &["linear", "amdahl", "usl"];
    const ALL: &[&str] = &["linear", "amdahl", "gustafson", "usl"];
    let sizes: Vec<f64> = (1..=16).map(f64::from).collect();
    for (name, shape, judged) in [
        ("linear", [0.0, 0.0], FIXED),
        ("linear", [0.0, 0.0], ALL),
        ("amdahl", [0.7, 0.0], FIXED),
        ("amdahl", [0.7, 0.0], ALL),
        ("amdahl", [0.9, 0.0], FIXED),
        ("amdahl", [0.9, 0.0], ALL),
        ("amdahl", [0.98, 0.0], FIXED),
        ("amdahl", [0.98, 0.0], ALL),
        ("gustafson", [0.3, 0.0], ALL),
        ("gustafson", [0.7, 0.0], ALL),
        ("usl", [0.05, 0.01], FIXED),
        ("usl", [0.05, 0.01], ALL),
        ("usl", [0.1, 0.004], FIXED),
        ("flat", [1.0, 0.0], FIXED),
        ("flat", [1.0, 0.0], ALL),
        ("falling", [0.5, 0.4], FIXED),
        ("falling", [0.5, 0.4], ALL),
    ] {
        let (made_by, expected) = match name {
            "flat" | "falling" => ("usl", None),
            other => (other, Some(other)),
        };
        for cv in [0.05, 0.1, 0.2, 0.4] {
            let noise = Noise::Times(20, cv);
            let right = (0..seeds())
                .filter(|&seed| recognised(&sample(made_by, shape, &sizes, noise, seed), judged) == expected);
            let share = right.count() as f64 / seeds() as f64;
            if std::env::var_os("BROOKS_SHOW").is_some() {
                eprintln!("{name} {shape:?} of {} laws, noise {cv}: {:.1} %", judged.len(), 100.0 * share);
            }

            // At 40 % noise, neighbouring laws look alike. That share is only measured, for tests/accuracy/details.md.
            if cv > 0.2 {
                continue;
            }

            // At 20 % noise, the slight bend from a coherency of 0.4 % is hidden in 6 of 100 cases.
            let least = match (shape[1], cv) {
                (0.004, 0.2) => 0.93,
                _ => 0.95,
            };
            assert!(
                share >= least - if is_thorough() { 0.0 } else { 0.08 },
                "{name} {shape:?} {judged:?} {cv}: {share}"
            );
        }
    }
}

#[test]
fn slow_the_interval_of_the_fitted_peak_covers_the_true_peak() {
    let shape = [0.05, 0.01];
    let truth = (0.95_f64 / 0.01).sqrt();
    let seeds = if is_thorough() { 1000 } else { 20 };
    for noise in [Noise::Alike(0.8), Noise::Times(20, 0.2), Noise::Times(3, 0.2)] {
        let held = (0..seeds).filter(|&seed| {
            let plan = StudyOptions { seed, ..plan(&["usl"], 400) };
            let study = Study::new(sample("usl", shape, &SIZES, noise, seed), &plan).expect("points");
            study.peak.is_some_and(|peak| (peak.low..=peak.high).contains(&truth))
        });
        let share = held.count() as f64 / seeds as f64;
        if std::env::var_os("BROOKS_SHOW").is_some() {
            eprintln!("peak, {noise:?}: {:.1} %", 100.0 * share);
        }
        assert!(share >= if is_thorough() { 0.90 } else { 0.75 }, "{noise:?}: {share}");
    }
}
