//! JSON, YAML and front matter as a tree with line numbers. Scalars stay text, because the id `1.10` is not `1.1`.

use std::cell::Cell;
use std::{fmt, io};

use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_yaml::granit_parser::{Event, Parser};

use crate::table::json::repair;

/// The deepest nesting of a YAML value.
const MAX_DEPTH: usize = 32;

/// A line and a message.
pub(super) type SyntaxError = (u32, String);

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
}

/// Normalises a name, so that `depends_on`, `dependsOn` and `Depends on` are one key.
pub(super) fn key_of(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric() || *c == '#').flat_map(char::to_lowercase).collect()
}

impl Tree {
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

    pub(super) fn line(&self) -> u32 {
        self.fields().first().map_or(0, |field| field.line)
    }
}

/// Parses one JSON document, or a sequence of them such as JSON Lines.
pub(super) fn json(text: &str) -> Result<Vec<Tree>, SyntaxError> {
    let (text, line) = (repair(text.as_bytes()), Cell::new(1));
    let mut parser = serde_json::Deserializer::from_reader(LineCounter { rest: text.as_bytes(), line: &line });
    let mut documents = Vec::new();
    while parser.end().is_err() {
        documents.push(TreeSeed(&line).deserialize(&mut parser).map_err(|error| {
            let message = error.to_string();
            let message = message.rsplit_once(" at line ").map_or(message.as_str(), |(message, _)| message);
            (error.line() as u32, format!("invalid JSON at column {}: {message}", error.column()))
        })?);
    }
    Ok(documents)
}

/// Hands the parser one byte at a time, so that `line` is the line it has reached.
struct LineCounter<'a> {
    rest: &'a [u8],
    line: &'a Cell<u32>,
}

impl io::Read for LineCounter<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let ([byte, rest @ ..], [slot, ..]) = (self.rest, buffer) else { return Ok(0) };
        (*slot, self.rest) = (*byte, rest);
        if *byte == b'\n' {
            self.line.set(self.line.get() + 1);
        }
        Ok(1)
    }
}

#[derive(Clone, Copy)]
struct TreeSeed<'a>(&'a Cell<u32>);

impl<'de> DeserializeSeed<'de> for TreeSeed<'_> {
    type Value = Tree;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Tree, D::Error> {
        parser.deserialize_any(self)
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
            let line = self.0.get();
            fields.push(TreeField::new(&name, line, map.next_value_seed(self)?));
        }
        Ok(Tree::Map(fields))
    }
}

/// Parses the front matter of a Markdown file, if it has any.
///
/// Real front matter is often invalid YAML (`assignee: @name`, a colon in a title). Each top-level key is therefore parsed
/// on its own, and a value that does not parse is kept as text.
pub(super) fn front_matter(text: &str) -> Option<Tree> {
    let mut lines = text.lines().zip(1..).skip_while(|(line, _)| line.trim().is_empty());
    lines.next().filter(|(line, _)| line.trim() == "---")?;
    let mut blocks: Vec<(&str, u32, String)> = Vec::new();
    for (line, number) in lines.take_while(|(line, _)| line.trim_end() != "---") {
        if let Some((name, value)) = line.split_once(':').filter(|_| !line.starts_with([' ', '\t', '-', '#'])) {
            blocks.push((name, number, value.to_owned()));
        } else if let Some((_, _, value)) = blocks.last_mut() {
            value.push('\n');
            value.push_str(line);
        }
    }
    let field = |(name, line, text): (&str, u32, String)| {
        let value = yaml(&format!("key: {text}"), line).and_then(|map| map.get("key").cloned());
        TreeField::new(name, line, value.unwrap_or(Tree::Text(text)))
    };
    Some(Tree::Map(blocks.into_iter().map(field).collect()))
}

/// Parses YAML that starts at `first_line` of its file. None if it is invalid or uses aliases.
pub(super) fn yaml(text: &str, first_line: u32) -> Option<Tree> {
    let mut open: Vec<Vec<(u32, Tree)>> = vec![Vec::new()];
    for event in Parser::new_from_str(text) {
        let (event, span) = event.ok()?;
        let value = match event {
            Event::Scalar(text, ..) if matches!(&*text, "~" | "null") => Tree::Text(String::new()),
            Event::Scalar(text, ..) => Tree::Text(text.to_string()),
            Event::SequenceStart(..) | Event::MappingStart(..) if open.len() < MAX_DEPTH => {
                open.push(Vec::new());
                continue;
            }
            Event::SequenceStart(..) | Event::MappingStart(..) | Event::Alias(..) => return None,
            Event::SequenceEnd => Tree::List(open.pop()?.into_iter().map(|(_, item)| item).collect()),
            Event::MappingEnd => {
                let field = |pair: &[(u32, Tree)]| TreeField::new(pair[0].1.text(), pair[0].0, pair[1].1.clone());
                Tree::Map(open.pop()?.chunks_exact(2).map(field).collect())
            }
            _ => continue,
        };
        open.last_mut()?.push((first_line + span.start.line() as u32 - 1, value));
    }
    let [(_, document)] = <[_; 1]>::try_from(open.pop()?).ok()?;
    Some(document)
}
