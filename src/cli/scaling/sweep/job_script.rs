//! `brooks sweep --job-script`: scripts that run a sweep in shards.
//!
//! Each task runs the sweep's command for one shard, with `--resume`, so a restarted task continues where it stopped.
//! The scripts for Slurm and Kubernetes only show in a comment how to merge the shards.

use std::ffi::OsStr;
use std::path::Path;

use crate::cli::args::Engine;
use crate::cli::scaling::sweep::args::SweepArgs;
use crate::cli::terminal::console::{CommandResult, Console, shell_os_word, shell_word, words_without};
use crate::experiment::Sweep;
use crate::problem::yaml;

pub(super) fn print(
    console: &Console,
    args: &SweepArgs,
    sweep: &Sweep<'_>,
    engine: Engine,
    name: &str,
) -> CommandResult {
    sweep.check()?;
    console.print(&script(engine, args.shards, name, args.output.as_deref().unwrap_or(Path::new("out"))));
    Ok(())
}

/// Quotes a word so that it survives every program that parses the script in turn.
type Quote = fn(&OsStr) -> String;

/// Returns the script of `shards` tasks.
fn script(engine: Engine, shards: u32, name: &str, output: &Path) -> String {
    // Options that differ between tasks or concern only this process.
    let dropped_options =
        ["--job-script", "--plan", "--shards", "--shard", "-o", "--output", "-t", "--threads", "--color", "--format"];
    let dropped_flags = ["--resume", "--no-progress", "-q", "--quiet", "-v", "--verbose"];
    let words = words_without(&dropped_options, &dropped_flags);
    let name = job_name(name);

    let shard_command = |shard: &str, threads: &str, quote: Quote| {
        let words: Vec<String> = words.iter().map(|word| quote(word)).collect();
        let words = words.join(" ");
        let output = quote(output.as_os_str());
        format!("brooks {words} --shard {shard} --output {output} --resume --threads {threads} --no-progress")
    };
    let merge_command = |quote: Quote| {
        let output = quote(output.as_os_str());
        format!("brooks merge {output} --output {output}")
    };

    // In each script, the number of threads equals the number of CPUs that a task gets.
    let shell: Quote = shell_os_word;
    match engine {
        Engine::Slurm => format!(
            "#!/bin/sh
#SBATCH --job-name=brooks-{name}
#SBATCH --array=1-{shards}
#SBATCH --cpus-per-task=4
# submit: sbatch FILE; after the last task: {}
{}
",
            merge_command(shell),
            shard_command(&format!("auto/{shards}"), "\"${SLURM_CPUS_PER_TASK:-4}\"", shell)
        ),
        Engine::Hq => format!(
            "#!/bin/sh
hq submit --name brooks-{name} --array 1-{shards} --cpus 2 --wait -- \\
  {}
{}
",
            shard_command(&format!("auto/{shards}"), "2", shell),
            merge_command(shell)
        ),
        Engine::Parallel => format!(
            "#!/bin/sh
seq {shards} | parallel --joblog {}.log --retries 3 \\
  {}
{}
",
            shell(output.as_os_str()),
            // A second shell parses the words again, so they are quoted twice.
            shard_command(&format!("{{}}/{shards}"), "1", |word| shell_word(&shell_os_word(word))),
            merge_command(shell)
        ),
        Engine::K8s => {
            // Kubernetes replaces `$(NAME)`, and reads `$$` as `$`.
            let quote: Quote = |word| shell_os_word(word).replace('$', "$$");
            let command = shard_command(&format!("auto/{shards}"), "2", quote);
            kubernetes(&command, &merge_command(shell), shards, &name)
        }
        Engine::GithubMatrix => {
            let quote: Quote = |word| for_github(&shell_os_word(word));
            let command = shard_command(&format!("${{{{ matrix.shard }}}}/{shards}"), "4", quote);
            github(&command, &for_github(&merge_command(shell)), shards, &yaml_text(output))
        }
    }
}

/// Returns the name of a scenario in lower-case letters, digits and hyphens.
fn job_name(scenario: &str) -> String {
    let name: String =
        scenario.chars().map(|c| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' }).collect();
    name.trim_matches('-').to_owned()
}

/// Escapes `${{`, which would start an expression in a GitHub workflow.
fn for_github(text: &str) -> String {
    text.replace("${{", "${{ '${{' }}")
}

/// Quotes the path of a folder for YAML in a GitHub workflow, if it needs quotes.
fn yaml_text(path: &Path) -> String {
    for_github(&yaml::scalar(&path.to_string_lossy()))
}

/// Returns a Kubernetes job with one pod per shard. The merge command appears only in a comment.
fn kubernetes(command: &str, merge: &str, shards: u32, name: &str) -> String {
    format!(
        "# submit: kubectl apply -f FILE; after the last pod, on the same volume: {merge}
apiVersion: batch/v1
kind: Job
metadata:
  name: brooks-{name}
spec:
  completionMode: Indexed
  completions: {shards}
  parallelism: {shards}
  backoffLimitPerIndex: 3
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: brooks
          image: REGISTRY/brooks:{version} # an image that contains the binary
          workingDir: /work
          command: [sh, -c]
          args:
            - >-
              {command}
          resources:
            requests: {{ cpu: \"2\", memory: 512Mi }}
          volumeMounts:
            - {{ name: work, mountPath: /work }}
      volumes:
        - name: work
          persistentVolumeClaim: {{ claimName: CLAIM }} # a volume that all pods can write to
",
        version = crate::report::VERSION
    )
}

/// Returns the jobs of a GitHub workflow: a matrix job with one entry per shard, and a job that merges the shards.
fn github(command: &str, merge: &str, shards: u32, output: &str) -> String {
    let numbers = (1..=shards).map(|shard| shard.to_string()).collect::<Vec<_>>().join(", ");

    format!(
        "# jobs of a GitHub workflow; brooks must be on the PATH
jobs:
  sweep:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        shard: [{numbers}]
    steps:
      - uses: actions/checkout@v4
      - run: |
          {command}
      - uses: actions/upload-artifact@v4
        with: {{ name: \"shard-${{{{ matrix.shard }}}}\", path: {output} }}
  merge:
    needs: sweep
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v4
        with: {{ path: {output}, merge-multiple: true }}
      - run: |
          {merge}
      - uses: actions/upload-artifact@v4
        with: {{ name: sweep, path: {output} }}
"
    )
}
