//! The keys of `behaviour`, which `brooks calibrate` writes into a learned profile.
//!
//! A learned profile describes agents by what they did in recorded runs. It has one part for each model. The
//! descriptions of the keys are printed in the reference for users. They use the terms below. Two keys have other names
//! in the file than in the code: a "manner" is a call model, and a "script" is a trajectory.
//!
//! - An observation is the state of the tasks that an agent sees before a call. A policy maps it to actions.
//! - A call model (key `manners`) predicts the latency and the tokens of a call on one workload.
//! - A trajectory (key `scripts`) is the sequence of calls of one agent in one recorded run.
//! - A work style (key `styles`) summarises similar runs in a few numbers. Only old profiles have styles.
//! - A condition, or cell, is one combination of model, architecture, team size and workload.
//! - A residual is the logarithm of a call's latency divided by the latency that its call model predicts.
//! - A run effect is the part of the residual that all calls of one run share.
//! - A digest is a hash. It lets brooks recognise a run, a file or a graph without storing it.
//! - In a recording with rounds, the agents act in lockstep: each round ends before the next one starts.

use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::keys::habits::{ANY_NUMBER, HABITS, INPUT, NON_NEGATIVE};

pub(super) static BEHAVIOUR: Section = section(
    "Learned policy: actions by observation. Written by brooks calibrate.",
    &[
        needed("version", Expects::Count(1, 3), "Version of this format."),
        // Whether simulated calls are built from fitted parameters, or drawn from the recorded calls.
        needed(
            "way",
            Expects::OneOf(&[("parametric", "from fitted parameters"), ("resampled", "from recorded calls")]),
            "Sampling method of calls.",
        ),
        key("sizes", Expects::ListOf(&COUNT), "[1, 1]", "Least and greatest team size of the recorded runs."),
        key(
            "seen",
            Expects::ListOf(&Expects::Text),
            "[]",
            "Digests of the calibration runs; brooks validate excludes these runs.",
        ),
        key("corpus", Expects::Text, "(unknown)", "Digest of the calibration data."),
        key("date", Expects::Text, "(unknown)", "Date of the latest recording."),
        key("accuracy", Expects::ListOf(&Expects::Section(&ACCURACY)), "[]", "Prediction errors on recordings."),
        key(
            "teams",
            Expects::ListOf(&Expects::Section(&TEAM_GROUP)),
            "[]",
            "Speedups of recorded teams, from which a correction of simulated speedups is learned.",
        ),
        // The next two keys say how alike the agents of a team are. `shared` is the chance that they act alike, and
        // `common` is the correlation between the residuals of their calls.
        key(
            "shared",
            Expects::Probability,
            "0",
            "Probability that an agent follows the trajectory of its team instead of one of its own in the same style.",
        ),
        key(
            "common",
            Expects::Probability,
            "(that of each manner)",
            "Residual correlation of agents at one step (intraclass), for all manners.",
        ),
        key(
            "unused",
            Expects::MapOf("the reason for the exclusion", &COUNT),
            "{}",
            "Number of excluded runs by reason.",
        ),
        needed("models", Expects::ListOf(&Expects::Section(&MODEL_PART)), "Learned part of each model."),
    ],
);

const COUNT: Expects = Expects::Count(0, u32::MAX as u64);

static MODEL_PART: Section = section(
    "Learned part of one model.",
    &[
        key("model", Expects::Text, "(unknown)", "Name of the model in the recordings."),
        key("runs", COUNT, "0", "Number of calibration runs."),
        key("completed", COUNT, "0", "Number of completed calibration runs."),
        key("in_rounds", Expects::Bool, "false", "True if the recordings have rounds."),
        key("max_rounds", COUNT, "(none)", "Rounds after which runs were aborted."),
        key(
            "envelope",
            Expects::Section(&ENVELOPE),
            "(unknown)",
            "Range of teams and workloads of the calibration runs.",
        ),
        key("fit", Expects::Section(&FIT), "{}", "Fit of the latency model."),
        // A part has either `habits`, or `manners` together with `scripts` or `styles`.
        key("habits", Expects::Section(&HABITS), "(none)", "As team.profile.habits; replaces the three keys below."),
        key(
            "manners",
            Expects::ListOf(&Expects::Section(&MANNER)),
            "(required without habits)",
            "Call models: latency and tokens of calls on one kind of work.",
        ),
        key("scripts", Expects::ListOf(&Expects::Section(&SCRIPT)), "[]", "Trajectory of each recorded agent."),
        key("styles", Expects::ListOf(&Expects::Section(&STYLE)), "[]", "Work styles of a parametric profile."),
    ],
);

/// The range of conditions that the calibration covers. Each key is a list of the least and the greatest value.
static ENVELOPE: Section = section(
    "Range of teams and workloads: least and greatest values.",
    &[
        needed("agents", Expects::ListOf(&COUNT), "Team size."),
        needed("tasks", Expects::ListOf(&COUNT), "Number of tasks."),
        // The share of the work that can run in parallel, where each task counts equally.
        needed("parallel_fraction", Expects::ListOf(&Expects::Probability), "Parallel fraction by number of tasks."),
        // The least and the greatest mean input of a call, where each mean is taken over one run.
        key("context", Expects::ListOf(&NON_NEGATIVE), "(unknown)", "Input tokens of a call, means of runs."),
    ],
);

/// The result of comparing the profile's predictions with a set of recordings, which `against` names.
static ACCURACY: Section = section(
    "Prediction errors under one architecture.",
    &[
        needed("against", Expects::Text, "Recordings of the comparison."),
        needed("architecture", Expects::Text, "Architecture."),
        needed("agents", Expects::ListOf(&COUNT), "Least and greatest team size of the comparison."),
        needed("cells", COUNT, "Number of conditions."),
        // Recordings are noisy, so even a model that is exactly right has an error against them.
        needed(
            "figures",
            Expects::MapOf("an error measure of brooks validate", &Expects::ListOf(&ANY_NUMBER)),
            "Error, and the error of a perfect model if known.",
        ),
    ],
);

/// The recorded teams that share a model, a kind of work and an architecture.
static TEAM_GROUP: Section = section(
    "Recorded teams of one group under one architecture.",
    &[
        needed("architecture", Expects::Text, "Architecture."),
        needed("group", Expects::Text, "Model and kind of work of the recordings."),
        needed(
            "speedups",
            Expects::ListOf(&Expects::ListOf(&Expects::Number(1e-4, 1e4))),
            "Recorded and simulated speedup over one agent, for each condition.",
        ),
    ],
);

static FIT: Section = section(
    "Fit of the latency model: standard deviations of log latency.",
    &[
        key("calls", COUNT, "0", "Number of calls."),
        key("sigma", NON_NEGATIVE, "0", "Total standard deviation."),
        key("sigma_left", NON_NEGATIVE, "0", "Residual standard deviation given the number of files."),
        key("sigma_runs", NON_NEGATIVE, "0", "Standard deviation of the residuals between runs."),
        key("lag1", Expects::Number(-1.0, 1.0), "0", "Correlation of the residuals of successive calls."),
    ],
);

/// One entry of `manners`, which is one call model.
static MANNER: Section = section(
    "Call models: latency and tokens of calls on one kind of work.",
    &[
        key("files", Expects::Text, "(any)", "Digest of the files of the workload."),
        key(
            "names",
            Expects::ListOf(&COUNT),
            "[]",
            "Digests of file names, which identify files that two workloads share.",
        ),
        key("dealt", Expects::Bool, "false", "True if tasks were assigned before the start."),
        key("idle_s", Expects::Number(0.01, 1e6), "(base_s)", "Seconds of a call without writes."),
        needed("base_s", Expects::Number(0.01, 1e6), "Seconds of a call with writes, without its files."),
        key("per_file_s", NON_NEGATIVE, "0", "Additional seconds for each file."),
        key("longest_s", NON_NEGATIVE, "0", "Upper bound of latency, seconds; 0 if unknown."),
        // Three standard deviations of log latency: of calls that write at most one file, of calls that write several
        // files, and of the run effect.
        key(
            "spread",
            Expects::ListOf(&Expects::Number(0.0, 5.0)),
            "[0, 0, 0]",
            "Standard deviations of log latency: calls with at most one file, calls with several, runs around a trajectory.",
        ),
        key("common", Expects::Probability, "0.35", "Residual correlation of agents at one step (intraclass)."),
        // The maximum number of files that one reply can write.
        key("files_a_reply", Expects::Number(0.01, 1e9), "(unlimited)", "Most files of one reply."),
        key("tokens_per_second", NON_NEGATIVE, "0", "Output tokens per second."),
        key("input", Expects::Section(&INPUT), "{}", "Input tokens."),
    ],
);

static SCRIPT: Section = section(
    "Trajectory of a recorded agent, call by call.",
    &[
        key("shape", Expects::Text, "(any)", "Digest of the dependency graph."),
        needed("manner", COUNT, "Index of its call model in manners."),
        // Trajectories with the same `run` were recorded together. Without this key, a trajectory is a run by itself.
        key("run", COUNT, "(its own)", "Index of the first trajectory of the same run."),
        key("agents", COUNT, "1", "Number of agents of the run."),
        needed(
            "calls",
            Expects::ListOf(&Expects::ListOf(&ANY_NUMBER)),
            "One row of numbers for each call; a comment in the profile names the columns.",
        ),
    ],
);

static STYLE: Section = section(
    "Work style: a group of similar runs.",
    &[
        needed("manner", COUNT, "Index of the call model in manners."),
        needed(
            "kind",
            Expects::OneOf(&[
                ("batch", "many tasks in one call"),
                ("one", "one task a call"),
                ("micro", "one task in three calls: claim, write, complete"),
            ]),
            "Kind of style.",
        ),
        needed("runs", COUNT, "Number of runs."),
        needed("tasks_a_call", NON_NEGATIVE, "Tasks completed by a call that completes any."),
        key(
            "looks_ahead",
            Expects::Probability,
            "0",
            "Proportion of waiting tasks that are written together with ready ones.",
        ),
        key("idle", Expects::Probability, "0", "Proportion of calls without a change."),
        key("tested", Expects::Probability, "0", "Test runs for each call with writes."),
        key("test_s", NON_NEGATIVE, "0", "Seconds of a test run."),
        // The mean number of times that a file is written again after its first version.
        key("rework", NON_NEGATIVE, "0", "Rewritten files for each file written first."),
        key("spread", NON_NEGATIVE, "0", "Standard deviation of the log run effect on latency."),
    ],
);
