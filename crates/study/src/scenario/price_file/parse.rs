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
        let fail = |code, line, message: String, expected: &str| {
            Err(Problems::one(Problem::new(code, file, line, "", message, expected)))
        };
        if bytes.len() > PriceFile::MAX_BYTES {
            return fail("too-large", 0, format!("more than {} bytes", PriceFile::MAX_BYTES), "");
        }
        let bytes = encoding::unmarked(bytes);
        match serde_json::from_slice::<serde_json::Value>(&bytes) {
            Ok(document) if document.get("models").is_none() => match catalogues::read(&document) {
                models if models.is_empty() => {
                    let expected = "the key \"models\", or a catalogue of LiteLLM or models.dev";
                    fail("missing-key", 0, "no model has an input and an output price".to_owned(), expected)
                }
                models => Ok(PriceFile { has_offers: true, ..PriceFile::new(models) }),
            },
            Err(error) if bytes.windows(14).any(|window| window == b"cost_per_token") && bytes.starts_with(b"{") => {
                fail("syntax", error.line() as u32, format!("invalid JSON: {error}"), "")
            }
            _ => PriceFile::from_yaml(file, &bytes),
        }
    }

    fn from_yaml(file: &str, bytes: &[u8]) -> Result<PriceFile, Problems> {
        let root = typed_numbers::converted(read::read(file, bytes)?, &PRICE_FILE);
        check::check(file, &root, &PRICE_FILE).or(())?;
        let models = root.key("models").map(PriceFile::of_models).unwrap_or_default();
        let date = root.key("date").and_then(Node::text).map(str::to_owned);
        Ok(PriceFile { date, matches_prefixes: true, ..models })
    }
}
