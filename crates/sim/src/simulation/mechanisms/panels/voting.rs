//! The answers in a vote. Answer 0 is the right one, and the wrong options are numbered from 1.

use crate::engine::rng::{open_unit, unit};
use crate::engine::{Purpose, Stream, key_of};
use crate::scaling::voting;
use crate::simulation::api::{AttemptId, Context, ReplyContent};
use crate::simulation::mechanisms::panels::seats::{CastVote, Panel};
use crate::simulation::mechanisms::panels::tally::{RIGHT_ANSWER, Tally, tally};
use crate::team::{AgentId, CorrelatedBy};
use crate::workload::TaskId;

/// Indices into the draws of an answer.
const IS_RIGHT_DRAW: u64 = 0;
const WRONG_OPTION_DRAW: u64 = 1;
const IS_COMMON_DRAW: u64 = 2;
/// Indices into the draws of a vote. The random pick breaks a tie, or is the choice of a judge that has to guess.
const RANDOM_PICK_DRAW: u64 = 0;
const JUDGE_IS_RIGHT_DRAW: u64 = 1;

/// Adds the answer of an attempt to a panel and counts the votes, using `votes` as a buffer.
pub(super) fn cast(cx: &Context<'_>, panel: &mut Panel, id: AttemptId, votes: &mut Vec<u32>) -> Tally {
    let rules = &cx.model.rules().agreement;
    let profile = cx.model.profile_index(cx.world.attempts[id].agent);
    let option = draw_answer(cx, panel, id);
    panel.answers.push(CastVote { profile, option });

    votes.clear();
    votes.resize(count_wrong_options(cx, panel.request.task) as usize + 1, 0);
    for answer in &panel.answers {
        votes[answer.option] += 1;
    }
    tally(rules.vote, votes, rules.of, vote_draws(cx, panel.request.task).nth(RANDOM_PICK_DRAW))
}

/// Lets a judge pick the right answer if it was given and the judge recognises it, and a random answer otherwise.
pub(super) fn judge(cx: &Context<'_>, panel: &Panel, judge: AgentId) -> Tally {
    let answers = &panel.answers;
    let draws = vote_draws(cx, panel.request.task);
    let task = panel.request.task;
    let has_right_answer = answers.iter().any(|answer| answer.option == RIGHT_ANSWER);
    if has_right_answer && is_right(cx, task, judge, accuracy(cx, task, judge), draws.nth(JUDGE_IS_RIGHT_DRAW)) {
        return Tally::Decided(RIGHT_ANSWER);
    }

    let random_index = (draws.nth(RANDOM_PICK_DRAW) % answers.len() as u64) as usize;
    Tally::Decided(answers[random_index].option)
}

fn vote_draws(cx: &Context<'_>, task: TaskId) -> Stream {
    cx.task_draws(Purpose::Fault, task, const { key_of("vote") }, cx.world.tasks[task].attempts)
}

/// Draws the answer of one member of a panel.
fn draw_answer(cx: &Context<'_>, panel: &Panel, id: AttemptId) -> usize {
    // In an explored run, the explorer chooses whether the answer is wrong.
    if let Some(dictated) = cx.world.dictated {
        return if dictated == ReplyContent::Wrong { RIGHT_ANSWER + 1 } else { RIGHT_ANSWER };
    }
    let rules = &cx.model.rules().agreement;
    let attempt = &cx.world.attempts[id];
    let task = panel.request.task;
    let p_right = accuracy(cx, task, attempt.agent);
    let profile = cx.model.profile_index(attempt.agent);

    // Answers are correlated either by using the draws that all agents of a profile have in common, or by shifting the
    // probability towards the earlier answers of that profile.
    let individual = cx.task_draws(Purpose::Fault, task, const { key_of("answer") }, attempt.ordinal);
    let salt = const { key_of("common answer") } ^ (profile as u64).rotate_left(32);
    let common = cx.task_draws(Purpose::Fault, task, salt, cx.world.tasks[task].attempts);
    let (draws, p_right) = match rules.correlation.map(|correlation| (correlation.by, correlation.rho)) {
        // With probability `rho`, all agents of the profile give the common answer.
        Some((CorrelatedBy::CommonCause, rho)) if unit(common.nth(IS_COMMON_DRAW)) < rho => (common, p_right),
        // Each agent copies the common answer by itself, so two agents both do with probability `rho`.
        Some((CorrelatedBy::Copying, rho)) if unit(individual.nth(IS_COMMON_DRAW)) < rho.sqrt() => (common, p_right),
        // Each earlier answer of the profile makes the same result more likely, as in a Polya urn.
        Some((CorrelatedBy::Beta, rho)) if rho > 0.0 => {
            let same_profile = panel.answers.iter().filter(|answer| answer.profile == profile);
            let right = same_profile.clone().filter(|answer| answer.option == RIGHT_ANSWER).count();
            (individual, voting::urn(p_right, rho, right as f64, same_profile.count() as f64))
        }
        _ => (individual, p_right),
    };

    if is_right(cx, task, attempt.agent, p_right, draws.nth(IS_RIGHT_DRAW)) {
        return RIGHT_ANSWER;
    }
    1 + (draws.nth(WRONG_OPTION_DRAW) % u64::from(count_wrong_options(cx, task))) as usize
}

/// Returns true with probability `p_right`, or with the task's own probability under `error_correlation`.
fn is_right(cx: &Context<'_>, task: TaskId, agent: AgentId, p_right: f64, bits: u64) -> bool {
    match cx.model.profile(agent).attempt_faults.by_task {
        // A low draw means an error here, so `bits` is inverted. Then low bits give a right answer in both cases.
        Some(rates) => !rates.is_error(open_unit(cx.difficulty(task)), open_unit(!bits)),
        None => unit(bits) < p_right,
    }
}

/// Returns how many wrong answers a task has. A task may randomly have one more than the rules say.
fn count_wrong_options(cx: &Context<'_>, task: TaskId) -> u32 {
    let rules = cx.model.rules();
    let chance = rules.hard_tasks.extra_option;
    let has_extra =
        chance > 0.0 && unit(cx.task_draws(Purpose::Fault, task, const { key_of("options") }, 0).nth(0)) < chance;
    rules.agreement.options + u32::from(has_extra)
}

/// Returns the probability that an agent answers a task correctly.
fn accuracy(cx: &Context<'_>, task: TaskId, agent: AgentId) -> f64 {
    match cx.model.rules().agreement.difficulty {
        Some(mix) if unit(cx.difficulty(task)) < mix.easy => mix.p_easy,
        Some(mix) => mix.p_hard,
        None => 1.0 - cx.model.source(agent).fallibility.error_rate,
    }
}
