//! Names, files and surroundings that nobody means well with: outputs stay sound, and every refusal names its limit.

use std::io::Read;
use std::path::Path;
use std::process::{Command, Stdio};

use tempfile::TempDir;

use super::check_series::{Program, REAL, REHEARSED};
use super::check_timings::{halved, perfect, rows};
use crate::support::binary::{Ran, brooks};

/// A name with all that a terminal, a workflow command, markup, a shell or a spreadsheet obeys.
const NAME: &str = r#"=cmd()\n::error::forged\e[2J\x9b2J\u202Etxt <script>&\"$(touch pwned)`touch pwned`'q"#;

/// Writes a scenario with this name for everything, and returns its path.
fn hostile_scenario(folder: &Path) -> String {
    let text = format!(
        "name: \"{NAME}\"
question: \"{NAME}\"
team: {{ members: [ {{ count: 2, name: \"{NAME}\" }} ] }}
resources: {{ \"{NAME}\": {{ capacity: 1, service: 3s }} }}
workload: {{ tasks: [ {{ id: \"{NAME}\", size: 400 tokens }}, {{ id: \"@b\", size: 400 tokens }}, {{ id: c, size: 400 tokens }} ] }}
"
    );
    let path = folder.join("hostile.yaml");
    std::fs::write(&path, text).expect("a scenario");
    path.display().to_string()
}

/// Asserts that a text has no character that a terminal obeys, no forged workflow command, and no markup of the name.
#[track_caller]
fn assert_harmless(text: &str, what: &str) {
    let obeyed = text.chars().find(|&c| c != '\n' && brooks::internal::problem::is_obeyed(c));
    assert_eq!(obeyed, None, "{what}\n{text:?}");
    assert!(!text.lines().any(|line| line.trim_start().starts_with("::")), "{what}\n{text}");
}

#[test]
fn slow_a_hostile_name_cannot_inject_content_into_the_output() {
    let folder = TempDir::new().expect("a folder");
    let scenario = hostile_scenario(folder.path());
    let run = |line: &str| {
        let ran = brooks(line).within(folder.path()).run();
        assert_harmless(&ran.stderr, line);
        assert_harmless(&ran.stdout, line);
        ran
    };
    run(&format!("run {scenario} --narrate --timeline run.svg --trace-out run.steps.jsonl")).done();
    run(&format!("sweep {scenario} -n 1..2 --reps 2 -o out")).done();
    run("report out").done();
    for format in ["table", "markdown", "json"] {
        run(&format!("run {scenario} --format {format}")).done();
        run(&format!("plan {scenario} --format {format}")).done();
        run(&format!("compare {scenario} --reps 2 -n 2 --format {format}")).done();
        for command in ["replay", "analyze", "anomalies", "import auto"] {
            run(&format!("{command} run.steps.jsonl --format {format}"));
        }
    }
    for picture in ["run.svg", "out/curve.svg", "out/report.html"] {
        let text = std::fs::read_to_string(folder.path().join(picture)).expect("a picture");
        assert_harmless(&text, picture);
        // The explorer has its data and its code, and a third script saves its charts.
        assert_eq!(text.matches("<script").count(), 3 * text.matches("id=\"explorer\"").count(), "{picture}");
    }
    // Errors are told with the names that are wrong.
    run(&format!("run {scenario} --set workload.tasks[2].depends_on=[\"\\e[2J\\n::error::x\"]")).exits(2);
    brooks(&["run", "\x1b[2J\n::error::x"]).run().exits(2);
    let forged = brooks(&["\x1b[2J"]).run().exits(2);
    assert_harmless(&forged.stderr, "an unknown command");
}

#[test]
fn a_hostile_recording_cannot_inject_content_into_the_output() {
    let folder = TempDir::new().expect("a folder");
    let name = "a\\n::error::x\\u001b[2J\\u202e<script>";
    let text = include_str!("../../../traces/self-claim.steps.jsonl");
    let first = text.lines().next().and_then(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let first = first.expect("a header");
    let text = text.replace(&first["trace"].to_string(), &format!("\"{name}\""));
    let text = text.replace(&first["agents"][0]["gen_ai.agent.name"].to_string(), &format!("\"{name}\""));
    let text = text.replace(&first["tasks"][0]["id"].to_string(), &format!("\"{name}\""));
    std::fs::write(folder.path().join("a.steps.jsonl"), text).expect("a trace");
    for line in ["replay --timeline a.svg", "anomalies", "analyze", "import auto", "replay -n 2"] {
        let ran = brooks(&format!("{line} a.steps.jsonl")).within(folder.path()).run();
        assert!([0, 1].contains(&ran.code), "{ran:?}");
        assert_harmless(&ran.stdout, line);
        assert_harmless(&ran.stderr, line);
    }
}

/// Records the baselines of the file `before` under two names, replaces the file, and examines every output of the check.
fn assert_check_is_harmless(extension: &str, before: &str, now: &str) {
    let folder = TempDir::new().expect("a folder");
    let run = |words: &[&str]| {
        let ran = brooks(words).within(folder.path()).run();
        // The annotations of `--github` are workflow commands.
        let text =
            [ran.stdout.as_str(), &ran.stderr].concat().replace("::error file=", "").replace("::warning file=", "");
        assert_harmless(&text, &format!("{words:?} of {extension}"));
        ran
    };

    // With several baselines, each table gets a label.
    for stem in ["a", "b"] {
        let name = format!("{stem}.{extension}");
        std::fs::write(folder.path().join(&name), before).expect("an input");
        run(&["baseline", "record", &name, "-o", &format!("baselines/{stem}.json")]).done();
        std::fs::write(folder.path().join(&name), now).expect("an input");
    }

    for format in ["table", "csv", "json", "markdown"] {
        run(&["check", "-v", "--github", "--junit", "out.xml", "--format", format]).exits(1);
    }
    assert_harmless(&std::fs::read_to_string(folder.path().join("out.xml")).expect("a report"), "JUnit");
}

/// A name with a colour that reports use themselves, a bell and a change of direction.
const COLOURED_NAME: &str = "x\x1b[31m\x07\u{202e}y";

#[test]
fn hostile_names_stay_text_in_a_check_of_timings() {
    let [before, now] = [perfect, halved].map(|seconds| {
        let curves = rows(&format!("{COLOURED_NAME},"), seconds) + &rows("plain,", seconds);
        format!("model,agents,seconds\n{curves}")
    });
    assert_check_is_harmless("csv", &before, &now);
}

#[test]
fn hostile_names_stay_text_in_a_check_of_a_series_or_a_run() {
    let model = serde_json::json!(COLOURED_NAME).to_string();
    for (program, sizes) in [(REHEARSED, &[2, 8][..]), (REAL, &[8][..])] {
        let [before, now] = [program, Program { cap: 2, day: 2, ..program }].map(|program| program.log(sizes));
        assert_check_is_harmless("jsonl", &before, &now.replace("\"gpt-5-mini\"", &model));
    }
}

#[test]
fn hostile_names_stay_text_in_a_check_of_requests() {
    let [before, now] = [100, 400].map(|tokens| {
        let calls = (0..60).map(|call| {
            let role = if call % 2 == 0 { COLOURED_NAME } else { "writer" };
            format!(
                "{},{role},{},2,gpt-5-mini,{tokens},{tokens}\n",
                call / 2,
                1_800_000_000 + 60 * (call / 2) + 2 * (call % 2)
            )
        });
        format!("request_id,agent,start,duration_s,model,input_tokens,output_tokens\n{}", calls.collect::<String>())
    });
    assert_check_is_harmless("csv", &before, &now);
}

#[test]
fn slow_hostile_names_stay_text_in_a_check_of_a_scenario_or_a_workflow() {
    let name = serde_json::json!(COLOURED_NAME).to_string();
    let tasks = format!("workload: {{ tasks: [{{ id: {name}, size: SIZE tokens }}] }}");
    let workflow = format!("workload: {{ workflow: [{{ role: {name}, time: SIZEs, input: 100, output: 10 }}] }}");
    for workload in [tasks, workflow] {
        let scenario = format!("name: {name}\n{workload}\nsweep: {{ agents: [1, 2] }}\ndiagnosis: {{ runs: 0 }}\n");
        assert_check_is_harmless("yaml", &scenario.replace("SIZE", "400"), &scenario.replace("SIZE", "900"));
    }
}

/// Writes files in which everything has this name, and returns what each command prints.
fn outputs_with_name(name: &str, lines: &[&str]) -> Vec<String> {
    let folder = TempDir::new().expect("a folder");
    let cell = format!("\"{name}\"");
    let curves = rows(&format!("{cell},"), perfect) + &rows("plain,", halved);
    let text = serde_json::json!(name);
    let files = [
        ("curves.csv", format!("system,agents,seconds\n{curves}")),
        ("tasks.csv", format!("id,time\n{cell},2m\nb,3m\n")),
        (
            "job.yaml",
            format!("name: {text}\nworkload: {{ tasks: [{{ id: {text} }}, {{ id: b }}] }}\ndiagnosis: {{ runs: 0 }}"),
        ),
    ];
    for (file, content) in files {
        std::fs::write(folder.path().join(file), content).expect("an input");
    }
    lines.iter().map(|line| brooks(*line).within(folder.path()).run().done()).collect()
}

#[test]
fn slow_control_characters_in_a_name_are_shown_as_spaces() {
    let lines = [
        "fit curves.csv",
        "fit curves.csv -v",
        "fit curves.csv -v --color always",
        "fit curves.csv -v --format markdown",
        "plan tasks.csv -v",
        "forecast tasks.csv -v -r 10",
        "run job.yaml -v --narrate --color always",
        "sweep job.yaml -v -n 1,2 -r 2",
    ];
    let hostile = outputs_with_name("a\x1b[31mred\n::error::b", &lines);
    let plain = outputs_with_name("a [31mred ::error::b", &lines);
    for (line, (hostile, plain)) in lines.iter().zip(hostile.iter().zip(&plain)) {
        assert_eq!(hostile, plain, "{line}");
    }
}

#[test]
fn message_cannot_become_a_workflow_command() {
    let ran = brooks(&["fit", "a\x1b[31m\n::error::b.csv"]).run();
    assert_harmless(&ran.stderr, "a missing file");
    let curves = format!("system,agents,seconds\n{}{}", rows("::error::a,", perfect), rows("plain,", halved));
    assert_harmless(&brooks("fit - -v").stdin(curves.as_bytes()).run().done(), "a name that starts a line");
}

#[test]
fn csv_escapes_cells_that_look_like_formulas() {
    let folder = TempDir::new().expect("a folder");
    let path = folder.path().join("a.yaml");
    let tasks = |id: &str| format!("tasks: [ {{ id: \"{id}\", size: 400 tokens }} ]");
    let text = format!(
        "workload: {{ {} }}\nsweep: {{ \"workload.tasks[0].id\": [\"=cmd()\", \"@SUM(A1)\", \"-x\", \"'=y\", plain] }}",
        tasks("a")
    );
    std::fs::write(path, text).expect("a scenario");
    let csv = brooks("sweep a.yaml -n 1 --reps 2 -o out --format csv").within(folder.path()).run().done();
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let cells: Vec<String> = reader.records().map(|row| row.expect("a row")[0].to_owned()).collect();
    assert_eq!(cells, ["'=cmd()", "'@SUM(A1)", "'-x", "''=y", "plain"]);
    // brooks reads them as they were.
    let page = brooks("report out -o -").within(folder.path()).run().done();
    assert!(page.contains("=cmd()") && !page.contains("'=cmd()"), "{page}");
}

/// Programs that write down their arguments, one a line, in place of those that scripts call.
#[cfg(unix)]
fn recorder(folder: &Path) -> String {
    use std::os::unix::fs::PermissionsExt;
    let bin = folder.join("bin");
    std::fs::create_dir(&bin).expect("a folder");
    let record = "#!/bin/sh\nfor word; do printf '[%s]\\n' \"$word\"; done >> \"$RECORD\"\n";
    // Like GNU parallel: joins the words, and a shell reads them once more.
    let parallel = "#!/bin/sh\nshift 4\nwhile read -r n; do sh -c \"$(printf '%s' \"$*\" | sed \"s/{}/$n/\")\"; done\n";
    for (name, text) in [("brooks", record), ("hq", record), ("parallel", parallel)] {
        let path = bin.join(name);
        std::fs::write(&path, text).expect("a program");
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o755)).expect("it may run");
    }
    format!("{}:{}", bin.display(), std::env::var_os("PATH").unwrap_or_default().to_string_lossy())
}

#[cfg(unix)]
#[test]
fn job_scripts_quote_their_arguments() {
    let folder = TempDir::new().expect("a folder");
    let path = recorder(folder.path());
    let name = "a $(touch pwned) `touch pwned` 'q' \"r\" ${{ x }}.yaml";
    std::fs::copy(hostile_scenario(folder.path()), folder.path().join(name)).expect("a scenario");
    let output = "o $(touch pwned)\nrm x";
    let script = |engine: &str| {
        let line = ["sweep", name, "--job-script", engine, "--shards", "2", "-o", output];
        let text = brooks(&line).within(folder.path()).run().done();
        assert!(!text.lines().any(|line| line.starts_with("rm x")), "{engine}\n{text}");
        text
    };
    for engine in ["slurm", "hq", "parallel"] {
        let record = folder.path().join(format!("{engine}.txt"));
        let file = folder.path().join(format!("{engine}.sh"));
        std::fs::write(&file, script(engine)).expect("a script");
        let mut shell = Command::new("sh");
        shell.arg(&file).current_dir(folder.path()).env("PATH", &path).env("RECORD", &record);
        let ran = shell.output().expect("a shell");
        let words = std::fs::read_to_string(&record).unwrap_or_else(|error| panic!("{engine}: {error} {ran:?}"));
        assert!(words.contains(&format!("[{name}]\n")), "{engine}\n{words}");
        assert!(!folder.path().join("pwned").exists(), "{engine}\n{words}");
    }
    let cluster = script("k8s");
    assert!(cluster.contains("$$(touch pwned)"), "{cluster}");
    let workflow = script("github-matrix");
    assert!(
        workflow.contains("${{ '${{' }} x }}") && workflow.contains(r#"path: "o $(touch pwned)\nrm x""#),
        "{workflow}"
    );
}

#[cfg(target_os = "linux")]
#[test]
fn stdout_on_full_disk_is_an_error() {
    let folder = TempDir::new().expect("a folder");
    for line in [
        "run hello --timeline run.svg",
        "sweep hello -n 1..2 --reps 2 --format csv",
        "sweep hello -n 1..2 --reps 2 --format json -o out",
        "list scenarios",
        "--help",
        "--version",
    ] {
        let full = std::fs::OpenOptions::new().write(true).open("/dev/full").expect("the device");
        let mut command = Command::new(env!("CARGO_BIN_EXE_brooks"));
        command.args(line.split(' ')).current_dir(folder.path()).stdout(full).stderr(Stdio::piped());
        let ran = Ran::of(line.to_owned(), command.spawn().expect("it starts"));
        ran.fails(5, "No space left on device");
    }
    // What was promised beside it is there.
    assert!(folder.path().join("run.svg").exists() && folder.path().join("out/sweep.csv").exists());
}

#[test]
fn slow_a_sweep_finishes_when_the_reader_closes_the_pipe_early() {
    let folder = TempDir::new().expect("a folder");
    let scenario = folder.path().join("a.yaml");
    let text = "workload: { chain: { tasks: 2 } }\nsweep: { team.profile.error_rate: 0..0.2 by 0.002 }\ndiagnosis: { runs: 0 }";
    std::fs::write(&scenario, text).expect("a scenario");
    let until_first_line = |line: &str| {
        let mut child = brooks(line).within(folder.path()).spawn();
        let mut start = [0; 64];
        child.stdout.take().expect("a pipe").read_exact(&mut start).expect("a first line");
        let ran = Ran::of(line.to_owned(), child).exits(0);
        assert!(!ran.stderr.contains("error:"), "{ran:?}");
    };
    until_first_line("sweep a.yaml -n 1..2 --reps 1 --format csv --no-progress");
    until_first_line("sweep a.yaml -n 1..2 --reps 1 --format csv --no-progress -o out");
    let rows = std::fs::read_to_string(folder.path().join("out/sweep.csv")).expect("the promised file");
    assert_eq!(rows.lines().count(), 1 + 2 * 101);
    assert!(rows.len() > 2 << 16, "the rows fit into the buffer of a pipe");
}

#[cfg(unix)]
#[test]
fn rejects_named_pipe_as_input() {
    let folder = TempDir::new().expect("a folder");
    for name in ["a.yaml", "a.steps.jsonl", "a.csv", "a.json"] {
        let made = Command::new("mkfifo").arg(folder.path().join(name)).status().expect("mkfifo");
        assert!(made.success());
    }
    for (line, code) in [
        ("run a.yaml", 2),
        ("run hello --set team.profile=a.yaml", 2),
        ("import auto a.steps.jsonl", 5),
        ("replay a.steps.jsonl", 5),
        ("fit a.csv", 5),
        ("check a.json", 5),
        ("validate a.yaml a.steps.jsonl", 5),
    ] {
        brooks(line).within(folder.path()).run().fails(code, "a pipe; expected a file");
    }
    // In a folder it is passed over.
    std::fs::copy("traces/self-claim.steps.jsonl", folder.path().join("b.steps.jsonl")).expect("a trace");
    brooks("replay .").within(folder.path()).run().done();
}

#[test]
fn sweep_locks_output_folder_against_second_process() {
    let folder = TempDir::new().expect("a folder");
    let at = folder.path().join("out");
    let line = format!("sweep hello --reps 1000000 -o {} --no-progress --threads 1", at.display());
    let mut first = brooks(&line).spawn();
    while !at.join("plan.json").exists() {
        assert!(first.try_wait().expect("a child").is_none(), "it has ended");
    }
    for more in ["", " --resume"] {
        brooks(&format!("{line}{more}")).run().fails(2, "another process writes a sweep there");
    }
    first.kill().and_then(|()| first.wait()).expect("it ends");
    // Nothing of a killed process stays locked.
    brooks(&format!("sweep hello -n 1 --reps 2 -o {} --no-progress", at.display())).run().done();
}

#[test]
fn merge_refuses_to_overwrite_input_folder() {
    let folder = TempDir::new().expect("a folder");
    let run = |line: &str| brooks(line).within(folder.path()).run();
    for shard in [1, 2] {
        run(&format!("sweep hello -n 1..2 --reps 2 --no-progress -o out --shard {shard}/2")).done();
    }
    let plan = folder.path().join("out/shard-0001-of-0002/plan.json");
    let before = std::fs::read(&plan).expect("a plan");
    run("merge out -o ./out/shard-0001-of-0002").fails(2, "one of the input folders; expected a different folder");
    assert_eq!(std::fs::read(&plan).expect("a plan"), before);
    run("merge out -o out").done();
}

#[test]
fn merge_identifies_sweep_part_files_by_content() {
    let folder = TempDir::new().expect("a folder");
    let run = |line: &str| brooks(line).within(folder.path()).run();
    let sweep = "sweep hello -n 1..4 --reps 2 --set diagnosis.runs=0 --no-progress --save-every 0s -o out --shard 1/1";
    run(sweep).done();
    let parts = folder.path().join("out/shard-0001-of-0001/parts");
    let entries = std::fs::read_dir(&parts).expect("parts").map(|entry| entry.expect("an entry").path());
    let part = entries.min().expect("a part");
    let renamed = parts.join("0000000900-0000000999.part");
    std::fs::rename(&part, &renamed).expect("it is renamed");
    run("merge out -o merged").done();
    // Neither zeros nor zeros that are packed are a part. Two gigabytes take no time, as nobody unpacks them.
    let bytes = std::fs::read(&renamed).expect("a part");
    let zeros = vec![0; 1 << 20];
    let frame = zstd::encode_all(zeros.as_slice(), 1).expect("packed");
    let packed = [bytes[..8].to_vec(), frame.repeat(2048)].concat();
    for wrong in [zeros, packed, Vec::new()] {
        std::fs::write(&renamed, wrong).expect("it is written");
        for line in ["merge out -o merged", "report out"] {
            run(line).fails(5, "remove it and run the sweep again with --resume");
        }
    }
    std::fs::remove_file(&renamed).expect("it can go");
    run(&format!("{sweep} --resume")).done();
    run("merge out -o merged").done();
}

#[test]
fn trace_of_timed_out_run_can_be_replayed() {
    let folder = TempDir::new().expect("a folder");
    let run = |line: &str| brooks(line).within(folder.path()).run();
    let long = run("run hello --set team.profile.latency=1000000000s --trace-out a.steps.jsonl");
    assert!(long.done().contains("out of time"));
    run("replay a.steps.jsonl").done();
}

#[test]
fn slow_a_recording_of_zero_length_causes_no_panic() {
    let folder = TempDir::new().expect("a folder");
    let header = r#"{"record":"header","schema":"brooks.trace","version":"1.0","trace":"z","source":{"format":"x","producer":"x"},"clock":{"origin":"start","unit":"us"},"agents":[{"gen_ai.agent.name":"a"},{"gen_ai.agent.name":"b"}],"tasks":[{"id":"t","depends_on":[]}],"totals":{"duration_us":0},"labels":{},"quality":{}}"#;
    let step = r#"{"record":"step","id":"1","after":[],"gen_ai.operation.name":"chat","gen_ai.agent.name":"a","start_us":0,"end_us":0,"round":1,"task":"t"}"#;
    let in_rounds = header.replace("\"totals\"", "\"barrier\":\"round\",\"totals\"");
    for (number, text) in
        [header.to_owned(), format!("{header}\n{step}"), format!("{in_rounds}\n{step}")].iter().enumerate()
    {
        let file = format!("{number}.steps.jsonl");
        std::fs::write(folder.path().join(&file), text).expect("a trace");
        for line in [
            "replay",
            "replay --timeline a.svg",
            "replay --trace-out a.trace.json",
            "replay -n 2",
            "analyze",
            "anomalies",
        ] {
            let ran = brooks(&format!("{line} {file}")).within(folder.path()).run();
            let is_unchecked = line == "anomalies" && ran.code == 4;
            assert!(([0, 1, 2].contains(&ran.code) || is_unchecked) && !ran.stderr.contains("panicked"), "{ran:?}");
        }
    }
}

#[test]
fn rejects_sweep_with_too_many_axes() {
    let axes = (0..2000).map(|axis| format!("  team.profile.x{axis}: [1]\n")).collect::<Vec<_>>().concat();
    let text = format!("workload: {{ chain: {{ tasks: 3 }} }}\nsweep:\n{axes}");
    let ran = brooks("plan -").stdin(text.as_bytes()).run();
    ran.fails(2, "sweep: 2000 axes; expected at most 64");
}

#[test]
fn scenario_name_cannot_forge_github_workflow_command() {
    let folder = TempDir::new().expect("a folder");
    let text = "name: \"::error::forged\"
workload: { chain: { tasks: 2 } }
sweep: { agents: [1, 2] }
assert: [{ speedup: { agents: 2, at_least: 3 } }]
";
    std::fs::write(folder.path().join("a.yaml"), text).expect("a scenario");
    let told = brooks("check a.yaml --github").within(folder.path()).run().exits(1).stdout;
    let mut stopped: Option<&str> = None;
    let mut commands = Vec::new();
    for line in told.lines().map(str::trim_start) {
        match stopped {
            Some(token) if line == format!("::{token}::") => stopped = None,
            None if line.starts_with("::stop-commands::") => stopped = line.strip_prefix("::stop-commands::"),
            None if line.starts_with("::") => commands.push(line),
            Some(_) | None => {}
        }
    }
    assert!(told.contains("::error::forged") && stopped.is_none(), "{told}");
    assert!(commands.len() == 1 && commands[0].starts_with("::error file=a.yaml,"), "{told}");
}

#[test]
fn run_rejects_broadcasting_when_the_product_of_tasks_and_agents_is_too_large() {
    let work = "workload={ chain: { tasks: 30000 } }";
    for (more, place) in
        [(["-a", "contract_net"], "architecture: "), (["--set", "knowledge=messages_only"], "knowledge: ")]
    {
        let line =
            ["run", "hello", "-n", "1000", "--set", work, "--set", "architecture=lead_dynamic", more[0], more[1]];
        let ran = brooks(&line).run().exits(2);
        assert!(ran.stderr.contains(place) && ran.stderr.contains("at most 10000000 tasks times agents"), "{ran:?}");
    }
}
