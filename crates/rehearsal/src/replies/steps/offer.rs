//! A reply may pick one of the agents, tools or values that its request offers. It then fits only a request that offers
//! the same. A program that got it anyway would retry or fall back, and so make calls that a real run does not.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::replies::hash::word_hash;
use crate::replies::output::Output;
use crate::replies::prompt::{Prompt, sorted, split_names};
use crate::replies::request::Request;
use crate::replies::shape::{self, masked};

/// The name of an agent has at most this many words, as in "Senior Data Analyst".
const MAX_NAME_WORDS: usize = 3;

/// The names that a short or structured reply repeats from its request. With each, whether the request also has it with
/// another number, as `critic_0` beside `critic_3`.
pub(super) struct Picks(Vec<(String, bool)>);

impl Picks {
    pub(super) fn new(prompt: &Prompt, output: &Output) -> Picks {
        let values = output.fields.iter().filter_map(|(_, value)| value.as_str());
        let mut names = Vec::new();
        for text in values.chain(output.short_text.as_deref()) {
            if split_names(text).count() <= MAX_NAME_WORDS {
                names.push(text.trim_matches(|letter: char| !letter.is_alphanumeric()));
            }
            names.extend(
                split_names(text).filter(|name| name.contains(|letter: char| letter.is_ascii_digit() || letter == '_')),
            );
        }
        names.retain(|name| name.contains(char::is_alphabetic) && prompt.has_name(name));

        let has_sibling = |name: &str| {
            let pattern = masked(name);
            pattern != name && split_names(&prompt.text).any(|other| other != name && masked(other) == pattern)
        };
        Picks(sorted(names).into_iter().map(|name| (name.to_owned(), has_sibling(name))).collect())
    }

    /// Returns the names that all requests of the step have, given the sorted hashes of their names. Any other was
    /// copied from the data of one request. A step with one call cannot show that, so its names need a sibling.
    pub(super) fn offered_by_all(&self, requests: &[&[u32]]) -> Vec<String> {
        let is_in_all = |word: &str| requests.iter().all(|names| names.binary_search(&word_hash(word)).is_ok());
        let certain = self.0.iter().filter(|(_, has_sibling)| *has_sibling || requests.len() > 1);
        certain.map(|(name, _)| name).filter(|name| split_names(name).all(is_in_all)).cloned().collect()
    }
}

/// What a request lets the model pick from.
pub(super) struct Offer<'a> {
    prompt: &'a Prompt,
    tools: Vec<&'a str>,
    /// The values of each field that has an enum wherever the schemas name it.
    enums: BTreeMap<&'a str, Vec<&'a Value>>,
}

impl<'a> Offer<'a> {
    pub(super) fn new(request: &'a Request) -> Offer<'a> {
        let objects: Vec<_> = shape::definitions(&request.body).into_iter().flat_map(shape::objects).collect();
        let section =
            |key: &'static str| objects.iter().filter_map(move |&object| object.get(key)?.as_object()).flatten();
        let classes: BTreeMap<&str, &Value> =
            section("$defs").chain(section("definitions")).map(|(name, rule)| (name.as_str(), rule)).collect();

        let mut enums: BTreeMap<&str, Vec<&Value>> = BTreeMap::new();
        let mut free_fields = BTreeSet::new();
        for (name, rule) in section("properties") {
            let rule = rule.get("items").unwrap_or(rule);
            let class = rule["$ref"].as_str().and_then(|path| classes.get(path.rsplit('/').next()?));
            let rule = class.copied().unwrap_or(rule);
            match rule["enum"].as_array().map(Vec::as_slice).or(rule.get("const").map(std::slice::from_ref)) {
                Some(values) => enums.entry(name).or_default().extend(values),
                None => drop(free_fields.insert(name.as_str())),
            }
        }
        enums.retain(|name, _| !free_fields.contains(name));
        Offer { prompt: &request.prompt, tools: shape::tool_names(&request.body), enums }
    }

    /// Returns something that a reply picks, and that is not on offer. `names` are those that the file has for it.
    pub(super) fn absent_pick(&self, output: &Output, names: &[String]) -> Option<String> {
        for (field, value) in &output.fields {
            if self.enums.get(field.as_str()).is_some_and(|allowed| !allowed.contains(&value)) {
                return Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned));
            }
        }

        // The shape has the same tools apart from their numbers. Any other name belongs to a tool of the provider.
        let has_other_number = |tool: &&String| {
            !self.tools.contains(&tool.as_str()) && self.tools.iter().any(|other| masked(other) == masked(tool))
        };
        let is_absent = |name: &&String| !self.prompt.has_name(name) && !self.lists(name);
        output.tools.iter().find(has_other_number).or_else(|| names.iter().find(is_absent)).cloned()
    }

    fn lists(&self, name: &str) -> bool {
        self.enums.values().flatten().any(|value| value.as_str() == Some(name))
    }
}
