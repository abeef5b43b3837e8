//! `brooks lesson`: shows a lesson from the book in the terminal, one screen at a time.
//!
//! A lesson is a Markdown page with a question, three possible answers, and an explanation. A *transcript* is a code
//! block with a command and its output. The command is run again, so that the output shown is current.

use std::io::{BufRead, IsTerminal, Write};

use clap::Args;
use serde_json::Value;

use crate::cli::args::Format;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::problem::Note;
use crate::report::narrative::lesson::{Lesson, wrap_command, wrap_line};
use crate::report::narrative::transcript::{Transcript, lanes, with_seed};
use crate::report::render::table::{Cell, Column, TERMINAL_WIDTH, Table};

/// Lines of a 24-line terminal, less the prompt.
const LINES: usize = 23;
const LETTERS: [&str; 3] = ["a", "b", "c"];

#[derive(Debug, Args)]
pub(in crate::cli) struct LessonArgs {
    /// Name of a lesson [default: list them]
    name: Option<String>,
    /// List the lessons
    #[arg(long)]
    list: bool,
    /// Answer the lesson's question without being asked
    #[arg(long, value_parser = LETTERS, requires = "name", conflicts_with = "list")]
    guess: Option<String>,
    /// Show the answer to the lesson's exercise
    #[arg(long, requires = "name", conflicts_with_all = ["list", "guess"])]
    answer: bool,
}

/// Runs a command line and returns what it prints.
type Runner = fn(&[&str]) -> Result<String, Failure>;

pub(in crate::cli) fn lesson(console: &Console, args: &LessonArgs, run: Runner) -> CommandResult {
    let name = match args.name.as_deref() {
        Some(name) if !args.list => name,
        _ => {
            console.print_table("lessons", &lesson_table(), Value::Null);
            console.status("\nusage: brooks lesson NAME");
            return Ok(());
        }
    };
    let Some(lesson) = Lesson::find(name) else {
        let names: Vec<&str> = Lesson::all().iter().map(|lesson| lesson.name()).collect();
        return Err(Failure::Usage(format!("{name}: unknown lesson; expected one of {}", names.join(", "))));
    };

    if args.answer {
        print_answer(console, lesson);
        return Ok(());
    }

    let takes_seed = Transcript::all(lesson.markdown()).any(Transcript::takes_seed);
    if console.seed.is_some() && !takes_seed {
        let text = "--seed has no effect on this lesson's transcripts, which draw no random numbers";
        console.tell(Note::new("no-effect", text).with_key("--seed"));
    } else if let Some(seed) = console.seed.filter(|_| console.format != Format::Markdown) {
        console.note(&seed_caveat(seed));
    }
    if console.format == Format::Markdown {
        let page = with_live_runs(lesson.markdown(), console.seed, run)? + &closing(lesson);
        console.print(&handout(&page, console.seed.filter(|_| takes_seed)));
        return Ok(());
    }

    let is_interactive = console.is_terminal && std::io::stdin().is_terminal() && !console.quiet;
    let [question, answers, explanation] = lesson.parts();
    console.print(&render_blocks(question, console.seed).concat());
    let guess = if args.guess.is_none() && is_interactive { ask_for_guess() } else { args.guess.clone() };

    let explanation = with_live_runs(explanation, console.seed, run)? + &closing(lesson);
    let reply = reply_to_guess(answers, guess.as_deref());
    print_paged(console, &render_blocks(&format!("{reply}\n\n{explanation}"), console.seed), is_interactive);
    Ok(())
}

fn print_answer(console: &Console, lesson: Lesson) {
    if console.seed.is_some() {
        let text = "--seed has no effect on the answer to an exercise";
        console.tell(Note::new("no-effect", text).with_key("--seed"));
    }

    let answer = lesson.exercise_answer();
    let text = if console.format == Format::Markdown { format!("{answer}\n") } else { render_paragraph(answer, None) };
    console.print(&text);
}

/// Prints blocks of text. In an interactive terminal, it waits for Enter before a block that would overflow the screen.
fn print_paged(console: &Console, blocks: &[String], is_interactive: bool) {
    let mut lines_on_screen = 0;
    for block in blocks {
        lines_on_screen += block.lines().count();
        if is_interactive && lines_on_screen > LINES {
            if prompt("Enter: more, q: quit ") == "q" {
                break;
            }
            lines_on_screen = block.lines().count();
        }
        console.print(block);
    }
}

/// Returns the paragraphs that follow the exercise: where its answer is, and how to go on.
fn closing(lesson: Lesson) -> String {
    let answer = format!("**Check your answer:** `brooks lesson {} --answer`", lesson.name());
    let next = Lesson::all().iter().skip_while(|other| other.name() != lesson.name()).nth(1);
    let onward = match next {
        Some(next) => format!("{}\n`brooks lesson {}`", next.title(), next.name()),
        None => "this was the last lesson. To list them all, run\n`brooks lesson`".to_owned(),
    };
    format!("\n\n{answer}\n\n**Next:** {onward}\n")
}

/// Runs the commands of a page. It updates the transcripts, and draws each timeline in characters below its picture,
/// unless a transcript already shows it.
fn with_live_runs(markdown: &str, seed: Option<u64>, run: Runner) -> Result<String, Failure> {
    let mut lines = Vec::new();
    for line in markdown.lines() {
        lines.push(line.to_owned());
        if let Some((_, picture_command)) = parse_picture(line)
            && let Some((command, _)) = picture_command.split_once(" --timeline ")
            && !Transcript::all(markdown).any(|transcript| transcript.shows_screen_of(command))
        {
            let output = run_line(&with_seed(command, seed), run)?;
            lines.push(format!("\n```text\n{}\n```", lanes(&output)));
        }
    }
    with_live_transcripts(&lines.join("\n"), seed, run)
}

fn run_line(command: &str, run: Runner) -> Result<String, Failure> {
    let words = shlex::split(command).ok_or_else(|| Failure::Usage(format!("{command}: a quote is not closed")))?;
    run(&words.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Replaces each stored transcript with the output of its command.
fn with_live_transcripts(markdown: &str, seed: Option<u64>, run: Runner) -> Result<String, Failure> {
    let mut pieces = Vec::new();

    for piece in markdown.split("```") {
        let Some(transcript) = Transcript::parse(piece) else {
            pieces.push(piece.to_owned());
            continue;
        };

        let command = with_seed(transcript.command, seed);
        pieces.push(transcript.render(&command, &run_line(&command, run)?));
    }
    Ok(pieces.join("```"))
}

fn seed_caveat(seed: u64) -> String {
    format!("The runs use seed {seed}, so their values can differ from those that the text quotes.")
}

/// Turns a page of the manual into Markdown that stands alone. It has no comments, and no links to other files.
fn handout(page: &str, seed: Option<u64>) -> String {
    let mut blocks = Vec::new();
    for (index, piece) in page.split("```").enumerate() {
        let is_code_block = index % 2 == 1;
        if is_code_block {
            // The words after the language only select the excerpt.
            let (kind, lines) = piece.split_once('\n').unwrap_or_default();
            let language = kind.split(' ').next().unwrap_or_default();
            blocks.push(format!("```{language}\n{lines}```"));
            continue;
        }

        for paragraph in piece.split("\n\n").map(str::trim).filter(|text| is_shown(text)) {
            blocks.push(match parse_picture(paragraph) {
                Some((caption, command)) => format!("Picture: {caption}. Draw it with `{}`.", with_seed(command, seed)),
                None => without_links(paragraph),
            });
        }
    }

    if let Some(seed) = seed {
        let below_title = 1;
        blocks.insert(below_title, seed_caveat(seed));
    }
    blocks.join("\n\n") + "\n"
}

/// Returns the caption of an image, and its quoted title, which is the command that draws it.
fn parse_picture(paragraph: &str) -> Option<(&str, &str)> {
    let (caption, target) = paragraph.strip_prefix("![")?.split_once("](")?;
    Some((caption, target.split('"').nth(1)?))
}

/// Replaces each link to another page of the manual with its text.
fn without_links(paragraph: &str) -> String {
    let Some((before, target)) = paragraph.split_once("](../") else { return paragraph.to_owned() };
    let (start, text) = before.rsplit_once('[').unwrap_or(("", before));
    let rest = target.split_once(')').map_or("", |(_, rest)| rest);
    format!("{start}{text}{}", without_links(rest))
}

/// Asks a question, and returns the reply in lower case and without parentheses, so that `(A)` becomes `a`.
fn prompt(question: &str) -> String {
    let _ = write!(std::io::stdout(), "{question}").and_then(|()| std::io::stdout().flush());
    let mut line = String::new();
    let _ = std::io::stdin().lock().read_line(&mut line);
    line.trim().trim_matches(['(', ')']).to_lowercase()
}

/// Asks until the reply is one of the letters. Returns `None` if the user skips the question.
fn ask_for_guess() -> Option<String> {
    loop {
        let reply = prompt("Your guess (a, b or c; Enter to skip): ");
        if reply.is_empty() {
            return None;
        }
        if LETTERS.contains(&reply.as_str()) {
            return Some(reply);
        }
    }
}

/// One of the possible answers to a lesson's question, from a line such as `- (a) Right. Because ..`.
struct Choice<'a> {
    letter: &'a str,
    /// The text after the letter. For the right answer, it starts with `Right. `.
    reply: &'a str,
}

impl<'a> Choice<'a> {
    fn parse(line: &'a str) -> Option<Choice<'a>> {
        let (letter, reply) = line.strip_prefix("- (")?.split_once(") ")?;
        Some(Choice { letter, reply })
    }

    /// Returns why this answer is right, or `None` if it is wrong.
    fn reason(&self) -> Option<&'a str> {
        self.reply.strip_prefix("Right. ")
    }
}

/// Returns the reply to a guess, and the right answer if the guess was wrong or missing.
fn reply_to_guess(answers: &str, guess: Option<&str>) -> String {
    let choices: Vec<Choice<'_>> = answers.lines().filter_map(Choice::parse).collect();
    let right_choice = choices.iter().find(|choice| choice.reason().is_some());
    let right_letter = right_choice.map_or("", |choice| choice.letter);
    let reason = right_choice.and_then(Choice::reason).unwrap_or_default();

    match choices.into_iter().find(|choice| Some(choice.letter) == guess) {
        Some(Choice { letter, reply }) if letter == right_letter => reply.to_owned(),
        Some(Choice { letter, reply }) => format!("Not ({letter}). {reply}\n\nAnswer: ({right_letter}). {reason}"),
        None => format!("Answer: ({right_letter}). {reason}"),
    }
}

/// Renders Markdown as blocks of plain text, each followed by a blank line.
fn render_blocks(markdown: &str, seed: Option<u64>) -> Vec<String> {
    let mut blocks = Vec::new();
    for (index, piece) in markdown.replace('\r', "").split("```").enumerate() {
        let is_code_block = index % 2 == 1;
        if is_code_block {
            // A long transcript can be paged between its paragraphs.
            blocks.extend(render_code_block(piece).split("\n\n").map(|lines| format!("{}\n", lines.trim_end())));
        } else {
            let paragraphs = piece.split("\n\n").map(str::trim).filter(|text| is_shown(text));
            blocks.extend(paragraphs.map(|text| render_paragraph(text, seed)));
        }
    }
    blocks.into_iter().map(|block| block + "\n").collect()
}

/// Renders the text between two fences. Its first line is the name of the language, and is left out.
fn render_code_block(text: &str) -> String {
    // The output follows the line of the language and the line of the command. If all of it is indented, as a table is,
    // drop that margin to gain two characters of width.
    let mut output_lines = text.lines().skip(2);
    let is_output_indented = output_lines.all(|line| line.starts_with("  "));
    let margin = if is_output_indented { 2 } else { 0 };

    let mut rendered = String::new();
    for line in rejoin_prose(text).lines().skip(1) {
        if line.starts_with("$ ") {
            rendered += &wrap_command(line);
        } else {
            rendered += &wrap_line(&line[margin..], "    ");
        }
    }
    rendered
}

/// Joins the sentences that a command has wrapped for a wider screen, so that they are not wrapped twice.
fn rejoin_prose(text: &str) -> String {
    let mut joined = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let next_word = lines.peek().and_then(|next| next.split(' ').next()).unwrap_or_default();
        let is_open_sentence = !line.starts_with([' ', '$']) && !line.ends_with('.');
        // A number moves to the next line together with its unit.
        let unit = if next_word.starts_with(|c: char| c.is_ascii_digit()) { " 00s".len() } else { 0 };
        let is_full = line.chars().count() + 1 + next_word.chars().count() + unit > TERMINAL_WIDTH;

        joined.push_str(line);
        joined.push(if is_open_sentence && is_full && !next_word.is_empty() { ' ' } else { '\n' });
    }
    joined
}

/// Returns false for empty paragraphs, HTML comments and links to a lesson in the browser.
fn is_shown(paragraph: &str) -> bool {
    !paragraph.is_empty() && !paragraph.starts_with("<!--") && !paragraph.contains("#lesson=")
}

/// Renders an image, an exercise, a list or a paragraph of prose as plain text.
fn render_paragraph(text: &str, seed: Option<u64>) -> String {
    let plain = text.trim_start_matches("## ").replace("**", "").replace('`', "");
    if let Some((caption, command)) = parse_picture(&plain) {
        let draw = with_seed(command, seed);
        // The last word names the picture, or the folder of a sweep.
        let target = command.rsplit(' ').next().unwrap_or_default();
        let chart = if command.contains(" -o ") { "/curve.svg" } else { "" };
        let introduction = format!("Picture: {caption}. To draw it as {target}{chart}, run");
        wrap_line(&introduction, "") + &wrap_command(&format!("$ {draw}"))
    } else if let Some(rule) = plain.strip_prefix("Invariant: ") {
        wrap_line(&format!("Invariant (a rule that must always hold): {}", rule.replace('\n', " ")), "")
    } else if ["Try: ", "Check your answer: ", "Next: "].iter().any(|&label| plain.starts_with(label)) {
        render_exercise(&text.replace("**", "").replace('\n', " "))
    } else if plain.starts_with("- ") {
        // Each bullet becomes an indent, and the continuation lines of an item are indented further.
        plain.lines().map(|item| wrap_line(&item.replacen("- ", "  ", 1), "      ")).collect()
    } else {
        wrap_line(&without_links(&plain).replace('\n', " "), "")
    }
}

/// Renders an exercise. Each command gets its own lines, without the punctuation after it, so that it can be copied.
fn render_exercise(text: &str) -> String {
    let mut rendered = String::new();
    let mut prose = String::new();
    for (index, piece) in text.split('`').enumerate() {
        let is_code = index % 2 == 1;
        let is_command = piece.starts_with("brooks ") || piece.starts_with("python ");
        let is_option = piece.starts_with("--");
        if is_code && (is_command || is_option) {
            rendered += &wrap_prose(&std::mem::take(&mut prose));
            rendered += &wrap_command(&format!("{} {piece}", if is_command { "$" } else { " " }));
        } else {
            prose += piece;
        }
    }
    rendered + &wrap_prose(&prose)
}

/// Wraps the text between two commands, without the punctuation that belongs to the first.
fn wrap_prose(text: &str) -> String {
    let words = text.trim_start_matches(['.', ',', '?']).trim();
    if words.is_empty() { String::new() } else { wrap_line(words, "") }
}

fn lesson_table() -> Table {
    let mut table = Table::new(vec![Column::text("name", "name"), Column::text("title", "lesson")]);
    for lesson in Lesson::all() {
        table.push(vec![Cell::text(lesson.name()), Cell::text(lesson.title())]);
    }
    table
}
