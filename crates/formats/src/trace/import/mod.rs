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
pub mod drift;
mod gemini_cli;
mod importer;
#[cfg(feature = "recordings")]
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
pub use spans::usage::response_usage;
pub(crate) use table::{ANY_TABLE, Draft, READ_AS_SPANS, WITHOUT_DURATIONS, lone_duration, read_spans_as_pool};

pub use crate::table::Head;

use crate::trace::formats::{self, with_formats};

/// The name of the importer of tables, which follows any mapping.
pub(crate) const TABLE_FORMAT: &str = formats::TABLE.name;
/// The names of the importers of spans. The first follows a mapping that only names the keys of fields.
pub(crate) const SPAN_FORMATS: [&str; 2] = [formats::OBSERVATIONS.name, formats::OTLP.name];

macro_rules! importers {
    ($($(#[$condition:meta])? $id:ident, $read:path, { $($function:ident: $path:path),* $(,)? }, $facts:tt)*) => {
        /// All importers, by number of users, largest first. Detection takes the first match.
        pub static IMPORTERS: &[&Importer] = &[$($(#[$condition])? &Importer {
            $($function: $path,)*
            read: $read,
            ..Importer::with_defaults(&formats::$id)
        }),*];
    };
}
with_formats!(importers);

/// The logs of other formats have lists of calls too, so the detection of a table needs to know all the others.
fn sniff_table(head: &Head<'_>) -> Option<&'static str> {
    table::sniff(head, has_specific_format)
}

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
    if importer.name == formats::GEMINI_CLI.name {
        paths.extend(gemini_cli::subagent_folder(head));
    }
    paths
}
