//! The private temporary folder that holds the hooks, and to which they append their events.

use std::ffi::OsString;
use std::fs::File;
use std::io::{BufRead, BufReader, Error, Read, Result as IoResult};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use tempfile::TempDir;

use super::{Catalogue, LaunchError};
use crate::recorder::{EventSink, LossCause, RecordedProgram};
use crate::stand_in::local_server::random_name;

/// Pairs the path of each file in the folder `hooks` with its text.
macro_rules! hooks {
    ($($path:literal,)*) => {
        &[$(($path, include_str!(concat!("../../hooks/", $path)))),*]
    };
}

const HOOKS: &[(&str, &str)] = hooks![
    "node/call_paths.cjs",
    "node/calls.cjs",
    "node/chance.cjs",
    "node/clock/board.cjs",
    "node/clock/children.cjs",
    "node/clock/contacts.cjs",
    "node/clock/index.cjs",
    "node/clock/readings.cjs",
    "node/clock/realms.cjs",
    "node/clock/schedule.cjs",
    "node/clock/timers.cjs",
    "node/content.cjs",
    "node/dispatchers.cjs",
    "node/endpoints.cjs",
    "node/events.cjs",
    "node/flows.cjs",
    "node/guard.cjs",
    "node/preload.cjs",
    "node/redirects.cjs",
    "node/replies.cjs",
    "node/sockets.cjs",
    "node/stand_in.cjs",
    "node/steps.cjs",
    "node/stopwatch.cjs",
    "node/taps.cjs",
    "node/tools.cjs",
    "node/undici.cjs",
    "node/unseen.cjs",
    "node/writes.cjs",
    "python/_brooks_record/__init__.py",
    "python/_brooks_record/call_paths.py",
    "python/_brooks_record/calls.py",
    "python/_brooks_record/chance.py",
    "python/_brooks_record/clients.py",
    "python/_brooks_record/clock/__init__.py",
    "python/_brooks_record/clock/board.py",
    "python/_brooks_record/clock/contacts.py",
    "python/_brooks_record/clock/readings.py",
    "python/_brooks_record/clock/turns.py",
    "python/_brooks_record/clock/waits.py",
    "python/_brooks_record/content.py",
    "python/_brooks_record/endpoints.py",
    "python/_brooks_record/events.py",
    "python/_brooks_record/guard.py",
    "python/_brooks_record/jobs.py",
    "python/_brooks_record/redirects.py",
    "python/_brooks_record/replies.py",
    "python/_brooks_record/sockets.py",
    "python/_brooks_record/stand_in.py",
    "python/_brooks_record/steps.py",
    "python/_brooks_record/stopwatch.py",
    "python/_brooks_record/taps.py",
    "python/_brooks_record/tools.py",
    "python/_brooks_record/unseen.py",
    "python/_brooks_record/wire.py",
    "python/_brooks_record/working_copy.py",
    "python/_brooks_record/writes.py",
    "python/sitecustomize.py",
    "shell/unseen.sh",
];

/// A hook that cannot write an event renames this file to `lost-ERROR`, which needs no descriptor and no space.
const INTACT: &str = "intact";

/// All runs share the salt, so that their calls can be grouped into the same steps.
static SALT: LazyLock<String> = LazyLock::new(random_name);

/// The folder is deleted when this is dropped.
pub struct HookFolder {
    folder: TempDir,
}

impl HookFolder {
    pub fn create() -> Result<HookFolder, LaunchError> {
        let folder = HookFolder { folder: private_folder("brooks-record-")? };
        folder.write_hooks().map_err(|error| LaunchError::Io { path: std::env::temp_dir(), error })?;
        Ok(folder)
    }

    pub fn path(&self) -> &Path {
        self.folder.path()
    }

    fn write_hooks(&self) -> IoResult<()> {
        for (name, source) in HOOKS {
            let path = self.path().join(name);
            std::fs::create_dir_all(path.parent().unwrap_or(self.path()))?;
            std::fs::write(path, source)?;
        }
        std::fs::write(self.path().join(INTACT), "")
    }

    /// Makes every Python and Node process of a command load its hook. The user's own settings follow ours.
    pub fn add_hooks_to(&self, command: &mut Command) -> Result<(), LaunchError> {
        let mut python_folders = vec![self.path().join("python")];
        if let Some(existing) = nonempty_variable("PYTHONPATH") {
            python_folders.extend(std::env::split_paths(&existing));
        }
        let python_path = std::env::join_paths(python_folders).map_err(|error| self.failure(Error::other(error)))?;

        // Within double quotes, Node reads a backslash as an escape.
        let preload = self.path().join("node").join("preload.cjs");
        let preload = preload.to_str().ok_or_else(|| self.failure(Error::other("the path is not valid Unicode")))?;
        let preload = preload.replace('\\', r"\\").replace('"', r#"\""#);
        let mut node_options = OsString::from(format!(r#"--require "{preload}""#));
        if let Some(existing) = nonempty_variable("NODE_OPTIONS") {
            node_options.push(" ");
            node_options.push(existing);
        }

        // The salt is never on the disk, so the hashes are useless even if the folder is left behind.
        command.env("PYTHONPATH", python_path).env("NODE_OPTIONS", node_options).env("BROOKS_RECORD_SALT", &*SALT);
        super::unseen::watch(command, self.path()).map_err(|error| self.failure(error))
    }

    /// Reads the events that the hooks have written so far.
    pub fn read(&self, catalogue: Catalogue) -> Result<RecordedProgram, LaunchError> {
        let files = self.event_files().map_err(|error| self.failure(error))?;
        let mut recorded = RecordedProgram::from_events(catalogue.read_usage, &mut |sink| read_lines(&files, sink))
            .map_err(|error| self.failure(error))?;
        recorded.hooks.loss = self.loss();
        recorded.keep_response_models(&catalogue.has_own_price);
        Ok(recorded)
    }

    /// Returns why events are missing, if a hook has renamed or deleted the file [`INTACT`].
    fn loss(&self) -> Option<LossCause> {
        let has_any = |names: &[&str]| names.iter().any(|name| self.path().join(name).exists());
        if has_any(&[INTACT]) {
            None
        } else if has_any(&["lost-ENOSPC", "lost-EDQUOT"]) {
            Some(LossCause::FullFolder)
        } else if has_any(&["lost-EMFILE", "lost-ENFILE"]) {
            Some(LossCause::NoDescriptor)
        } else {
            Some(LossCause::Unknown)
        }
    }

    /// Returns the files of events with their sizes. A process that outlives the command may still append to them.
    fn event_files(&self) -> IoResult<Vec<(PathBuf, u64)>> {
        let mut files = Vec::new();
        for entry in std::fs::read_dir(self.path())? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "jsonl") {
                let size = path.metadata()?.len();
                files.push((path, size));
            }
        }
        files.sort();
        Ok(files)
    }

    fn failure(&self, error: Error) -> LaunchError {
        LaunchError::Io { path: self.path().to_owned(), error }
    }
}

impl Drop for HookFolder {
    fn drop(&mut self) {
        // `TempDir` tries again, in case a process that is still running adds a file meanwhile.
        let _ = std::fs::remove_dir_all(self.path());
    }
}

/// Creates a temporary folder that only the user can open. On Windows, that is true of all of them.
pub(crate) fn private_folder(prefix: &str) -> Result<TempDir, LaunchError> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(prefix);
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    builder.tempdir().map_err(|error| LaunchError::Io { path: std::env::temp_dir(), error })
}

fn nonempty_variable(name: &str) -> Option<OsString> {
    std::env::var_os(name).filter(|value| !value.is_empty())
}

fn read_lines(files: &[(PathBuf, u64)], sink: EventSink<'_>) -> IoResult<()> {
    let mut line = Vec::new();
    for (path, size) in files {
        let mut reader = BufReader::with_capacity(1 << 16, File::open(path)?.take(*size));
        while reader.read_until(b'\n', &mut line)? > 0 {
            sink(&line);
            line.clear();
        }
    }
    Ok(())
}
