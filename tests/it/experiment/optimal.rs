//! `brooks optimal` and the statistics of `brooks compare`, as somebody meets them.

use brooks::internal::architecture::ARCHITECTURES;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::{Ran, brooks};
use crate::support::json::number;

#[track_caller]
fn ends(line: &str, expected: i32) -> String {
    brooks(line).run().exits(expected).stdout
}

#[track_caller]
fn unwrapped(line: &str) -> String {
    ends(line, 0).replace('\n', " ")
}

#[track_caller]
fn json(line: &str, code: i32) -> Value {
    serde_json::from_str(&ends(&format!("{line} --format json"), code)).expect("JSON")
}

#[test]
#[ignore = "left to CI: repeats a sweep many times"]
fn slow_the_optimal_and_compare_commands_are_independent_of_thread_count() {
    for (line, formats) in [
        (
            "optimal paper",
            crate::support::worlds::sample(&["table", "json"][..], &["table", "json", "csv", "markdown"]),
        ),
        ("optimal hello --objective quality --deadline 9m --agents 4,7,8", &["json"]),
        ("compare hello --precision 5%", &["json"]),
    ] {
        for format in formats {
            let at = |threads: u32| {
                let out = ends(&format!("{line} --format {format} --threads {threads}"), 0);
                out.replace(&format!("--threads {threads}"), "")
            };
            assert_eq!(at(1), at(3), "{line}");
        }
    }
    let seed = |seed: u32| {
        json(&format!("optimal paper --seed {seed} --set diagnosis.runs=0"), 0)["best"]["makespan_s"]["mean"].clone()
    };
    assert_ne!(seed(1), seed(2));
}

#[test]
fn optimal_command_reports_the_best_team_and_the_pareto_front() {
    let text = ends("optimal paper --agents 1..4 -a preassigned -v", 0);
    let lines: Vec<&str> = text.lines().collect();
    assert!(lines[0].starts_with("Use 4 agents: ") && text.contains("(preassigned)"), "{text}");
    assert!(lines[2].contains("try -n 4,5,6,8."), "{text}");
    assert!(text.contains("Under preassigned each added agent is worthwhile up to 4"), "{text}");
    for part in ["Kim and Nelson", "2 % of it", "Common random numbers cut the variance", "parallel_fraction = 0.9"] {
        assert!(text.contains(part), "{part}\n{text}");
    }
    assert!(text.trim_end().ends_with("--seed 42"), "{text}");

    let answer = json("optimal paper --agents 1..4 -a preassigned,self_claim", 0);
    assert_eq!((&answer["objective"], &answer["cost_unit"]), (&"time".into(), &"$".into()));
    assert_eq!((&answer["best"]["agents"], &answer["best"]["standing"]), (&4.into(), &"best".into()));
    let teams = answer["teams"].as_array().expect("a list");
    assert_eq!(teams.len(), 8);
    // Teams that now and then do not complete have no honest mean; they are named.
    let incomplete = teams.iter().filter(|team| team["standing"] == "incomplete");
    let claims = "self_claim (claims: at_commit, announce: everybody)";
    assert!(incomplete.clone().count() == 4 && incomplete.into_iter().all(|team| team["architecture"] == claims));
    let front = answer["front"].as_array().expect("a list");
    let order: Vec<f64> = front.iter().map(|team| number(&team["makespan_s"]["mean"])).collect();
    assert!(order.len() == 4 && order.is_sorted(), "each is slower and cheaper than the one before");
    let costs = front.iter().map(|team| number(&team["cost"]["mean"]));
    assert!(costs.rev().is_sorted());
    let saved = number(&answer["common_random_numbers"]["variance_reduction"]);
    assert!((number(&answer["common_random_numbers"]["worth"]) - 1.0 / (1.0 - saved)).abs() < 1e-9);
}

#[test]
fn optimal_command_lists_teams_that_are_tied_with_the_best() {
    // Of eighteen free tasks no team of more than eighteen is faster than one of eighteen.
    let answer = json("optimal hello --max-agents 20 -a preassigned", 0);
    let mut alike: Vec<&Value> = answer["indistinguishable"].as_array().expect("a list").iter().collect();
    alike.push(&answer["best"]);
    assert!(alike.len() > 2 && alike.iter().any(|team| team["agents"] == 18), "{answer}");
    assert_eq!(answer["best"]["agents"], 18, "of those that are the same the smallest");
    assert!(number(&answer["advised"]["agents"]) <= 18.0, "the smallest that is as good: {}", answer["advised"]);
    let text = ends("optimal hello --max-agents 20 -a preassigned", 0);
    assert!(text.contains("within 10 % of the fastest (18 agents") && !text.contains("Larger teams may"), "{text}");
    // An agent that buys nothing does not pay, and before it there is one that buys less than 2 %.
    assert!(number(&answer["stops_paying"]["agents"]) < 18.0, "{}", answer["stops_paying"]);
    let steps = answer["steps"].as_array().expect("a list");
    let last = steps.last().expect("nineteen");
    assert_eq!((steps.len(), &last["pays"]), (19, &false.into()));
    assert!(number(&last["buys_s"]["mean"]) <= 0.0, "more agents read more, and do no more: {last}");
    // If an hour is worth nothing to speak of, what is faster and cheaper still pays; if it is worth a fortune, any
    // second does.
    for rate in ["$0.000001/h", "100000"] {
        let text = ends(&format!("optimal hello --max-agents 8 -a preassigned --value-of-time {rate} -v"), 0);
        assert!(text.contains("Under preassigned"), "{text}");
    }
}

/// The value of time changed the steps only, and the fastest team was advised at any price.
#[test]
fn value_of_time_affects_advised_team() {
    let folder = TempDir::new().expect("a folder");
    let scenario = "workload: { amdahl: { tasks: 12, parallel_fraction: 1 } }\nprices: { input: 3, output: 15 }\n\
                    team: { agents: 4, profile: { latency: 60s, tokens: { system: 1000, briefing: 5000 } } }\n";
    std::fs::write(folder.path().join("price.yaml"), scenario).expect("written");
    let best = |value: &str| {
        let line = format!("optimal price.yaml --max-agents 12 -a self_claim --value-of-time {value}");
        brooks(&line).within(folder.path()).run().done()
    };
    // With n agents a run costs about 5.4 + 1.5 n cents, and takes 12/n minutes at 1.67 cents each.
    let text = best("$1/h");
    assert!(text.starts_with("Use 4 agents: ") && text.contains("an hour worth $1.00"), "{text}");
    // A minute for a dollar: the fastest.
    assert!(best("$60/h").starts_with("Use 12 agents"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_excludes_teams_that_miss_the_deadline_or_exceed_the_budget() {
    let answer = json("optimal hello --deadline 9m --set diagnosis.runs=0", 0);
    let teams = answer["teams"].as_array().expect("a list");
    for team in teams.iter().filter(|team| team["standing"] != "twin") {
        let is_inside = number(&team["on_time"]["ci95"][0]) >= 0.95;
        assert_eq!(team["standing"] == "late", !is_inside, "{team}");
    }
    assert!(
        ends("optimal hello --deadline 9m --set diagnosis.runs=0", 0)
            .contains("within 9m 00s in at least 95 % of runs.")
    );

    let answer = json("optimal paper --budget $0.11 -a preassigned --set diagnosis.runs=0", 0);
    assert!(number(&answer["best"]["cost"]["ci95"][1]) <= 0.11 && answer["best"]["agents"] == 2, "{}", answer["best"]);
    let text = ends("optimal paper --budget 0.11usd -v -a preassigned --set diagnosis.runs=0", 0);
    assert!(text.contains("the largest preassigned with 2 agents"), "{text}");

    // Nothing fits: a finding, with what comes closest.
    for (limit, closest) in
        [("--deadline 3m", "95 % of its runs finish within"), ("--budget 0.1", "The cheapest team is 1 agent")]
    {
        let text = ends(&format!("optimal hello -a preassigned,lead_dynamic {limit} --set diagnosis.runs=0"), 1);
        assert!(text.starts_with("No team meets the") && text.contains(closest), "{text}");
        assert_eq!(json(&format!("optimal hello {limit} --set diagnosis.runs=0"), 1)["best"], Value::Null);
    }
    // Where nothing has a price a run costs tokens, and that is what a budget is of.
    let answer = json("optimal specialists --objective cost --set diagnosis.runs=0", 0);
    assert_eq!(answer["cost_unit"], "tokens");
    assert!(ends("optimal specialists --budget 500ktokens --set diagnosis.runs=0", 0).contains("tokens"));
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn optimal_command_explains_why_it_skips_invalid_teams() {
    // With two or three agents only the lead has some of the skills.
    let lead = "only the lead \"all-rounder\" has the skill";
    let out = unwrapped("optimal specialists --max-agents 3");
    let reason = format!(
        "left out: lead_dynamic with 2 agents, because {lead} \"frontend\", which the task \"page-1\" requires"
    );
    assert!(out.contains(&reason) && out.contains("(and 1 more reason)"), "{out}");
    let answer = json("optimal specialists --max-agents 3", 0);
    let refused = answer["refused"].as_array().expect("a list");
    let agents = |team: &Value| team["agents"].as_u64().unwrap_or(0);
    assert_eq!(refused.iter().map(agents).collect::<Vec<_>>(), [[2; 6], [3; 6]].concat());
    let is_both = |team: &Value| {
        refused.iter().any(|other| (agents(other), &other["architecture"]) == (agents(team), &team["architecture"]))
    };
    let teams = answer["teams"].as_array().expect("a list");
    assert!(teams.len() == 3 * ARCHITECTURES.len() - 12 && !teams.iter().any(is_both), "{answer}");
    assert_eq!(refused[0]["reasons"].as_array().map(Vec::len), Some(2));
    let csv = brooks("optimal specialists --max-agents 3 --format csv").run().exits(0);
    assert!(csv.stderr.contains("note: left out: lead_assigned with 3 agents") && !csv.stdout.contains("left out"));

    let out = unwrapped("compare specialists -n 2,4 --reps 20");
    assert!(out.contains(&reason) && !out.contains("with 4 agents, as"), "{out}");
    let comparisons = &json("compare specialists -n 2,4 --reps 20", 0)["comparisons"];
    let count = |index: usize, key: &str| comparisons[index][key].as_array().map(Vec::len);
    assert_eq!((count(0, "architectures"), count(0, "refused")), (Some(ARCHITECTURES.len() - 6), Some(6)));
    assert_eq!((count(1, "architectures"), count(1, "refused")), (Some(ARCHITECTURES.len()), Some(0)));
    // A size without any architecture stays in the list.
    let out = ends("compare specialists -n 2,4 --reps 20 -a lead_dynamic", 0);
    assert!(out.contains("2 agents, every architecture is refused.\n\n  with 4 agents"), "{out}");
    let precise = unwrapped("compare specialists -n 2,4 --precision 5% -a lead_dynamic,solo");
    assert!(precise.contains(&reason), "{precise}");

    for line in [
        "optimal specialists --agents 2,3 -a lead_dynamic,lead_assigned",
        "compare specialists -n 2 -a lead_dynamic,lead_assigned",
    ] {
        let Ran { code, stderr, .. } = brooks(line).run();
        assert_eq!(code, 2, "{stderr}");
        for part in ["workload.tasks[6].skill", "workload.tasks[12].skill", "under lead_dynamic", "under lead_assigned"]
        {
            assert!(stderr.contains(part), "{part} in {stderr}");
        }
    }
    // An error of the scenario itself still stops the search.
    let Ran { code, stderr, .. } = brooks("optimal specialists --set limits.rounds=0 --max-agents 2").run();
    assert!(code == 2 && stderr.contains("limits.rounds"), "{stderr}");
}

#[test]
fn optimal_command_reports_errors_and_inconclusive_searches() {
    let folder = TempDir::new().expect("a folder");
    let path = folder.path().join("forgetful.yaml").display().to_string();
    let scenario = "workload: { chain: { tasks: 3 } }\nteam: { profile: { base: plain, orphan_rate: 1 } }";
    std::fs::write(&path, scenario).expect("written");
    let Ran { code, stdout: out, stderr: err, .. } =
        brooks(&format!("optimal {path} --max-agents 2 -a solo,self_claim")).run();
    assert_eq!(code, 1, "{err}");
    assert!(
        out.starts_with("No team completes 99 % of its runs") && out.contains(" 0 %  finishes too rarely"),
        "{out}"
    );
    for (line, expected) in [
        ("optimal hello --objective speed", "possible values: time, cost, quality"),
        ("optimal hello --max-agents 0", "0 is not in 1.."),
        ("optimal hello --max-agents 9999", "at most 500"),
        ("optimal hello --max-agents 4 --agents 2", "cannot be used with"),
        ("optimal hello --agents 0..3", "below 1"),
        ("optimal hello --deadline abc", "\"abc\" is not a duration"),
        ("optimal hello --deadline 45", "45 has no unit"),
        ("optimal hello --deadline 0s", "not above 0"),
        ("optimal hello --on-time 2", "expected a fraction above 0 %"),
        ("optimal hello --budget 9ktokens", "this scenario has prices"),
        ("optimal hello --budget nan", "not an amount in dollars"),
        ("optimal hello --budget 1e5000", "not an amount in dollars"),
        ("optimal specialists --budget $3", "this scenario has no prices"),
        ("optimal specialists --value-of-time 60", "no prices"),
        ("optimal hello --indifference 0%", "expected a fraction above 0 %"),
        ("optimal hello --confidence 40%", "at least 50%"),
        ("optimal hello --reps 3", "at least 100"),
        ("optimal hello --max-reps 100", "expected at least 150"),
        ("optimal hello -a chaos", "unknown architecture"),
        ("optimal gustafson", "grows with the team"),
        ("optimal helo", "did you mean \"hello\"?"),
        ("compare hello --precision 0", "expected a fraction above 0 %"),
        ("compare hello --precision 2% --reps 9", "cannot be used with"),
        ("compare hello --precision 2% --max-reps 3", "expected at least 10"),
        ("compare hello --max-reps 300", "--precision"),
        ("sweep hello --precision 2", "expected a fraction above 0 %"),
        ("sweep hello --precision 2% --reps 9", "cannot be used with"),
        ("sweep hello --precision 2% --dry-run", "cannot be used with"),
    ] {
        let Ran { code, stdout: out, stderr: err, .. } = brooks(line).run();
        assert_eq!((code, out.as_str()), (2, ""), "brooks {line}\n{err}");
        assert!(err.contains(expected), "brooks {line}\nexpected {expected}\n     got {err}");
    }
    // Replications that run out promise nothing, and the exit code says so.
    let Ran { code, stdout: out, stderr: err, .. } =
        brooks("optimal hello --agents 7,8 --max-reps 152 --indifference 0.01% -v").run();
    assert_eq!(code, 4, "{err}");
    assert!(out.contains("before the best team was certain") && err.contains("too few runs"), "{out}{err}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_compare_command_stops_at_the_requested_precision() {
    let known = |line: &str| {
        let answer = json(&format!("{line} --set diagnosis.runs=0"), 0);
        let list = answer["comparisons"][0]["architectures"].as_array().expect("a list").clone();
        let share = |entry: &Value| {
            let time = &entry["makespan_s"];
            (number(&time["ci95"][1]) - number(&time["mean"])) / number(&time["mean"])
        };
        (list[0]["runs"].as_u64().expect("a count"), list.iter().map(share).fold(0.0, f64::max), list)
    };
    let (runs, share, list) = known("compare paper --precision 3%");
    assert!(share <= 0.03 / 1.03 && runs >= 10, "{runs} {share}");
    // It is what as many replications give that are asked for.
    assert_eq!(known(&format!("compare paper --reps {runs}")).2, list);
    assert!(known(&format!("compare paper --reps {}", runs * 2 / 3)).1 > 0.03 / 1.03, "fewer would not do");
    let (runs, share, _) = known("compare paper --precision 0.1% --max-reps 50");
    assert!(runs == 50 && share > 0.001);
    let text = ends("compare paper --reps 50 -v", 0);
    assert!(text.contains("Common random numbers cut the variance of the differences by"), "{text}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_stops_each_point_at_requested_precision() {
    let rows = |line: &str| {
        let mut rows = json(&format!("{line} --set diagnosis.runs=0"), 0)["rows"].as_array().expect("rows").clone();
        for row in &mut rows {
            // These columns depend on the other rows of the curve.
            for key in ["ceiling", "gunther_predicted", "gunther_fitted"] {
                row[key] = Value::Null;
            }
        }
        rows
    };
    let share = |row: &Value| number(&row["makespan_s.ci95_high"]) / number(&row["makespan_s.mean"]) - 1.0;
    let precise = rows("sweep hello --precision 4%");
    let runs = |row: &Value| row["runs"].as_u64().expect("a count");
    assert!(precise.iter().all(|row| runs(row) >= 10 && share(row) <= 0.04 / 1.04));
    // Each stops for itself, and is what as many replications give that are asked for.
    let least = precise.iter().map(runs).min();
    let most = precise.iter().map(runs).max();
    assert!(least < most);
    for asked in [least, most].into_iter().flatten() {
        let all = rows(&format!("sweep hello --reps {asked}"));
        let same = precise.iter().zip(&all).filter(|(precise, _)| runs(precise) == asked);
        assert!(same.clone().count() > 0 && same.clone().all(|(precise, row)| precise == row), "{asked}");
    }
    let fewer = rows(&format!("sweep hello --reps {}", most.unwrap_or(0) * 2 / 3));
    assert!(fewer.iter().any(|row| share(row) > 0.04 / 1.04), "fewer would not do");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn optimal_command_draws_the_pareto_front_as_svg() {
    let folder = TempDir::new().expect("a folder");
    let draw = |name: &str| {
        let path = folder.path().join(name);
        ends(&format!("optimal paper --svg {}", path.display()), 0);
        std::fs::read_to_string(path).expect("it is there")
    };
    let first = draw("a.svg");
    let second = draw("b.svg");
    assert_eq!(first, second);
    for part in ["<svg", "paper: time and cost of a team", "number of agents", "preassigned", "front"] {
        assert!(first.contains(part), "{part}");
    }
}

/// With the same seed a team has the same runs, whoever else is compared; only how many differs.
#[test]
#[ignore = "left to CI: runs many commands"]
fn team_results_are_independent_of_other_candidates() {
    let best = |line: &str| {
        let answer = json(line, 0);
        let teams = answer["teams"].as_array().expect("a list").clone();
        teams
            .into_iter()
            .find(|team| team["agents"] == 3 && team["architecture"] == "preassigned")
            .expect("it is there")
    };
    let alone = best("optimal paper --agents 3 -a preassigned");
    let among = best("optimal paper --agents 1..5");
    assert_eq!((&alone["standing"], number(&alone["runs"])), (&"best".into(), 200.0));
    assert!(number(&among["simulated_runs"]) > 200.0);
    let mine = &alone["makespan_s"]["ci95"];
    let theirs = number(&among["makespan_s"]["mean"]);
    assert!(number(&mine[0]) <= theirs && theirs <= number(&mine[1]));
}

/// Two strong and six cheap agents are one of the teams, and each mix is one team.
#[test]
fn optimal_command_tries_every_mix_of_two_profiles() {
    let answer = json("optimal hello --max-agents 4 --mix strong,quick -a self_claim,preassigned", 0);
    let teams = answer["teams"].as_array().expect("a list");
    assert_eq!(teams.len(), 2 * (2 + 3 + 4 + 5));
    let is_mix = |team: &&Value| team["agents"] == 4 && team["profiles"] == "1 strong + 3 quick";
    assert_eq!(teams.iter().filter(is_mix).count(), 2);
    assert!(answer["best"]["profiles"].as_str().is_some_and(|mix| mix.ends_with("quick")), "{}", answer["best"]);
    let text = ends("optimal hello --max-agents 2 --mix strong,quick -a self_claim", 0);
    assert!(text.starts_with("Use 2 agents with self_claim: 2 quick: "), "{text}");
    assert!(brooks("optimal hello --mix strong").run().exits(2).stderr.contains("two profiles"));
}

/// Members of a variant are checked against its own team size, and not against that of the scenario.
#[test]
fn compare_command_validates_members_against_the_team_size_of_each_variant() {
    let members = "team.members=[{ count: 7, profile: quick }]";
    let between = format!("agents=8+{members},agents=9+{members}");
    let ran = brooks(&["compare", "hello", "--reps", "5", "--between", &between]).run().exits(0);
    assert!(ran.stdout.contains("agents=8"), "{}", ran.stdout);
}

/// A team that got a third of the work right was recommended for its time alone.
#[test]
fn advice_excludes_teams_with_poor_quality() {
    for line in ["optimal lost-update -a solo,preassigned --max-agents 4", "compare lost-update -r 20 -n 4"] {
        let text = ends(line, 0);
        let first = text.lines().next().unwrap_or_default();
        assert!(!first.contains("quality 33 %"), "{line}: {text}");
        let rival = text.lines().find(|line| line.starts_with("Ruled out for lower quality"));
        assert!(rival.is_some_and(|line| line.ends_with("quality 33 %.")), "{line}: {text}");
        assert!(text.lines().any(|line| line.contains("  time") && line.contains("  quality")), "{line}: {text}");
    }
    // No team is better.
    let text = ends("optimal hello -a self_claim --max-agents 2 --set team.profile.detection=0", 0);
    assert!(text.lines().next().is_some_and(|first| first.contains(", quality 90 % on average.")), "{text}");
    assert!(!ends("optimal hello -a self_claim --max-agents 2", 0).contains("quality"));
}

/// "No team is inside the deadline", although 96 % of the runs of one were: the lower end of its interval was not.
#[test]
#[ignore = "left to CI: takes more than a second"]
fn slow_the_optimal_command_is_inconclusive_about_a_deadline_after_too_few_runs() {
    let line = "optimal hello -a self_claim --agents 15,16 --deadline 6m50s";
    // Unless the runs are stated, so close a deadline gets enough of them.
    assert!(ends(line, 0).starts_with("Use 15 agents"));
    let Ran { code, stdout, .. } = brooks(&format!("{line} --reps 1000")).run();
    assert_eq!(code, 4, "{stdout}");
    assert!(
        stdout.starts_with("There are too few runs to be sure that a team meets the deadline of 6m 50s; try --reps "),
        "{stdout}"
    );
    assert!(stdout.contains("(95 % interval 94.") && stdout.contains("too close to 95 % to tell"), "{stdout}");
    let advised = stdout.split("--reps ").nth(1).and_then(|rest| rest.split([' ', '.']).next()).expect("a number");
    assert!(ends(&format!("{line} --reps {advised}"), 0).starts_with("Use "), "{advised}");
    // Larger teams than those tried may be in time.
    let text = ends("optimal hello -a self_claim --max-agents 4 --deadline 6m", 1);
    assert!(text.contains("Larger teams may be fast enough; try --max-agents 8."), "{text}");
    // `--max-agents` cannot be combined with `-n`.
    let text = ends("optimal hello -a self_claim -n 1..4 --deadline 6m", 1);
    assert!(text.contains("Larger teams may be fast enough; try -n 4,"), "{text}");
}

/// The step from 6 to 12 agents was called that of the last agent.
#[test]
fn optimal_command_says_how_many_agents_the_largest_team_adds() {
    let text = unwrapped("optimal amdahl -a preassigned --agents 1,6,12 -v");
    assert!(text.contains("the largest team tried: the last 6 save "), "{text}");
    let text = unwrapped("optimal amdahl -a preassigned --agents 1,2 -v");
    assert!(text.contains("the largest team tried: the last saves "), "{text}");
}

/// One agent that reviews its own work is not the same as one alone.
#[test]
fn advice_to_use_one_agent_names_the_architecture_only_if_it_matters() {
    let line = "hello -n 1 -a self_claim,peer_review --set team.profile.detection=0";
    let text = ends(&format!("optimal {line} --objective quality"), 0);
    assert!(text.starts_with("Use 1 agent with peer_review"), "{text}");
    assert!(ends(&format!("sweep {line}"), 0).starts_with("Use 1 agent with peer_review"));
    let text = ends("optimal hello -n 1 -a solo,self_claim,preassigned", 0);
    assert!(text.starts_with("Use 1 agent: "), "{text}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn optimal_command_advises_the_fastest_team_when_costs_are_equal() {
    let text = ends("optimal load-balancing -n 8 -a dispatcher,self_claim -v --set metric=makespan_s", 0);
    assert!(text.contains("  alike") && text.contains("It is the fastest"), "{text}");
}

/// The setting under comparison was called fixed.
#[test]
fn compared_setting_is_not_reported_as_fixed() {
    for line in [
        "optimal conflicts --max-agents 2 --between consistency=lock,consistency=optimistic",
        "sweep conflicts --find crossover -n 1..4 --between consistency=lock,consistency=last_writer_wins",
    ] {
        let Ran { stdout, stderr, .. } = brooks(line).run();
        assert!(stdout.contains("consistency=lock") && !stdout.contains("are fixed"), "{stdout}{stderr}");
    }
    assert!(ends("optimal conflicts --max-agents 2", 0).contains("other axes are fixed: consistency = "));
}

#[test]
fn larger_teams_are_offered_only_below_the_rate_limit() {
    let job = "optimal --tasks 200 --latency lognormal(median=10s,p95=30s) --rate-limit 40";
    let below = unwrapped(&format!("{job} -n 3,6"));
    assert!(below.contains("Larger teams may be faster"), "{below}");
    let capped = unwrapped(&format!("{job} -n 8,11,16"));
    assert!(capped.contains("already hits the rate limit") && !capped.contains("may be faster"), "{capped}");
}

#[test]
fn advice_on_cost_explains_why_a_slightly_faster_team_loses() {
    // The two teams need 61 and 60 rounds.
    let text = unwrapped("optimal --tasks 3660 --latency 10s --objective cost -n 60,61");
    assert!(text.starts_with("Use 60 agents"), "{text}");
    assert!(text.contains("it is the smallest within 2 % of the fastest."), "{text}");
}

#[test]
fn advised_twin_is_ranked_as_the_team_that_it_equals() {
    let folder = TempDir::new().expect("a folder");
    brooks("new job.yaml --from review").within(&folder).run().done();
    let answer = brooks("optimal job.yaml --set diagnosis.runs=0 --format json").within(&folder).run().json();

    // One agent works alike under every architecture, and the file's own is advised.
    let advised = &answer["advised"];
    assert_eq!(advised["architecture"], "lead_assigned");
    assert_eq!(advised["same_as"], serde_json::json!([1, "preassigned_lead"]));

    let is_original = |team: &&Value| team["agents"] == 1 && team["architecture"] == "preassigned_lead";
    let original = answer["teams"].as_array().expect("teams").iter().find(is_original).expect("the original");
    assert_eq!([&advised["standing"], &original["standing"]], ["advised", "worse"]);
    for key in ["worse_by", "on_front"] {
        assert_eq!(advised[key], original[key], "{key}");
    }
    assert!(advised["worse_by"]["mean"].as_f64().expect("a difference") > 0.0);
}
