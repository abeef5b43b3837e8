//! Closed forms for queues, against which the simulator is tested.
//!
//! Times are in any one unit; rates are per that unit. An overloaded queue has no steady state: its waiting time is
//! infinite. Formulas without a name are in L. Kleinrock, "Queueing Systems", volume 1, Wiley 1975.

use brooks::internal::engine::math;

/// Erlang B: the fraction of arrivals that find all servers busy, if blocked arrivals leave.
///
/// `load` is the arrival rate times the mean service time. B(0) = 1, B(c) = load B(c-1) / (c + load B(c-1)). All terms
/// of this recurrence are positive and bounded, so it neither overflows nor cancels. A. K. Erlang, 1917.
pub(crate) fn erlang_b(servers: u32, load: f64) -> f64 {
    (1..=servers).fold(1.0, |blocked, server| next_erlang_b(blocked, server, load))
}

/// One step of the recurrence: returns Erlang B for `servers`, given its value `blocked` for one server fewer.
fn next_erlang_b(blocked: f64, servers: u32, load: f64) -> f64 {
    load * blocked / (f64::from(servers) + load * blocked)
}

/// Erlang C: the fraction of arrivals that wait for one of `servers`; 1 under overload.
///
/// C = B / (1 - rho(1 - B)) with rho = load / servers.
pub(crate) fn erlang_c(servers: u32, load: f64) -> f64 {
    let utilisation = load / f64::from(servers);
    if utilisation >= 1.0 {
        return 1.0;
    }
    let blocked = erlang_b(servers, load);
    blocked / (1.0 - utilisation * (1.0 - blocked))
}

/// Mean wait for service in M/M/c: Poisson arrivals, exponential service, `servers` of them.
///
/// Wq = C mean / (c - load).
pub(crate) fn mmc_wait(servers: u32, arrival_rate: f64, service_mean: f64) -> f64 {
    let load = arrival_rate * service_mean;
    let spare_capacity = f64::from(servers) - load;
    if spare_capacity <= 0.0 { f64::INFINITY } else { erlang_c(servers, load) * service_mean / spare_capacity }
}

/// Fraction of queues with at least `tasks` tasks, the one in service included, if every arrival joins the shortest of
/// `choices` random queues: the supermarket model, for very many queues at utilisation `load`.
///
/// s(i) = load^((d^i - 1) / (d - 1)) = load^(1 + d + .. + d^(i - 1)) for d choices; one choice is M/M/1, load^i.
/// N. D. Vvedenskaya, R. L. Dobrushin, F. I. Karpelevich, Problems of Information Transmission 32(1), 1996;
/// M. Mitzenmacher, IEEE Transactions on Parallel and Distributed Systems 12(10), 2001.
pub(crate) fn supermarket_share(load: f64, choices: u32, tasks: u32) -> f64 {
    // Horner's rule for 1 + d + .. + d^(i - 1).
    let exponent = (0..tasks).fold(0.0, |sum, _| 1.0 + f64::from(choices) * sum);
    math::pow(load, exponent)
}

/// Mean time in the system in the supermarket model, from arrival to completion.
///
/// T = mean x (sum over i >= 1 of s(i)) / load, by Little's law.
pub(crate) fn supermarket_time(load: f64, choices: u32, service_mean: f64) -> f64 {
    /// The series ends at the first term that is at most this fraction of the first term, `load`.
    const NEGLIGIBLE_FRACTION: f64 = 1e-15;

    if load >= 1.0 {
        return f64::INFINITY;
    }
    let all_shares = (1..).map(|tasks| supermarket_share(load, choices, tasks));
    let shares = all_shares.take_while(|&share| share > NEGLIGIBLE_FRACTION * load);
    shares.sum::<f64>() / load * service_mean
}

/// The inverse of Little's law: the mean time in the system, from the mean number present.
pub(crate) fn time_in_system(number: f64, arrival_rate: f64) -> f64 {
    number / arrival_rate
}

/// The harmonic number `H_n` = 1 + 1/2 + .. + 1/n; 0 for n = 0.
pub(crate) fn harmonic(n: u32) -> f64 {
    // Summation from the smallest term loses least precision.
    (1..=n).rev().map(|term| 1.0 / f64::from(term)).sum()
}

mod tests {
    use super::*;

    fn assert_close(left: f64, right: f64) {
        assert!((left - right).abs() <= 1e-12 * right.abs().max(1.0), "{left} is not {right}");
    }

    #[test]
    fn erlang_recurrences_match_the_explicit_sums() {
        for servers in [1_u32, 2, 5, 16] {
            for load in [0.1, 0.9, 3.0, 12.0] {
                let mut term = 1.0;
                let mut sum = 1.0;
                for k in 1..=servers {
                    term *= load / f64::from(k);
                    sum += term;
                }
                assert_close(erlang_b(servers, load), term / sum);
                let c = f64::from(servers);
                if load < c {
                    let waiting = term * c / (c - load);
                    assert_close(erlang_c(servers, load), waiting / (sum - term + waiting));
                }
            }
        }
    }

    #[test]
    fn many_servers_do_not_overflow() {
        let blocked = erlang_b(100_000, 100_000.0);
        assert!(blocked > 0.0 && blocked < 0.01, "{blocked}");
        assert_close(erlang_c(3, 3.0), 1.0);
        assert!(mmc_wait(3, 3.0, 1.0).is_infinite());
    }

    #[test]
    fn formulas_match_textbook_values() {
        // M/M/1: Wq = rho / (mu - lambda).
        assert_close(mmc_wait(1, 0.8, 1.0), 4.0);
        // M/M/2 at rho = 0.75: C = 2 rho^2 / (1 + rho).
        assert_close(erlang_c(2, 1.5), 2.0 * 0.75 * 0.75 / 1.75);
        assert_close(harmonic(4), 25.0 / 12.0);
        assert_close(harmonic(0), 0.0);
        // Two choices: .9, .9^3, .9^7, ..
        assert_close(supermarket_share(0.9, 2, 3), 0.9_f64.powi(7));
        assert_close(supermarket_share(0.9, 1, 3), 0.9_f64.powi(3));
        assert!((supermarket_time(0.9, 2, 1.0) - 2.614).abs() < 1e-3, "{}", supermarket_time(0.9, 2, 1.0));
        assert!((supermarket_time(0.9, 1, 2.0) - 20.0).abs() < 1e-6 && supermarket_time(1.0, 2, 1.0).is_infinite());
    }
}
