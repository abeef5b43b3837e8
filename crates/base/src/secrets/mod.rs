//! Finds keys, tokens and passwords in text, so that the files that users commit do not hold them.
//!
//! | job | file |
//! |---|---|
//! | recognise keys by their shape, and passwords in addresses | `shapes` |
//! | recognise secrets by the name of their variable, option or header | `names` |
//! | mask the labels of a baseline | `labels` |

mod labels;
mod names;
mod shapes;

use std::collections::BTreeSet;
use std::ops::Range;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;

pub use self::labels::{LabelMask, is_mask_of};
use self::names::{MIN_SECRET_CHARS, is_credential};

/// The values that are known to be secret. Text in the shape of a key is found without them.
#[derive(Clone, Default)]
pub struct Secrets(BTreeSet<String>);

impl Secrets {
    /// Adds the value of an environment variable if its name says that it is secret, and the passwords of addresses.
    pub fn add_variable(&mut self, name: &str, value: &str) {
        let value = value.trim();
        let mut candidates: Vec<&str> = shapes::passwords(value).into_iter().map(|place| &value[place]).collect();
        // An address or a connection string may have a key among its parameters.
        candidates.extend(names::values_in_command(value).into_iter().map(|place| &value[place]));
        if names::is_secret(name) {
            // A variable may list several keys.
            candidates.push(value);
            candidates.extend(value.split(',').map(str::trim));
        }
        for candidate in candidates {
            if candidate.chars().count() >= MIN_SECRET_CHARS {
                self.insert(candidate);
            }
        }
    }

    /// Adds the variables in the text of a `.env` file.
    pub fn add_dotenv(&mut self, text: &str) {
        for (name, value) in text.lines().filter_map(|line| line.split_once('=')) {
            let (value, _comment) = value.split_once(" #").unwrap_or((value, ""));
            self.add_variable(name.trim(), value.trim().trim_matches(['"', '\'']));
        }
    }

    /// Adds the value of a request's header or parameter, or of a table's column, if its name says that it is secret.
    pub fn add_field(&mut self, name: &str, value: &str) {
        if name.eq_ignore_ascii_case("cookie") {
            for (name, value) in value.split(';').filter_map(|cookie| cookie.split_once('=')) {
                self.add_field(name, value);
            }
        }
        if !names::is_secret(name) {
            return;
        }

        // The first word may be a scheme, such as `Bearer`.
        let (scheme, credential) = value.trim().split_once(' ').unwrap_or(("", value));
        self.add_credential(credential.trim());
        if scheme.eq_ignore_ascii_case("basic")
            && let Ok(pair) = BASE64.decode(credential.trim())
            && let Some((_, password)) = String::from_utf8_lossy(&pair).split_once(':')
        {
            self.add_credential(password);
        }
    }

    /// Adds the password and the secret parameters of a request's address.
    pub fn add_address(&mut self, address: &str) {
        for place in shapes::passwords(address) {
            self.add_credential(&address[place]);
        }
        let (_, query) = address.split_once('?').unwrap_or_default();
        for (name, value) in query.split(['&', '#']).filter_map(|parameter| parameter.split_once('=')) {
            self.add_field(name, value);
        }
    }

    pub fn add_all(&mut self, other: Secrets) {
        self.0.extend(other.0);
    }

    fn add_credential(&mut self, value: &str) {
        if is_credential(value) {
            self.insert(value);
        }
    }

    fn insert(&mut self, value: &str) {
        // The arguments of a tool call are JSON inside a string.
        let quoted = serde_json::Value::from(value).to_string();
        self.0.insert(quoted[1..quoted.len() - 1].to_owned());
        self.0.insert(value.to_owned());
    }

    /// Returns the places of all secrets in a text. They may overlap.
    fn find(&self, text: &str) -> Vec<Range<usize>> {
        let mut places = shapes::keys(text);
        places.extend(shapes::private_keys(text));
        places.extend(shapes::passwords(text));
        for value in &self.0 {
            places.extend(text.match_indices(value.as_str()).map(|(start, _)| start..start + value.len()));
        }
        places
    }

    /// Replaces each byte of a secret by `*`, so that all other text keeps its place. Returns `None` if there is none.
    pub fn blanked(&self, text: &str) -> Option<String> {
        let places = self.find(text);
        if places.is_empty() {
            return None;
        }
        let mut blanked = text.to_owned();
        for place in places {
            blanked.replace_range(place.clone(), &"*".repeat(place.len()));
        }
        Some(blanked)
    }
}
