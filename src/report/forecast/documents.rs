//! A whole forecast in each output format.

use serde_json::{Value, json};

use crate::plan::Plan;
use crate::prediction::forecast::{Forecast, TeamForecast};
use crate::report::diagrams::task_graph;
use crate::report::diagrams::timeline::{Heading, Timeline};
use crate::report::document::{Detail, Document, Headline, Report};
use crate::report::forecast::figures::{full_table, grid_data, mark_missed_limits, panel_charts, time_and_cost};
use crate::report::forecast::reason::headline;
use crate::report::forecast::words::findings;
use crate::report::render::number;
use crate::report::render::table::TERMINAL_WIDTH;
use crate::report::sweeps::screen::Screen;
use crate::report::wording::findings::ToldFinding;
use crate::report::wording::terms::Terms;
use crate::report::wording::{assumptions, causes};

fn warnings(forecast: &Forecast) -> Vec<String> {
    forecast.scenario().plan().into_iter().flat_map(Plan::warnings).map(ToString::to_string).collect()
}

/// A forecast with the command that repeats it.
pub(crate) struct ForecastReport<'a> {
    pub(crate) forecast: &'a Forecast,
    pub(crate) command: &'a str,
}

impl Report for ForecastReport<'_> {
    fn document(&self, detail: Detail) -> Document {
        let mut document = document(self.forecast, detail);
        if detail.is_page() {
            document.footer(&crate::report::footer(self.forecast.scenario().seed(), self.command));
        }
        document
    }

    fn json(&self) -> Value {
        crate::report::with_header(Some(self.forecast.scenario().seed()), self.command, to_json(self.forecast))
    }

    fn csv(&self) -> String {
        full_table(self.forecast).to_csv()
    }
}

/// Returns the text for a terminal. `all_teams` adds medians and the effects of defaults, as `-v` does.
pub fn to_text(forecast: &Forecast, all_teams: bool, color: bool) -> String {
    document(forecast, Detail::terminal(TERMINAL_WIDTH).verbose(all_teams)).to_text(color, TERMINAL_WIDTH)
}

fn document(forecast: &Forecast, detail: Detail) -> Document {
    let mut points = grid_data(forecast, detail.is_verbose);
    if detail.is_page() {
        mark_missed_limits(forecast, &mut points.marks);
    }
    let mut legend = points.legend("advised");
    legend.push(format!(
        "Means of {} runs, by which teams are compared.",
        number::count(forecast.scenario().replications())
    ));
    if forecast.teams().iter().any(|team| team.workers < team.agents as usize) {
        legend.push("A lead counts as an agent.".to_owned());
    }

    let screen = Screen {
        title: format!("Forecast: {}", forecast.scenario().name()),
        answer: Headline::new(headline(forecast)),
        points: Some(points.whole()),
        legend,
        // Elsewhere, the front end prints the warnings.
        warnings: if detail.is_page() { warnings(forecast) } else { Vec::new() },
        findings: findings(forecast).into_iter().map(|text| ToldFinding { text, remedies: Vec::new() }).collect(),
        ..Screen::default()
    };

    let mut document = screen.document(detail);
    document.end_section().list(assumptions::LABEL, forecast.assumptions());
    assumptions::add(&mut document, forecast.assumed_defaults().unwrap_or_default(), detail);
    if detail.is_page() {
        add_pictures(&mut document, forecast);
    }
    document
}

fn add_pictures(page: &mut Document, forecast: &Forecast) {
    if !forecast.is_plain_chain() && forecast.goal.budget.is_some() {
        page.figure("Time and cost", &time_and_cost(forecast).to_html());
    } else if !forecast.is_plain_chain() {
        for chart in panel_charts(forecast) {
            page.figure(&chart.title, &chart.to_html());
        }
    }

    let run = &forecast.handover.run;
    let schedule = Timeline::new(Heading::Subject("A typical job"), &run.facts, &run.log, Terms::default());
    page.figure("Schedule", &schedule.to_html());
    page.figure("Task graph", &task_graph::to_html(forecast.schedule()));
    page.figure(causes::HEADING, &forecast.diagnosis().and_then(causes::picture).unwrap_or_default());
}

/// Returns the content of [`to_text`] as Markdown.
pub fn to_markdown(forecast: &Forecast, all_teams: bool) -> String {
    document(forecast, Detail::MARKDOWN.verbose(all_teams)).to_markdown()
}

/// Returns the object that `brooks forecast --format json` prints after its header.
pub fn to_json(forecast: &Forecast) -> Value {
    let schedule = forecast.schedule();
    let TeamForecast { agents, architecture, .. } = forecast.advice();
    let first_tasks: Vec<&String> = forecast.handover.first_tasks().map(|task| &task.task).collect();
    let has_deadline = forecast.goal.deadline.is_some();
    let has_budget = forecast.goal.budget.is_some();
    let by_shared_files = forecast
        .by_coupling
        .iter()
        .map(|(shared_files, team)| json!({ "shared_files": shared_files.name(), "team": team }));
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
        "meets_deadline": has_deadline.then_some(!forecast.choice.misses_deadline),
        "meets_budget": has_budget.then_some(!forecast.choice.misses_budget),
        "findings": findings(forecast),
        "causes": causes::to_json(forecast.diagnosis()),
        "assumptions": forecast.assumptions(),
        "assumed": assumptions::to_json(forecast.assumed_defaults()),
        "warnings": warnings(forecast),
        "plan": plan,
        "critical_path": schedule.critical_path(),
        "start_with": first_tasks,
        "alternative": forecast.alternative().map(|(reading, team)| json!({ "reading": reading.name(), "team": team })),
        "replications": forecast.scenario().replications(),
        "teams": forecast.teams(),
        "schedule": forecast.handover.tasks,
        "stalls": forecast.stalls,
        "by_shared_files": by_shared_files.collect::<Value>(),
    })
}

/// Returns a self-contained page that ends with `footer`.
pub fn to_html(forecast: &Forecast, footer: &str) -> String {
    page(forecast, footer).to_html()
}

pub(crate) fn page(forecast: &Forecast, footer: &str) -> Document {
    let mut page = document(forecast, Detail::PAGE);
    page.footer(footer);
    page
}
