//! The lanes of a recorded run for the terminal, with the same spans as the picture of `--timeline`.

use super::backoff::{self, AFTER_REFUSAL};
use super::pictures::{agent_labels, long_pauses};
use super::spending::{ACTIVITIES, is_log, working_time};
use super::streams::lifetimes;
use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::record::{AgentFacts, Ending, Facts, Log, RunLanes, SpanClass};
use crate::report::diagrams::text_timeline::{self, SpanLabel, TextTimeline, UNRECORDED_CAUSE};
use crate::report::render::lane_chart::{LaneChart, LaneSymbol};
use crate::report::runs::witness::{self, Witness};
use crate::trace::{AgentActivity, Trace, replay};

/// A shortened pause is drawn as the remaining time divided by this number, which gives it about three cells.
const PAUSE_DIVISOR: u64 = 16;
/// Resolving the dependencies of more tasks than this, to explain an unfinished run, would take too long.
const MAX_EXPLAINED_TASKS: usize = 10_000;

/// What only the events of a run can show.
#[derive(Clone, Debug, Default)]
pub(super) struct RunPicture {
    pub(super) chart: Option<LaneChart>,
    /// The share of the agents' time in tasks that another agent also did.
    pub(super) duplicated_share: f64,
    /// The state in which a simulated run ended, if it did not finish.
    pub(super) witness: Option<String>,
}

impl RunPicture {
    pub(super) fn new(trace: &Trace) -> RunPicture {
        if is_log(trace) {
            return RunPicture { chart: log_chart(trace), ..RunPicture::default() };
        }

        let mut log = Log::default();
        let ending = replay::replay(trace, &mut log).metrics.ending;
        let is_explained = ending != Ending::Completed
            && trace.header.source.format == "simulation"
            && trace.header.tasks.len() <= MAX_EXPLAINED_TASKS;
        let witness = is_explained.then(|| final_state(&replay::facts(trace), &log, ending));

        let agents = trace.header.agents.iter();
        let facts = Facts {
            agents: agents.map(|agent| AgentFacts::new(&agent.name, agent.role.as_deref() == Some("lead"))).collect(),
            resources: trace.resources().iter().map(|name| one_line(name).into_owned()).collect(),
            ..Facts::default()
        };
        let times = RunLanes::new(&log).totals();
        let duplicated_share = times.get(SpanClass::Duplicated).as_us() as f64 / times.total().as_us().max(1) as f64;
        RunPicture { chart: text_timeline::chart(&facts, &log, !trace.has_workflow_lanes()), duplicated_share, witness }
    }
}

fn final_state(facts: &Facts, log: &Log, ending: Ending) -> String {
    let Witness { done, tasks, deadlock, .. } = Witness::from_log(facts, log);
    if deadlock.is_empty() {
        return witness::cause(facts, log, ending);
    }
    // A trace does not name the locked files.
    format!("{done} of {tasks} tasks done; deadlock: {} agents wait for each other's locks", deadlock.len())
}

/// A log does not say whether work was useful, so its lanes show activities.
fn log_chart(trace: &Trace) -> Option<LaneChart> {
    let mut agents = lifetimes(trace);
    let working = working_time(&agents);
    let lead = trace.header.agents.iter().position(|agent| agent.role.as_deref() == Some("lead"));
    let mut timeline = TextTimeline::new(&agent_labels(trace), lead);
    for (index, pauses) in backoff::take_pauses(trace, &mut agents).into_iter().enumerate() {
        for (start, end) in pauses {
            timeline.add(index, start, end, SpanLabel::waiting(AFTER_REFUSAL));
        }
    }
    for (index, agent) in agents.iter().enumerate() {
        for &(start, end, activity) in &agent.spans {
            timeline.add(index, start, end, label(activity));
        }
    }

    let are_agents = true;
    let mut chart = timeline.finish(working.end, are_agents)?;
    if agents.len() > 1 {
        chart.caption = "Share of the agents' time, each from its first step to its last:";
    }
    shorten_pauses(&mut chart, &long_pauses(&working));
    Some(chart)
}

pub(super) fn label(activity: AgentActivity) -> SpanLabel<'static> {
    let symbol = match activity {
        AgentActivity::Model => LaneSymbol::Useful,
        AgentActivity::Tool => LaneSymbol::Service,
        AgentActivity::Compaction => LaneSymbol::Coordination,
        AgentActivity::FailedCall => LaneSymbol::Wasted,
        AgentActivity::Person => return SpanLabel::waiting("for a person"),
        AgentActivity::Agent => return SpanLabel::waiting("for other agents"),
        _ => return SpanLabel::waiting(UNRECORDED_CAUSE),
    };
    let style = ACTIVITIES.iter().find(|style| style.activity == activity);
    let explanation = match activity {
        AgentActivity::Model => "in calls to the model",
        AgentActivity::Compaction => "in summarising a long context",
        _ => "",
    };
    SpanLabel::new(symbol, style.map_or("", |style| style.label), explanation)
}

/// Keeps only the start of each pause, so that a night between two prompts does not hide the work.
fn shorten_pauses(chart: &mut LaneChart, pauses: &[(Time, Time)]) {
    if pauses.is_empty() {
        return;
    }
    let paused: Time = pauses.iter().map(|&(start, end)| end - start).sum();
    let kept = Time::from_us((chart.length - paused).as_us() / PAUSE_DIVISOR);
    let removed: Vec<(Time, Time)> = pauses.iter().map(|&(start, end)| (end.min(start + kept), end)).collect();

    for (start, end, _) in chart.lanes.iter_mut().flat_map(|lane| &mut lane.spans) {
        *start = without_intervals(*start, &removed);
        *end = without_intervals(*end, &removed);
    }
    chart.length = without_intervals(chart.length, &removed);
    chart
        .notes
        .push(format!("Not to scale: {} in which no agent worked ({paused}).", plural(pauses.len(), "long pause")));
}

fn without_intervals(at: Time, removed: &[(Time, Time)]) -> Time {
    at - removed.iter().map(|&(start, end)| at.clamp(start, end) - start).sum::<Time>()
}
