//! The list of commands, as a macro, because two enums are declared from it.
//!
//! The public `args::Command` is frozen as it was released. The binary's own enum has the same commands, but adds new
//! ones and gives some of them more options.

/// Declares an enum of the given variants, followed by the released commands.
///
/// The types after the enum hold the arguments of the commands whose options differ between the two enums. `args` and
/// `PathBuf` must be in scope.
macro_rules! with_released_commands {
    (
        $vis:vis enum $name:ident { $($added:tt)* }
        $run:ty, $sweep:ty, $compare:ty, $diff:ty, $optimal:ty, $plan:ty, $explore:ty, $replay:ty, $lesson:ty,
        $check:ty, $baseline:ty
    ) => {
        #[derive(Debug, clap::Subcommand)]
        $vis enum $name {
            $($added)*
            /// Simulate one run and show its metrics, where the time went, and the bottleneck
            Run($run),
            /// Simulate each team size and architecture many times to get the scaling curve
            Sweep($sweep),
            /// Merge the shards of a sweep into one result
            Merge(args::MergeArgs),
            /// Write the results of a sweep as an HTML page with a summary, charts and all points
            Report(args::ReportArgs),
            /// Compare architectures, settings or several scenarios, using the same random numbers for each
            Compare($compare),
            /// Explain why one team is slower than another by comparing where their time goes
            Diff($diff),
            /// Find the best team for time, cost or quality, and show what each extra agent adds
            Optimal($optimal),
            /// Analyze the task graph without simulating: work, critical path and maximum speedup
            Plan($plan),
            /// Try every order of events in a small scenario to find deadlocks and lost updates
            Explore($explore),
            /// Convert recorded runs (Claude Code, OpenTelemetry, Langfuse, tables) to the brooks trace format
            Import(args::ImportArgs),
            /// Replay a recorded run exactly, or predict how another team would do the same work
            Replay($replay),
            /// Analyze recorded runs: metrics by group, with significance tests
            Analyze(args::AnalyzeArgs),
            /// Find lost updates, stale reads, deadlocks and more in recorded or simulated runs
            Anomalies(args::AnomaliesArgs),
            /// Compare simulated with recorded teams: prediction error, noise floor, scaling laws
            Validate(args::ValidateArgs),
            /// Learn a profile from a log of calls or from recorded runs, to predict other teams
            Calibrate(args::CalibrateArgs),
            /// Fit Amdahl's, Gustafson's and Gunther's law (USL) to measurements, with intervals
            Fit(args::FitArgs),
            /// Compute the serial fraction from two times (Karp-Flatt)
            InferP(args::InferPArgs),
            /// Check results against saved baselines and the scenario's assertions, for CI
            Check($check),
            /// Record, review or accept the baselines of `check`
            Baseline {
                #[command(subcommand)]
                command: $baseline,
            },
            /// List architectures, scenarios, profiles, metrics, importers, laws or anomalies
            List {
                /// Table to print [default: list the tables]
                #[arg(value_enum)]
                table: args::Listed,
            },
            /// Take a short lesson on agent teams: guess the answer, then see it simulated
            Lesson($lesson),
            /// Explain a term, a metric, a scenario key or an error code
            Explain {
                /// Term to explain [default: list all terms]
                word: Vec<String>,
            },
            /// Print the JSON Schema of scenario files, for editors
            Schema,
            /// Write a commented scenario to start from
            New {
                /// Scenario file to write; `-` for stdout [default: list the starters]
                path: PathBuf,
                /// Starter (see `brooks new`) or built-in scenario to copy
                #[arg(long, default_value = "tasks")]
                from: String,
            },
            /// Print shell completions
            Completions {
                /// Shell
                shell: clap_complete::Shell,
            },
            /// Write man pages, one per command
            Man {
                /// Folder to write to
                #[arg(short, long, default_value = "man")]
                output: PathBuf,
            },
        }
    };
}

pub(in crate::cli) use with_released_commands;
