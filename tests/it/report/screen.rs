//! The default screen of a sweep.

use brooks::internal::scenario::library::{PUBLISHED, SCENARIOS};

use crate::support::binary::brooks;
use crate::support::text::flat;

const WORKFLOWS: [&str; 3] = ["map-reduce", "pipeline", "group-chat"];
const ABSENCES: [&str; 4] = ["not tested", "no clear", "only the work itself", "No single cause"];

/// Returns the screen of a sweep that succeeds, as one line.
#[track_caller]
fn screen_of(line: &str) -> String {
    brooks(line).run().done().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_built_in_sweeps_do_not_report_what_was_not_found() {
    for scenario in SCENARIOS
        .iter()
        .chain(PUBLISHED)
        .filter(|it| !["teams", "paper"].contains(&it.name) && !WORKFLOWS.contains(&it.name))
    {
        let text = screen_of(&format!("sweep {} -r 3", scenario.name));
        assert!(ABSENCES.iter().all(|words| !text.contains(words)), "{text}");
    }
}

#[test]
fn sweep_with_many_axes_shows_some_values_of_each() {
    let text = screen_of(
        "sweep hello -r 2 -n 1,2,4 -a self_claim --axis team.profile.error_rate=0,0.01,0.02,0.03,0.04,0.05,0.06,0.07,0.08 \
         --axis team.profile.conflict_probability=0,0.05,0.1,0.15,0.2,0.25,0.3,0.35,0.4",
    );
    assert!(text.contains("conflict probability") && text.contains("of 9 values"), "{text}");
}

#[test]
fn one_curve_has_about_a_hundred_words_outside_its_tables() {
    let text = brooks("sweep hello -a self_claim -r 10").run().done();
    let (prose, _closing_line) = text.trim_end().rsplit_once('\n').expect("a closing line");
    let outside_table =
        prose.split("\n\n").filter(|paragraph| !paragraph.starts_with("  ") && !paragraph.starts_with("Assumed:  "));
    assert!(outside_table.flat_map(str::split_whitespace).count() <= 130, "{text}");
}

#[test]
fn sweep_notes_when_advice_is_largest_team_tried() {
    assert!(screen_of("sweep hello -r 10 -n 1,2").contains("largest team tried"));
    assert!(!screen_of("sweep hello -r 10 -n 1,8,16 -a self_claim").contains("largest team tried"));
}

#[test]
fn sweep_explains_a_speedup_that_exceeds_the_prediction() {
    // The free tasks run beside the chain, which Amdahl's law does not expect.
    let text = screen_of(
        "sweep amdahl -n 1..4 -r 10 --axis workload.amdahl.parallel_fraction=0.5 --set workload.amdahl.free=beside",
    );
    assert!(
        flat(&text).contains("It does not apply, because the parallel tasks start before the serial ones have ended"),
        "{text}"
    );
}

#[test]
fn workflow_swept_at_one_concurrency_is_plotted_over_its_other_axis() {
    let folder = tempfile::TempDir::new().unwrap();
    brooks("sweep group-chat -r 2 -o out").within(&folder).run().done();
    let chart = std::fs::read_to_string(folder.path().join("out/curve.svg")).unwrap();
    assert!(chart.contains(">speakers<") && !chart.contains("agents"), "{chart}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_screens_of_workflows_and_recordings_say_what_was_simulated() {
    for name in WORKFLOWS {
        screen_of(&format!("sweep {name} -r 3"));
    }
    let application = screen_of("sweep traces/support.steps.jsonl.zst");
    assert!(application.contains("Use a concurrency of 4") && application.contains("critic: 1 round"), "{application}");
    assert!(brooks("sweep traces/research.steps.jsonl -n 1..80").run().done().contains("64 of 80 points"));
    for teams in
        ["", "-n 1..40", "-a self_claim,preassigned,lead_dynamic", "-a self_claim,preassigned,hybrid,merge_queue,peers"]
    {
        let text = screen_of(&format!("sweep traces/preassigned.steps.jsonl -r 3 {teams}"));
        assert!(text.contains("Recorded: ") && text.contains("Assumed: "), "{text}");
        let simulated = text.split_once("Simulated: ").and_then(|(_, rest)| rest.split_once('.')).unwrap().0;
        assert_eq!(simulated.matches("preassigned").count(), 1, "{text}");
    }
}

#[test]
fn sweep_output_counts_assumptions_shown_only_in_verbose_mode() {
    let line = "sweep traces/preassigned.steps.jsonl -r 3 -n 1,3";
    let all = brooks(&format!("{line} --format json")).run().json()["assumptions"].clone();
    let squeezed = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
    let screen = squeezed(&screen_of(line));
    let verbose = squeezed(&brooks(&format!("{line} -v")).run().stdout);
    let all: Vec<&str> = all.as_array().unwrap().iter().map(|it| it.as_str().unwrap()).collect();
    let hidden = all.iter().filter(|it| !screen.contains(**it)).count();
    assert!(hidden < all.len() && screen.contains(&format!("Details and {hidden} more assumptions")), "{screen}");
    assert!(all.iter().all(|it| verbose.contains(it)), "{verbose}");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_a_pilot_with_many_models_shows_only_some_of_its_teams() {
    let folder = tempfile::TempDir::new().unwrap();
    let answers = (0..8 * 30 * 3_usize).map(|at| {
        let model = at / 90;
        let task = at / 3 % 30;
        let is_right = (task * 7 + at % 3 * 11 + model * 5) % 30 > 4 + model;
        format!("t{task},model-{model},{},{is_right},{}\n", if is_right { 9 } else { at % 4 }, 300 + 50 * model)
    });
    let table: String = ["task,model,answer,right,output_tokens\n".to_owned()].into_iter().chain(answers).collect();
    let path = folder.path().join("answers.csv");
    std::fs::write(&path, table).unwrap();
    let text = screen_of(&format!("sweep {}", path.display()));
    assert!(text.contains(" * ") && text.contains("ther teams"), "{text}");
    screen_of(&format!("sweep {} --axis agreement.vote=plurality,first_right", path.display()));
}

#[test]
fn dry_run_of_a_workflow_names_the_concurrency() {
    let line = "sweep traces/research.steps.jsonl --dry-run";
    let text = brooks(line).run().done();
    assert!(text.contains("1 run each") && text.contains("concurrency") && !text.contains("agents"), "{text}");
    assert_eq!(brooks(&format!("{line} --format json")).run().json()["axes"][0]["axis"], "agents");
}
