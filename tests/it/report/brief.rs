//! Every output of a sweep gives the answer of its screen, and limits are explained by what a user would see.

use serde_json::{Value, json};

use crate::support::binary::{brooks, done, fails};
use crate::support::text::flat;

/// Five slots make five agents best, which is not one of the default sizes.
const FIVE_SLOTS: &str = "sweep --tasks 40 --latency 12s --rate-limit concurrent=5 -r 2 --set diagnosis.runs=0";

fn column<'a>(csv: &'a str, name: &str) -> Vec<&'a str> {
    let mut lines = csv.lines().map(|line| line.split(',').collect::<Vec<_>>());
    let index = lines.next().unwrap().iter().position(|title| *title == name).unwrap();
    lines.map(|cells| cells[index]).collect()
}

#[test]
fn brief_table_is_the_same_in_csv_json_and_the_folder() {
    let folder = tempfile::TempDir::new().unwrap();
    let csv = brooks(&format!("{FIVE_SLOTS} --brief --format csv -o out")).within(&folder).run().done();
    let read = |name: &str| std::fs::read_to_string(folder.path().join("out").join(name)).unwrap();
    assert_eq!(csv, read("brief.csv"));
    assert_eq!(csv.lines().next().unwrap(), read("points.csv").lines().next().unwrap());

    assert!(column(&csv, "gunther_fitted").iter().all(|cell| cell.chars().filter(char::is_ascii_digit).count() <= 7));
    assert_eq!(column(&csv, "agents"), ["1", "2", "4", "5", "8", "16", "32", "40"]);
    assert_eq!(column(&csv, "advised").iter().position(|flag| *flag == "true"), Some(3));

    let document = brooks(&format!("{FIVE_SLOTS} --brief --format json")).run().json();
    assert_eq!(document["chosen"][0]["row"], 3);
    assert_eq!([&document["points"][3]["time_s"], &document["points"][3]["advised"]], [&json!(96), &json!(true)]);
    let verdicts: Vec<&Value> = document["verdicts"].as_array().unwrap().iter().map(|row| &row["verdict"]).collect();
    assert_eq!(verdicts, column(&read("verdicts.csv"), "verdict"));
}

#[test]
fn whole_json_starts_with_the_answer_and_its_summary_agrees() {
    let document = brooks(&format!("{FIVE_SLOTS} --format json")).run().json();
    let keys: Vec<&str> = document.as_object().unwrap().keys().map(String::as_str).collect();

    assert!(keys.windows(3).any(|keys| keys == ["headline", "chosen", "advice"]), "{keys:?}");
    assert_eq!(document["chosen"], document["answer"]["chosen"]);
    assert_eq!(document["summary"]["headline"][0], "Use 5 agents.");
    assert!(!document["summary"]["headline"].to_string().contains("tokens"), "the job states no tokens");
    let stated = brooks(&format!("{FIVE_SLOTS} -n 1,4,8 --format json")).run().json();
    assert_eq!(stated["summary"]["headline"][0], "Use 8 agents.");
}

#[test]
fn brief_json_has_the_assumptions_that_accompany_brief_csv() {
    let job = "sweep --tasks 20 --serial 5% --latency 20s --error-rate 0.1 -r 10 --brief --format";
    let beside_csv = flat(&brooks(&format!("{job} csv")).run().exits(0).stderr);
    let document = brooks(&format!("{job} json")).run().json();

    let notes = document["notes"].as_array().unwrap().iter().filter(|note| note["code"] == "assumed");
    let texts: Vec<&str> = notes.map(|note| note["text"].as_str().unwrap()).collect();
    assert!(!texts.is_empty() && texts.iter().all(|text| beside_csv.contains(&flat(text))), "{texts:?}");
}

#[test]
fn brief_says_when_it_has_no_effect_or_cannot_apply() {
    let ran = brooks(&format!("{FIVE_SLOTS} --brief")).run().exits(0);
    assert!(ran.stderr.contains("--brief has no effect without --format"), "{}", ran.stderr);

    fails("sweep hello --brief --dry-run", 2, "--brief");
    fails("sweep hello -n 1..101 --axis seed=1..100 --brief --format csv", 2, "30,300 points");
}

#[test]
fn paced_team_is_the_one_that_the_offered_settings_give() {
    let job = "sweep --tasks 100 --latency 10s --rate-limit 60 -r 2";
    let settings = "--set rate_limits.when_limited=wait --set rate_limits.burst=1";
    let text = flat(&done(job));
    let paced = flat(&done(&format!("{job} {settings}")));

    // A call starts every second, and the last one takes 10 s.
    assert!(paced.starts_with("Use 10 agents: 1m 49s"), "{paced}");
    assert!(text.contains(&format!("keeps to the limit's pace needs 10 agents and 1m 49s ({settings}).")), "{text}");
    assert!(!paced.contains("keeps to") && !text.contains("may come at once"), "{text}\n{paced}");
}

#[test]
fn quota_is_explained_only_if_it_runs_out() {
    let job = "sweep --tasks 30 --rate-limit 20/day -n 1,2 -r 2 --set diagnosis.runs=0";
    let text = flat(&done(&format!("{job} --latency 5s")));
    assert!(text.contains("The quota runs out after 20 of 30 tasks, at 1m 40s, and is renewed at 1d 00h."), "{text}");
    assert!(!text.contains("Larger teams"), "{text}");

    // Two agents finish only eight of these tasks a day.
    assert!(!done(&format!("{job} --latency 6h")).contains("runs out"));
}

#[test]
fn budget_says_how_often_it_is_exceeded_unless_that_is_rare() {
    // One task in two is done again, so the number of attempts is 10 on average, and above 11 in 27 % of the runs.
    let job = "sweep --tasks 5 --error-rate 0.5 --output-tokens 100 -n 1,5 --set diagnosis.runs=0 --budget";
    let text = flat(&done(&format!("{job} 1150tokens")));
    let (_, rest) = text.split_once("It exceeds the budget in ").expect(&text);
    let percent: u32 = rest.split(' ').next().unwrap().parse().unwrap();

    assert!(text.contains("tokens on average. It exceeds"), "{text}");
    assert!((17..=37).contains(&percent), "{text}");
    assert!(!done(&format!("{job} 3000tokens")).contains("exceeds"));
}
