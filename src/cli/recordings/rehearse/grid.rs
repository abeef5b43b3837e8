//! The flags that vary a rehearsal, and the runs that they stand for.

use std::ffi::OsString;
use std::str::FromStr;

use crate::cli::args::runs;
use crate::cli::recordings::record::sizes::Sizes;
use crate::cli::terminal::console::{CommandResult, Failure};
use crate::commands::typed_counts::without_thousands;
use crate::engine::digest::mix_key;
use crate::launch::command::{PLACEHOLDER, has_placeholder, program_digest};
use crate::problem::one_line;
use crate::replies::{RunConditions, TypedLimits};
use crate::report::render::number;
use crate::runner::{Combination, SIZE};
use crate::scenario::{MinuteLimits, argument_values};
use crate::trace::series::Axes;

const MAX_RUNS: u64 = 10_000;
/// The names of the axes that `--call-time` and `--rate-limit` make.
const CALL_TIME: &str = "call_time";
const RATE_LIMIT: &str = "rate_limit";
/// A factor outside this range is more likely a mistake than a model.
const CALL_TIME_FACTORS: std::ops::RangeInclusive<f64> = 0.001..=1000.0;

#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "What to vary")]
pub(super) struct GridArgs {
    /// The sizes, such as 2,4,8 or 1..32 [default: the command runs as it is]
    #[arg(short = 'n', long = "agents", value_name = "SIZES")]
    sizes: Option<Sizes>,
    /// Another argument, written as its name in braces in the command: rounds=1,2,4 or design=debate,vote
    #[arg(long = "axis", value_name = "NAME=VALUES")]
    arguments: Vec<Argument>,
    /// Factors on the time of every reply, for a faster or slower model: 2x or 0.5x,1x,2x
    #[arg(long, value_name = "FACTORS", value_parser = parse_call_times)]
    call_time: Option<Choices<f64>>,
    /// Replace the provider's stated limits: none,60,500 for requests a minute, or one set such as requests=50,tokens=450k
    #[arg(long, value_name = "LIMITS", value_parser = parse_rate_limits)]
    rate_limit: Option<Choices<TypedLimits>>,
    /// Runs of each combination, which draw the replies in different orders
    #[arg(short, long, value_name = "N", default_value_t = 1, value_parser = runs(1))]
    reps: u64,
}

/// The value of one `--axis`.
#[derive(Clone, Debug)]
struct Argument {
    name: String,
    values: Vec<String>,
}

impl FromStr for Argument {
    type Err = String;

    fn from_str(text: &str) -> Result<Argument, String> {
        let (name, values) = text.split_once('=').ok_or("expected a name and its values, such as rounds=1,2,4")?;
        let name = name.trim();
        let is_name_character = |character: char| character.is_alphanumeric() || "_-".contains(character);
        if !name.starts_with(char::is_alphabetic) || !name.chars().all(is_name_character) {
            return Err("expected a name of letters, digits, _ and - that starts with a letter".to_owned());
        }
        match name {
            SIZE | "agents" => return Err("-n gives the sizes".to_owned()),
            CALL_TIME | RATE_LIMIT => return Err(format!("--{} makes this axis", name.replace('_', "-"))),
            _ => {}
        }

        let values = argument_values(values)?;
        if values.is_empty() || values.iter().any(String::is_empty) {
            return Err(format!("a value is empty; expected a list or a range, such as {name}=1,2,4"));
        }
        Ok(Argument { name: name.to_owned(), values })
    }
}

/// The values of a setting of the provider, each with its name on an axis.
#[derive(Clone, Debug)]
struct Choices<T>(Vec<(String, T)>);

impl<T> Choices<T> {
    /// Returns a copy of each combination for each value. A single value is a setting, and makes no axis.
    fn vary(&self, axis: &str, combinations: &[Combination], set: fn(&mut RunConditions, &T)) -> Vec<Combination> {
        product(combinations, &self.0, |combination, (name, value)| {
            set(&mut combination.conditions, value);
            if self.0.len() > 1 {
                combination.axes.0.insert(axis.to_owned(), name.clone());
            }
        })
    }

    fn only_name(&self) -> Option<&str> {
        let [(name, _)] = &self.0[..] else { return None };
        Some(name)
    }
}

fn parse_call_times(text: &str) -> Result<Choices<f64>, String> {
    let mut factors = Vec::new();
    for value in text.split(',') {
        // Without the x, a number could be meant as seconds, and 0,5x as one half.
        let factor = value.trim().strip_suffix(['x', 'X', '×']).and_then(|number| number.trim().parse().ok());
        let Some(factor) = factor.filter(|factor| CALL_TIME_FACTORS.contains(factor)) else {
            return Err("expected factors from 0.001x to 1000x, each with its x, such as 2x or 0.5x,1x,2x".to_owned());
        };
        factors.push((format!("{factor}x"), factor));
    }
    Ok(Choices(factors))
}

fn parse_rate_limits(text: &str) -> Result<Choices<TypedLimits>, String> {
    let values = match MinuteLimits::bare_requests(text) {
        Some(requests) => argument_values(&without_thousands(&requests)?)?,
        None => vec![text.to_owned()],
    };
    let limits = values.into_iter().map(|value| parse_limits(&value).map(|limits| (value, limits)));
    limits.collect::<Result<_, _>>().map(Choices)
}

fn parse_limits(text: &str) -> Result<TypedLimits, String> {
    let mut limits = TypedLimits::default();
    if text == "none" {
        return Ok(limits);
    }
    for (key, value, typed) in text.parse::<MinuteLimits>()?.settings() {
        let key = if key == MinuteLimits::CONCURRENT { "concurrent" } else { key };
        limits.set(key, &value).ok_or_else(|| format!("a rehearsal cannot enforce {typed}"))?;
    }
    Ok(limits)
}

impl GridArgs {
    pub(super) fn has_sizes(&self) -> bool {
        self.sizes.is_some()
    }

    pub(super) fn at_size(&self, size: u32) -> GridArgs {
        GridArgs { sizes: Some(Sizes(vec![size])), ..self.clone() }
    }

    /// A command that runs as it is counts as size 1.
    fn sizes(&self) -> &[u32] {
        self.sizes.as_ref().map_or(&[1], |sizes| &sizes.0)
    }

    /// Returns all runs in their order. The size changes fastest, so that an interrupted rehearsal has whole curves, and
    /// the repeats come last. Without a `seed`, the first repeat draws the replies in their recorded order.
    pub(super) fn combinations(
        &self,
        words: &[OsString],
        prepare: Option<&str>,
        seed: Option<u64>,
    ) -> Result<Vec<Combination>, Failure> {
        let texts: Vec<OsString> = words.iter().cloned().chain(prepare.map(OsString::from)).collect();
        match &self.sizes {
            Some(sizes) => sizes.check_placeholder(&texts)?,
            None if has_placeholder(&texts) => {
                return Err(Failure::Usage(format!(
                    "{PLACEHOLDER} needs the sizes that it stands for, as in -n 2,4,8"
                )));
            }
            None => {}
        }
        self.check_arguments(words, prepare)?;
        self.check_run_count()?;

        let mut all = Vec::new();
        for repeat in 0..self.reps {
            let seed = seed.map_or(repeat, |seed| mix_key(seed, repeat));
            let conditions = RunConditions { seed, ..RunConditions::as_recorded(0) };
            all.push(Combination { conditions, arguments: Axes::default(), axes: Axes::default(), repeat });
        }
        for Argument { name, values } in &self.arguments {
            all = product(&all, values, |combination, value| {
                combination.arguments.0.insert(name.clone(), value.clone());
                combination.axes.0.insert(name.clone(), value.clone());
            });
        }
        if let Some(factors) = &self.call_time {
            all = factors.vary(CALL_TIME, &all, |conditions, factor| conditions.call_time = *factor);
        }
        if let Some(limits) = &self.rate_limit {
            all = limits.vary(RATE_LIMIT, &all, |conditions, limits| conditions.limits = Some(limits.clone()));
        }
        Ok(product(&all, self.sizes(), |combination, size| combination.conditions.size = *size))
    }

    /// Returns a digest of the command and of the settings that all runs share. Rehearsals that differ in it are not
    /// repeats of each other.
    pub(super) fn program(&self, words: &[OsString]) -> u64 {
        let mut digest = program_digest(words, self.sizes()[0]);
        let call_time = self.call_time.as_ref().and_then(Choices::only_name);
        let rate_limit = self.rate_limit.as_ref().and_then(Choices::only_name);
        for setting in call_time.into_iter().chain(rate_limit) {
            digest.add_text(setting);
        }
        digest.value()
    }

    fn check_arguments(&self, words: &[OsString], prepare: Option<&str>) -> CommandResult {
        for (index, Argument { name, .. }) in self.arguments.iter().enumerate() {
            if self.arguments[..index].iter().any(|earlier| earlier.name == *name) {
                return Err(Failure::Usage(format!("--axis {name} is given twice; list its values in one")));
            }

            let placeholder = format!("{{{name}}}");
            let mut texts = words.iter().filter_map(|word| word.to_str()).chain(prepare);
            if !texts.any(|text| text.contains(&placeholder)) {
                return Err(Failure::Usage(format!(
                    "--axis {}: the command does not use it; write {placeholder} where its value goes, as in `-- python \
                     team.py {{n}} {placeholder}`",
                    one_line(name)
                )));
            }
        }
        Ok(())
    }

    fn check_run_count(&self) -> CommandResult {
        let mut lengths = vec![self.sizes().len()];
        lengths.extend(self.arguments.iter().map(|argument| argument.values.len()));
        lengths.extend(self.call_time.as_ref().map(|factors| factors.0.len()));
        lengths.extend(self.rate_limit.as_ref().map(|limits| limits.0.len()));

        let count = lengths.into_iter().fold(self.reps, |count, length| count.saturating_mul(length as u64));
        if count <= MAX_RUNS {
            return Ok(());
        }
        Err(Failure::Usage(format!(
            "these flags make {} runs of the program; expected at most {}. Use fewer values, as in -n '1..64 by x2'",
            number::count(count),
            number::count(MAX_RUNS)
        )))
    }
}

/// Returns a copy of each combination for each of the values.
fn product<T>(combinations: &[Combination], values: &[T], set: impl Fn(&mut Combination, &T)) -> Vec<Combination> {
    let mut all = Vec::new();
    for combination in combinations {
        for value in values {
            let mut varied = combination.clone();
            set(&mut varied, value);
            all.push(varied);
        }
    }
    all
}
