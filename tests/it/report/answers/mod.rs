//! Answers that people act on: the first line is the advice, and commands agree with each other.

mod advice;
mod degenerate;
mod explorer;
mod full_tables;
mod laws;
mod one_value;
mod pictures;
mod summary;
mod verdicts;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::json::{finding, number};

/// "fastest with 64" where 16 is as good; "more agents may be better" beside "more buy nothing".
#[test]
#[ignore = "left to CI: runs many commands"]
fn sweep_optimal_and_report_advise_the_same_team() {
    let folder = TempDir::new().expect("a folder");
    for scenario in ["hello", "specialists", "lead-bottleneck"] {
        let sweep = brooks(&format!("sweep {scenario} --set diagnosis.runs=0 --format json")).run().json();
        let advice = &sweep["advice"][0];
        let optimal = brooks(&format!("optimal {scenario} --set diagnosis.runs=0 --format json")).run().json();
        let advised = &optimal["advised"];
        let range = number(&advice["agents_least"])..=number(&advice["agents"]);
        assert!(range.contains(&number(&advised["agents"])), "{scenario}: {advice} and {advised}");
        assert_eq!(advice["architecture"].as_str().map(first_word), advised["architecture"].as_str().map(first_word));
        let text = brooks(&format!("sweep {scenario} --set diagnosis.runs=0 -o {scenario}"))
            .within(folder.path())
            .run()
            .done();
        let report = brooks(&format!("report {scenario}")).within(folder.path()).run().done();
        assert_eq!(text.lines().next(), report.lines().next(), "{scenario}");
        assert!(text.starts_with("Use "), "{text}");
    }
}

fn first_word(name: &str) -> &str {
    name.split(' ').next().unwrap_or_default()
}

/// `run` said 2.37, `compare` 3.57 and `sweep` 1.78 for the same team, all over one agent alone.
#[test]
#[ignore = "left to CI: runs many commands"]
fn commands_agree_on_speedup() {
    for (scenario, architecture, agents) in
        [("hello", "self_claim", 4), ("paper", "self_claim", 3), ("paper", "preassigned", 4)]
    {
        let line = format!("{scenario} -n {agents} -a {architecture} --set diagnosis.runs=0 --format json");
        let run = brooks(&format!("run {line}")).run().json();
        let compared = brooks(&format!("compare {line}")).run().json();
        let swept = brooks(&format!(
            "sweep {line} --set workload.amdahl.parallel_fraction={}",
            if scenario == "paper" { "0.9 --set team.profile=sonnet-like" } else { "0.75" }
        ))
        .run()
        .json();
        let all = [
            &run["mean_speedup"]["mean"],
            &compared["comparisons"][0]["architectures"][0]["speedup"]["mean"],
            &swept["rows"][0]["speedup.mean"],
        ];
        assert!(all.iter().all(|speedup| *speedup == all[0] && speedup.is_number()), "{line}: {all:?}");
        // The scenario `paper` names another baseline, as its study does.
        let baseline = if scenario == "paper" { "self" } else { "solo" };
        assert_eq!(run["baseline"], baseline);
        assert!(swept["baseline"].as_str().is_some_and(|name| name.starts_with(baseline)), "{}", swept["baseline"]);
    }
}

/// `run` said 6.60 and `compare` 1.00 of a team whose work grows with it.
#[test]
fn run_and_compare_agree_on_token_multiplier() {
    let run = brooks("run gustafson -n 8 --format json").run().json();
    let compared = brooks("compare gustafson -n 8 -a preassigned --format json").run().json();
    let compared = number(&compared["comparisons"][0]["architectures"][0]["token_multiplier"]);
    assert!((number(&run["token_multiplier"]) - compared).abs() < 0.01, "{} and {compared}", run["token_multiplier"]);
}

/// Every limit was called a lack of time.
#[test]
fn stopped_run_names_the_limit_reached() {
    for (limit, name) in [("cost=0.3", "cost ($0.30)"), ("tokens=100000", "tokens (100 k)"), ("calls=10", "calls (10)")]
    {
        let line = format!("run hello --set limits.{limit}");
        let text = brooks(&line).run().done();
        assert!(text.contains(&format!("agents stopped at limits.{name} after 5m ")), "{text}");
        assert!(text.contains("What would help: raise the limit, or "), "{text}");
        assert_eq!(brooks(&format!("{line} --format json")).run().json()["ending"], "out_of_time");
    }
    assert!(brooks("run hello --set limits.time=60s").run().done().contains("ran out of time after 1m 00s"));
}

/// A higher limit was advised to teams that never get a task done.
#[test]
fn run_explains_when_no_attempt_can_succeed() {
    for rate in ["error_rate", "crash_rate", "no_progress"] {
        for limit in ["calls=100", "time=10m"] {
            let certain = format!("run hello --set team.profile.{rate}=1 --set limits.{limit}");
            let text = brooks(&certain).run().done();
            assert!(text.contains(&format!("{rate} below 1: no attempt can succeed")), "{text}");
        }
    }
    let detected = "run hello --set team.profile.error_rate=0.9 --set limits.calls=100";
    assert!(!brooks(detected).run().done().contains("no attempt can succeed"));
}

#[test]
fn run_suggests_another_architecture_when_fixed_assignment_is_the_bottleneck() {
    let text = brooks("run amdahl -n 4 -a pipeline").run().done();
    assert!(text.lines().any(|line| line.starts_with("Bottleneck") && line.contains("the fixed assignment")), "{text}");

    let run = brooks("run amdahl -n 4 -a pipeline --format json").run().json();
    let setting = finding(&run, "remedy")["set"][0].as_str().expect("a setting");
    assert!(setting.starts_with("architecture="), "{setting}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn naming_an_architecture_keeps_the_parameters_that_the_scenario_gives_it() {
    let variant = "self_claim (claims: at_commit, announce: everybody)";
    for command in ["run", "sweep", "compare"] {
        let text = brooks(&format!("{command} paper -a self_claim -n 3 -v --set diagnosis.runs=0")).run().done();
        assert!(text.contains(variant), "{command}: {text}");
    }
    let stated =
        brooks(&["run", "paper", "-v", "-n", "3", "-a", "{ self_claim: { claims: at_decision } }"]).run().done();
    assert!(stated.contains("self_claim (claims: at_decision)"), "{stated}");
}

/// Teams of which 3 of 60 runs completed were called the cheapest.
#[test]
fn sweep_avoids_advising_slower_or_unreliable_teams() {
    let slower = brooks("sweep lost-update -n 1,2 --set consistency=optimistic").run().done();
    assert!(slower.starts_with("Use 1 agent: "), "{slower}");
    assert!(slower.contains("It is the fastest"), "{slower}");
    let rare =
        brooks("sweep paper --set team.profile=sonnet-like -a self_claim --set workload.amdahl.parallel_fraction=0.9")
            .run()
            .done();
    assert!(
        rare.contains("No team completes 99 % of its runs, so none is advised") && !rare.contains("cheapest"),
        "{rare}"
    );
}

/// Commands whose tables and verdicts are read for words.
const READ: [&str; 17] = [
    "run hello",
    "run hello -a lead_dynamic",
    "run paper",
    "sweep hello",
    "sweep conflicts -v",
    "sweep lost-update",
    "sweep retry-storm -r 3",
    "sweep discovery -r 20",
    "sweep gustafson",
    "compare paper -v",
    "compare lead-bottleneck -n 4,8",
    "optimal hello -v",
    "optimal paper --deadline 5m --max-agents 4",
    "plan hello",
    "check hello --baselines baselines",
    "sweep hello --sensitivity morris:8 -r 5 --of cost",
    "infer-p --t1 45m --tn 19m --n 3",
];
/// What the commands of `READ` print.
static SCREENS: LazyLock<[String; READ.len()]> = LazyLock::new(|| READ.map(|command| brooks(command).run().stdout));

#[test]
#[ignore = "left to CI: runs many commands"]
fn explain_command_covers_every_term_used_in_tables() {
    let mut words: BTreeMap<String, &str> = BTreeMap::new();
    for (command, text) in READ.into_iter().zip(SCREENS.iter()) {
        assert!(
            !text.split([' ', '[', ',', ']']).any(|word| ["NaN", "inf", "-inf"].contains(&word)),
            "{command}: {text}"
        );
        // Some screens define a title themselves.
        let is_defined = |word: &String| text.contains(&format!("\"{}\" is ", word.trim_end_matches(" [95 %]")));
        for word in printed(text).into_iter().filter(|word| !is_defined(word)) {
            words.entry(word).or_insert(command);
        }
    }
    assert!(words.len() > 40, "{words:?}");
    let is_unknown = |word: &String| brooks(&["explain", word.as_str()]).run().code != 0;
    let unknown: Vec<_> = words.into_iter().filter(|(word, _)| is_unknown(word)).collect();
    assert!(unknown.is_empty(), "{unknown:?}");
}

/// Titles of the columns, causes in the last column, and the names of figures.
fn printed(text: &str) -> Vec<String> {
    let lines: Vec<&str> = text.lines().collect();
    let mut words = Vec::new();
    let mut has_causes = false;
    for (index, line) in lines.iter().enumerate().filter(|(_, line)| line.starts_with("  ")) {
        let cells: Vec<&str> = line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect();
        // The line above the titles of a grid names its curves, and so does the head of a table of verdicts.
        let names_curves =
            line.starts_with("  at ") || lines.get(index + 1).is_some_and(|next| next.starts_with("  agents  "));
        let is_first = index > 0 && lines[index - 1].is_empty() && !names_curves;
        let has_figures = cells.iter().all(|cell| cell.contains(|c: char| c.is_ascii_digit()));
        has_causes &= !line.ends_with('.');
        if line.contains('│') {
            continue;
        }
        if is_first && !has_figures && cells.len() > 2 {
            has_causes = cells.last() == Some(&"most time besides work");
            // A title with a comma lists the settings of a curve.
            // The tables of architectures have team sizes in their heads.
            let is_size =
                |cell: &str| cell.parse::<u32>().is_ok() || cell.starts_with("with ") || cell.starts_with("median at ");
            let titles = cells.iter().filter(|cell| !cell.contains(", ") && !is_size(cell));
            words.extend(titles.map(|cell| cell.trim_start_matches("of ").trim_end_matches(" by agents").to_owned()));
        } else if has_causes {
            words.extend(cells.last().and_then(|cause| name(cause)));
        } else if let Some(class) =
            cells[0].strip_prefix(['█', 'x', '·', 'c', 's']).and_then(|rest| rest.strip_prefix(' '))
        {
            words.extend(name(class));
        }
    }
    words
}

/// The words before a figure: `no task` of `no task 9 %`.
fn name(cell: &str) -> Option<String> {
    let is_figure = |word: &&str| word.starts_with(|c: char| c.is_ascii_digit() || "$<–".contains(c));
    let words: Vec<&str> = cell.split(' ').take_while(|word| !is_figure(word)).collect();
    let words = if words.first() == Some(&"queue") { &words[..1] } else { &words[..] };
    (!words.is_empty()).then(|| words.join(" "))
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn tables_fit_the_terminal_unless_the_wide_flag_asks_for_all_columns() {
    let lists =
        ["list scenarios", "list anomalies", "list metrics"].map(|command| (command, brooks(command).run().stdout));
    for (command, text) in READ.into_iter().zip(SCREENS.iter().cloned()).chain(lists) {
        let widest = text.lines().filter(|line| line.starts_with("  ")).map(|line| line.chars().count()).max();
        assert!(widest.unwrap_or(0) <= 110, "{command}: {widest:?}\n{text}");
    }
    let narrow = brooks("compare paper -v").run().done();
    let wide = brooks("compare paper --wide").run().done();
    assert!(narrow.contains("shown with --wide") && !narrow.contains("  calls  "), "{narrow}");
    assert!(wide.contains("  calls  ") && !wide.contains("shown with --wide"), "{wide}");
}

#[test]
fn sweep_axis_range_keeps_units_in_every_sampling_design() {
    let latency = "--axis team.profile.latency=2s..10s";
    let points = |design: &str, axis: &str| {
        let sweep = brooks(&[
            "sweep",
            "hello",
            "-n",
            "2",
            "-a",
            "self_claim",
            "-r",
            "2",
            "--format",
            "json",
            "--axis",
            axis,
            "--design",
            design,
        ])
        .run()
        .json();
        let value = |row: &Value| row["team.profile.latency"].as_str().expect("a time").to_owned();
        sweep["rows"].as_array().expect("rows").iter().map(value).collect::<Vec<_>>()
    };
    assert_eq!(points("grid", "team.profile.latency=2s..10s by 4s"), ["2s", "6s", "10s"]);
    let spread = points("lhs:8", "team.profile.latency=2s..10s");
    let between = spread.iter().filter(|value| !["2s", "10s"].contains(&value.as_str()));
    assert!(between.count() >= 6, "{latency}: {spread:?}");
}

#[test]
fn sensitivity_reports_no_effect_on_constant_metric() {
    for method in ["morris:8", "sobol:16"] {
        let line = format!("sweep hello -r 3 --sensitivity {method} --of quality --set workload.draw=once");
        let text = brooks(&line).run().done();
        assert!(text.starts_with("No axis affects quality"), "{text}");
    }
}

#[test]
fn baseline_is_replaced_by_another_scenario_only_on_request() {
    let folder = TempDir::new().expect("a folder");
    let at = folder.path();
    let said = |line: &str| brooks(line).within(at).run();
    said("baseline record hello -n 1,2 -r 5").exits(0);
    std::fs::write(at.join("other.yaml"), "name: hello\nworkload: { chain: { tasks: 3 } }\n").expect("written");
    said("baseline record other.yaml -r 5").fails(2, "is the baseline of hello, not of other.yaml");
    said("baseline record hello -n 1,2 -r 6").exits(0);
    said("baseline record other.yaml -r 5 --replace").exits(0);
    // What `review` lists, `accept` takes by the name of the scenario.
    let baseline = at.join("baselines/hello.json");
    std::fs::copy(&baseline, at.join("baselines/hello.json.new")).expect("copied");
    said("baseline accept hello").exits(0);
    assert!(!at.join("baselines/hello.json.new").exists());
    said("baseline accept hello").fails(2, "hello.json.new");
}

#[test]
fn check_command_emits_a_github_annotation_for_every_failure() {
    let folder = TempDir::new().expect("a folder");
    let at = folder.path();
    std::fs::write(at.join("wrong.yaml"), "name: wrong\nworkload: { chain: { tasks: 3 } }\nteam: { agents: none }\n")
        .expect("written");
    std::fs::write(at.join("new.yaml"), "name: new\nworkload: { chain: { tasks: 3 } }\n").expect("written");
    for (line, code, annotation) in [
        ("check wrong.yaml --github", 2, "::error file=wrong.yaml,line=3,title=brooks check::"),
        ("check new.yaml --github", 3, "::error title=brooks check::"),
        ("check --github", 3, "::error title=brooks check::"),
    ] {
        let ran = brooks(line).within(at).run().exits(code);
        assert!(ran.stdout.starts_with(annotation), "{line}: {}", ran.stdout);
    }
}

#[test]
fn commented_out_keys_in_a_new_scenario_file_are_valid_when_uncommented() {
    let folder = TempDir::new().expect("a folder");
    let at = folder.path();
    brooks("new mine.yaml --from hello").within(at).run().exits(0);
    let text = std::fs::read_to_string(at.join("mine.yaml")).expect("written");
    let (_, more) = text.split_once("# More keys").expect("comments");
    let (top, inside): (Vec<&str>, Vec<&str>) = more
        .lines()
        .filter(|line| [": {", ": [", ": 0."].iter().any(|value| line.contains(value)))
        .partition(|line| !line.starts_with("#   "));
    assert_eq!((top.len(), inside.len()), (4, 2), "{more}");
    let plain = |lines: &[&str]| lines.iter().map(|line| line.replacen("# ", "", 1) + "\n").collect::<String>();
    let all = format!("workload: {{ chain: {{ tasks: 3 }} }}\n{}team:\n{}", plain(&top), plain(&inside));
    std::fs::write(at.join("all.yaml"), &all).expect("written");
    brooks("run all.yaml").within(at).run().exits(0);
}

#[test]
fn validate_command_accepts_the_name_of_a_built_in_profile() {
    let ran = brooks("validate sonnet-like no-such-runs").run();
    assert!(!ran.stderr.contains("sonnet-like: No such file"), "{}", ran.stderr);
    assert!(brooks("optimal hello --max-agents 2 --budget 0.70usd").run().done().starts_with("Use "));
}
