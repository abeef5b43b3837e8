//! Builds the commands that messages suggest for recording or checking a baseline.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use super::paths::default_path;
use crate::cli::terminal::console::shell_word;
use crate::experiment::baseline::{BaselineKind, RecordedBaseline, ScenarioSource, file};

/// Returns the `brooks baseline record` command for `source`. Pass `path` only if it is not the default.
pub(in crate::cli) fn record_command(
    source: &ScenarioSource,
    path: Option<&Path>,
    replications: Option<u64>,
    prices: Option<&str>,
) -> String {
    let mut words = vec!["brooks baseline record".to_owned(), shell_word(&source.scenario)];
    let mut option = |flag: &str, value: Option<String>| {
        if let Some(value) = value {
            words.push(format!("{flag} {}", shell_word(&value)));
        }
    };
    option("-n", source.agents.clone());
    option("-a", source.architecture.clone());
    for set in &source.set {
        option("--set", Some(set.clone()));
    }
    option("--reps", replications.map(|replications| replications.to_string()));
    option("--prices", prices.map(str::to_owned));
    option("-o", path.map(|path| path.display().to_string()));
    words.join(" ")
}

/// Returns the command that records the baseline at `path` again with its options, from the file `input`.
pub(in crate::cli) fn repeat_record_command(stored: &RecordedBaseline, path: &Path, input: &str) -> String {
    let source = ScenarioSource { scenario: input.to_owned(), ..stored.source.clone() };
    let custom_path = (path != default_path(&stored.scenario)).then_some(path);
    let (runs, seed) = match stored.details.kind() {
        BaselineKind::Sweep | BaselineKind::Workflow => (Some(stored.replications), Some(stored.seed)),
        // The runs of a recording or a table follow from the input.
        BaselineKind::Requests => (None, Some(stored.seed)),
        BaselineKind::Timings | BaselineKind::Series => (None, None),
    };

    let mut command = record_command(&source, custom_path, runs, stored.details.prices.as_deref())
        + &import_options(&stored.details.import);
    if let Some(seed) = seed {
        let _ = write!(command, " --seed {seed}");
    }
    if input == stored.source.scenario { command } else { command + " --replace" }
}

/// Returns importer options as text to append to a command, such as ` --from csv --skip-bad`. A flag has an empty
/// value.
pub(in crate::cli) fn import_options(options: &BTreeMap<String, String>) -> String {
    let mut text = String::new();
    for (option, value) in options {
        for word in [option, value] {
            if !word.is_empty() {
                text.push(' ');
                text.push_str(&shell_word(word));
            }
        }
    }
    text
}

pub(in crate::cli) fn check_command(path: &Path) -> String {
    format!("brooks check {}", shell_word(&path.display().to_string()))
}

/// Returns the command that records an invalid baseline again, using as much of the file as is still readable.
pub(super) fn guess_record_command(path: &Path, bytes: &[u8]) -> String {
    let document: serde_json::Value = serde_json::from_slice(bytes).unwrap_or_else(|_| recover_header(bytes));
    let Some(source) = file::source(&document) else { return default_record_command(path) };

    let name = document["scenario"].as_str().unwrap_or_default();
    let custom_path = (path != default_path(name)).then_some(path);
    // Only the baseline of a recording has `settings`. There, the number of requests determines the runs.
    let runs = if document["settings"].is_null() { document["replications"].as_u64() } else { None };
    // The baseline of a table states one run, because nothing is simulated.
    let runs = runs.filter(|runs| *runs > 1);
    let import: BTreeMap<String, String> = serde_json::from_value(document["import"].clone()).unwrap_or_default();
    record_command(&source, custom_path, runs, document["prices"].as_str()) + &import_options(&import)
}

/// Recovers the keys that describe how a damaged baseline was recorded, by parsing their lines one at a time. In a
/// merge conflict, the first side wins.
fn recover_header(bytes: &[u8]) -> serde_json::Value {
    const HEADER_KEYS: [&str; 5] = ["scenario", "seed", "prices", "import", "settings"];
    let text = String::from_utf8_lossy(bytes);

    let mut document = serde_json::Map::new();
    for key in HEADER_KEYS {
        let start = format!("\"{key}\": ");
        let Some(line) = text.lines().find(|line| line.starts_with(&start)) else { continue };
        let object = format!("{{{}}}", line.trim_end_matches(','));
        if let Ok(serde_json::Value::Object(entries)) = serde_json::from_str(&object) {
            document.extend(entries);
        }
    }
    document.into()
}

/// Returns the command that records a baseline, from its file name alone.
pub(in crate::cli) fn default_record_command(path: &Path) -> String {
    let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    record_command(&ScenarioSource { scenario: name, ..ScenarioSource::default() }, None, None, None)
}
