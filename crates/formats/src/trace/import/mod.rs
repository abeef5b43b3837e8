//! Importers of recordings in other formats, and the registry that help, docs and tests iterate over.

mod adk;
mod atif;
mod chat;
mod claude_code;
mod cline;
mod codex;
pub(crate) mod copies;
mod copilot_cli;
pub mod decompress;
#[doc(hidden)]
pub mod drift;
mod gemini_cli;
mod importer;
#[cfg(feature = "recordings")]
#[doc(hidden)]
pub mod inspect;
mod literal;
mod llm_teams;
pub(crate) mod mapping;
pub mod naming;
mod observations;
mod opencode;
mod order;
mod otlp;
mod pi;
mod provider_counts;
mod prune;
mod recorder;
mod repeats;
mod reported_usage;
mod session;
mod spans;
mod swe_agent;
mod table;
mod times;
mod usage_details;

pub use importer::{ImportUnit, Importer, connected};
pub(crate) use mapping::parts::Mapping;
pub(crate) use spans::usage::response_usage;
pub(crate) use table::{ANY_TABLE, Draft, READ_AS_SPANS, WITHOUT_DURATIONS, lone_duration, read_spans_as_pool};

#[doc(hidden)]
pub use crate::compat::paths::trace_import::*;
#[doc(hidden)]
pub use crate::table::Head;

use crate::trace::formats::with_formats;
use crate::trace::model::Trace;
use crate::trace::rules::ImportRules;

/// The name of the importer of tables, which follows any mapping.
pub(crate) const TABLE_FORMAT: &str = "table";
/// The names of the importers of spans. The first follows a mapping that only names the keys of fields.
pub(crate) const SPAN_FORMATS: [&str; 2] = ["observations", "otlp"];

macro_rules! importers {
    ($($(#[$condition:meta])? ($name:literal, $importer:path, $program:ident, $tokens:ident),)*) => {
        &[$($(#[$condition])? &$importer),*]
    };
}
/// All importers, by number of users, largest first. Detection takes the first match.
pub static IMPORTERS: &[&Importer] = with_formats!(importers);

/// The logs of other formats have lists of calls too, so this importer needs to know all the others.
static TABLE: Importer = table::importer(|head| table::sniff(head, has_specific_format));

fn has_specific_format(head: &Head<'_>) -> bool {
    IMPORTERS.iter().any(|importer| importer.name != TABLE_FORMAT && (importer.sniff)(head).is_some())
}

/// Returns the importer with a name.
pub fn find(name: &str) -> Option<&'static Importer> {
    IMPORTERS.iter().copied().find(|importer| importer.name == name)
}

/// Returns the files and folders to read along with a file, including those that only its content names.
pub fn companions(importer: &Importer, head: &Head<'_>) -> Vec<String> {
    let mut paths = (importer.companions)(head.path);
    if importer.name == gemini_cli::ROW.name {
        paths.extend(gemini_cli::subagent_folder(head));
    }
    paths
}

/// Reads the files of a unit by some rules. Most importers have never had other rules than today's.
pub(crate) fn read_by_rules(
    importer: &Importer,
    files: &[crate::table::SourceFile],
    rules: ImportRules,
    context: &mut crate::table::ImportContext,
) -> Vec<Trace> {
    match importer.name {
        TABLE_FORMAT => table::read(files, rules, context),
        name if name == recorder::ROW.name => recorder::read(files, rules, context),
        name if name == otlp::ROW.name => otlp::read(files, rules, context),
        name if name == observations::ROW.name => observations::read(files, rules, context),
        name if name == claude_code::ROW.name => claude_code::read(files, rules, context),
        name if name == swe_agent::ROW.name => swe_agent::read(files, rules, context),
        #[cfg(feature = "recordings")]
        name if name == inspect::ROW.name => inspect::read(files, rules, context),
        _ => (importer.read)(files, context),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_row_has_the_name_of_its_importer() {
        macro_rules! compare_names {
            ($($(#[$condition:meta])? ($name:literal, $importer:path, $program:ident, $tokens:ident),)*) => {
                $($(#[$condition])? assert_eq!($name, $importer.name);)*
            };
        }
        with_formats!(compare_names);
    }
}
