//! A whole forecast in each output format.

use std::fmt::Write as _;

use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

use crate::plan::Plan;
use crate::prediction::forecast::{Forecast, TeamForecast};
use crate::report::forecast::figures::{charts, short_table, shortest_table};
use crate::report::forecast::words::{findings, headline};
use crate::report::render::html;
use crate::report::render::table::{TERMINAL_WIDTH, Table, markdown};
use crate::report::render::xml::escaped;
use crate::report::{diagrams::task_graph, diagrams::timeline};

const SCREEN_LINES: usize = 24;
const ASSUMED: &str = "Assumed: ";
/// The first assumptions, which say what was read and how large a task is, are always shown.
const MAIN_ASSUMPTIONS: usize = 3;

fn warnings(forecast: &Forecast) -> Vec<String> {
    forecast.scenario().plan().into_iter().flat_map(Plan::warnings).map(ToString::to_string).collect()
}

/// Returns one screen of text, or more with `all_teams`.
///
/// To fit the screen, short assumptions share a line, then the table loses the other setups, and then the last
/// assumptions are only counted.
pub fn to_text(forecast: &Forecast, all_teams: bool, color: bool) -> String {
    let (headline, findings) = (headline(forecast).join("\n"), findings(forecast));
    let text = |table: &Table, assumptions: &[String]| {
        let mut text = format!("{headline}\n\n{}\n", table.to_text(color));
        for finding in &findings {
            push_wrapped(&mut text, "", finding);
        }
        for (index, assumption) in assumptions.iter().enumerate() {
            push_wrapped(
                &mut text,
                &format!("{:1$}", if index == 0 { ASSUMED } else { "" }, ASSUMED.len()),
                assumption,
            );
        }
        text
    };
    let (table, assumptions) = (short_table(forecast, all_teams), forecast.assumptions());
    let whole = text(&table, assumptions);
    if all_teams || whole.lines().count() <= SCREEN_LINES {
        return whole;
    }
    let mut shorter = text(&table, &packed(assumptions));
    let table = shortest_table(forecast);
    for kept in (assumptions.len().min(MAIN_ASSUMPTIONS)..=assumptions.len()).rev() {
        if shorter.lines().count() <= SCREEN_LINES {
            break;
        }
        let mut shown = assumptions[..kept].to_vec();
        shown.extend((kept < assumptions.len()).then(|| format!("{} more with -v", assumptions.len() - kept)));
        shorter = text(&table, &packed(&shown));
    }
    shorter
}

/// Joins consecutive assumptions that fit on one line.
fn packed(assumptions: &[String]) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for assumption in assumptions {
        match lines.last_mut() {
            Some(line) if ASSUMED.len() + line.width() + 2 + assumption.width() <= TERMINAL_WIDTH => {
                let _ = write!(line, "; {assumption}");
            }
            _ => lines.push(assumption.clone()),
        }
    }
    lines
}

fn push_wrapped(text: &mut String, prefix: &str, sentence: &str) {
    let mut line = prefix.to_owned();
    for word in sentence.split_whitespace() {
        if line.width() + word.width() > TERMINAL_WIDTH && !line.trim().is_empty() {
            let _ = writeln!(text, "{}", line.trim_end());
            line = " ".repeat(prefix.len() + 2);
        }
        let _ = write!(line, "{word} ");
    }
    let _ = writeln!(text, "{}", line.trim_end());
}

/// Returns the content of [`to_text`] as Markdown.
pub fn to_markdown(forecast: &Forecast, all_teams: bool) -> String {
    let list = |lines: &[String]| lines.iter().map(|line| ["- ", &markdown(line), "\n"].concat()).collect::<String>();
    format!(
        "{}\n\n{}\n{}\nAssumed:\n\n{}",
        markdown(&headline(forecast).join(" ")),
        short_table(forecast, all_teams).to_markdown(),
        list(&findings(forecast)),
        list(forecast.assumptions())
    )
}

/// Returns the object that `brooks forecast --format json` prints after its header.
pub fn to_json(forecast: &Forecast) -> Value {
    let (schedule, TeamForecast { agents, architecture, .. }) = (forecast.schedule(), forecast.advice());
    let start: Vec<&String> = forecast.handover.first_tasks().map(|task| &task.task).collect();
    let by_coupling =
        forecast.by_coupling.iter().map(|(end, team)| json!({ "shared_files": end.name(), "team": team }));
    let plan = forecast.scenario().plan().map(|plan| {
        json!({
            "path": plan.path(), "format": plan.format().name(), "reading": plan.reading().name(),
            "tasks": plan.tasks().len(), "finished": plan.finished(),
        })
    });
    json!({
        "scenario": forecast.scenario().name(),
        "verdict": headline(forecast),
        "advice": { "agents": agents, "architecture": architecture },
        "meets_deadline": forecast.goal.deadline.map(|_| !forecast.choice.misses_deadline),
        "meets_budget": forecast.goal.budget.map(|_| !forecast.choice.misses_budget),
        "findings": findings(forecast),
        "assumptions": forecast.assumptions(),
        "warnings": warnings(forecast),
        "plan": plan,
        "critical_path": schedule.critical_path(),
        "start_with": start,
        "alternative": forecast.alternative().map(|(reading, team)| json!({ "reading": reading.name(), "team": team })),
        "replications": forecast.scenario().replications(),
        "teams": forecast.teams(),
        "schedule": forecast.handover.tasks,
        "stalls": forecast.stalls,
        "by_shared_files": by_coupling.collect::<Value>(),
    })
}

/// Returns a self-contained page that ends with `footer`.
pub fn to_html(forecast: &Forecast, footer: &str) -> String {
    let each = |open: &str, lines: &[String], close: &str| {
        lines.iter().map(|line| [open, &escaped(line), close, "\n"].concat()).collect::<String>()
    };
    let (title, headline) = (format!("Forecast: {}", forecast.scenario().name()), headline(forecast));
    let schedule = timeline::to_svg("A typical job", &forecast.handover.run.facts, &forecast.handover.run.log);
    let body = [
        format!("<h1>{}</h1>\n", escaped(&title)),
        each("<p class=\"v\"><b>", &headline[..1], "</b></p>"),
        each("<p>", &[headline[1..].join(" ")], "</p>"),
        each("<p class=\"note\">", &warnings(forecast), "</p>"),
        html::table(&short_table(forecast, false), "Medians, and what 9 in 10 jobs stay below (p90)"),
        format!("<ul>\n{}</ul>\n", each("<li>", &findings(forecast), "</li>")),
        format!("<div class=\"grid\">{}</div>\n", charts(forecast).concat()),
        format!("<h2>Assumptions</h2>\n<ul>\n{}</ul>\n", each("<li>", forecast.assumptions(), "</li>")),
        format!("<h2>Schedule</h2>\n<div class=\"wide\" tabindex=\"0\">{schedule}</div>\n"),
        format!("<h2>Task graph</h2>\n{}\n", task_graph::to_html(forecast.schedule())),
        html::table_under("All teams", &short_table(forecast, true)),
        format!("<p class=\"faint\"><code>{}</code></p>\n", escaped(footer.trim_end())),
    ];
    html::page(&title, &body.concat())
}
