//! Parser of distributions: `lognormal(mean=4s, cv=0.5)`, or a constant.

use crate::engine::{Dist, math};
use crate::problem::quantity::{self, Unit};
use crate::problem::suggest::suggestion;
use crate::scenario::syntax::node::{Node, NodeKind};
use crate::table::encoding;

/// Most values of an empirical distribution.
pub const MAX_OBSERVED: usize = 1_000_000;
/// Least coefficient of variation of a gamma distribution.
const MIN_GAMMA_CV: f64 = 0.01;
/// Greatest coefficient of variation.
const MAX_CV: f64 = 10.0;
/// Greatest `sigma` of a lognormal distribution.
const MAX_SIGMA: f64 = 5.0;
/// The 95th percentile of the standard normal distribution.
const NORMAL_P95: f64 = 1.644_853_626_951_472_2;
/// Greatest magnitude of the `mu` of a lognormal distribution.
const MAX_MU: f64 = 30.0;
/// Bounds on the shape of a gamma distribution.
const MIN_GAMMA_SHAPE: f64 = 0.01;
const MAX_GAMMA_SHAPE: f64 = 1e4;
/// Bounds on the shape of a Weibull distribution.
const MIN_WEIBULL_SHAPE: f64 = 0.1;
const MAX_WEIBULL_SHAPE: f64 = 100.0;
/// Greatest value in a file of observations.
const MAX_OBSERVED_VALUE: f64 = 1e12;
/// Most characters of an invalid value that a message quotes.
const MAX_QUOTED_CHARS: usize = 40;

/// Family of distributions and its notation, for docs and messages.
pub struct Family {
    /// Name.
    pub name: &'static str,
    /// Parameters, with an example.
    pub takes: &'static str,
    /// Description.
    pub about: &'static str,
}

/// Families of distributions.
pub static FAMILIES: &[Family] = &[
    Family { name: "constant", takes: "one value: constant(4s), or just 4s", about: "a constant" },
    Family {
        name: "uniform",
        takes: "low and high: uniform(2s..6s), or uniform(2s, 6s)",
        about: "all values of an interval, equally likely",
    },
    Family { name: "exponential", takes: "mean: exponential(mean=4s)", about: "memoryless" },
    Family {
        name: "lognormal",
        takes: "mean and cv or p95; median and p95, mean or sigma; or mu and sigma (of the logarithm): \
                lognormal(mean=4s, cv=0.5), lognormal(median=4s, p95=12s)",
        about: "the usual shape of latencies: right-skewed, with a long tail",
    },
    Family {
        name: "gamma",
        takes: "mean and cv, or shape and scale: gamma(mean=4s, cv=0.5)",
        about: "a sum of exponential stages",
    },
    Family {
        name: "weibull",
        takes: "mean and shape, or shape and scale: weibull(mean=4s, shape=0.8)",
        about: "heavier tailed than exponential for a shape below 1",
    },
    Family {
        name: "empirical",
        takes: "a file of plain numbers, or a list: empirical(latencies.txt), empirical([1s, 2s])",
        about: "observed values, interpolated",
    },
];

/// Parsed distribution.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::scenario) enum Written<'a> {
    /// A distribution that the text specifies completely.
    Here(Dist),
    /// Empirical distribution with its values in a file; see [`observed`].
    File(&'a str),
}

/// Parses a distribution of quantities of a unit.
///
/// # Errors
///
/// A description of the error.
pub(in crate::scenario) fn read(node: &Node, unit: Unit) -> Result<Written<'_>, String> {
    let written = match &node.kind {
        NodeKind::Text(text) => from_text(text, unit)?,
        NodeKind::Int(_) | NodeKind::Float(_) if unit == Unit::Seconds => {
            return Err(format!("{node} has no unit; write \"{node}s\""));
        }
        NodeKind::Int(_) | NodeKind::Float(_) => Written::Here(Dist::Constant(unit.read(&node.to_string())?)),
        _ => return Err(format!("{node} is not a distribution")),
    };
    match written {
        // A time may be 0, but any other quantity must have a positive mean.
        Written::Here(dist) if unit != Unit::Seconds && dist.mean() <= 0.0 => Err(format!("{node} is not above 0")),
        written => Ok(written),
    }
}

/// Returns the name of the file in `empirical(FILE)`; `None` for any other value.
pub(crate) fn observations_file(node: &Node) -> Option<&str> {
    match read(node, Unit::Count) {
        Ok(Written::File(name)) => Some(name),
        _ => None,
    }
}

/// Parses `family(arguments)`, or a plain value as a constant.
fn from_text(text: &str, unit: Unit) -> Result<Written<'_>, String> {
    let text = text.trim();
    let Some((name, arguments)) = text.split_once('(') else {
        return parse_constant(text, unit).map(Written::Here);
    };

    let family = family(name.trim())?;
    let Some(arguments) = arguments.strip_suffix(')') else {
        return Err(format!("\"{text}\" has no closing parenthesis"));
    };

    if family.name == "empirical" {
        return parse_empirical(arguments, unit)?.ok_or_else(|| wrong_arguments_message(family, text));
    }

    let arguments = Arguments::new(arguments, unit);
    let dist = arguments.dist(family.name)?.ok_or_else(|| wrong_arguments_message(family, text))?;
    if dist.mean().is_finite() { Ok(Written::Here(dist)) } else { Err(format!("the mean of {text} is not finite")) }
}

/// Parses the argument of `empirical(..)`: a list of values or the name of a file. Returns `None` if it is empty.
fn parse_empirical(argument: &str, unit: Unit) -> Result<Option<Written<'_>>, String> {
    let list = argument.trim();
    let bracketed = list.strip_prefix('[').and_then(|list| list.strip_suffix(']'));
    // Without brackets, an argument that does not start with a value is the name of a file.
    let first_item = list.split(',').next().unwrap_or("");
    if bracketed.is_none() && unit.read(first_item).is_err() {
        return Ok(if list.is_empty() { None } else { Some(Written::File(list)) });
    }

    let values = bracketed.unwrap_or(list).split(',').map(|value| unit.read(value.trim()));
    let dist = empirical_from(values.collect::<Result<_, _>>()?)?;
    Ok(Some(Written::Here(dist)))
}

/// Parses a text without parentheses. A word that is not a value is reported as an incomplete or unknown family.
fn parse_constant(text: &str, unit: Unit) -> Result<Dist, String> {
    let is_family_name = FAMILIES.iter().any(|family| family.name == text);
    let is_other_word = text.starts_with(char::is_alphabetic) && unit.read(text).is_err();
    if is_family_name || is_other_word {
        let family = family(text)?;
        return Err(format!("\"{text}\" lacks its parameters: it takes {}", family.takes));
    }
    unit.read(text).map(Dist::Constant)
}

fn family(name: &str) -> Result<&'static Family, String> {
    let known = FAMILIES.iter().find(|family| family.name == name);
    known.ok_or_else(|| format!("\"{name}\" is not a distribution{}", suggest_family(name)))
}

/// Suggests the family that an unknown name may mean; empty if there is none.
fn suggest_family(name: &str) -> String {
    match name.to_ascii_lowercase().as_str() {
        "exp" | "poisson" => "; did you mean \"exponential\", as in exponential(mean=4s)?".to_owned(),
        "normal" | "gaussian" => "; did you mean \"lognormal\", which is never negative?".to_owned(),
        _ => suggestion(name, FAMILIES.iter().map(|family| family.name)),
    }
}

/// Returns true if a value names an unknown family that resembles a known one.
pub(in crate::scenario) fn is_misspelt(node: &Node) -> bool {
    let name = node.text().and_then(|text| text.split_once('(')).map(|(name, _)| name.trim());
    name.is_some_and(|name| family(name).is_err() && !suggest_family(name).is_empty())
}

fn wrong_arguments_message(family: &Family, text: &str) -> String {
    format!("\"{text}\" does not fit: {} takes {}", family.name, family.takes)
}

/// Returns a distribution of the same shape with another mean.
pub(in crate::scenario) fn with_mean(dist: &Dist, mean: f64) -> Dist {
    if dist.is_constant() || mean <= 0.0 { Dist::Constant(mean) } else { dist.scaled(mean / dist.mean()) }
}

/// Returns a distribution of the same mean with another coefficient of variation. A gamma or exponential distribution
/// becomes a gamma distribution if `cv` allows it, and any other becomes lognormal. A `cv` of 0 gives a constant.
pub(in crate::scenario) fn with_cv(dist: &Dist, cv: f64) -> Dist {
    let mean = dist.mean();
    let is_gamma = matches!(dist, Dist::Gamma { .. } | Dist::Exponential { .. });
    if cv <= 0.0 || mean <= 0.0 {
        Dist::Constant(mean)
    } else if is_gamma && cv >= MIN_GAMMA_CV {
        Dist::gamma_mean_cv(mean, cv)
    } else {
        Dist::lognormal_mean_cv(mean, cv)
    }
}

/// Returns the notation of the distribution `node` after its `part`, `mean` or `cv`, is set to `value`.
///
/// # Errors
///
/// A phrase that completes a sentence about the distribution, such as "is invalid: ..".
pub(in crate::scenario) fn reshaped(node: &Node, unit: Unit, part: &str, value: &Node) -> Result<String, String> {
    let Written::Here(dist) = read(node, unit).map_err(|why| format!("is invalid: {why}"))? else {
        return Err(format!(
            "has its values in a file, so its {part} is fixed; use a lognormal distribution to vary it"
        ));
    };
    let invalid = |why: String| format!("needs another {part}: {why}");
    let dist = match part {
        "mean" => with_mean(&dist, unit.read(&value.to_string()).map_err(invalid)?),
        _ => with_cv(&dist, parse_in_range("cv", &value.to_string(), 0.0, MAX_CV).map_err(invalid)?),
    };

    let with_unit = |value: f64| format!("{}{}", rounded(value), if unit == Unit::Seconds { "s" } else { "" });
    Ok(match dist {
        Dist::Constant(value) => format!("constant({})", with_unit(value)),
        Dist::Uniform { low, high } => format!("uniform({}..{})", with_unit(low), with_unit(high)),
        Dist::Exponential { mean } => format!("exponential(mean={})", with_unit(mean)),
        Dist::Lognormal { mu, sigma } => format!("lognormal(mu={mu}, sigma={sigma})"),
        Dist::Gamma { shape, scale } => format!("gamma(shape={}, scale={})", rounded(shape), with_unit(scale)),
        Dist::Weibull { shape, scale } => format!("weibull(shape={shape}, scale={})", with_unit(scale)),
        Dist::Empirical(values) => {
            format!("empirical([{}])", values.into_iter().map(with_unit).collect::<Vec<_>>().join(", "))
        }
    })
}

/// Rounds to 12 decimals, which keeps floating-point noise out of the notation.
fn rounded(value: f64) -> f64 {
    (value * 1e12).round() / 1e12
}

/// Parses the values of a file: plain numbers in seconds or tokens, one a line or separated by commas.
///
/// # Errors
///
/// The first invalid number, no values, or too many.
pub(in crate::scenario) fn observed(bytes: &[u8]) -> Result<Dist, String> {
    let text = encoding::decode("", bytes).map_err(|_| "is not UTF-8 text; save the file as UTF-8")?;
    let mut values = Vec::new();
    for (line, row) in text.lines().enumerate() {
        for cell in row.split(',').map(str::trim).filter(|cell| !cell.is_empty()) {
            match cell.parse::<f64>() {
                Ok(value) if (0.0..=MAX_OBSERVED_VALUE).contains(&value) => values.push(value),
                _ => return Err(format!("line {}: \"{}\" is not a number from 0 up", line + 1, shortened(cell))),
            }
        }
    }
    empirical_from(values)
}

fn shortened(text: &str) -> String {
    text.chars().take(MAX_QUOTED_CHARS).collect()
}

fn empirical_from(mut values: Vec<f64>) -> Result<Dist, String> {
    values.sort_by(f64::total_cmp);
    match values.len() {
        0 => Err("there are no values".to_owned()),
        1..=MAX_OBSERVED => Ok(Dist::Empirical(values)),
        many => Err(format!("{many} values; the limit is {MAX_OBSERVED}")),
    }
}

/// Arguments between the parentheses.
struct Arguments<'a> {
    /// The name and the value of each argument. An unnamed argument, as in `constant(4s)`, has the name `""`.
    list: Vec<(&'a str, &'a str)>,
    unit: Unit,
}

impl<'a> Arguments<'a> {
    fn new(text: &'a str, unit: Unit) -> Arguments<'a> {
        let pairs = text.split(',').map(|part| part.split_once('=').unwrap_or(("", part)));
        let list = pairs.map(|(name, value)| (name.trim(), value.trim()));
        Arguments { list: list.collect(), unit }
    }

    /// Returns the distribution, or `None` if the family does not take arguments with these names.
    fn dist(&self, family: &str) -> Result<Option<Dist>, String> {
        match family {
            "constant" => self.constant(),
            "exponential" => self.exponential(),
            "uniform" => self.uniform(),
            "lognormal" => self.lognormal(),
            "gamma" => self.gamma(),
            "weibull" => self.weibull(),
            _ => Ok(None),
        }
    }

    fn constant(&self) -> Result<Option<Dist>, String> {
        let Some([value]) = self.values_named([""]).or_else(|| self.values_named(["value"])) else {
            return Ok(None);
        };
        Ok(Some(Dist::Constant(self.quantity(value)?)))
    }

    fn exponential(&self) -> Result<Option<Dist>, String> {
        let Some([mean]) = self.values_named(["mean"]).or_else(|| self.values_named([""])) else {
            return Ok(None);
        };
        Ok(Some(Dist::Exponential { mean: self.positive("mean", mean)? }))
    }

    fn uniform(&self) -> Result<Option<Dist>, String> {
        let ends = match self.list[..] {
            [("", range)] => quantity::range_ends(range),
            [("", low), ("", high)] => Some((low, high)),
            _ => self.values_named(["low", "high"]).or_else(|| self.values_named(["min", "max"])).map(Into::into),
        };
        let Some((low, high)) = ends else { return Ok(None) };

        let low = self.quantity(low)?;
        let high = self.quantity(high)?;
        if low > high {
            return Err("uniform: the low end is above the high end".to_owned());
        }
        Ok(Some(Dist::Uniform { low, high }))
    }

    fn lognormal(&self) -> Result<Option<Dist>, String> {
        if let Some((mean, cv)) = self.mean_and_cv(0.0)? {
            return Ok(Some(Dist::lognormal_mean_cv(mean, cv)));
        }
        if let Some([median, sigma]) = self.values_named(["median", "sigma"]) {
            let median = self.positive("median", median)?;
            let sigma = parse_in_range("sigma", sigma, 0.0, MAX_SIGMA)?;
            return Ok(Some(Dist::lognormal_median_sigma(median, sigma)));
        }
        if let Some([median, p95]) = self.values_named(["median", "p95"]) {
            return self.lognormal_above_median(median, "p95", p95, |log_ratio| log_ratio / NORMAL_P95).map(Some);
        }
        if let Some([median, mean]) = self.values_named(["median", "mean"]) {
            return self.lognormal_above_median(median, "mean", mean, |log_ratio| (2.0 * log_ratio).sqrt()).map(Some);
        }
        if let Some([mean, p95]) = self.values_named(["mean", "p95"]) {
            return self.lognormal_from_mean_and_p95(mean, p95).map(Some);
        }
        if let Some([mu, sigma]) = self.values_named(["mu", "sigma"]) {
            let mu = parse_in_range("mu", mu, -MAX_MU, MAX_MU)?;
            let sigma = parse_in_range("sigma", sigma, 0.0, MAX_SIGMA)?;
            return Ok(Some(Dist::Lognormal { mu, sigma }));
        }
        Ok(None)
    }

    /// Returns the lognormal distribution with a median and a second, larger figure that is called `name`. `to_sigma`
    /// converts the logarithm of their ratio.
    fn lognormal_above_median(
        &self,
        median_text: &str,
        name: &str,
        text: &str,
        to_sigma: fn(f64) -> f64,
    ) -> Result<Dist, String> {
        let median = self.positive("median", median_text)?;
        let value = self.positive(name, text)?;
        if value < median {
            return Err(format!("{name}: {text} is below the median, {median_text}"));
        }

        let sigma = to_sigma(math::ln(value / median));
        if sigma > MAX_SIGMA {
            return Err(format!("{name}: {text} is too far above the median, because sigma would exceed {MAX_SIGMA}"));
        }
        Ok(Dist::lognormal_median_sigma(median, sigma))
    }

    /// Solves `ln(p95 / mean) = NORMAL_P95 * sigma - sigma^2 / 2`. The larger solution has a cv of at least 3.7, and a
    /// mean that rests on the rare values beyond the p95, so the smaller one is taken.
    fn lognormal_from_mean_and_p95(&self, mean_text: &str, p95_text: &str) -> Result<Dist, String> {
        let mean = self.positive("mean", mean_text)?;
        let p95 = self.positive("p95", p95_text)?;
        if p95 < mean {
            return Err(format!("p95: {p95_text} is below the mean, {mean_text}"));
        }

        let discriminant = NORMAL_P95 * NORMAL_P95 - 2.0 * math::ln(p95 / mean);
        if discriminant < 0.0 {
            return Err(format!(
                "no lognormal distribution has a mean of {mean_text} and a p95 of {p95_text}, because its p95 is at most \
                 3.86 times its mean; give the median and the p95 instead"
            ));
        }

        let sigma = (NORMAL_P95 - discriminant.sqrt()).max(0.0);
        Ok(Dist::lognormal_mean_cv(mean, (math::exp(sigma * sigma) - 1.0).sqrt()))
    }

    fn gamma(&self) -> Result<Option<Dist>, String> {
        if let Some((mean, cv)) = self.mean_and_cv(MIN_GAMMA_CV)? {
            return Ok(Some(Dist::gamma_mean_cv(mean, cv)));
        }
        if let Some([shape, scale]) = self.values_named(["shape", "scale"]) {
            let shape = parse_in_range("shape", shape, MIN_GAMMA_SHAPE, MAX_GAMMA_SHAPE)?;
            let scale = self.positive("scale", scale)?;
            return Ok(Some(Dist::Gamma { shape, scale }));
        }
        Ok(None)
    }

    fn weibull(&self) -> Result<Option<Dist>, String> {
        if let Some([mean, shape]) = self.values_named(["mean", "shape"]) {
            let mean = self.positive("mean", mean)?;
            let shape = parse_in_range("shape", shape, MIN_WEIBULL_SHAPE, MAX_WEIBULL_SHAPE)?;
            return Ok(Some(Dist::weibull_mean_shape(mean, shape)));
        }
        if let Some([shape, scale]) = self.values_named(["shape", "scale"]) {
            let shape = parse_in_range("shape", shape, MIN_WEIBULL_SHAPE, MAX_WEIBULL_SHAPE)?;
            let scale = self.positive("scale", scale)?;
            return Ok(Some(Dist::Weibull { shape, scale }));
        }
        Ok(None)
    }

    /// Returns the mean and the coefficient of variation, which may be given as a standard deviation.
    fn mean_and_cv(&self, least_cv: f64) -> Result<Option<(f64, f64)>, String> {
        if let Some([mean, cv]) = self.values_named(["mean", "cv"]) {
            return Ok(Some((self.positive("mean", mean)?, parse_in_range("cv", cv, least_cv, MAX_CV)?)));
        }
        let Some([mean, sd]) = ["sd", "std"].into_iter().find_map(|sd| self.values_named(["mean", sd])) else {
            return Ok(None);
        };
        let mean = self.positive("mean", mean)?;
        let cv = self.quantity(sd).map_err(|message| format!("sd: {message}"))? / mean;
        Ok(Some((mean, parse_in_range("sd / mean", &cv.to_string(), least_cv, MAX_CV)?)))
    }

    /// Returns the values of these names, if the arguments have exactly these names.
    fn values_named<const N: usize>(&self, names: [&str; N]) -> Option<[&'a str; N]> {
        let find = |name: &str| self.list.iter().find(|(given, _)| *given == name).map(|(_, value)| *value);
        let all_there = self.list.len() == N && names.iter().all(|name| find(name).is_some());
        all_there.then(|| names.map(|name| find(name).unwrap_or_default()))
    }

    fn quantity(&self, text: &str) -> Result<f64, String> {
        self.unit.read(text)
    }

    fn positive(&self, name: &str, text: &str) -> Result<f64, String> {
        let value = self.quantity(text).map_err(|message| format!("{name}: {message}"))?;
        if value > 0.0 { Ok(value) } else { Err(format!("{name}: {text} is not above 0")) }
    }
}

fn parse_in_range(name: &str, text: &str, low: f64, high: f64) -> Result<f64, String> {
    match quantity::ratio(text) {
        Ok(value) if (low..=high).contains(&value) => Ok(value),
        Ok(_) => Err(format!("{name}: {text} is not from {low} to {high}")),
        Err(_) => Err(format!("{name}: \"{}\" is not a number", shortened(text))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn shown(text: &str) -> String {
        let node = Node::new(NodeKind::Text(text.to_owned()));
        read(&node, Unit::Seconds).map_or_else(|message| message, |written| format!("{written:?}"))
    }

    #[test]
    fn parses_every_family_in_every_form() {
        for (text, expected) in [
            ("4s", "Here(Constant(4.0))"),
            ("constant(250ms)", "Here(Constant(0.25))"),
            ("uniform(1s..3s)", "Here(Uniform { low: 1.0, high: 3.0 })"),
            ("uniform( high = 3s , low = 1s )", "Here(Uniform { low: 1.0, high: 3.0 })"),
            ("exponential(mean=1m)", "Here(Exponential { mean: 60.0 })"),
            ("lognormal(mu=2.5, sigma=0.6)", "Here(Lognormal { mu: 2.5, sigma: 0.6 })"),
            ("lognormal(median=1s, sigma=0.6)", "Here(Lognormal { mu: 0.0, sigma: 0.6 })"),
            ("gamma(mean=4s, cv=0.5)", "Here(Gamma { shape: 4.0, scale: 1.0 })"),
            ("gamma(shape=2, scale=3s)", "Here(Gamma { shape: 2.0, scale: 3.0 })"),
            ("weibull(shape=2, scale=3s)", "Here(Weibull { shape: 2.0, scale: 3.0 })"),
            ("empirical([2s, 1s])", "Here(Empirical([1.0, 2.0]))"),
            ("empirical(2s, 1s)", "Here(Empirical([1.0, 2.0]))"),
            ("empirical(data/latencies.txt)", "File(\"data/latencies.txt\")"),
        ] {
            assert_eq!(shown(text), expected, "{text}");
        }
        for (text, mean) in [("lognormal(mean=4s, cv=0.5)", 4.0), ("weibull(mean=4s, shape=0.8)", 4.0)] {
            let node = Node::new(NodeKind::Text(text.to_owned()));
            let Ok(Written::Here(dist)) = read(&node, Unit::Seconds) else { panic!("{text}") };
            assert!((dist.mean() - mean).abs() < 1e-12, "{text}");
        }
        let tokens = Node::new(NodeKind::Int(110));
        assert_eq!(read(&tokens, Unit::Tokens), Ok(Written::Here(Dist::Constant(110.0))));
    }

    #[test]
    fn lognormal_from_mean_and_p95_has_both_and_the_smaller_spread() {
        let node = Node::new(NodeKind::Text("lognormal(mean=10s, p95=20s)".to_owned()));
        let Ok(Written::Here(Dist::Lognormal { mu, sigma })) = read(&node, Unit::Seconds) else { panic!("{node}") };

        assert!((math::exp(mu + sigma * sigma / 2.0) - 10.0).abs() < 1e-9);
        assert!((math::exp(mu + NORMAL_P95 * sigma) - 20.0).abs() < 1e-9);
        assert!(sigma < NORMAL_P95, "{sigma}");
        assert!(shown("lognormal(mean=10s, p95=39s)").starts_with("no lognormal distribution has"));
    }

    #[test]
    fn an_invalid_distribution_gives_an_error_that_names_the_mistake() {
        for (text, expected) in [
            ("lognormal(mean=-3s, cv=1)", "mean: -3s is negative"),
            ("lognormal(mean=0s, cv=1)", "mean: 0s is not above 0"),
            ("lognormal(mean=3s, p95=2s)", "p95: 2s is below the mean, 3s"),
            ("lognormal(mean=3, cv=1)", "mean: 3 has no unit; write \"3s\""),
            ("lognormal(mean=3s, cv=NaN)", "cv: \"NaN\" is not a number"),
            ("lognorml(mean=3s, cv=1)", "\"lognorml\" is not a distribution; did you mean \"lognormal\"?"),
            ("lognormal(mean=3s", "\"lognormal(mean=3s\" has no closing parenthesis"),
            (
                "exponential(rate=3s)",
                "\"exponential(rate=3s)\" does not fit: exponential takes mean: exponential(mean=4s)",
            ),
            ("uniform(3s..1s)", "uniform: the low end is above the high end"),
            ("empirical([1s, -1s])", "-1s is negative"),
            (
                "gamma",
                "\"gamma\" lacks its parameters: it takes mean and cv, or shape and scale: gamma(mean=4s, cv=0.5)",
            ),
        ] {
            assert_eq!(shown(text), expected, "{text}");
        }
        assert_eq!(observed(b"1\n2, 3\n"), Ok(Dist::Empirical(vec![1.0, 2.0, 3.0])));
        assert_eq!(observed(b"1\nx\n"), Err("line 2: \"x\" is not a number from 0 up".to_owned()));
        assert_eq!(observed(b""), Err("there are no values".to_owned()));
    }

    proptest! {
        #[test]
        fn any_distribution_that_parses_has_a_finite_non_negative_mean(
            family in prop::sample::select(FAMILIES.iter().map(|family| family.name).collect::<Vec<_>>()),
            arguments in "(mean|cv|mu|sigma|shape|scale|low|median)?=?[-0-9.e]{0,5}s?,? ?(cv|shape|sigma)?=?[-0-9.e]{0,5}",
        ) {
            let node = Node::new(NodeKind::Text(format!("{family}({arguments})")));
            if let Ok(Written::Here(dist)) = read(&node, Unit::Seconds) {
                let mean = dist.mean();
                prop_assert!(mean >= 0.0 && mean.is_finite(), "{dist:?}");
            }
        }
    }
}
