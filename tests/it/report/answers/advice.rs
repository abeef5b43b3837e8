//! The advice rule, and its agreement between commands.

use brooks::internal::experiment::Sweep;
use brooks::internal::experiment::advice::{AdviceGoal, Candidate, choose};
use brooks::internal::record::METRICS;
use brooks::internal::scaling::recalibration::TeamGroup;
use brooks::internal::scenario::learned_profile::LearnedProfile;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::scenarios::parse;

/// Teams of 1 to 4 agents.
fn teams() -> [Candidate; 4] {
    [(1, 6_000.0, 20.0), (2, 4_000.0, 22.0), (3, 3_200.0, 24.0), (4, 3_000.0, 30.0)]
        .map(|(agents, time, cost)| Candidate::new(agents, time, 1.5 * time, cost))
}

#[test]
fn advice_weighs_time_against_cost() {
    for (deadline, budget, value_of_hour, expected) in [
        (None, None, None, (3, false, false)),
        (Some(6_000.0), None, None, (2, false, false)),
        (Some(60.0), None, None, (4, true, false)),
        (None, Some(23.0), None, (2, false, false)),
        (None, Some(1.0), None, (1, false, true)),
        (Some(5_000.0), Some(23.0), None, (2, true, false)),
        (None, None, Some(1.0), (1, false, false)),
        // The fourth agent saves 200 s for $6, which is $108 an hour.
        (None, None, Some(107.0), (3, false, false)),
        (None, None, Some(109.0), (4, false, false)),
    ] {
        let mut goal = AdviceGoal::default();
        (goal.deadline, goal.budget, goal.value_of_hour) = (deadline, budget, value_of_hour);
        let choice = choose(&teams(), &goal).expect("eligible teams");
        assert_eq!((choice.team + 1, choice.misses_deadline, choice.misses_budget), expected, "{goal:?}");
    }
}

#[test]
fn advice_skips_unreliable_and_lower_quality_teams() {
    let mut teams = teams();
    teams[3].is_eligible = false;
    teams[2].quality = 0.9;
    let choice = choose(&teams, &AdviceGoal::default()).expect("eligible teams");
    assert_eq!((choice.team, choice.lower_quality), (1, Some(2)));
    assert_eq!(choose(&teams[3..], &AdviceGoal::default()), None);
}

#[test]
fn advice_breaks_tie_for_smaller_team_without_claiming_cheapest() {
    let mut teams = teams();
    teams[3].cost = 23.9;
    let choice = choose(&teams, &AdviceGoal::default()).expect("eligible teams");
    assert_eq!(choice.team, 2);
    assert!(
        brooks::internal::report::wording::advice::reason(&AdviceGoal::default(), &choice)
            .contains("it is the smallest team")
    );
}

#[test]
fn candidates_without_prices_cost_their_input_plus_output_tokens() {
    let file = parse("workload: { tasks: [{ id: a }] }");
    let sweep = Sweep::new(&file, 2).run(&|_| ()).expect("a valid sweep");
    let mut row = sweep.rows[0].clone();
    for (metric, summary) in METRICS.iter().zip(&mut row.metrics) {
        let mean = match metric.name {
            "input_tokens" => 3_000.0,
            "output_tokens" => 200.0,
            "cost" => 0.0,
            _ => continue,
        };
        summary.as_mut().expect("the runs complete").mean = mean;
    }

    assert_eq!(Candidate::from_points([&row])[0].cost, 3_200.0);
}

/// Returns the team size and the figures of a headline. Only some screens add the architecture and the speedup.
fn team_and_figures(headline: &str) -> (Vec<&str>, &str) {
    let (team, figures) = headline.rsplit_once(": ").expect("a team and its figures");
    let figures = figures.split(", ").next().unwrap_or_default();
    (team.split(' ').take(2).collect(), figures.trim_end_matches('.'))
}

/// Asserts that all commands and their pages start with the same advice, and returns the first line of the sweep.
fn common_headline(folder: &TempDir, arguments: &str) -> String {
    let run = |line: String| brooks(&line).within(folder.path()).run().done();
    let sweep = run(format!("sweep {arguments} -o out"));
    let start = sweep.lines().next().expect("a headline");
    for command in
        [format!("optimal {arguments} --html"), format!("compare {arguments} --html"), "report out -o".into()]
    {
        let text = run(format!("{command} page.html"));
        let headline = text.lines().next().expect("a headline");
        // `optimal` goes on with the range of the runs.
        let advice = headline.split_once(" on average").map_or(headline.to_owned(), |(advice, _)| format!("{advice}."));
        assert_eq!(team_and_figures(&advice), team_and_figures(start), "{command}");
        let page = std::fs::read_to_string(folder.path().join("page.html")).expect("a page");
        assert!(page.contains(headline), "{command}");
    }
    start.to_owned()
}

#[test]
fn commands_print_the_same_advice_headline() {
    let headline = common_headline(&TempDir::new().expect("a folder"), "hello -n 1,4,6,8 -a self_claim,lead_dynamic");
    assert!(headline.starts_with("Use 6 agents") && headline.contains('$'), "{headline}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn recorded_team_speedups_in_a_profile_change_the_advice_of_every_command() {
    let text = include_bytes!("../../../../scenarios/profiles/gpt-5.2.yaml");
    let mut profile = LearnedProfile::parse("p.yaml", text).unwrap_or_else(|problems| panic!("{problems}"));
    for (recorded, expected) in [(0.5, "Use 1 agent"), (3.0, "Use 3 agents")] {
        let group = |name: &str| TeamGroup {
            architecture: "preassigned".into(),
            name: name.into(),
            speedups: vec![(recorded, 1.5)],
        };
        profile.teams = ["a", "b", "c", "d"].map(group).to_vec();
        let folder = TempDir::new().expect("a folder");
        std::fs::write(folder.path().join("p.yaml"), profile.to_yaml("p", "o")).expect("written");
        let scenario = "workload: {amdahl: {tasks: 20, parallel_fraction: 0.9}}\nteam: {profile: p.yaml}\n\
                        architecture: preassigned\npacing: rounds\nbaseline: self\n";
        std::fs::write(folder.path().join("job.yaml"), scenario).expect("written");
        let headline = common_headline(&folder, "job.yaml -n 1,3 -a preassigned");
        assert!(headline.starts_with(expected), "{headline}");
    }
}

#[test]
fn sweep_opens_with_a_headline_that_suits_the_kind_of_scenario() {
    for (line, expected) in [
        ("conflicts -r 10", "Use 4 agents with consistency=lock: "),
        ("lost-update", "Use 2 agents with consistency=lock: "),
        ("amdahl", "The best team depends on the serial share: use 6 to 12 agents.\n"),
        ("published/error-propagation -r 30", "The quality ranges from "),
        ("hello -n 2 -a lead_dynamic,contract_net -r 10", "One agent is faster than the best team tried"),
    ] {
        let text = brooks(&format!("sweep {line}")).run().done();
        assert!(text.starts_with(expected), "{text}");
    }
}

#[test]
fn reported_range_covers_80_percent_of_runs() {
    let folder = TempDir::new().expect("a folder");
    let line = "sweep hello -n 1,4 -a self_claim -o out --per-run jsonl --format json";
    let answer = &brooks(line).within(folder.path()).run().json()["answer"];
    let [low, high] = ["p10", "p90"].map(|end| answer["advised"][0]["time_s"][end].as_f64().expect("seconds"));
    let shown = [low, high].map(brooks::internal::report::render::number::seconds).join(" to ");
    let screen = brooks("sweep hello -n 1,4 -a self_claim -v").run().done();
    assert!(screen.contains(&shown), "{screen}");
    let runs = std::fs::read_to_string(folder.path().join("out/runs.jsonl")).expect("runs");
    let runs = runs.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).expect("a run"));
    let times = runs.filter(|run| run["agents"] == 4).filter_map(|run| run["makespan_s"].as_f64());
    assert_eq!(times.filter(|time| (low..=high).contains(time)).count(), 80);
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_labels_its_figures() {
    let short = brooks("sweep hello -r 10").run().done();
    assert!(short.contains("s * ") && !short.contains('['), "{short}");
    assert!(short.lines().all(|line| line.chars().count() <= 110), "{short}");
    for (line, expected) in [
        ("hello -n 2 -v", "brackets are 95 % confidence intervals of the mean"),
        ("hello -n 2 -v", "Only one team size was run"),
        ("hello -n 2 --set baseline=self", "speedup vs own n=1"),
        ("hello -n 4 --set workload.amdahl.free=beside -v", "the speedup exceeds Amdahl's law"),
    ] {
        let text = brooks(&format!("sweep {line} -r 10")).run().done();
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn help_starts_with_a_command_to_run() {
    let help = brooks("--help").run().done();
    assert!(
        help.lines().find(|line| line.starts_with("  ")).is_some_and(|line| line.starts_with("  brooks sweep --tasks")),
        "{help}"
    );
}

#[test]
fn debate_accepts_from_1_to_1000_rounds() {
    let run = |rounds: &str| {
        brooks(&["run", "hello", "--format", "json", "-a", &format!("{{debate: {{rounds: {rounds}}}}}")]).run()
    };
    let deliveries = |rounds| run(rounds).json()["metrics"]["deliveries"].as_u64().expect("a count");
    // Each of four agents hears three others in every round.
    assert_eq!(deliveries("11") - deliveries("4"), 7 * 12);
    for wrong in ["0", "2.5", "many", "1001"] {
        run(wrong).fails(2, "1 to 1000");
    }
}

#[test]
fn sweep_reports_speedups_along_a_profile_axis() {
    for axis in ["team.profile.error_rate=0,0.1", "team.members[0].name=a,b"] {
        let sweep = brooks(&format!("sweep specialists -n 2,6 -r 3 --axis {axis} --format json")).run().json();
        let rows = sweep["rows"].as_array().expect("rows");
        assert_eq!(rows.iter().filter(|row| row["speedup.mean"].as_f64() > Some(1.0)).count(), 4, "{axis}");
    }
}
