//! The command line, `Job`, scenarios and files in memory read a recording in the same way.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use brooks::internal::commands::{Changes, SortedFiles};
use brooks::internal::table::SourceFile;
use brooks::{Files, Job};
use serde_json::{Value, json};

use crate::support::binary::brooks;
use crate::support::files::project;
use crate::support::files::root;

const SESSION: &str = "docs/annex/session/7d0c2a51-6f0e-4b7e-9a43-2f6f5a0c9e11";
const TRACES: &str = "id,timestamp,name,userId,sessionId,input,output\n\
    a1,2026-05-28T20:26:40Z,chat,u,s,question,answer\nb2,2026-05-28T20:27:21Z,chat,u,s,question,answer\n";

/// Reads files, and lists folders too.
fn files() -> Files {
    Arc::new(|name| {
        if !name.ends_with('/') {
            return std::fs::read(name).map_err(|error| error.to_string());
        }
        let entries = std::fs::read_dir(name).map_err(|error| error.to_string())?.flatten();
        let line = |it: std::fs::DirEntry| {
            format!("{}{}", it.file_name().display(), if it.path().is_dir() { "/\n" } else { "\n" })
        };
        Ok(entries.map(line).collect::<String>().into_bytes())
    })
}

/// A request whose call starts two seconds before the span around it.
fn skewed() -> String {
    let at = |second: u32| format!("2026-03-02T09:00:{second:02}.000Z");
    json!([
        { "id": "a", "traceId": "t", "type": "SPAN", "name": "digest", "startTime": at(5), "endTime": at(13) },
        { "id": "b", "traceId": "t", "parentObservationId": "a", "type": "GENERATION", "name": "writer", "model": "gpt-4.1",
          "startTime": at(3), "endTime": at(9), "usageDetails": { "input": 800, "output": 120 } },
    ])
    .to_string()
}

/// Checks that both ways into the library give the rows and the notes of the command. Returns false if that refuses the input.
fn assert_agreement(path: &Path) -> bool {
    let name = path.to_str().expect("UTF-8");
    let settings = [("replications", "2"), ("diagnosis.runs", "0")];
    let [reps, causes] = settings.map(|(key, value)| format!("{key}={value}"));
    let ran = brooks(&["sweep", name, "-n", "1", "--set", &reps, "--set", &causes, "-v", "--format", "json"]).run();
    let opened = [Job::open(name, &files()), Job::open_path(path)];
    if ran.code == 2 {
        assert!(opened.iter().all(Result::is_err), "{name}: {}", ran.stderr);
        return false;
    }
    let printed: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{name}: {}", ran.stderr));
    let imported = brooks(&["import", "auto", name]).run().stderr;
    let changes = settings.iter().fold(Changes::default().axis("agents", "1"), |all, (key, value)| all.set(key, value));
    for job in opened {
        let job = job.and_then(|job| job.with(&changes)).unwrap_or_else(|problems| panic!("{problems}"));
        assert_eq!(job.sweep().expect("an answer").to_json()["rows"], printed["rows"], "{name}");
        let notes = imported.lines().filter_map(|line| line.strip_prefix("note: ").or(line.strip_prefix("warning: ")));
        for note in notes.filter(|note| !note.contains("-v lists")) {
            assert!(job.notes().iter().any(|own| own.contains(note)), "{name}: {note}\n{:?}", job.notes());
        }
    }
    true
}

#[test]
fn library_and_cli_give_the_same_results_for_a_session_with_a_subagent() {
    for path in [format!("{SESSION}.jsonl"), "docs/annex/session".to_owned()] {
        assert!(assert_agreement(&root().join(path)));
    }
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn slow_the_library_and_the_cli_give_the_same_results_for_sample_recordings() {
    let list = |folder: &Path| {
        std::fs::read_dir(folder).into_iter().flatten().flatten().map(|it| it.path()).collect::<Vec<_>>()
    };
    // A format has a folder, with samples or with a folder of samples for each source.
    let formats: Vec<PathBuf> = list(&crate::data("samples")).into_iter().filter(|path| path.is_dir()).collect();
    let sources: Vec<PathBuf> = formats.iter().flat_map(|folder| list(folder)).collect();
    let samples = sources.iter().flat_map(|folder| list(folder)).filter(|path| path.is_file()).collect();
    let is_recording = |path: &PathBuf| path.extension().is_none_or(|ending| ending != "md" && ending != "txt");
    let all = [formats, sources, samples, list(&crate::data("trace-corpus/traces"))].concat();
    let (answered, refused): (Vec<_>, Vec<_>) =
        all.into_iter().filter(is_recording).partition(|path| assert_agreement(path));
    assert!(answered.len() >= 70, "{} answered; refused: {refused:#?}", answered.len());
}

#[test]
fn import_reports_a_subagent_as_missing_when_it_cannot_list_folders() {
    let plain: Files = Arc::new(|name| std::fs::read(name).map_err(|error| error.to_string()));
    let read = |path: &str| std::fs::read_to_string(root().join(format!("{SESSION}{path}"))).expect("shipped");
    // The importer knows of a missing transcript if a result names its subagent.
    let result = r#""uuid":"u-015","#;
    let log = read(".jsonl").replace(result, &format!(r#"{result}"toolUseResult":{{"agentId":"5e11c0"}},"#));
    let subagent = read("/subagents/agent-5e11c0.jsonl");
    let folder = project(&[("s.jsonl", &log), ("s/subagents/agent-5e11c0.jsonl", &subagent)]);
    let name = folder.path().join("s.jsonl").display().to_string();
    let is_missing = |files: &Files| {
        Job::open(&name, files).expect("a session").notes().iter().any(|note| note.contains("1 subagent is missing"))
    };
    assert!(is_missing(&plain) && !is_missing(&files()));
}

#[test]
fn scenario_shows_recording_warnings_once() {
    let folder = project(&[("app/spans.json", &skewed()), ("app/s.yaml", "workload: { workflow: spans.json }")]);
    for command in ["sweep app/s.yaml -n 1,2", "run app/s.yaml", "sweep app/spans.json"] {
        let stderr = brooks(command).within(&folder).run().exits(0).stderr;
        assert_eq!(stderr.matches("warning: a span starts 2.0 s before").count(), 1, "{command}: {stderr}");
    }
    let job = Job::open_path(folder.path().join("app/s.yaml")).expect("a scenario");
    assert!(job.notes().iter().any(|note| note.starts_with("warning: a span starts")), "{:?}", job.notes());
}

#[test]
fn in_memory_files_are_classified_like_disk_files() {
    let file = |path: &str, text: &str| SourceFile { path: path.to_owned(), bytes: text.into() };
    let plan = file(
        "tasks.csv",
        "id,name,start,end,depends_on\na,Login,2026-03-01,2026-03-02,\nb,Logout,2026-03-02,2026-03-03,a\n",
    );
    let sorted =
        SortedFiles::read(vec![file("one.json", &skewed()), plan, file("copy/two.json", &skewed())]).expect("valid");
    assert_eq!(sorted.other_files.iter().map(|file| &file.path).collect::<Vec<_>>(), ["tasks.csv"]);
    assert_eq!(sorted.traces.len(), 1, "copied history counts once: {:?}", sorted.notes);
    assert!(sorted.notes.iter().any(|note| note.starts_with("warning: a span starts")), "{:?}", sorted.notes);
    let refusal = SortedFiles::read(vec![file("traces.csv", TRACES)]).err().expect("no calls");
    assert!(refusal.to_string().contains("export the calls"), "{refusal}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn every_command_rejects_an_export_that_lists_traces_without_their_calls() {
    let with_totals = "id,name,timestamp,latency,totalTokens,bookmarked\na,chat,2026-05-28T20:26:40Z,4.5,900,false\n";
    let wrapped =
        json!({ "data": [{ "id": "a", "name": "chat", "timestamp": "2026-05-28T20:26:40Z", "sessionId": "s" }] });
    let roots = format!("name,created,span_id\n{}", "root,2026-05-28T20:26:40Z,a\n".repeat(40));
    let wrapped = wrapped.to_string();
    let lists = [("traces.csv", TRACES), ("totals.csv", with_totals), ("api.json", &wrapped), ("roots.csv", &roots)];
    let folder = project(&lists);
    for (name, _) in lists {
        for command in ["sweep", "run", "plan", "replay", "import auto", "anomalies"] {
            let ran = brooks(format!("{command} {name}").as_str()).within(&folder).run().fails(2, "export the calls");
            assert!(ran.stderr.lines().count() <= 10, "{}", ran.stderr);
        }
        brooks(&["forecast", name]).within(&folder).run().fails(2, "record");
        let refusal = Job::open_path(folder.path().join(name)).err().expect("no calls");
        assert!(refusal.to_string().contains("export the calls"), "{refusal}");
    }
}

#[test]
fn plan_accepts_task_tables_but_not_call_tables() {
    let is_plan = |text: &str| {
        let folder = project(&[("t.csv", text)]);
        brooks("plan t.csv --tasks").within(&folder).run().code == 0
    };
    for calls in [
        "id,name,prompt_tokens\na,x,10\nb,y,20\n",
        "id,name,model,created_at\na,x,gpt-5,2026-05-28T20:26:40Z\n",
        "id,name,latency_ms\na,x,1200\n",
        "id,name,start,end\na,x,2026-05-28T20:26:40Z,2026-05-28T20:26:43Z\n",
        "id,agent,start,end\na,x,0,4\nb,y,4,9\n",
    ] {
        assert!(!is_plan(calls), "{calls}");
    }
    for tasks in [
        "id,title,model,created_at\na,Add login,opus,2026-05-28T20:26:40Z\n",
        "id,name,model\na,Add login,opus\n",
        "id,name,max_output_tokens\na,Add login,900\n",
        "id,name,input_tokens,depends_on\na,Add login,900,\nb,Add logout,900,a\n",
        "id,name,start,end\na,Add login,2026-05-28 09:00:00,2026-05-28 17:00:00\n",
    ] {
        assert!(is_plan(tasks), "{tasks}");
    }
}

#[test]
fn options_suggested_by_import_errors_work() {
    let rows = "id,model,prompt_tokens,von,bis\na,gpt-4.1,900,2026-05-28T20:26:40Z,2026-05-28T20:26:43Z\n";
    let folder = project(&[("t.csv", rows), ("s.yaml", "workload: { workflow: t.csv }")]);
    let run = |line: &str| brooks(line).within(&folder).run();
    for command in
        ["sweep t.csv -n 1", "run t.csv", "plan t.csv", "replay t.csv", "import auto t.csv", "diff t.csv t.csv"]
    {
        run(command).fails(2, "--columns start=NAME,end=NAME");
        run(&format!("{command} --columns start=von,end=bis")).exits(0);
    }
    run("sweep t.csv -n 1 --from table --columns start=von,end=bis").exits(0);
    run("explore t.csv").fails(2, "give --columns in `brooks import");
    run("sweep s.yaml").fails(2, "workload.columns takes the value of --columns");
    run("sweep hello --columns start=von").fails(2, "apply only to recordings");
}

#[test]
fn error_message_has_at_most_ten_lines() {
    let duplicates = format!("id,title\n{}", "a,Add login\n".repeat(40));
    let folder = project(&[("notes.txt", "buy milk"), ("tasks.csv", &duplicates)]);
    for command in ["replay notes.txt", "sweep tasks.csv"] {
        let stderr = brooks(command).within(&folder).run().exits(2).stderr;
        assert!(stderr.lines().count() <= 10, "{stderr}");
    }
    assert_eq!(brooks("sweep tasks.csv -v").within(&folder).run().stderr.lines().count(), 39);
}
