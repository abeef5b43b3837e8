//! `--html` of every command that answers: one file, with the answer of the terminal first.

use tempfile::TempDir;

use crate::support::binary::brooks;

/// Commands, and whether their pages have a picture.
const COMMANDS: [(&str, bool); 11] = [
    ("run hello -n 3", true),
    ("sweep hello -n 1..3 --reps 5", true),
    ("sweep hello -n 1..3 --reps 5 -o points", true),
    ("sweep hello --find crossover --between self_claim,preassigned --along agents=2..4", false),
    ("compare hello -n 3 --reps 5", true),
    ("optimal hello --max-agents 3", true),
    ("diff hello --between self_claim,lead_dynamic --reps 5", true),
    ("fit times.csv", true),
    ("replay run.steps.jsonl", true),
    ("replay run.steps.jsonl -n 1,2", true),
    ("analyze run.steps.jsonl", true),
];

#[test]
fn html_page_shows_answer_and_is_self_contained() {
    let folder = TempDir::new().expect("a folder");
    std::fs::write(folder.path().join("times.csv"), "n,time\n1,100\n2,55\n4,32\n8,21\n").expect("it is written");
    let run = |line: &str| brooks(line).within(folder.path()).run();
    run("run hello -n 2 --trace-out run.steps.jsonl").done();
    for (command, has_picture) in COMMANDS {
        let said = run(&format!("{command} --html page.html"));
        assert!(said.code == 0 || said.code == 4, "{command}: {}", said.stderr);
        let page = std::fs::read_to_string(folder.path().join("page.html")).expect(command);
        std::fs::remove_file(folder.path().join("page.html")).expect("it was written");
        let body = page.split("<body>").nth(1).expect("a body");
        let text = body
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&#39;", "'")
            .replace("&quot;", "\"")
            .replace("&amp;", "&");
        let first = said.stdout.lines().find(|line| !line.trim().is_empty()).expect("an answer");
        assert!(text.contains(first.trim()), "{command}: {first}\n{}", &text[..text.len().min(3_000)]);
        assert_eq!(body.contains("role=\"img\""), has_picture, "{command}");
        if has_picture && !body.contains("id=\"explorer\"") {
            let (top, _) = body.split_once("role=\"img\"").expect("a picture");
            assert!(top.contains("</header>\n<section class=\"card chart\">") && !top.contains("<table"), "{command}");
        }
        // Only the explorer of a sweep has scripts: its data and its code.
        assert_eq!(body.matches("<script").count(), 2 * body.matches("id=\"explorer\"").count(), "{command}");
        for outside in ["https:", "<link", "<img", "@import", "src=", "NaN"] {
            assert!(!body.contains(outside), "{command}: {outside}");
        }
    }
}

#[test]
fn page_of_one_curve_does_not_repeat_its_losses_as_bars() {
    let folder = TempDir::new().expect("a folder");
    let line = "sweep --tasks 20 --serial 10% --latency 30s --error-rate 0.3 -n 1,2,4 -r 10 --html page.html";
    brooks(line).within(folder.path()).run().done();

    let page = std::fs::read_to_string(folder.path().join("page.html")).expect("a page");
    let (header, _) = page.split_once("</header>").expect("a header");
    assert!(header.contains("without errors"));
    assert!(!page.contains("without each cause"));
}

/// PNG files and others were written with the text of an SVG in them.
#[test]
fn svg_and_html_flags_reject_a_wrong_file_extension() {
    for (line, expected) in [
        ("run hello --timeline run.png", ".svg"),
        ("optimal hello --svg front.png", ".svg"),
        ("run hello --html run.pdf", ".html"),
        ("sweep hello --html page.html --dry-run", "cannot be used with"),
    ] {
        brooks(line).run().fails(2, expected);
    }
}
