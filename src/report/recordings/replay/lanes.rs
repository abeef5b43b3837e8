//! The lanes of a recorded run for the terminal, with the same spans as the picture of `--timeline`.

use super::backoff::AFTER_REFUSAL;
use super::log_lanes::LogLanes;
use super::pictures::long_pauses;
use super::spending::{ACTIVITIES, MIN_SHARE, is_log};
use crate::engine::Time;
use crate::problem::{one_line, plural};
use crate::record::{AgentFacts, Ending, Facts, Log, RunLanes, SpanClass};
use crate::report::diagrams::text_timeline::{self, SpanLabel, TextTimeline, UNRECORDED_CAUSE};
use crate::report::render::lane_chart::{LaneChart, LaneSymbol};
use crate::report::runs::witness::{self, Witness};
use crate::trace::workflow::is_workflow;
use crate::trace::{AgentActivity, Trace, replay};

/// A shortened pause is drawn as the remaining time divided by this number, which gives it about three cells.
const PAUSE_DIVISOR: u64 = 16;
/// Resolving the dependencies of more tasks than this, to explain an unfinished run, would take too long.
const MAX_EXPLAINED_TASKS: usize = 10_000;

/// What only the events of a run can show.
#[derive(Clone, Debug, Default)]
pub(super) struct RunPicture {
    pub(super) chart: Option<LaneChart>,
    /// True for a log whose lanes overlap, so that the shares in the chart cover more than the elapsed time.
    pub(super) has_summed_shares: bool,
    /// The share of the agents' time in tasks that another agent also did.
    pub(super) duplicated_share: f64,
    /// The state in which a simulated run ended, if it did not finish.
    pub(super) witness: Option<String>,
}

impl RunPicture {
    pub(super) fn new(trace: &Trace) -> RunPicture {
        if is_log(trace) {
            return log_picture(trace);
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
        let chart = text_timeline::chart(&facts, &log, !trace.has_workflow_lanes());
        RunPicture { chart, has_summed_shares: false, duplicated_share, witness }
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
fn log_picture(trace: &Trace) -> RunPicture {
    let LogLanes { lanes, working, .. } = LogLanes::new(trace);
    let names: Vec<String> = lanes.iter().map(|lane| lane.name.clone()).collect();
    let lead = lanes.iter().position(|lane| trace.header.agents[lane.agent].role.as_deref() == Some("lead"));
    // The agents of a workflow take turns, so most of their pauses have a plain cause.
    let takes_turns = is_workflow(trace);
    let idle_times: Vec<(Time, Time)> =
        working.spans.iter().filter(|span| span.2 == AgentActivity::Other).map(|span| (span.0, span.1)).collect();

    let mut timeline = TextTimeline::new(&names, lead);
    let mut sum = Time::ZERO;
    for (index, lane) in lanes.iter().enumerate() {
        for &(start, end) in &lane.backoffs {
            timeline.add(index, start, end, SpanLabel::waiting(AFTER_REFUSAL));
            sum += end - start;
        }
        for &(start, end, activity) in &lane.spans {
            if takes_turns && activity == AgentActivity::Other {
                add_pause(&mut timeline, index, (start, end), &idle_times);
            } else {
                timeline.add(index, start, end, label(activity));
            }
            sum += end - start;
        }
    }

    let are_agents = lanes.len() == trace.header.agents.len();
    let Some(mut chart) = timeline.finish(working.end, are_agents) else { return RunPicture::default() };
    let has_summed_shares = (sum - working.end).as_secs() > MIN_SHARE * working.end.as_secs();
    chart.caption = if has_summed_shares { "Share of the time, summed over all lanes:" } else { "Share of the time:" };
    shorten_pauses(&mut chart, &long_pauses(&working));
    RunPicture { chart: Some(chart), has_summed_shares, ..RunPicture::default() }
}

/// Adds a pause of an agent. It is unexplained only during the sorted `idle_times`, in which no agent works.
fn add_pause(timeline: &mut TextTimeline<'_>, lane: usize, (start, end): (Time, Time), idle_times: &[(Time, Time)]) {
    let explained = SpanLabel::waiting("while other agents work");
    let first = idle_times.partition_point(|idle| idle.1 <= start);
    let mut now = start;
    for &(idle_start, idle_end) in idle_times[first..].iter().take_while(|idle| idle.0 < end) {
        timeline.add(lane, now, idle_start, explained);
        now = idle_end.min(end);
        timeline.add(lane, idle_start.max(start), now, label(AgentActivity::Other));
    }
    timeline.add(lane, now, end, explained);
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
