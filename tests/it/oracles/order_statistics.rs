//! Expected maximum of n draws from one distribution. This is the mean length of a *round*, in which n agents start
//! together and all wait for the slowest.
//!
//! The expected maximum is the integral of Q(u) d(u^n) over u from 0 to 1, where Q is the quantile function. A closed
//! form is used where one exists. Otherwise the double exponential rule computes the integral to about ten digits.
//!
//! H. A. David and H. N. Nagaraja, "Order Statistics", Wiley 2003; H. Takahasi and M. Mori, "Double exponential
//! formulas for numerical integration", Publ. RIMS 9, 1974.

use crate::oracles::queueing::harmonic;
use brooks::internal::engine::{Dist, math};

/// Expected maximum of `n` draws, `n` at least 1.
pub(crate) fn expected_max(dist: &Dist, n: u32) -> f64 {
    let draws = f64::from(n.max(1));
    match dist {
        Dist::Constant(value) => *value,
        Dist::Uniform { low, high } => low + (high - low) * draws / (draws + 1.0),
        Dist::Exponential { mean } => harmonic(n.max(1)) * mean,
        // The closed form for Weibull draws is an alternating sum, which loses its precision by cancellation.
        Dist::Weibull { .. } | Dist::Lognormal { .. } | Dist::Gamma { .. } => integrate_max(dist, draws),
        Dist::Empirical(values) => empirical_max(values, draws),
    }
}

/// Expected time until `quorum` of `n` tasks that start together have finished: the order statistic of that rank.
/// `quorum` is from 1 to `n`.
///
/// E = integral of Q(u) f(u) du, where f is the density of the beta distribution with parameters `quorum` and
/// `n - quorum + 1`.
pub(crate) fn expected_quorum(dist: &Dist, quorum: u32, n: u32) -> f64 {
    let ln_normaliser = ln_factorial(n) - ln_factorial(quorum - 1) - ln_factorial(n - quorum);
    let alpha = f64::from(quorum);
    let beta = f64::from(n - quorum + 1);

    let mut sum = 0.0;
    for Node { log_odds, log_odds_slope } in integration_nodes() {
        // `ln_1p` avoids cancellation where u is close to 0 or 1.
        let ln_u = -math::ln_1p(math::exp(-log_odds));
        let ln_complement = -math::ln_1p(math::exp(log_odds));
        let u = math::exp(ln_u).min(JUST_BELOW_ONE);

        // The density has the exponents alpha - 1 and beta - 1, and du/dt adds the factor u (1 - u) `log_odds_slope`.
        let weight = math::exp(ln_normaliser + alpha * ln_u + beta * ln_complement) * log_odds_slope;
        // At the outermost nodes, the weight or u can underflow to 0. Such nodes contribute nothing.
        if weight > 0.0 && u > 0.0 {
            sum += weight * dist.quantile(u);
        }
    }
    sum * NODE_SPACING
}

fn ln_factorial(n: u32) -> f64 {
    (2..=n).map(|factor| math::ln(f64::from(factor))).sum()
}

/// The greatest `f64` below 1. The quantile at 1 itself may be infinite.
const JUST_BELOW_ONE: f64 = 1.0 - f64::EPSILON / 2.0;
/// The distance in t between two nodes of the double exponential rule.
const NODE_SPACING: f64 = 1.0 / 64.0;
/// The number of nodes on either side of t = 0.
const NODES_PER_SIDE: i32 = 280;

/// A point at which the double exponential rule evaluates an integrand.
///
/// The rule integrates over x from 0 to 1 by the substitution x = 1 / (1 + exp(-pi sinh t)), which moves both ends to
/// infinity. It then sums the integrand times dx/dt over evenly spaced values of t.
struct Node {
    /// ln(x / (1 - x)), which equals pi sinh t.
    log_odds: f64,
    /// The derivative of `log_odds` by t. Multiplying it by x (1 - x) gives dx/dt.
    log_odds_slope: f64,
}

/// Returns the nodes of the double exponential rule, in ascending order.
fn integration_nodes() -> impl Iterator<Item = Node> {
    (-NODES_PER_SIDE..=NODES_PER_SIDE).map(|index| {
        let (sinh, cosh) = sinh_and_cosh(f64::from(index) * NODE_SPACING);
        Node { log_odds: std::f64::consts::PI * sinh, log_odds_slope: std::f64::consts::PI * cosh }
    })
}

/// Returns the hyperbolic sine and cosine, with the same result on every platform.
fn sinh_and_cosh(t: f64) -> (f64, f64) {
    let rising = math::exp(t);
    let falling = math::exp(-t);
    ((rising - falling) / 2.0, rising.midpoint(falling))
}

/// Returns the expected maximum of draws from ascending observed values, between which the quantiles are linear.
///
/// Integration by parts gives the last value minus the integral of Q'(u) u^n. The slope Q' is constant on each piece
/// between two neighbouring values.
fn empirical_max(values: &[f64], draws: f64) -> f64 {
    let pieces = values.len().saturating_sub(1) as f64;
    // The powers are u^(n + 1) at the two ends of a piece; u^(n + 1) / (n + 1) is the antiderivative of u^n.
    let mut power_at_start = 0.0;
    let mut integral = 0.0;
    for (index, pair) in values.windows(2).enumerate() {
        let slope = (pair[1] - pair[0]) * pieces;
        let power_at_end = math::pow((index + 1) as f64 / pieces, draws + 1.0);
        integral += slope * (power_at_end - power_at_start) / (draws + 1.0);
        power_at_start = power_at_end;
    }
    values.last().map_or(0.0, |last| last - integral)
}

/// Returns the expected maximum by numerical integration.
///
/// With v = u^n, the expected maximum is the integral of Q(v^(1/n)) over v from 0 to 1.
fn integrate_max(dist: &Dist, draws: f64) -> f64 {
    let mut sum = 0.0;
    for Node { log_odds, log_odds_slope } in integration_nodes() {
        // `odds_against` is (1 - v) / v, and `weight` is dv/dt.
        let odds_against = math::exp(-log_odds);
        let weight = log_odds_slope * odds_against / ((1.0 + odds_against) * (1.0 + odds_against));
        let ln_v = -math::ln_1p(odds_against);
        let u = math::exp(ln_v / draws).min(JUST_BELOW_ONE);

        // A node whose numbers overflow or underflow contributes nothing.
        if weight.is_finite() && weight > 0.0 && u > 0.0 {
            sum += weight * dist.quantile(u);
        }
    }
    sum * NODE_SPACING
}

mod tests {
    use super::*;

    /// scipy: the sum of `quad(lambda x: -expm1(n * log1p(-D.sf(x))), a, b, epsabs=0, epsrel=1e-13)[0]` between 0,
    /// quantiles of D and `D.isf(1e-13 / n)`; D = `lognorm(0.5, scale=20)`, `gamma(0.7, scale=3)`,
    /// `weibull_min(0.8, scale=2)`, `weibull_min(3, scale=2)`.
    #[test]
    fn expected_maxima_match_scipy() {
        let lognormal = Dist::Lognormal { mu: 20_f64.ln(), sigma: 0.5 };
        let gamma = Dist::Gamma { shape: 0.7, scale: 3.0 };
        let heavy = Dist::Weibull { shape: 0.8, scale: 2.0 };
        let light = Dist::Weibull { shape: 3.0, scale: 2.0 };
        for (dist, n, expected) in
            EXPECTED.map(|(which, n, expected)| ([&lognormal, &gamma, &heavy, &light][which], n, expected))
        {
            let found = expected_max(dist, n);
            assert!((found / expected - 1.0).abs() < 1e-9, "{dist:?} {n}: {found} is not {expected}");
        }
    }

    const EXPECTED: [(usize, u32, f64); 12] = [
        (0, 2, 28.925_345_492_544_356),
        (0, 8, 42.778_809_686_266_91),
        (0, 100, 71.789_114_713_866_06),
        (1, 2, 3.297_224_557_471_798),
        (1, 8, 6.451_709_870_374_034),
        (1, 100, 13.295_546_770_177_417),
        (2, 2, 3.579_274_143_110_494_4),
        (2, 8, 7.190_326_559_796_521),
        (2, 100, 15.799_243_550_240_819),
        (3, 2, 2.154_401_430_225_914_5),
        (3, 8, 2.731_532_167_131_154_8),
        (3, 100, 3.440_528_474_519_506),
    ];

    #[test]
    fn expected_maximum_agrees_with_closed_forms_and_numerical_integration() {
        for dist in [
            Dist::Lognormal { mu: 1.0, sigma: 0.8 },
            Dist::Gamma { shape: 2.5, scale: 1.0 },
            Dist::Weibull { shape: 1.3, scale: 4.0 },
            Dist::Empirical(vec![1.0, 2.0, 2.0, 7.0]),
        ] {
            assert!((expected_max(&dist, 1) / dist.mean() - 1.0).abs() < 1e-9, "{dist:?}");
        }
        for n in [1, 2, 7, 64, 1000] {
            let exponential = Dist::Exponential { mean: 5.0 };
            let found = integrate_max(&exponential, f64::from(n));
            assert!((found / expected_max(&exponential, n) - 1.0).abs() < 1e-9, "{n}");
            let line = Dist::Empirical(vec![2.0, 5.0]);
            let uniform = Dist::Uniform { low: 2.0, high: 5.0 };
            assert!((expected_max(&line, n) - expected_max(&uniform, n)).abs() < 1e-12, "{n}");
        }
    }

    /// Lognormal with sigma = 1, in units of its median.
    #[test]
    fn waiting_for_a_quorum_is_faster_than_waiting_for_everyone() {
        let dist = Dist::Lognormal { mu: 0.0, sigma: 1.0 };
        for (n, quorum, expected) in
            [(3, 2, 1.2519), (5, 3, 1.1543), (5, 5, 4.070), (7, 4, 1.111), (9, 5, 1.0866), (20, 20, 7.531)]
        {
            let found = expected_quorum(&dist, quorum, n);
            assert!((found / expected - 1.0).abs() < 3e-4, "{quorum} of {n}: {found} is not {expected}");
        }
        for n in [1, 2, 8, 64] {
            let all = expected_quorum(&dist, n, n);
            assert!((all / expected_max(&dist, n) - 1.0).abs() < 1e-8, "{n}: {all}");
        }
        // The gain over waiting for all rises with the spread and with n.
        let gain = |sigma: f64, n: u32| {
            let dist = Dist::Lognormal { mu: 0.0, sigma };
            expected_max(&dist, n) / expected_quorum(&dist, n / 2 + 1, n)
        };
        assert!(gain(0.5, 5) < gain(1.0, 5) && gain(1.0, 5) < gain(1.0, 9) && gain(1.0, 9) < gain(1.5, 9));
    }
}
