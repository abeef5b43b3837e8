//! Notices the commands that call a model without the hooks: coding agents, and curl.
//!
//! The hooks see the commands that Python and Node start. For those of a shell, a script of the same name comes first in
//! `PATH`. Both test the command's name and arguments, each followed by a space, against the patterns in this file.

use std::io::Result as IoResult;
use std::path::Path;
use std::process::Command;

/// The patterns must mean the same to `grep -E`, Python and JavaScript. `goose` is also a tool for databases.
const AGENT: &str = "(claude|codex|opencode|goose (run|session|acp)) ";
const HARMLESS: &str = "^[a-z]+ (--version|-v|-V|--help|-h) $";
const SENDS_DATA: &str = "(-[a-zA-Z]*d|--data|--json|--post-|-X ?POST|--request POST)";
const MODEL_ADDRESS: &str = "[^ ]*(/completions|/embeddings|/(v1|openai)/(messages|responses|interactions)\
    |/api/(chat|generate|embed)|enerateContent|awPredict)/?([?][^ ]*)? ";

/// Makes a command and its children report such commands. A rehearsal also refuses to start them.
#[cfg_attr(not(unix), expect(clippy::unnecessary_wraps, reason = "only the scripts of Unix can fail"))]
pub(super) fn watch(command: &mut Command, hook_folder: &Path) -> IoResult<()> {
    let request = format!("(curl|wget) (.* )?({SENDS_DATA}.* {MODEL_ADDRESS}|{MODEL_ADDRESS}(.* )?{SENDS_DATA})");
    command.env("BROOKS_UNSEEN", format!("^({AGENT}|{request})")).env("BROOKS_HARMLESS", HARMLESS);
    cfg_select! {
        unix => scripts::put_first_in_path(command, hook_folder),
        _ => {
            let _ = hook_folder;
            Ok(())
        }
    }
}

#[cfg(unix)]
mod scripts {
    use std::io::{Error, Result as IoResult};
    use std::os::unix::fs::symlink;
    use std::path::{Path, PathBuf};
    use std::process::Command;

    const NAMES: [&str; 6] = ["claude", "codex", "curl", "goose", "opencode", "wget"];

    /// Links each installed command to the script `unseen.sh`, which finds the real one in the folder `real`.
    pub(super) fn put_first_in_path(command: &mut Command, hook_folder: &Path) -> IoResult<()> {
        let Some(path) = std::env::var_os("PATH") else { return Ok(()) };
        let folders: Vec<PathBuf> = std::env::split_paths(&path).collect();
        let scripts = hook_folder.join("shell");
        std::fs::set_permissions(scripts.join("unseen.sh"), std::os::unix::fs::PermissionsExt::from_mode(0o700))?;
        std::fs::create_dir(scripts.join("real"))?;

        for name in NAMES {
            if let Some(real) = folders.iter().map(|folder| folder.join(name)).find(|file| file.is_file()) {
                symlink(std::path::absolute(real)?, scripts.join("real").join(name))?;
                symlink("unseen.sh", scripts.join(name))?;
            }
        }
        command.env("PATH", std::env::join_paths([scripts].into_iter().chain(folders)).map_err(Error::other)?);
        Ok(())
    }
}
