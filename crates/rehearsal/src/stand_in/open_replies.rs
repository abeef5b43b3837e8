//! The file from which a stand-in answers.

use std::fs::File;
use std::io::{Read, Result as IoResult, Seek, SeekFrom};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use crate::calls::UsageReader;
use crate::replies::ReplyFile;

/// An open file of replies, from which each body is read when it is needed.
pub struct Replies {
    pub index: ReplyFile,
    pub file: Mutex<File>,
    pub read_usage: UsageReader,
}

impl Replies {
    pub(super) fn read(&self, bytes: &Range<u64>) -> IoResult<Vec<u8>> {
        let mut line = vec![0; (bytes.end - bytes.start) as usize];
        let mut file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        file.seek(SeekFrom::Start(bytes.start))?;
        file.read_exact(&mut line)?;
        Ok(line)
    }
}
