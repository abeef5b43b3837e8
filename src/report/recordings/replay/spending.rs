//! Where the time and the money of logged runs went.
//!
//! An `AgentLifetime` divides an agent's time into spans of one activity each, such as a model call or a tool. Laying
//! the lifetimes of all agents over each other divides the wall-clock time of the run in the same way.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::cost::PartCost;
use super::streams::with_true_activities;
use crate::engine::Time;
use crate::problem::listed;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::scenario::PriceFile;
use crate::trace::workflow::time_around_steps;
use crate::trace::{AgentActivity, AgentLifetime, SharedStart, TokenUsage, Trace, TraceStep, time_split};

/// An activity, with the names and the colour under which it is shown.
#[derive(Clone, Copy)]
pub(super) struct ActivityStyle {
    pub(super) activity: AgentActivity,
    /// The key in JSON and in tables.
    pub(super) key: &'static str,
    pub(super) label: &'static str,
    /// The CSS class that gives the activity its colour.
    pub(super) class: &'static str,
}

/// All activities, in display order.
pub(super) const ACTIVITIES: [ActivityStyle; 7] = [
    ActivityStyle { activity: AgentActivity::Model, key: "model_s", label: "model", class: "p0" },
    ActivityStyle { activity: AgentActivity::Tool, key: "tools_s", label: "tools", class: "p1" },
    ActivityStyle { activity: AgentActivity::Compaction, key: "compaction_s", label: "compaction", class: "p14" },
    ActivityStyle { activity: AgentActivity::FailedCall, key: "failed_calls_s", label: "failed calls", class: "p13" },
    ActivityStyle { activity: AgentActivity::Person, key: "person_s", label: "waiting for a person", class: "p5" },
    ActivityStyle { activity: AgentActivity::Agent, key: "agents_s", label: "waiting for agents", class: "p4" },
    ActivityStyle { activity: AgentActivity::Other, key: "unrecorded_s", label: "not recorded", class: "p3" },
];

/// Smaller shares of the time round to 0 %, and are left out.
pub(super) const MIN_SHARE: f64 = 0.005;

/// Time by activity, in the order of [`ACTIVITIES`].
pub(super) type Times = [Time; ACTIVITIES.len()];

/// Returns true for a log of real agents that come and go. Simulated runs and runs in rounds differ: they have a fixed
/// team, and they record why an agent waits.
pub(super) fn is_log(trace: &Trace) -> bool {
    !trace.header.barrier && trace.header.source.format != "simulation"
}

/// Time and cost of one logged run.
#[derive(Clone, Debug)]
pub(super) struct Spending {
    /// Wall-clock time. An instant counts as waiting only if no agent works.
    pub(super) elapsed: Times,
    /// The start of the run, if it can be compared with those of other runs.
    pub(super) start: Option<SharedStart>,
    /// The time of each agent.
    pub(super) agents: Vec<Times>,
    /// Calls whose prompt size is not recorded, so that their cost is too low.
    pub(super) calls_without_input: usize,
    /// The number of embeddings with tokens.
    pub(super) embeddings: usize,
    /// Empty until [`Spending::price`] is called.
    by_agent: BTreeMap<usize, Account>,
    by_model: BTreeMap<String, Account>,
}

/// The calls, tokens and cost of one agent or model.
#[derive(Clone, Debug, Default)]
struct Account {
    calls: usize,
    tokens: TokenUsage,
    cost: PartCost,
}

impl Spending {
    pub(super) fn of(trace: &Trace) -> Spending {
        let lifetimes = time_split(&with_true_activities(trace));
        let (before, after) = time_around_steps(trace);
        let elapsed = split_wall_clock_time(&lifetimes, before + after);
        let start = trace.header.shared_start().map(|start| SharedStart { at: start.at - before, ..start });
        let agents = lifetimes.iter().map(|agent| ACTIVITIES.map(|style| agent.total(style.activity))).collect();
        let calls_without_input =
            trace.steps.iter().filter(|step| step.is_call() && step.usage.input.is_none()).count();
        let embeddings = trace.steps.iter().map(|step| step.embeddings().len()).sum();
        Spending {
            elapsed,
            start,
            agents,
            calls_without_input,
            embeddings,
            by_agent: BTreeMap::new(),
            by_model: BTreeMap::new(),
        }
    }

    /// Adds the calls and their cost by agent and by model.
    pub(super) fn price(&mut self, trace: &Trace, prices: &PriceFile) {
        let mut groups: BTreeMap<(usize, &str), Vec<&TraceStep>> = BTreeMap::new();
        for step in trace.steps.iter().filter(|step| step.is_call() || step.tokens().is_some()) {
            groups.entry((step.agent.index(), trace.model_of(step).unwrap_or("(unknown)"))).or_default().push(step);
        }

        for ((agent, model), steps) in groups {
            let mut account = Account { cost: PartCost::new(trace, &steps, prices), ..Account::default() };
            for step in steps {
                if step.is_call() {
                    account.calls += 1;
                }
                account.tokens += step.tokens().unwrap_or_default();
            }
            self.by_agent.entry(agent).or_default().add(&account);
            self.by_model.entry(model.to_owned()).or_default().add(&account);
        }

        for step in &trace.steps {
            for (model, tokens) in step.embeddings() {
                let account = Account::from_embedding(model, tokens, prices);
                let name = format!("{} (embeddings)", if model.is_empty() { "(unknown)" } else { model });
                self.by_model.entry(name).or_default().add(&account);
                self.by_agent.entry(step.agent.index()).or_default().add(&account);
            }
        }
    }

    /// Returns a row for each agent, with a column for each activity that occurs.
    pub(super) fn agent_table(&self, names: &[String], member: &str) -> Table {
        let used_activities: Vec<usize> =
            (0..ACTIVITIES.len()).filter(|&index| self.agents.iter().any(|times| times[index] > Time::ZERO)).collect();
        let has_cost = self.by_agent.values().any(|account| account.cost.total().is_some());
        let mut columns = vec![Column::text("agent", member), Column::number("lifetime_s", "lifetime")];
        for &index in &used_activities {
            columns.push(Column::number(ACTIVITIES[index].key, ACTIVITIES[index].label));
        }
        if has_cost {
            columns.push(Column::number("cost", "cost"));
        }
        let mut table = Table::new(columns);

        for (agent, (name, times)) in names.iter().zip(&self.agents).enumerate() {
            let mut row = vec![Cell::text(name.clone()), time_cell(times.iter().copied().sum())];
            row.extend(used_activities.iter().map(|&index| time_cell(times[index])));
            if has_cost {
                let cost = self.by_agent.get(&agent).and_then(|account| account.cost.total());
                row.push(Cell::shown(cost, number::money));
            }
            table.push(row);
        }
        table
    }
}

impl Account {
    fn from_embedding(model: &str, tokens: u32, prices: &PriceFile) -> Account {
        let mut account = Account { calls: 1, tokens: TokenUsage::of_embedding(tokens), ..Account::default() };
        if !model.is_empty()
            && let Some(entry) = prices.find(model)
        {
            // The first part of a bill is the fresh input.
            account.cost.bill.parts[0] = account.tokens.cost(entry.prices).unwrap_or(0.0);
        }
        account
    }

    fn add(&mut self, other: &Account) {
        self.calls += other.calls;
        self.tokens += other.tokens;
        self.cost.add(&other.cost);
    }
}

/// Divides the wall-clock time of a run among the activities. `outside` is its time before and after all steps.
fn split_wall_clock_time(agents: &[AgentLifetime], outside: Time) -> Times {
    let working = working_time(agents);
    let working_or_awaiting_person = overlay(agents, |activity| activity != AgentActivity::Agent);

    // While no agent works, either an agent waits for a person or nothing in the log explains the time.
    let idle_time = working.total(AgentActivity::Other);
    let unexplained_time = working_or_awaiting_person.total(AgentActivity::Other);
    ACTIVITIES.map(|style| match style.activity {
        AgentActivity::Person => idle_time - unexplained_time,
        AgentActivity::Other => unexplained_time + outside,
        activity => working.total(activity),
    })
}

/// Lays the lifetimes of all agents over each other. Time in which none of them works is [`AgentActivity::Other`].
pub(super) fn working_time(agents: &[AgentLifetime]) -> AgentLifetime {
    overlay(agents, |activity| !matches!(activity, AgentActivity::Person | AgentActivity::Agent))
}

/// Lays the lifetimes over each other, counting activities that `keep` rejects as [`AgentActivity::Other`].
fn overlay(agents: &[AgentLifetime], keep: fn(AgentActivity) -> bool) -> AgentLifetime {
    let spans = agents.iter().flat_map(|agent| &agent.spans);
    let spans =
        spans.map(|&(start, end, activity)| (start, end, if keep(activity) { activity } else { AgentActivity::Other }));
    // An empty span at time zero makes the result start at the beginning of the run.
    let origin = (Time::ZERO, Time::ZERO, AgentActivity::Other);
    AgentLifetime::from_intervals(&spans.chain([origin]).collect::<Vec<_>>())
}

/// Sums the wall-clock time of runs.
pub(super) fn elapsed(runs: &[&Spending]) -> Times {
    std::array::from_fn(|index| runs.iter().map(|run| run.elapsed[index]).sum())
}

/// Adds time in which nothing is recorded.
pub(super) fn with_pause(mut times: Times, pause: Time) -> Times {
    if let Some(index) = ACTIVITIES.iter().position(|style| style.activity == AgentActivity::Other) {
        times[index] += pause;
    }
    times
}

/// Describes wall-clock time, the largest part first: "70 % in model calls and 30 % in tools.".
pub(super) fn describe_times(times: &Times) -> Option<String> {
    let total: Time = times.iter().copied().sum();
    if total == Time::ZERO {
        return None;
    }

    let labels = ACTIVITIES.map(|style| after_share(style.activity));
    let mut parts: Vec<(Time, &str)> = times.iter().copied().zip(labels).collect();
    parts.sort_by_key(|(time, _)| Reverse(*time));

    let mut shares = Vec::new();
    for (time, label) in parts {
        let share = time.as_secs() / total.as_secs();
        if share >= MIN_SHARE {
            shares.push(format!("{} {label}", number::percent(share)));
        }
    }
    Some(format!("{}.", listed(&shares)))
}

fn after_share(activity: AgentActivity) -> &'static str {
    match activity {
        AgentActivity::Model => "in model calls",
        AgentActivity::Tool => "in tools",
        AgentActivity::Compaction => "in compaction",
        AgentActivity::FailedCall => "in failed calls",
        AgentActivity::Person => "waiting for a person",
        AgentActivity::Agent => "waiting for agents",
        _ => "between steps (not recorded)",
    }
}

/// Returns calls, tokens and cost by model.
pub(super) fn model_table(runs: &[&Spending]) -> Table {
    let mut models: BTreeMap<&str, Account> = BTreeMap::new();
    for (model, account) in runs.iter().flat_map(|run| &run.by_model) {
        models.entry(model).or_default().add(account);
    }

    let mut columns = vec![Column::text("model", "model")];
    columns.extend(
        ["calls", "fresh input", "cache write", "cache read", "output", "cost"]
            .map(|title| Column::number(title, title)),
    );
    let mut table = Table::new(columns);

    for (model, Account { calls, tokens, cost }) in models {
        let input = [tokens.fresh_input, tokens.cache_write + tokens.cache_write_1h, tokens.cache_read];
        let mut row = vec![Cell::text(model), Cell::count(calls as u64)];
        // A model without any input tokens has no recorded input, so its three input cells stay empty.
        let has_input = tokens.input() > 0;
        row.extend(input.map(|count| Cell::shown(has_input.then_some(count as f64), number::tokens)));
        row.push(Cell::shown((tokens.output > 0).then_some(tokens.output as f64), number::tokens));
        row.push(Cell::shown(cost.total(), number::money));
        table.push(row);
    }
    table
}

pub(super) fn time_cell(time: Time) -> Cell {
    Cell::number(time.as_secs(), time.to_string())
}
