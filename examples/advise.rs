//! Prints the advice on a trace, a scenario, a plan or a pilot.
//!
//!     cargo run --example advise traces/research.steps.jsonl

use brooks::{Job, Problems};

fn main() -> Result<(), Problems> {
    let name = std::env::args().nth(1).unwrap_or_else(|| "traces/research.steps.jsonl".to_owned());
    let job = Job::open_path(name)?;
    for note in job.notes() {
        eprintln!("{note}");
    }
    let answer = job.sweep()?;
    for line in answer.headline() {
        println!("{line}");
    }
    for team in answer.chosen() {
        println!("chosen size: {}", team.agents);
    }
    Ok(())
}
