//! JSON, YAML and front matter as a tree with line numbers. Scalars stay text, because the id `1.10` is not `1.1`.

use std::cell::Cell;
use std::{fmt, io};

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_yaml::granit_parser::{Event, Parser};

use crate::plan::limits::MAX_VALUES;
use crate::table::column_vocabulary::fold_keeping;
use crate::table::json::repair;

/// The maximum nesting depth of a YAML value.
const MAX_DEPTH: usize = 32;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum JsonError {
    /// A line and a message.
    Syntax(u32, String),
    /// More than [`MAX_VALUES`] values.
    TooLarge,
}

#[derive(Clone, Debug)]
pub(super) enum Tree {
    /// A scalar; empty for null.
    Text(String),
    List(Vec<Tree>),
    Map(Vec<TreeField>),
}

#[derive(Clone, Debug)]
pub(super) struct TreeField {
    pub(super) name: String,
    /// The name as [`key_of`] normalises it.
    pub(super) key: String,
    pub(super) line: u32,
    pub(super) value: Tree,
}

impl TreeField {
    pub(super) fn new(name: &str, line: u32, value: Tree) -> TreeField {
        TreeField { name: name.to_owned(), key: key_of(name), line, value }
    }

    /// Returns a field on the same line with another name and text.
    pub(super) fn renamed(&self, name: &str, text: &str) -> TreeField {
        TreeField::new(name, self.line, Tree::Text(text.to_owned()))
    }
}

/// Normalises a name, so that `depends_on`, `dependsOn` and `Depends on` are one key.
pub(super) fn key_of(name: &str) -> String {
    fold_keeping(name, |c| c == '#').collect()
}

impl Tree {
    /// Returns a row of a table as a map from column names to cells.
    pub(super) fn row(header: &[String], line: u32, cells: Vec<String>) -> Tree {
        Tree::Map(header.iter().zip(cells).map(|(name, cell)| TreeField::new(name, line, Tree::Text(cell))).collect())
    }

    /// Returns a map in which `edit` has replaced or dropped each field.
    pub(super) fn edited(&self, edit: impl FnMut(&TreeField) -> Option<TreeField>) -> Tree {
        Tree::Map(self.fields().iter().filter_map(edit).collect())
    }

    pub(super) fn fields(&self) -> &[TreeField] {
        if let Tree::Map(fields) = self { fields } else { &[] }
    }

    pub(super) fn items(&self) -> &[Tree] {
        if let Tree::List(items) = self { items } else { &[] }
    }

    pub(super) fn text(&self) -> &str {
        if let Tree::Text(text) = self { text.trim() } else { "" }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.text().is_empty() && self.items().is_empty() && self.fields().is_empty()
    }

    /// Returns the value of the first field with this key, which must be in the form that `key_of` returns.
    pub(super) fn get(&self, key: &str) -> Option<&Tree> {
        self.fields().iter().find(|field| field.key == key).map(|field| &field.value)
    }

    /// Returns the text of the first of these keys that has one, or an empty string.
    pub(super) fn text_of(&self, keys: &[&str]) -> &str {
        keys.iter().filter_map(|key| self.get(key)).map(Tree::text).find(|text| !text.is_empty()).unwrap_or_default()
    }

    pub(super) fn list_of(&self, key: &str) -> &[Tree] {
        self.get(key).map_or(&[], Tree::items)
    }

    /// Returns the line of the first field of a map, or 0 for any other tree.
    pub(super) fn line(&self) -> u32 {
        self.fields().first().map_or(0, |field| field.line)
    }
}

/// Parses one JSON document, or a sequence of them such as JSON Lines.
pub(super) fn json(text: &str) -> Result<Vec<Tree>, JsonError> {
    let text = repair(text.as_bytes());
    let line = Cell::new(1);
    let mut parser = serde_json::Deserializer::from_reader(LineCounter { rest: text.as_bytes(), line: &line });

    let mut documents = Vec::new();
    let values = Cell::new(0);
    // `end` fails as long as there is more input.
    while parser.end().is_err() {
        match (TreeSeed { line: &line, values: &values }).deserialize(&mut parser) {
            Ok(document) => documents.push(document),
            Err(_) if values.get() > MAX_VALUES => return Err(JsonError::TooLarge),
            Err(error) => return Err(syntax_error(&error)),
        }
    }
    Ok(documents)
}

fn syntax_error(error: &serde_json::Error) -> JsonError {
    let message = error.to_string();
    let message = message.rsplit_once(" at line ").map_or(message.as_str(), |(message, _)| message);
    JsonError::Syntax(error.line() as u32, format!("invalid JSON at column {}: {message}", error.column()))
}

/// Hands the parser one byte at a time, so that `line` is the line it has reached.
struct LineCounter<'a> {
    rest: &'a [u8],
    line: &'a Cell<u32>,
}

impl io::Read for LineCounter<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let ([byte, rest @ ..], [slot, ..]) = (self.rest, buffer) else { return Ok(0) };
        *slot = *byte;
        self.rest = rest;
        if *byte == b'\n' {
            self.line.set(self.line.get() + 1);
        }
        Ok(1)
    }
}

/// Builds a [`Tree`] from the JSON parser, with line numbers and a limit on the number of values.
#[derive(Clone, Copy)]
struct TreeSeed<'a> {
    line: &'a Cell<u32>,
    /// The number of values so far.
    values: &'a Cell<usize>,
}

impl<'de> DeserializeSeed<'de> for TreeSeed<'_> {
    type Value = Tree;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Tree, D::Error> {
        self.values.set(self.values.get() + 1);
        if self.values.get() > MAX_VALUES {
            Err(D::Error::custom("too many values"))
        } else {
            parser.deserialize_any(self)
        }
    }
}

impl<'de> Visitor<'de> for TreeSeed<'_> {
    type Value = Tree;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Tree, E> {
        Ok(Tree::Text(String::new()))
    }

    fn visit_bool<E>(self, value: bool) -> Result<Tree, E> {
        Ok(Tree::Text(value.to_string()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Tree, E> {
        Ok(Tree::Text(value.to_string()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Tree, E> {
        Ok(Tree::Text(value.to_string()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Tree, E> {
        Ok(Tree::Text(value.to_string()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Tree, E> {
        Ok(Tree::Text(value.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Tree, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = list.next_element_seed(self)? {
            items.push(item);
        }
        Ok(Tree::List(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Tree, A::Error> {
        let mut fields = Vec::new();
        while let Some(name) = map.next_key::<String>()? {
            let line = self.line.get();
            fields.push(TreeField::new(&name, line, map.next_value_seed(self)?));
        }
        fields.shrink_to_fit();
        Ok(Tree::Map(fields))
    }
}

/// Parses the front matter of a Markdown file, if it has any.
pub(super) fn front_matter(text: &str) -> Option<Tree> {
    let mut lines = text.lines().zip(1..).skip_while(|(line, _)| line.trim().is_empty());
    lines.next().filter(|(line, _)| line.trim() == "---")?;
    Some(lenient_map(lines.take_while(|(line, _)| line.trim_end() != "---")))
}

/// Parses a YAML map that may have the mistakes that [`lenient_map`] forgives.
pub(super) fn lenient_yaml(text: &str) -> Tree {
    lenient_map(text.lines().zip(1..))
}

/// A top-level key of a YAML map, with the unparsed text of its value.
struct RawField<'a> {
    name: &'a str,
    line: u32,
    /// The text after the colon, with all continuation lines.
    value: String,
}

/// Parses a map one top-level key at a time, because agents often write invalid YAML (`assignee: @name`, a colon in a
/// title), and one mistake should not spoil the other keys.
fn lenient_map<'a>(lines: impl Iterator<Item = (&'a str, u32)>) -> Tree {
    let mut raw_fields: Vec<RawField<'_>> = Vec::new();
    for (text, line) in lines {
        let may_start_field = !text.starts_with([' ', '\t', '-', '#']);
        if may_start_field && let Some((name, value)) = text.split_once(':') {
            raw_fields.push(RawField { name, line, value: value.to_owned() });
        } else if let Some(field) = raw_fields.last_mut() {
            append_continuation(&mut field.value, text);
        }
    }

    let fields =
        raw_fields.into_iter().map(|raw| TreeField::new(raw.name, raw.line, lenient_value(raw.value, raw.line)));
    Tree::Map(fields.collect())
}

/// Appends a line to a value. Tabs in the indentation become spaces, because YAML forbids tabs there.
fn append_continuation(value: &mut String, line: &str) {
    let content = line.trim_start();
    let indentation = &line[..line.len() - content.len()];
    value.push('\n');
    value.push_str(&indentation.replace('\t', "  "));
    value.push_str(content);
}

/// Parses the value of one key. If that fails, the values on its lines are quoted. If it still fails, the whole value
/// is kept as text.
fn lenient_value(text: String, line: u32) -> Tree {
    let block = format!("key: {text}");
    let map = yaml(&block, line).or_else(|| {
        let quoted: Vec<String> = block.lines().map(with_quoted_value).collect();
        yaml(&quoted.join("\n"), line)
    });
    map.and_then(|map| map.get("key").cloned()).unwrap_or(Tree::Text(text))
}

/// Quotes the value in a line `key: value`, unless it is valid YAML.
fn with_quoted_value(line: &str) -> String {
    match line.split_once(": ") {
        Some((key, value)) if yaml(&format!("key: {value}"), 1).is_none() => {
            format!("{key}: '{}'", value.trim().replace('\'', "''"))
        }
        _ => line.to_owned(),
    }
}

/// Parses YAML that starts at `first_line` of its file. Returns `None` if it is invalid, too large or uses aliases.
pub(super) fn yaml(text: &str, first_line: u32) -> Option<Tree> {
    // For each list or map that is still open, the values so far with their lines. A map alternates keys and values.
    let mut open_containers: Vec<Vec<(u32, Tree)>> = vec![Vec::new()];
    for (count, event) in Parser::new_from_str(text).enumerate() {
        // Keys are events too, so the limit is twice that on values.
        if count > 2 * MAX_VALUES {
            return None;
        }

        let (event, span) = event.ok()?;
        let value = match event {
            Event::Scalar { value: text, .. } if matches!(&*text, "~" | "null") => Tree::Text(String::new()),
            Event::Scalar { value: text, .. } => Tree::Text(text.to_string()),
            Event::SequenceStart { .. } | Event::MappingStart { .. } if open_containers.len() < MAX_DEPTH => {
                open_containers.push(Vec::new());
                continue;
            }
            Event::SequenceStart { .. } | Event::MappingStart { .. } | Event::Alias { .. } => return None,
            Event::SequenceEnd { .. } => Tree::List(open_containers.pop()?.into_iter().map(|(_, item)| item).collect()),
            Event::MappingEnd { .. } => map_from_alternating(&open_containers.pop()?),
            _ => continue,
        };
        let line = first_line + span.start.line() as u32 - 1;
        open_containers.last_mut()?.push((line, value));
    }

    // The outermost level must hold exactly one document.
    let [(_, document)] = <[_; 1]>::try_from(open_containers.pop()?).ok()?;
    Some(document)
}

/// Builds a map from the sequence key, value, key, value. Each item comes with its line number.
fn map_from_alternating(items: &[(u32, Tree)]) -> Tree {
    let (pairs, _) = items.as_chunks();
    let fields = pairs.iter().map(|[(line, key), (_, value)]| TreeField::new(key.text(), *line, value.clone()));
    Tree::Map(fields.collect())
}
