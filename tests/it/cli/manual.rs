//! The transcripts of the README and of the book are what the tool really prints.

use std::path::Path;

use crate::support::binary::brooks;

/// The console blocks of a page: a command after `$ brooks`, and the output below it up to the end of the block.
fn transcripts(page: &str) -> Vec<(String, String)> {
    let blocks = page.split("```console\n").skip(1).map(|rest| rest.split("```").next().unwrap_or_default());
    blocks
        .map(|block| {
            let (command, output) = block.split_once('\n').expect("a command and its output");
            (command.strip_prefix("$ brooks ").expect("a brooks command").to_owned(), output.to_owned())
        })
        .collect()
}

/// Divides a command line as a shell does: words in quotes may contain spaces.
fn words(command: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut quote = None;
    for character in command.chars() {
        match (quote, character) {
            (None, ' ') => words.push(String::new()),
            (None, '"' | '\'') => quote = Some(character),
            (Some(open), _) if character == open => quote = None,
            _ => words.last_mut().expect("a word").push(character),
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

/// Returns the code blocks of a page that are in the given language.
fn code_blocks<'a>(page: &'a str, language: &str) -> Vec<&'a str> {
    let opening = format!("```{language}\n");
    page.split(&opening).skip(1).filter_map(|rest| rest.split("```").next()).collect()
}

/// Saves the files that the README shows in an otherwise empty folder, as a reader without a clone would.
fn readme_files(readme: &str) -> tempfile::TempDir {
    let folder = tempfile::TempDir::new().expect("a folder");
    for scenario in code_blocks(readme, "yaml") {
        let name = scenario.lines().next().and_then(|line| line.strip_prefix("name: ")).expect("a name");
        std::fs::write(folder.path().join(format!("{name}.yaml")), scenario).expect("written");
    }
    std::fs::write(folder.path().join("plan.md"), code_blocks(readme, "markdown")[0]).expect("written");
    folder
}

#[test]
fn readme_transcripts_match_output_outside_repository() {
    let mut readme = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/README.md")).expect("the README");
    let shown = transcripts(&readme.replace("```text\n$ ", "```console\n$ "));
    let translate = include_str!("../../../docs/book/examples/translate.yaml");
    assert_eq!(shown.len(), 7);
    assert!(readme.contains(translate));

    let folder = readme_files(&readme);
    for (command, output) in shown {
        let words = words(&command);
        let is_check = words[0] == "check";
        if is_check {
            let edited = translate.replace("system: 2000", "system: 3000");
            std::fs::write(folder.path().join("translate.yaml"), edited).expect("written");
        }

        let real = brooks(&words.iter().map(String::as_str).collect::<Vec<_>>()[..]).within(&folder).run();

        assert_eq!(real.code, i32::from(is_check), "brooks {command}: {}", real.stderr);
        let first: String = real.stdout.split_inclusive('\n').take(output.lines().count()).collect();
        if crate::support::golden::is_blessing() {
            readme = readme.replacen(&format!("{command}\n{output}"), &format!("{command}\n{first}"), 1);
            std::fs::write(concat!(env!("CARGO_MANIFEST_DIR"), "/README.md"), &readme).expect("written");
        } else {
            assert_eq!(output, first, "brooks {command}");
        }
    }
}

#[test]
fn slow_the_sweep_in_the_readme_and_its_picture_are_current() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let answer = brooks("sweep teams -o out").within(&folder).run().done();
    let (screen, _) = answer.split_once("seed 42 ·").expect("the closing line");
    let readme = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/README.md")).expect("the README");
    let (before, rest) = readme.split_once("```text\n").expect("a quotation of the answer");
    let (_, after) = rest.split_once("```").expect("its end");
    crate::support::golden::check("../../README.md", &format!("{before}```text\n{screen}```{after}"));
    let drawn = std::fs::read_to_string(folder.path().join("out/curve.svg")).expect("the picture");
    crate::support::golden::check("../../docs/pictures/teams.svg", &drawn);
}

#[test]
fn readme_forecast_picture_is_current() {
    let folder = tempfile::TempDir::new().expect("a folder");
    let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/plans/web-shop.md");
    brooks(&["forecast", plan, "--html", "page.html"]).within(&folder).run().done();
    let page = std::fs::read_to_string(folder.path().join("page.html")).expect("the page");
    let first_chart = &page[page.find("<svg").expect("a chart")..page.find("</svg>").expect("a chart")];
    crate::support::golden::check("../../docs/pictures/forecast.svg", &format!("{first_chart}</svg>\n"));
}

#[test]
fn tutorials_show_the_files_that_they_run() {
    let book = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/book");
    let read = |path: &str| std::fs::read_to_string(book.join(path)).expect("a file of the book");
    let shown = [("first-sweep", "translate.yaml"), ("../forecast", "password-reset.md"), ("teaching", "wiki.yaml")];
    for (page, file) in shown {
        assert!(read(&format!("{page}.md")).contains(&read(&format!("examples/{file}"))), "{page}.md: {file}");
    }
}

#[test]
fn reference_pages_show_real_output() {
    assert!(check_folder("docs") + check_folder("docs/mechanisms") >= 4, "the reference has transcripts");
}

#[test]
fn slow_the_book_shows_the_real_output_of_its_commands() {
    assert!(check_folder("docs/book") >= 3, "the book has transcripts");
}

#[test]
fn book_summary_lists_every_page() {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs");
    let summary = std::fs::read_to_string(docs.join("SUMMARY.md")).expect("the summary");
    let links: Vec<&str> = summary.split("](").skip(1).filter_map(|rest| rest.split(')').next()).collect();
    for link in &links {
        assert!(docs.join(link).exists(), "{link}: there is no such page");
    }
    for folder in ["", "book", "book/lessons", "mechanisms"] {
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
    chapters.map(|chapter| check(&chapter)).sum()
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
