//! Rules on references and names. Each returns its offences as `file:line: reason`.

use std::collections::{BTreeMap, BTreeSet};

use super::facts::Form;
use super::resolve::{Target, Tree};

/// Number of the layer of every module.
pub(super) type Layers = BTreeMap<String, u32>;

/// The module of a source file: its first folder below src, or its own name there.
pub(super) fn module_of(path: &str) -> Option<&str> {
    let inside = path.strip_prefix("src/")?;
    let module = inside.split_once('/').map_or_else(|| inside.trim_end_matches(".rs"), |(folder, _)| folder);
    (!["lib", "main", "types"].contains(&module)).then_some(module)
}

/// Imports of an upper layer, or of another module of the same layer.
pub(super) fn upward_imports(tree: &Tree, layers: &Layers) -> Vec<String> {
    let mut offences = Vec::new();
    let mut known = BTreeSet::new();
    for (file, reference) in tree.references() {
        let path = &tree.paths[file];
        let Some(own) = module_of(path) else { continue };
        let (targets, mut others) = tree.resolve(file, reference);
        let mut names = BTreeSet::new();
        for target in targets {
            match target {
                Target::Module((other, _)) => others.push(other),
                Target::Item { file: other, name, .. } => {
                    others.push(other);
                    names.insert(name);
                }
                Target::External(_) => {}
            }
        }
        let modules: BTreeSet<&str> = others.iter().filter_map(|&other| module_of(&tree.paths[other])).collect();
        for other in modules {
            // A module without a row is an offence of its own.
            let (Some(layer), Some(upper)) = (layers.get(own), layers.get(other)) else { continue };
            // The import has been reported; the uses of its name need not be.
            if other != own && upper >= layer && known.insert((file, other, names.clone())) {
                let line = reference.line;
                let written = reference.path.join("::");
                offences.push(format!("{path}:{line}: {own} (L{layer}) imports {other} (L{upper}): {written}"));
            }
        }
    }
    offences
}

/// Paths that lead to files, environment, clock, terminal, threads.
const WORLD: [&str; 11] = [
    "std::env",
    "std::fs",
    "std::io::stderr",
    "std::io::stdin",
    "std::io::stdout",
    "std::net",
    "std::process",
    "std::thread",
    "std::time",
    "jiff::Timestamp::now",
    "rayon",
];
const WORLD_MACROS: [&str; 5] = ["dbg", "eprint", "eprintln", "print", "println"];

/// Uses of the world outside of `cli` and the modules that run programs, except the pairs of file and path that are allowed.
pub(super) fn worldly_uses(tree: &Tree, allowed: &[(&str, &str)]) -> Vec<String> {
    let mut offences = Vec::new();
    for (file, reference) in tree.references() {
        let path = &tree.paths[file];
        if path == "src/main.rs" || matches!(module_of(path), Some("cli" | "clock" | "launch" | "runner" | "stand_in"))
        {
            continue;
        }
        for target in tree.resolve(file, reference).0 {
            let Target::External(used) = target else { continue };
            let is_within = |inner: &str, outer: &str| {
                inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
            };
            let found = match reference.form {
                Form::Macro => WORLD_MACROS.into_iter().find(|name| used.rsplit("::").next() == Some(name)),
                Form::Import { glob: true, .. } => {
                    WORLD.into_iter().find(|world| is_within(&used, world) || is_within(world, &used))
                }
                _ => WORLD.into_iter().find(|world| is_within(&used, world)),
            };
            if let Some(found) = found.filter(|found| !allowed.contains(&(path, found))) {
                offences.push(format!("{path}:{}: {used} is of the world ({found}): only cli may", reference.line));
            }
        }
    }
    offences
}

/// Attributes and macros that hide from these rules where an item is defined.
pub(super) fn hidden_items(tree: &Tree) -> Vec<String> {
    let hiding = tree.files().flat_map(|file| tree.facts[file].hiding.iter().map(move |hiding| (file, hiding)));
    hiding
        .map(|(file, (line, name))| format!("{}:{line}: {name} hides the file of an item", tree.paths[file]))
        .collect()
}

/// Paths by which a mechanism reaches another one, or the kernel other than through `simulation::api`.
pub(super) fn leaks_of_mechanisms(tree: &Tree) -> Vec<String> {
    let mut offences = Vec::new();
    for (file, reference) in tree.references() {
        let path = &tree.paths[file];
        let Some(inside) = path.strip_prefix("src/simulation/mechanisms/").filter(|&it| it != "mod.rs") else {
            continue;
        };
        let own = inside.split(['/', '.']).next().unwrap_or_default();
        let is_allowed = match reference.path.iter().map(String::as_str).collect::<Vec<_>>()[..] {
            ["crate", "simulation", "mechanisms", other, ..] => other == own || other == "pool",
            ["crate", "simulation", module, ..] => module == "api",
            ["super", _, ..] => false,
            _ => true,
        };
        if !is_allowed {
            offences.push(format!("{path}:{}: {}", reference.line, reference.path.join("::")));
        }
    }
    offences
}
