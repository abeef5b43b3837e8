//! The lessons show real output and real pictures; `BROOKS_BLESS=1` regenerates both.

use std::fs;
use std::path::{Path, PathBuf};

use brooks::internal::report::Lesson;
use brooks::internal::scenario::{ScenarioFile, library::no_files};

use crate::support::binary::{Brooks, brooks};

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/lessons")
}

/// Removes the lanes that a handout has in place of a timeline's picture.
fn without_drawn_timelines(handout: &str) -> String {
    let mut pieces = handout.split(".svg`.\n\n```text\n");
    let mut text = pieces.next().expect("a title").to_owned();
    text.extend(pieces.map(|piece| piece.split_once("```").expect("the end of the lanes").1));
    text
}

/// Returns a page with the content of its code blocks replaced by that of the handout's.
fn with_blocks_of(handout: &str, page: &str) -> String {
    let handout = without_drawn_timelines(handout);
    assert_eq!(handout.matches("```").count(), page.matches("```").count(), "{handout}");
    let mut pieces = Vec::new();
    for (index, (own, real)) in page.split("```").zip(handout.split("```")).enumerate() {
        if index % 2 == 0 {
            pieces.push(own.to_owned());
        } else {
            let kind = own.lines().next().expect("a language");
            pieces.push(format!("{kind}\n{}", real.split_once('\n').expect("a line").1));
        }
    }
    pieces.join("```")
}

pub(crate) fn command(line: &str) -> Brooks {
    brooks(&arguments(line)[..])
}

fn arguments(line: &str) -> Vec<&str> {
    let pieces = line.strip_prefix("brooks ").expect("a brooks command").split('\'').enumerate();
    let words =
        pieces.flat_map(|(index, piece)| if index % 2 == 1 { vec![piece] } else { piece.split_whitespace().collect() });
    words.collect()
}

fn compare(path: &Path, real: &str) {
    let shown = fs::read_to_string(path).unwrap_or_default();
    if shown != real && crate::support::golden::is_blessing() {
        fs::write(path, real).expect("a writable file");
    } else {
        assert_eq!(shown, real, "{}", path.display());
    }
}

#[test]
#[ignore = "left to CI: runs every lesson"]
fn slow_the_lesson_transcripts_are_up_to_date() {
    for lesson in Lesson::all() {
        let path = folder().join(format!("{}.md", lesson.name()));
        let handout = brooks(&["lesson", lesson.name(), "--format", "markdown"]).run().done();
        let page = with_blocks_of(&handout, &fs::read_to_string(&path).expect("a page"));
        for mark in ["<!--", "](", "```console "] {
            assert!(!handout.contains(mark), "{mark} in the handout:\n{handout}");
        }

        assert!(!page.contains("  ...\n```"), "an excerpt is empty:\n{page}");
        compare(&path, &page);
    }
}

/// Returns the output in a lesson's transcripts, without their commands.
fn shown_output(page: &str) -> String {
    let blocks = page.split("```").filter(|block| block.starts_with("console"));
    blocks.flat_map(|block| block.lines().skip(2)).collect::<Vec<_>>().join("\n")
}

/// Returns the numbers in a text with their units, such as `1.85x`, `65 %` and `2m 20s`, and the words in quotes.
fn figures(text: &str) -> Vec<String> {
    let is_number = |word: &str| word.starts_with(|c: char| c.is_ascii_digit());
    let mut found: Vec<String> = Vec::new();
    let mut previous = "";
    for word in text.split_whitespace().map(|word| word.trim_matches([',', '.', ':', ';', '(', ')', '"'])) {
        let is_unit = matches!(word, "%" | "s") || previous.ends_with('m') && is_number(word);
        match found.last_mut() {
            Some(last) if is_unit && is_number(previous) => *last = format!("{last} {word}"),
            _ if is_number(word) => found.push(word.to_owned()),
            _ => {}
        }
        previous = word;
    }

    let quoted = text.lines().flat_map(|line| line.split('"').skip(1).step_by(2));
    found.extend(quoted.flat_map(str::split_whitespace).map(str::to_owned));
    found
}

/// The test of the transcripts keeps these pages equal to the real output.
#[test]
fn every_figure_in_the_answer_of_a_lesson_appears_in_its_transcripts() {
    for lesson in Lesson::all() {
        let page = fs::read_to_string(folder().join(format!("{}.md", lesson.name()))).expect("a page");
        let answer = page.lines().find_map(|line| line.split_once(") Right. ")).expect("a right answer").1;
        let output = shown_output(&page);
        let quoted = figures(answer);
        let shown = figures(&output);

        for figure in &quoted {
            assert!(shown.contains(figure), "{}: {figure} is not in\n{output}", lesson.name());
        }
        let shows_counterexample = page.contains("```console search") && output.contains("  event 0  agent ");
        assert!(!quoted.is_empty() || shows_counterexample, "{}: the answer has no evidence", lesson.name());
    }
}

#[test]
fn guide_on_teaching_quotes_its_first_lesson_and_the_number_of_lessons() {
    let guide = fs::read_to_string(folder().join("../guide/teaching.md")).expect("the guide");
    let table = guide.split("```").find_map(|block| block.strip_prefix("text")).expect("a table");

    assert!(Lesson::find("amdahl").expect("a lesson").markdown().contains(table), "{table}");
    assert!(guide.contains(&format!(" {} lessons ", Lesson::all().len())));
}

#[test]
fn lesson_simulates_with_the_given_seed() {
    let usual = brooks("lesson stragglers").run().done();
    let seeded = brooks("lesson stragglers --seed 7 --format markdown").run().done();
    let sweep = brooks("sweep stragglers -n 8 -r 20 --seed 7").run().done();

    assert!(seeded.contains("The runs use seed 7, so their values can differ"), "{seeded}");
    let (_, table) = seeded.split_once("-r 20 --seed 7\n  ...\n").expect("the seed in the command");
    let (table, _) = table.split_once("```").expect("the end of the table");
    assert!(table.lines().count() >= 3 && sweep.contains(table), "{table}\n{sweep}");
    assert!(table.lines().any(|row| !usual.contains(row.trim())), "{table}\n{usual}");
}

#[test]
fn explorer_lesson_notes_that_seed_has_no_effect() {
    assert!(brooks("lesson fencing --seed 7").run().exits(0).stderr.contains("--seed has no effect"));
    assert_eq!(brooks("lesson fencing").run().exits(0).stderr, "");
}

#[test]
#[ignore = "left to CI: runs every lesson"]
fn slow_the_lesson_pictures_are_up_to_date() {
    let mut count = 0;
    for picture in Lesson::all().iter().flat_map(|lesson| lesson.markdown().split("![").skip(1)) {
        let (caption, target) = picture.split_once("](pictures/").expect("a picture");
        let (name, rest) = target.split_once(" \"").expect("a command as the title");
        let (line, _) = rest.split_once('"').expect("the end of the title");
        let scratch = tempfile::tempdir().expect("a folder");
        // The chart of a sweep states its own result as its title.
        let is_sweep = line.ends_with("-o out");
        let mut words = arguments(line);
        if !is_sweep {
            words.extend(["--title", caption]);
        }

        let ran = brooks(&words[..]).within(&scratch).run();
        let file = if is_sweep { "out/curve.svg" } else { name };
        let real = fs::read_to_string(scratch.path().join(file)).unwrap_or_else(|_| panic!("{ran:?}"));
        compare(&folder().join("pictures").join(name), &real);
        count += 1;
    }
    assert_eq!(fs::read_dir(folder().join("pictures")).expect("the pictures").count(), count);
}

#[test]
#[ignore = "left to CI: an exhaustive search"]
fn slow_the_explorer_finds_a_violation_once_a_lesson_loses_its_safeguard() {
    for (safe, breakage, fault) in [
        ("lost-update --set consistency=optimistic", "consistency=last_writer_wins", "lost update"),
        ("lessons/locks --set consistency.lock.acquire=ordered", "consistency.lock.acquire=as_listed", "deadlock"),
        (
            "lessons/chat --set architecture=causal_chat",
            "architecture={causal_chat: {vector_clocks: false}}",
            "before the plan",
        ),
        ("lessons/crash", "failure={}", "stall"),
        ("lessons/store --time-outs 1", "architecture.leased_store.fencing=false", "token 1 overwrote token 2"),
        ("lessons/store --time-outs 1", "architecture.leased_store.idempotent=false", "applied twice"),
        ("lessons/election --time-outs 1", "architecture.consensus.algorithm=self_appointed", "two leads"),
        ("lessons/paxos --time-outs 1", "architecture.consensus.algorithm=paxos_forgetful", "disagreement"),
        ("lessons/liars", "architecture.split_vote.quorum=2", "decided B"),
    ] {
        command(&format!("brooks explore {safe}")).run().exits(0);
        let search = safe.split(" --set").next().unwrap_or(safe);
        command(&format!("brooks explore {search} --set '{breakage}'")).run().fails(1, fault);
    }
}

#[test]
#[ignore = "left to CI: runs every lesson"]
fn slow_every_lesson_is_well_formed_for_the_terminal() {
    for lesson in Lesson::all() {
        let text = brooks(&["lesson", lesson.name()]).run().done();
        assert_eq!(text.lines().find(|line| line.chars().count() > 80), None, "{}", lesson.name());
        assert!(text.split("\n\n").all(|block| block.lines().count() < 23), "{}", lesson.name());
        let (_, exercise) = text.split_once("\nTry:").expect("an exercise");
        for line in exercise.lines().filter(|line| line.contains("brooks") || line.contains(" --")) {
            assert!(line.starts_with(['$', ' ']) && !line.ends_with(['.', ',', '?']), "cannot be copied: {line}");
        }
        let timelines = lesson.markdown().lines().filter(|line| line.starts_with("![") && line.contains("--timeline"));
        assert_eq!(text.matches("█ useful").count(), timelines.count(), "{text}");
        assert_eq!(lesson.markdown().matches(") Right. ").count(), 1, "{}", lesson.name());
        assert!(text.contains("\nPicture: ") && !text.contains("grep") && !text.contains("npm"), "{text}");
        assert!(lesson.markdown().contains(&format!("#lesson={})", lesson.name())));
        let file = ScenarioFile::open(lesson.scenario(), &no_files()).expect("a built-in scenario");
        file.with(&lesson.settings()).expect("valid settings");
    }
    let others = ["exercise-answers.md", "pictures", "playground"];
    assert!(others.iter().all(|name| folder().join(name).exists()));
    assert_eq!(fs::read_dir(folder()).expect("the lessons").count(), Lesson::all().len() + others.len());
}

#[test]
fn lesson_gives_different_feedback_for_each_guessed_answer() {
    let [a, b, c] = ["a", "b", "c"].map(|guess| brooks(&["lesson", "stragglers", "--guess", guess]).run().done());
    assert!(a.contains("Not (a). That would need") && a.contains("Answer: (c)."), "{a}");
    assert!(b.contains("Not (b). That is the share") && !b.contains("That would need"), "{b}");
    assert!(c.contains("\nRight. ") && !c.contains("Not ("), "{c}");
}

#[test]
fn lesson_names_from_earlier_releases_still_resolve() {
    let names = "first-run work-and-span amdahl gustafson talk stragglers load-balancing claims lost-updates consistency \
        deadlock topology knowledge message-order crashes retries votes consensus election liars errors verification \
        discovery one-or-many scheduling specialists money";
    assert_eq!(names.split(' ').find(|name| Lesson::find(name).is_none()), None);
}

#[test]
fn terminal_and_handout_draw_the_lanes_of_a_timeline() {
    let run = brooks("run lessons/server").run().done();
    let lanes = run.split("\n\n").find(|paragraph| paragraph.starts_with("  agent 1")).expect("lanes");

    for format in ["table", "markdown"] {
        let folder = tempfile::tempdir().expect("a folder");
        let text = brooks(&["lesson", "one-gpu", "--format", format]).within(&folder).run().done();

        assert_eq!(text.matches(lanes).count(), 1, "{text}");
        assert_eq!(fs::read_dir(folder.path()).expect("the folder").count(), 0, "a lesson writes no file");
    }
}

#[test]
fn lesson_ends_with_its_answer_and_the_next_lesson() {
    let text = brooks("lesson fencing").run().done();

    assert!(text.trim_end().ends_with("\n$ brooks lesson election"), "{text}");
    assert!(text.contains("\n$ brooks lesson fencing --answer\n"), "{text}");
}

#[test]
fn every_exercise_has_an_answer_in_the_terminal() {
    for lesson in Lesson::all() {
        let answer = brooks(&["lesson", lesson.name(), "--answer"]).run().done();

        assert!(answer.ends_with(".\n") && !answer.contains('|'), "{}: {answer}", lesson.name());
        assert_eq!(answer.contains("0.867"), lesson.name() == "amdahl", "{answer}");
    }
}

#[test]
fn no_lesson_uses_the_symbols_of_gunthers_law_before_they_are_explained() {
    for lesson in Lesson::all().iter().take_while(|lesson| lesson.name() != "peak") {
        assert!(!lesson.markdown().contains(['σ', 'κ']), "{}", lesson.name());
    }
}

#[test]
fn claims_are_not_called_exclusive_if_the_board_splits() {
    for (board, is_exclusive) in [("quorum", true), ("available", false)] {
        let text = brooks(&format!("run lessons/cap --set network.board={board}")).run().done();
        assert_eq!(text.contains("no two take the same"), is_exclusive, "{text}");
    }
}

#[test]
fn terminal_wraps_prose_once_and_keeps_options_with_their_values() {
    let prose = brooks("lesson first-run").run().done();
    let commands = brooks("lesson cap").run().done();

    assert!(prose.contains("the same (self_claim).\n"), "{prose}");
    assert!(commands.contains("\n    --set 'network.partitions"), "{commands}");
}
