//! The texts of a profile and of its learned policy.

use crate::experiment::baseline::hashed_text::writer::{HashedText, Record};
use crate::team::{Agent, LearnedPolicy, Profile, ReplyHabits};

/// The first two numbers of encoded habits. File keys are sorted, so they never start like this.
const HABITS_MARKER: [u32; 2] = [u32::MAX, 0];

impl HashedText for Profile {
    fn text(&self) -> String {
        let Profile {
            name,
            latency,
            spread,
            reading,
            variation,
            tool,
            tokens,
            batching,
            fallibility,
            prices,
            learned_policy,
            learned,
            // They follow from the model, whose usual prices are enough to identify it.
            surcharges: _,
            // Written apart from the profile, wherever they have an effect.
            conflict_cost: _,
            cache_min_tokens: _,
        } = self;

        Record::new("Profile")
            .field("name", name)
            .field("latency", latency)
            .field("spread", spread)
            .field("reading", reading)
            .field("variation", variation)
            .field("tool", tool)
            .field("tokens", tokens)
            .field("batching", batching)
            .field("fallibility", fallibility)
            .field("prices", prices)
            .field("learned_policy", learned_policy)
            .field("learned", learned)
            .text()
    }
}

/// Returns the cost of a conflict and the shortest cached prompt of each agent. The last item also applies to all
/// further agents, and the list is empty if no agent has either.
pub(super) fn profile_extras(team: &[Agent]) -> Vec<Record> {
    let mut extras: Vec<_> =
        team.iter().map(|agent| (agent.profile.cache_min_tokens, agent.profile.conflict_cost)).collect();
    while let [.., previous, last] = extras[..]
        && previous == last
    {
        extras.pop();
    }
    if extras == [(0, None)] {
        return Vec::new();
    }

    let records = extras.iter().map(|(cache_min_tokens, conflict_cost)| {
        Record::new("ProfileExtras")
            .field_if_set("cache_min_tokens", cache_min_tokens)
            .field_if_set("conflict_cost", conflict_cost)
    });
    records.collect()
}

impl HashedText for LearnedPolicy {
    fn text(&self) -> String {
        let LearnedPolicy { recorded_calls, trajectories, call_models, models, names, shared, reply_habits } = self;

        // The habits of a call model are written in place of its file keys.
        let mut names = names.clone();
        for (index, keys) in names.iter_mut().enumerate() {
            if let Some(habits) = reply_habits.get(&index) {
                *keys = encode_habits(habits);
            }
        }

        Record::new("LearnedPolicy")
            .field("recorded_calls", recorded_calls)
            .field("trajectories", trajectories)
            .field("call_models", call_models)
            .field("models", models)
            .field("names", &names)
            .field("shared", shared)
            .text()
    }
}

/// Returns the marker, and then three numbers for each habit above zero: its index, its high bits and its low bits.
fn encode_habits(habits: &ReplyHabits) -> Vec<u32> {
    let ReplyHabits {
        tested,
        test_s,
        test_fails,
        fixes,
        fix_share,
        fix_only,
        unfinished,
        orphan,
        confusion,
        recall,
        micro,
        batch_assigned,
        batch_claiming,
        widens,
        ahead,
        helpers,
    } = *habits;
    // A new habit goes last.
    let values = [
        tested,
        test_s,
        test_fails,
        fixes,
        fix_share,
        fix_only,
        unfinished,
        orphan,
        confusion,
        recall,
        micro,
        batch_assigned,
        batch_claiming,
        widens,
        ahead,
        helpers,
    ];

    let mut numbers = HABITS_MARKER.to_vec();
    for (index, value) in (0..).zip(values) {
        if value > 0.0 {
            let bits = value.to_bits();
            numbers.extend([index, (bits >> 32) as u32, bits as u32]);
        }
    }
    numbers
}
