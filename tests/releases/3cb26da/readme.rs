use brooks::experiment::{ScenarioFile, Sweep, library};

fn main() -> Result<(), brooks::experiment::Problems> {
    let scenario = ScenarioFile::open("hello", &library::no_files())?;
    let result = Sweep::new(&scenario, 50).run(&|_| ())?;
    for row in &result.rows {
        let speedup = row.speedup.map_or(f64::NAN, |speedup| speedup.estimate);
        println!("{} agents, {}: {speedup:.2}", row.agents, row.architecture);
    }
    Ok(())
}
