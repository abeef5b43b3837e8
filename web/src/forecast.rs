//! The Forecast view: `brooks forecast` for a plan. Files without a plan go to [`crate::dropped`].

use brooks::internal::commands::SortedFiles;
use brooks::internal::experiment::advice::AdviceGoal;
use brooks::internal::plan::{Plan, ReadOptions};
use brooks::internal::prediction::calibration::tool_loop::{LoggedSession, calibrate};
use brooks::internal::prediction::forecast::{Forecast, TeamForecast};
use brooks::internal::problem::{Note, listed, plural, quantity};
use brooks::internal::report::diagrams::task_graph;
use brooks::internal::report::forecast::{findings, headline, short_table};
use brooks::internal::report::render::shell::shell_word;
use brooks::internal::scenario::{PlanSettings, PriceFile};
use brooks::internal::table::SourceFile;
use brooks::internal::table::encoding::decode;
use serde_json::{Value, json};

use crate::command::path_argument;
use crate::dropped::DroppedJob;
use crate::failure::Failure;
use crate::logs::{Logs, attached_files};
use crate::question::ForecastQuestion;
use crate::timings;

/// Answers for the files in `bytes`, which follow each other in the order of the question.
pub(crate) fn answer(question: &ForecastQuestion, mut bytes: &[u8]) -> Result<Value, Failure> {
    let files = attached_files(&question.files, &mut bytes)?;
    if let [others @ .., last] = &files[..]
        && !last.path.contains('/')
        && SortedFiles::is_timings(last)
    {
        return timings::answer(last, others);
    }
    if let Some(dropped) = DroppedJob::open(&files)? {
        return dropped.answer(question);
    }

    // A table of timings is the input only of its own answer.
    let (old_timings, files): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|file| !file.path.contains('/') && SortedFiles::is_timings(file));
    let mut answer = answer_for_plan_or_logs(question, files)?;
    if let Some(unused) = answer["unused"].as_array_mut() {
        unused.extend(old_timings.into_iter().map(|file| file.path.into()));
    }
    Ok(answer)
}

fn answer_for_plan_or_logs(question: &ForecastQuestion, files: Vec<SourceFile>) -> Result<Value, Failure> {
    let mut logs = Logs::read(files.clone())?;

    // The plan is the file that was added last. Folders are searched for logs only.
    let plan = logs.other_files.iter().rposition(|file| !file.path.contains('/') && !SortedFiles::is_scenario(file));
    let Some(plan) = plan.map(|index| logs.other_files.remove(index)) else {
        return DroppedJob::from_logs(logs, files)?.answer(question);
    };

    let mut unused: Vec<String> = logs.other_files.iter().map(|file| file.path.clone()).collect();
    let (swept, others): (Vec<_>, Vec<_>) = files.into_iter().filter(|file| file.path != plan.path).partition(|file| {
        !unused.contains(&file.path) && question.swept.iter().any(|root| file.path.split('/').next() == Some(root))
    });
    if !swept.is_empty() {
        logs = Logs::read(others)?;
        unused.extend(swept.into_iter().map(|file| file.path));
    }

    let mut answer = plan_answer(question, &plan, &logs)?;
    answer["unused"] = unused.into();
    Ok(answer)
}

fn plan_answer(question: &ForecastQuestion, file: &SourceFile, logs: &Logs) -> Result<Value, Failure> {
    let mut settings = PlanSettings::default();
    let mut goal = AdviceGoal::default();
    let mut options = ReadOptions::default();
    let mut command = vec!["brooks forecast".to_owned(), path_argument(&file.path)];
    for (name, text) in &question.options {
        set_option(name, text, &mut settings, &mut goal, &mut options).map_err(|error| Failure::at(name, &error))?;
        command.push(if name == "all" { "--all".to_owned() } else { format!("--{name} {}", shell_word(text)) });
    }

    decode(&file.path, &file.bytes)?;
    let plan = Plan::parse(&file.path, &file.bytes, options)?;
    let mut warnings: Vec<String> = logs.notes.iter().map(Note::line).collect();
    warnings.extend(plan.warnings().iter().map(ToString::to_string));
    let origin = (!logs.roots.is_empty()).then(|| learn(logs, &mut settings, &mut warnings)).transpose()?;
    let limits = json!({ "deadline": goal.deadline, "budget": goal.budget });
    let mut forecast = Forecast::new(&plan, &settings, goal)?;
    if let Some(origin) = origin {
        forecast.assume(origin);
        let logs_used = listed(&logs.roots);
        warnings
            .insert(0, format!("The agent's speed and cost come from {logs_used}. Remove the plan to sweep a log."));
        command.push(format!("--sessions {}", roots(logs)));
    }

    let point = |team: &TeamForecast| {
        json!({
            "agents": team.agents, "setup": team.architecture, "advised": team == forecast.advice(),
            "time": team.time_s.mean, "cost": team.cost.map(|cost| cost.mean),
            "timeRange": [team.time_s.p10, team.time_s.p90], "costRange": team.cost.map(|cost| [cost.p10, cost.p90]),
        })
    };
    Ok(json!({
        "plan": file.path,
        "advice": headline(&forecast),
        "findings": findings(&forecast),
        "warnings": warnings,
        "assumptions": forecast.assumptions(),
        "teams": forecast.teams().iter().map(point).collect::<Value>(),
        "limits": limits,
        "table": short_table(&forecast, false).to_front_end(),
        "graph": task_graph::to_svg(forecast.schedule()),
        "scenario": forecast.to_yaml(),
        "command": command.join(" "),
    }))
}

/// Applies the option of `brooks forecast` that has this name.
fn set_option(
    name: &str,
    text: &str,
    settings: &mut PlanSettings,
    goal: &mut AdviceGoal,
    options: &mut ReadOptions,
) -> Result<(), String> {
    match name {
        "task-time" => settings.task_seconds = Some(positive_duration(text)?),
        "deadline" => goal.deadline = Some(positive_duration(text)?),
        "budget" => goal.budget = Some(quantity::money(text)?),
        "model" => settings.model = Some(text.to_owned()),
        "rate-limit" => settings.rate_limit = Some(text.parse()?),
        "review" => settings.review_seconds = Some(quantity::duration(text)?),
        "ci" => settings.ci_seconds = Some(quantity::duration(text)?),
        "quota" => settings.quotas = vec![text.parse()?],
        "tasks-at" => *options = options.with_typed_task_lines(text)?,
        "max-agents" => {
            let agents = text.parse().ok().filter(|agents| (1..=1024).contains(agents));
            settings.max_agents = Some(agents.ok_or("expected a whole number from 1 to 1024")?);
        }
        "reading" => options.reading = text.parse()?,
        "estimates" => options.estimates = text.parse()?,
        "tag" => options.tag = Some(text.parse()?),
        "all" => options.all = true,
        _ => return Err(format!("unknown option {name}")),
    }
    Ok(())
}

/// Parses a duration above zero, and returns it in seconds.
fn positive_duration(text: &str) -> Result<f64, String> {
    match quantity::duration(text)? {
        seconds if seconds > 0.0 => Ok(seconds),
        _ => Err("expected a time above 0".to_owned()),
    }
}

/// Calibrates the agent on the logs, and returns a description for the list of assumptions.
fn learn(logs: &Logs, settings: &mut PlanSettings, warnings: &mut Vec<String>) -> Result<String, String> {
    let sessions: Vec<LoggedSession> = logs.traces.iter().filter_map(LoggedSession::of).collect();
    if sessions.len() < logs.traces.len() {
        warnings.push(format!(
            "left out: {} without a timed model call",
            plural(logs.traces.len() - sessions.len(), "log")
        ));
    }
    let learned = calibrate(&sessions, PriceFile::built_in())?;
    warnings.extend_from_slice(learned.notes());
    learned.apply_to(settings)
}

fn roots(logs: &Logs) -> String {
    logs.roots.iter().map(|root| path_argument(root)).collect::<Vec<_>>().join(" ")
}
