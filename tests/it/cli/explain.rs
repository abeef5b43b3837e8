//! `brooks explain` knows the short keys of `--set`, and the words that people bring.

use crate::support::binary::{brooks, done};

#[test]
fn short_keys_lead_to_the_key_that_set_changes() {
    for (short, full) in [
        ("latency.idle", "team.profile.latency.idle"),
        ("profile.tokens.system", "team.profile.tokens.system"),
        ("amdahl.tasks", "workload.amdahl.tasks"),
        ("runs", "replications"),
        ("team.model", "team.profile.base"),
        ("servers.0.slots", "servers[].slots"),
        ("members[1].profile.latency.mean", "team.profile.latency.mean"),
        ("escalation.profile.error_rate", "team.profile.error_rate"),
        ("tests.capacity", "resources.*.capacity"),
        ("network.delay.cv", "network.delay"),
        ("writer.time", "workload.workflow[].time"),
        ("workload.workflow.writer.time.mean", "workload.workflow[].time"),
    ] {
        let text = done(&format!("explain {short}"));
        assert!(text.lines().any(|line| line == format!("{full} (scenario key)")), "{short}: {text}");
    }
}

#[test]
fn paths_that_set_refuses_are_unknown() {
    for path in ["latency.nothing", "seed.mean", "7", "."] {
        brooks(&["explain", path]).run().fails(2, "is not a known term");
    }
}

#[test]
fn everyday_words_name_the_setting_that_models_them() {
    for (word, setting) in [
        ("429", "rate_limits"),
        ("tpm", "tokens_per_minute"),
        ("semaphore", "slots"),
        ("merge conflicts", "--conflict-probability"),
        ("cascade", "escalation"),
        ("group chat", "workload.speakers"),
    ] {
        assert!(done(&format!("explain {word}")).contains(setting), "{word}");
    }
}
