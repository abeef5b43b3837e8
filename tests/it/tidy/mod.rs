//! Promises of docs/reference/ARCHITECTURE.md and CONTRIBUTING.md about the sources, held against their syntax.

mod calls;
mod facts;
mod graph;
mod planted;
mod resolve;
mod rules;
mod sentences;
mod source;
mod thresholds;
mod words;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::OnceLock;

use resolve::Tree;
use rules::Layers;
use source::{ALL_FOLDERS, Source, sources, sources_and_tests};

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
fn only_cli_and_the_stand_in_use_io_clock_and_environment() {
    // Threads of sweeps, behind the feature `parallel`.
    let allowed = [("src/experiment/replication/runner.rs", "rayon")];
    assert_none(&rules::worldly_uses(tree(), &allowed));
}

#[test]
fn source_code_does_not_use_macro_use_or_path_attributes_or_include_macros() {
    assert_none(&rules::hidden_items(tree()));
}

#[test]
fn paths_in_the_code_map_exist() {
    let page = page();
    let is_file = |path: &str| Path::new(path).extension().is_some_and(|extension| extension == "rs");
    for line in page.lines() {
        // A name without a folder is beside a path before it in the line.
        let mut places = vec![root().join("src"), root().to_owned()];
        places.extend(
            ["base", "laws", "sim", "formats", "rehearsal", "study"]
                .map(|name| root().join(format!("crates/{name}/src"))),
        );
        for path in line.split('`').skip(1).step_by(2).filter(|path| is_file(path) || path.ends_with('/')) {
            let is_pattern = path.contains(['*', ' ']) || path.contains("NAME");
            let found = places.iter().map(|place| place.join(path)).find(|path| path.exists());
            assert!(is_pattern || found.is_some(), "{path} is named and not there");
            places.extend(found.and_then(|path| path.parent().map(Path::to_owned)));
        }
    }
}

#[test]
fn files_have_no_import_cycles() {
    assert_none(&graph::circles(tree()));
}

#[test]
fn front_ends_do_not_branch_on_input_kind() {
    assert_none(&calls::of(&sources(&["src/cli", "python/src", "web/src"]), &calls::SUBJECTS));
}

#[test]
fn front_ends_run_sweeps_only_through_the_job_type() {
    assert_none(&calls::of(&sources(&["src/cli", "python/src", "web/src"]), &calls::ADVICE));
}

#[test]
fn only_the_trace_module_calls_importers() {
    let mut files = sources(&ALL_FOLDERS);
    files.retain(|file| !file.path.starts_with("src/trace/"));
    assert_none(&calls::of(&files, &calls::IMPORTER_FIELDS));
}

#[test]
fn front_ends_do_not_decide_whether_a_recording_is_a_workflow() {
    assert_none(&calls::of(&sources(&["src/cli", "python/src", "web/src"]), &["is_workflow"]));
}

#[test]
fn recordings_are_opened_and_classified_in_one_place() {
    let owners = [
        (".into_recording", "src/commands/opener.rs"),
        (".as_imported", "src/commands/opener.rs"),
        ("AttemptLog::from_table", "src/prediction/what_if/recording_kind.rs"),
        ("AttemptLog::from_task_list", "src/prediction/what_if/recording_kind.rs"),
        ("PoolLog::find", "src/prediction/what_if/recording_kind.rs"),
    ];
    let mut files = sources(&ALL_FOLDERS);
    files.retain(|file| !file.path.starts_with("src/trace/"));

    for (call, owner) in owners {
        let (allowed, offences): (Vec<_>, Vec<_>) =
            calls::of(&files, &[call]).into_iter().partition(|line| line.starts_with(owner));
        assert!(!allowed.is_empty(), "{owner} no longer calls {call}");
        assert_none(&offences);
    }
}

#[test]
fn code_does_not_search_the_text_of_its_own_messages() {
    let list = std::fs::read_to_string(root().join("tests/it/tidy/text_readers.txt")).expect("the list");
    let readers: Vec<&str> = list.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();

    let mut offences = sentences::searches(&sources(&ALL_FOLDERS));
    for reader in readers {
        let before = offences.len();
        offences.retain(|offence| !offence.starts_with(reader));
        assert!(offences.len() < before, "{reader} searches no text; remove it from text_readers.txt");
    }
    assert_none(&offences);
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
