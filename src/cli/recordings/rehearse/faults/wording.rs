//! Puts the problems and the outcomes of a search into words.

use crate::cli::recordings::record::output::shown;
use crate::cli::recordings::rehearse::distrust;
use crate::cli::secrets;
use crate::faults::{
    Behaviour, ChangedLine, CleanRun, FaultyRun, Findings, ProblemKind, Selection, Skip, Symptom, Untested, Verdict,
};
use crate::problem::{Note, first_few, listed, one_line, plural};
use crate::replies::{FaultKind, LIMIT_SECONDS, ReplyFile};
use crate::report::render::chart::svg::cut;
use crate::report::render::number;

const CODE: &str = "faults";
const MAX_NAMED_ITEMS: usize = 3;
const MAX_QUOTED_WIDTH: usize = 80;

/// Returns the value of `--faults` that selects this run.
pub(super) fn flag_value(run: &FaultyRun) -> String {
    format!("{}@{}", run.kind.name(), one_line(&run.step))
}

/// Returns the line of the program that makes the faulty call.
pub(super) fn place(run: &FaultyRun) -> Option<String> {
    let frame = run.faulty_call()?.place.as_ref()?;
    Some(format!("{}:{}", one_line(&frame.file), frame.line))
}

pub(super) fn problem_name(kind: ProblemKind) -> &'static str {
    match kind {
        ProblemKind::Hangs => "hangs",
        ProblemKind::Silent => "silent",
        ProblemKind::Differs => "differs",
        ProblemKind::Crashes => "crashes",
        ProblemKind::Repeats => "repeats",
        ProblemKind::Discards => "discards",
    }
}

/// Returns the worst problem of a run, or else how it has ended.
pub(super) fn outcome(verdict: &Verdict) -> &'static str {
    if let Some(symptom) = verdict.symptoms.first() {
        return problem_name(symptom.kind());
    }
    match verdict.behaviour {
        Behaviour::Recovers => "recovers",
        Behaviour::Warns => "warns",
        Behaviour::Ignores => "ignores",
        Behaviour::Fails => "fails",
        Behaviour::NeverEnds => "hangs",
        Behaviour::Untested(_) => "not tested",
    }
}

/// Returns the clause after "if".
pub(super) fn condition(run: &FaultyRun) -> String {
    let event = match run.kind {
        FaultKind::Error => "gets status 500 once",
        FaultKind::Burst => "gets status 500 three times",
        FaultKind::Limit => &format!("meets a rate limit that lasts {LIMIT_SECONDS} s"),
        FaultKind::Down => "keeps getting status 500",
        FaultKind::Rejected => "is rejected with status 400",
        FaultKind::Hang => "gets no answer",
        FaultKind::Cut => "has its stream end halfway",
        FaultKind::Dropped => "loses its connection halfway through the stream",
        FaultKind::Truncated => "gets a truncated reply",
        FaultKind::Empty => "gets a reply without text",
        FaultKind::Slow => "is answered after the others",
    };
    format!("a call of {} {event}", one_line(&run.step))
}

pub(super) fn effect(symptom: &Symptom) -> String {
    match symptom {
        Symptom::WaitsForAnswer { quiet_seconds: None } => "the program waits for ever".to_owned(),
        Symptom::WaitsForAnswer { quiet_seconds: Some(seconds) } => {
            format!("the program still waits for it after {}", number::seconds(*seconds))
        }
        Symptom::Stalls { quiet_seconds: None, .. } => "the program deadlocks".to_owned(),
        Symptom::Stalls { quiet_seconds: Some(seconds), .. } => {
            format!("the program makes no call for {}, and does not end", number::seconds(*seconds))
        }
        Symptom::RetriesForEver { attempts } => {
            format!("the program still retries after {}", plural(attempts, "attempt"))
        }
        Symptom::HidesBrokenStream => {
            "the program goes on with a part of the reply, prints no warning, and exits with 0".to_owned()
        }
        Symptom::HidesFailure => {
            "the program goes on without the reply, prints no warning, and exits with 0".to_owned()
        }
        Symptom::Differs(_) => "the results change, although every call gets its recorded reply".to_owned(),
        Symptom::Crashes { code } => format!("the program fails with exit code {code}"),
        Symptom::PaysAgain { calls } => format!("the program pays again for {}", plural(calls, "finished call")),
        Symptom::SendsOften { attempts } => format!("the program sends one request {attempts} times"),
        Symptom::Discards { replies, share, has_prices } => format!(
            "the program fails and loses the replies of {}, which make up {} of a clean run's {}",
            plural(replies, "finished call"),
            number::percent(*share),
            if *has_prices { "cost" } else { "tokens" }
        ),
    }
}

pub(super) fn remedy(symptom: &Symptom, fault: FaultKind) -> Option<&'static str> {
    Some(match (symptom, fault) {
        (Symptom::WaitsForAnswer { .. }, _) => "Give the client a timeout.",
        (Symptom::RetriesForEver { .. }, _) => "Limit the number of attempts.",
        (Symptom::HidesBrokenStream, _) => "Check that the stream states why it has ended.",
        (Symptom::HidesFailure, _) => "Report the failed call.",
        (Symptom::Crashes { .. } | Symptom::SendsOften { .. }, FaultKind::Limit) => {
            "Wait as long as Retry-After says, and then retry."
        }
        (Symptom::Stalls { .. } | Symptom::Differs(_), _) | (Symptom::Crashes { .. }, FaultKind::Slow) => return None,
        (Symptom::Crashes { .. }, _) => "Retry the call.",
        (Symptom::PaysAgain { .. }, _) => "Retry only the call that failed.",
        (Symptom::SendsOften { .. }, _) => "Retry in one place; the SDK may already do so.",
        (Symptom::Discards { .. }, _) => "Save each reply as it arrives.",
    })
}

/// Returns lines that show where the program waits, or how its output has changed.
pub(super) fn evidence(symptom: &Symptom) -> Vec<String> {
    match symptom {
        Symptom::Stalls { places, .. } if !places.is_empty() => {
            let places = places.iter().map(|place| format!("{}:{}", shown(&place.file), place.line));
            vec![format!("It waits at {}.", listed(&first_few(places, MAX_NAMED_ITEMS)))]
        }
        Symptom::Differs(ChangedLine::Replaced { clean, now }) => {
            let [clean, now] = [clean, now].map(|line| masked(line));
            let shared = clean.chars().zip(now.chars()).take_while(|(one, other)| one == other).count();
            vec![format!("Clean:  {}", quoted_from(&clean, shared)), format!("Faulty: {}", quoted_from(&now, shared))]
        }
        Symptom::Differs(change @ ChangedLine::Missing(_)) => vec![format!("Missing: {}", quoted(change))],
        Symptom::Differs(change @ ChangedLine::Doubled(_)) => vec![format!("Written again: {}", quoted(change))],
        _ => Vec::new(),
    }
}

/// Quotes a part of a line that includes the character at this position.
fn quoted_from(line: &str, position: usize) -> String {
    let skipped = position.saturating_sub(MAX_QUOTED_WIDTH / 2);
    let rest: String = line.chars().skip(skipped).collect();
    format!("\"{}{}\"", if skipped > 0 { "…" } else { "" }, cut(&one_line(rest.trim()), MAX_QUOTED_WIDTH))
}

fn quoted(change: &ChangedLine) -> String {
    let (ChangedLine::Replaced { clean: line, .. } | ChangedLine::Missing(line) | ChangedLine::Doubled(line)) = change;
    quoted_from(&masked(line), 0)
}

/// A report may be stored or shared, and the program may print a secret.
fn masked(line: &str) -> String {
    secrets::of_program().blanked(line).unwrap_or_else(|| line.to_owned())
}

/// Returns what is not a problem, and what could not be tested.
pub(super) fn notes(findings: &Findings, selection: &Selection, file: &ReplyFile) -> Vec<Note> {
    let runs = &findings.runs;
    let mut texts = Vec::new();
    texts.extend([FaultKind::Truncated, FaultKind::Empty].into_iter().filter_map(|kind| note_on_text(runs, kind)));
    texts.extend(note_on_unread_files(runs));
    let timeouts = runs.iter().filter_map(|run| Some((run, run.verdict.long_timeout_s?)));
    if let Some((run, seconds)) = timeouts.rev().max_by(|(_, one), (_, other)| one.total_cmp(other)) {
        texts.push(format!(
            "an unanswered call of {} is retried only after {}",
            one_line(&run.step),
            number::seconds(seconds)
        ));
    }
    if let Some((run, change)) = runs.iter().find_map(|run| Some((run, run.verdict.doubtful_change.as_ref()?))) {
        texts.push(format!("if {}, this line of the output changes: {}", condition(run), quoted(change)));
    }
    if let Some((run, change)) = runs.iter().find_map(|run| Some((run, run.verdict.doubtful_warning.as_ref()?))) {
        texts.push(format!(
            "if {}, the program keeps a part of the reply and exits with 0, and only a number changes in {}",
            condition(run),
            quoted(change)
        ));
    }
    texts.extend(
        findings.clean_runs.iter().map(notes_on_clean_run).find(|notes| !notes.is_empty()).into_iter().flatten(),
    );

    // With `all`, it goes without saying that a program without streams has no broken one.
    let has_all = FaultKind::ALL.iter().all(|kind| selection.0.iter().any(|(selected, _)| selected == kind));
    for &(kind, reason) in findings.skipped.iter().filter(|(_, reason)| !has_all || *reason == Skip::RealClock) {
        texts.push(format!("{} was not tried, because {}", kind.name(), describe_skip(reason)));
    }

    let mut notes: Vec<Note> = texts.into_iter().map(|text| Note::new(CODE, text)).collect();
    notes.extend(warning_on_untested(findings, file));
    notes
}

fn note_on_text(runs: &[FaultyRun], kind: FaultKind) -> Option<String> {
    let tried: Vec<&FaultyRun> = runs.iter().filter(|run| run.kind == kind && run.is_tested()).collect();
    let ignored = tried.iter().filter(|run| matches!(run.verdict.behaviour, Behaviour::Ignores)).count();
    let reply = if kind == FaultKind::Empty { "an empty reply" } else { "a truncated reply" };
    let tried = plural(tried.len(), "run");
    (ignored > 0).then(|| format!("the program uses {reply} without a warning, in {ignored} of {tried}"))
}

/// Names a run that would be silent, had the program not changed a file that cannot be read.
fn note_on_unread_files(runs: &[FaultyRun]) -> Option<String> {
    let mut ignored = runs.iter().filter(|run| matches!(run.verdict.behaviour, Behaviour::Ignores));
    let run = ignored.find(|run| !run.kind.spoils_text() && run.verdict.symptoms.is_empty())?;
    Some(format!(
        "if {}, the program prints no warning and exits with 0, but it may report that in a file that brooks cannot read",
        condition(run)
    ))
}

fn notes_on_clean_run(clean: &CleanRun) -> Vec<String> {
    let mut texts = Vec::new();
    if let Some(change) = &clean.unstable_line {
        texts.push(format!("changed results are not looked for, because two clean runs differ in {}", quoted(change)));
    }
    if !clean.unstable_steps.is_empty() {
        let steps = listed(&first_few(clean.unstable_steps.iter().map(|step| one_line(step)), MAX_NAMED_ITEMS));
        texts.push(format!("the prompts of {steps} change from run to run, so the first call gets each fault"));
    }
    texts
}

fn describe_skip(reason: Skip) -> &'static str {
    match reason {
        Skip::NoCall => "the clean run has no such call",
        Skip::NoStream => "no selected step streams its replies",
        Skip::NoText => "no selected step gets replies with text",
        Skip::NoOtherCall => "no other call is open when those of the selected steps end",
        Skip::RealClock => "it needs the virtual clock",
    }
}

/// Gives the reason of the first run that was not tested.
fn warning_on_untested(findings: &Findings, file: &ReplyFile) -> Option<Note> {
    let mut untested = findings.runs.iter().filter(|run| !run.is_tested()).peekable();
    let first = *untested.peek()?;
    let Behaviour::Untested(reason) = &first.verdict.behaviour else { return None };
    let reason = match reason {
        Untested::Distrusted(reason) => distrust::reason(reason, &findings.clean_runs[first.clean].combination, file),
        Untested::CallNotMade => "the program did not make the call that was chosen for the fault".to_owned(),
        Untested::TimeLimit(seconds) => {
            format!("the program still ran after {} of real time", number::seconds(*seconds))
        }
    };
    let runs = listed(&first_few(untested.map(flag_value), MAX_NAMED_ITEMS));
    Some(Note::warning(CODE, format!("not tested: {runs}. Under {}, {reason}", flag_value(first))))
}
