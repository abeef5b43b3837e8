//! Order statistics have the same bits as the values of a sorted sample.

use brooks::internal::scaling::median;
use brooks::internal::scaling::outliers::BreakRule;
use brooks::internal::scaling::stats::{lower_median, nth_smallest, quantile, quantile_of, upper_median};
use proptest::prelude::*;

/// Values on which comparing or adding can go wrong. Drawing from so few also gives many ties.
const AWKWARD: [f64; 11] =
    [f64::NAN, -f64::NAN, f64::INFINITY, f64::NEG_INFINITY, f64::MAX, f64::MIN, 0.0, -0.0, 5e-324, 0.1, 0.3];

/// Returns samples of both parities. Many are tiny, so that their middle values are also their extremes.
fn samples() -> impl Strategy<Value = Vec<f64>> {
    let value = prop_oneof![prop::sample::select(AWKWARD.to_vec()), -1e6..1e6_f64];
    prop_oneof![prop::collection::vec(value.clone(), 0..5), prop::collection::vec(value, 0..60)]
}

fn sorted(values: &[f64]) -> Vec<f64> {
    let mut values = values.to_vec();
    values.sort_by(f64::total_cmp);
    values
}

fn bits(value: Option<f64>) -> Option<u64> {
    value.map(f64::to_bits)
}

#[test]
fn medians_of_every_pair_of_awkward_values_match_sorting() {
    for first in AWKWARD {
        for second in AWKWARD {
            let mut pair = [first, second];
            let expected = sorted(&pair);
            let has_nan = first.is_nan() || second.is_nan();

            assert_eq!(bits(median(&pair)), bits((!has_nan).then(|| first.midpoint(second))), "{pair:?}");
            assert_eq!(bits(lower_median(&mut pair)), bits(Some(expected[0])), "{pair:?}");
            assert_eq!(bits(upper_median(&mut pair)), bits(Some(expected[1])), "{pair:?}");
        }
    }
}

proptest! {
    #[test]
    fn selection_matches_sorting(values in samples()) {
        let expected = sorted(&values);
        for index in 0..=values.len() {
            prop_assert_eq!(bits(nth_smallest(&mut values.clone(), index)), bits(expected.get(index).copied()));
        }
    }

    #[test]
    fn medians_match_sorting(values in samples()) {
        let expected = sorted(&values);
        let lower = expected.get(values.len().saturating_sub(1) / 2).copied();
        let upper = expected.get(values.len() / 2).copied();
        prop_assert_eq!(bits(lower_median(&mut values.clone())), bits(lower));
        prop_assert_eq!(bits(upper_median(&mut values.clone())), bits(upper));

        let has_nan = values.iter().any(|value| value.is_nan());
        let middle = if has_nan { None } else { lower.zip(upper).map(|(lower, upper)| lower.midpoint(upper)) };
        prop_assert_eq!(bits(median(&values)), bits(middle));
    }

    #[test]
    fn quantiles_match_sorting(values in samples(), level in prop_oneof![Just(0.0), Just(0.5), Just(1.0), 0.0..1.0]) {
        let expected = (!values.is_empty()).then(|| quantile(&sorted(&values), level));
        let found = quantile_of(values, level);
        // Rust does not specify the bits of a computed NaN.
        let are_both_nan = found.is_some_and(f64::is_nan) && expected.is_some_and(f64::is_nan);
        prop_assert!(are_both_nan || bits(found) == bits(expected), "{found:?} is not {expected:?}");
    }

    #[test]
    fn typical_duration_is_the_lower_median_without_the_longest(values in samples()) {
        let mut rest = sorted(&values);
        rest.pop();
        let expected = rest.get(rest.len().saturating_sub(1) / 2).copied().unwrap_or(0.0);
        prop_assert_eq!(BreakRule::new(0.0, values.into_iter()).typical.to_bits(), expected.to_bits());
    }
}
