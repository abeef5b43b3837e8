//! Presets of published figures, in scenarios/published. Each names its source, kind and tolerance, and the value that it
//! reaches; README.md there is made of these headings.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use brooks::internal::scenario::ScenarioFile;
use brooks::internal::scenario::library::{PUBLISHED, no_files};
use brooks::internal::simulation::Scenario;

use crate::support::golden;

/// Headings of a preset, in their order.
const HEADINGS: [&str; 8] = ["Source", "Given", "Assumed", "Kind", "Tolerance", "Published", "Reached", "Test"];

/// Figures that a test reaches without a scenario of its own: figure, source, kind, test.
const WITHOUT_A_PRESET: [[&str; 4]; 24] = [
    [
        "order of the calls: independent < decentralized < centralized < hybrid, for equal rounds",
        "arXiv 2512.08296",
        "exact",
        "call_count_rises_with_richer_communication in tests/it/scenario/published_teams.rs",
    ],
    [
        "turns of a team grow as 2.72 (n + .5)^1.724; closed form with 5.5 turns of each agent and 1.17 answers to each peer, and no protocol of the simulator",
        "arXiv 2512.08296",
        "calibrated, 2 free parameters for 2 figures: no evidence",
        "replying_to_each_peer_makes_calls_grow_superlinearly in tests/it/scenario/published_teams.rs",
    ],
    [
        "stationary share of reads without a current copy: (n - 1) V / (1 + (n - 1) V)",
        "arXiv 2603.15183",
        "exact",
        "share_of_stale_copies_matches_the_formula in tests/it/scenario/published_reading.rs",
    ],
    [
        "coordination cost rises with the level of a task and from 2 to 100 agents",
        "Silo-Bench, arXiv 2603.01045",
        "ordering",
        "coordination_cost_rises_with_silo_bench_level_and_team_size in tests/it/scenario/published_reading.rs",
    ],
    [
        "the token multiplier of a serial team is several times its speedup: 2 times if tasks are assigned, 3 times if they are claimed",
        "arXiv 2603.12229",
        "ordering",
        "teams_on_serial_work_multiply_tokens_far_more_than_speed in tests/it/scenario/published_teams.rs",
    ],
    [
        "teams without assignments: more conflicts, violations, failed tests and messages; fewer stragglers",
        "arXiv 2603.12229",
        "ordering",
        "slow_the_paper_scenario_reproduces_the_published_orderings in tests/it/scenario/built_in.rs",
    ],
    [
        "teams without assignments: more idle rounds, with learned profiles",
        "arXiv 2603.12229",
        "ordering",
        "self_claiming_teams_have_more_idle_rounds_in_the_paper_scenario in tests/it/scenario/built_in.rs",
    ],
    [
        "teams without assignments recover faster from an agent that is offline",
        "arXiv 2603.12229",
        "ordering",
        "crashes_delay_self_claiming_teams_less_than_preassigned_teams in tests/it/scenario/built_in.rs",
    ],
    [
        "waits in M/M/c",
        "A. K. Erlang, 1917",
        "exact",
        "slow_a_self_claiming_team_matches_the_mmc_queue_formula in tests/it/simulation/oracles.rs",
    ],
    [
        "the shorter of two random queues",
        "M. Mitzenmacher, 2001",
        "exact",
        "two_choice_dispatch_matches_the_supermarket_model in tests/it/architecture/load_balancing.rs",
    ],
    [
        "bounds of list schedules",
        "R. L. Graham, 1969",
        "exact",
        "list_schedules_stay_within_graham_bound in tests/it/architecture/scheduling.rs",
    ],
    [
        "anomalies of list schedules",
        "R. L. Graham, 1969",
        "exact",
        "list_scheduling_reproduces_graham_anomalies in tests/it/architecture/scheduling.rs",
    ],
    [
        "guided chunks",
        "C. D. Polychronopoulos, D. J. Kuck, 1987",
        "exact",
        "guided_batching_claims_ever_smaller_batches in tests/it/architecture/scheduling.rs",
    ],
    [
        "failover takes detection, election and handover",
        "sum of the three times",
        "exact",
        "failover_replaces_suspected_lead in tests/it/simulation/failures.rs",
    ],
    [
        "the gain of a quorum over waiting for all rises with the spread of the times and with the number of calls",
        "order statistics",
        "ordering",
        "quorum_speedup_grows_with_latency_spread_and_team_size in tests/it/scenario/published_teams.rs",
    ],
    [
        "time until q of n answers are there",
        "order statistics",
        "exact",
        "quorum_wait_time_matches_order_statistic in tests/it/simulation/agreement.rs",
    ],
    [
        "checks at every hop beat one at the end only if recall falls with the age of an error",
        "docs/model/quality.md",
        "ordering",
        "verifying_each_task_beats_final_verification_only_if_recall_decays in tests/it/simulation/quality.rs",
    ],
    [
        "a pipeline of ten steps that are right in 95 of 100 cases: .95^10",
        "product",
        "exact",
        "pipeline_success_is_product_of_step_success_rates in tests/it/simulation/quality.rs",
    ],
    [
        "a ring of agents with two locks each is in a deadlock, unless the locks have an order",
        "E. W. Dijkstra, 1965",
        "exact",
        "agents_locking_in_a_cycle_deadlock_without_a_global_order_or_timeout in tests/it/simulation/consistency.rs",
    ],
    [
        "conflicts with Poisson writers: 1 - exp(-rate x window)",
        "Poisson process",
        "exact",
        "conflict_probability_follows_concurrent_write_rate in tests/it/simulation/consistency.rs",
    ],
    [
        "throughput of a team with one lock",
        "mean value analysis",
        "exact",
        "throughput_under_one_lock_matches_mean_value_analysis in tests/it/scenario/published_consistency.rs",
    ],
    [
        "deliveries of a round: as many as the topology has links, each in both directions",
        "star, mesh, tree, ring",
        "exact",
        "number_of_messages_delivered_per_round_depends_on_the_topology in tests/it/simulation/network/mod.rs",
    ],
    [
        "gossip takes at least as many exchanges as the diameter of the graph",
        "graph theory",
        "exact",
        "gossip_needs_at_least_as_many_exchanges_as_the_network_diameter in tests/it/simulation/network/mod.rs",
    ],
    [
        "the same with learned profiles: time, concurrent writes, rewrites, messages and calls; fewer stragglers",
        "arXiv 2603.12229",
        "ordering",
        "learned_profiles_reproduce_paper_orderings in tests/it/scenario/published_teams.rs",
    ],
];

/// Figures that are not reproduced, with the reason.
const NOT_REPRODUCED: [[&str; 3]; 4] = [
    [
        "unchecked wrong claims: independent > decentralized > hybrid > centralized",
        "arXiv 2512.08296",
        "the order follows from how many errors each team finds, and the source does not give that for hybrid teams. With their 12.4 % of coordination failures it needs a recall above .9",
    ],
    [
        "shares of the 14 failure modes of MAST",
        "arXiv 2503.13657",
        "the shares can only be drawn as they are given; no mechanism here leads to them",
    ],
    ["36 sessions with 570 min in all", "gascity, issue 3924", "the length of each session is not given"],
    [
        "turns 2.72 (n + .5)^1.724 in a simulated run",
        "arXiv 2512.08296",
        "an agent reads all its messages in one call, and so never answers each peer in a call of its own",
    ],
];

const INTRODUCTION: &str = "\
# Published figures

Each preset reproduces a figure of a publication: `brooks run published/NAME`, `brooks sweep published/NAME`.

- **Exact**: theory or counts. No parameter is free.
- **Calibrated**: free parameters were chosen so that the figure comes out. This is no evidence for the mechanism.
- **Ordering**: only the order of the values is reproduced.
- **Illustration**: the published figure is an input of the preset. It shows what the figure means, and predicts nothing.

Each file's header gives the published and the reached figure, its source, assumptions, tolerance and test. tests/it/scenario/published.rs generates this page, and lists
the further figures that a test reaches without a preset.
";

/// A preset and its headings.
pub(crate) struct Preset {
    path: PathBuf,
    text: String,
}

impl Preset {
    pub(crate) fn read(name: &str) -> Preset {
        let path = folder().join(format!("{name}.yaml"));
        let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{name}: {error}"));
        Preset { path, text: text.replace("\r\n", "\n") }
    }

    pub(crate) fn file(&self) -> ScenarioFile {
        let name = self.path.display().to_string();
        let file = ScenarioFile::parse(&name, self.text.as_bytes(), &no_files());
        file.unwrap_or_else(|problems| panic!("{problems}"))
    }

    pub(crate) fn scenario(&self) -> Scenario {
        self.file().scenario().unwrap_or_else(|problems| panic!("{problems}"))
    }

    fn heading(&self, name: &str) -> &str {
        let start = format!("# {name}:");
        let line = self.text.lines().find_map(|line| line.strip_prefix(&start));
        line.unwrap_or_else(|| panic!("{} has no heading {name}", self.path.display())).trim()
    }

    /// Asserts that the file names this value as the one that it reaches.
    #[track_caller]
    pub(crate) fn assert_reached(&self, value: &str) {
        if crate::support::golden::is_blessing() {
            let old = format!("# Reached:   {}\n", self.heading("Reached"));
            let text = self.text.replace(&old, &format!("# Reached:   {value}\n"));
            std::fs::write(&self.path, text).expect("the preset can be written");
        } else {
            assert_eq!(self.heading("Reached"), value, "{}; BROOKS_BLESS=1 rewrites it", self.path.display());
        }
    }
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios/published")
}

/// Names of all presets in the folder.
fn names() -> Vec<String> {
    let entries = std::fs::read_dir(folder()).expect("the folder");
    let files = entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned());
    let mut names: Vec<String> = files.filter_map(|name| Some(name.strip_suffix(".yaml")?.to_owned())).collect();
    names.sort();
    names
}

/// Asserts that a test of this name is in its file: `NAME in PATH`.
fn assert_test(test: &str) {
    let (name, path) = test.trim_end_matches('.').split_once(" in ").unwrap_or_else(|| panic!("{test}"));
    let text = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect("a file of tests");
    assert!(text.contains(&format!("fn {name}(")), "there is no test {test}");
}

#[test]
fn every_preset_is_built_in_and_documented() {
    let mut built_in: Vec<&str> = PUBLISHED.iter().filter_map(|it| it.name.strip_prefix("published/")).collect();
    built_in.sort_unstable();
    assert_eq!(names(), built_in);
    for name in built_in {
        let preset = Preset::read(name);
        let headings = preset.text.lines().filter_map(|line| line.strip_prefix("# ")?.split_once(':'));
        let headings: Vec<&str> = headings.map(|(heading, _)| heading).collect();
        assert_eq!(headings, HEADINGS, "{name}");
        let kind = preset.heading("Kind");
        assert!(
            ["exact", "calibrated", "ordering", "illustration"].iter().any(|known| kind.starts_with(known)),
            "{name}: {kind}"
        );
        let has_counts = kind.contains("free parameter") && kind.contains("figure") && kind.contains("no evidence");
        assert!(!kind.contains("calibrated") || has_counts, "{name} does not give both counts: {kind}");
        assert_test(preset.heading("Test"));
        let file = ScenarioFile::open(&format!("published/{name}"), &no_files());
        assert!(!file.unwrap_or_else(|problems| panic!("{problems}")).question().is_empty(), "{name}");
    }
}

#[test]
fn figures_without_a_preset_name_their_tests() {
    for [_figure, _source, _kind, test] in WITHOUT_A_PRESET {
        assert_test(test);
    }
}

#[test]
fn published_readme_matches_preset_headings() {
    let mut page = INTRODUCTION.to_owned();
    page.push_str("\n| preset | kind |\n|---|---|\n");
    for name in names() {
        let preset = Preset::read(&name);
        let kind: String = preset.heading("Kind").chars().take_while(char::is_ascii_alphabetic).collect();
        writeln!(page, "| [{name}]({name}.yaml) | {kind} |").expect("a text");
    }
    page.push_str("\n## Not reproduced\n\n| figure | source | reason |\n|---|---|---|\n");
    for row in NOT_REPRODUCED {
        writeln!(page, "| {} |", row.join(" | ")).expect("a text");
    }
    golden::check("../../scenarios/published/README.md", &page);
}
