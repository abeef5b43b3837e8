//! On Windows, the processes belong to a job. The system ends them when the last handle of the job is closed.

use std::io::{Error, PipeWriter, Result as IoResult};
use std::os::windows::io::AsRawHandle;
use std::process::{Child, Command, Stdio};

use win32job::{ExtendedLimitInfo, Job};

use crate::launch::command::exit_code;

pub(in crate::runner) struct ProcessTree {
    job: Job,
    latest: Option<Child>,
}

impl ProcessTree {
    pub(in crate::runner) fn new() -> IoResult<ProcessTree> {
        let mut limits = ExtendedLimitInfo::new();
        limits.limit_kill_on_job_close();
        Ok(ProcessTree { job: Job::create_with_limit_info(&limits).map_err(Error::other)?, latest: None })
    }

    pub(in crate::runner) fn spawn(&mut self, command: &mut Command, [out, error]: [PipeWriter; 2]) -> IoResult<u32> {
        let child = self.latest.insert(command.stdin(Stdio::null()).stdout(out).stderr(error).spawn()?);
        if let Err(error) = self.job.assign_process(child.as_raw_handle() as isize) {
            let _ = child.kill();
            return Err(Error::other(error));
        }
        Ok(child.id())
    }

    /// Returns the exit code of the latest command, if it has ended.
    pub(in crate::runner) fn exit_code(&mut self) -> IoResult<Option<i32>> {
        Ok(self.latest.as_mut().map_or(Ok(None), Child::try_wait)?.map(exit_code))
    }

    #[expect(clippy::unused_self, reason = "the method is the same as on Linux")]
    pub(in crate::runner) fn orphans(&self) -> Box<dyn Fn() -> Vec<u32> + Send> {
        Box::new(Vec::new)
    }
}
