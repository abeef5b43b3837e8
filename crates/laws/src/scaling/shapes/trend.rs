//! What a measured curve does, before any law is fitted: it rises, levels off, or peaks.

use crate::scaling::law::SATURATION;
use crate::scaling::{Interval, Point, fit, law};

/// A throughput that is at most this fraction below the highest is on the plateau.
const PLATEAU_TOLERANCE: f64 = 0.02;
/// Smallest relative fall that counts as a decline, however precise the measurements are.
pub const DECLINE: f64 = 0.03;
/// Least ratio of the largest to the smallest team size of a plateau. Shorter ones are often steps.
const PLATEAU_SPAN: f64 = 1.3;
/// Least difference between the largest and the smallest team size of a plateau.
const PLATEAU_AGENTS: f64 = 2.0;

/// The shape of a curve within the measured team sizes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Trend {
    /// Neither a sustained decline nor a plateau was measured. `to` is the size of the fastest team.
    Rising { to: f64 },
    /// From size `from` on, larger teams gain at most about 2 %. `level` is the highest throughput. `slower` is the
    /// extra time of the largest team, as a fraction of the time of the fastest.
    Plateau { from: f64, level: f64, slower: f64 },
    /// The largest team is significantly slower than the fastest, which has size `at`. `slower` is as for `Plateau`.
    Peak { at: f64, slower: f64 },
}

impl Trend {
    /// Returns the name of the law that this trend calls for; `None` leaves the choice among the rising laws.
    ///
    /// A peak calls for the Universal Scalability Law. A plateau calls for saturation, unless Amdahl's law explains it.
    pub(crate) fn law(self, points: &[(f64, Interval)]) -> Option<&'static str> {
        match self {
            Trend::Rising { .. } => None,
            Trend::Peak { .. } => Some("usl"),
            Trend::Plateau { .. } => {
                let means: Vec<Point> = points.iter().map(|(n, x)| Point::new(*n, x.estimate)).collect();
                // Amdahl's law is simpler, so it may have up to twice the squared residuals of saturation.
                let amdahl_law = law("amdahl")?;
                let amdahl_suffices = match (fit::fit(amdahl_law, &means), fit::fit(&SATURATION, &means)) {
                    (Ok(amdahl), Ok(saturation)) => amdahl.rss <= 2.0 * saturation.rss + amdahl.rounding,
                    _ => false,
                };
                if amdahl_suffices { None } else { Some(SATURATION.name) }
            }
        }
    }
}

/// Classifies throughputs with their 95 % intervals, given by ascending team size.
pub fn trend(points: &[(f64, Interval)]) -> Trend {
    let (Some(&(fastest_size, top)), Some(&(largest_size, last))) = (fastest(points), points.last()) else {
        return Trend::Rising { to: 1.0 };
    };

    let noise = (top.half_width * top.half_width + last.half_width * last.half_width).sqrt();
    let declines = top.estimate - last.estimate > noise.max(DECLINE * top.estimate);
    if !declines {
        return trend_without_decline(points);
    }

    // One slow size right after the fastest may only mean that the tasks divide badly at that size.
    // A decline must extend by the ratio or by the number of agents of a plateau; a plateau needs both.
    let is_sustained = largest_size >= (PLATEAU_SPAN * fastest_size).min(fastest_size + PLATEAU_AGENTS);
    if is_sustained {
        Trend::Peak { at: fastest_size, slower: top.estimate / last.estimate - 1.0 }
    } else {
        Trend::Rising { to: fastest_size }
    }
}

/// Classifies throughputs whose decline, if any, is noise.
pub(super) fn trend_without_decline(points: &[(f64, Interval)]) -> Trend {
    let (Some(&(fastest_size, top)), Some(&(largest_size, last))) = (fastest(points), points.last()) else {
        return Trend::Rising { to: 1.0 };
    };

    let plateau_floor = (1.0 - PLATEAU_TOLERANCE) * top.estimate;
    let from = points.iter().find(|(_, x)| x.estimate >= plateau_floor).map_or(fastest_size, |(n, _)| *n);
    if is_long_plateau(from, largest_size) {
        Trend::Plateau { from, level: top.estimate, slower: top.estimate / last.estimate - 1.0 }
    } else {
        Trend::Rising { to: fastest_size }
    }
}

/// Returns true if two team sizes are far enough apart for a plateau: by `PLATEAU_SPAN`, and by `PLATEAU_AGENTS`.
pub(super) fn is_long_plateau(from: f64, to: f64) -> bool {
    to >= (PLATEAU_SPAN * from).max(from + PLATEAU_AGENTS)
}

/// Returns the point with the highest throughput; the smallest team in a tie.
fn fastest(points: &[(f64, Interval)]) -> Option<&(f64, Interval)> {
    points.iter().reduce(|best, next| {
        let (_, best_throughput) = best;
        let (_, throughput) = next;
        if throughput.estimate > best_throughput.estimate { next } else { best }
    })
}
