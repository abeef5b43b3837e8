//! Which column of a table of measurements holds which setting or figure of a sweep.

use crate::experiment::measured::figures::{self, COMPLETION, TIME};
use crate::experiment::result::axis_number;
use crate::experiment::sweep::label;
use crate::scenario::library::PROFILES;
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};
use crate::table::result_table::{ColumnHint, ResultColumn, ResultTable};

const ARCHITECTURE: &str = "architecture";
const PROFILE: &str = "team.profile";

/// Other names of columns, and the keys that they stand for.
const ALIASES: [(&str, &str); 7] = [
    ("arch", ARCHITECTURE),
    ("model", PROFILE),
    ("organisation", ARCHITECTURE),
    ("organization", ARCHITECTURE),
    ("p", "workload.amdahl.parallel_fraction"),
    ("protocol", ARCHITECTURE),
    ("team_model", PROFILE),
];

/// An axis of the sweep, or a value that it keeps fixed.
pub(super) struct Setting<'a> {
    pub(super) path: String,
    /// Its values in the sweep.
    pub(super) labels: Vec<String>,
    pub(super) column: Option<&'a ResultColumn>,
}

/// What the numbers in the column of the completion stand for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CompletionUnit {
    Share,
    /// Percentages that are not marked as such.
    Percent,
    Runs,
}

impl CompletionUnit {
    fn of(column: &ResultColumn) -> CompletionUnit {
        let has_word = |words: &[&str]| column.name.split('_').any(|word| words.contains(&word));
        // The table has already turned marked percentages into shares.
        let has_sign = column.texts.iter().flatten().chain([&column.title]).any(|text| text.contains('%'));
        if has_sign || column.numbers.iter().flatten().all(|value| *value <= 1.0) {
            CompletionUnit::Share
        } else if has_word(&["rate", "ratio", "share", "pct", "percent", "percentage"]) {
            CompletionUnit::Percent
        } else {
            CompletionUnit::Runs
        }
    }
}

/// The meaning of every column.
pub(super) struct ColumnRoles<'a> {
    /// The axes in their order, and then the fixed values that have a column.
    pub(super) settings: Vec<Setting<'a>>,
    pub(super) figures: Vec<(&'static str, &'a ResultColumn)>,
    /// The number of runs behind each row.
    pub(super) runs: Option<&'a ResultColumn>,
    pub(super) completion_unit: CompletionUnit,
    pub(super) unknown: Vec<&'a ResultColumn>,
}

impl<'a> ColumnRoles<'a> {
    pub(super) fn new(table: &'a ResultTable, file: &ScenarioFile) -> ColumnRoles<'a> {
        let unknown = table.columns.iter().collect();
        let mut roles = ColumnRoles {
            settings: Vec::new(),
            figures: Vec::new(),
            runs: None,
            completion_unit: CompletionUnit::Share,
            unknown,
        };
        for axis in file.axes() {
            let column = roles.take(|column| names_key(column, &axis.path));
            let labels = axis.values.iter().map(label).collect();
            roles.settings.push(Setting { path: axis.path.clone(), labels, column });
        }
        roles.runs = roles.take(|column| ["runs", "n_runs", "num_runs", "replications"].contains(&&*column.name));
        roles.unknown.retain(|column| !matches!(column.hint, ColumnHint::Repetition | ColumnHint::Unit));
        roles.take_figures();
        roles.take_fixed_settings(file);
        roles.take_size(file);
        roles.take_axes_by_values(file);
        roles
    }

    /// Takes the first unknown column that fits.
    fn take(&mut self, fits: impl Fn(&ResultColumn) -> bool) -> Option<&'a ResultColumn> {
        let index = self.unknown.iter().position(|column| fits(column))?;
        Some(self.unknown.remove(index))
    }

    /// Takes the likeliest unknown column of a kind.
    fn take_best(&mut self, is_kind: fn(&ColumnHint) -> bool) -> Option<&'a ResultColumn> {
        let best = self.unknown.iter().map(|column| column.hint).filter(is_kind).min()?;
        self.take(|column| column.hint == best)
    }

    fn take_figures(&mut self) {
        for column in std::mem::take(&mut self.unknown) {
            match figures::named(&column.name).filter(|figure| self.column_of(figure).is_none()) {
                Some(figure) => self.figures.push((figure, column)),
                None => self.unknown.push(column),
            }
        }
        if self.column_of(TIME).is_none() {
            let time = self.take_best(|hint| matches!(hint, ColumnHint::Time(_)));
            self.figures.extend(time.map(|column| (TIME, column)));
        }
        let outcome = self.take_best(|hint| *hint == ColumnHint::Outcome);
        if self.column_of(COMPLETION).is_none() {
            self.figures.extend(outcome.map(|column| (COMPLETION, column)));
        }
        self.completion_unit = self.column_of(COMPLETION).map_or(CompletionUnit::Share, CompletionUnit::of);
    }

    pub(super) fn column_of(&self, figure: &str) -> Option<&'a ResultColumn> {
        self.figures.iter().find(|(name, _)| *name == figure).map(|(_, column)| *column)
    }

    fn take_fixed_settings(&mut self, file: &ScenarioFile) {
        for column in std::mem::take(&mut self.unknown) {
            let name = if column.title.contains('.') { &column.title } else { &column.name };
            let path = alias(column).map_or_else(|| file.full_path(name), str::to_owned);
            let path = if path == "profile" { PROFILE.to_owned() } else { path };
            // Labels such as `name`, and a model that brooks has no profile of, only describe the runs.
            let is_description = ["name", "about", "baseline", "metric"].contains(&path.as_str())
                || path == PROFILE && !names_profile(column, file);
            let is_taken = self.settings.iter().any(|setting| setting.path == path);
            match own_value(file, &path).filter(|_| !is_description && !is_taken) {
                Some(value) => self.settings.push(Setting { path, labels: vec![value], column: Some(column) }),
                None => self.unknown.push(column),
            }
        }
    }

    fn take_size(&mut self, file: &ScenarioFile) {
        let axis = self.settings.iter().position(|setting| setting.path == TEAM_SIZE);
        if axis.is_some_and(|axis| self.settings[axis].column.is_some()) {
            return;
        }
        let column = self.take_best(|hint| matches!(hint, ColumnHint::Size(_)));
        if let Some(axis) = axis {
            self.settings[axis].column = column;
        } else {
            let labels = Vec::from_iter(own_value(file, TEAM_SIZE));
            self.settings.push(Setting { path: TEAM_SIZE.to_owned(), labels, column });
        }
    }

    /// A column of any name belongs to an axis if it has that axis's words, such as the names of architectures.
    fn take_axes_by_values(&mut self, file: &ScenarioFile) {
        for setting in self.settings.iter_mut().filter(|setting| setting.column.is_none()) {
            let has_values = |column: &&ResultColumn| {
                !column.is_numeric && (0..column.texts.len()).any(|row| setting.find(column, row, file).is_some())
            };
            setting.column = self.unknown.iter().position(has_values).map(|index| self.unknown.remove(index));
        }
    }
}

impl Setting<'_> {
    /// Returns the label that a cell stands for. A name may leave out its parameters, if only one value has that name.
    pub(super) fn find(&self, column: &ResultColumn, row: usize, file: &ScenarioFile) -> Option<&String> {
        let text = column.texts[row].as_deref()?;
        if let Some(label) = self.labels.iter().find(|label| label.eq_ignore_ascii_case(text)) {
            return Some(label);
        }
        if let Some(number) = column.numbers[row].filter(|_| column.is_numeric || self.path == TEAM_SIZE) {
            let is_equal = |value: f64| (value - number).abs() <= 1e-9 * number.abs();
            return self.labels.iter().find(|label| axis_number(label).is_some_and(is_equal));
        }
        let spelled = text.to_lowercase().replace(['-', ' '], "_");
        let name = file.architecture_meant(&spelled);
        let mut namesakes = self.labels.iter().filter(|label| label.split(" (").next() == Some(name));
        namesakes.next().filter(|_| namesakes.next().is_none())
    }
}

fn alias(column: &ResultColumn) -> Option<&'static str> {
    // `p` may count processors too.
    let is_size = matches!(column.hint, ColumnHint::Size(_));
    ALIASES.iter().find(|(name, _)| *name == column.name && !is_size).map(|(_, path)| *path)
}

/// Returns true if a column's name is the end of a path, with or without a unit.
fn names_key(column: &ResultColumn, path: &str) -> bool {
    let path = path.trim_end_matches(".base");
    let names = [column.name.as_str(), column.name.trim_end_matches("_s"), column.name.trim_end_matches("_tokens")];
    let has_ending = |path: &str| {
        let steps: Vec<&str> = path.split(['.', '[', ']']).filter(|step| !step.is_empty()).collect();
        (0..steps.len()).any(|first| names.contains(&steps[first..].join("_").as_str()))
    };
    // `time` and `cost` are results, even if an axis ends in the same word.
    let is_result = names.contains(&"time") || figures::named(&column.name).is_some();
    !is_result && (alias(column) == Some(path) || has_ending(path) || has_ending(path.trim_end_matches(".mean")))
}

fn names_profile(column: &ResultColumn, file: &ScenarioFile) -> bool {
    let own = own_value(file, PROFILE);
    let is_known = |text: &String| own.as_ref() == Some(text) || PROFILES.iter().any(|profile| profile.name == text);
    column.texts.iter().flatten().any(is_known)
}

/// Returns the value that the scenario has at a path, apart from its sweep.
pub(super) fn own_value(file: &ScenarioFile, path: &str) -> Option<String> {
    let root = file.root();
    match path.trim_end_matches(".base") {
        TEAM_SIZE => Some(file.scenario().ok()?.team.len().to_string()),
        ARCHITECTURE => Some(root.key(ARCHITECTURE).map_or_else(|| "self_claim".to_owned(), label)),
        PROFILE => root.get("team.profile.base").or(root.get(PROFILE)).and_then(Node::text).map(str::to_owned),
        _ => root.get(path).filter(|value| value.entries().is_empty() && value.items().is_empty()).map(label),
    }
}
