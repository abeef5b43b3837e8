//! `brooks infer-p`: the serial fraction from two times (Karp-Flatt).

use crate::cli::args::InferPArgs;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::problem::quantity::duration;
use crate::report::laws::infer_p::TwoTimes;

pub(in crate::cli) fn infer_p(console: &Console, args: &InferPArgs) -> CommandResult {
    let one = time("--t1", &args.t1)?;
    let team = time("--tn", &args.tn)?;
    if !(2..=1_000_000_000).contains(&args.n) {
        let message = "expected a team size of at least 2 and at most a billion";
        return Err(Failure::Usage(format!("--n {}: {message}", args.n)));
    }
    let times = TwoTimes { one, team, n: args.n as f64 };
    if let Some(refusal) = times.refusal() {
        return Err(Failure::Usage(format!("--t1 {} --tn {} --n {}: {refusal}", args.t1, args.tn, args.n)));
    }
    console.emit_with_footer(&times, None, None)
}

/// Parses a time above 0, in seconds.
fn time(flag: &str, text: &str) -> Result<f64, Failure> {
    match duration(text) {
        Ok(seconds) if seconds > 0.0 => Ok(seconds),
        Ok(_) => Err(Failure::Usage(format!("{flag} {text}: expected a time above 0, such as 45m"))),
        Err(message) => Err(Failure::Usage(format!("{flag}: {message}; expected a time such as 45m, 1h05m or 90s"))),
    }
}
