//! Saturation: Amdahl's law up to a team size, the knee, and a plateau beyond it.
//!
//! A critical path or a bottleneck resource produces this shape. The USL can only imitate it with a false peak. The
//! knee is undetermined unless the data reach the plateau, so the law is not in [`LAWS`](crate::scaling::LAWS).

use crate::scaling::amdahl::{self, Amdahl};
use crate::scaling::regression::time_models;
use crate::scaling::{Parameter, Point, ScalingLaw, Shape};

pub(crate) struct Saturation;

impl ScalingLaw for Saturation {
    fn shape(&self) -> &'static [Parameter] {
        &[
            Parameter { name: "p", about: "parallel fraction", low: 0.0, high: 1.0 },
            Parameter { name: "knee", about: "team size at which the plateau starts", low: 1.0, high: f64::INFINITY },
        ]
    }

    fn speedup(&self, n: f64, [p, knee]: Shape) -> f64 {
        amdahl::speedup(p, n.min(knee))
    }

    fn slope(&self, n: f64, [p, knee]: Shape) -> Shape {
        let level = amdahl::speedup(p, knee);
        let by_knee = if n > knee { level * level * p / (knee * knee) } else { 0.0 };
        [Amdahl.slope(n.min(knee), [p, 0.0])[0], by_knee]
    }

    fn starts(&self, largest: f64) -> [Shape; 4] {
        [0.03, 0.1, 0.3, 0.6].map(|share| [0.9, 1.0 + share * (largest - 1.0)])
    }

    fn start_from_points(&self, points: &[Point]) -> Option<Shape> {
        let mut points: Vec<Point> = points.iter().copied().filter(|point| point.x > 0.0).collect();
        points.sort_by(|a, b| a.n.total_cmp(&b.n));
        let ceiling = time_models::ceiling(&points);
        let [shared, serial, _] = ceiling.fit.coefficients;
        (shared > 0.0).then(|| [shared / (shared + serial), ceiling.knee])
    }

    fn limit(&self, [p, knee]: Shape) -> Option<f64> {
        Some(amdahl::speedup(p, knee))
    }
}
