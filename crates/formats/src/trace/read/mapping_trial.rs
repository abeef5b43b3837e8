//! Tries a mapping on a file that it may not be meant for: a file of a known format, or any log in a folder.

use crate::problem::{Note, Problem};
use crate::trace::import::{ImportUnit, Importer};
use crate::trace::read::hint::COLUMNS;
use crate::trace::read::import::{ImportOptions, Imported, import};
use crate::trace::read::source::Source;

/// Returns a note if the file at `path` should be read as if there were no mapping. That is so if the importer `mapped`
/// fails on it, and either the `detected` importer does not, or the file has no known format and gave no run.
pub(super) fn misfit(
    source: &dyn Source,
    path: &str,
    mapped: &Importer,
    detected: Option<&Importer>,
    options: &ImportOptions,
) -> Option<Note> {
    let unit = ImportUnit { paths: vec![path.to_owned()] };
    // An unreadable file is reported by the import that follows.
    let trial = import(source, mapped, &unit, options).ok()?;
    let Problem { path: part, message, .. } = trial.context.problems.list().first()?;

    let outcome = match detected {
        Some(importer) if is_valid(&import(source, importer, &unit, options).ok()?) => {
            format!("it is read as {}", importer.name)
        }
        None if trial.traces.is_empty() => "it is not read".to_owned(),
        _ => return None,
    };
    let cause = if part.is_empty() { message.clone() } else { format!("{part}: {message}") };
    let text = format!("{path}: --columns does not fit this file ({cause}), so {outcome}");
    Some(Note::new("mapping-unused", text).with_key(COLUMNS))
}

fn is_valid(imported: &Imported) -> bool {
    imported.context.problems.is_empty() && !imported.traces.is_empty()
}
