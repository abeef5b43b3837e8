//! Turns the findings of a check into *annotations*: lines of output that GitHub Actions shows beside a file.

use crate::experiment::baseline::Overall;
use crate::experiment::sweep::fingerprint::sha256;
use crate::problem::{first_few, one_line};
use crate::report::checks::result::CheckResult;
use crate::report::checks::scenario::{CheckedScenario, claim_found_with, claim_name, overall_of, reason_with};

/// The maximum number of annotations for the results of a check. GitHub shows only ten per step.
const MAX_ANNOTATIONS: usize = 10;
/// The maximum number of points that a warning about dropped points names.
const MAX_NAMED_POINTS: usize = 10;
/// The line that an annotation points at if it concerns the whole file.
const FIRST_LINE: u32 = 1;

/// Returns workflow commands, one per line: `::error file=..,line=..,title=..::..`.
pub fn annotations(entries: &[CheckedScenario], strict: bool) -> String {
    of_results(&CheckResult::all(entries), &[], strict)
}

/// Like [`annotations`], but takes full results, and the `problems` of the scenarios that have no result.
pub(crate) fn of_results(entries: &[CheckResult], problems: &[(String, u32, String)], strict: bool) -> String {
    let mut errors: Vec<String> = problems.iter().map(problem_annotation).collect();
    let mut warnings = Vec::new();
    for entry in entries {
        for Annotation { overall, line, text } in annotations_of(entry, strict) {
            match overall {
                Overall::Pass => {}
                Overall::Inconclusive => warnings.push(annotation("warning", entry, line, &text)),
                Overall::Fail => errors.push(annotation("error", entry, line, &text)),
            }
        }
    }

    // GitHub stops after ten, so errors come first.
    let mut output = join_limited([errors, warnings].concat());
    for entry in entries {
        output += &dropped_points_warning(entry);
    }
    output
}

/// An annotation of one part of a check. It is not printed if that part passes.
struct Annotation {
    overall: Overall,
    line: u32,
    text: String,
}

impl Annotation {
    fn on_whole_file(overall: Overall, text: String) -> Annotation {
        Annotation { overall, line: FIRST_LINE, text }
    }
}

/// Returns an annotation for each part of the check of one scenario.
fn annotations_of(entry: &CheckResult, strict: bool) -> Vec<Annotation> {
    let mut annotations = Vec::new();
    for case in entry.step_cases(strict) {
        annotations.push(Annotation::on_whole_file(case.overall, case.text));
    }
    for (overall, text) in &entry.omissions {
        annotations.push(Annotation::on_whole_file(*overall, text.clone()));
    }
    for warning in &entry.warnings {
        annotations.push(Annotation::on_whole_file(Overall::Inconclusive, warning.clone()));
    }

    for point in entry.judged_points() {
        // An old baseline can let an inconclusive point pass. Such a point is annotated all the same.
        let overall_without_excuse = Overall::new(entry.effective_verdict(point), strict);
        let overall = entry.overall_of_point(point, strict).max(overall_without_excuse);
        let text = format!("{}: {}", entry.point_verdict_name(point), reason_with(entry, point, entry.names));
        annotations.push(Annotation::on_whole_file(overall, text));
    }
    for rule in entry.rules() {
        let name = if rule.curve.is_empty() { rule.rule.clone() } else { format!("{} of {}", rule.rule, rule.curve) };
        let text = format!("{name}: was {}, is {}; {}", rule.recorded, rule.now, rule.reason);
        annotations.push(Annotation::on_whole_file(entry.overall_of_rule(rule, strict), text));
    }
    for claim in &entry.claims {
        let text = format!("{}: {}; {}", claim.status.name(), claim_name(claim), claim_found_with(claim, entry.names));
        annotations.push(Annotation {
            overall: overall_of(claim.status),
            line: claim.claim.line.max(FIRST_LINE),
            text,
        });
    }
    annotations
}

/// Returns a warning that recorded points were not checked; empty if there are none.
fn dropped_points_warning(entry: &CheckResult) -> String {
    let points = &entry.dropped_points;
    if points.is_empty() {
        return String::new();
    }

    let text = format!(
        "not checked, because the sweep no longer has them: {} of {} recorded points ({})",
        points.len(),
        points.len() + entry.points().len(),
        first_few(points, MAX_NAMED_POINTS).join("; ")
    );
    annotation("warning", entry, FIRST_LINE, &text) + "\n"
}

fn annotation(level: &str, entry: &CheckResult, line: u32, text: &str) -> String {
    let file = entry.repository_path.as_deref().unwrap_or(entry.file());
    let file = escape_property(file);
    let title = escape_property(&format!("brooks check: {}", entry.scenario));
    format!("::{level} file={file},line={line},title={title}::{}", escape_message(text))
}

/// Returns an error annotation for each problem that prevented a result. A problem is a file, a line and a text. The
/// file is empty and the line is 0 if they are unknown.
pub fn failures(problems: &[(String, u32, String)]) -> String {
    join_limited(problems.iter().map(problem_annotation).collect())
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
pub fn without_commands(text: &str) -> String {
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
