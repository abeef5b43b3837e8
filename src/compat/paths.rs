//! Paths of commit 3cb26da whose items have moved or been renamed. Each module here is re-exported by the module
//! that it is named after.
//!
//! rustc warns only about deprecated type aliases, but an alias cannot stand in for a trait, a function, a tuple
//! constructor or the import of a variant. Those items are re-exported.

pub(crate) mod architecture {
    #[deprecated]
    pub type Row = crate::architecture::ArchitectureEntry;
    #[deprecated]
    pub type Terms = crate::architecture::ProtocolSpec;
    pub mod deal {
        #[deprecated]
        pub use crate::architecture::assignment::Assigner as Dealer;
    }
}

#[cfg(feature = "cli")]
pub(crate) mod cli {
    pub mod args_check {
        #[deprecated]
        pub use crate::cli::args::BaselineCommand as Baseline;
        #[deprecated]
        pub type Check = crate::cli::args::CheckArgs;
        #[deprecated]
        pub type Pending = crate::cli::args::PendingArgs;
        #[deprecated]
        pub type Record = crate::cli::args::RecordArgs;
    }
    pub mod args_sweep {
        #[deprecated]
        pub use crate::cli::args::Find;
        #[deprecated]
        pub type Questions = crate::cli::args::Questions;
    }
    pub mod args_traces {
        #[deprecated]
        pub type Analyze = crate::cli::args::AnalyzeArgs;
        #[deprecated]
        pub type Calibrate = crate::cli::args::CalibrateArgs;
        #[deprecated]
        pub use crate::cli::args::CalibrateMethod as CalibrateWay;
        #[deprecated]
        pub type Import = crate::cli::args::ImportArgs;
        #[deprecated]
        pub use crate::cli::args::StudyPreset as Preset;
        #[deprecated]
        pub type Replay = crate::cli::args::ReplayArgs;
        #[deprecated]
        pub type TraceArgs = crate::cli::args::TraceArgs;
        #[deprecated]
        pub type Validate = crate::cli::args::ValidateArgs;
    }
}

#[cfg(feature = "cli")]
pub(crate) mod cli_args {
    #[deprecated]
    pub type Compare = crate::cli::args::CompareArgs;
    #[deprecated]
    pub type Fit = crate::cli::args::FitArgs;
    #[deprecated]
    pub use crate::cli::args::FitErrorChoice as FitError;
    #[deprecated]
    pub type InferP = crate::cli::args::InferPArgs;
    #[deprecated]
    pub type Merge = crate::cli::args::MergeArgs;
    #[deprecated]
    pub type Optimal = crate::cli::args::OptimalArgs;
    #[deprecated]
    pub type Plan = crate::cli::args::PlanArgs;
    #[deprecated]
    pub type Report = crate::cli::args::ReportArgs;
    #[deprecated]
    pub type Run = crate::cli::args::RunArgs;
    #[deprecated]
    pub type Sweep = crate::cli::args::SweepArgs;
}

pub(crate) mod engine {
    #[deprecated]
    pub use crate::engine::BitMatrix as IdTable;
    #[deprecated]
    pub use crate::engine::InlineVec as Rows;
    pub mod rows {
        #[deprecated]
        pub use crate::engine::InlineVec as Rows;
    }
}

pub(crate) mod engine_idset {
    #[deprecated]
    pub use crate::engine::BitMatrix as IdTable;
}

pub(crate) mod engine_rng {
    #[deprecated]
    pub use crate::engine::rng::Bernoulli as Chance;
}

pub(crate) mod experiment {
    #[deprecated]
    pub type Axis = crate::scenario::Axis;
    #[deprecated]
    pub use crate::scenario::Baseline;
    #[deprecated]
    pub type BuiltIn = crate::scenario::library::BuiltIn;
    #[deprecated]
    pub use crate::problem::ERRORS;
    #[deprecated]
    pub use crate::scenario::NodeKind as Kind;
    #[deprecated]
    pub use crate::scenario::library::Files;
    #[deprecated]
    pub type Node = crate::scenario::Node;
    #[deprecated]
    pub use crate::scenario::library::PROFILES;
    #[deprecated]
    pub type Problem = crate::problem::Problem;
    #[deprecated]
    pub use crate::problem::Problems;
    #[deprecated]
    pub type Row = crate::experiment::PointResult;
    #[deprecated]
    pub use crate::scenario::library::SCENARIOS;
    #[deprecated]
    pub type Sample = crate::experiment::Replications;
    #[deprecated]
    pub use crate::scenario::ScenarioFile;
    #[deprecated]
    pub type Work = crate::experiment::WorkBounds;
    pub mod calibration {
        #[deprecated]
        pub type About = crate::prediction::calibration::RunMetadata;
        #[deprecated]
        pub type Calibration = crate::scenario::learned_profile::LearnedProfile;
        #[deprecated]
        pub type Condition = crate::scenario::learned_profile::Condition;
        #[deprecated]
        pub type Fit = crate::scenario::learned_profile::LatencyFit;
        #[deprecated]
        pub type Lesson = crate::prediction::calibration::Demonstration;
        #[deprecated]
        pub type Options = crate::prediction::calibration::Options;
        #[deprecated]
        pub type Part = crate::scenario::learned_profile::ModelPart;
        #[deprecated]
        pub use crate::scenario::learned_profile::ROUNDS;
        #[deprecated]
        pub type Style = crate::scenario::learned_profile::WorkStyle;
        #[deprecated]
        pub use crate::prediction::calibration::UnusableRun as Unfit;
        #[deprecated]
        pub use crate::prediction::calibration::calibrate;
        #[deprecated]
        pub use crate::prediction::calibration::calibrate_demonstrations as calibrate_lessons;
        #[deprecated]
        pub use crate::prediction::calibration::graph_of;
        #[deprecated]
        pub use crate::scenario::learned_profile::SamplingMethod as Way;
        #[deprecated]
        pub use crate::scenario::learned_profile::VERSION;
        #[deprecated]
        pub use crate::scenario::learned_profile::title;
    }
    pub mod corpus {
        #[deprecated]
        pub use crate::scenario::Baseline;
        #[deprecated]
        pub type Figures = crate::corpus::GroupFigures;
        #[deprecated]
        pub type Finding = crate::corpus::Finding;
        #[deprecated]
        pub type Group = crate::corpus::RunGroup;
        #[deprecated]
        pub type Grouping = crate::corpus::Grouping;
        #[deprecated]
        pub type RecordedRun = crate::corpus::RecordedRun;
        #[deprecated]
        pub use crate::corpus::SIGNIFICANT;
        #[deprecated]
        pub use crate::corpus::Scope;
        #[deprecated]
        pub use crate::corpus::findings;
        #[deprecated]
        pub use crate::corpus::groups;
        pub mod paper {
            #[deprecated]
            pub type Cell = crate::corpus::paper::PaperCell;
            #[deprecated]
            pub type Conflicts = crate::corpus::paper::Conflicts;
            #[deprecated]
            pub type Contrast = crate::corpus::paper::Contrast;
            #[deprecated]
            pub use crate::corpus::paper::PREASSIGNED;
            #[deprecated]
            pub type PaperFigures = crate::corpus::paper::PaperFigures;
            #[deprecated]
            pub use crate::corpus::paper::SELF_CLAIM;
            #[deprecated]
            pub use crate::corpus::paper::figures;
        }
    }
    pub mod library {
        #[deprecated]
        pub type BuiltIn = crate::scenario::library::BuiltIn;
        #[deprecated]
        pub use crate::scenario::about;
        #[deprecated]
        pub use crate::scenario::library::Files;
        #[deprecated]
        pub use crate::scenario::library::PROFILES;
        #[deprecated]
        pub use crate::scenario::library::SCENARIOS;
        #[deprecated]
        pub use crate::scenario::library::find;
        #[deprecated]
        pub use crate::scenario::library::no_files;
    }
    pub mod measurements {
        #[deprecated]
        pub type Columns = crate::table::measurements::Columns;
        #[deprecated]
        pub type Measurements = crate::table::measurements::Measurements;
    }
    pub mod precise {
        #[deprecated]
        pub use crate::experiment::replication::precise::replications;
    }
    pub mod reach {
        #[deprecated]
        pub use crate::prediction::cross_validation::accuracy;
        #[deprecated]
        pub use crate::scenario::extrapolation::outside;
    }
    pub mod runner {
        #[deprecated]
        pub use crate::experiment::replication::runner::more;
        #[deprecated]
        pub use crate::experiment::replication::runner::run;
    }
    pub mod sample {
        #[deprecated]
        pub type Sample = crate::experiment::Replications;
    }
    pub mod scenario_file {
        #[deprecated]
        pub type Axis = crate::scenario::Axis;
        #[deprecated]
        pub use crate::problem::ERRORS;
        #[deprecated]
        pub use crate::scenario::Baseline;
        #[deprecated]
        pub type ErrorCode = crate::problem::ErrorCode;
        #[deprecated]
        pub use crate::scenario::FAMILIES;
        #[deprecated]
        pub type Family = crate::scenario::Family;
        #[deprecated]
        pub type Key = crate::scenario::NodeKey;
        #[deprecated]
        pub use crate::problem::quantity::MAX_SECONDS;
        #[deprecated]
        pub use crate::problem::quantity::MAX_TOKENS;
        #[deprecated]
        pub use crate::scenario::MAX_BYTES;
        #[deprecated]
        pub use crate::scenario::MAX_NESTING;
        #[deprecated]
        pub use crate::scenario::MAX_NODES;
        #[deprecated]
        pub use crate::scenario::MAX_OBSERVED;
        #[deprecated]
        pub use crate::scenario::MAX_POINTS;
        #[deprecated]
        pub use crate::scenario::MAX_VALUES;
        #[deprecated]
        pub use crate::scenario::NodeKind as Kind;
        #[deprecated]
        pub type Node = crate::scenario::Node;
        #[deprecated]
        pub use crate::scenario::keys::profile::PROFILE;
        #[deprecated]
        pub type Problem = crate::problem::Problem;
        #[deprecated]
        pub use crate::problem::Problems;
        #[deprecated]
        pub use crate::problem::quantity::Unit;
        #[deprecated]
        pub use crate::problem::quantity::duration;
        #[deprecated]
        pub use crate::scenario::ScenarioFile;
        #[deprecated]
        pub use crate::scenario::given_by;
        pub mod keys {
            #[deprecated]
            pub use crate::scenario::keys::Expects;
            #[deprecated]
            pub type Key = crate::scenario::keys::Key;
            #[deprecated]
            pub use crate::scenario::keys::MAX_AGENTS;
            #[deprecated]
            pub use crate::scenario::keys::MAX_REPLICATIONS;
            #[deprecated]
            pub use crate::scenario::keys::SCENARIO;
            #[deprecated]
            pub type Section = crate::scenario::keys::Section;
            #[deprecated]
            pub use crate::scenario::keys::all;
            #[deprecated]
            pub use crate::scenario::keys::expected_at;
        }
        #[deprecated]
        pub use crate::problem::quantity::size;
        #[deprecated]
        pub use crate::problem::suggest::suggestion;
        #[deprecated]
        pub use crate::scenario::schema;
    }
    pub mod validation {
        #[deprecated]
        pub type Case = crate::prediction::validation::Case;
        #[deprecated]
        pub type Cell = crate::prediction::validation::ValidationCell;
        #[deprecated]
        pub use crate::prediction::validation::FIGURES;
        #[deprecated]
        pub type Figure = crate::prediction::validation::ErrorFigure;
        #[deprecated]
        pub type Guess = crate::prediction::validation::Prediction;
        #[deprecated]
        pub use crate::prediction::validation::Holdout;
        #[deprecated]
        pub use crate::prediction::validation::LAW_NAMES;
        #[deprecated]
        pub use crate::prediction::validation::MEASURES;
        #[deprecated]
        pub type Made = crate::prediction::validation::CellScenario;
        #[deprecated]
        pub type Measure = crate::prediction::validation::RunMeasure;
        #[deprecated]
        pub use crate::prediction::validation::Model;
        #[deprecated]
        pub type Plan = crate::prediction::validation::ValidationPlan;
        #[deprecated]
        pub use crate::prediction::validation::Refit;
        #[deprecated]
        pub type Row = crate::prediction::validation::ValidationRow;
        #[deprecated]
        pub type Score = crate::prediction::validation::Score;
        #[deprecated]
        pub type Simulated = crate::prediction::validation::Simulated;
        #[deprecated]
        pub use crate::prediction::validation::FigureUnit as Unit;
        #[deprecated]
        pub type Validation = crate::prediction::validation::Validation;
        #[deprecated]
        pub use crate::prediction::validation::cells;
        #[deprecated]
        pub use crate::prediction::validation::conditions;
        #[deprecated]
        pub use crate::prediction::validation::scenario;
        #[deprecated]
        pub use crate::prediction::validation::unseen;
        #[deprecated]
        pub use crate::prediction::validation::validate;
    }
    pub mod what_if {
        #[deprecated]
        pub type Answer = crate::prediction::what_if::WhatIfAnswer;
        #[deprecated]
        pub use crate::prediction::what_if::BETWEEN_RUNS;
        #[deprecated]
        pub use crate::prediction::what_if::Basis;
        #[deprecated]
        pub type Data = crate::prediction::what_if::SampleSizes;
        #[deprecated]
        pub type WhatIf = crate::prediction::what_if::WhatIf;
        #[deprecated]
        pub use crate::prediction::what_if::scenario;
    }
}

pub(crate) mod experiment_baseline {
    #[deprecated]
    pub type ClaimOutcome = crate::experiment::baseline::AssertOutcome;
    #[deprecated]
    pub use crate::experiment::baseline::ClaimStatus as Holds;
    #[deprecated]
    pub use crate::experiment::baseline::DifferenceMethod as Method;
    #[deprecated]
    pub type Recorded = crate::experiment::baseline::RecordedBaseline;
    #[deprecated]
    pub type Source = crate::experiment::baseline::ScenarioSource;
    #[deprecated]
    pub use crate::experiment::baseline::CheckVerdict as Verdict;
    #[deprecated]
    pub use crate::experiment::baseline::from_samples as of_samples;
}

pub(crate) mod experiment_baseline_check {
    #[deprecated]
    pub use crate::experiment::baseline::CheckVerdict as Verdict;
    #[deprecated]
    pub use crate::experiment::baseline::Overall;
}

pub(crate) mod experiment_baseline_contract {
    #[deprecated]
    pub type ClaimOutcome = crate::experiment::baseline::AssertOutcome;
    #[deprecated]
    pub use crate::experiment::baseline::ClaimStatus as Holds;
    #[deprecated]
    pub use crate::experiment::baseline::contract::BoundedFigure as Figure;
    #[deprecated]
    pub use crate::experiment::baseline::contract::ClaimKind as Says;
    #[deprecated]
    pub use crate::experiment::baseline::contract::point_name as place_of;
}

pub(crate) mod experiment_baseline_curve {
    #[deprecated]
    pub type Parameter = crate::experiment::baseline::CurveParameter;
}

pub(crate) mod experiment_baseline_difference {
    #[deprecated]
    pub use crate::experiment::baseline::DifferenceMethod as Method;
}

pub(crate) mod experiment_baseline_grid {
    #[deprecated]
    pub type Point = crate::experiment::baseline::grid::GridPoint;
    #[deprecated]
    pub use crate::experiment::result::curve_of;
}

pub(crate) mod experiment_baseline_values {
    #[deprecated]
    pub type Column = crate::experiment::baseline::values::MetricValues;
}

pub(crate) mod experiment_compare {
    #[deprecated]
    pub type Entry = crate::experiment::compare::ArchitectureResult;
}

pub(crate) mod experiment_crossover {
    #[deprecated]
    pub type Answer = crate::experiment::crossover::Crossovers;
    #[deprecated]
    pub type Question = crate::experiment::crossover::CrossoverQuestion;
    #[deprecated]
    pub use crate::experiment::crossover::AxisStanding as Standing;
}

pub(crate) mod experiment_optimal {
    #[deprecated]
    pub type Answer = crate::experiment::optimal::OptimalResult;
    #[deprecated]
    pub type Question = crate::experiment::optimal::OptimalQuestion;
    #[deprecated]
    pub use crate::experiment::optimal::TeamStanding as Standing;
    #[deprecated]
    pub type Step = crate::experiment::optimal::SizeStep;
    #[deprecated]
    pub type Team = crate::experiment::optimal::CandidateTeam;
    #[deprecated]
    pub type Told<'a> = crate::experiment::optimal::OptimalProgress<'a>;
}

pub(crate) mod experiment_result {
    #[deprecated]
    pub type Row = crate::experiment::PointResult;
    #[deprecated]
    pub type Work = crate::experiment::WorkBounds;
}

pub(crate) mod experiment_sweep {
    #[deprecated]
    pub use crate::experiment::sweep::ReplicationCount as Replications;
    pub mod sensitivity {
        #[deprecated]
        pub use crate::experiment::sensitivity::SensitivityMethod as Method;
        #[deprecated]
        pub use crate::experiment::sensitivity::SensitivityResult as Found;
        #[deprecated]
        pub type Question = crate::experiment::sensitivity::SensitivityQuestion;
        #[deprecated]
        pub use crate::experiment::sensitivity::Evaluations as Samples;
        #[deprecated]
        pub type Sensitivity = crate::experiment::sensitivity::Sensitivity;
        #[deprecated]
        pub type Varied = crate::experiment::sensitivity::VariedAxis;
        #[deprecated]
        pub use crate::experiment::sensitivity::sensitivity;
    }
    pub mod tally {
        #[deprecated]
        pub use crate::experiment::sweep::accumulator::EXACT;
        #[deprecated]
        pub type Reference = crate::experiment::sweep::accumulator::Reference;
        #[deprecated]
        pub type Tally = crate::experiment::sweep::accumulator::PointAccumulator;
    }
}

pub(crate) mod record {
    #[deprecated]
    pub use crate::record::StepKind as Kind;
    #[deprecated]
    pub type Prices = crate::team::Prices;
}

pub(crate) mod record_entry {
    #[deprecated]
    pub use crate::record::StepKind as Kind;
}

pub(crate) mod record_stats {
    #[deprecated]
    pub type Prices = crate::team::Prices;
}

pub(crate) mod report {
    pub mod fit_table {
        #[deprecated]
        pub use crate::experiment::measured_curves::MAX_BYTES;
        #[deprecated]
        pub use crate::experiment::measured_curves::fit;
        #[deprecated]
        pub use crate::experiment::measured_curves::laws;
        #[deprecated]
        pub use crate::experiment::measured_curves::unpacked;
    }
    pub mod number {
        #[deprecated]
        pub use crate::report::render::number::NONE;
        #[deprecated]
        pub use crate::report::render::number::count;
        #[deprecated]
        pub use crate::report::render::number::difference_seconds;
        #[deprecated]
        pub use crate::report::render::number::interval;
        #[deprecated]
        pub use crate::report::render::number::interval_percent;
        #[deprecated]
        pub use crate::report::render::number::interval_seconds;
        #[deprecated]
        pub use crate::report::render::number::mean_count;
        #[deprecated]
        pub use crate::report::render::number::money;
        #[deprecated]
        pub use crate::report::render::number::p_value;
        #[deprecated]
        pub use crate::report::render::number::percent;
        #[deprecated]
        pub use crate::report::render::number::percent_of;
        #[deprecated]
        pub use crate::report::render::number::seconds;
        #[deprecated]
        pub use crate::report::render::number::significant;
        #[deprecated]
        pub use crate::report::render::number::tokens;
    }
    pub mod plan {
        #[deprecated]
        pub use crate::experiment::sweep::fingerprint::fingerprint;
        #[deprecated]
        pub use crate::experiment::sweep::fingerprint::sha256;
    }
    pub mod plot {
        #[deprecated]
        pub use crate::report::render::terminal_plot::to_text;
    }
    pub mod rows_read {
        #[deprecated]
        pub use crate::experiment::sweep::table_reader::read;
    }
    pub mod table {
        #[deprecated]
        pub use crate::report::render::table::Align;
        #[deprecated]
        pub type Cell = crate::report::render::table::Cell;
        #[deprecated]
        pub type Column = crate::report::render::table::Column;
        #[deprecated]
        pub use crate::report::render::table::Table;
        #[deprecated]
        pub use crate::report::render::table::Tint;
    }
}

pub(crate) mod report_check {
    #[deprecated]
    pub type Entry = crate::report::check::CheckedScenario;
}

pub(crate) mod report_sweep_page {
    #[deprecated]
    pub type Facts = crate::report::sweep_page::Provenance;
}

pub(crate) mod scaling {
    #[deprecated]
    pub use crate::scaling::MeasurementKind as Kind;
    #[deprecated]
    pub type Share = crate::scaling::Proportion;
    pub mod buckets {
        #[deprecated]
        pub use crate::scaling::log_histogram::LogHistogram as Buckets;
    }
    pub mod pairing {
        #[deprecated]
        pub type Variances = crate::scaling::Variances;
    }
    pub mod share {
        #[deprecated]
        pub type Share = crate::scaling::Proportion;
    }
    pub mod sign_change {
        #[deprecated]
        pub use crate::scaling::stochastic_root::ALPHA;
        #[deprecated]
        pub type Change = crate::scaling::stochastic_root::Change;
        #[deprecated]
        pub type Looks = crate::scaling::stochastic_root::Looks;
        #[deprecated]
        pub type Range = crate::scaling::stochastic_root::SearchRange;
        #[deprecated]
        pub use crate::scaling::stochastic_root::Sign;
        #[deprecated]
        pub use crate::scaling::stochastic_root::changes;
    }
}

pub(crate) mod scaling_bootstrap {
    #[deprecated]
    pub use crate::scaling::bootstrap::Resampling as Method;
}

pub(crate) mod scaling_confidence {
    #[deprecated]
    pub use crate::scaling::confidence::IntervalMethod as Method;
}

pub(crate) mod scaling_elementary_effects {
    #[deprecated]
    pub type Step = crate::scaling::elementary_effects::InputChange;
}

pub(crate) mod scaling_kim_nelson {
    #[deprecated]
    pub type Promise = crate::scaling::kim_nelson::SelectionConfig;
}

pub(crate) mod scaling_law {
    #[deprecated]
    pub type Parameter = crate::scaling::Parameter;
    #[deprecated]
    pub use crate::scaling::Shape;
}

pub(crate) mod scaling_sample {
    #[deprecated]
    pub type Group = crate::scaling::sample::SizeGroup;
    #[deprecated]
    pub use crate::scaling::MeasurementKind as Kind;
}

pub(crate) mod scaling_study {
    #[deprecated]
    pub type Plan = crate::scaling::study::StudyOptions;
}

pub(crate) mod team {
    #[deprecated]
    pub type Behaviour = crate::team::LearnedPolicy;
    #[deprecated]
    pub use crate::team::AssignmentRule as Deal;
    #[deprecated]
    pub type Habit = crate::team::RecordedCall;
    #[deprecated]
    pub type Manner = crate::team::CallModel;
    #[deprecated]
    pub use crate::team::TASK_CLASSES as SORTS;
    #[deprecated]
    pub type Script = crate::team::Trajectory;
    #[deprecated]
    pub type Sight = crate::team::Observation;
    #[deprecated]
    pub use crate::team::TaskClass as Sort;
    #[deprecated]
    pub use crate::team::WaitFor as Until;
    pub mod behaviour {
        #[deprecated]
        pub type Behaviour = crate::team::LearnedPolicy;
        #[deprecated]
        pub type Habit = crate::team::RecordedCall;
        #[deprecated]
        pub type Manner = crate::team::CallModel;
        #[deprecated]
        pub use crate::team::TASK_CLASSES as SORTS;
        #[deprecated]
        pub type Script = crate::team::Trajectory;
        #[deprecated]
        pub type Sight = crate::team::Observation;
        #[deprecated]
        pub use crate::team::TaskClass as Sort;
        #[deprecated]
        pub type WorkKey = crate::team::WorkKey;
        #[deprecated]
        pub use crate::team::common_files;
        #[deprecated]
        pub use crate::team::file_keys as names_of;
    }
    #[deprecated]
    pub use crate::team::file_keys as names_of;
    pub mod workspace {
        #[deprecated]
        pub use crate::team::Consistency;
    }
}

pub(crate) mod team_action {
    #[deprecated]
    pub use crate::team::AssignmentRule as Deal;
    #[deprecated]
    pub use crate::team::WaitFor as Until;
}

pub(crate) mod trace {
    #[deprecated]
    pub type Source = crate::trace::TraceSource;
    #[deprecated]
    pub type Step = crate::trace::TraceStep;
    #[deprecated]
    pub type Summary = crate::trace::TraceSummary;
    #[deprecated]
    pub type TestRun = crate::trace::TraceTest;
    pub mod clock {
        #[deprecated]
        pub type Instant = crate::table::timestamp::Instant;
        #[deprecated]
        pub use crate::table::timestamp::LATEST;
        #[deprecated]
        pub use crate::table::timestamp::parse;
        #[deprecated]
        pub use crate::table::timestamp::rfc3339;
    }
}

pub(crate) mod trace_import {
    #[deprecated]
    pub use crate::table::ColumnMap;
    #[deprecated]
    pub type Reading = crate::table::ImportContext;
    #[deprecated]
    pub type SourceFile = crate::table::SourceFile;
    #[deprecated]
    pub type Unit = crate::trace::import::ImportUnit;
    pub mod columns {
        #[deprecated]
        pub use crate::table::CellValue as Cell;
        #[deprecated]
        pub use crate::table::MAX_CELL_TEXT;
        #[deprecated]
        pub use crate::table::MAX_CELLS;
        #[deprecated]
        pub use crate::table::MAX_COLUMNS;
        #[deprecated]
        pub use crate::table::MAX_TEXT;
        #[deprecated]
        pub use crate::table::TableFormat as Form;
        #[deprecated]
        pub type Table = crate::table::DataTable;
        #[deprecated]
        pub use crate::architecture::names;
        #[deprecated]
        pub use crate::table::names_of;
        #[deprecated]
        pub use crate::table::read;
    }
    pub mod json {
        #[deprecated]
        pub use crate::table::json::MAX_LINE;
        #[deprecated]
        pub use crate::table::json::as_number;
        #[deprecated]
        pub use crate::table::json::as_tokens;
        #[deprecated]
        pub use crate::table::json::at;
        #[deprecated]
        pub use crate::table::json::document;
        #[deprecated]
        pub use crate::table::json::lines;
        #[deprecated]
        pub use crate::table::json::number;
        #[deprecated]
        pub use crate::table::json::text;
        #[deprecated]
        pub use crate::table::json::tokens;
    }
    pub mod unpack {
        #[deprecated]
        pub use crate::trace::import::decompress::decompress as unpack;
    }
}

pub(crate) mod trace_model {
    #[deprecated]
    pub type Source = crate::trace::TraceSource;
    #[deprecated]
    pub type Step = crate::trace::TraceStep;
    #[deprecated]
    pub type TestRun = crate::trace::TraceTest;
}

pub(crate) mod trace_summary {
    #[deprecated]
    pub type Summary = crate::trace::TraceSummary;
}

pub(crate) mod workload {
    #[deprecated]
    pub type Recorded = crate::workload::RecordedCost;
}

pub(crate) mod workload_task {
    #[deprecated]
    pub type Recorded = crate::workload::RecordedCost;
}
