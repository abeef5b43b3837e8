//! Paths of earlier releases whose items have moved or been renamed. Each module here is re-exported by the module
//! that it is named after: `experiment_baseline`, for example, by `experiment::baseline`.

pub(crate) mod experiment {
    #[deprecated]
    pub use crate::problem::{ERRORS, Problems};
    #[deprecated]
    pub use crate::scenario::library::{Files, PROFILES, SCENARIOS};
    #[deprecated]
    pub use crate::scenario::{Baseline, NodeKind as Kind, ScenarioFile};
    #[deprecated]
    pub type Axis = crate::scenario::Axis;
    #[deprecated]
    pub type BuiltIn = crate::scenario::library::BuiltIn;
    #[deprecated]
    pub type Node = crate::scenario::Node;
    #[deprecated]
    pub type Problem = crate::problem::Problem;
    #[deprecated]
    pub type Row = crate::experiment::PointResult;
    #[deprecated]
    pub type Sample = crate::experiment::Replications;
    #[deprecated]
    pub type Work = crate::experiment::WorkBounds;
    pub mod calibration {
        #[deprecated]
        pub use crate::prediction::calibration::{
            UnusableRun as Unfit, calibrate, calibrate_demonstrations as calibrate_lessons, graph_of,
        };
        #[deprecated]
        pub use crate::scenario::learned_profile::{ROUNDS, SamplingMethod as Way, VERSION, title};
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
        pub type Style = crate::scenario::learned_profile::WorkStyle;
    }
    pub mod corpus {
        #[deprecated]
        pub use crate::corpus::{SIGNIFICANT, Scope, findings, groups};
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
        pub mod paper {
            #[deprecated]
            pub use crate::corpus::paper::{PREASSIGNED, SELF_CLAIM, figures};
            #[deprecated]
            pub type Cell = crate::corpus::paper::PaperCell;
            #[deprecated]
            pub type Conflicts = crate::corpus::paper::Conflicts;
            #[deprecated]
            pub type Contrast = crate::corpus::paper::Contrast;
            #[deprecated]
            pub type PaperFigures = crate::corpus::paper::PaperFigures;
        }
    }
    pub mod library {
        #[deprecated]
        pub use crate::scenario::about;
        #[deprecated]
        pub use crate::scenario::library::{Files, PROFILES, SCENARIOS, find, no_files};
        #[deprecated]
        pub type BuiltIn = crate::scenario::library::BuiltIn;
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
        pub use crate::experiment::replication::runner::{more, run};
    }
    pub mod sample {
        #[deprecated]
        pub type Sample = crate::experiment::Replications;
    }
    pub mod scenario_file {
        #[deprecated]
        pub use crate::problem::quantity::{MAX_SECONDS, MAX_TOKENS, Unit, duration};
        #[deprecated]
        pub use crate::problem::{ERRORS, Problems};
        #[deprecated]
        pub use crate::scenario::keys::profile::PROFILE;
        #[deprecated]
        pub use crate::scenario::{
            Baseline, FAMILIES, MAX_BYTES, MAX_NESTING, MAX_NODES, MAX_OBSERVED, MAX_POINTS, MAX_VALUES,
            NodeKind as Kind, ScenarioFile, given_by,
        };
        #[deprecated]
        pub type Axis = crate::scenario::Axis;
        #[deprecated]
        pub type ErrorCode = crate::problem::ErrorCode;
        #[deprecated]
        pub type Family = crate::scenario::Family;
        #[deprecated]
        pub type Key = crate::scenario::NodeKey;
        #[deprecated]
        pub type Node = crate::scenario::Node;
        #[deprecated]
        pub type Problem = crate::problem::Problem;
        pub mod keys {
            #[deprecated]
            pub use crate::scenario::keys::{Expects, MAX_AGENTS, MAX_REPLICATIONS, SCENARIO, all, expected_at};
            #[deprecated]
            pub type Key = crate::scenario::keys::Key;
            #[deprecated]
            pub type Section = crate::scenario::keys::Section;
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
        pub use crate::prediction::validation::{
            FIGURES, FigureUnit as Unit, Holdout, LAW_NAMES, MEASURES, Model, Refit, cells, conditions, scenario,
            unseen, validate,
        };
        #[deprecated]
        pub type Case = crate::prediction::validation::Case;
        #[deprecated]
        pub type Cell = crate::prediction::validation::ValidationCell;
        #[deprecated]
        pub type Figure = crate::prediction::validation::ErrorFigure;
        #[deprecated]
        pub type Guess = crate::prediction::validation::Prediction;
        #[deprecated]
        pub type Made = crate::prediction::validation::CellScenario;
        #[deprecated]
        pub type Measure = crate::prediction::validation::RunMeasure;
        #[deprecated]
        pub type Plan = crate::prediction::validation::ValidationPlan;
        #[deprecated]
        pub type Row = crate::prediction::validation::ValidationRow;
        #[deprecated]
        pub type Score = crate::prediction::validation::Score;
        #[deprecated]
        pub type Simulated = crate::prediction::validation::Simulated;
        #[deprecated]
        pub type Validation = crate::prediction::validation::Validation;
    }
    pub mod what_if {
        #[deprecated]
        pub use crate::prediction::what_if::{BETWEEN_RUNS, Basis, scenario};
        #[deprecated]
        pub type Answer = crate::prediction::what_if::WhatIfAnswer;
        #[deprecated]
        pub type Data = crate::prediction::what_if::SampleSizes;
        #[deprecated]
        pub type WhatIf = crate::prediction::what_if::WhatIf;
    }
}

pub(crate) mod experiment_baseline {
    #[deprecated]
    pub use crate::experiment::baseline::{
        CheckVerdict as Verdict, ClaimStatus as Holds, DifferenceMethod as Method, from_samples as of_samples,
    };
    #[deprecated]
    pub type ClaimOutcome = crate::experiment::baseline::AssertOutcome;
    #[deprecated]
    pub type Recorded = crate::experiment::baseline::RecordedBaseline;
    #[deprecated]
    pub type Source = crate::experiment::baseline::ScenarioSource;
}

pub(crate) mod experiment_baseline_check {
    #[deprecated]
    pub use crate::experiment::baseline::{CheckVerdict as Verdict, Overall};
}

pub(crate) mod experiment_baseline_contract {
    #[deprecated]
    pub use crate::experiment::baseline::ClaimStatus as Holds;
    #[deprecated]
    pub use crate::experiment::baseline::contract::{
        BoundedFigure as Figure, ClaimKind as Says, point_name as place_of,
    };
    #[deprecated]
    pub type ClaimOutcome = crate::experiment::baseline::AssertOutcome;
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
    pub use crate::experiment::result::curve_of;
    #[deprecated]
    pub type Point = crate::experiment::baseline::grid::GridPoint;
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
    pub use crate::experiment::crossover::AxisStanding as Standing;
    #[deprecated]
    pub type Answer = crate::experiment::crossover::Crossovers;
    #[deprecated]
    pub type Question = crate::experiment::crossover::CrossoverQuestion;
}

pub(crate) mod experiment_optimal {
    #[deprecated]
    pub use crate::experiment::optimal::TeamStanding as Standing;
    #[deprecated]
    pub type Answer = crate::experiment::optimal::OptimalResult;
    #[deprecated]
    pub type Question = crate::experiment::optimal::OptimalQuestion;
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
        pub use crate::experiment::sensitivity::{
            Evaluations as Samples, SensitivityMethod as Method, SensitivityResult as Found, sensitivity,
        };
        #[deprecated]
        pub type Question = crate::experiment::sensitivity::SensitivityQuestion;
        #[deprecated]
        pub type Sensitivity = crate::experiment::sensitivity::Sensitivity;
        #[deprecated]
        pub type Varied = crate::experiment::sensitivity::VariedAxis;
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

pub(crate) mod experiment_baseline_run {
    #[deprecated]
    pub use crate::experiment::baseline::run::RunMetricKind as RunFigure;
}

pub(crate) mod experiment_requests {
    #[deprecated]
    pub use crate::experiment::requests::RequestMetric as RequestFigure;
}
