//! Check results as `JUnit` XML for CI servers. Each scenario is a suite, with a case for each point, rule, claim,
//! finding on a step, figure of a run, measured curve, and item that was not checked.

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use crate::experiment::baseline::judging::overall_of;
use crate::experiment::baseline::timings::TimingComparison;
use crate::experiment::baseline::{CheckVerdict, Overall, PointOutcome};
use crate::problem::is_obeyed;
use crate::report::checks::recorded_time;
use crate::report::checks::result::{CheckResult, Skipped, StepCase};
use crate::report::checks::run::RunWords;
use crate::report::checks::run_tables::shown_change;
use crate::report::checks::scenario::{claim_found_with, claim_name, difference, reason};
use crate::report::checks::series::SeriesWords;
use crate::report::checks::series_tables::point_name;
use crate::report::checks::timings::{CurveWords, describe_failures};

/// Returns `JUnit` XML for the results, and for the `problems` of the scenarios that have no result. A problem is
/// a file, a line and a text.
pub(crate) fn of_results(entries: &[CheckResult], problems: &[(String, u32, String)], strict: bool) -> String {
    let mut report = Report::new("brooks check");
    if !problems.is_empty() {
        report.add_test_suite(problem_suite(problems));
    }
    for entry in entries {
        report.add_test_suite(scenario_suite(entry, strict));
    }

    // Some servers require the times. They are 0, because the same results must give the same bytes.
    report.time.get_or_insert_default();
    for suite in &mut report.test_suites {
        suite.time.get_or_insert_default();
        for case in &mut suite.test_cases {
            case.time.get_or_insert_default();
        }
    }

    // Writing to memory does not fail.
    let xml = report.to_string().unwrap_or_default();
    xml.replace(|c| !is_allowed_in_xml(c), "\u{fffd}").replace(|c| c != '\n' && is_obeyed(c), " ")
}

/// Returns the test suite of one scenario.
fn scenario_suite(entry: &CheckResult, strict: bool) -> TestSuite {
    let mut suite = TestSuite::new(entry.scenario.as_str());
    for StepCase { name, overall, text } in entry.step_cases(strict) {
        suite.add_test_case(case(entry, "steps", &name, overall, overall.name(), &text));
    }
    for (overall, text) in entry.omissions().iter().filter(|(overall, _)| *overall != Overall::Pass) {
        suite.add_test_case(case(entry, "points", text, *overall, overall.name(), text));
    }
    if let Some(comparison) = &entry.timings {
        suite.add_test_cases(timing_cases(entry, comparison, strict));
    }
    if let Some(words) = entry.run_words() {
        suite.add_test_cases(run_cases(entry, "run", words, strict));
    }
    if let Some(words) = entry.series_words() {
        suite.add_test_cases(series_cases(entry, words, strict));
    }
    for point in entry.judged_points() {
        suite.add_test_case(point_case(entry, point, strict));
    }

    for rule in entry.rules() {
        let name = if rule.curve.is_empty() { rule.rule.clone() } else { format!("{}: {}", rule.curve, rule.rule) };
        let text = format!("was {}, is {}; {}", rule.recorded, rule.now, rule.reason);
        suite.add_test_case(case(entry, "rules", &name, entry.overall_of_rule(rule, strict), "changed", &text));
    }
    for claim in &entry.claims {
        let name = claim_name(claim);
        let overall = overall_of(claim.status);
        let found = claim_found_with(claim, entry.names);
        suite.add_test_case(case(entry, "claims", &name, overall, claim.status.name(), &found));
    }
    for Skipped { name, reason } in &entry.skipped {
        suite.add_test_case(skipped(entry, "not checked", name, reason));
    }

    let longer = entry.longer_time().map(recorded_time::describe);
    let remarks: Vec<&str> = longer.as_deref().into_iter().chain(entry.remarks()).collect();
    if !remarks.is_empty() {
        suite.set_system_out(remarks.join("\n"));
    }
    suite
}

/// Returns a case for each figure of two runs. A figure that is not judged is a skipped case.
fn run_cases(entry: &CheckResult, class: &str, words: RunWords<'_>, strict: bool) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for metric in &words.run.metrics {
        let name = metric.figure.key();
        let change = metric.known_change().map(|_| format!(": {}", shown_change(metric)));
        let text = words.finding(metric) + &change.unwrap_or_default();
        cases.push(match metric.verdict {
            Some(verdict) => case(entry, class, name, entry.overall_of_figure(verdict, strict), verdict.name(), &text),
            None => skipped(entry, class, name, &format!("not judged: {text}")),
        });
    }
    cases
}

/// Returns a case for each figure at each size. An identical or a missing size has a single case.
fn series_cases(entry: &CheckResult, words: SeriesWords<'_>, strict: bool) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for size in &words.series.sizes {
        let class = point_name(&size.point);
        if size.is_identical {
            cases.push(case(entry, &class, "run", Overall::Pass, "identical", "identical"));
        } else {
            cases.extend(run_cases(entry, &class, words.at(size), strict));
        }
    }
    for size in &words.series.missing_sizes {
        let overall = Overall::new(CheckVerdict::Inconclusive, strict);
        cases.push(case(entry, &point_name(size), "run", overall, "missing", "the recording has no run at this size"));
    }
    cases
}

/// Returns a case for each measured curve, and one for the failed runs if there are any.
fn timing_cases(entry: &CheckResult, comparison: &TimingComparison, strict: bool) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for curve in &comparison.curves {
        let verdict = comparison.verdict_of(curve, entry.allowed.better);
        let words = CurveWords::new(comparison, curve, entry.allowed.better);
        let text = [vec![words.outcome()], words.evidence()].concat().join("; ");
        let name = if curve.name.is_empty() { "scaling" } else { &curve.name };
        cases.push(case(entry, "timings", name, Overall::new(verdict, strict), verdict.name(), &text));
    }

    if comparison.failures.total.failed != [0, 0] {
        let overall = if comparison.failures.is_worse { Overall::Fail } else { Overall::Pass };
        let text = describe_failures(comparison);
        cases.push(case(entry, "timings", "failed runs", overall, CheckVerdict::Worse.name(), &text));
    }
    cases
}

fn point_case(entry: &CheckResult, point: &PointOutcome, strict: bool) -> TestCase {
    let overall = entry.overall_of_point(point, strict);
    let name = entry.names.shown(&entry.place(point));
    let text = match overall {
        Overall::Pass if point.verdict < CheckVerdict::Inconclusive => describe_unchanged(point),
        // The point differs, but the check lets it pass, so the text has to name its verdict.
        Overall::Pass => format!("{}: {}", point.verdict.name(), reason(&name, point)),
        _ => reason(&name, point),
    };
    case(entry, "points", &entry.place(point), overall, point.verdict.name(), &text)
}

/// Describes a point that is identical or equivalent to its baseline: `equivalent: makespan +0.3 % [-0.1, +0.7]`.
fn describe_unchanged(point: &PointOutcome) -> String {
    if let Some(metric) = point.most_moved()
        && let Some(found) = difference(metric)
    {
        return format!("equivalent: {} {found}", metric.held.metric.trim_end_matches("_s"));
    }
    "identical".to_owned()
}

/// Returns true if XML 1.0 can hold this character. It cannot hold the others even as references.
fn is_allowed_in_xml(c: char) -> bool {
    matches!(c, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..)
}

/// Returns a suite with an error for each problem.
fn problem_suite(problems: &[(String, u32, String)]) -> TestSuite {
    let mut suite = TestSuite::new("setup");
    for (file, line, text) in problems {
        let name = match (file.as_str(), line) {
            ("", _) => "brooks check".to_owned(),
            (_, 0) => file.clone(),
            _ => format!("{file}:{line}"),
        };

        let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
        status.set_message(text.as_str()).set_type("not checked").set_description(text.as_str());
        let mut case = TestCase::new(name, status);
        case.set_classname("setup");
        suite.add_test_case(case);
    }
    suite
}

/// Returns `SCENARIO.CLASS`. Many servers ignore the suite, and merge cases that have the same class and name.
fn class_name(entry: &CheckResult, class: &str) -> String {
    format!("{}.{class}", entry.scenario)
}

fn skipped(entry: &CheckResult, class: &str, name: &str, reason: &str) -> TestCase {
    let mut status = TestCaseStatus::skipped();
    status.set_message(reason);
    let mut case = TestCase::new(name, status);
    case.set_classname(class_name(entry, class));
    case
}

/// Builds a test case with the status for `overall`. `class` groups the cases, and `kind` is the type of a failure.
fn case(entry: &CheckResult, class: &str, name: &str, overall: Overall, kind: &str, text: &str) -> TestCase {
    if overall == Overall::Inconclusive && entry.allowed.inconclusive {
        return skipped(entry, class, name, &format!("inconclusive: {text}"));
    }

    let mut status = match overall {
        Overall::Pass => TestCaseStatus::success(),
        // An inconclusive result is an error of the test, not a failure.
        Overall::Inconclusive => TestCaseStatus::non_success(NonSuccessKind::Error),
        Overall::Fail => TestCaseStatus::non_success(NonSuccessKind::Failure),
    };
    if overall != Overall::Pass {
        // Some servers show only the body.
        let mut body = vec![format!("{}: {name}: {text}", entry.scenario)];
        body.extend_from_slice(&entry.advice);
        status.set_message(text).set_type(kind).set_description(body.join("\n"));
    }

    let mut case = TestCase::new(name, status);
    case.set_classname(class_name(entry, class));
    if overall == Overall::Pass {
        case.set_system_out(text);
    }
    case
}
