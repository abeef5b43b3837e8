//! Published figures of reading: copies of shared artifacts, messages between all pairs, levels of exchange.

use brooks::internal::engine::rng::unit;
use brooks::internal::engine::{Dist, Keys, Purpose, Stream, Time};
use brooks::internal::experiment::Sweep;
use brooks::internal::record::Metrics;
use brooks::internal::scaling::{Point, Welford, fit::fit, law};
use brooks::internal::simulation::Scenario;
use brooks::internal::team::Profile;
use brooks::internal::workload::TaskSpec;

use crate::scenario::published::Preset;
use crate::support::worlds::{self, ASYNC, Variant, is_slow};

/// Reads or changes an artifact: a task of one agent that starts at a second.
fn access(draws: Stream, writes: f64, (agent, at): (u64, f64), artifact: &str) -> TaskSpec {
    let used = vec![artifact.to_owned()];
    let none = Vec::new();
    let (writes, reads) = if unit(draws.nth(0)) < writes { (used, none) } else { (none, used) };
    let skill = Some(format!("agent-{agent}"));
    TaskSpec { reads, writes, skill, release: Time::from_secs(at), ..TaskSpec::new(format!("{at}-{agent}"), 100.0) }
}

/// Four agents with copies of artifacts; each does the tasks with its own name.
fn reader(specs: &[TaskSpec], tokens: u32, seconds: f64) -> Scenario {
    let mut profile = Profile::with_latency("reader", Dist::Constant(seconds));
    profile.tokens.per_artifact = tokens;
    // Lost updates are another subject.
    profile.fallibility.detection = 0.0;
    let mut world = worlds::scenario(specs, 4, &profile, &Variant::called("preassigned"), ASYNC);
    for (place, agent) in world.team.iter_mut().enumerate() {
        agent.skills = vec![format!("agent-{place}")];
    }
    world
}

const ARTIFACT: u32 = 4_096;
/// Tokens if four agents read three artifacts in each of 40 ticks.
const WITHOUT_COPIES: f64 = 4.0 * 40.0 * 3.0 * ARTIFACT as f64;

fn saved(run: &Metrics) -> f64 {
    100.0 * (1.0 - run.input_tokens as f64 / WITHOUT_COPIES)
}

/// Percentage of the tokens that copies save in a drawn workload.
fn saved_in(seed: u64, writes: f64) -> f64 {
    let keys = Keys::new(seed, 0);
    let mut specs = Vec::new();
    for tick in 0..40 {
        for agent in 0..4 {
            let draws = keys.stream_nth(Purpose::Workload, agent, tick);
            if unit(draws.nth(1)) < 0.75 {
                let artifact = ["plan", "schema", "notes"][(3.0 * unit(draws.nth(2))) as usize];
                specs.push(access(draws, writes, (agent, 60.0 * tick as f64), artifact));
            }
        }
    }
    saved(&worlds::metrics(&reader(&specs, ARTIFACT, 30.0), 0))
}

/// arXiv 2603.15183. All parameters are given.
#[test]
fn caching_shared_files_saves_the_published_share_of_tokens() {
    let shares = [0.05, 0.10, 0.25, 0.50, 0.90];
    let found = shares.map(|writes| (0..200).map(|seed| saved_in(seed, writes)).sum::<f64>() / 200.0);
    for (found, published) in found.into_iter().zip([95.0, 92.3, 88.3, 84.2, 81.0]) {
        assert!((found - published).abs() < 1.0, "{found} % saved, published {published} %");
    }
    let preset = Preset::read("token-coherence");
    let own = saved(&worlds::metrics(&preset.scenario(), 0));
    let found = found.map(|found| format!("{found:.1}")).join(" / ");
    preset.assert_reached(&format!("{found} %; this file: {own:.1} %."));
}

/// One access after another, by any agent: a copy is out of date if another agent wrote since the last access.
#[test]
fn share_of_stale_copies_matches_the_formula() {
    let runs = if is_slow() { 400 } else { 12 };
    let accesses = 300_u32;
    for writes in [0.05, 0.10, 0.25, 0.50, 0.90] {
        let mut shares = Welford::default();
        for seed in 0..runs {
            let keys = Keys::new(seed, 0);
            let specs = (0..accesses).map(|number| {
                let draws = keys.stream(Purpose::Workload, u64::from(number));
                access(draws, writes, ((4.0 * unit(draws.nth(1))) as u64, 10.0 * f64::from(number)), "plan")
            });
            let run = worlds::metrics(&reader(&specs.collect::<Vec<_>>(), 1, 5.0), 0);
            shares.push(run.reading_tokens as f64 / f64::from(accesses));
        }
        // The last access of an agent was some accesses ago, with none by itself and no write by others in between.
        let between = 0.75 * (1.0 - writes);
        let current = |before: u32| 0.25 * (1.0 - f64::powf(between, f64::from(before))) / (1.0 - between);
        let expected = 1.0 - (0..accesses).map(current).sum::<f64>() / f64::from(accesses);
        let stationary = 3.0 * writes / (1.0 + 3.0 * writes);
        assert!((1.0 - current(accesses) - stationary).abs() < 1e-9, "V = {writes}");
        let mean = shares.mean();
        let error = shares.sd() / (shares.n() as f64).sqrt();
        assert!((mean - expected).abs() < 3.0 * error, "V = {writes}: {mean} +- {error}, expected {expected}");
        assert!(!is_slow() || 3.0 * error < 0.05 * expected, "V = {writes}: an error of 5 % would not be noticed");
    }
}

/// T(n) = T(1) / n + R c (n - 1): the coherence term of the universal scalability law, and nothing else.
#[test]
fn all_pairs_messaging_produces_usl_coherency_cost() {
    let preset = Preset::read("messages");
    let result = Sweep::new(&preset.file(), 1).run(&|_| {}).unwrap_or_else(|problems| panic!("{problems}"));
    let kappas = ["debate", "self_claim"].map(|architecture| {
        let rows = result.rows.iter().filter(|row| row.architecture.starts_with(architecture));
        let mean = |name: &str| -> Vec<(f64, f64)> {
            rows.clone().map(|row| (f64::from(row.agents), row.metric(name).expect("a run").mean)).collect()
        };
        if architecture == "debate" {
            for (n, deliveries) in mean("deliveries") {
                assert!((deliveries - 2.0 * n * (n - 1.0)).abs() < 1e-9, "{deliveries} with {n} agents");
            }
        }
        let points: Vec<Point> = mean("makespan_s").into_iter().map(|(n, time)| Point::new(n, 1.0 / time)).collect();
        let fit = fit(law("usl").expect("the law"), &points).expect("a fit");
        let of = |name: &str| fit.estimate(name).expect("a parameter").value;
        assert!(of("sigma").abs() < 1e-4, "{architecture}: sigma {}", of("sigma"));
        of("kappa")
    });
    let [talking, silent] = kappas;
    assert!((talking / 0.003_125 - 1.0).abs() < 0.01 && silent.abs() < 1e-6, "{kappas:?}");
    preset.assert_reached(&format!("kappa = {talking:.6} with the debate, {:.6} without.", silent.abs()));
}

/// Tokens that a team reads for each token that it writes. A result needs the parts of all agents. Before that, at level 2
/// each agent needs those of its neighbours, at level 3 those of all.
fn coordination(agents: usize, level: u32) -> f64 {
    let skilled = |spec: TaskSpec, agent: usize| TaskSpec { skill: Some(format!("agent-{agent}")), ..spec };
    let part = |agent: usize| format!("part-{}", agent % agents);
    let mut specs: Vec<TaskSpec> = (0..agents).map(|n| skilled(TaskSpec::new(part(n), 100.0), n)).collect();
    let mut last: Vec<String> = (0..agents).map(part).collect();
    if level > 1 {
        for agent in 0..agents {
            let needs: Vec<String> = if level == 2 {
                vec![part(agent + agents - 1), part(agent + 1)]
            } else {
                (0..agents).map(part).collect()
            };
            let spec = TaskSpec::new(format!("exchange-{agent}"), 100.0).after(needs);
            specs.push(skilled(spec, agent));
        }
        last = (0..agents).map(|agent| format!("exchange-{agent}")).collect();
    }
    specs.push(skilled(TaskSpec::new("result", 100.0).after(last), 0));
    let mut profile = Profile::with_latency("steady", Dist::Constant(10.0));
    profile.tokens.reads_dependencies = true;
    let mut world = worlds::scenario(&specs, agents, &profile, &Variant::called("preassigned"), ASYNC);
    for (place, agent) in world.team.iter_mut().enumerate() {
        agent.skills = vec![format!("agent-{place}")];
    }
    let run = worlds::metrics(&world, 0);
    run.reading_tokens as f64 / run.output_tokens as f64
}

/// Silo-Bench, arXiv 2603.01045: an ordering, for the ends of the range and not for every step.
#[test]
fn coordination_cost_rises_with_silo_bench_level_and_team_size() {
    let costs = [1, 2, 3].map(|level| [2, 10, 100].map(|agents| coordination(agents, level)));
    for by_size in &costs {
        assert!(by_size[0] < by_size[2], "{costs:?}");
    }
    for size in [1, 2] {
        assert!(costs[0][size] < costs[1][size] && costs[1][size] < costs[2][size], "{costs:?}");
    }
}
