//! The private temporary folder that holds the hooks, and to which they append their events.

use std::ffi::OsString;
use std::fs::File;
use std::io::{BufRead, BufReader, Error, Read, Result as IoResult};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use tempfile::TempDir;

use crate::cli::terminal::console::{CommandResult, Failure};
use crate::scenario::PriceFile;
use crate::stand_in::local_server::random_name;
use crate::trace::recorder::{EventSink, LossCause, RecordedProgram};

const HOOKS: &[(&str, &str)] = &[
    ("python/sitecustomize.py", include_str!("hooks/python/sitecustomize.py")),
    ("python/_brooks_record/__init__.py", include_str!("hooks/python/_brooks_record/__init__.py")),
    ("python/_brooks_record/call_paths.py", include_str!("hooks/python/_brooks_record/call_paths.py")),
    ("python/_brooks_record/calls.py", include_str!("hooks/python/_brooks_record/calls.py")),
    ("python/_brooks_record/clients.py", include_str!("hooks/python/_brooks_record/clients.py")),
    ("python/_brooks_record/clock/__init__.py", include_str!("hooks/python/_brooks_record/clock/__init__.py")),
    ("python/_brooks_record/clock/board.py", include_str!("hooks/python/_brooks_record/clock/board.py")),
    ("python/_brooks_record/clock/contacts.py", include_str!("hooks/python/_brooks_record/clock/contacts.py")),
    ("python/_brooks_record/clock/readings.py", include_str!("hooks/python/_brooks_record/clock/readings.py")),
    ("python/_brooks_record/clock/waits.py", include_str!("hooks/python/_brooks_record/clock/waits.py")),
    ("python/_brooks_record/content.py", include_str!("hooks/python/_brooks_record/content.py")),
    ("python/_brooks_record/endpoints.py", include_str!("hooks/python/_brooks_record/endpoints.py")),
    ("python/_brooks_record/events.py", include_str!("hooks/python/_brooks_record/events.py")),
    ("python/_brooks_record/guard.py", include_str!("hooks/python/_brooks_record/guard.py")),
    ("python/_brooks_record/jobs.py", include_str!("hooks/python/_brooks_record/jobs.py")),
    ("python/_brooks_record/redirects.py", include_str!("hooks/python/_brooks_record/redirects.py")),
    ("python/_brooks_record/replies.py", include_str!("hooks/python/_brooks_record/replies.py")),
    ("python/_brooks_record/sockets.py", include_str!("hooks/python/_brooks_record/sockets.py")),
    ("python/_brooks_record/stand_in.py", include_str!("hooks/python/_brooks_record/stand_in.py")),
    ("python/_brooks_record/steps.py", include_str!("hooks/python/_brooks_record/steps.py")),
    ("python/_brooks_record/taps.py", include_str!("hooks/python/_brooks_record/taps.py")),
    ("python/_brooks_record/wire.py", include_str!("hooks/python/_brooks_record/wire.py")),
    ("python/_brooks_record/working_copy.py", include_str!("hooks/python/_brooks_record/working_copy.py")),
    ("node/preload.cjs", include_str!("hooks/node/preload.cjs")),
    ("node/call_paths.cjs", include_str!("hooks/node/call_paths.cjs")),
    ("node/calls.cjs", include_str!("hooks/node/calls.cjs")),
    ("node/clock/board.cjs", include_str!("hooks/node/clock/board.cjs")),
    ("node/clock/contacts.cjs", include_str!("hooks/node/clock/contacts.cjs")),
    ("node/clock/index.cjs", include_str!("hooks/node/clock/index.cjs")),
    ("node/clock/readings.cjs", include_str!("hooks/node/clock/readings.cjs")),
    ("node/clock/schedule.cjs", include_str!("hooks/node/clock/schedule.cjs")),
    ("node/clock/timers.cjs", include_str!("hooks/node/clock/timers.cjs")),
    ("node/content.cjs", include_str!("hooks/node/content.cjs")),
    ("node/endpoints.cjs", include_str!("hooks/node/endpoints.cjs")),
    ("node/events.cjs", include_str!("hooks/node/events.cjs")),
    ("node/flows.cjs", include_str!("hooks/node/flows.cjs")),
    ("node/guard.cjs", include_str!("hooks/node/guard.cjs")),
    ("node/dispatchers.cjs", include_str!("hooks/node/dispatchers.cjs")),
    ("node/redirects.cjs", include_str!("hooks/node/redirects.cjs")),
    ("node/replies.cjs", include_str!("hooks/node/replies.cjs")),
    ("node/sockets.cjs", include_str!("hooks/node/sockets.cjs")),
    ("node/stand_in.cjs", include_str!("hooks/node/stand_in.cjs")),
    ("node/steps.cjs", include_str!("hooks/node/steps.cjs")),
];

/// A hook that cannot write an event renames this file to `lost-ERROR`, which needs no descriptor and no space.
const INTACT: &str = "intact";

/// All runs share the salt, so that their calls can be grouped into the same steps.
static SALT: LazyLock<String> = LazyLock::new(random_name);

/// The folder is deleted when this is dropped.
pub(in crate::cli) struct HookFolder {
    folder: TempDir,
}

impl HookFolder {
    pub(in crate::cli) fn create() -> Result<HookFolder, Failure> {
        let parent = std::env::temp_dir();
        let created = create_private_folder(&parent).and_then(|folder| {
            let folder = HookFolder { folder };
            folder.write_hooks()?;
            Ok(folder)
        });
        created.map_err(|error| Failure::Io { path: parent, error })
    }

    pub(in crate::cli) fn path(&self) -> &Path {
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
    pub(in crate::cli) fn add_hooks_to(&self, command: &mut Command) -> CommandResult {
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
        Ok(())
    }

    /// Reads the events that the hooks have written so far.
    pub(in crate::cli) fn read(&self) -> Result<RecordedProgram, Failure> {
        let files = self.event_files().map_err(|error| self.failure(error))?;
        let mut recorded =
            RecordedProgram::from_events(&mut |sink| read_lines(&files, sink)).map_err(|error| self.failure(error))?;
        recorded.hooks.loss = self.loss();
        recorded.keep_response_models(&has_own_price);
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

    fn failure(&self, error: Error) -> Failure {
        Failure::Io { path: self.path().to_owned(), error }
    }
}

impl Drop for HookFolder {
    fn drop(&mut self) {
        // `TempDir` tries again, in case a process that is still running adds a file meanwhile.
        let _ = std::fs::remove_dir_all(self.path());
    }
}

/// Returns true if the built-in table has prices for the model that answered, and they are not those of the requested
/// model. A dated version of the requested model usually has the same prices.
fn has_own_price(answered: &str, requested: &str) -> bool {
    let [answered, requested] = [answered, requested].map(|model| PriceFile::built_in().find(model));
    answered.is_some_and(|answered| requested.is_none_or(|requested| requested.prices != answered.prices))
}

/// On Windows, the temporary folder of each user is private already.
fn create_private_folder(parent: &Path) -> IoResult<TempDir> {
    let mut builder = tempfile::Builder::new();
    builder.prefix("brooks-record-");
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    builder.tempdir_in(parent)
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
