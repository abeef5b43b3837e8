//! The Job view: `brooks sweep --tasks`. The fields of the page are its flags, and the library reads their values.

use brooks::internal::experiment::scenario_notes::{AskedPoints, NO_EFFECT, changes_runs};
use brooks::internal::problem::{Problem, Problems};
use brooks::internal::report::render::shell::shell_word;
use brooks::internal::report::sweeps::sweep_page::{Provenance, SweepReport};
use brooks::{Changes, EqualTasks, Job, Note};
use serde_json::Value;

use crate::failure::Failure;
use crate::progress;
use crate::question::JobQuestion;
use crate::screen::{option_words, screen, with_options};

const TASKS: &str = "tasks";
const AGENTS: &str = "agents";
const ARCHITECTURE: &str = "architecture";
const REPS: &str = "reps";
const BUDGET: &str = "budget";
const SET: &str = "set";
const AXIS: &str = "axis";
/// The settings that the prices of a model replace.
const PRICES: [&str; 5] =
    ["prices.model", "prices.input", "prices.output", "prices.cached_input", "prices.cache_write"];

/// The most points that the page sweeps. A terminal has the formats for more.
const MAX_POINTS: usize = 2_000;
/// A job gets a first look if it has more tasks than this in all its runs, which take about a second.
const QUICK_TASKS: u64 = 500_000;
/// Refused calls are tried again and again, so a task under a rate limit takes about as long to simulate as this many.
const TASKS_PER_LIMITED_TASK: u64 = 20;
/// A batch of this size usually stops after five runs, so a first look would only double the wait.
const SELF_AVERAGING_TASKS: u64 = 10_000;
/// The runs of each team in a first look.
const FIRST_RUNS: u64 = 4;

pub(crate) fn answer(question: &JobQuestion) -> Result<Value, Failure> {
    check_each_flag(question)?;
    let stated_runs = stated_runs(question)?;
    let command = command(question);
    let job = build(question).map_err(|problems| blame(question, &problems))?.repeated_by(&command);

    let wanted = stated_runs.unwrap_or(job.scenario().replications());
    let plan = job.plan(None, wanted);
    let points = plan.points();
    if points > MAX_POINTS {
        return Err(format!("{points} combinations are too many for a browser; in a terminal: {command}").into());
    }
    let tasks = job.scenario().scenario()?.graph.len() as u64;
    let weight = if flag(question, "rate-limit").is_some() { TASKS_PER_LIMITED_TASK } else { 1 };
    let is_slow = wanted.saturating_mul(weight * tasks * points as u64) > QUICK_TASKS;
    let stops_soon = stated_runs.is_none() && plan.may_stop_early() && tasks >= SELF_AVERAGING_TASKS;
    let first_runs = (question.is_first && is_slow && !stops_soon && wanted > FIRST_RUNS).then_some(FIRST_RUNS);

    let answer = progress::sweep(&job, first_runs.or(stated_runs)).map_err(|problems| blame(question, &problems))?;
    let mut screen = screen(&answer, idle_settings(question, &job), question.is_narrow);
    if let Some(curves) = answer.curves() {
        screen["points"] = SweepReport { sweep: curves.sweep(), origin: Provenance::default() }.spreads().into();
    }
    screen["first_runs"] = first_runs.into();
    screen["command"] = command.into();
    Ok(screen)
}

fn flag<'a>(question: &'a JobQuestion, name: &str) -> Option<&'a str> {
    question.flags.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str())
}

fn stated_runs(question: &JobQuestion) -> Result<Option<u64>, Failure> {
    let Some(text) = flag(question, REPS) else { return Ok(None) };
    match text.parse() {
        Ok(0) | Err(_) => Err(Failure::at(REPS, "expected a whole number from 1, such as 100")),
        Ok(runs) => Ok(Some(runs)),
    }
}

fn build(question: &JobQuestion) -> Result<Job, Problems> {
    let mut changes = Changes::default();
    for name in [ARCHITECTURE, AGENTS] {
        if let Some(values) = flag(question, name) {
            changes = changes.axis(name, values);
        }
    }
    let changes = with_options(changes, &question.settings, &question.axes);

    let mut job_flags = Vec::new();
    for (name, value) in &question.flags {
        if ![ARCHITECTURE, AGENTS, REPS].contains(&name.as_str()) {
            job_flags.push((name.as_str(), value.as_str()));
        }
    }
    EqualTasks::from_flags(&job_flags)?.with(&changes).job()
}

fn command(question: &JobQuestion) -> String {
    let mut words = vec!["brooks sweep".to_owned()];
    for (name, value) in &question.flags {
        let option = match name.as_str() {
            AGENTS => "-n".to_owned(),
            ARCHITECTURE => "-a".to_owned(),
            REPS => "-r".to_owned(),
            _ => format!("--{name}"),
        };
        words.push(format!("{option} {}", shell_word(value)));
    }
    words.extend(option_words(&question.settings, &question.axes));
    words.join(" ")
}

/// Tries each flag on its own, so that every bad value gets its error at its own field.
fn check_each_flag(question: &JobQuestion) -> Result<(), Failure> {
    let mut failures = Vec::new();
    if flag(question, TASKS).is_none() {
        failures.push(Failure::at(TASKS, "enter the number of tasks, such as 60"));
    }

    // The unit of a budget depends on the prices, so it is checked with the whole job.
    for (name, value) in question.flags.iter().filter(|(name, _)| name != BUDGET) {
        let flags = vec![(TASKS.to_owned(), "10".to_owned()), (name.clone(), value.clone())];
        if let Err(problems) = build(&JobQuestion { flags, ..JobQuestion::default() }) {
            failures.extend(problems.list().first().map(|problem| Failure::at(name, &without_place(problem))));
        }
    }
    if failures.is_empty() { Ok(()) } else { Err(Failure::all(failures)) }
}

/// Attributes the problems of values that do not go together to the fields that the library names.
fn blame(question: &JobQuestion, problems: &Problems) -> Failure {
    let mut failures = Vec::new();
    for problem in problems.list() {
        let field = match problem.file.trim_start_matches('-') {
            SET if question.settings.is_empty() => "",
            AXIS if question.axes.is_empty() => "",
            name => name,
        };
        let key = if problem.path.is_empty() { String::new() } else { format!("{}: ", problem.path) };
        failures.push(Failure::at(field, &(key + &without_place(problem))));
    }
    Failure::all(failures)
}

fn without_place(Problem { message, expected, .. }: &Problem) -> String {
    if expected.is_empty() { message.clone() } else { format!("{message}; expected {expected}") }
}

/// Returns a note for each setting that changes no run, for example because a field overrides it.
fn idle_settings(question: &JobQuestion, job: &Job) -> Vec<Note> {
    let mut notes = Vec::new();
    for index in 0..question.settings.len() {
        let mut others = question.clone();
        let (path, value) = others.settings.remove(index);
        let setting = format!("{path}={value}");
        if flag(question, "model").is_some() && PRICES.contains(&path.as_str()) {
            notes.push(Note::warning(NO_EFFECT, format!("{setting} has no effect while a model is chosen")));
            continue;
        }

        let asked = AskedPoints::of_file(job.scenario());
        // Without this setting, the others may be invalid.
        if changes_runs(&asked.path_of(&setting))
            && let Ok(without) = build(&others)
            && let Some(note) = asked.idle_setting(&AskedPoints::of_file(without.scenario()), &setting, None, None)
        {
            notes.push(Note::warning(NO_EFFECT, note.text()));
        }
    }
    notes
}
