//! Hints on misplaced and guessed keys name the key that the user means.

use crate::support::binary::{brooks, done, fails};

#[test]
fn unknown_key_hints_suggest_the_intended_key() {
    for (guess, expected) in [
        ("team: { members: [{}, { error_rate: 0.4 }] }", "\"team.members[1].profile.error_rate\""),
        ("team: { members: [{ eror_rate: 0.4 }] }", "\"team.members[0].profile.error_rate\""),
        ("team: { members: [{ prices: { input: 1 } }] }", "\"team.members[0].profile.prices\""),
        ("team: { members: [{ duration: 5s }] }", "\"team.members[0].profile.latency\""),
        ("team: { members: [{ agents: 2 }] }", "\"count\""),
        ("team: { profile: { per_message: 9 } }", "\"team.profile.tokens.per_message\""),
        ("escalation: { after: 1, error_rate: 0 }", "\"escalation.profile.error_rate\""),
        ("team: { members: [{ model: gpt-4.1 }] }", "\"team.members[0].profile.prices.model\""),
        ("review: true", "verification"),
        ("team: { members: [{ role: reviewer }] }", "verification"),
        ("arrivals: 20s", "workload.stream"),
        ("limits: { deadline: 1m }", "--deadline"),
        ("architecture: map_reduce", "workload.fork_join"),
    ] {
        let text = format!("workload: {{ tasks: 4 }}\n{guess}");
        let ran = brooks("run -").stdin(text.as_bytes()).run().fails(2, expected);
        if let Some((_, example)) = ran.stderr.split_once("Example: brooks ") {
            assert!(done(example.lines().next().unwrap()).contains("workload"));
        }
    }
    fails("explain map-reduce", 2, "workload.fork_join");
}

#[test]
fn explain_command_lists_the_keys_of_list_elements() {
    for (list, key) in [
        ("team.members", "profile:"),
        ("rate_limits", "burst:"),
        ("workload.workflow", "per:"),
        ("resources", "capacity:"),
    ] {
        assert!(done(&format!("explain {list}")).contains(key), "{list}");
    }
    assert_eq!(done("explain team.members[1].profile.error_rate"), done("explain team.profile.error_rate"));
}

#[test]
fn role_that_is_a_tool_is_refused_with_the_key_that_works() {
    let scenario = b"name: job\nworkload: { workflow: [{ role: work, time: 2s }] }\n";
    let run = |key: &str| crate::support::binary::brooks(&format!("run - --set {key}=0.5")).stdin(scenario).run();

    run("roles.work.time_factor").fails(2, "as in tools.work.time_factor");
    run("tools.work.time_factor").done();
}
