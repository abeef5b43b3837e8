//! Sweeps the team size of a scenario and prints its scaling curve: `cargo run --example sweep`.

use brooks::{Problems, ScenarioFile, Sweep, no_files};

const SCENARIO: &str = "
workload: { amdahl: { tasks: 24, parallel_fraction: 0.8 } }
team: { profile: { base: plain, error_rate: 0.1 } }
sweep: { agents: [1, 2, 4, 8] }
";

fn main() -> Result<(), Problems> {
    let scenario = ScenarioFile::parse("example.yaml", SCENARIO.as_bytes(), &no_files())?;
    for row in Sweep::new(&scenario, 100).run(&|_| ())?.rows {
        if let Some(speedup) = row.speedup {
            println!("team of {}: speedup {:.2}, at most {:.2}", row.agents, speedup.estimate, row.laws.work_span);
        }
    }
    Ok(())
}
