//! Which columns of a table of graded answers are the task, the answer and the grade.

use brooks::{Job, ScenarioFile, no_files};
use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::notes::Notes;

/// Returns a row for each of three answers to 12 tasks.
fn rows(row: impl Fn(u32, u32) -> String) -> String {
    (0..36).map(|index| row(index / 3, index % 3) + "\n").collect()
}

fn read(name: &str, text: &str) -> Value {
    let file = ScenarioFile::parse(name, text.as_bytes(), &no_files()).unwrap_or_else(|error| panic!("{error}"));
    Job::from(file).answer_without_runs().expect("valid").expect("a pilot").to_json()
}

fn csv(header: &str, row: impl Fn(u32, u32) -> String) -> Value {
    read("a.csv", &format!("{header}\n{}", rows(row)))
}

fn warnings(sweep: &Value) -> String {
    let notes = sweep["notes"].as_array().expect("notes").iter().filter_map(Value::as_str);
    notes.filter(|note| note.starts_with("warning: ")).collect()
}

#[test]
fn answer_import_identifies_a_task_by_several_columns_when_needed() {
    for (header, expected) in [
        ("task,doc_id", json!(["doc_id", "task"])),
        ("dataset,question_id", json!(["dataset", "question_id"])),
        ("category,id", json!(["category", "id"])),
        ("task,id", json!(["id", "task"])),
    ] {
        let sweep = csv(&format!("{header},right"), |task, _| format!("set{},{},{}", task / 6, task % 6, task % 2));
        assert_eq!((&sweep["tasks"], &sweep["columns"]["task"], &*warnings(&sweep)), (&json!(12), &expected, ""));
    }
    let numbered = csv("id,task,sample_id,right", |task, nth| format!("{},{task},{nth},{}", 3 * task + nth, task % 2));
    assert_eq!((&numbered["columns"]["task"], &*warnings(&numbered)), (&json!(["task"]), ""));
}

#[test]
fn answer_import_splits_tasks_by_an_unknown_column_only_if_correct_answers_differ() {
    let row = |task: u32, _| format!("part{},{},{},{}", task / 6, task % 6, 100 + task, task % 2);
    let proven = csv("origin,task,target,right", row);
    assert_eq!((&proven["tasks"], &*warnings(&proven)), (&json!(12), ""));
    let unproven = csv("origin,task,output_tokens,right", row);
    assert!(unproven["tasks"] == 6 && warnings(&unproven).contains("with origin there would be 12"), "{unproven}");
}

#[test]
fn prefers_fine_grained_id_column_as_task() {
    let sweep = csv("task,nr,right", |task, _| format!("set{},{task},{}", task / 6, task % 2));
    assert_eq!((&sweep["columns"]["task"], &*warnings(&sweep)), (&json!(["nr"]), ""));
}

#[test]
fn warns_of_different_correct_answers_for_one_id() {
    let sweep = csv("task,answer,right", |task, _| format!("{},{task},1", task % 6));
    assert!(warnings(&sweep).contains("ids repeat across data sets"), "{sweep}");
}

#[test]
fn reference_column_is_not_read_as_answer() {
    let row = |task: u32, nth: u32| format!("{task},{task},{},{}", task + nth / 2, u8::from(nth < 2));
    let sweep = csv("task,answer,response,right", row);
    assert_eq!((&sweep["columns"]["answer"], &*warnings(&sweep)), (&json!(["response"]), ""));
    let sweep = csv("task,answer,other,right", row);
    assert!(sweep["columns"]["answer"].is_null() && warnings(&sweep).contains("taken for the reference"), "{sweep}");
}

#[test]
fn correct_option_column_is_not_read_as_grade() {
    let sweep =
        csv("task,correct,score", |task, nth| format!("{task},{},{}", ["A", "B", "C"][task as usize % 3], nth % 2));
    assert_eq!(sweep["columns"]["grade"], json!(["score"]));
}

#[test]
fn reply_scored_by_several_filters_counts_once() {
    let samples = |filter: &str, every: u32| {
        rows(|task, nth| {
            let score = u8::from(task % every == 0);
            let reply = [format!("{task}")];
            json!({ "doc_id": task, "filter": filter, "filtered_resps": reply, "exact_match": score, "run": nth })
                .to_string()
        })
    };
    let sweep = read("samples.jsonl", &(samples("strict-match", 4) + &samples("flexible-extract", 2)));
    assert_eq!(
        (&sweep["fits"][0]["error_rate"], &sweep["columns"]["answer"]),
        (&json!(0.75), &json!(["filtered_resps"]))
    );
    assert!(warnings(&sweep).contains("not \"flexible-extract\" (50 % right)"), "{sweep}");
}

#[test]
fn answer_import_treats_different_settings_as_separate_models() {
    let sweep = csv("task,model,temperature,right", |task, _| format!("{},m,{},{}", task % 6, task / 6, task / 6));
    assert_eq!(sweep["advice"][0]["models"], json!(["m temperature=1"]));
}

#[test]
fn warns_of_two_spellings_of_one_model() {
    let sweep = csv("task,model,right", |task, nth| format!("{task},{},1", if nth == 0 { "Large" } else { "large" }));
    Notes::from_json(&sweep).assert_warns("similar-model-names", &["Large and large "]);
}

#[test]
fn long_questions_and_answers_are_compared_in_full() {
    let long = "word ".repeat(200);
    let sweep = csv("question,answer,right", |task, nth| {
        format!("{long}{task},{}", if nth == 0 { "a,1".to_owned() } else { format!("{long},0") })
    });
    assert_eq!((&sweep["tasks"], &sweep["rows"][1]["quality.recorded"]), (&json!(12), &json!(0)));
}

#[test]
fn answer_tables_accept_grouped_numbers_and_nan() {
    for (written, tokens) in [("1.200", 1200.0), ("250.000", 250.0), ("1 200", 1200.0)] {
        let sweep = csv("task;right;tokens", |task, nth| format!("{task};{};{written}", nth % 2));
        assert_eq!(sweep["rows"][0]["tokens_per_task"], tokens, "{written}");
    }
    let with_nan =
        rows(|task, nth| format!(r#"{{"task": {task}, "model": "a\tb", "correct": {}, "seconds": NaN}}"#, nth % 2));
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("a.jsonl"), with_nan).expect("written");
    let report = brooks("sweep a.jsonl -n 1").within(&folder).run().done();
    assert!(report.contains("one answer of a b") && report.contains("task = task (12 tasks)"), "{report}");
}
