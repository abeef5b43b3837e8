//! Finds code that searches or edits a string by its wording, such as `line.starts_with("Try ")`.

use syn::punctuated::Punctuated;
use syn::visit::{self, Visit};

use super::source::Source;

const METHODS: [&str; 14] = [
    "contains",
    "ends_with",
    "find",
    "replace",
    "replacen",
    "rfind",
    "rsplit_once",
    "split",
    "split_once",
    "starts_with",
    "strip_prefix",
    "strip_suffix",
    "trim_end_matches",
    "trim_start_matches",
];

/// The lines of the calls that were found, with their patterns.
#[derive(Default)]
struct Searches(Vec<(usize, String)>);

impl Visit<'_> for Searches {
    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        if METHODS.iter().any(|method| call.method == method)
            && let Some(pattern) = call.args.first().and_then(literal)
            && is_wording(&pattern)
        {
            self.0.push((call.method.span().start().line, pattern));
        }
        visit::visit_expr_method_call(self, call);
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        for argument in arguments(call) {
            self.visit_expr(&argument);
        }
    }

    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if module.ident != "tests" {
            visit::visit_item_mod(self, module);
        }
    }
}

pub(super) fn arguments(call: &syn::Macro) -> Vec<syn::Expr> {
    call.parse_body_with(Punctuated::<syn::Expr, syn::Token![,]>::parse_terminated).into_iter().flatten().collect()
}

/// Returns the text of a string literal, or the template of `&format!(..)`.
fn literal(expression: &syn::Expr) -> Option<String> {
    match expression {
        syn::Expr::Lit(syn::ExprLit { lit: syn::Lit::Str(text), .. }) => Some(text.value()),
        syn::Expr::Reference(reference) => literal(&reference.expr),
        syn::Expr::Macro(call) => literal(arguments(&call.mac).first()?),
        _ => None,
    }
}

/// Keys and names have no spaces. Sentences have words, name options, and put the parameters of a label in parentheses.
fn is_wording(pattern: &str) -> bool {
    let has_word = pattern.contains(' ') && pattern.contains(char::is_alphabetic);
    has_word || pattern.starts_with("--") || pattern == " ("
}

/// Returns the line and pattern of every search for wording in a file.
pub(super) fn in_file(file: &syn::File) -> Vec<(usize, String)> {
    let mut searches = Searches::default();
    searches.visit_file(file);
    searches.0
}

/// Returns the searches for wording in some files, as `file:line: "pattern"`.
pub(super) fn searches(files: &[&Source]) -> Vec<String> {
    let mut offences = Vec::new();
    for file in files {
        for (line, pattern) in &file.syntax().searches {
            offences.push(format!("{}:{line}: {pattern:?}", file.path));
        }
    }
    offences
}

#[test]
fn lint_finds_string_searches_for_prose_outside_test_code() {
    let text = r#"fn f() {
        line.starts_with("Try ");
        format!("{}", text.replace(&format!("under {name}"), ""));
        path.starts_with("team.");
    }
    mod tests { fn g() { text.contains("two words"); } }"#;

    let found = searches(&[&Source::new("a.rs", text)]);
    assert_eq!(found, [r#"a.rs:2: "Try ""#, r#"a.rs:3: "under {name}""#]);
}
