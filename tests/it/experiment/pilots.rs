//! Votes from a pilot: its reader, the fit, the advice, and the shared difficulty of tasks.

use std::fmt::Write as _;

use brooks::internal::commands::open_inspect_pilot;
use brooks::{ScenarioFile, no_files};
use serde_json::{Value, json};

use crate::oracles::voting::majority_beta;
use crate::support::binary::{Ran, brooks};
use crate::support::json::{assert_near, column};
use crate::support::notes::Notes;

const EXAMPLE: &str = include_str!("../../../docs/annex/examples/answers.csv");
const MIX: &str = "team.members=[{profile: large}, {profile: small}]";

/// Runs a command on one file.
fn run(command: &str, (name, text): (&str, &str), options: &[&str]) -> Ran {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join(name), text).expect("written");
    brooks(&[&[command, name], options].concat()[..]).within(&folder).run()
}

fn sweep(text: &str, options: &[&str]) -> Value {
    run("sweep", ("a.csv", text), &[options, &["--format", "json"]].concat()).json()
}

/// Returns a pilot of one model. Each word is a task with a letter for each answer, of which `a` is right.
fn pilot(tasks: &str) -> String {
    let mut text = "task,model,answer,right\n".to_owned();
    for (task, answers) in tasks.split_whitespace().enumerate() {
        for answer in answers.chars() {
            let _ = writeln!(text, "{task},m,{answer},{}", u8::from(answer == 'a'));
        }
    }
    text
}

#[test]
fn pilot_fit_recovers_error_rate_and_correlation() {
    // Half of the answers are wrong. Both are wrong in 3 of 8 tasks, so the correlation is (3/8 - 1/4) / (1/4).
    let sweep = sweep(
        &pilot("aa aa aa ab ba bb bb bc"),
        &["--axis", "agreement.of=1,2", "--set", "agreement.vote=first_right"],
    );
    let fit = &sweep["fits"][0];
    assert_eq!((fit["error_rate"].as_f64(), fit["error_correlation"].as_f64()), (Some(0.5), Some(0.5)));
    // Wrong answers agree with probability (2 + 0.5) / (3 + 1), which is 0.25 / 1 + 0.75 / 2.
    assert_eq!(fit["agreement.options"].as_f64(), Some(1.75));
    let quality = column(&sweep, "quality.mean");
    assert!((quality[0] - 0.5).abs() < 1e-9 && (quality[1] - 5.0 / 8.0).abs() < 1e-3, "{quality:?}");
}

#[test]
fn plurality_vote_between_two_options_matches_the_beta_binomial_formula() {
    let options = ["-n", "9", "--set", "error_correlation=0.391", "--set", "agreement.options=1"];
    let quality = column(&sweep(&pilot("aa aa aa ab bb"), &options), "quality.mean");
    assert!((quality[0] - majority_beta(0.7, 0.391, 9)).abs() < 1e-3, "{quality:?}");
}

#[test]
#[ignore = "left to CI: a large sample"]
fn slow_the_accuracy_of_simulated_votes_matches_the_closed_form() {
    for team in ["profile=small", MIX] {
        let options = ["--set", team, "--set", "agreement.of=6", "--axis", "agreement.vote=plurality,first_right"];
        // With a stated correlation, the closed form uses the model of the simulation instead of the mixture.
        let options = [&options[..], &["--set", "error_correlation=0.4"]].concat();
        let computed = column(&sweep(EXAMPLE, &options), "quality.mean");
        let simulated = sweep(EXAMPLE, &[&options[..], &["--independent", "-r", "200"]].concat());
        for (row, (mean, high)) in
            column(&simulated, "quality.mean").iter().zip(column(&simulated, "quality.ci95_high")).enumerate()
        {
            assert!((mean - computed[row]).abs() < 1.7 * (high - mean), "{team}: {mean} is not {}", computed[row]);
        }
    }
}

#[test]
fn error_correlation_applies_across_different_profiles() {
    let members: Vec<String> =
        (1..=5).map(|n| format!("{{profile: {{name: m{n}, error_rate: 0.3, detection: 0}}}}")).collect();
    let text = format!(
        "workload: {{amdahl: {{tasks: 500, parallel_fraction: 1}}}}\nteam: {{members: [{}]}}\nagreement: {{of: 5}}\n\
         error_correlation: 0.55\nsweep: {{agents: [5]}}",
        members.join(", ")
    );
    let quality = column(&run("sweep", ("s.yaml", &text), &["-r", "8", "--format", "json"]).json(), "quality.mean")[0];
    // Independent profiles would reach 0.837.
    assert!((quality - majority_beta(0.7, 0.55, 5)).abs() < 0.025, "{quality}");
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn slow_a_run_with_independent_votes_says_what_quality_correlated_votes_would_give() {
    let text = "workload: {amdahl: {tasks: 100, parallel_fraction: 1}}\nagreement: {of: 9}\n\
                team: {agents: 3, profile: {error_rate: 0.3, detection: 0}}";
    let notes = |options: &[&str]| {
        Notes::from_json(&run("run", ("s.yaml", text), &[options, &["--format", "json"]].concat()).json())
    };
    let unstated = notes(&[]);
    let note = unstated.assert_has("independent-errors", &["error_correlation: 0.55", "9 answers"]);
    let (_, quality) = note.text().split_once("about ").expect("a quality");
    assert!(
        (quality[..2].parse::<f64>().expect("a number") - 100.0 * majority_beta(0.7, 0.55, 9)).abs() < 2.0,
        "{note}"
    );
    for stated in ["error_correlation=0", "agreement.correlation.rho=0.3"] {
        assert!(!notes(&["--set", stated]).mention("independent"), "{stated}");
    }
    let mixed = notes(&["--set", "agreement.correlation.rho=0.3", "--set", "team.members=[{profile: plain}]"]);
    mixed.assert_has("independent-errors", &["different profiles"]);
}

#[test]
fn vote_advice_depends_on_error_correlation() {
    let advice = |tasks: &str| sweep(&pilot(&tasks.repeat(10)), &["-n", "1,5,9"])["advice"][0].take();

    let correlated = advice("aaa aaa bbb ");
    assert_eq!([&correlated["agreement.of"], &correlated["models"]], [&json!(1), &json!(["m"])]);
    assert_near(&correlated["quality"]["mean"], 2.0 / 3.0, 1e-3);

    let independent = advice("aab aca daa ");
    assert_eq!([&independent["agreement.of"], &independent["models"]], [&json!(9), &json!(["m"])]);
}

#[test]
fn pilot_advises_most_accurate_model_unless_voting_is_clearly_better() {
    // `m` is right on 70 % of the tasks every time. `n` is right on two of three answers to any task, so votes fix it.
    let both = |times: usize| {
        let other = pilot(&"aab aca daa aae afa gaa aah aia jaa aak ".repeat(times)).replace(",m,", ",n,");
        let text =
            pilot(&"aaa aaa aaa aaa aaa aaa aaa bbb bbb bbb ".repeat(times)) + other.split_once('\n').expect("rows").1;
        sweep(&text, &["--axis", "profile=m,n", "-n", "1,9"])["advice"][0].clone()
    };
    assert_eq!((&both(10)["models"], &both(10)["agreement.of"]), (&json!(["n"]), &json!(9)));
    let small = pilot("aaa aaa aaa bbb") + "0,n,a,1\n0,n,b,0\n1,n,a,1\n1,n,a,1\n2,n,a,1\n2,n,c,0\n3,n,a,1\n3,n,b,0\n";
    let advice = &sweep(&small, &["--axis", "profile=m,n", "-n", "1,9"])["advice"][0];
    assert_eq!(advice["models"], json!(["m"]), "{advice}");
}

#[test]
fn pilot_advises_against_voting_when_wrong_answers_agree() {
    let text = pilot(&"aaaaa aaaaa aaaaa aaaaa bbbbb abbbb abbbb aabbb aabbb aaabb ".repeat(20));
    let sweep = sweep(&text, &["-n", "1,3,5,9"]);
    assert_eq!(sweep["advice"][0]["agreement.of"], 1);
    assert!(column(&sweep, "gain.mean")[3] < -0.02, "{sweep}");
    // Three of five answers hold two right ones in 3 of 10 draws if two are right, and in 7 if three are.
    for (row, right) in [(0, 5.8), (1, 4.0 + 0.3 + 0.3 + 0.7), (2, 5.0)] {
        let recorded = sweep["rows"][row]["quality.recorded"].as_f64().expect("recorded");
        assert!((recorded - right / 10.0).abs() < 1e-9, "{row}: {recorded}");
    }
    assert!(sweep["rows"][3]["quality.recorded"].is_null());
}

#[test]
fn pilot_weights_tasks_equally_regardless_of_answer_count() {
    let text = pilot(&"aa aa aa bbbbbbbbbbbb ".repeat(5));
    for rule in ["agreement.vote=plurality", "agreement.vote=first_right"] {
        let quality = column(&sweep(&text, &["-n", "1,5", "--set", rule]), "quality.mean");
        assert!((quality[0] - 0.75).abs() < 1e-9 && (quality[1] - 0.75).abs() < 0.01, "{quality:?}");
    }
}

#[test]
fn pilot_accuracy_ignores_extra_answers_sampled_after_mistakes() {
    // Of the first two answers, 60 % are right. Counting all answers would give 72 %.
    let sweep = sweep(&pilot(&"aa aa abaaaaaaba baaacaaaaa bb ".repeat(5)), &["-n", "1"]);
    assert!((column(&sweep, "quality.mean")[0] - 0.6).abs() < 1e-9, "{sweep}");
    assert!(sweep["notes"].to_string().contains("only after mistakes"));
}

#[test]
fn pilot_advises_much_cheaper_model_with_similar_accuracy() {
    let advice = |cost: &str| {
        let mut text = "task,model,right,cost\n".to_owned();
        for task in (0..200).flat_map(|task| [task; 2]) {
            let _ =
                writeln!(text, "{task},large,{},0.45\n{task},small,{},{cost}", u8::from(task > 0), u8::from(task > 1));
        }
        sweep(&text, &["-n", "1,3"])["advice"][0].clone()
    };
    let cheap = advice("0.05");
    assert_eq!(cheap["models"], json!(["small"]));
    assert!(
        cheap["text"].as_str().expect("a text").contains("large would give 99.5 %, for 9 times the cost"),
        "{cheap}"
    );
    assert_eq!(advice("0.40")["models"], json!(["large"]));
}

fn closed_form(file: ScenarioFile) -> Option<serde_json::Value> {
    brooks::Job::from(file).answer_without_runs().expect("valid").map(|answer| answer.to_json())
}

#[test]
fn pilot_advice_is_the_same_from_library_and_command() {
    let text = pilot("aa ab bb ac");
    let file = ScenarioFile::parse("a.csv", text.as_bytes(), &no_files()).expect("a pilot");
    let answer = closed_form(file).expect("a closed form");
    assert_eq!(answer["advice"][0]["text"], sweep(&text, &[])["advice"][0]["text"]);
}

#[test]
fn pilot_file_is_recognised_when_its_folder_name_contains_a_dot() {
    for path in ["./answers", "pilots.v2/answers"] {
        let file = ScenarioFile::parse(path, pilot("aa ab bb ac").as_bytes(), &no_files()).expect(path);
        assert!(closed_form(file).is_some(), "{path}");
    }
}

#[test]
fn pilot_without_errors_gives_accuracy_lower_bound_below_one() {
    let sweep = sweep(&pilot(&"aaa ".repeat(20)), &["-n", "1"]);
    assert!((0.8..0.97).contains(&column(&sweep, "quality.ci90_low")[0]), "{sweep}");
}

#[test]
fn pilot_lists_parameters_it_cannot_estimate_as_assumptions() {
    let assumed = |text: &str| sweep(text, &["-n", "3"])["assumptions"].to_string();
    assert!(assumed(&pilot("a a b a")).contains("error_correlation 0.55"));
    assert!(assumed(&pilot("aa ab bb").replace("answer", "other")).contains("agreement.options 3"));
    assert_eq!(assumed(&pilot("aa ab bb")), "[]");
    let free_text = "task,answer,right\n1,yes it is,1\n1,it is,1\n2,no,0\n2,never,0\n";
    assert!(run("sweep", ("a.csv", free_text), &["-n", "3"]).stderr.contains("the texts are not used"));
}

#[test]
fn pilot_accepts_common_separators_headers_and_booleans() {
    let text = pilot("aa ab bb ac");
    let expected = sweep(&text, &["-n", "3"])["rows"].clone();
    for (right, wrong, separator) in [("true", "false", ";"), ("C", "I", "\t"), ("1.0", "0.0", ","), ("Yes", "No", ",")]
    {
        let text = text.replace(",1\n", &format!(",{right}\r\n")).replace(",0\n", &format!(",{wrong}\r\n"));
        let text = text.replace("task,model,answer,right", "\u{feff}Question ID,Model,Prediction,isCorrect");
        assert_eq!(sweep(&text.replace(',', separator), &["-n", "3"])["rows"], expected, "{right}");
    }
}

#[test]
fn pilot_errors_name_the_bad_column_cell_or_model() {
    let text = pilot("aa ab bb");
    let fails =
        |text: &str, options: &[&str], expected: &str| run("sweep", ("a.csv", text), options).fails(2, expected);
    fails(&text.replace("right", "mark"), &[], "whether an answer is right; not recognised: mark");
    fails(&text.replace("task", "puzzle"), &[], "names the task; not recognised: puzzle");
    fails(&text.replacen(",0\n", ",0.5\n", 1), &[], "a.csv:5: right: \"0.5\"");
    fails(&text, &["--set", "profile=plain"], "the pilot has no model \"plain\"");
}

#[test]
fn pilot_model_shadows_built_in_profile() {
    let text = pilot("bb bb").replace(",m,", ",gpt-5.2,");
    let sweep = sweep(&text, &["--set", "profile=gpt-5.2", "--set", "agreement.of=1", "--independent", "-r", "2"]);
    assert_eq!(column(&sweep, "quality.mean"), [0.0]);
}

#[test]
fn inspect_ai_log_with_epochs_is_read_as_pilot() {
    let tasks = "aa ab bb ac";
    let mut samples = Vec::new();
    for (id, answers) in tasks.split(' ').enumerate() {
        samples.extend((1..).zip(answers.chars()).map(|(epoch, answer)| {
            let score = json!({ "value": if answer == 'a' { "C" } else { "I" }, "answer": answer });
            let usage = json!({ "m": { "input_tokens": 30, "output_tokens": 70 }, "grader": { "input_tokens": 9 } });
            json!({ "id": id, "epoch": epoch, "scores": { "match": score }, "model_usage": usage })
        }));
    }
    let eval = json!({ "task": "t", "task_id": "t", "model": "m", "packages": { "inspect_ai": "0.3.200" } });
    let log = json!({ "eval": eval, "samples": samples }).to_string();
    let options = ["--axis", "agreement.of=1,5"];
    let of_log = run("sweep", ("log.json", &log), &[&options[..], &["--format", "json"]].concat()).json();
    assert_eq!(column(&of_log, "quality.mean"), column(&sweep(&pilot(tasks), &options), "quality.mean"));
    assert_eq!(column(&of_log, "tokens_per_task"), [100.0, 500.0]);
    let open = |text: &str| open_inspect_pilot("log.json", text.into(), &no_files()).expect("valid");
    let answer = closed_form(open(&log).expect("a pilot")).expect("a pilot");
    assert_eq!(answer["fits"][0]["error_rate"], 0.5);
    assert!(open(&log.replace(r#""epoch":2"#, r#""epoch":1"#)).is_none());
}

#[test]
fn pilot_accepts_empty_but_not_partly_filled_model_column() {
    let named = pilot("aa ab bb ac");
    let ran = run("sweep", ("a.csv", &named.replace(",m,", ",,")), &["--format", "json"]).exits(0);
    let answer: Value = serde_json::from_str(&ran.stdout).expect("JSON");
    assert_eq!(column(&answer, "quality.mean"), column(&sweep(&named, &[]), "quality.mean"));
    assert!(ran.stderr.contains("the column model is empty"), "{}", ran.stderr);
    let ran = run("sweep", ("a.csv", &named.replacen(",m,", ",,", 1)), &[]).exits(2);
    assert!(ran.stderr.contains("a.csv:2: model: no value"), "{}", ran.stderr);
}

#[test]
fn pilot_html_plots_accuracy_against_cost_with_escaped_names() {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("a.csv"), EXAMPLE.replace("large", "<b>x")).expect("written");
    brooks("sweep a.csv -n 1,3 --set prices.output=10 --html a.html -o out").within(&folder).run().done();
    let read = |name: &str| std::fs::read_to_string(folder.path().join(name)).expect(name);
    assert!(read("a.html").contains("Accuracy against cost per task") && !read("a.html").contains("<b>x"));
    assert!(read("out/curve.svg").contains("&lt;b&gt;x") && read("out/sweep.csv").starts_with("team,agreement.vote,"));
    assert_eq!(read("out/sweep.csv").lines().filter(|row| row.ends_with(",true")).count(), 1);
}

#[test]
fn number_of_answer_options_is_not_listed_as_assumed_for_two_way_verdicts() {
    let row = |at: usize| {
        let task = at / 3;
        let reviewer = at % 3;
        let is_right = !task.is_multiple_of(5) && task % 7 != reviewer;
        let verdict = if is_right == task.is_multiple_of(2) { "approve" } else { "reject" };
        format!("{task},model{reviewer},{verdict},{is_right}\n")
    };
    let folder = tempfile::tempdir().expect("a folder");
    let text = format!("pr_id,reviewer,verdict,correct\n{}", (0..105).map(row).collect::<String>());
    std::fs::write(folder.path().join("panel.csv"), text).expect("written");
    let answer = brooks("sweep panel.csv -n 1,3 --format json").within(&folder).run().json();
    assert_eq!(answer["columns"]["model"][0], "reviewer");
    assert_eq!(answer["columns"]["answer"][0], "verdict");
    assert!(!answer["doubts"].to_string().contains("agreement.options"), "{}", answer["doubts"]);
}
