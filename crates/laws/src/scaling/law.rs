//! The registry of scaling laws.

use crate::scaling::shapes::power::Power;
use crate::scaling::shapes::saturation::Saturation;
use crate::scaling::{amdahl, gustafson, linear, usl};

pub use crate::scaling::scaling_law::ScalingLaw;

/// A row of the registry.
pub struct Law {
    /// The name on the command line.
    pub name: &'static str,
    /// A description of the law in one sentence.
    pub about: &'static str,
    /// The equation of throughput.
    pub equation: &'static str,
    /// The publication that introduced the law, or a remark on its origin.
    pub source: &'static str,
    /// The curve that [`fit`](crate::scaling::fit::fit) fits.
    pub curve: &'static dyn ScalingLaw,
}

/// The classic laws, fewest parameters first. [`law`] also finds `saturation` and `power`, which are not listed here.
pub static LAWS: &[Law] = &[
    Law {
        name: "linear",
        about: "every agent adds as much as the first",
        equation: "X(n) = lambda n",
        source: "the ideal that the other laws are measured against",
        curve: &linear::Linear,
    },
    Law {
        name: "amdahl",
        about: "a part of the work of fixed size cannot be shared",
        equation: "X(n) = lambda / ((1 - p) + p/n)",
        source: "G. M. Amdahl, Validity of the single processor approach, AFIPS 1967",
        curve: &amdahl::Amdahl,
    },
    Law {
        name: "gustafson",
        about: "the shared part of the work grows with the team",
        equation: "X(n) = lambda (n - s(n - 1))",
        source: "J. L. Gustafson, Reevaluating Amdahl's law, CACM 31(5), 1988",
        curve: &gustafson::Gustafson,
    },
    Law {
        name: "usl",
        about: "agents wait for what they share, and every pair must agree: more can be slower",
        equation: "X(n) = lambda n / (1 + sigma(n - 1) + kappa n(n - 1))",
        source: "N. J. Gunther, Guerrilla Capacity Planning, Springer 2007 (Universal Scalability Law)",
        curve: &usl::Usl,
    },
];

pub(crate) static SATURATION: Law = Law {
    name: "saturation",
    about: "beyond some team size, the critical path or a bottleneck sets the pace",
    equation: "X(n) = lambda / ((1 - p) + p/min(n, knee))",
    source: "Amdahl's law, cut off as by the work-span bound",
    curve: &Saturation,
};

pub(crate) static POWER: Law = Law {
    name: "power",
    about: "every doubling of the team gains the same factor",
    equation: "X(n) = lambda n^exponent",
    source: "a description of measurements, without a mechanism",
    curve: &Power,
};

/// Returns [`LAWS`], saturation and the power law.
pub fn all_laws() -> impl Iterator<Item = &'static Law> {
    LAWS.iter().chain([&SATURATION, &POWER])
}

/// Returns the law with this name.
pub fn law(name: &str) -> Option<&'static Law> {
    all_laws().find(|law| law.name == name)
}

impl std::fmt::Debug for Law {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Law({})", self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scaling::Shape;

    /// Shapes inside the bounds of every law.
    const SHAPES: [Shape; 4] = [[0.0, 0.0], [0.1, 0.003], [0.6, 0.02], [1.0, 0.0]];

    #[test]
    fn every_law_gives_one_agent_speedup_one_and_has_valid_starting_parameters() {
        for law in LAWS {
            let parameters = law.curve.shape();
            for shape in SHAPES {
                assert!((law.curve.speedup(1.0, shape) - 1.0).abs() < 1e-15, "{law:?} at {shape:?}");
            }
            for start in law.curve.starts(32.0) {
                for (value, parameter) in start.iter().zip(parameters) {
                    assert!((parameter.low..=parameter.high).contains(value), "{law:?}: {parameter:?}");
                }
                assert!(start[parameters.len()..].iter().all(|&unused| unused == 0.0), "{law:?}");
            }
        }
    }

    #[test]
    fn analytic_slopes_of_every_law_match_finite_differences() {
        for law in LAWS {
            for shape in SHAPES {
                for n in [1.0, 2.0, 7.5, 32.0] {
                    for index in 0..law.curve.shape().len() {
                        let step = 1e-6;
                        let mut below = shape;
                        let mut above = shape;
                        below[index] -= step;
                        above[index] += step;
                        let secant = (law.curve.speedup(n, above) - law.curve.speedup(n, below)) / (2.0 * step);
                        let slope = law.curve.slope(n, shape)[index];
                        let scale = 1.0 + slope.abs();
                        assert!((secant - slope).abs() < 1e-4 * scale, "{law:?} {shape:?} {n}: {secant} {slope}");
                    }
                }
            }
        }
    }

    #[test]
    fn the_peak_and_limit_of_every_law_agree_with_its_speedup_curve() {
        for law in LAWS {
            for shape in SHAPES {
                let speedup = |n| law.curve.speedup(n, shape);
                if let Some(peak) = law.curve.peak(shape).filter(|&peak| peak > 1.0) {
                    assert!(speedup(peak) >= speedup(peak * 1.01), "{law:?} {shape:?}");
                    assert!(speedup(peak) >= speedup(peak * 0.99), "{law:?} {shape:?}");
                }
                if let Some(limit) = law.curve.limit(shape) {
                    assert!((speedup(1e9) - limit).abs() < 1e-6 * limit, "{law:?} {shape:?}");
                }
            }
        }
    }

    #[test]
    fn laws_are_found_by_name() {
        assert!(LAWS.iter().all(|row| law(row.name).is_some_and(|found| std::ptr::eq(found, row))));
        assert!(law("moore").is_none());
    }
}
