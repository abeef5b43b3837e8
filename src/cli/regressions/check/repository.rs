//! Paths from the root of the repository, which GitHub needs to attach an annotation to its file.

use std::path::{Path, PathBuf};

/// Returns the path of a file from the root of its repository; `None` if it does not exist or is not in a repository.
pub(super) fn path_from_root(file: &str) -> Option<String> {
    let file = Path::new(file).canonicalize().ok()?;
    let workspace = std::env::var_os("GITHUB_WORKSPACE").and_then(|path| PathBuf::from(path).canonicalize().ok());
    let workspace = workspace.as_deref().filter(|workspace| file.starts_with(workspace));

    // A workflow can check its repository out below the workspace.
    let root = match workspace {
        Some(workspace) if is_repository(workspace) => workspace,
        Some(workspace) => {
            let mut inside = file.ancestors().take_while(|folder| folder.starts_with(workspace));
            inside.find(|folder| is_repository(folder)).unwrap_or(workspace)
        }
        None => file.ancestors().find(|folder| is_repository(folder))?,
    };

    let parts: Vec<_> = file.strip_prefix(root).ok()?.iter().map(|part| part.to_string_lossy()).collect();
    Some(parts.join("/"))
}

fn is_repository(folder: &Path) -> bool {
    folder.join(".git").exists()
}
