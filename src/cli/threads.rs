//! The thread pool of a command, and the number of replications for a precision.

use clap::ArgMatches;

use crate::cli::terminal::console::{Console, Failure};
use crate::cli::terminal::progress::Progress;
use crate::problem::Problems;
use crate::report::render::number;
use crate::scaling::Precision;
use crate::scaling::precision::LEAST;

/// A whole command runs on a thread of the pool, so each gets the stack that a main thread has on Linux.
const STACK_BYTES: usize = 8 << 20;

/// Returns the value of `--threads`, whichever command it was given to.
pub(super) fn requested(matches: &ArgMatches) -> Option<usize> {
    if let Some((_, subcommand)) = matches.subcommand() {
        return requested(subcommand);
    }
    // The commands declare the flag with different types, so the typed text is read. It has been validated.
    matches.try_get_raw("threads").ok()??.next_back()?.to_str()?.parse().ok()
}

/// Runs `work` on a pool of `threads` threads, by default one per core. All parallel work inside it uses that pool.
///
/// The pool is not rayon's global one, which belongs to the program that embeds brooks.
pub(super) fn on_threads<R: Send>(
    threads: Option<usize>,
    work: impl FnOnce() -> Result<R, Failure> + Send,
) -> Result<R, Failure> {
    // Rayon reads 0 as one thread per core.
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads.unwrap_or(0)).stack_size(STACK_BYTES).build();
    pool.map_err(|error| Failure::Usage(format!("--threads: {error}")))?.install(work)
}

/// Returns how many replications are needed to estimate every mean makespan to `relative_precision`.
///
/// `find` does the search. It receives the target, and a callback to which it reports finished runs.
pub(super) fn precise(
    console: &Console,
    relative_precision: f64,
    max_replications: u64,
    find: impl FnOnce(&Precision, &(dyn Fn(u64) + Sync)) -> Result<u64, Problems>,
) -> Result<u64, Failure> {
    let precision = precision(relative_precision, max_replications)?;
    let progress = Progress::open_ended(console);
    let replications = find(&precision, &|runs| progress.add(runs))?;
    progress.finish();
    if replications >= max_replications {
        console.status(&format!(
            "{replications} runs, the limit of --max-reps: the precision of {} may not be reached",
            number::percent_of(relative_precision)
        ));
    }
    Ok(replications)
}

/// Builds the target of `--precision`. Fails if `--max-reps` is below `LEAST`, the minimum number of replications.
pub(super) fn precision(relative_precision: f64, max_replications: u64) -> Result<Precision, Failure> {
    if max_replications < LEAST {
        return Err(Failure::Usage(format!("--max-reps {max_replications}: expected at least {LEAST}")));
    }
    Ok(Precision { most: max_replications, ..Precision::to(relative_precision) })
}
