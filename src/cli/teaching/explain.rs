//! `brooks explain`: looks up a name in the reference, such as a term, a metric, a scenario key or an error code.

mod short_keys;

use serde_json::json;

use crate::architecture::{ARCHITECTURES, ORGANISATIONS, TEACHING_PROTOCOLS};
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::corpus::anomalies::ANOMALIES;
use crate::problem::ERRORS;
use crate::problem::suggest::suggestion;
use crate::record::{INCIDENTS, METRICS};
use crate::report::document::Document;
use crate::report::reference::glossary::{self, words};
use crate::report::render::table::{Cell, Column, Table};
use crate::report::wording::incidents::{plural_name, singular_name};
use crate::report::wording::time_uses;
use crate::scaling::law::all_laws;
use crate::scenario::assumed_defaults;
use crate::scenario::concept_hint;
use crate::scenario::keys::{self, Expects};
use crate::trace::import::IMPORTERS;

// The kinds of entry that have rules of their own for matching names.
const WORD: &str = "word";
const INCIDENT: &str = "incident";
const SCENARIO_KEY: &str = "scenario key";
const ARCHITECTURE: &str = "architecture";
/// A parameter of an architecture, such as `consensus.algorithm`.
const PARAMETER: &str = "parameter";

/// Entry of the reference.
struct Entry {
    /// Kind of the entry, such as `metric`.
    kind: &'static str,
    name: String,
    text: String,
}

impl Entry {
    /// Returns true if the entry has this name, in any spelling. An incident is also known by its name in the singular,
    /// and `amdahl` as "Amdahl's law". `key_paths` are the scenario keys that the name can be short for.
    fn has_name(&self, wanted: &str, key_paths: &[String]) -> bool {
        let is_alias = match self.kind {
            INCIDENT => INCIDENTS.iter().any(|row| row.name == self.name && singular_name(row) == normalise(wanted)),
            SCENARIO_KEY => key_paths.contains(&self.name),
            ARCHITECTURE | PARAMETER => wanted.strip_prefix("architecture.") == Some(self.name.as_str()),
            WORD => glossary_spelling(wanted) == self.name,
            _ => false,
        };
        is_alias || normalise(&self.name) == normalise(wanted)
    }
}

/// Converts a term to the spelling of the glossary: `Amdahl’s law` becomes `amdahl`, and `-ised` becomes `-ized`.
fn glossary_spelling(term: &str) -> String {
    let spelling = normalise(term).replace('’', "'").replace("ised", "ized");
    spelling.trim_end_matches(" law").trim_end_matches("'s").to_owned()
}

/// Normalises a name, so that case, hyphens and underscores do not matter. Also drops the ` [95 %]` that marks a
/// confidence interval in a column heading.
fn normalise(text: &str) -> String {
    text.replace(" [95 %]", "").to_lowercase().replace(['-', '_'], " ")
}

pub(in crate::cli) fn explain(console: &Console, wanted: &str) -> CommandResult {
    if wanted.is_empty() {
        print_glossary(console);
        return Ok(());
    }

    let entries = all_entries();
    let key_paths = short_keys::matching(wanted);
    let mut matches: Vec<&Entry> = entries.iter().filter(|entry| entry.has_name(wanted, &key_paths)).collect();
    // Terms come first, and then the keys from the most likely one on.
    matches.sort_by_key(|entry| key_paths.iter().position(|path| entry.kind == SCENARIO_KEY && *path == entry.name));
    if matches.is_empty()
        && let Some(singular) = wanted.strip_suffix('s')
    {
        matches.extend(entries.iter().filter(|entry| entry.kind == WORD && entry.has_name(singular, &[])));
    }
    if matches.is_empty() {
        let near_match =
            concept_hint(wanted).unwrap_or_else(|| suggestion(wanted, entries.iter().map(|entry| entry.name.as_str())));
        let hint = if near_match.is_empty() { "; brooks explain lists all terms" } else { &near_match };
        return Err(Failure::Usage(format!("\"{wanted}\" is not a known term{hint}")));
    }

    if console.is_prose() {
        print_as_text(console, &matches);
    } else {
        print_as_table(console, &matches);
    }
    Ok(())
}

fn print_glossary(console: &Console) {
    let mut table = Table::new(vec![Column::text("word", "word"), Column::text("means", "meaning")]);
    for word in words() {
        table.push(vec![Cell::text(word.word), Cell::text(word.means)]);
    }
    console.print_table("words", &table, json!({}));
}

fn print_as_table(console: &Console, entries: &[&Entry]) {
    let columns = ["kind", "name", "text"].map(|name| Column::text(name, name));
    let mut table = Table::new(columns.to_vec());
    for entry in entries {
        table.push([entry.kind, &entry.name, &entry.text].map(Cell::text).to_vec());
    }
    console.print_table("meanings", &table, json!({}));
}

fn print_as_text(console: &Console, entries: &[&Entry]) {
    let mut document = Document::default();
    for entry in entries {
        let text = entry.text.replace('\n', "\n  ");
        document.headline(format!("{} ({})\n  {text}", entry.name, entry.kind).lines());
        if entry.kind == WORD
            && let Some(word) = glossary::find(&entry.name)
            && !word.see.is_empty()
        {
            document.line(format!("  see also: {}", word.see.join(", ")));
        }
    }
    console.show(&document);
}

/// Returns a line for each key of the elements of a list, or of a map whose names the user chooses.
fn element_key_lines(expects: &Expects) -> String {
    if let Expects::Either(options) = expects {
        return options.iter().map(element_key_lines).collect();
    }

    // An element may have several alternative forms, each with keys of its own.
    let forms = match expects {
        Expects::ListOf(Expects::Either(forms)) => *forms,
        Expects::ListOf(element) | Expects::MapOf(_, element) => std::slice::from_ref(*element),
        _ => &[],
    };

    let mut lines = Vec::new();
    for form in forms {
        if let Expects::Section(section) = form {
            let heading = if lines.is_empty() { "\nkeys of each element:" } else { "\nor:" };
            lines.push(heading.to_owned());
            lines.extend(section.keys.iter().map(|key| format!("\n  {}: {}", key.name, key.about)));
        }
    }
    lines.concat()
}

/// Returns a line on what brooks assumes if the key is not set, or an empty string if its default assumes nothing.
fn assumption_line(path: &str) -> String {
    let assumed: Vec<&str> = assumed_defaults().filter(|(key, _)| *key == path).map(|(_, assumes)| assumes).collect();
    if assumed.is_empty() {
        String::new()
    } else {
        format!("\nif it is not set, brooks assumes: {}", assumed.join("; or: "))
    }
}

/// Returns a line on what the key means for each kind of job, or a single line if it means the same for all kinds.
fn job_kind_lines(path: &str) -> String {
    let Some(meanings) = keys::meanings_by_job(path) else {
        return "\nthe same for tasks, a workflow and coding agents".to_owned();
    };
    meanings.map(|(kind, meaning)| format!("\nfor {kind}: {meaning}")).concat()
}

/// Returns the entry of an architecture, followed by one for each parameter, which is given as a name and a text.
fn architecture_entries(
    name: &str,
    about: &str,
    parameters: impl Iterator<Item = (&'static str, String)>,
) -> Vec<Entry> {
    let mut lines = vec![about.to_owned()];
    let mut entries = Vec::new();
    for (parameter, text) in parameters {
        lines.push(format!("{parameter}: {text}"));
        entries.push(Entry { kind: PARAMETER, name: format!("{name}.{parameter}"), text });
    }

    entries.insert(0, Entry { kind: ARCHITECTURE, name: name.to_owned(), text: lines.join("\n") });
    entries
}

fn architectures() -> Vec<Entry> {
    let mut entries = Vec::new();
    for row in ARCHITECTURES {
        let parameters = row.parameters.iter().map(|p| (p.name, format!("{} ({})", p.about, p.allowed(" | "))));
        entries.extend(architecture_entries(row.name, row.about, parameters));
    }

    for row in ORGANISATIONS {
        // An organisation is a named preset. Its second line is the protocol, followed by the keys that it sets.
        let text = format!("{}\n{}, with {}", row.about, row.protocol, row.keys());
        entries.push(Entry { kind: ARCHITECTURE, name: row.name.to_owned(), text });
    }

    for row in TEACHING_PROTOCOLS {
        let parameters = row
            .parameters
            .iter()
            .map(|p| (p.name, format!("{} ({}; default: {})", p.about, p.values.replace('|', " | "), p.default)));
        entries.extend(architecture_entries(row.name, row.about, parameters));
    }
    entries
}

/// Returns every entry of the reference.
fn all_entries() -> Vec<Entry> {
    let mut entries = Vec::new();
    for word in words() {
        entries.push(Entry { kind: WORD, name: word.word.to_owned(), text: word.means.to_owned() });
    }
    entries.extend(metrics());
    entries.extend(uses_of_time());
    entries.extend(incidents());
    entries.extend(architectures());
    for law in all_laws() {
        let text = format!("{}: {}\n{}", law.equation, law.about, law.source);
        entries.push(Entry { kind: "law", name: law.name.to_owned(), text });
    }
    for row in IMPORTERS {
        let text =
            format!("Reads {}.\nrecorded exactly: {}\ninferred or estimated: {}", row.about, row.exact, row.inferred);
        entries.push(Entry { kind: "importer", name: row.name.to_owned(), text });
    }
    entries.extend(anomalies());
    entries.extend(scenario_keys());
    entries.extend(error_codes());
    entries
}

fn metrics() -> impl Iterator<Item = Entry> {
    METRICS.iter().map(|metric| {
        let unit = if metric.unit.is_empty() { String::new() } else { format!(" ({})", metric.unit) };
        Entry { kind: "metric", name: metric.name.to_owned(), text: format!("{}{unit}", metric.about) }
    })
}

/// Returns an entry for the short name of each use of time, and another for its full name if that differs.
fn uses_of_time() -> Vec<Entry> {
    let mut entries = Vec::new();
    for (short_name, full_name) in time_uses::words() {
        let entry = |name: &str| Entry { kind: "use of time", name: name.to_owned(), text: full_name.to_owned() };
        entries.push(entry(short_name));
        if full_name != short_name {
            entries.push(entry(full_name));
        }
    }
    entries
}

fn incidents() -> impl Iterator<Item = Entry> {
    INCIDENTS.iter().map(|row| {
        let story = row.story.replace("{task}", "TASK").replace("{other}", "OTHER").replace("{number}", "NUMBER");
        let text = format!("{}: {}\nin a narrative: AGENT {story}", plural_name(row), row.about);
        Entry { kind: INCIDENT, name: row.name.to_owned(), text }
    })
}

fn anomalies() -> impl Iterator<Item = Entry> {
    ANOMALIES.iter().map(|anomaly| {
        let text = format!("{}\nneeds {}\nadvice: {}", anomaly.about, anomaly.needs, anomaly.advice);
        Entry { kind: "anomaly", name: anomaly.name.to_owned(), text }
    })
}

fn scenario_keys() -> impl Iterator<Item = Entry> {
    keys::all().into_iter().map(|(path, key)| {
        let default = match key.default {
            Some(default) if !default.is_empty() => format!("; default: {default}"),
            _ => String::new(),
        };
        let mut text = format!("{}\nexpects {}{default}", key.about, key.expects.describe());
        text += &element_key_lines(&key.expects);
        text += &assumption_line(&path);
        text += &job_kind_lines(&path);
        Entry { kind: SCENARIO_KEY, name: path, text }
    })
}

fn error_codes() -> impl Iterator<Item = Entry> {
    ERRORS.iter().map(|error| Entry { kind: "error code", name: error.code.to_owned(), text: error.about.to_owned() })
}
