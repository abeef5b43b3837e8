//! The parts of the screen of `replay` agree with each other, and it tells elapsed time from summed time.

use std::path::{Path, PathBuf};

use crate::support::binary::brooks;
use crate::support::files::{names, project, root};
use crate::support::text::flat;

/// The folders with recordings. Those of earlier releases mostly hold copies of these.
const FOLDERS: [&str; 6] =
    ["traces", "docs", "tests/fixtures", "tests/workflows", "tests/acceptance", "tests/accuracy/faults"];
const ENDINGS: [&str; 9] = ["csv", "tsv", "json", "jsonl", "log", "gz", "zst", "parquet", "xlsx"];

fn data_files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for path in names(folder).into_iter().map(|name| folder.join(name)) {
        if path.is_dir() {
            files.extend(data_files(&path));
        } else if path.extension().is_some_and(|ending| ENDINGS.iter().any(|known| ending == *known)) {
            files.push(path);
        }
    }
    files
}

/// Returns the label at the end of the time axis, if the screen has lanes.
fn axis_end(screen: &str) -> Option<&str> {
    let mut below_lanes = screen.lines().skip_while(|line| !line.contains(['█', '▓', '·']) || !line.starts_with("  "));
    below_lanes.find_map(|line| line.trim_start().strip_prefix("0  ")).map(str::trim)
}

fn without_footer(screen: &str) -> Vec<&str> {
    screen.lines().take_while(|line| !line.contains("repeat: ") && !line.starts_with("To predict other")).collect()
}

/// Checks the screen of each file that is a recording. Returns the numbers of axes and of mappings that were checked.
fn check_screens(files: &[PathBuf]) -> (usize, usize) {
    let mut axes = 0;
    let mut mappings = 0;
    let mut faults = Vec::new();

    for path in files.iter().map(|path| path.to_str().expect("text")) {
        let ran = brooks(&["replay", path]).run();
        if ran.code != 0 {
            continue;
        }

        if let Some(end) = axis_end(&ran.stdout) {
            axes += 1;
            let headline = flat(ran.stdout.split("\n\n").next().expect("a headline"));
            if !headline.contains(&format!(" took {end}")) {
                faults.push(format!("{path}: the axis ends at {end}, but: {headline}"));
            }
        }

        let reading = ran.stderr.lines().nth(1).unwrap_or_default();
        if let Some(mapping) = reading.strip_prefix("  --columns '").and_then(|rest| rest.strip_suffix('\'')) {
            mappings += 1;
            let pasted = brooks(&["replay", path, "--columns", mapping]).run();
            if without_footer(&pasted.stdout) != without_footer(&ran.stdout) {
                faults.push(format!("{path}: {mapping} changes\n{}to\n{}{}", ran.stdout, pasted.stderr, pasted.stdout));
            }
        }
    }

    assert!(faults.is_empty(), "{}", faults.join("\n"));
    (axes, mappings)
}

#[test]
#[ignore = "left to CI: takes more than a second"]
fn every_recording_has_one_time_in_headline_and_axis_and_a_mapping_that_can_be_pasted() {
    let files: Vec<PathBuf> = FOLDERS.iter().flat_map(|folder| data_files(&root().join(folder))).collect();
    let (axes, mappings) = check_screens(&files);
    assert!(axes >= 50 && mappings >= 50, "{axes} axes and {mappings} mappings");
}

#[test]
#[ignore = "needs BROOKS_DATA"]
fn public_traces_have_one_time_in_headline_and_axis() {
    let (axes, _) = check_screens(&data_files(&crate::data("trace-corpus/traces")));
    assert!(axes >= 20, "{axes} axes");
}

fn screen_of(log: &str) -> String {
    let folder = project(&[("log.csv", log)]);
    flat(&brooks("replay log.csv").within(&folder).run().done())
}

#[test]
fn requests_on_a_relative_clock_are_spread_over_the_elapsed_time() {
    let screen = screen_of("request_id,start,duration_s,model\na,0,10,m\nb,1,10,m\nc,2.5,10,m\n");
    assert!(screen.contains("3 requests were spread over 12.5 s"), "{screen}");
    assert!(screen.contains("up to 3 ran at once") && screen.contains("add up to 30.0 s"), "{screen}");
}

#[test]
fn requests_that_each_count_from_zero_are_only_added_up() {
    let screen = screen_of("request_id,start,duration_s,model\na,0,10,m\nb,0,10,m\nc,0,10,m\n");
    assert!(screen.contains("Added up, 3 requests took 30.0 s") && !screen.contains("at once"), "{screen}");
}

#[test]
fn request_without_a_call_does_not_change_the_mean() {
    let log = "request_id,start,duration_s,model,tool\na,10,4,m,\nb,20,6,m,\nc,30,1,,ping\n";
    let screen = screen_of(log);
    assert!(screen.contains("A request took 5.0 s on average"), "{screen}");
    assert!(screen.contains("leaves out 1 other request without a model call"), "{screen}");
}

#[test]
fn pause_of_a_role_is_explained_by_the_work_of_another() {
    // The lanes have 10 s of calls, and the writer pauses for 2 s of the critic's work and 1 s of nobody's.
    let screen = screen_of("agent,start,duration_s,model\nwriter,0,4,m\ncritic,4,2,m\nwriter,7,4,m\n");
    assert!(screen.contains("15 % while other agents work, 8 % for a reason that is not recorded"), "{screen}");
    assert!(screen.contains("Of the 11.0 s that elapsed, 91 % in model calls"), "{screen}");
}
