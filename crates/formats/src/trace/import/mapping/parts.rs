//! The syntax of a mapping, which tells brooks how to read a log in an unknown format.
//!
//! A mapping is a list of *parts* of the form `left=right`. A part either gives the source of a field, as in
//! `start=begin_ms` or the constant `model:=gpt-5`, or selects and merges rows, as in `keep:event=llm_call`.

use serde_json::Value;

use super::{fields, path};
use crate::problem::Problem;
use crate::table::ColumnMap;
use crate::trace::pool::StatedKind;

/// The notation of counts that are running totals.
const CUMULATIVE: &str = "cumulative";
const SYNTAX: &str = "FIELD=COLUMN,.. such as start=begin_ms,end=end_ms";

/// The user's description of the rows of a log and their fields.
#[derive(Clone, Default)]
pub(crate) struct Mapping {
    /// Path of the list of rows in a document.
    pub(in crate::trace::import) rows: Option<String>,
    /// Conditions that select the rows to read.
    pub(in crate::trace::import) keep: Vec<Condition>,
    /// Conditions that select the rows to leave out.
    pub(in crate::trace::import) drop: Vec<Condition>,
    /// Path of the value by which a repeated row is recognized.
    pub(in crate::trace::import) unique: Option<String>,
    /// Path of the id that the rows of one call share.
    pub(in crate::trace::import) pair: Option<String>,
    /// The condition that marks the row with which a call starts.
    pub(in crate::trace::import) first: Option<Condition>,
    /// Path of the value that tells several running totals apart.
    pub(in crate::trace::import) counter: Option<String>,
    pub(in crate::trace::import) fields: Vec<FieldPart>,
    /// The parts that say what the values of the status mean.
    pub(in crate::trace::import) statuses: Vec<StatusPart>,
    /// The value of `as=`, which settles what a table records, whatever its columns suggest.
    pub(in crate::trace) stated_kind: Option<StatedKind>,
}

/// A part such as `status:failed=rejected|gave_up`.
#[derive(Clone)]
pub(in crate::trace::import) struct StatusPart {
    /// `ok`, `failed` or `conflict`.
    pub(in crate::trace::import) meaning: String,
    patterns: String,
}

impl StatusPart {
    pub(in crate::trace::import) fn covers(&self, status: &str) -> bool {
        let status = Value::from(status.trim());
        self.patterns.split('|').any(|pattern| fits(pattern.trim(), Some(&status)))
    }

    pub(in crate::trace::import) fn written(&self) -> String {
        format!("status:{}={}", self.meaning, self.patterns)
    }
}

/// The source of one field.
#[derive(Clone)]
pub(in crate::trace::import) struct FieldPart {
    /// The field's name, as the documentation spells it.
    pub(in crate::trace::import) name: String,
    /// How the values are written, such as the unit `ms` in `duration:ms=..` or the order of day and month in a date.
    /// Empty if the part does not say.
    pub(in crate::trace::import) notation: String,
    pub(in crate::trace::import) source: FieldSource,
    pub(in crate::trace::import) is_cumulative: bool,
}

#[derive(Clone)]
pub(in crate::trace::import) enum FieldSource {
    Path(String),
    Constant(String),
    /// The field is not read, even if a column has its name.
    Nothing,
}

/// A test of a row: the value at a path fits one of some patterns.
#[derive(Clone)]
pub(in crate::trace::import) struct Condition {
    /// `keep`, `drop` or `first`.
    keyword: &'static str,
    pub(in crate::trace::import) path: String,
    pub(in crate::trace::import) patterns: Vec<String>,
}

/// Splits the text of a mapping into its parts, at line ends and at commas. In a text of several lines, a line is only
/// split at its commas if every piece has a `=`.
///
/// # Errors
///
/// A part without `=`. `origin` names the option or the file that has the text.
pub(crate) fn split(origin: &str, text: &str) -> Result<ColumnMap, Problem> {
    let has_lines = text.contains('\n');
    let mut parts = Vec::new();

    for (number, line) in (1..).zip(text.lines()) {
        let line = line.trim();
        if has_lines && (line.is_empty() || line.starts_with('#')) {
            continue;
        }

        // A line of a file may hold several parts, or one part whose column has a comma in its name.
        let is_list = !has_lines || line.split(',').all(|part| part.contains('='));
        let pieces = if is_list { line.split(',').collect() } else { vec![line] };
        for piece in pieces {
            let Some((left, right)) = piece.split_once('=') else {
                let line_number = if has_lines { number } else { 0 };
                return Err(Problem::new("trace", origin, line_number, piece, "this part has no =", SYNTAX));
            };
            parts.push((left.trim().to_owned(), right.trim().to_owned()));
        }
    }

    if parts.is_empty() {
        return Err(Problem::new("trace", origin, 0, "", "the mapping is empty", SYNTAX));
    }
    Ok(parts)
}

impl Mapping {
    /// Interprets the parts. The importer checks the names of the fields.
    ///
    /// # Errors
    ///
    /// A part that is incomplete, or that has no use without another.
    pub(crate) fn parse(parts: &ColumnMap) -> Result<Mapping, Problem> {
        let mut mapping = Mapping::default();
        for (left, right) in parts {
            mapping.add(left, right).map_err(|expected| invalid(&format!("{left}={right}"), expected))?;
        }

        if let Some(counter) = &mapping.counter
            && !mapping.has_running_totals()
        {
            let expected = "a running total beside it, as in input_tokens:cumulative=KEY";
            return Err(invalid(&format!("counter={counter}"), expected));
        }
        Ok(mapping)
    }

    /// Adds a part. The error says what was expected instead.
    fn add(&mut self, left: &str, right: &str) -> Result<(), &'static str> {
        let (keyword, detail) = left.split_once(':').unwrap_or((left, ""));
        let keyword = keyword.trim();
        let detail = detail.trim();
        let has_colon = left != keyword;

        match keyword {
            "as" => {
                set_once(
                    &mut self.stated_kind,
                    StatedKind::from_name(right).ok_or("as=pool, as=requests or as=team")?,
                )?;
            }
            "status" if !detail.is_empty() => {
                if !["ok", "failed", "conflict"].contains(&detail) || right.is_empty() {
                    return Err("status:failed=VALUE, status:conflict=VALUE or status:ok=VALUE");
                }
                self.statuses.push(StatusPart { meaning: detail.to_owned(), patterns: right.to_owned() });
            }
            "keep" => self.keep.push(Condition::new("keep", detail, right)?),
            "drop" => self.drop.push(Condition::new("drop", detail, right)?),
            "first" => set_once(&mut self.first, Condition::new("first", detail, right)?)?,
            "rows" | "unique" | "pair" | "counter" if has_colon || right.is_empty() => {
                return Err("a key after the =");
            }
            "rows" => set_once(&mut self.rows, right.to_owned())?,
            "unique" => set_once(&mut self.unique, right.to_owned())?,
            "pair" => set_once(&mut self.pair, right.to_owned())?,
            "counter" => set_once(&mut self.counter, right.to_owned())?,
            _ => {
                let part = FieldPart::new(left, right)?;
                self.fields.retain(|earlier| earlier.name != part.name);
                self.fields.push(part);
            }
        }
        Ok(())
    }

    /// Returns true if the mapping says anything about rows or fields.
    pub(crate) fn describes_log(&self) -> bool {
        !self.fields.is_empty() || !self.statuses.is_empty() || self.changes_rows()
    }

    /// Returns true if a part gives a field a source, or says that it is not read.
    pub(in crate::trace::import) fn states(&self, field: &str) -> bool {
        self.fields.iter().any(|part| fields::in_tables(&part.name) == field)
    }

    pub(in crate::trace) fn is_pool(&self) -> bool {
        self.stated_kind == Some(StatedKind::Pool)
    }

    pub(in crate::trace) fn is_team(&self) -> bool {
        self.stated_kind == Some(StatedKind::Team)
    }

    /// Returns true if the mapping selects rows or merges them.
    pub(in crate::trace::import) fn changes_rows(&self) -> bool {
        self.rows.is_some() || self.has_filters() || self.unique.is_some() || self.pairs_rows()
    }

    pub(in crate::trace::import) fn has_filters(&self) -> bool {
        !self.keep.is_empty() || !self.drop.is_empty()
    }

    pub(in crate::trace::import) fn pairs_rows(&self) -> bool {
        self.pair.is_some() || self.first.is_some()
    }

    pub(in crate::trace::import) fn has_running_totals(&self) -> bool {
        self.fields.iter().any(|part| part.is_cumulative)
    }

    /// Returns true if the mapping only names the columns of fields.
    pub(in crate::trace::import) fn is_plain(&self) -> bool {
        let has_constant = self.fields.iter().any(|part| matches!(part.source, FieldSource::Constant(_)));
        !self.changes_rows() && !self.has_running_totals() && !has_constant
    }

    /// Returns the model of all calls, if it is a constant.
    pub(crate) fn constant_model(&self) -> Option<&str> {
        self.fields.iter().find_map(FieldPart::constant_model)
    }

    /// Returns true if the mapping sets the model and nothing else, which suits a log of any format.
    pub(crate) fn sets_only_model(&self) -> bool {
        self.constant_model().is_some() && self.fields.len() == 1 && self.statuses.is_empty() && !self.changes_rows()
    }

    /// Returns true if the importer of spans can follow every part.
    pub(crate) fn fits_spans(&self) -> bool {
        !self.changes_rows()
            && self.stated_kind.is_none()
            && self.statuses.is_empty()
            && self.fields.iter().all(FieldPart::fits_spans)
    }

    /// Returns the paths of all parts except `rows`.
    pub(crate) fn paths(&self) -> Vec<&str> {
        let mut paths: Vec<&str> = self.fields.iter().filter_map(FieldPart::path).collect();
        paths.extend(self.conditions().map(|condition| condition.path.as_str()));
        paths.extend(self.unique.as_deref());
        paths.extend(self.pair.as_deref());
        paths.extend(self.counter.as_deref());
        paths
    }

    /// Returns the parts that are not about fields, as the user would write them.
    pub(in crate::trace::import) fn written_row_parts(&self) -> Vec<String> {
        let mut parts = Vec::new();
        let keys = [("rows", &self.rows), ("unique", &self.unique), ("pair", &self.pair), ("counter", &self.counter)];
        for (keyword, key) in keys {
            parts.extend(key.as_ref().map(|key| format!("{keyword}={key}")));
        }
        parts.extend(self.conditions().map(Condition::written));
        parts.extend(self.statuses.iter().map(StatusPart::written));
        parts.extend(self.stated_kind.map(|stated_kind| format!("as={}", stated_kind.name())));
        parts
    }

    pub(in crate::trace::import) fn conditions(&self) -> impl Iterator<Item = &Condition> {
        self.keep.iter().chain(&self.drop).chain(&self.first)
    }
}

fn invalid(part: &str, expected: &str) -> Problem {
    Problem::new("trace", "--columns", 0, part, "invalid part", expected)
}

/// Fills `slot`, and fails if an earlier part has filled it already.
fn set_once<T>(slot: &mut Option<T>, value: T) -> Result<(), &'static str> {
    if slot.replace(value).is_some() { Err("this part only once") } else { Ok(()) }
}

impl FieldPart {
    /// Parses the two sides of `NAME[:NOTATION]=PATH` or `NAME:=CONSTANT`. The error says what was expected instead.
    fn new(left: &str, right: &str) -> Result<FieldPart, &'static str> {
        let (name, notation) = left.split_once(':').unwrap_or((left, ""));
        let name = fields::documented(name.trim()).to_owned();

        // The part was split at `=`, so the `:=` of a constant leaves a colon at the end of the left side.
        let is_constant = left.ends_with(':');
        let source = if is_constant {
            if right.is_empty() {
                return Err("a value after the :=");
            }
            FieldSource::Constant(right.to_owned())
        } else if right.is_empty() {
            FieldSource::Nothing
        } else {
            FieldSource::Path(right.to_owned())
        };

        let notation = notation.trim_end_matches(':').trim();
        let is_cumulative = notation == CUMULATIVE;
        let can_be_running_total = fields::is_amount(&name) && name != "duration";
        if is_cumulative && !can_be_running_total {
            return Err("cumulative only for tokens and the cost");
        }
        let notation = if is_cumulative { String::new() } else { notation.to_owned() };
        Ok(FieldPart { name, notation, source, is_cumulative })
    }

    pub(in crate::trace::import) fn path(&self) -> Option<&str> {
        match &self.source {
            FieldSource::Path(path) => Some(path),
            FieldSource::Constant(_) | FieldSource::Nothing => None,
        }
    }

    fn constant_model(&self) -> Option<&str> {
        match &self.source {
            FieldSource::Constant(model) if self.name == "model" => Some(model),
            _ => None,
        }
    }

    pub(in crate::trace::import) fn fits_spans(&self) -> bool {
        let is_span_field = fields::in_spans(&self.name, &self.notation).is_some();
        let is_plain_path = self.path().is_some() && !self.is_cumulative;
        self.constant_model().is_some() || (is_span_field && is_plain_path)
    }

    /// Returns the name of the column that holds the field's values in a table.
    pub(in crate::trace::import) fn column(&self) -> Option<String> {
        match &self.source {
            FieldSource::Path(path) => Some(path.clone()),
            FieldSource::Constant(value) => Some(format!(":={value}")),
            FieldSource::Nothing => None,
        }
    }

    /// Returns the field's value in a row, whose keys `find` looks up.
    pub(in crate::trace::import) fn value(&self, find: path::Lookup<'_>) -> Option<Value> {
        match &self.source {
            FieldSource::Path(expression) => path::evaluate(expression, fields::is_amount(&self.name), find),
            FieldSource::Constant(value) => Some(value.as_str().into()),
            FieldSource::Nothing => None,
        }
    }

    /// Returns the part as the user would write it.
    pub(in crate::trace::import) fn written(&self) -> String {
        let notation = if self.is_cumulative { CUMULATIVE } else { &self.notation };
        let left = if notation.is_empty() { self.name.clone() } else { format!("{}:{notation}", self.name) };
        match &self.source {
            FieldSource::Path(path) => format!("{left}={path}"),
            FieldSource::Constant(value) => format!("{left}:={value}"),
            FieldSource::Nothing => format!("{left}="),
        }
    }
}

impl Condition {
    fn new(keyword: &'static str, path: &str, patterns: &str) -> Result<Condition, &'static str> {
        if path.is_empty() {
            return Err("a key and its value, as in keep:event=llm_call");
        }
        let patterns = patterns.split('|').map(|pattern| pattern.trim().to_owned()).collect();
        Ok(Condition { keyword, path: path.to_owned(), patterns })
    }

    pub(in crate::trace::import) fn holds(&self, find: path::Lookup<'_>) -> bool {
        let value = find(&self.path);
        self.patterns.iter().any(|pattern| fits(pattern, value.as_ref()))
    }

    /// Returns the part as the user would write it.
    pub(in crate::trace::import) fn written(&self) -> String {
        format!("{}:{}={}", self.keyword, self.path, self.patterns.join("|"))
    }
}

/// Returns true if a value fits a pattern, in which `*` matches any text. Case is ignored. The empty pattern fits a
/// missing value, and `*` fits any value that is present.
pub(in crate::trace::import) fn fits(pattern: &str, value: Option<&Value>) -> bool {
    let Some(value) = value.filter(|value| path::is_filled(value)) else { return pattern.is_empty() };
    if pattern == "*" {
        return true;
    }

    let text = path::text_of(value).to_lowercase();
    let pattern = pattern.to_lowercase();
    // The first piece must start the text and the last must end it. The others must occur in between, in order.
    let mut pieces = pattern.split('*');
    let Some(mut rest) = text.strip_prefix(pieces.next().unwrap_or_default()) else { return false };
    let Some(last) = pieces.next_back() else { return rest.is_empty() };

    for piece in pieces {
        let Some((_, after)) = rest.split_once(piece) else { return false };
        rest = after;
    }
    rest.ends_with(last)
}
