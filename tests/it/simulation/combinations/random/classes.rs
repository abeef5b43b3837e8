//! The classes of a run's spans agree with its time budget, its timeline and its exported traces.

use brooks::internal::engine::Time;
use brooks::internal::record::{
    ClassTimes, ConflictEffect, Entry, Facts, Log, Metrics, RunLanes, SpanClass, TaskEventKind,
};
use brooks::internal::report::diagrams::timeline;
use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::no_files;
use brooks::internal::trace::export::{chrome, otlp};
use brooks::internal::trace::{RunFacts, Trace, native, replay};
use serde_json::{Value, json};

use super::{Case, check_cases, check_cases_of, merge};

/// The width of the lanes in a timeline, and the most that rounding or leaving out a thin bar changes one bar.
const LANE_PIXELS: f64 = 820.0;
const PIXELS_PER_BAR: f64 = 0.1;

#[test]
fn categories_of_agent_time_add_up_to_the_run_totals() {
    check_cases(crate::support::worlds::sample(100, 200), |_, (metrics, log), _| against_budget(metrics, log));
}

#[test]
fn categories_of_agent_time_add_up_in_runs_stopped_by_a_limit() {
    let limited = |number, density| {
        let mut case = Case::new(number, density);
        merge(&mut case.scenario, json!({ "limits": { "calls": 6 } }));
        case
    };
    check_cases_of(limited, 60, |_, (metrics, log), _| against_budget(metrics, log));
}

#[test]
#[ignore = "left to CI: a large sample"]
fn timeline_and_traces_agree_on_how_agents_spent_their_time() {
    check_cases(25, |case, (_, log), _| {
        let text = case.scenario.to_string();
        let file = ScenarioFile::parse("case.yaml", text.as_bytes(), &no_files()).expect("an accepted case");
        let run = RunFacts::of(&file.scenario().expect("a scenario"), 0, log);
        against_timeline(&run.facts, log).or_else(|| against_traces(&run, log))
    });
}

/// Finds fault with lanes that have gaps or overlaps, or whose totals are not those of the budget.
pub(super) fn against_budget(metrics: &Metrics, log: &Log) -> Option<String> {
    let lanes = RunLanes::new(log);
    for lane in &lanes.lanes {
        let is_tiled = lane.windows(2).all(|pair| pair[0].end == pair[1].start);
        if !is_tiled || lane.last().map_or(Time::ZERO, |span| span.end) != metrics.makespan {
            return Some(format!("the spans do not tile a lane: {lane:?}"));
        }
    }

    let totals = lanes.totals();
    for (part, time) in metrics.budget.parts() {
        let classes = SpanClass::ALL.into_iter().filter(|class| class.budget_part() == part);
        let sum: Time = classes.map(|class| totals.get(class)).sum();
        if sum != time {
            return Some(format!("{part} is {time} in the budget and {sum} in {totals:?}"));
        }
    }

    let has_rejection = log.entries.iter().any(|entry| {
        matches!(entry, Entry::Task(event) if matches!(event.kind, TaskEventKind::Rejected | TaskEventKind::Reopened { .. }))
    });
    (totals.get(SpanClass::Wrong) > Time::ZERO && !has_rejection).then(|| "wrong work without a rejection".to_owned())
}

fn against_timeline(facts: &Facts, log: &Log) -> Option<String> {
    let lanes = RunLanes::new(log);
    let svg = timeline::to_svg("case", facts, log);

    for class in SpanClass::WASTE {
        let names = match class {
            SpanClass::Overwritten => ConflictEffect::ALL.map(ConflictEffect::name).to_vec(),
            SpanClass::Wrong => vec!["errors"],
            _ => vec![class.name()],
        };
        let titles: Vec<String> = names.iter().map(|name| format!("(wasted: {name})</title>")).collect();
        let drawn: f64 =
            svg.lines().filter(|line| titles.iter().any(|title| line.contains(title))).map(last_bar_width).sum();

        let expected = LANE_PIXELS * lanes.totals().get(class).as_secs() / lanes.end.as_secs();
        let bars = lanes.lanes.iter().flatten().filter(|span| span.class == class).count();
        if (drawn - expected).abs() > PIXELS_PER_BAR * bars as f64 {
            return Some(format!("{} takes {drawn} pixels instead of {expected}", class.name()));
        }
    }
    None
}

fn last_bar_width(line: &str) -> f64 {
    let (_, outline) = line.rsplit_once(" d=\"M").expect("a bar");
    outline.split(['h', 'v']).nth(1).and_then(|width| width.parse().ok()).expect("a width")
}

fn against_traces(run: &RunFacts, log: &Log) -> Option<String> {
    let expected = busy(RunLanes::new(log).totals());
    let trace = Trace::of_run(run, log);

    let native = json_lines(&native::write(&trace));
    let chrome: Value = serde_json::from_str(&chrome::write(run, log)).expect("JSON");
    let events = chrome["traceEvents"].as_array().expect("events");
    let mut replayed = Log::default();
    replay::replay(&trace, &mut replayed);

    let found = [
        ("native", sum(native.iter().map(|step| &step["x.classes_us"]))),
        ("Chrome", sum(events.iter().map(|event| &event["args"]["classes_us"]))),
        ("OTLP", otlp_classes(&otlp::write(&trace))),
        ("replayed", busy(RunLanes::new(&replayed).totals())),
    ];
    let (format, times) = found.into_iter().find(|(_, times)| *times != expected)?;
    Some(format!("the {format} trace has {times:?} instead of {expected:?}"))
}

/// Leaves out the waiting, which belongs to no step.
fn busy(times: ClassTimes) -> ClassTimes {
    let mut busy = ClassTimes::default();
    for (class, time) in times.present().filter(|(class, _)| *class != SpanClass::Waiting) {
        busy.add(class, time);
    }
    busy
}

fn json_lines(text: &str) -> Vec<Value> {
    text.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect()
}

fn sum<'a>(steps: impl Iterator<Item = &'a Value>) -> ClassTimes {
    let mut times = ClassTimes::default();
    for step in steps {
        for class in SpanClass::ALL {
            times.add(class, Time::from_us(step[class.name()].as_u64().unwrap_or(0)));
        }
    }
    times
}

fn otlp_classes(text: &str) -> ClassTimes {
    let mut steps = Vec::new();
    for request in json_lines(text) {
        let attributes = &request["resourceSpans"][0]["scopeSpans"][0]["spans"][0]["attributes"];
        for attribute in attributes.as_array().expect("attributes") {
            if let Some(class) = attribute["key"].as_str().and_then(|key| key.strip_prefix("brooks.classes_us.")) {
                let micros = attribute["value"]["intValue"].as_str().and_then(|text| text.parse::<u64>().ok());
                steps.push(json!({ class: micros }));
            }
        }
    }
    sum(steps.iter())
}
