//! What every command guarantees about the files that it writes.

use std::fs;

use tempfile::TempDir;

use crate::support::binary::brooks;
use crate::support::files::names;

const PLAN: &str = "- [ ] a: Write `a.rs` (2 min)\n- [ ] b: Write `b.rs` (3 min)\n";

fn project() -> TempDir {
    let folder = TempDir::new().unwrap();
    fs::write(folder.path().join("plan.md"), PLAN).unwrap();
    fs::write(folder.path().join("team.yaml"), "name: team\nworkload: { file: plan.md }\n").unwrap();
    fs::write(folder.path().join("times.html"), "agents,time\n1,100\n2,56\n4,36\n8,34\n").unwrap();
    brooks("run hello --trace-out run.steps.jsonl").within(&folder).run().done();
    folder
}

#[test]
fn no_command_replaces_an_input() {
    let folder = project();
    for (line, input) in [
        ("forecast team.yaml -r 10 --schedule plan.md", "plan.md"),
        ("forecast team.yaml -r 10 --schedule ./team.yaml", "team.yaml"),
        ("baseline record team.yaml --replace -o team.yaml", "team.yaml"),
        ("replay run.steps.jsonl --trace-out run.steps.jsonl", "run.steps.jsonl"),
        ("fit times.html --html times.html", "times.html"),
    ] {
        let before = fs::read(folder.path().join(input)).unwrap();
        brooks(line).within(&folder).run().fails(2, "would overwrite an input");
        assert_eq!(fs::read(folder.path().join(input)).unwrap(), before, "{line}");
    }
    assert_eq!(names(folder.path()), ["plan.md", "run.steps.jsonl", "team.yaml", "times.html"]);
}

#[test]
fn commands_overwrite_their_earlier_output_next_to_inputs() {
    let folder = TempDir::new().unwrap();
    brooks("run hello --trace-out logs/run.steps.jsonl").within(&folder).run().done();
    for _ in 0..2 {
        brooks("analyze logs --html logs/page.html").within(&folder).run().done();
        brooks("baseline record hello -n 1 -a solo --reps 30").within(&folder).run().done();
    }
}

const RECORD: &str = "baseline record hello -n 1 -a solo --reps 30";

#[test]
fn baseline_replaces_only_a_baseline() {
    let folder = TempDir::new().unwrap();
    let at = |name: &str| folder.path().join(name);
    brooks("sweep hello -n 1 -r 2 --set diagnosis.runs=0 -o out").within(&folder).run().done();
    fs::create_dir(at("baselines")).unwrap();
    fs::write(at("baselines/hello.json"), "my notes").unwrap();
    fs::write(at("package.json"), r#"{"source": {"scenario": "hello"}}"#).unwrap();

    for (options, name) in [
        ("", "baselines/hello.json"),
        ("-o package.json", "package.json"),
        ("-o package.json --replace", "package.json"),
        ("-o out/plan.json", "out/plan.json"),
    ] {
        let before = fs::read(at(name)).unwrap();
        brooks(&format!("{RECORD} {options}")).within(&folder).run().fails(2, "is not a baseline");
        assert_eq!(fs::read(at(name)).unwrap(), before, "{options}");
    }
}

#[test]
fn damaged_baseline_can_be_recorded_again() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("baselines/hello.json");
    brooks(RECORD).within(&folder).run().done();
    let whole = fs::read_to_string(&path).unwrap();
    let reformatted = format!("{:#}", serde_json::from_str::<serde_json::Value>(&whole).unwrap());

    for damaged in ["", &whole[..80], &format!("<<<<<<< HEAD\n{reformatted}\n=======\n")] {
        fs::write(&path, damaged).unwrap();
        brooks(RECORD).within(&folder).run().done();
        assert_eq!(fs::read_to_string(&path).unwrap(), whole);
    }
}

#[test]
fn check_and_accept_keep_files_that_are_not_baselines() {
    let folder = TempDir::new().unwrap();
    let at = |name: &str| folder.path().join(name);
    let run = |line: &str| brooks(line).within(&folder).env("CI", "").run();
    let write_job = |time: &str| {
        let job = format!("name: job\nworkload: {{ tasks: 2, time: {time} }}\nsweep: {{ agents: [1] }}\n");
        fs::write(at("job.yaml"), job).unwrap();
    };
    write_job("1s");
    run("baseline record job.yaml --reps 30").done();

    fs::write(at("baselines/job.json.new"), "mine").unwrap();
    run("check").done();
    write_job("9s");
    run("check --despite-changes").exits(1);
    assert_eq!(fs::read_to_string(at("baselines/job.json.new")).unwrap(), "mine");

    fs::remove_file(at("baselines/job.json.new")).unwrap();
    run("check --despite-changes").exits(1);
    fs::write(at("baselines/job.json"), "mine").unwrap();
    run("baseline accept job").fails(2, "is not a baseline");
    assert_eq!(fs::read_to_string(at("baselines/job.json")).unwrap(), "mine");
}

#[test]
fn save_replaces_only_files_that_it_saved_and_nobody_edited() {
    let folder = project();
    let at = |name: &str| folder.path().join(name);
    let run = |line: &str| brooks(line).within(&folder).run();

    for (command, name) in [
        ("forecast plan.md -r 10 --save a.yaml", "a.yaml"),
        ("replay run.steps.jsonl --save b.yaml", "b.yaml"),
        ("replay traces/research.steps.jsonl --save c.yaml", "c.work.steps.jsonl"),
    ] {
        run(command).done();
        run(&format!("{command} --seed 5")).done();

        let edited = fs::read_to_string(at(name)).unwrap() + "# my edit\n";
        fs::write(at(name), &edited).unwrap();
        run(command).fails(2, &format!("{name} exists and may hold your edits"));
        assert_eq!(fs::read_to_string(at(name)).unwrap(), edited);
    }

    run("replay traces/research.steps.jsonl --save team.yaml").fails(2, "team.yaml exists");
    assert!(!at("team.work.steps.jsonl").exists());
}

#[test]
fn import_neither_replaces_nor_mixes_with_the_import_of_other_logs() {
    let folder = TempDir::new().unwrap();
    let run = |line: &str| brooks(line).within(&folder).run();
    let write_log = |name: &str, model: &str| {
        let log = format!("start,duration_s,model\n0,1.5,{model}\n2,1.25,{model}\n");
        fs::write(folder.path().join(name), log).unwrap();
    };

    for output in ["imports", "one.steps.jsonl", "one.steps.jsonl.zst"] {
        write_log("calls.csv", "monday");
        for _ in 0..2 {
            run(&format!("import auto calls.csv -o {output}")).done();
        }

        for name in ["calls.csv", "other.csv"] {
            write_log(name, "tuesday");
            run(&format!("import auto {name} -o {output}")).fails(2, "was not imported from these logs");
        }
        let kept = run(&format!("replay {output} --trace-out kept.steps.jsonl")).done();
        let trace = fs::read_to_string(folder.path().join("kept.steps.jsonl")).unwrap();
        assert!(trace.contains("monday") && !trace.contains("tuesday"), "{output}: {kept}");
    }
}

#[test]
fn import_keeps_an_edited_import_and_another_reading_of_the_same_log() {
    let folder = TempDir::new().unwrap();
    let run = |line: &str| brooks(line).within(&folder).run();
    let log = "start,duration_s,model,part\n0,1.5,mini,a\n2,1.25,mini,a\n4,1,mini,b\n6,2,mini,b\n";
    fs::write(folder.path().join("calls.csv"), log).unwrap();

    for (output, file) in [("one.steps.jsonl", "one.steps.jsonl"), ("out", "out/a.steps.jsonl")] {
        let import = format!("import auto calls.csv --columns run=part -o {output}");
        let path = folder.path().join(file);
        run(&import).done();
        let imported = fs::read_to_string(&path).unwrap();

        // Neither the release that wrote it nor its line ends are an edit.
        let older = imported.replace(r#""importer":"brooks "#, r#""importer":"brooks 0."#).replace('\n', "\r\n");
        fs::write(&path, older).unwrap();
        run(&import).done();
        run(&format!("import auto calls.csv --columns agent=part -o {output}")).fails(2, "is kept");

        for (old, new) in [("mini", "large"), (r#""labels":{"#, r#""labels":{ "checked": true, "#)] {
            let edited = imported.replace(old, new);
            fs::write(&path, &edited).unwrap();
            run(&import).fails(2, "has been edited");
            assert_eq!(fs::read_to_string(&path).unwrap(), edited);
        }
    }
}

#[test]
fn trace_out_replaces_simulated_runs_and_exports_but_no_recording() {
    let folder = TempDir::new().unwrap();
    let run = |line: &str| brooks(line).within(&folder).run();
    for (name, model) in [("monday.csv", "mini"), ("tuesday.csv", "large")] {
        fs::write(folder.path().join(name), format!("start,duration_s,model\n0,1.5,{model}\n2,1,{model}\n")).unwrap();
    }

    for name in ["t.steps.jsonl", "t.trace.json", "t.otlp.jsonl"] {
        for command in ["run --tasks 2", "run --tasks 3", "replay monday.csv", "replay monday.csv"] {
            run(&format!("{command} --trace-out {name}")).done();
        }
    }

    fs::write(folder.path().join("app.otlp.jsonl"), "{\"resourceSpans\":[]}\n").unwrap();
    fs::write(folder.path().join("app.trace.json"), "{\"traceEvents\":[]}\n").unwrap();
    for name in ["t.steps.jsonl", "app.otlp.jsonl", "app.trace.json"] {
        let before = fs::read(folder.path().join(name)).unwrap();
        for command in ["run --tasks 2", "replay tuesday.csv"] {
            run(&format!("{command} --trace-out {name}")).fails(2, "may hold a recording");
        }
        assert_eq!(fs::read(folder.path().join(name)).unwrap(), before, "{name}");
    }
}

#[cfg(unix)]
mod unix {
    use std::os::unix::fs::{FileTypeExt, PermissionsExt, symlink};
    use std::process::Command;

    use super::*;

    #[test]
    fn output_file_is_written_through_symlink_with_permissions_kept() {
        let folder = project();
        let at = |name: &str| folder.path().join(name);
        fs::write(at("page.html"), "earlier").unwrap();
        fs::set_permissions(at("page.html"), fs::Permissions::from_mode(0o600)).unwrap();
        for (link, target) in
            [("link", "page.html"), ("dangling", "new.html"), ("input", "plan.md"), ("loop", "loop.html")]
        {
            symlink(target, at(&format!("{link}.html"))).unwrap();
        }
        for (link, target) in [("link.html", "page.html"), ("dangling.html", "new.html")] {
            brooks(&format!("plan plan.md --html {link}")).within(&folder).run().done();
            assert!(at(link).is_symlink() && fs::read_to_string(at(target)).unwrap().contains("<html"));
        }
        assert_eq!(fs::metadata(at("page.html")).unwrap().permissions().mode() & 0o777, 0o600);
        brooks("plan plan.md --html input.html").within(&folder).run().fails(2, "would overwrite an input");
        brooks("plan plan.md --html loop.html").within(&folder).run().fails(5, "symbolic links");
        assert!(at("loop.html").is_symlink());
    }

    #[test]
    fn new_output_file_has_the_permissions_of_any_new_file() {
        let folder = project();
        let mode = |name: &str| fs::metadata(folder.path().join(name)).unwrap().permissions().mode();
        assert_eq!(mode("run.steps.jsonl"), mode("plan.md"));
    }

    #[test]
    fn output_file_may_be_a_named_pipe() {
        let folder = project();
        let pipe = folder.path().join("pipe.html");
        assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let reader = std::thread::spawn({
            let pipe = pipe.clone();
            move || fs::read_to_string(pipe).unwrap()
        });
        brooks("plan plan.md --html pipe.html").within(&folder).run().done();
        assert!(fs::metadata(&pipe).unwrap().file_type().is_fifo());
        assert!(reader.join().unwrap().contains("</html>"));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn slow_an_interrupted_write_leaves_no_temporary_file() {
        let folder = project();
        let trace = fs::read(folder.path().join("run.steps.jsonl")).unwrap();
        fs::write(folder.path().join("many.steps.jsonl"), trace.repeat(2000)).unwrap();
        let line = "import auto many.steps.jsonl -o out/all.steps.jsonl.zst -q";
        // The tests may run under `nohup`.
        let mut command = Command::new("env");
        command.args(["--default-signal", env!("CARGO_BIN_EXE_brooks")]).args(line.split(' ')).current_dir(&folder);
        let mut child = command.stdout(std::process::Stdio::null()).spawn().unwrap();
        let out = folder.path().join("out");
        while !out.is_dir() || names(&out).is_empty() {
            assert!(child.try_wait().unwrap().is_none(), "it ended before it wrote anything");
            std::thread::yield_now();
        }
        assert!(Command::new("kill").arg(child.id().to_string()).status().unwrap().success());
        assert_eq!(child.wait().unwrap().code(), Some(130));
        assert_eq!(names(&out), [""; 0]);
    }
}

#[test]
#[ignore = "left to CI: takes more than a second"]
#[cfg(target_os = "linux")]
fn a_sweep_under_nohup_survives_hangups() {
    // The shell ignores SIGHUP as nohup does, and sends one to the sweep until that has ended.
    let script = r#"
        trap '' HUP
        "$0" sweep hello -n 4 -r 3000 -t 1 -q &
        sweep=$!
        (while kill -HUP "$sweep"; do sleep 0.02; done) &
        wait "$sweep"
    "#;

    let ran = std::process::Command::new("sh").args(["-c", script, env!("CARGO_BIN_EXE_brooks")]).output().unwrap();

    assert!(ran.status.success() && !ran.stdout.is_empty(), "{ran:?}");
}
