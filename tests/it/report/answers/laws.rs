//! The sentences on the laws, checked against the rows of the sweep.

use std::collections::{BTreeMap, BTreeSet};

use brooks::internal::scaling::{Point, fit, law};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::number;
use crate::support::binary::{brooks, screen, sweep_json};
use crate::support::json::{assert_shows, conclusion, finding};
use crate::support::random_worlds::Draws;

const CONFLICTS: &str = "team.profile.conflict_probability";
const ERRORS: &str = "team.profile.error_rate";

/// Each workload with the number of equal tasks in each of its stages.
const WORKLOADS: [(&str, &[u32]); 5] = [
    ("amdahl: {tasks: 16, parallel_fraction: 0.75, free: after}", &[1, 1, 1, 1, 12]),
    ("amdahl: {tasks: 16, parallel_fraction: 0.75, free: beside}", &[16]),
    ("amdahl: {tasks: 12, parallel_fraction: 1}", &[12]),
    ("fork_join: {stages: 1, width: 12}", &[1, 12, 1]),
    ("fork_join: {stages: 2, width: 3}", &[1, 3, 1, 3, 1]),
];

/// Returns the speedup that agrees best with Amdahl's law, which allows for tasks that do not divide among the agents.
fn by_amdahl(scenario: &str, row: &Value) -> f64 {
    let (_, stages) = WORKLOADS.iter().find(|(workload, _)| scenario.contains(workload)).unwrap();
    let agents = number(&row["agents"]) as u32;
    let law = number(&row["amdahl_bound"]);
    if stages.iter().any(|&tasks| 1 < tasks && tasks < agents) {
        return law;
    }
    let waves: u32 = stages.iter().map(|tasks| tasks.div_ceil(agents)).sum();
    let whole = f64::from(stages.iter().sum::<u32>()) / f64::from(waves);
    number(&row["speedup.mean"]).max(whole).min(law)
}

fn random_scenario(seed: u64) -> String {
    let draws = Draws::new(seed);
    let workloads = WORKLOADS.map(|(workload, _)| workload);
    format!(
        "seed: {seed}\nworkload: {{{}}}\nteam: {{profile: {{latency: {{task: '{}', idle: {}s}}}}}}\ndiagnosis: {{runs: 0}}\n\
         sweep: {{agents: {}, architecture: {}, {CONFLICTS}: {}, {ERRORS}: {}}}\nreplications: {}",
        draws.pick("workload", &workloads),
        draws.pick("latency", &["10s", "10s", "lognormal(mean=10s, cv=0.15)"]),
        draws.pick("idle", &[0, 5]),
        draws.pick("sizes", &["[1, 2, 4]", "[1, 2, 3, 4, 6, 12]"]),
        draws.pick("teams", &["[self_claim]", "[self_claim, preassigned]", "[self_claim, debate]"]),
        draws.pick("conflicts", &["[0]", "[0, 0.5]", "[0, 0.02, 0.5]", "[0.4]"]),
        draws.pick("errors", &["[0]", "[0]", "[0, 0.3]"]),
        draws.number("runs", 3, 6),
    )
}

/// A law on one curve, worked out from its rows.
#[derive(Default)]
struct Expected {
    is_inside: bool,
    is_outside: bool,
    below: f64,
    above: f64,
}

impl Expected {
    fn outcome(&self) -> &'static str {
        match (self.is_outside, self.is_inside) {
            (true, _) => "misses",
            (_, true) => "holds",
            _ => "undecided",
        }
    }
}

/// The architecture, the conflict probability and the error rate.
fn curve_of(row: &Value) -> [String; 3] {
    ["architecture", CONFLICTS, ERRORS].map(|key| row[key].as_str().unwrap_or_default().to_owned())
}

fn expected(rows: &[Value], predict: impl Fn(&Value) -> Option<f64>) -> BTreeMap<[String; 3], Expected> {
    let mut curves = BTreeMap::new();
    for row in rows {
        let Some(predicted) = predict(row) else { continue };
        let curve = curves.entry(curve_of(row)).or_insert(Expected { is_inside: true, ..Expected::default() });
        let [low, mean, high] =
            ["ci95_low", "mean", "ci95_high"].map(|part| number(&row[format!("speedup.{part}")]) / predicted - 1.0);
        curve.is_inside &= low >= -0.1 && high <= 0.1;
        curve.is_outside |= low > 0.1 || high < -0.1;
        (curve.below, curve.above) = (curve.below.max(-mean), curve.above.max(mean));
    }
    curves
}

/// Checks the sentence on a law, and returns the outcomes that it names.
fn check(text: &str, curves: &BTreeMap<[String; 3], Expected>) -> Vec<&'static str> {
    assert_eq!(text.contains("was not tested"), curves.is_empty(), "{text}");
    let with = |outcome: &'static str| curves.values().filter(move |curve| curve.outcome() == outcome);

    let mut named = Vec::new();
    for (outcome, words) in [("holds", "holds within 10 %"), ("undecided", "is undecided"), ("misses", "does not hold")]
    {
        let count = with(outcome).count();
        assert_eq!(text.contains(words), count > 0, "{words}: {text}");
        if count > 0 {
            named.push(outcome);
            let counted = format!("{words} on {count} of {} curves", curves.len());
            assert_eq!(text.contains(&counted), count < curves.len(), "{counted}: {text}");
        }
    }

    let below = with("misses").map(|curve| curve.below).fold(0.0, f64::max);
    let above = with("misses").map(|curve| curve.above).fold(0.0, f64::max);
    for (side, largest) in [("below", below), ("above", above)] {
        match text.split_once(&format!(" % {side} it")) {
            Some((before, _)) => {
                let stated: f64 = before.rsplit(' ').next().and_then(|word| word.parse().ok()).expect("a number");
                assert!((stated - 100.0 * largest).abs() <= 0.501, "{largest}: {text}");
            }
            None => assert!(largest <= 0.1, "{largest} {side}: {text}"),
        }
    }
    named
}

/// Fits Gunther's law to the smaller teams of a row's curve, and predicts the row if it is one of the larger. A fixed
/// job is predicted to fall only if the smaller teams show evidence of a kappa.
fn by_gunther(rows: &[Value], row: &Value, is_scaled: bool) -> Option<f64> {
    let mut own: Vec<&Value> = rows.iter().filter(|other| curve_of(other) == curve_of(row)).collect();
    let largest = number(&own.last()?["agents"]);
    own.retain(|team| 2.0 * number(&team["agents"]) <= largest);
    let agents = number(&row["agents"]);
    if own.len() < 3 || 2.0 * agents <= largest {
        return None;
    }

    let points: Vec<Point> =
        own.iter().map(|team| Point::new(number(&team["agents"]), number(&team["speedup.mean"]))).collect();
    let free = fit::fit(law("usl")?, &points).ok()?;
    let highest = free.throughput(free.peak().map_or(largest, |peak| peak.n.clamp(1.0, largest)));
    if is_scaled || free.throughput(largest) >= 0.97 * highest || shows_kappa(&own) {
        return Some(free.throughput(agents));
    }
    Some(fit::fit(law("amdahl")?, &points).ok()?.throughput(agents))
}

/// Returns true if the teams of 1, 2, 3, 4 and 6 agents get slower, or if their working time outgrows a straight line.
fn shows_kappa(teams: &[&Value]) -> bool {
    let speedup = |team: &Value| number(&team["speedup.mean"]);
    let margin = |team: &Value| number(&team["speedup.ci95_high"]) - speedup(team);
    let last = teams[teams.len() - 1];
    let fastest =
        teams.iter().copied().fold(teams[0], |best, team| if speedup(team) > speedup(best) { team } else { best });
    let falls = speedup(fastest) - speedup(last) > margin(fastest).hypot(margin(last)).max(0.03 * speedup(fastest));

    let [one, three, six] = [teams[0], teams[2], last].map(|team| {
        number(&team["agents"]) * number(&team["makespan_s.mean"]) * (1.0 - number(&team["share.waiting"]))
    });
    let on_line = three + 3.0 * ((three - one) / 2.0).max(0.0);
    falls || six - on_line > 0.05 * six
}

/// Checks what the records of the curves say about one law.
fn check_records(records: &[Value], law: &str, curves: &BTreeMap<[String; 3], Expected>) {
    let tested: Vec<&Value> = records.iter().filter(|record| record[law] != "not tested").collect();
    assert_eq!(tested.len(), curves.len());
    for record in tested {
        // An axis with one value has no column.
        let is_same = |key: &[String; 3]| curve_of(record).iter().zip(key).all(|(own, it)| own.is_empty() || own == it);
        let (_, curve) = curves.iter().find(|(key, _)| is_same(key)).expect("the curve of a record");
        assert_eq!(record[law], curve.outcome(), "{law}: {record}");
        let error = number(&record[format!("{law}_error")]).abs();
        assert!((error - curve.below.max(curve.above)).abs() < 1e-6, "{law}: {record}");
    }
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_figures_in_the_scaling_law_summary_match_the_sweep_rows() {
    let mut forms = BTreeSet::new();
    let fixed = (0..crate::support::worlds::sample(60, 600)).map(|seed| (seed, "fixed", "amdahl"));
    let scaled = (0..crate::support::worlds::sample(15, 200)).map(|seed| (seed, "scaled", "gustafson"));
    for (seed, scaling, law) in fixed.chain(scaled) {
        let scenario = random_scenario(seed);
        let sweep = sweep_json(&scenario, &format!("--set scaling={scaling}"));
        let [rows, records] = ["rows", "laws"].map(|key| sweep[key].as_array().expect("a list"));
        let serial =
            expected(rows, |row| Some(if law == "amdahl" { by_amdahl(&scenario, row) } else { number(&row[law]) }));
        let fitted = expected(rows, |row| by_gunther(rows, row, scaling == "scaled"));
        assert_eq!(records.len(), serial.len());
        check_records(records, law, &serial);
        check_records(records, "gunther", &fitted);
        let conclusion = sweep["summary"]["conclusion"].as_str().expect("a conclusion");
        let (others, gunther) = conclusion.split_once(" Gunther's law").expect("three laws");
        // The other of the first two laws was not tested.
        let own = match law {
            "amdahl" => others.split_once(" Gustafson's law").map(|(own, _)| own),
            _ => others.split_once(". ").map(|(_, own)| own),
        };
        forms.extend(check(own.expect("two laws"), &serial).into_iter().map(|outcome| (law, outcome)));
        forms.extend(check(gunther, &fitted).into_iter().map(|outcome| ("gunther", outcome)));
    }

    // The sample covers a law that holds and one that does not.
    for law in ["amdahl", "gustafson", "gunther"] {
        assert!(forms.contains(&(law, "holds")) && forms.contains(&(law, "misses")), "{forms:?}");
    }
}

#[test]
fn sweep_blames_dependencies_when_a_few_long_chains_limit_the_speedup() {
    let tasks = (0..8).map(|task| {
        format!("{{id: t{task}, depends_on: [{}]}}", if task < 2 { String::new() } else { format!("t{}", task - 2) })
    });
    let scenario =
        format!("workload: {{tasks: [{}]}}\nteam: {{profile: {{latency: 10s}}}}", tasks.collect::<Vec<_>>().join(", "));
    let sweep = sweep_json(&scenario, "-n 1,2,4 -r 2");
    // Two chains allow a speedup of 2, where the law gives 4.
    let conclusion = sweep["summary"]["conclusion"].as_str().expect("a conclusion");
    assert!(conclusion.starts_with("Amdahl's law does not hold (the speedup is up to 50 % below it)."), "{conclusion}");
    assert_eq!(sweep["laws"][0]["dependency_limit"], 2.0);
    assert_eq!([&sweep["laws"][0]["amdahl"], &sweep["laws"][0]["cause"]], ["misses", "dependencies"]);
}

#[test]
fn law_summary_blames_task_granularity_for_uneven_stage() {
    let scenario = "workload: {fork_join: {stages: 2, width: 13}}\nteam: {profile: {latency: 10s}}";
    let sweep = sweep_json(scenario, "-n 1,4,12 -r 2");

    assert_eq!(sweep["laws"][0]["amdahl"], "holds");
    assert_eq!(sweep["summary"]["fixed"]["laws"][0]["sizes"][2]["causes"][0]["cause"], "whole_tasks");
}

#[test]
fn charts_draw_one_law_per_parallel_fraction() {
    let folder = TempDir::new().expect("a folder");
    for (more, labels) in [
        ("", ["law 1.6x<", "law 3.1x<"]),
        ("--axis team.profile.error_rate=0,0.01,0.02,0.03", ["law 1.6x<", "law 3.1x<"]),
    ] {
        let line = format!("sweep amdahl -n 1,2,4 --set workload.amdahl.tasks=20 {more} -o out --html page.html");
        brooks(&line).within(&folder).run().done();
        let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).expect("a file");
        assert!(labels.iter().all(|label| read("out/curve.svg").contains(label)), "{}", read("out/curve.svg"));
        assert!(labels.iter().all(|label| read("page.html").contains(label)));
        assert_eq!(read("out/laws.csv").lines().count(), if more.is_empty() { 3 } else { 9 });
    }
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn commands_accept_terminology_from_the_paper() {
    for (word, expected) in [
        ("Amdahl's law", "serial"),
        ("Gustafson", "grows"),
        ("gunther", "kappa"),
        ("centralized", "preassigned"),
        ("decentralised", "self_claim"),
    ] {
        assert!(brooks(&["explain", word]).run().done().contains(expected), "{word}");
    }
    let rows = |names: &str| {
        brooks(&format!("sweep paper -n 1,2 -r 2 -a {names} --set diagnosis.runs=0 --format csv")).run().done()
    };
    assert_eq!(rows("centralized,decentralized"), rows("preassigned,self_claim"));
    assert_eq!(brooks("run hello -a centralized --format json").run().json()["architecture"], "preassigned");
    assert!(brooks("compare hello -n 2 -r 2 -a centralized,decentralized").run().done().contains("preassigned"));
}

/// Two agents that need 10 s for a task, and ten that need 30 s.
const MIXED: &str = "
workload: {amdahl: {tasks: 120, parallel_fraction: 1}}
team: {members: [{name: big, count: 2, profile: {latency: 10s}}, {name: small, count: 10, profile: {latency: 30s}}]}
sweep: {agents: [1, 2, 3, 4, 6, 8, 12]}
replications: 2
";

#[test]
fn sweep_blames_slow_members_even_when_they_are_the_majority() {
    let json = sweep_json(MIXED, "--axis scaling=fixed,scaled");
    assert_eq!([&json["laws"][0]["cause"], &json["laws"][1]["cause"]], ["slow_member", "slow_member"]);

    let document = sweep_json(MIXED, "");
    let ceiling = finding(&document, "ceiling");
    assert_eq!(ceiling["cause"], "slow_member");
    assert_eq!(ceiling["without_cause"], 12.0);
    let text = screen(MIXED, "");
    assert!(text.contains("58 % less time if the slow members were as fast as the others"), "{text}");
}

#[test]
fn sweep_blames_server_or_rate_limit_when_both_restrict_the_speedup() {
    let scenario = "workload: {amdahl: {tasks: 50, parallel_fraction: 1}}\nteam: {profile: {latency: 10s}}\n\
                    servers: [{slots: 2}]\nrate_limits: [{requests_per_minute: 12, burst: 1, when_limited: wait}]";
    let json = sweep_json(scenario, "-n 1,4,16 -r 2");
    assert!(["rate_limit", "model_server"].iter().any(|key| json["laws"][0]["cause"] == *key), "{}", json["laws"]);
}

#[test]
fn sweep_does_not_describe_a_dip_or_faster_members_as_stepwise_speedup() {
    let text = screen(&MIXED.replace("30s", "3s"), "-v");
    assert!(text.contains("other agents are faster") && !text.contains("in steps"), "{text}");
    let reason = sweep_json(MIXED, "-a preassigned")["fits"][0]["verdict"]["reason"].to_string();
    assert!(reason.contains("dips at 3 agents"), "{reason}");
}

#[test]
fn sweep_suggests_setting_baseline_to_self_when_the_baseline_is_a_team() {
    let scenario = "workload: {amdahl: {tasks: 100, parallel_fraction: 0.96, free: after}}\n\
                    team: {profile: {latency: 30s}}\nbaseline: {agents: 4}\nsweep: {agents: [4, 8, 16, 32]}";
    let text = screen(scenario, "-r 2 -v");
    assert!(text.contains("add --set baseline=self") && !text.contains("height"), "{text}");
    assert!(screen(scenario, "-r 2 --set baseline=self").contains("Every team is within"));
}

#[test]
fn stream_sweep_reports_queueing_instead_of_speedup() {
    let scenario =
        "workload: {stream: {tasks: 200, interarrival: exponential(mean=12.5s)}}\nteam: {profile: {latency: 10s}}";
    let document = sweep_json(scenario, "-n 1 -r 2");
    let loss = finding(&document, "loss");
    assert_eq!(loss["causes"], json!(["queueing"]));
    assert_shows(&screen(scenario, "-n 1 -r 2"), loss);

    let text = screen(scenario, "-n 2,3,4 -r 2 --set diagnosis.runs=0");
    assert!(text.contains("response time") && !text.contains("speedup"), "{text}");
}

#[test]
fn sweep_lists_tested_assumptions() {
    let path = "team.members[1].profile.latency";
    let json = sweep_json(MIXED, "-n 1,12");
    assert!(json["answer"]["tested_assumptions"].as_array().expect("paths").iter().any(|it| it == path));
    assert!(screen(MIXED, "-n 1,12 -v").contains(&format!("{path}=30s")));
}

#[test]
fn plan_command_gives_the_gustafson_bound_when_work_scales_with_the_team() {
    let scenario = "workload: {fork_join: {stages: 1, width: 16}}\nteam: {profile: {latency: 10s}}\nscaling: scaled";
    let plan = brooks("plan - -n 16 --format json").stdin(scenario.as_bytes()).run().json();
    // One task, 16 for each of 16 agents, and one more take as long as 18 tasks.
    assert!((number(&plan["bounds"][0]["gustafson"]) - 258.0 / 18.0).abs() < 1e-9, "{plan}");
}

#[test]
fn sweep_explains_the_team_size_that_falls_furthest_below_the_law() {
    let scenario =
        "workload: {amdahl: {tasks: 12, parallel_fraction: 1}}\nteam: {profile: {latency: {task: 20s, idle: 0s}}}";
    // Eleven agents need two rounds, which is no miss.
    assert_eq!(sweep_json(scenario, "-n 1,11,12 -r 2")["laws"][0]["amdahl"], "holds");

    // Five agents are a lead, two group leads and two workers.
    let options = "-n 1,5,16 -r 2 -a hierarchical";
    let sizes = sweep_json(scenario, options)["summary"]["fixed"]["laws"][0]["sizes"].take();
    assert_eq!(sizes[1]["causes"][0]["cause"], "group_leads");
    assert!(screen(scenario, options).contains("The law does not count the lead."));
}

#[test]
fn law_summary_counts_curves_too_short_for_usl_fit() {
    let scenario = "workload: {amdahl: {tasks: 16, parallel_fraction: 1}}\nteam: {profile: {latency: 20s}}";
    let text = conclusion(&sweep_json(scenario, "-n 1,2,4,8 -r 2 -a self_claim,lead_dynamic"));
    assert!(text.contains("within 10 %; it needs more sizes on 1 other curve."), "{text}");
}
