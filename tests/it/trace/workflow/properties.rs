//! What holds for any correct graph, on random recordings.

use proptest::prelude::*;
use serde_json::json;

use super::Spans;

/// Tenths of a second.
fn tenths() -> impl Strategy<Value = u64> {
    (2..40_u64).prop_map(|tenths| 100 * tenths)
}

/// Appends a turn of an agent in one of the ways in which frameworks record a call and its tool. Returns its end.
fn turn(spans: &mut Spans, (agent, name): (usize, &str), start: u64, (form, call, tool): (u8, u64, u64)) -> u64 {
    let middle = start + call;
    let end = start + call + tool;
    // The call stays open in the first two forms.
    spans.call(agent, name, (start, if form < 2 { end } else { middle }), 1000 + start / 2);
    let parent = if form == 0 { spans.0.len() } else { agent };
    let tool = spans.tool_in(parent, "work", (middle, end));
    if form > 2 {
        let helper = spans.agent([tool, agent, 1][usize::from(form) - 3], "helper", (middle, end));
        spans.call(helper, "helper", (middle, end), 50);
    }
    end
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(if crate::support::worlds::is_slow() { 500 } else { 8 }))]

    #[test]
    fn simulated_time_of_a_sequential_workflow_is_the_recorded_time_after_scaling(
        turns in prop::collection::vec(((0..6_u8, tenths(), tenths()), 0..90_u64), 1..6),
    ) {
        let steps: u64 = turns.iter().map(|((_, call, tool), _)| call + tool).sum();
        let recorded = steps + turns.iter().map(|(_, gap)| gap).sum::<u64>();
        let mut spans = Spans::new(recorded);
        let lead = spans.agent(1, "lead", (0, recorded));
        turns.iter().fold(0, |now, &(form, gap)| turn(&mut spans, (lead, "lead"), now + gap, form));
        prop_assert_eq!(spans.times("-n 1,2,64"), [recorded as f64 / 1e3; 3]);
        let mut halved = "-n 1 --set roles.lead.time_factor=0.5".to_owned();
        for (key, is_helper) in [("tools.work", false), ("roles.helper", true)] {
            if turns.iter().any(|((form, ..), _)| (*form > 2) == is_helper) {
                halved = format!("{halved} --set {key}.time_factor=0.5");
            }
        }
        prop_assert_eq!(spans.times(&halved), [(recorded - steps / 2) as f64 / 1e3]);
    }

    /// Each stage has branches of a call, a tool and some code, which take turns on a number of slots.
    #[test]
    fn workflow_on_one_slot_takes_no_longer_than_its_total_work(
        stages in prop::collection::vec((2..4_usize, prop::collection::vec((tenths(), tenths(), tenths()), 1..6)), 1..4),
    ) {
        let mut spans = Spans::new(0);
        let mut now = 0;
        let mut work = 0;
        for (stage, (slots, branches)) in stages.iter().enumerate() {
            let name = ["plan", "search", "write"][stage];
            let mut free = vec![now; *slots];
            for &(call, tool, code) in branches {
                let slot = free.iter_mut().min().unwrap();
                let branch = spans.agent(1, name, (*slot, *slot + call + tool + code));
                *slot = turn(&mut spans, (branch, name), *slot, (2, call, tool)) + code;
                (work, now) = (work + call + tool + code, now.max(*slot));
            }
        }
        spans.add(1, (now, now + 1000), &json!({ "gen_ai.operation.name": "chat", "gen_ai.agent.name": "last" }));
        let times = spans.times("-n 1,3,64");
        let [work, recorded] = [work, now].map(|ms| (ms + 1000) as f64 / 1e3);
        prop_assert!(recorded <= times[0] && times[0] <= work, "{times:?}, recorded {recorded}, work {work}");
        prop_assert!(times[2] <= recorded && times[2] <= times[1], "{times:?}, recorded {recorded}");
    }
}
