//! The table of recording formats, with one row for each importer.
//!
//! The importers depend on code that asks what a format records. So the rows are kept in a macro: this file takes the
//! facts from it, and `import` the importers.

/// Passes the rows to the macro `$use_rows`. They are ordered by number of users, and detection takes the first match.
macro_rules! with_formats {
    ($use_rows:ident) => {
        $use_rows! {
            ("recorder", recorder::ROW, Other, Unchecked),
            ("claude-code", claude_code::ROW, CodingAgent, Always),
            ("otlp", otlp::ROW, Framework, Unchecked),
            ("observations", observations::ROW, Framework, Unchecked),
            ("codex", codex::ROW, CodingAgent, Always),
            ("gemini-cli", gemini_cli::ROW, CodingAgent, Always),
            ("opencode", opencode::ROW, CodingAgent, Always),
            ("cline", cline::ROW, CodingAgent, Always),
            ("copilot-cli", copilot_cli::ROW, CodingAgent, Unchecked),
            ("pi", pi::ROW, CodingAgent, Always),
            ("swe-agent", swe_agent::ROW, CodingAgent, Unchecked),
            ("adk", adk::ROW, Framework, Optional),
            ("llm-teams", llm_teams::ROW, Other, Unchecked),
            ("table", TABLE, Other, Unchecked),
            #[cfg(feature = "recordings")]
            ("inspect", inspect::ROW, Other, Unchecked),
            ("atif", atif::ROW, CodingAgent, Optional),
        }
    };
}
pub(super) use with_formats;

/// The kind of program that a format records.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RecordedProgram {
    CodingAgent,
    /// Its runs are the requests of a workflow.
    Framework,
    Other,
}

/// Whether a format records the input tokens of its calls.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum InputTokens {
    /// A file without them is tried as a table, and gets a warning if that fails too.
    Always,
    /// A file without them is tried as a table.
    Optional,
    Unchecked,
}

struct FormatFacts {
    name: &'static str,
    program: RecordedProgram,
    input_tokens: InputTokens,
}

macro_rules! facts {
    ($($(#[$condition:meta])? ($name:literal, $importer:path, $program:ident, $tokens:ident),)*) => {
        &[$(FormatFacts { name: $name, program: RecordedProgram::$program, input_tokens: InputTokens::$tokens }),*]
    };
}
static FACTS: &[FormatFacts] = with_formats!(facts);

pub(super) fn input_tokens(format: &str) -> InputTokens {
    FACTS.iter().find(|facts| facts.name == format).map_or(InputTokens::Unchecked, |facts| facts.input_tokens)
}

pub(super) fn records_framework(format: &str) -> bool {
    FACTS.iter().any(|facts| facts.program == RecordedProgram::Framework && facts.name == format)
}

/// Returns true for the format of a coding agent. The name may have a suffix, such as a version.
#[doc(hidden)]
pub fn records_coding_agent(format: &str) -> bool {
    FACTS.iter().any(|facts| facts.program == RecordedProgram::CodingAgent && format.starts_with(facts.name))
}
