//! Turns the results of a check into *annotations*: lines of output that GitHub Actions shows beside a file. A scenario
//! gets at most one.

use crate::experiment::baseline::requests::StepMetric;
use crate::experiment::baseline::{ClaimStatus, Overall};
use crate::experiment::sweep::fingerprint::sha256;
use crate::problem::{first_few, one_line};
use crate::report::checks::assertion_sentence;
use crate::report::checks::findings;
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::claim_found_with;

/// The maximum number of annotations for the results of a check. GitHub shows only ten per step.
const MAX_ANNOTATIONS: usize = 10;
/// The maximum number of edits, findings or points in one list of an annotation.
const MAX_LISTED: usize = 5;
/// The line that an annotation points at if it concerns the whole file.
const FIRST_LINE: u32 = 1;
/// A line break within the message of a workflow command.
const LINE_BREAK: &str = "%0A";

/// Returns workflow commands, one per line, for the results and for the `problems` of the scenarios that have none.
pub(crate) fn of_results(entries: &[CheckResult], problems: &[(String, u32, String)], strict: bool) -> String {
    let mut errors: Vec<String> = problems.iter().map(problem_annotation).collect();
    let mut warnings = Vec::new();
    for entry in entries {
        let overall = entry.overall(strict);
        if overall == Overall::Fail {
            errors.push(annotation("error", entry, strict));
        } else if overall == Overall::Inconclusive || !cautions(entry).is_empty() {
            warnings.push(annotation("warning", entry, strict));
        }
    }

    // GitHub stops after ten, so errors come first.
    join_limited([errors, warnings].concat())
}

/// Returns the one annotation of a scenario.
fn annotation(level: &str, entry: &CheckResult, strict: bool) -> String {
    let file = escape_property(entry.repository_path.as_deref().unwrap_or(entry.annotated_file()));
    let title = escape_property(&format!("brooks check: {}", entry.scenario));
    let open_claim = entry.claims.iter().find(|claim| claim.status != ClaimStatus::Satisfied);
    // A claim has its line in the scenario's file.
    let claim_line = if entry.edited_file.is_none() { open_claim.map(|claim| claim.claim.line) } else { None };
    let line = entry.edited_line.or(claim_line).unwrap_or(FIRST_LINE).max(FIRST_LINE);

    let lines: Vec<String> = message(entry, strict).iter().map(|text| escape_message(text)).collect();
    format!("::{level} file={file},line={line},title={title}::{}", lines.join(LINE_BREAK))
}

/// Returns the lines of an annotation: the headline, further findings, the edits and the warnings.
fn message(entry: &CheckResult, strict: bool) -> Vec<String> {
    let outcome = entry.outcome(strict);
    // The level of an error already says that the check has failed.
    let has_failed = entry.overall(strict) == Overall::Fail;
    let mut lines = vec![if has_failed { outcome } else { format!("{}: {outcome}", entry.overall(strict).name()) }];
    lines.extend(entry.explanation());

    if let Some(steps) = &entry.steps {
        // The totals of a request follow from the findings on its steps.
        let further = findings::further_findings(steps)
            .filter(|finding| !matches!(finding.metric, StepMetric::Total(_)))
            .map(|finding| findings::describe_finding(steps, finding));
        lines.extend(first_few(further, MAX_LISTED));
    }
    let open_claims = entry.claims.iter().filter(|claim| claim.status != ClaimStatus::Satisfied).map(|claim| {
        let found = entry.change.values.shorten(&claim_found_with(claim, entry.names));
        format!("{}: {}; {found}", claim.status.name(), assertion_sentence::sentence(claim))
    });
    lines.extend(first_few(open_claims, MAX_LISTED));

    if !entry.edits.is_empty() {
        lines.push(format!("edited: {}", first_few(&entry.edits, MAX_LISTED).join("; ")));
    }
    lines.extend(cautions(entry));
    lines
}

/// Returns what a reviewer should know even if the check passes.
fn cautions(entry: &CheckResult) -> Vec<String> {
    let mut cautions = entry.warnings.clone();
    if entry.is_measured() {
        cautions.extend(first_few(&entry.input_warnings, MAX_LISTED));
    }
    let points = &entry.dropped_points;
    if !points.is_empty() {
        cautions.push(format!(
            "not checked, because the sweep no longer has them: {} of {} recorded points ({})",
            points.len(),
            points.len() + entry.points().len(),
            first_few(points, MAX_LISTED).join("; ")
        ));
    }
    cautions
}

fn problem_annotation((file, line, text): &(String, u32, String)) -> String {
    let file = if file.is_empty() { String::new() } else { format!("file={},", escape_property(file)) };
    let line = if *line > 0 { format!("line={line},") } else { String::new() };
    format!("::error {file}{line}title=brooks check::{}", escape_message(text))
}

/// Joins the first `MAX_ANNOTATIONS` annotations, and adds a notice that counts the others.
fn join_limited(mut lines: Vec<String>) -> String {
    let more = lines.len().saturating_sub(MAX_ANNOTATIONS);
    lines.truncate(MAX_ANNOTATIONS);
    if more > 0 {
        lines.push(format!("::notice title=brooks check::and {more} more: see the summary of this job"));
    }
    if lines.is_empty() { String::new() } else { lines.join("\n") + "\n" }
}

/// Returns `text` in a form in which GitHub finds no commands. A name can make a line look like a command. In that
/// case, commands are turned off until the end of the text.
pub(crate) fn without_commands(text: &str) -> String {
    if !text.lines().any(looks_like_command) {
        return text.to_owned();
    }
    // The token turns commands on again, so the text must not contain it. No text can contain its own digest.
    let token = sha256(text.as_bytes());
    format!("::stop-commands::{token}\n{}\n::{token}::\n", text.trim_end())
}

fn looks_like_command(line: &str) -> bool {
    line.trim_start().starts_with("::") || line.contains("##[")
}

/// Escapes the message after `::`.
fn escape_message(text: &str) -> String {
    one_line(text).replace('%', "%25")
}

/// Escapes the value of a property after `=`.
fn escape_property(text: &str) -> String {
    escape_message(text).replace(':', "%3A").replace(',', "%2C")
}
