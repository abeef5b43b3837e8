//! Works out which column of a table of measurements holds which setting or metric of a sweep.
//!
//! All columns start as unknown. Each `take` function recognises some of them, by name or by their values, and moves
//! them out of that list.
//!
//! A path that ends in `.base`, such as `team.profile.base`, names the profile that a custom profile starts from. Such
//! a path is matched like the path without `.base`.

use std::collections::BTreeSet;

use crate::architecture::ArchitectureLabel;
use crate::experiment::measured::endings::Endings;
use crate::experiment::measured::metrics::{self, RATE, SPEEDUP, TIME};
use crate::experiment::result::axis_number;
use crate::experiment::sweep::label;
use crate::scenario::keys::is_descriptive;
use crate::scenario::library::PROFILES;
use crate::scenario::{MODEL_AXIS, Node, ScenarioFile, TEAM_SIZE};
use crate::table::result_table::{ColumnHint, ResultColumn, ResultTable};

pub(super) const ARCHITECTURE: &str = "architecture";
const PROFILE: &str = "team.profile";
pub(super) const SCALING: &str = "scaling";
/// The words for the values of `scaling`, each with the value that it means.
const SCALING_NAMES: [(&str, &str); 4] =
    [("fixed", "fixed"), ("strong", "fixed"), ("scaled", "scaled"), ("weak", "scaled")];

/// Other names of columns, and the keys that they refer to.
const ALIASES: [(&str, &str); 8] = [
    ("arch", ARCHITECTURE),
    ("model", PROFILE),
    ("organisation", ARCHITECTURE),
    ("organization", ARCHITECTURE),
    ("p", "workload.amdahl.parallel_fraction"),
    ("p_true", "workload.amdahl.parallel_fraction"),
    ("protocol", ARCHITECTURE),
    ("team_model", PROFILE),
];

/// The names that architectures have in the recorded runs of the paper arXiv 2603.12229, each with its name here.
const HARNESS_NAMES: [(&str, &str); 2] = [("preassign_nolead", "preassigned"), ("preassign", "preassigned_lead")];
/// Words that may follow a model's name and only identify a release, as in `gemini-3-flash-preview`.
const RELEASE_WORDS: [&str; 2] = ["latest", "preview"];
/// A number with at least this many digits after a model's name is taken as the start of a date.
const DATE_DIGITS: usize = 4;
/// The most words that the name of a provider may have before the name of a model.
const MAX_PROVIDER_WORDS: usize = 2;
/// A number in a cell matches a label if they differ by at most this fraction.
const NUMBER_TOLERANCE: f64 = 1e-9;

/// An axis of the sweep, or a value that it keeps fixed.
pub(super) struct Setting<'a> {
    pub(super) path: String,
    /// The values that the setting takes in the sweep.
    pub(super) labels: Vec<String>,
    /// For a profile, each label with the `name` of its profile.
    names: Vec<(String, String)>,
    pub(super) column: Option<&'a ResultColumn>,
}

/// The meaning of every column.
pub(super) struct ColumnRoles<'a> {
    /// The axes in their order, and then the fixed values that have a column.
    pub(super) settings: Vec<Setting<'a>>,
    /// All metrics but the completion, which follows from the endings.
    pub(super) metrics: Vec<(&'static str, &'a ResultColumn)>,
    /// The number of runs behind each row.
    pub(super) runs: Option<&'a ResultColumn>,
    pub(super) endings: Endings<'a>,
    pub(super) unknown: Vec<&'a ResultColumn>,
}

/// Returns the columns of results if `brooks sweep` wrote the table. Those that match no metric are statistics and
/// bounds, which need no remark. The axes come before them, and columns that the user has added come after them.
fn sweep_results(table: &ResultTable) -> &[ResultColumn] {
    let position = |title: &str| table.columns.iter().position(|column| column.title == title);
    // The first and the last column differ between releases, and a stored table may have neither last one.
    let first = position("advised").into_iter().chain(position("runs")).min();
    let end = position("extrapolated")
        .map_or(table.columns.len(), |last| position("gunther_fitted").map_or(last, |other| other.max(last)) + 1);
    match (first, position("makespan_s.ci95_low"), position("digest")) {
        (Some(first), Some(_), Some(_)) if first < end => &table.columns[first..end],
        _ => &[],
    }
}

impl<'a> ColumnRoles<'a> {
    pub(super) fn new(table: &'a ResultTable, file: &ScenarioFile) -> ColumnRoles<'a> {
        let unknown = table.columns.iter().collect();
        let mut roles =
            ColumnRoles { settings: Vec::new(), metrics: Vec::new(), runs: None, endings: Endings::default(), unknown };

        roles.take_axes_by_name(file);
        roles.runs = roles.take(|column| ["runs", "n_runs", "num_runs", "replications"].contains(&&*column.name));
        // The number or date of a run and the unit of a value are neither settings nor metrics.
        roles.unknown.retain(|column| !matches!(column.hint, ColumnHint::Repetition | ColumnHint::Unit));
        roles.take_metrics(file);
        roles.take_fixed_settings(file);
        roles.take_size(file);
        roles.take_axes_by_values(file);
        roles.take_fixed_names_by_values(file);

        let sweep_results = sweep_results(table);
        roles.unknown.retain(|column| sweep_results.iter().all(|result| result.title != column.title));
        roles
    }

    /// Returns the column of the setting at `path`.
    pub(super) fn column_of_setting(&self, path: &str) -> Option<&'a ResultColumn> {
        self.settings.iter().find(|setting| setting.path == path)?.column
    }

    /// Takes the first unknown column that fits.
    fn take(&mut self, fits: impl Fn(&ResultColumn) -> bool) -> Option<&'a ResultColumn> {
        let index = self.unknown.iter().position(|column| fits(column))?;
        Some(self.unknown.remove(index))
    }

    /// Takes the likeliest unknown column of a kind. Within a kind, the smallest hint marks the likeliest column.
    fn take_best(&mut self, is_kind: fn(&ColumnHint) -> bool) -> Option<&'a ResultColumn> {
        let best = self.unknown.iter().map(|column| column.hint).filter(is_kind).min()?;
        self.take(|column| column.hint == best)
    }

    /// Adds a setting for each axis, and takes the column that is named after the axis's key, if there is one.
    fn take_axes_by_name(&mut self, file: &ScenarioFile) {
        for axis in file.axes() {
            let mut setting = Setting::new(&axis.path, axis.values.iter().map(label).collect());
            if setting.is_profile() {
                for value in &axis.values {
                    if let Some(name) = profile_name(file, &[(&axis.path, value)]) {
                        setting.names.push((label(value), name));
                    }
                }
            }

            // If two columns name the same key, such as `p` holding `p09` and `p_true` holding 0.9, prefer the one that
            // holds the axis's values.
            setting.column = self
                .take(|column| is_named_after_key(column, &axis.path) && setting.has_value_in(column, file))
                .or_else(|| self.take(|column| is_named_after_key(column, &axis.path)));
            self.settings.push(setting);
        }
    }

    /// Takes the columns of results. The measure of `brooks fit` decides which column shows the speed of a team.
    fn take_metrics(&mut self, file: &ScenarioFile) {
        self.endings = Endings::take(&mut self.unknown, self.runs);
        // The time of a request does not depend on how many are sent, so a workflow prefers it to any rate.
        let has_times = self.unknown.iter().any(|column| matches!(column.hint, ColumnHint::Time(_)));
        if !(has_times && file.workflow().is_some())
            && let Some(column) = self.take(|column| column.hint == ColumnHint::Throughput)
        {
            self.metrics.push((RATE, column));
        }
        if let Some(column) = self.take(|column| column.hint == ColumnHint::Speedup) {
            self.metrics.push((SPEEDUP, column));
        }

        let has_rates = self.column_of(RATE).is_some();
        for column in std::mem::take(&mut self.unknown) {
            match metrics::named(&column.name) {
                Some(TIME | SPEEDUP) if has_rates => self.unknown.push(column),
                // A benchmark sets these lengths, and measures a curve for each.
                Some("input_tokens" | "output_tokens") if column.curve_labels.is_some() => self.unknown.push(column),
                Some(metric) if self.column_of(metric).is_none() => self.metrics.push((metric, column)),
                _ => self.unknown.push(column),
            }
        }
        if !has_rates
            && self.column_of(TIME).is_none()
            && let Some(column) = self.take_best(|hint| matches!(hint, ColumnHint::Time(_)))
        {
            self.metrics.push((TIME, column));
        }
        if let Some(column) = self.speed_column() {
            self.endings.watch_measure(column);
        }
    }

    /// Returns the column by which teams are found to be faster or slower.
    pub(super) fn speed_column(&self) -> Option<&'a ResultColumn> {
        [TIME, RATE, SPEEDUP].into_iter().find_map(|metric| self.column_of(metric))
    }

    pub(super) fn column_of(&self, metric: &str) -> Option<&'a ResultColumn> {
        self.metrics.iter().find(|(name, _)| *name == metric).map(|(_, column)| *column)
    }

    /// Takes the columns that name a key which the scenario sets but does not sweep.
    fn take_fixed_settings(&mut self, file: &ScenarioFile) {
        for column in std::mem::take(&mut self.unknown) {
            let path = path_named_by(column, file);
            // A profile is matched by its values, and labels such as `name` only describe the runs.
            let is_description = is_descriptive(&path) || ["baseline", PROFILE].contains(&path.as_str());
            let is_taken = self.settings.iter().any(|setting| setting.path == path);
            // A column such as `tasks` that follows the team size shows growing work.
            let has_other_meaning = column.follows_size || (path == SCALING && !holds_kinds_of_scaling(column));
            let value = if is_description || is_taken || has_other_meaning { None } else { own_value(file, &path) };
            match value {
                Some(value) => self.settings.push(Setting { column: Some(column), ..Setting::new(&path, vec![value]) }),
                None => self.unknown.push(column),
            }
        }
    }

    /// Takes the likeliest column of team sizes, unless the size already has a column.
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
            self.settings.push(Setting { column, ..Setting::new(TEAM_SIZE, labels) });
        }
    }

    /// Matches the remaining axes to columns of any name that contain their values, such as the names of architectures.
    fn take_axes_by_values(&mut self, file: &ScenarioFile) {
        for setting in self.settings.iter_mut().filter(|setting| setting.column.is_none()) {
            let has_values = |column: &&ResultColumn| !column.is_numeric && setting.has_value_in(column, file);
            setting.column = self.unknown.iter().position(has_values).map(|index| self.unknown.remove(index));
        }
    }

    /// Matches the architecture and the profile by their values too, if the scenario does not vary them.
    fn take_fixed_names_by_values(&mut self, file: &ScenarioFile) {
        if self.settings.iter().all(|setting| setting.path != ARCHITECTURE) {
            self.take_fixed_architecture(file);
        }
        if !self.settings.iter().any(Setting::is_profile) {
            self.take_fixed_profile(file);
        }
    }

    fn take_fixed_architecture(&mut self, file: &ScenarioFile) {
        let setting = Setting::new(ARCHITECTURE, Vec::from_iter(own_value(file, ARCHITECTURE)));
        let column = self.take(|column| !column.is_numeric && setting.has_value_in(column, file));
        if column.is_some() {
            self.settings.push(Setting { column, ..setting });
        }
    }

    fn take_fixed_profile(&mut self, file: &ScenarioFile) {
        let Some(name) = profile_name(file, &[]) else { return };
        let base = own_value(file, PROFILE);
        let has_base = base.is_some();
        let label = base.unwrap_or_else(|| name.clone());
        let setting = Setting { names: vec![(label.clone(), name)], ..Setting::new(PROFILE, vec![label]) };

        let mut column = self.take(|column| !column.is_numeric && setting.has_value_in(column, file));
        if column.is_none() && has_base {
            // A column that names another built-in model is taken, so that its runs are not mistaken for this model's.
            // An unknown name may well refer to this model.
            column = self.take(holds_built_in_profile);
        }
        if column.is_some() {
            self.settings.push(Setting { column, ..setting });
        }
    }
}

impl Setting<'_> {
    fn new(path: &str, labels: Vec<String>) -> Self {
        Setting { path: path.to_owned(), labels, names: Vec::new(), column: None }
    }

    fn is_profile(&self) -> bool {
        [PROFILE, MODEL_AXIS].contains(&self.path.trim_end_matches(".base"))
    }

    /// Returns true if some cell of `column` matches a label of this setting. Each distinct text is tried once.
    fn has_value_in(&self, column: &ResultColumn, file: &ScenarioFile) -> bool {
        let mut seen = BTreeSet::default();
        let mut distinct = (0..column.texts.len()).filter(|&row| seen.insert(&column.texts[row]));
        distinct.any(|row| self.find(column, row, file).is_some())
    }

    /// Returns the label of the only profile that has this name, or that is named after this model.
    fn find_profile(&self, text: &str) -> Option<&String> {
        let same_name = self.labels_with_profile(|name| name.eq_ignore_ascii_case(text));
        only_item(same_name).or_else(|| only_item(self.labels_with_profile(|name| is_id_of_model(text, name))))
    }

    /// Returns the labels whose profile has a name that `matches`.
    fn labels_with_profile(&self, matches: impl Fn(&str) -> bool) -> impl Iterator<Item = &String> {
        self.labels.iter().filter(move |label| self.profile_name_of(label).is_some_and(&matches))
    }

    fn profile_name_of(&self, label: &str) -> Option<&str> {
        let (_, name) = self.names.iter().find(|(known_label, _)| known_label == label)?;
        Some(name)
    }

    /// Returns the label of this setting that matches the cell in `row` of `column`. An architecture may be named
    /// without its parameters, if only one label has that name.
    pub(super) fn find(&self, column: &ResultColumn, row: usize, file: &ScenarioFile) -> Option<&String> {
        let text = column.texts[row].as_deref()?;
        if let Some(label) = self.labels.iter().find(|label| label.eq_ignore_ascii_case(text)) {
            return Some(label);
        }

        if let Some(number) = self.number_in_cell(column, row, text) {
            let is_equal = |value: f64| (value - number).abs() <= NUMBER_TOLERANCE * number.abs();
            return self.labels.iter().find(|label| axis_number(label).is_some_and(is_equal));
        }

        if self.path == SCALING {
            let meant = scaling_meant(text)?;
            return self.labels.iter().find(|label| *label == meant);
        }
        if self.is_profile() {
            return self.find_profile(text);
        }
        self.find_architecture(text, file)
    }

    /// Returns the number in a cell, which holds `text`. A team size may be followed by a remark.
    pub(super) fn number_in_cell(&self, column: &ResultColumn, row: usize, text: &str) -> Option<f64> {
        if self.path == TEAM_SIZE {
            column.numbers[row].or_else(|| size_before_remark(text))
        } else if column.is_numeric {
            column.numbers[row]
        } else {
            None
        }
    }

    /// Returns the label of the only architecture that has this name, in any spelling.
    fn find_architecture(&self, text: &str, file: &ScenarioFile) -> Option<&String> {
        let normalized = text.to_lowercase().replace(['-', ' '], "_");
        let harness_meaning = HARNESS_NAMES.iter().find(|(name, _)| *name == normalized).map(|(_, meant)| *meant);
        let name = harness_meaning.unwrap_or_else(|| file.architecture_meant(&normalized));
        only_item(self.labels.iter().filter(|label| ArchitectureLabel::parse(label).name == name))
    }
}

fn scaling_meant(text: &str) -> Option<&'static str> {
    SCALING_NAMES.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)).map(|(_, meant)| *meant)
}

fn holds_kinds_of_scaling(column: &ResultColumn) -> bool {
    column.texts.iter().flatten().all(|text| scaling_meant(text).is_some())
}

/// Reads a size such as `4 - default` or `1 (baseline)`, but no range such as `2 - 4`.
fn size_before_remark(text: &str) -> Option<f64> {
    let (size, rest) = text.split_once(' ')?;
    let remark = rest.strip_prefix(['-', '–', '—', '('])?.trim_start();
    if remark.starts_with(char::is_alphabetic) { size.parse().ok() } else { None }
}

fn only_item<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    let first = items.next();
    if items.next().is_none() { first } else { None }
}

/// Returns true if a text is the name of a model, perhaps after its provider and before its release, such as
/// `google_gemini-3-flash-preview` for `gemini-3-flash`.
fn is_id_of_model(text: &str, name: &str) -> bool {
    let text = text.to_lowercase();
    let name = name.to_lowercase();
    let text_words = words(&text);
    let name_words = words(&name);

    // One word alone, such as `fast`, may be part of any label, so no provider may precede it.
    let max_provider_words = if name_words.len() > 1 { MAX_PROVIDER_WORDS } else { 0 };
    (0..=max_provider_words).any(|start| {
        let rest = text_words.get(start..).and_then(|words| words.strip_prefix(&name_words[..]));
        rest.is_some_and(is_release_suffix)
    })
}

fn words(text: &str) -> Vec<&str> {
    text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect()
}

/// Returns true if the words after a model's name only identify a release, like a date or `latest`.
fn is_release_suffix(words: &[&str]) -> bool {
    // A short number, as in `gpt-4.1` beside `gpt-4`, makes it another model.
    let starts_with_version = words.first().is_some_and(|first| is_number(first) && first.len() < DATE_DIGITS);
    !starts_with_version && words.iter().all(|word| is_number(word) || RELEASE_WORDS.contains(word))
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the `name` of the team's profile at a point.
fn profile_name(file: &ScenarioFile, point: &[(&str, &Node)]) -> Option<String> {
    Some(file.at(point).ok()?.team.last()?.profile.name.clone())
}

/// Returns the full path of the key that a column would name. All names of the profile give `team.profile`.
fn path_named_by(column: &ResultColumn, file: &ScenarioFile) -> String {
    // A title with dots is already a path.
    let name = if column.title.contains('.') { &column.title } else { &column.name };
    let path = alias(column).map_or_else(|| file.full_path(name), str::to_owned);
    if ["profile", MODEL_AXIS].contains(&path.as_str()) { PROFILE.to_owned() } else { path }
}

/// Returns the key that `ALIASES` gives for the name of a column.
fn alias(column: &ResultColumn) -> Option<&'static str> {
    // `p` may count processors too.
    let is_size = matches!(column.hint, ColumnHint::Size(_));
    ALIASES.iter().find(|(name, _)| *name == column.name && !is_size).map(|(_, path)| *path)
}

/// Returns true if a column is named after the key at `path`: by an alias, or by the end of the path with or without a
/// unit. A column of results never is.
fn is_named_after_key(column: &ResultColumn, path: &str) -> bool {
    let path = path.trim_end_matches(".base");
    let names = [column.name.as_str(), column.name.trim_end_matches("_s"), column.name.trim_end_matches("_tokens")];
    // `time` and `cost` are results, even if an axis ends in the same word.
    let is_result = names.contains(&"time") || metrics::named(&column.name).is_some();
    if is_result {
        return false;
    }
    alias(column) == Some(path) || ends_in(path, &names) || ends_in(path.trim_end_matches(".mean"), &names)
}

/// Returns true if the last steps of a path, joined by `_`, spell one of `names`.
fn ends_in(path: &str, names: &[&str]) -> bool {
    let steps: Vec<&str> = path.split(['.', '[', ']']).filter(|step| !step.is_empty()).collect();
    (0..steps.len()).any(|first| names.contains(&steps[first..].join("_").as_str()))
}

fn holds_built_in_profile(column: &ResultColumn) -> bool {
    let is_named = alias(column) == Some(PROFILE) || ["profile", "team_profile"].contains(&column.name.as_str());
    is_named && column.texts.iter().flatten().any(|text| PROFILES.iter().any(|profile| profile.name == text))
}

/// Returns the value that the scenario has at a path, apart from its sweep.
pub(super) fn own_value(file: &ScenarioFile, path: &str) -> Option<String> {
    let root = file.root();
    match path.trim_end_matches(".base") {
        TEAM_SIZE => Some(file.scenario().ok()?.team.len().to_string()),
        ARCHITECTURE => Some(root.key(ARCHITECTURE).map_or_else(|| "self_claim".to_owned(), label)),
        SCALING => Some(if file.is_scaled() { "scaled" } else { "fixed" }.to_owned()),
        PROFILE => root.get("team.profile.base").or(root.get(PROFILE)).and_then(Node::text).map(str::to_owned),
        _ => root.get(path).filter(|value| value.entries().is_empty() && value.items().is_empty()).map(label),
    }
}
