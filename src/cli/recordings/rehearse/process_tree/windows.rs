//! On Windows, the processes belong to a job. The system ends them when the last handle of the job is closed.

use std::io::{Error, Result as IoResult};
use std::os::windows::io::AsRawHandle;
use std::process::{Child, Command, ExitStatus};

use win32job::{ExtendedLimitInfo, Job};

pub(in crate::cli) struct ProcessTree {
    job: Job,
    latest: Option<Child>,
}

impl ProcessTree {
    pub(in crate::cli) fn new() -> IoResult<ProcessTree> {
        let mut limits = ExtendedLimitInfo::new();
        limits.limit_kill_on_job_close();
        Ok(ProcessTree { job: Job::create_with_limit_info(&limits).map_err(Error::other)?, latest: None })
    }

    pub(in crate::cli) fn spawn(&mut self, command: &mut Command) -> IoResult<u32> {
        let child = self.latest.insert(command.spawn()?);
        if let Err(error) = self.job.assign_process(child.as_raw_handle() as isize) {
            let _ = child.kill();
            return Err(Error::other(error));
        }
        Ok(child.id())
    }

    /// Returns the status of the latest command, if it has ended.
    pub(in crate::cli) fn try_wait(&mut self) -> IoResult<Option<ExitStatus>> {
        self.latest.as_mut().map_or(Ok(None), Child::try_wait)
    }
}
