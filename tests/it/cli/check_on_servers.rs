//! `check` on a CI server: its reports for every exit code, allowed results, and the script of the GitHub action.

use std::fs;

use tempfile::TempDir;

use super::check_edited_sweeps::{recorded, scenario, write};
use crate::support::binary::run_outside_ci as run;

const SWEEP: &str = "agents: [1, 4], error_rate: [0, 0.2]";

/// Returns the numbers of failures, errors and skipped cases in the `JUnit` report, and the summary.
fn reports(folder: &TempDir, flags: &str, code: i32) -> ([usize; 3], String) {
    run(folder, format!("check --junit j.xml --markdown m.md {flags}").trim_end()).exits(code);
    let [xml, summary] = ["j.xml", "m.md"].map(|name| fs::read_to_string(folder.path().join(name)).unwrap());
    (["<failure", "<error", "<skipped"].map(|tag| xml.matches(tag).count()), summary)
}

#[test]
fn a_check_that_ends_in_an_error_overwrites_old_reports_but_no_other_files() {
    let folder = recorded(&scenario(30, SWEEP));
    assert_eq!(reports(&folder, "", 0).0, [0, 0, 0]);
    assert_eq!(reports(&folder, "--baselines nowhere", 3).0, [0, 1, 0]);
    let typo = scenario(30, SWEEP).replace("latency", "latncy");
    write(&folder, &typo);
    let (counts, summary) = reports(&folder, "", 2);
    assert!(counts == [0, 1, 0] && summary.contains("latncy"), "{summary}");
    run(&folder, "check --baselines nowhere --junit job.yaml").exits(3);
    assert_eq!(fs::read_to_string(folder.path().join("job.yaml")).unwrap(), typo);
}

#[test]
fn ci_reports_cover_points_outside_the_compared_sweep() {
    let claim = "assert: [{ speedup: { agents: 4, at_least: 1 } }]";
    let folder = recorded(&(scenario(30, SWEEP) + claim));
    run(&folder, "baseline record job.yaml -n 1,2").done();
    write(&folder, &(scenario(30, &SWEEP.replace(", 0.2", "")) + claim));
    let (counts, summary) = reports(&folder, "", 0);
    // Two points were dropped from the sweep, and 4 agents were not recorded.
    assert_eq!(counts, [0, 0, 3]);
    assert!(summary.contains("2 agents, error_rate 0.2") && summary.contains("its assertion holds"), "{summary}");
}

#[test]
fn flags_that_allow_better_or_inconclusive_results_do_not_hide_regressions() {
    let folder = recorded(&scenario(30, SWEEP));
    write(&folder, &scenario(20, SWEEP));
    assert_eq!(reports(&folder, "--allow-inconclusive", 1).0, [4, 0, 0]);
    assert_eq!(reports(&folder, "--allow-better", 0).0, [0, 0, 0]);
    write(&folder, &scenario(20, SWEEP).replace("2000", "3000"));
    let (counts, summary) = reports(&folder, "--allow-better --allow-inconclusive", 1);
    assert_eq!(counts, [4, 0, 0]);
    assert!(summary.contains("Mean cost") && !summary.contains("Mean time"), "{summary}");
    write(&folder, &scenario(30, &SWEEP.replace("0.2", "0.3, 0.4")));
    assert_eq!(reports(&folder, "--allow-better", 4).0, [0, 1, 6]);
    assert_eq!(reports(&folder, "--allow-inconclusive", 0).0, [0, 0, 7]);
}

#[cfg(unix)]
#[test]
fn github_action_passes_multiline_arguments_and_inputs() {
    let action = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/.github/actions/check/action.yml")).unwrap();
    let script = action.rsplit("run: |").next().unwrap();
    let folder = recorded(&scenario(30, SWEEP));
    write(&folder, &scenario(27, SWEEP));
    fs::create_dir_all(folder.path().join("brooks/bin")).unwrap();
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_brooks"), folder.path().join("brooks/bin/brooks")).unwrap();
    for (arguments, better, code) in [
        ("", "false", 1),
        ("", "true", 0),
        ("", "yes", 2),
        ("--junit j.xml\n--tolerance 20%\n", "false", 0),
        ("--tolerance 20%\r\n--strict\r\n", "false", 1),
    ] {
        let output = std::process::Command::new("bash")
            .args(["-eo", "pipefail", "-c", script])
            .current_dir(&folder)
            .env_remove("GITHUB_STEP_SUMMARY")
            .env("RUNNER_TEMP", folder.path())
            .envs([("BASELINES", "baselines"), ("CHANGED", "compare"), ("ALLOW_INCONCLUSIVE", "false")])
            .envs([("ARGUMENTS", arguments), ("ALLOW_BETTER", better)])
            .output()
            .unwrap();
        assert_eq!(output.status.code(), Some(code), "{arguments}: {output:?}");
    }
}

/// Runs a step of the action with a `brooks` that prints its arguments. Returns the exit code and the output.
#[cfg(unix)]
fn run_step(name: &str, variables: &[(&str, &str)]) -> (Option<i32>, String) {
    use std::os::unix::fs::PermissionsExt as _;

    let action = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/.github/actions/check/action.yml")).unwrap();
    let step = action.split("    - name: ").find(|step| step.starts_with(name)).unwrap();
    assert!(!step.contains("secrets."));
    let runner = TempDir::new().unwrap();
    let binary = runner.path().join("brooks/bin/brooks");
    fs::create_dir_all(binary.parent().unwrap()).unwrap();
    fs::write(&binary, "#!/bin/sh\nprintf '[%s]' \"$@\"\n").unwrap();
    fs::set_permissions(&binary, fs::Permissions::from_mode(0o755)).unwrap();

    let output = std::process::Command::new("bash")
        .args(["-eo", "pipefail", "-c", step.split_once("run: |").unwrap().1])
        .env("RUNNER_TEMP", runner.path())
        .envs(variables.iter().copied())
        .output()
        .unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

#[cfg(unix)]
#[test]
fn action_passes_its_inputs_to_record_and_rehearse_unchanged() {
    let command = ("COMMAND", "python team.py {n} '$(x)'");
    // On Windows, the bare name would start the stub of WSL.
    let bash = std::process::Command::new("bash").args(["-c", "printf %s \"$BASH\""]).output().unwrap().stdout;
    let bash = String::from_utf8(bash).unwrap();
    assert!(bash.starts_with('/'), "{bash}");
    let tail = format!("[--][{bash}][-ec][python team.py {{n}} '$(x)']");
    assert_eq!(run_step("Record", &[command]), (Some(0), format!("[record]{tail}")));

    let arguments = ("ARGUMENTS", "--prepare=rm -rf cache\r\n\n--allow-network\n");
    let (code, words) = run_step("Rehearse", &[command, ("REPLIES", "a b.replies"), ("SIZES", "2,8"), arguments]);
    assert_eq!(code, Some(0));
    assert_eq!(words, format!("[rehearse][a b.replies][-n][2,8][--prepare=rm -rf cache][--allow-network]{tail}"));

    let varied = [("AXES", "rounds=1,2\r\ndesign=a b\n"), ("CALL_TIME", "2x"), ("REPS", "3"), ("BUDGET", "$0.10")];
    let (_, words) = run_step("Rehearse", &[&[command, ("REPLIES", "r"), ("SIZES", "2")], &varied[..]].concat());
    let options = "[--axis=rounds=1,2][--axis=design=a b][--call-time=2x][--reps=3][--budget=$0.10]";
    assert_eq!(words, format!("[rehearse][r][-n][2]{options}{tail}"));

    let faults = [command, ("REPLIES", "r"), ("FAULTS", "hang,limit")];
    assert_eq!(run_step("Rehearse", &faults), (Some(0), format!("[rehearse][r][--faults=hang,limit]{tail}")));
    let (_, words) = run_step("Rehearse", &[&faults[..], &[("SIZES", "2"), ("BUDGET", "1usd")]].concat());
    assert_eq!(
        words,
        format!("[rehearse][r][-n][2][--faults=hang,limit]{tail}[rehearse][r][-n][2][--budget=1usd]{tail}")
    );

    let (code, message) = run_step("Rehearse", &[command, ("REPLIES", ""), ("SIZES", "2,8"), ("ARGUMENTS", "")]);
    assert!(code == Some(2) && message.starts_with("::error"), "{message}");
}
