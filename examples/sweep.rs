//! Sweeps the team size of a job, and prints the advice, the curve and its scaling law: `cargo run --example sweep`.

fn main() -> Result<(), brooks::Problems> {
    let tasks = brooks::EqualTasks::new(200).serial(0.1);
    let job = tasks.latency("30s").error_rate(0.1).conflict_probability(0.02).job()?;
    let answer = job.sweep()?;
    println!("{}", answer.headline()[0]);
    for row in answer.rows() {
        println!("team of {}: {:.1}x", row.agents, row.speedup.map_or(f64::NAN, |speedup| speedup.estimate));
    }
    let laws = &answer.laws()[0];
    println!("follows {:?}\nσ: {:.3?}\nκ: {:.5?}", laws.follows, laws.sigma, laws.kappa);
    Ok(())
}
