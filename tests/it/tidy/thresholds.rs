//! Keeps thresholds that decide something out of `report`. Its other limits are listed, by their purpose, in
//! `report_limits.txt`.

use syn::visit::{self, Visit};

use super::assert_none;
use super::sentences::arguments;
use super::source::{Source, sources};
use crate::support::files::root;

/// A whole number with such a name demands an amount of something. Most others cap the length of a list.
const LOWER_LIMITS: [&str; 3] = ["MIN_", "FEW", "LEAST_"];

/// The limits of a file: constants with fractions, lower limits, and numbers other than 0 and 1 in comparisons.
#[derive(Default)]
struct Limits(Vec<String>);

impl Visit<'_> for Limits {
    fn visit_item_const(&mut self, constant: &syn::ItemConst) {
        let name = constant.ident.to_string();
        let mut kind = NumberKind::default();
        kind.visit_type(&constant.ty);
        if kind.has_fraction || (kind.is_whole && LOWER_LIMITS.iter().any(|start| name.starts_with(start))) {
            self.0.push(name);
        }
    }

    fn visit_expr_binary(&mut self, binary: &syn::ExprBinary) {
        if matches!(binary.op, syn::BinOp::Lt(_) | syn::BinOp::Le(_) | syn::BinOp::Gt(_) | syn::BinOp::Ge(_)) {
            for side in [&*binary.left, &*binary.right] {
                if let syn::Expr::Lit(syn::ExprLit { lit: syn::Lit::Float(number), .. }) = side
                    && !["0.0", "1.0"].contains(&number.base10_digits())
                {
                    self.0.push(number.base10_digits().to_owned());
                }
            }
        }
        visit::visit_expr_binary(self, binary);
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

/// The numbers in a type. Those in the signature of a function do not count.
#[derive(Default)]
struct NumberKind {
    has_fraction: bool,
    is_whole: bool,
}

impl Visit<'_> for NumberKind {
    fn visit_ident(&mut self, name: &syn::Ident) {
        self.has_fraction |= name == "f64";
        self.is_whole |= name == "usize" || name == "u32" || name == "u64";
    }

    fn visit_type_fn_ptr(&mut self, _: &syn::TypeFnPtr) {}
}

pub(super) fn in_file(file: &syn::File) -> Vec<String> {
    let mut limits = Limits::default();
    limits.visit_file(file);
    limits.0
}

#[test]
fn reports_have_only_limits_of_layout_rounding_and_mention() {
    let list = std::fs::read_to_string(root().join("tests/it/tidy/report_limits.txt")).expect("the list");
    let entries: Vec<&str> =
        list.lines().filter(|line| !line.starts_with('#')).flat_map(str::split_whitespace).collect();

    let mut unlisted = Vec::new();
    for file in sources(&["src/report"]) {
        let path = file.path.trim_start_matches("src/report/");
        unlisted.extend(file.syntax().limits.iter().map(|limit| (format!("{path}:{limit}"), limit)));
    }
    let mut offences = Vec::new();
    for entry in entries {
        let before = unlisted.len();
        unlisted.retain(|(place, limit)| *limit != entry && !place.starts_with(entry));
        if unlisted.len() == before {
            offences.push(format!("{entry} is gone; remove it from report_limits.txt"));
        }
    }
    offences.extend(unlisted.iter().map(|(place, _)| format!("{place}: decide in the library, or list it")));
    assert_none(&offences);
}

#[test]
fn lint_finds_named_and_unnamed_limits_outside_test_code() {
    let text = r#"const SLOWER: f64 = 0.95;
    const MIN_RUNS: usize = 50;
    const MAX_ROWS: usize = 12;
    const SHOW: fn(f64) -> String = percent;
    fn f() { format!("{}", share > 0.5 && share < 1.0); }
    mod tests { const CLOSE: f64 = 0.1; }"#;

    assert_eq!(Source::new("src/report/a.rs", text).syntax().limits, ["SLOWER", "MIN_RUNS", "0.5"]);
}
