//! `brooks run --step`: one run step by step, forwards and backwards. Commands come from the terminal or from a pipe.

use std::io::{BufRead, IsTerminal, Write};
use std::path::PathBuf;

use crate::cli::args::Format;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::engine::Time;
use crate::problem::quantity::duration;
use crate::record::{Facts, Log};
use crate::report::narrative::steps::Steps;
use crate::simulation::Scenario;
use crate::team::{AgentId, Consistency, LockHeld};

const HELP: &str = "\
n or Enter: next step    b: back    g 12: to step 12    g 90s: to that time
w: why do agents wait?   w 2: why does agent 2 wait?    q: quit";

/// Shows a run step by step. If stdin is a pipe without any command, it lists all steps.
pub(in crate::cli) fn step(console: &Console, scenario: &Scenario, facts: &Facts, log: &Log) -> CommandResult {
    if console.format != Format::Table {
        return Err(Failure::Usage(
            "--step prints only text; use --trace-out to export the events of a run".to_owned(),
        ));
    }

    let has_locks = match scenario.consistency {
        Consistency::Lock(locking) => locking.held == LockHeld::Call,
        consistency => matches!(consistency, Consistency::Lease { .. }),
    };
    let steps = Steps::new(facts, log, scenario.team_prices(), has_locks);
    let mut reader = Reader { console, steps: &steps, facts, number: 0 };
    if std::io::stdin().is_terminal() { run_interactively(&mut reader) } else { run_piped_commands(&mut reader) }
}

/// Shows the first step, then prompts for commands until the user quits or closes the input.
fn run_interactively(reader: &mut Reader<'_>) -> CommandResult {
    let console = reader.console;
    if console.is_terminal {
        console.print(HELP);
    }
    reader.execute(&["n"])?;

    loop {
        let _ = write!(std::io::stderr(), "step {} of {}> ", reader.number, reader.steps.count());
        let mut line = String::new();
        let bytes_read = std::io::stdin().lock().read_line(&mut line).map_err(stdin_failure)?;
        if bytes_read == 0 {
            return Ok(());
        }

        let mut words: Vec<&str> = line.split_whitespace().collect();
        if words.is_empty() {
            // Enter alone shows the next step.
            words.push("n");
        }
        match reader.execute(&words) {
            Ok(Flow::Continue) => {}
            Ok(Flow::Quit) => return Ok(()),
            Err(error) => console.error(&error),
        }
    }
}

/// Executes all commands from a pipe, or lists all steps if the pipe is empty.
fn run_piped_commands(reader: &mut Reader<'_>) -> CommandResult {
    let bytes = crate::cli::input::regular_file::read_all(std::io::stdin().lock()).map_err(stdin_failure)?;
    let text = String::from_utf8_lossy(&bytes);
    let words: Vec<&str> = text.split_whitespace().collect();
    if words.is_empty() {
        let console = reader.console;
        console.print_prose(&reader.steps.list());
        console
            .status(&format!("\nto inspect one step: echo 'g 3 w 2' | {}", crate::cli::terminal::console::command()));
        return Ok(());
    }

    reader.execute(&words)?;
    Ok(())
}

fn stdin_failure(error: std::io::Error) -> Failure {
    Failure::Io { path: PathBuf::from("stdin"), error }
}

/// Whether to read more commands.
enum Flow {
    Continue,
    Quit,
}

/// The user's position in a run.
struct Reader<'a> {
    console: &'a Console,
    steps: &'a Steps<'a>,
    facts: &'a Facts,
    /// Step that was shown last; 0 before the first one.
    number: usize,
}

impl Reader<'_> {
    /// Executes the commands in `words`, up to the first `q`.
    fn execute(&mut self, words: &[&str]) -> Result<Flow, Failure> {
        let mut words = words.iter().copied().peekable();
        while let Some(word) = words.next() {
            match word {
                "n" if self.number == self.steps.count() => self.console.print("this was the last step"),
                "n" => self.go_to(self.number + 1),
                "b" if self.number <= 1 => self.console.print("this is the first step"),
                "b" => self.go_to(self.number - 1),
                "g" => {
                    let target = words.next().unwrap_or_default();
                    let number = self.parse_step(target)?;
                    self.go_to(number);
                }
                "w" => {
                    // The agent is optional: a word that names no agent is the next command.
                    let argument = words.next_if(|word| self.parse_agent(word).is_some());
                    let agent = argument.and_then(|word| self.parse_agent(word));
                    self.explain(agent);
                }
                "q" => return Ok(Flow::Quit),
                _ => return Err(Failure::Usage(format!("{word}: unknown command\n{HELP}"))),
            }
        }
        Ok(Flow::Continue)
    }

    /// Explains why `agent` waits. Without an agent, explains it for the whole team.
    fn explain(&self, agent: Option<AgentId>) {
        let agents = AgentId::all(self.facts.agents.len()).filter(|id| agent.is_none_or(|agent| agent == *id));
        let all: String = agents.map(|agent| self.steps.why(self.number, agent)).collect();
        self.console.print_prose(&format!("\n{all}"));
    }

    fn go_to(&mut self, number: usize) {
        let gap = if self.number == 0 { "" } else { "\n" };
        self.number = number.clamp(1, self.steps.count().max(1));
        self.console.print_prose(&format!("{gap}{}", self.steps.show(self.number)));
    }

    /// Returns the step that a word selects: a step number, or a time such as `90s`.
    fn parse_step(&self, word: &str) -> Result<usize, Failure> {
        if let Ok(number) = word.parse() {
            return Ok(number);
        }
        let time = duration(word).map(|seconds| self.steps.at(Time::from_secs(seconds)));
        time.map_err(|_| Failure::Usage(format!("g {word}: expected the number of a step, or a time such as 90s")))
    }

    /// Returns the agent that a word selects: its name, or its number counted from 1.
    fn parse_agent(&self, word: &str) -> Option<AgentId> {
        let named = self.facts.agents.iter().position(|agent| agent.name == word);
        let numbered = word.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        named.or(numbered).filter(|index| *index < self.facts.agents.len()).map(AgentId::at)
    }
}
