//! Reads a user's price file.

use crate::problem::{Problem, Problems};
use crate::scenario::keys::prices::PRICE_FILE;
use crate::scenario::price_file::{PriceFile, catalogues};
use crate::scenario::syntax::node::Node;
use crate::scenario::{checks::check, syntax::read, syntax::typed_numbers};
use crate::table::encoding;

impl PriceFile {
    /// Reads a price file: YAML, or the JSON of `LiteLLM` or models.dev. `file` is its name in errors.
    ///
    /// # Errors
    ///
    /// All errors of the file, each with its line.
    pub fn parse(file: &str, bytes: &[u8]) -> Result<PriceFile, Problems> {
        if bytes.len() > PriceFile::MAX_BYTES {
            return Err(file_error("too-large", file, 0, format!("more than {} bytes", PriceFile::MAX_BYTES), ""));
        }

        let bytes = encoding::unmarked(bytes);
        match serde_json::from_slice::<serde_json::Value>(&bytes) {
            // JSON with the key `models` is a price file in the YAML format.
            Ok(document) if document.get("models").is_none() => PriceFile::from_catalogue(file, &document),
            Err(error) if looks_like_litellm(&bytes) => {
                Err(file_error("syntax", file, error.line() as u32, format!("invalid JSON: {error}"), ""))
            }
            _ => PriceFile::from_yaml(file, &bytes),
        }
    }

    fn from_catalogue(file: &str, document: &serde_json::Value) -> Result<PriceFile, Problems> {
        let models = catalogues::read(document);
        if models.is_empty() {
            let message = "no model has an input and an output price".to_owned();
            let expected = "the key \"models\", or a catalogue of LiteLLM or models.dev";
            return Err(file_error("missing-key", file, 0, message, expected));
        }
        Ok(PriceFile { has_offers: true, ..PriceFile::new(models) })
    }

    fn from_yaml(file: &str, bytes: &[u8]) -> Result<PriceFile, Problems> {
        let root = typed_numbers::converted(read::read(file, bytes)?, &PRICE_FILE);
        check::check(file, &root, &PRICE_FILE).or(())?;
        let models = root.key("models").map_or_default(PriceFile::of_models);
        let date = root.key("date").and_then(Node::text).map(str::to_owned);
        Ok(PriceFile { date, matches_prefixes: true, ..models })
    }
}

/// Returns true if the bytes start like a JSON object and contain a key of `LiteLLM`'s catalogue.
fn looks_like_litellm(bytes: &[u8]) -> bool {
    const MARKER: &[u8] = b"cost_per_token";
    bytes.starts_with(b"{") && bytes.windows(MARKER.len()).any(|window| window == MARKER)
}

fn file_error(code: &'static str, file: &str, line: u32, message: String, expected: &str) -> Problems {
    Problems::one(Problem::new(code, file, line, "", message, expected))
}
