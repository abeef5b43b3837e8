//! Checks the sources against docs/reference/ARCHITECTURE.md: the layers, who may do I/O, and that reports do not choose.

mod calls;
mod facts;
mod graph;
mod planted;
mod resolve;
mod rules;
mod source;

use std::collections::BTreeSet;
use std::sync::OnceLock;

use resolve::Tree;
use rules::Layers;
use source::{Source, sources, sources_and_tests};

use crate::support::files::root;

fn page() -> String {
    std::fs::read_to_string(root().join("docs/reference/ARCHITECTURE.md")).expect("the page")
}

/// The modules of all crates as one tree. Each crate imports the modules below it under their own names.
fn tree() -> &'static Tree {
    static TREE: OnceLock<Tree> = OnceLock::new();
    TREE.get_or_init(|| {
        let mut files = sources_and_tests(&["src", "crates"]);
        files.retain(|file| file.path != "src/lib.rs");

        let modules: BTreeSet<&str> = files.iter().filter_map(|file| rules::module_of(&file.path)).collect();
        let declarations: Vec<String> = modules.iter().map(|module| format!("pub mod {module};")).collect();
        let library = Source::new("src/lib.rs", &declarations.concat());
        files.push(&library);
        Tree::new(&files)
    })
}

/// Layer of every module, from the table.
fn layers(page: &str) -> Layers {
    let rows = page.lines().filter_map(|line| {
        let mut cells = line.split('|').map(str::trim).skip(1);
        let layer: u32 = cells.next()?.strip_prefix('L')?.parse().ok()?;
        Some((layer, cells.next()?))
    });
    let modules = rows.flat_map(|(layer, modules)| modules.split(',').map(move |module| (module, layer)));
    modules.map(|(module, layer)| (module.trim().trim_matches('`').to_owned(), layer)).collect()
}

fn assert_none(offences: &[String]) {
    assert!(offences.is_empty(), "{} offences\n{}", offences.len(), offences.join("\n"));
}

#[test]
fn imports_follow_the_layer_table() {
    assert_none(&rules::upward_imports(tree(), &layers(&page())));
}

#[test]
fn every_module_has_a_row_in_the_layer_table() {
    let page = page();
    let rows: BTreeSet<String> = layers(&page).into_keys().collect();
    let modules = tree().paths.iter().filter_map(|path| rules::module_of(path)).map(str::to_owned).collect();
    assert_eq!(rows, modules);
}

#[test]
fn only_cli_and_rehearsals_use_io_clock_and_environment() {
    // Threads of sweeps, behind the feature `parallel`.
    let allowed = [("src/experiment/replication/runner.rs", "rayon")];
    assert_none(&rules::worldly_uses(tree(), &allowed));
}

#[test]
fn source_code_does_not_use_macro_use_or_path_attributes_or_include_macros() {
    assert_none(&rules::hidden_items(tree()));
}

#[test]
fn files_have_no_import_cycles() {
    assert_none(&graph::circles(tree()));
}

#[test]
fn reports_do_not_run_simulations() {
    let mut files = sources(&["src/commands"]);
    files.retain(|file| file.path == "src/commands/rendering.rs");
    assert_eq!(files.len(), 1);
    files.extend(sources(&["src/report"]));

    assert_none(&calls::of(&files, &calls::SIMULATIONS));
}

#[test]
fn reports_do_not_choose_a_team() {
    assert_none(&calls::of(&sources(&["src/report"]), &calls::CHOICES));
}

#[test]
fn mechanisms_use_only_the_kernel_api() {
    assert_none(&rules::leaks_of_mechanisms(tree()));
}
