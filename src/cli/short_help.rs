//! What `-h` prints for the commands that have many options: the common ones and one example, in at most 30 lines of 80
//! columns. `--help` lists everything.

use clap::Command;

/// The flags that describe a job and its agents.
const JOB: &str = "      \
      --tasks N                 Number of equal tasks, instead of a scenario
      --serial SHARE            Share of them that must run first, in turn: 10%
      --latency TIME            Per task: 30s, 'lognormal(median=30s, p95=90s)'
      --spread SHARE            How much that time varies: 50% for real calls
      --error-rate P            Chance that an attempt is wrong and is redone
      --conflict-probability P  Chance of a clash with each task done meanwhile
      --profile NAME|FILE       A built-in profile, or one from `calibrate`
      --model NAME              Model whose prices give the cost: gpt-5.2
      --input-tokens N, --output-tokens N    Tokens of a task: 6k and 800
      --rate-limit LIMIT        Requests a minute, or requests=50,tokens=450k
";

const SWEEP: [&str; 3] = [
    "\
Simulate each team size and architecture many times, and advise a team
Usage: brooks sweep --tasks N [OPTIONS]
       brooks sweep SCENARIO [OPTIONS]    a file, a built-in name or a recording

The job, the agents and the cost (a list of numbers, such as 0,0.1, tries each):
",
    JOB,
    "\
The teams, any other setting (see `brooks explain KEY`), and the results:
  -n, --agents SIZES            Team sizes: 1,2,4 or 1..8, or auto to search
  -a, --architecture NAMES      self_claim, lead_dynamic and others, or all
      --deadline TIME           Time within which 95% of the runs must end: 10m
      --budget COST             Highest mean cost of a run: 5usd
      --set KEY=VALUE           Change a setting: crash_rate=0.01
      --axis KEY=VALUES         Sweep a setting: scaling=fixed,scaled
  -r, --reps N                  Runs of each team
  -o, --output DIR              Save tables, a chart and an HTML report
      --format FORMAT           json, csv, markdown; --brief: fewer columns
",
];

const RUN: [&str; 3] = [
    "\
Simulate one run of one team, and show where the time went

Usage: brooks run --tasks N [OPTIONS]
       brooks run SCENARIO [OPTIONS]    a file, a built-in name or a recording

The job, the agents and the cost:
",
    JOB,
    "\
The team and the results:
  -n, --agents N                Team size; 4 by default with --tasks
  -a, --architecture NAME       self_claim, lead_dynamic or another
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
      --replication N           Show another run, with other random numbers
      --narrate                 List the events of the run
      --timeline FILE.svg       Save a chart with one row for each agent
      --format FORMAT           table, json, csv or markdown

Example:
  brooks run --tasks 60 --serial 10% --latency 30s --error-rate 0.1 -n 8

",
];

const OPTIMAL: [&str; 3] = [
    "\
Find the best team for a deadline, a budget or another goal

Usage: brooks optimal --tasks N [OPTIONS]
       brooks optimal SCENARIO [OPTIONS]  a file, a built-in name or a recording

The job, the agents and the cost:
",
    JOB,
    "\
The goal and the teams:
      --deadline TIME           Time within which 95% of the runs must end: 10m
      --budget COST             Highest mean cost of a run: 5usd
      --response-time TIME      Like --deadline, for each request of a stream
      --objective GOAL          time, cost or quality
      --max-agents N            Largest team to try
  -a, --architectures NAMES     self_claim, lead_dynamic and others, or all
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
      --format FORMAT           table, json, csv or markdown

Example:
  brooks optimal --tasks 40 --latency 30s --deadline 5m

",
];

const COMPARE: [&str; 3] = [
    "\
Compare architectures, settings or scenarios on the same random numbers

Usage: brooks compare --tasks N [OPTIONS]
       brooks compare SCENARIO... [OPTIONS]  files, built-in names or recordings

The job, the agents and the cost:
",
    JOB,
    "\
The teams and the results:
  -a, --architectures NAMES     self_claim, lead_dynamic and others, or all
      --between A,B             Settings instead: error_rate=0,error_rate=0.1
  -n, --agents SIZES            Team sizes; 4 by default with --tasks
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
  -r, --reps N                  Runs of each team
      --timeline FILE.svg       Save a chart with a typical run of each team
      --format FORMAT           table, json, csv or markdown

Example:
  brooks compare --tasks 60 --latency 30s --error-rate 0.1 -n 8 -a all

",
];

const DIFF: [&str; 3] = [
    "\
Explain why one team is slower than another

Usage: brooks diff --tasks N --between A,B [OPTIONS]
       brooks diff SCENARIO --between A,B [OPTIONS]
       brooks diff A B [OPTIONS]    two scenarios or recordings

The job, the agents and the cost:
",
    JOB,
    "\
The teams and the results:
      --between A,B             Two architectures, or two KEY=VALUE settings
  -n, --agents N                Team size; 4 by default with --tasks
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
  -r, --reps N                  Runs of each team
      --format FORMAT           table, json, csv or markdown

Example:
  brooks diff --tasks 60 --latency 30s --between self_claim,lead_dynamic

",
];

const NEW: [&str; 3] = [
    "\
Write a commented scenario, to edit or to record as a baseline

Usage: brooks new FILE --tasks N [OPTIONS]   write the job of these flags
       brooks new FILE [--from NAME]         copy a starter or built-in scenario
       brooks new                            list the starters

The job, the agents and the cost (a list of numbers, such as 0,0.1, tries each):
",
    JOB,
    "\
The teams, and any other setting (see `brooks explain KEY`):
  -n, --agents SIZES            Team sizes: 1,2,4 or 1..8, or auto to search
  -a, --architecture NAMES      self_claim, lead_dynamic and others, or all
      --set KEY=VALUE           Change a setting: crash_rate=0.01

Example:
  brooks new job.yaml --tasks 200 --serial 10% --latency 30s --error-rate 0.1

",
];

const REPLAY: &str = "\
Show where the time and money of a recorded run went, or predict another team

Usage: brooks replay RECORDING... [OPTIONS]    files or folders

Reading the recording:
      --from FORMAT             One of `brooks list importers`, if not detected
      --columns FIELD=COLUMN    Where a log has its fields: start=ts,end=done
      --prices FILE             Prices that add to or override the list prices
Predicting the same work under other conditions:
  -n, --agents SIZES            Team sizes: 4, 1,2,4 or 1..8
  -a, --architecture NAMES      self_claim, lead_dynamic and others
      --model NAME              Model whose prices replace the recorded ones
      --rate-limit LIMIT        Requests a minute, or requests=50,tokens=450k
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
The results:
      --timeline FILE.svg       Save a chart with one row for each agent
      --html FILE.html          Save a page with charts
      --save FILE.yaml          Save the recorded work as a scenario
      --format FORMAT           table, json, csv or markdown

Example:
  brooks replay traces/decentralized.steps.jsonl

";

const FIT: &str = "\
Fit Amdahl's, Gustafson's and Gunther's law (USL) to measurements

Usage: brooks fit TABLE [OPTIONS]    CSV, Excel, JSON, Parquet or Markdown

The columns, if brooks does not recognise them:
      --x COLUMN                Team sizes, such as agents or threads
      --y COLUMN                Measurements
      --kind KIND               time, throughput, speedup or response
      --by COLUMNS              Columns that tell several curves apart
The fit and the results:
      --law NAMES               Fit only these of `brooks list laws`
      --predict SIZES           Predict other team sizes: 64,128
      --robust                  Leave out outliers
      --svg FILE.svg            Save a chart of the measurements and the laws
      --html FILE.html          Save a page with charts
      --format FORMAT           table, json, csv or markdown
  -v, --verbose                 Add the statistical tests

Example:
  brooks fit runs.csv --x agents --y seconds --predict 64

";

const CALIBRATE: &str = "\
Learn the agents' numbers from a log of calls or from recorded runs

Usage: brooks calibrate RECORDING... -o PROFILE.yaml [OPTIONS]

  -o, --output PROFILE.yaml     Profile to write, for `brooks sweep --profile`
      --model NAME              Use only the calls of this model
  -n, --agents SIZES            Recorded team sizes to learn from; 1 by default
      --summary                 Read a table of tasks and hours, not of calls
Reading the recording:
      --from FORMAT             One of `brooks list importers`, if not detected
      --columns FIELD=COLUMN    Where a log has its fields: start=ts,end=done
      --skip-bad                Skip invalid runs, and count them

Example:
  brooks calibrate calls.csv -o mine.yaml

";

const CHECK: &str = "\
Fail if results differ from their baseline, or break a scenario's assertions

Usage: brooks check [OPTIONS]            every baseline in the folder baselines
       brooks check FILE... [OPTIONS]    these baselines or scenarios

`brooks baseline record` writes a baseline.

What passes:
      --tolerance PERCENT       Allowed change in time, or in a metric: cost=10%
      --strict                  Accept only identical results
      --allow-better            Pass if all changes are improvements
      --allow-inconclusive      Pass if the runs cannot decide
Files and reports:
      --baselines DIR           Another folder of baselines
      --junit FILE              Save the results as JUnit XML
      --markdown FILE           Save them as a comment for a pull request
      --github                  Print annotations, and add to the job summary

Example:
  brooks check --tolerance 5% --junit results.xml

";

const RECORD: &str = "\
Save results as a baseline, which `brooks check` compares later results with

Usage: brooks baseline record FILE [OPTIONS]

FILE is a scenario, a recording or a table of measured timings. If flags
describe your job, first write it with `brooks new job.yaml --tasks N ...`.

  -o, --output FILE.json        Baseline to write, if not baselines/NAME.json
      --replace                 Overwrite the baseline of another scenario
For a scenario:
  -n, --agents SIZES            Team sizes: 1,2,4 or 1..8
  -a, --architecture NAMES      self_claim, lead_dynamic and others
      --set KEY=VALUE           Change a setting (see `brooks explain KEY`)
  -r, --reps N                  Runs of each team
For timings, if brooks does not recognise the columns:
      --x COLUMN                Team sizes, such as agents or threads
      --y COLUMN                Measurements

Example:
  brooks baseline record job.yaml

";

const COMMANDS: [(&str, &[&str]); 10] = [
    ("sweep", &SWEEP),
    ("run", &RUN),
    ("optimal", &OPTIMAL),
    ("compare", &COMPARE),
    ("diff", &DIFF),
    ("new", &NEW),
    ("replay", &[REPLAY]),
    ("fit", &[FIT]),
    ("calibrate", &[CALIBRATE]),
    ("check", &[CHECK]),
];

/// Replaces the help of these commands by the short one.
pub(super) fn apply(mut root: Command) -> Command {
    for (name, parts) in COMMANDS {
        root = root.mut_subcommand(name, |command| command.override_help(text(name, parts)));
    }
    root.mut_subcommand("baseline", |baseline| {
        baseline.mut_subcommand("record", |record| record.override_help(text("baseline record", &[RECORD])))
    })
}

fn text(command: &str, parts: &[&str]) -> String {
    format!("{}`brooks {command} --help` lists all options.\n", parts.concat())
}
