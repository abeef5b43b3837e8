//! Arguments that several commands share.

use std::ffi::OsStr;
use std::path::PathBuf;

use clap::builder::{PathBufValueParser, TypedValueParser};
use clap::{Args, ValueEnum};

use crate::cli::args::typed_change::{ChangeParser, TypedChange};
use crate::problem::quantity;
use crate::scenario::keys::MAX_REPLICATIONS;
use crate::table::commas::DecimalMark;

/// Maximum of `--threads`.
const MAX_THREADS: usize = 1024;

#[derive(Debug, Args)]
#[command(next_help_heading = "Global options")]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag of its own")]
pub(crate) struct Global {
    /// Output format of results; sweep --brief gives the screen's rows as CSV or JSON
    #[arg(long, global = true, value_enum, default_value_t = Format::Table)]
    pub format: Format,
    /// Random seed [default: the seed in the scenario; 42 for fit, 1 for validate]
    #[arg(long, global = true)]
    pub seed: Option<u64>,
    /// Color on the terminal; NO_COLOR is respected
    #[arg(long, global = true, value_enum, default_value_t = Color::Auto)]
    pub color: Color,
    /// Print all table columns, and do not fit the output to the terminal
    #[arg(long, global = true)]
    pub wide: bool,
    /// Print only results and errors
    #[arg(short, long, global = true)]
    pub quiet: bool,
    /// Print more messages
    #[arg(short, long, global = true, conflicts_with = "quiet")]
    pub verbose: bool,
    /// Hide the progress bar
    #[arg(long, global = true)]
    pub no_progress: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    Table,
    Json,
    Csv,
    Markdown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Color {
    Auto,
    Always,
    Never,
}

/// Decimal separator of the numbers in a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum DecimalChoice {
    /// 12.5
    Point,
    /// 12,5
    Comma,
}

impl From<DecimalChoice> for DecimalMark {
    fn from(choice: DecimalChoice) -> DecimalMark {
        match choice {
            DecimalChoice::Point => DecimalMark::Point,
            DecimalChoice::Comma => DecimalMark::Comma,
        }
    }
}

// The arguments that name a scenario and override its settings.
/// Scenario and the changes to it.
#[derive(Clone, Debug, Args)]
pub(crate) struct ScenarioArgs {
    /// `-` reads stdin, which cannot be a recording
    pub scenario: String,
    /// Team size, such as 4; some commands also accept a range (1..8) or a list (1,2,4)
    #[arg(short = 'n', long)]
    pub agents: Option<String>,
    /// Set a scenario key, repeatable: --set team.profile.error_rate=0.2
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = ChangeParser::SET)]
    pub set: Vec<TypedChange>,
}

/// Wraps a parser of whole numbers so that it also reads `10k` and `1_000`.
#[derive(Clone)]
pub(in crate::cli) struct TypedCount<P>(pub(in crate::cli) P);

impl<P: TypedValueParser> TypedValueParser for TypedCount<P> {
    type Value = P::Value;

    fn parse_ref(
        &self,
        command: &clap::Command,
        arg: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<P::Value, clap::Error> {
        // A value that is not a count is passed on unchanged, so that the wrapped parser reports the error.
        let digits = value.to_str().and_then(|text| quantity::count(text).ok()).map(|count| count.to_string());
        self.0.parse_ref(command, arg, digits.as_ref().map_or(value, OsStr::new))
    }
}

/// Returns a parser for `--reps`, which has the maximum of the key `replications`.
pub(in crate::cli) fn runs(least: u64) -> impl TypedValueParser<Value = u64> {
    TypedCount(clap::value_parser!(u64).range(least..).try_map(|runs| {
        if runs <= MAX_REPLICATIONS { Ok(runs) } else { Err(format!("expected at most {MAX_REPLICATIONS}")) }
    }))
}

/// Parses the value of `--threads`.
pub(in crate::cli) fn threads(text: &str) -> Result<usize, String> {
    let threads = text.parse().ok().filter(|threads| (1..=MAX_THREADS).contains(threads));
    threads.ok_or_else(|| format!("expected a whole number from 1 to {MAX_THREADS}"))
}

// The option that also writes a command's results as an HTML page.
/// Page of the answer.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct PageArgs {
    /// Write the results as an HTML page with charts
    #[arg(long, value_name = "FILE.html", value_parser = file_of(&["html", "htm"]))]
    pub html: Option<PathBuf>,
}

/// Returns a parser for the name of an output file, which must have one of these extensions. Its error message
/// suggests the first extension.
pub(in crate::cli) fn file_of(extensions: &'static [&'static str]) -> impl TypedValueParser<Value = PathBuf> {
    PathBufValueParser::new().try_map(move |path| {
        let extension = path.extension().map_or_default(|extension| extension.to_string_lossy().to_lowercase());
        let is_known = extensions.contains(&extension.as_str());
        if is_known { Ok(path) } else { Err(format!("expected a file name ending in .{}", extensions[0])) }
    })
}

/// Prices of recorded calls.
#[derive(Clone, Debug, Default, Args)]
pub(crate) struct PriceArgs {
    /// Prices to add to the built-in ones: YAML, or the JSON of LiteLLM or models.dev
    #[arg(long, value_name = "FILE")]
    pub prices: Option<PathBuf>,
}
