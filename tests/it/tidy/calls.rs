//! Calls that a folder must not make. Methods have no path to resolve, so these rules go by name.

use syn::visit::{self, Visit};

use super::source::Source;

/// The rule that chooses a team, and the functions that apply it to rows.
pub(super) const CHOICES: [&str; 6] =
    ["choose", "advice::choose", ".choose_in_order", "TeamDecision::new", "SweepAdvice::new", ".impose"];

/// Everything that starts a simulation.
pub(super) const SIMULATIONS: [&str; 21] = [
    "simulate",
    "Simulator::new",
    "Replications::run",
    "runner::run",
    "WorkflowSweep::new",
    ".run",
    ".stream",
    ".diagnose",
    ".gap_to_law",
    "speedup_stack",
    ".delay_against",
    ".divide_gap",
    ".study",
    ".study_bottleneck",
    ".study_defaults",
    ".study_failures",
    ".study_gaps",
    ".study_verdicts",
    ".study_text",
    ".summary_json",
    ".causes_json",
];

/// The names of all calls: `.method`, or the path as written.
#[derive(Default)]
struct Calls(Vec<(usize, String)>);

impl Visit<'_> for Calls {
    fn visit_expr_method_call(&mut self, call: &syn::ExprMethodCall) {
        self.0.push((call.method.span().start().line, format!(".{}", call.method)));
        visit::visit_expr_method_call(self, call);
    }

    fn visit_expr_path(&mut self, expression: &syn::ExprPath) {
        let names: Vec<String> = expression.path.segments.iter().map(|segment| segment.ident.to_string()).collect();
        self.0.push((expression.path.segments[0].ident.span().start().line, names.join("::")));
    }

    fn visit_macro(&mut self, call: &syn::Macro) {
        type Arguments = syn::punctuated::Punctuated<syn::Expr, syn::Token![,]>;
        for argument in call.parse_body_with(Arguments::parse_terminated).iter().flatten() {
            self.visit_expr(argument);
        }
    }

    fn visit_item_mod(&mut self, module: &syn::ItemMod) {
        if module.ident != "tests" {
            visit::visit_item_mod(self, module);
        }
    }
}

/// Returns the line and name of every call in a file.
pub(super) fn in_file(file: &syn::File) -> Vec<(usize, String)> {
    let mut calls = Calls::default();
    calls.visit_file(file);
    calls.0
}

/// Whether a call is the name itself, or a path that ends in it.
fn has_name(call: &str, name: &str) -> bool {
    call.strip_suffix(name).is_some_and(|start| start.is_empty() || start.ends_with("::"))
}

/// Returns the calls of these names in some files, as `file:line: name`.
pub(super) fn of(files: &[&Source], names: &[&str]) -> Vec<String> {
    let mut offences = Vec::new();
    for file in files {
        let found = file.syntax().calls.iter().filter(|(_, call)| names.iter().any(|name| has_name(call, name)));
        offences.extend(found.map(|(line, call)| format!("{}:{line}: {call}", file.path)));
    }
    offences
}

#[test]
fn lint_finds_forbidden_calls_in_code_and_macros_but_not_in_tests() {
    let text = "fn f() {\n file\n.workflow();\n format!(\"{}\", crate::Sweep::new(x));\n}\nmod tests { fn g() { a.pilot(); } }";
    let found = of(&[&Source::new("a.rs", text)], &[".workflow", ".pilot", "Sweep::new"]);
    assert_eq!(found, ["a.rs:3: .workflow", "a.rs:4: crate::Sweep::new"]);
}
