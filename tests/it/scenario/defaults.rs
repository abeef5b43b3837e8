//! Every default is classified, and `explain` says what a key does in each kind of job.

use brooks::internal::scenario::{assumed_defaults, keys};
use brooks::{ScenarioFile, no_files};

use crate::support::binary::done;

const NEUTRAL: &str = include_str!("../../neutral_defaults.txt");

fn neutral_patterns() -> impl Iterator<Item = &'static str> {
    NEUTRAL.lines().filter(|line| !line.starts_with('#')).flat_map(str::split_whitespace)
}

fn covers(pattern: &str, path: &str) -> bool {
    let Some(parent) = pattern.strip_suffix(".**") else { return pattern == path };
    path.strip_prefix(parent).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

#[test]
fn every_default_is_classified_as_an_assumption_or_as_neutral() {
    let mut unclassified = Vec::new();
    for (path, key) in keys::all() {
        let has_default = key.default.is_some_and(|default| !["", "(none)", "(nothing)"].contains(&default));
        let is_assumed = assumed_defaults().any(|(key, _)| key == path);
        if has_default && !is_assumed && !neutral_patterns().any(|pattern| covers(pattern, &path)) {
            unclassified.push(path);
        }
    }
    assert!(
        unclassified.is_empty(),
        "add to scenario/defaults/table.rs or tests/neutral_defaults.txt: {unclassified:?}"
    );
}

#[test]
fn defaults_table_lists_only_existing_keys() {
    let all = keys::all();
    for pattern in neutral_patterns() {
        assert!(all.iter().any(|(path, _)| covers(pattern, path)), "{pattern}");
    }
    for (key, _) in assumed_defaults().filter(|(key, _)| !key.starts_with("architecture.")) {
        assert!(keys::expected_at(&key.replace("[]", "[0]")).is_some(), "{key}");
    }
}

#[test]
fn explain_command_lists_the_kinds_of_job_that_reject_a_key() {
    let jobs = [
        "workload: { tasks: 4 }\nteam: { agents: 2, profile: { latency: 10s } }",
        "workload: { workflow: [{ role: read, per: item, time: 1s, input: 9 }] }\nteam: { agents: 2 }",
        "workload: { tasks: 4 }\nteam: { agents: 2, profile: coding-agent }",
    ];
    let settings = [
        ("workload.size", "500"),
        ("workload.time", "1m"),
        ("workload.calls", "9"),
        ("workload.items", "3"),
        ("workload.requests.count", "3"),
        ("order", "longest_first"),
        ("verification.by", "peer"),
        ("agreement.of", "3"),
        ("teamwork.dispatch", "1s"),
        ("team.profile.batching.tasks", "2"),
        ("team.profile.prices.input", "2"),
        ("team.profile.variation.call", "0.2"),
        ("team.profile.tokens.system", "100"),
        ("team.profile.input_tokens_per_second", "100"),
        ("team.profile.error_rate", "0.1"),
        ("servers", "[{ slots: 1 }]"),
    ];

    for (path, value) in settings {
        let meanings = keys::meanings_by_job(path).expect(path);
        for (job, (kind, meaning)) in jobs.iter().zip(meanings) {
            let file = ScenarioFile::parse("job.yaml", job.as_bytes(), &no_files()).unwrap();
            let is_refused = file.with(&[(path.to_owned(), value.to_owned())]).is_err();
            assert_eq!(meaning == "refused", is_refused, "{path} for {kind}");
        }
    }
}

#[test]
fn explain_command_shows_the_meanings_of_a_key_and_its_assumed_default() {
    let text = done("explain retry.attempts");
    assert!(text.contains("its request fails") && text.contains("a call gets three attempts"), "{text}");
    assert!(done("explain failure.hedge").contains("for a workflow: refused, unless"));
    assert!(done("explain failure.checkpoint").contains("the same for"));
}
