//! The transcripts of the README and of the book are what the tool really prints.

use std::path::Path;

use crate::support::binary::{Ran, brooks};
use crate::support::files::root;

/// The pages of the guide that a reader follows in one folder, in order. Other pages are run from the clone.
const GUIDE: [&str; 4] =
    ["docs/guide/first-sweep.md", "docs/guide/scenarios.md", "docs/guide/replay.md", "docs/guide/ci.md"];

/// The console blocks of a page: a command after `$ brooks`, and the output below it up to the end of the block.
fn transcripts(page: &str) -> Vec<(String, String)> {
    let blocks = page.split("```console\n").skip(1).map(|rest| rest.split("```").next().unwrap_or_default());
    blocks
        .map(|block| {
            let (command, output) = split_command(block);
            (command.strip_prefix("$ brooks ").expect("a brooks command").to_owned(), output.to_owned())
        })
        .collect()
}

/// Separates a command from its output. A backslash continues the command on the next line.
fn split_command(text: &str) -> (&str, &str) {
    let mut line_ends = text.match_indices('\n').map(|(index, _)| index);
    let end = line_ends.find(|&index| !text[..index].ends_with('\\')).expect("a command and its output");
    (&text[..end], &text[end + 1..])
}

/// Divides a command line as a shell does: words in quotes may contain spaces.
fn words(command: &str) -> Vec<String> {
    shlex::split(&command.replace("\\\n", "")).expect("closed quotes")
}

fn read(page: &str) -> String {
    std::fs::read_to_string(root().join(page)).expect("a file of the project").replace("\r\n", "\n")
}

/// Runs a command line of the manual, without its leading `brooks`, in a reader's folder.
fn run_in(folder: &Path, command: &str) -> Ran {
    let words = words(command);
    brooks(&words.iter().map(String::as_str).collect::<Vec<_>>()[..]).within(folder).run()
}

/// Returns as much of an output as a page quotes. A quotation may end early with `...`, or omit the closing line.
fn excerpt(output: &str, quoted: &str) -> String {
    const CLOSING_LINE: &str = "· repeat: ";

    if let Some(start) = quoted.strip_suffix("...\n") {
        let lines: String = output.split_inclusive('\n').take(start.lines().count()).collect();
        return format!("{lines}...\n");
    }
    if quoted.contains(CLOSING_LINE) {
        return output.to_owned();
    }
    let lines: String = output.split_inclusive('\n').filter(|line| !line.contains(CLOSING_LINE)).collect();
    format!("{}\n", lines.trim_end())
}

/// Makes the edit that a `diff` block shows.
fn apply_diff(file: &Path, diff: &str) {
    let without = |mark: char| -> String {
        diff.split_inclusive('\n').filter(|line| !line.starts_with(mark)).map(|line| &line[1..]).collect()
    };
    let text = std::fs::read_to_string(file).expect("the file that the page has written");
    assert!(text.contains(&without('+')), "{diff} does not apply to {text}");
    std::fs::write(file, text.replacen(&without('+'), &without('-'), 1)).expect("the file can be written");
}

/// Does what a code block tells the reader to do, and returns the block with the real output.
fn follow_block(block: &str, folder: &Path) -> String {
    let (language, text) = block.split_once('\n').expect("a code block");
    match language {
        "console" => {
            let (line, quoted) = split_command(text);
            let ran = run_in(folder, line.strip_prefix("$ brooks ").expect("a brooks command"));
            let code = i32::from(ran.stdout.starts_with("fail:"));
            let Ran { stdout, stderr, .. } = ran.exits(code);
            // Before its answer, `replay` says on stderr how it has read the file.
            let screen = if line.starts_with("$ brooks replay") { stderr + &stdout } else { stdout };
            return format!("console\n{line}\n{}", excerpt(&screen, quoted));
        }
        "sh" => {
            for command in text.replace("\\\n", "").lines().filter_map(|line| line.strip_prefix("brooks ")) {
                run_in(folder, command).exits(0);
            }
        }
        // tests/record/test_manual.py follows the blocks about the Python program.
        "diff" if text.contains("ThreadPoolExecutor") || text.contains("urlopen") => {}
        "diff" => apply_diff(&folder.join("job.yaml"), text),
        _ => {}
    }
    block.to_owned()
}

/// Follows a page from top to bottom, and compares its transcripts with the real output.
fn follow_page(page: &str, folder: &Path) {
    let mut parts: Vec<String> = read(page).split("```").map(str::to_owned).collect();
    for block in parts.iter_mut().skip(1).step_by(2) {
        *block = follow_block(block, folder);
    }
    crate::support::golden::check(&format!("../../{page}"), &parts.join("```"));
}

#[test]
fn readme_transcripts_match_output_outside_repository() {
    let folder = tempfile::TempDir::new().expect("a folder");

    follow_page("README.md", folder.path());

    assert!(!transcripts(&read("README.md")).is_empty(), "the README shows a sweep");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_guide_can_be_followed_in_an_empty_folder() {
    let folder = tempfile::TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("calls.csv"), read("docs/guide/examples/calls.csv")).expect("a copy");

    for page in GUIDE {
        follow_page(page, folder.path());
    }

    assert!(folder.path().join("translator.yaml").is_file(), "the guide learns a profile");
}

#[test]
fn compressed_example_recording_works_outside_repository() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let command = "replay traces/support.steps.jsonl.zst";

    assert_eq!(run_in(folder.path(), command).done(), brooks(command).run().done());
}

#[test]
fn guide_explains_the_lines_of_its_first_screen() {
    let screen = transcripts(&read("docs/guide/first-sweep.md")).swap_remove(0).1;
    let explanation = read("docs/guide/reading.md");

    let quotations: Vec<&str> =
        explanation.split("```text\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();

    assert!(quotations.len() >= 7, "{quotations:?}");
    for quotation in quotations {
        assert!(screen.contains(quotation), "the screen lacks {quotation}");
    }
}

#[test]
#[ignore = "left to CI: a large built-in sweep"]
fn slow_the_sweep_in_the_readme_and_its_picture_are_current() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let answer = brooks("sweep teams -o out").within(&folder).run().done();
    let table = answer.split("\n\n").find(|part| part.starts_with("Agents to use")).expect("the first table");
    crate::support::golden::check("teams_table.txt", &format!("{table}\n"));

    let rows = std::fs::read_to_string(folder.path().join("out/sweep.csv")).expect("the rows");
    assert_eq!(rows.lines().skip(1).count(), 2016);
    assert!(read("README.md").contains("2,016 teams"));

    let drawn = std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("the picture");
    crate::support::golden::check("../../docs/how-to/pictures/teams.svg", &drawn);
}

#[test]
fn forecast_picture_shows_the_plan_of_its_page() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/annex/examples/password-reset.md");
    brooks(&["forecast", plan, "--html", "page.html"]).within(&folder).run().done();
    let page = std::fs::read_to_string(folder.path().join("page.html")).expect("the page");
    let first_chart = &page[page.find("<svg").expect("a chart")..page.find("</svg>").expect("a chart")];

    // Outside its page, the chart needs the namespace, the style sheet and the background of a file.
    brooks("sweep --tasks 2 --latency 1s -o out").within(&folder).run().done();
    let file = std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("a figure");
    let style = &file[file.find("</desc>").expect("a description")..file.find("<g ").expect("a group")];
    let chart = first_chart.replace("<svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"").replace("</desc>", style);
    crate::support::golden::check("../../docs/annex/pictures/forecast.svg", &format!("{chart}</svg>\n"));
}

#[test]
fn tutorials_show_the_files_that_they_run() {
    let shown = [
        ("docs/annex/forecast.md", "docs/annex/examples/password-reset.md"),
        ("docs/guide/teaching.md", "docs/guide/examples/wiki.yaml"),
    ];
    for (page, file) in shown {
        assert!(read(page).contains(&read(file)), "{page}: {file}");
    }
}

#[test]
fn guide_shows_the_scenario_of_the_job_in_the_readme() {
    let mut commands = transcripts(&read("README.md")).into_iter().map(|(command, _)| command);
    let sweep = commands.find(|command| command.contains("--tasks")).expect("a sweep from flags");
    assert_eq!(transcripts(&read("docs/guide/first-sweep.md"))[0].0, sweep);
    let folder = tempfile::TempDir::new().expect("a folder");

    run_in(folder.path(), &sweep.replacen("sweep", "new job.yaml", 1)).exits(0);

    let written = std::fs::read_to_string(folder.path().join("job.yaml")).expect("the scenario");
    assert!(read("docs/guide/scenarios.md").contains(&written), "{written}");
}

#[test]
fn reference_pages_show_real_output() {
    assert!(check_folder("docs/reference") + check_folder("docs/model") >= 3, "the reference has transcripts");
}

#[test]
#[ignore = "left to CI: runs many commands"]
fn slow_the_book_shows_the_real_output_of_its_commands() {
    let transcripts: usize = ["docs/guide", "docs/how-to", "docs/annex"].into_iter().map(check_folder).sum();
    assert!(transcripts >= 4, "the book has transcripts");
}

#[test]
fn book_summary_lists_every_page() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    let summary = std::fs::read_to_string(docs.join("SUMMARY.md")).expect("the summary");
    let links: Vec<&str> = summary.split("](").skip(1).filter_map(|rest| rest.split(')').next()).collect();
    for link in &links {
        assert!(docs.join(link).exists(), "{link}: there is no such page");
    }
    for folder in ["", "guide", "lessons", "how-to", "model", "reference", "annex"] {
        for entry in
            std::fs::read_dir(docs.join(folder)).expect("a folder").map(|entry| entry.expect("an entry").path())
        {
            let page = entry.strip_prefix(&docs).expect("below docs").display().to_string();
            let is_page =
                Path::new(&page).extension().is_some_and(|extension| extension == "md") && page != "SUMMARY.md";
            assert!(!is_page || links.contains(&page.as_str()), "{page} is missing in docs/SUMMARY.md");
        }
    }
}

/// Holds the transcripts of all pages of a folder to what the tool prints; says how many there are.
fn check_folder(folder: &str) -> usize {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let entries = std::fs::read_dir(folder).expect("the book").map(|entry| entry.expect("an entry").path());
    let chapters = entries.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    chapters.filter(|path| !GUIDE.iter().any(|page| path.ends_with(page))).map(|chapter| check(&chapter)).sum()
}

/// Holds the transcripts of a page to what the tool prints; says how many there are.
fn check(page: &Path) -> usize {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(page);
    let mut page = std::fs::read_to_string(&path).expect("the page");
    let shown = transcripts(&page);
    let number = shown.len();
    for (command, output) in shown {
        let words = words(&command);
        let real = brooks(&words.iter().map(String::as_str).collect::<Vec<_>>()[..]).env("CI", "true").run().stdout;
        let real = if output.ends_with("...\n") { excerpt(&real, &output) } else { real };
        if crate::support::golden::is_blessing() {
            page = page.replacen(&format!("$ brooks {command}\n{output}"), &format!("$ brooks {command}\n{real}"), 1);
        } else {
            assert_eq!(output, real, "brooks {command}");
        }
    }
    if crate::support::golden::is_blessing() {
        std::fs::write(&path, page).expect("the page can be written");
    }
    number
}
