//! Validates a document against the table of keys, and reports all errors.
//!
//! A [`Checker`] walks the document and the table together. It keeps the path to the current value for its messages.

use crate::architecture::{self, Registry};
use crate::problem::quantity;
use crate::problem::suggest::suggestion;
use crate::problem::{Problem, Problems};
use crate::scenario::axis_values;
use crate::scenario::checks::concepts::concept_hint;
use crate::scenario::checks::hints::{self, Parent};
use crate::scenario::keys::{Expects, Key, Section, unnested};
use crate::scenario::sections::architecture::registered;
use crate::scenario::sections::stated_limits::is_amount_key;
use crate::scenario::syntax::backoff;
use crate::scenario::syntax::distribution;
use crate::scenario::syntax::node::{Node, NodeKey, NodeKind, PathStep, quoted, shown};
use crate::scenario::syntax::path::is_none;

/// Returns all violations of `section` in `node`.
pub(in crate::scenario) fn check(file: &str, node: &Node, section: &'static Section) -> Problems {
    check_with(file, node, section, &Registry::default())
}

/// Like [`check`], for a document that may name the architectures of `registry`.
pub(in crate::scenario) fn check_with(
    file: &str,
    node: &Node,
    section: &'static Section,
    registry: &Registry,
) -> Problems {
    let has_steps = node.get("workload.workflow").is_some_and(|steps| !steps.items().is_empty());
    let mut checker = Checker { file, registry, has_steps, path: Vec::new(), problems: Problems::default() };
    checker.check_section(node, section);
    checker.problems.sorted()
}

struct Checker<'a> {
    file: &'a str,
    registry: &'a Registry,
    /// True if the document has a handwritten workflow.
    has_steps: bool,
    path: Vec<PathStep<'a>>,
    problems: Problems,
}

/// The code and the message of an error in a single value. The caller adds the expected value from the table of keys.
type ValueError = (&'static str, String);

// The next two codes are internal. They mark an error whose message already suggests a fix, which ranks it higher in
// `BY_SPECIFICITY`. `Checker::report` turns them back into the public codes.

/// Stands for the code `not-a-choice` if the message suggests an allowed word.
const NEAR_CHOICE: &str = "near-choice";
/// Stands for the code `quantity` if the message suggests a family of distributions.
const NEAR_FAMILY: &str = "near-family";
/// The codes of errors in values, from the least specific to the most.
const BY_SPECIFICITY: [&str; 6] = ["wrong-type", "not-a-choice", NEAR_CHOICE, "quantity", NEAR_FAMILY, "out-of-range"];

impl<'a> Checker<'a> {
    fn report(&mut self, line: u32, mut code: &'static str, message: String, mut expected: String) {
        if code == NEAR_CHOICE || code == NEAR_FAMILY {
            // The suggestion replaces the expected value.
            code = if code == NEAR_CHOICE { "not-a-choice" } else { "quantity" };
            expected.clear();
        }
        // Values from the command line have no line number.
        let file = if line == 0 { "--set" } else { self.file }.to_owned();
        self.problems.push(Problem { code, file, line, path: shown(&self.path), message, expected });
    }

    fn check_value(&mut self, node: &'a Node, expects: &'static Expects) {
        // An architecture from the registry checks its own parameters when it is built.
        if matches!(expects, Expects::Architecture)
            && let Some(built_architecture) = registered(node, self.registry)
        {
            for (_, parameters) in node.entries() {
                self.report_duplicates(parameters.entries());
            }
            if let Err(error) = built_architecture {
                self.report(node.line, "combination", error.to_string(), String::new());
            }
            return;
        }

        match (expects, &node.kind) {
            (Expects::Section(section), _) => self.check_section(node, unnested(section)),
            (Expects::ListOf(item), NodeKind::List(items)) => {
                for (index, node) in items.iter().enumerate() {
                    self.path.push(PathStep::Index(index));
                    self.check_value(node, item);
                    self.path.pop();
                }
            }
            (Expects::MapOf(_, value), NodeKind::Map(entries)) => {
                self.report_duplicates(entries);
                for (key, node) in entries {
                    self.path.push(PathStep::Key(&key.name));
                    self.check_value(node, value);
                    self.path.pop();
                }
            }
            (Expects::Architecture, NodeKind::Map(entries)) => self.check_architecture(node, entries),
            (Expects::Either(options), _) => self.check_alternatives(node, expects, options),
            _ => {
                if let Err((code, message)) = check_scalar(node, expects) {
                    self.report(node.line, code, message, hints::describe_expected(&shown(&self.path), node, expects));
                }
            }
        }
    }

    fn check_section(&mut self, node: &'a Node, section: &'static Section) {
        let NodeKind::Map(entries) = &node.kind else {
            let (code, message) = wrong_type(node);
            return self.report(
                node.line,
                code,
                message,
                hints::describe_expected(&shown(&self.path), node, &Expects::Section(section)),
            );
        };

        self.report_duplicates(entries);
        let mut has_unknown_key = false;
        for (key, value) in entries {
            self.path.push(PathStep::Key(&key.name));
            if let Some(known) = section.find(&key.name) {
                if !is_lifted_limit(&key.name, value) {
                    self.check_value(value, &known.expects);
                }
            } else {
                has_unknown_key = true;
                self.report_unknown_key(key, section.keys.iter().map(|key| key.name), node, section.keys);
            }
            self.path.pop();
        }

        for key in section.keys {
            if key.default.is_none() && node.key(key.name).is_none() {
                self.path.push(PathStep::Key(key.name));
                self.report(node.line, "missing-key", "missing".to_owned(), key.expects.describe());
                self.path.pop();
            }
        }

        // An unknown key is probably a misspelled alternative, so a missing alternative is not reported as well.
        if !section.exactly_one.is_empty() && !has_unknown_key {
            self.check_exactly_one(node, entries, section);
        }
    }

    fn check_exactly_one(&mut self, node: &Node, entries: &[(NodeKey, Node)], section: &'static Section) {
        let names = || section.exactly_one.join(", ");
        let mut given = entries.iter().map(|(key, _)| key).filter(|key| section.exactly_one.contains(&&*key.name));
        match (given.next(), given.next()) {
            (None, _) => {
                self.report(node.line, "one-of", "no alternative is given".to_owned(), format!("one of {}", names()));
            }
            (Some(first), Some(second)) if first.name != second.name => {
                let message = format!("both \"{}\" and \"{}\" are given", first.name, second.name);
                self.report(second.line, "one-of", message, format!("exactly one of {}", names()));
            }
            _ => {}
        }
    }

    fn report_duplicates(&mut self, entries: &'a [(NodeKey, Node)]) {
        let mut order: Vec<&NodeKey> = entries.iter().map(|(key, _)| key).collect();
        // The sort is stable: of equal names the first in the file comes first.
        order.sort_by_key(|key| &key.name);
        for (earlier, later) in order.iter().zip(order.iter().skip(1)) {
            if earlier.name != later.name {
                continue;
            }
            self.path.push(PathStep::Key(&later.name));
            let message = format!("duplicate key; first given in line {}", earlier.line);
            self.report(later.line, "duplicate-key", message, String::new());
            self.path.pop();
        }
    }

    /// Reports that `key` is unknown in the map `node`, which allows only `names`. `keys` holds the rows of these names
    /// in the table of keys, and is empty for an architecture.
    fn report_unknown_key(
        &mut self,
        key: &NodeKey,
        names: impl Iterator<Item = &'static str>,
        node: &Node,
        keys: &'static [Key],
    ) {
        // No more problems are shown, so skip the search for a hint.
        if self.problems.is_full() {
            return self.report(key.line, "unknown-key", String::new(), String::new());
        }

        let names: Vec<&str> = names.collect();
        let path = shown(&self.path[..self.path.len() - 1]);
        let parent = Parent { path: &path, node, keys, has_steps: self.has_steps };
        let (hint, expected) = match hints::for_unknown_key(&key.name, &names, parent) {
            hints::KeyHint::Suggestion(hint) => (hint, String::new()),
            hints::KeyHint::Remark(hint) => (hint, format!("one of {}", names.join(", "))),
        };
        self.report(key.line, "unknown-key", format!("no such key{hint}"), expected);
    }

    /// Checks an architecture with parameters: `{name: {parameter: value}}`.
    fn check_architecture(&mut self, node: &'a Node, entries: &'a [(NodeKey, Node)]) {
        let [(key, parameters)] = entries else {
            let message = format!("{} architectures are given", entries.len());
            let expected = "a map from one architecture to its parameters".to_owned();
            return self.report(node.line, "one-of", message, expected);
        };

        self.path.push(PathStep::Key(&key.name));
        match (architecture::protocol(&key.name), &parameters.kind) {
            (None, _) => self.report_unknown_key(key, architecture::names().into_iter(), node, &[]),
            (Some(row), NodeKind::Map(given)) => {
                self.report_duplicates(given);
                for (key, node) in given {
                    self.path.push(PathStep::Key(&key.name));
                    self.check_parameter(key, node, parameters, row.parameters);
                    self.path.pop();
                }
            }
            (Some(row), _) => {
                let (code, message) = wrong_type(parameters);
                let names: Vec<_> = row.parameters.iter().map(|parameter| parameter.name).collect();
                let expected =
                    if names.is_empty() { "{}".to_owned() } else { format!("a map with {}", names.join(", ")) };
                self.report(parameters.line, code, message, expected);
            }
        }
        self.path.pop();
    }

    /// Checks one entry of `parent`, the map of an architecture's parameters, against the `known` parameters.
    fn check_parameter(
        &mut self,
        key: &NodeKey,
        value: &Node,
        parent: &Node,
        known: &'static [architecture::Parameter],
    ) {
        let Some(parameter) = known.iter().find(|parameter| parameter.name == key.name) else {
            self.report_unknown_key(key, known.iter().map(|parameter| parameter.name), parent, &[]);
            return;
        };
        if value.text().is_some_and(|text| parameter.accepts(text)) {
            return;
        }

        let checked = if parameter.is_count() {
            check_whole(value, 1, architecture::Parameter::MAX_COUNT.into())
        } else {
            check_choice(value, parameter.values)
        };
        if let Err((code, message)) = checked {
            self.report(value.line, code, message, parameter.allowed(" or "));
        }
    }

    /// Checks a value that may take any of the forms in `options`.
    fn check_alternatives(&mut self, node: &'a Node, expects: &'static Expects, options: &'static [Expects]) {
        // Of several sections, the first one with the fewest unknown keys applies.
        if let NodeKind::Map(_) = node.kind
            && let Some(section) =
                options.iter().filter_map(section_of).min_by_key(|section| unknown_keys(node, section))
        {
            return self.check_section(node, section);
        }

        if let NodeKind::List(_) = node.kind
            && let Some(list) = options.iter().find(|option| matches!(option, Expects::ListOf(_)))
        {
            return self.check_value(node, list);
        }

        let results: Vec<_> = options
            .iter()
            .filter(|option| section_of(option).is_none())
            .map(|option| check_scalar(node, option))
            .collect();
        if results.iter().any(Result::is_ok) {
            return;
        }

        // Report the most specific error: an invalid quantity is more specific than a wrong type.
        let errors = results.into_iter().filter_map(Result::err);
        let most_specific = errors.max_by_key(|(code, _)| BY_SPECIFICITY.iter().position(|known| known == code));
        let (code, message) = most_specific.unwrap_or_else(|| wrong_type(node));
        self.report(node.line, code, message, hints::describe_expected(&shown(&self.path), node, expects));
    }
}

fn section_of(expects: &'static Expects) -> Option<&'static Section> {
    if let Expects::Section(section) = expects { Some(*section) } else { None }
}

/// Counts the keys of `node` that `section` does not have.
fn unknown_keys(node: &Node, section: &'static Section) -> usize {
    node.entries().iter().filter(|(key, _)| section.find(&key.name).is_none()).count()
}

/// Returns true if a limit of a provider or a server is set to `none`. Such a limit stays in its list, so that the
/// other limits keep their positions.
fn is_lifted_limit(name: &str, value: &Node) -> bool {
    is_none(value) && (is_amount_key(name) || name == "slots")
}

/// Checks a value against an expected kind other than a map or a list.
fn check_scalar(node: &Node, expects: &Expects) -> Result<(), ValueError> {
    match expects {
        Expects::Text | Expects::File | Expects::Recording | Expects::ProfileName => match node.text() {
            Some("") => Err(("out-of-range", "is empty".to_owned())),
            Some(_) => Ok(()),
            None => Err(wrong_type(node)),
        },
        Expects::Bool => {
            if matches!(node.kind, NodeKind::Bool(_)) {
                Ok(())
            } else {
                Err(wrong_type(node))
            }
        }
        Expects::Count(low, high) => check_whole(node, i128::from(*low), i128::from(*high)),
        Expects::Integer => check_whole(node, i128::from(i64::MIN), i128::from(i64::MAX)),
        Expects::Number(low, high) => check_number(node, *low, *high),
        Expects::Probability => check_number(node, 0.0, 1.0),
        Expects::Positive => check_above_zero(node, f64::MAX),
        Expects::Proportion => check_above_zero(node, 1.0),
        Expects::Duration => match &node.kind {
            NodeKind::Text(text) => quantity::duration(text).map(|_| ()).map_err(|message| ("quantity", message)),
            NodeKind::Int(_) | NodeKind::Float(_) => {
                Err(("quantity", format!("{node} has no unit; write \"{node}s\"")))
            }
            _ => Err(wrong_type(node)),
        },
        Expects::Tokens => check_tokens(node),
        Expects::Backoff => match node.text() {
            Some(text) => backoff::read(text).map(|_| ()).map_err(|message| ("quantity", message)),
            None => check_scalar(node, &Expects::Duration),
        },
        Expects::Dist(unit) => match &node.kind {
            NodeKind::Text(_) | NodeKind::Int(_) | NodeKind::Float(_) => {
                distribution::read(node, *unit).map(|_| ()).map_err(|message| {
                    let code = if distribution::is_misspelt(node) { NEAR_FAMILY } else { "quantity" };
                    (code, message)
                })
            }
            _ => Err(wrong_type(node)),
        },
        Expects::OneOf(words) => check_choice(node, &words.iter().map(|(word, _)| *word).collect::<Vec<_>>()),
        Expects::Architecture => check_choice(node, &architecture::names()),
        Expects::Axis => axis_values::values(node).map(|_| ()).map_err(|message| ("sweep", message)),
        Expects::Section(_) | Expects::ListOf(_) | Expects::MapOf(..) | Expects::Either(_) => Err(wrong_type(node)),
    }
}

fn check_tokens(node: &Node) -> Result<(), ValueError> {
    let size = if let NodeKind::Text(text) = &node.kind {
        quantity::size(text).map_err(|message| ("quantity", message))?
    } else {
        check_number(node, 0.0, quantity::MAX_TOKENS)?;
        node.number().unwrap_or_default()
    };
    if size < 1.0 { Err(("out-of-range", format!("{node} is below 1"))) } else { Ok(()) }
}

fn check_choice(node: &Node, words: &[&str]) -> Result<(), ValueError> {
    // Some allowed words consist of digits, which YAML reads as a number.
    if node.whole().is_some() && words.contains(&node.to_string().as_str()) {
        return Ok(());
    }
    let text = node.text().ok_or_else(|| wrong_type(node))?;
    if words.contains(&text) {
        return Ok(());
    }

    // Users often guess the name of an architecture or a role for something that another key does. The lists of
    // architectures and of roles are each recognised by one of their words.
    let is_architecture_or_role = words.contains(&"self_claim") || words.contains(&"worker");
    let concept = if is_architecture_or_role { concept_hint(text) } else { None };
    let spelling_hint = suggestion(text, words.iter().copied());
    let hint = if spelling_hint.is_empty() { concept.unwrap_or_default() } else { spelling_hint };
    let code = if hint.is_empty() { "not-a-choice" } else { NEAR_CHOICE };
    Err((code, format!("{} is not an allowed value{hint}", quoted(text))))
}

fn check_whole(node: &Node, low: i128, high: i128) -> Result<(), ValueError> {
    finite_number(node)?;
    let value = node.whole().ok_or_else(|| ("wrong-type", format!("{node} is not a whole number")))?;
    if value < 0 && low >= 0 {
        Err(("out-of-range", format!("{value} is negative")))
    } else if value < low {
        Err(("out-of-range", format!("{value} is below {low}")))
    } else if value > high {
        Err(("out-of-range", format!("{value} is above {high}")))
    } else {
        Ok(())
    }
}

fn check_number(node: &Node, low: f64, high: f64) -> Result<(), ValueError> {
    let value = finite_number(node)?;
    if value < 0.0 && low >= 0.0 {
        Err(("out-of-range", format!("{node} is negative")))
    } else if value < low {
        Err(("out-of-range", format!("{node} is below {low}")))
    } else if value > high {
        Err(("out-of-range", format!("{node} is above {high}")))
    } else {
        Ok(())
    }
}

fn check_above_zero(node: &Node, high: f64) -> Result<(), ValueError> {
    check_number(node, 0.0, high)?;
    if node.number() == Some(0.0) { Err(("out-of-range", "0 is not above 0".to_owned())) } else { Ok(()) }
}

fn finite_number(node: &Node) -> Result<f64, ValueError> {
    match node.number() {
        Some(value) if value.is_finite() => Ok(value),
        Some(_) => Err(("out-of-range", format!("{node} is not a finite number"))),
        // `quantity::number` has a better message for a number whose comma could be read in two ways.
        None => match node.text().filter(|text| text.contains(',')).map(quantity::number) {
            Some(Err(message)) => Err(("wrong-type", message)),
            _ => Err(wrong_type(node)),
        },
    }
}

fn wrong_type(node: &Node) -> ValueError {
    let message = match &node.kind {
        NodeKind::Null => "the value is missing".to_owned(),
        NodeKind::Bool(value) => format!("{value} is a boolean"),
        NodeKind::Int(_) | NodeKind::Float(_) => format!("{node} is a number"),
        NodeKind::Text(text) => format!("{} is a string", quoted(text)),
        NodeKind::List(_) => "is a list".to_owned(),
        NodeKind::Map(_) => "is a map".to_owned(),
    };
    ("wrong-type", message)
}
