//! Saves the replies of each run as soon as it has ended. The replies of a bad run never take the place of good ones.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use super::output::{self, OutputFile, REPLIES};
use super::summary;
use crate::cli::secrets;
use crate::cli::terminal::console::{CommandResult, Console, Failure};
use crate::launch::command::small_numbers;
use crate::launch::{KEY_VARIABLES, Received};
use crate::recorder::{CallPlace, RecordedTotals};
use crate::replies::{Exchange, ReplyCollector};
use crate::stand_in::local_server::random_name;

pub(super) struct ReplyFiles {
    /// The file of `--replies`.
    path: PathBuf,
    salt: String,
    /// The small numbers among the arguments of the command.
    numbers: Vec<u32>,
    /// The replies of the runs that finished, and in which at least half of the calls succeeded.
    good: SavedReplies,
    /// Each other run has a file of its own.
    bad: Vec<SavedReplies>,
}

struct SavedReplies {
    collector: ReplyCollector,
    file: OutputFile,
    /// The number of replies in the file.
    count: usize,
}

impl SavedReplies {
    fn new(path: PathBuf, salt: &str, numbers: &[u32]) -> SavedReplies {
        let mut collector = ReplyCollector::new(salt.to_owned(), &KEY_VARIABLES, secrets::of_program());
        collector.set_numbers(numbers.to_vec());
        SavedReplies { collector, file: OutputFile::new(path, &REPLIES), count: 0 }
    }

    fn add_run(
        &mut self,
        size: Option<u32>,
        totals: &RecordedTotals,
        places: &[CallPlace],
        exchanges: Received,
    ) -> CommandResult {
        self.collector.add_tools(exchanges.tools);
        self.collector.add_run(size, totals, places, exchanges.calls);
        self.file.save(&|out| self.collector.write(out))?;
        self.count = self.collector.reply_count();
        Ok(())
    }
}

impl ReplyFiles {
    /// Checks that the replies can be saved at `path`, beside the calls in `recording`.
    pub(super) fn new(path: &Path, recording: &Path, words: &[OsString]) -> Result<ReplyFiles, Failure> {
        let salt = random_name() + &random_name();
        let numbers = small_numbers(words);
        let good = SavedReplies::new(path.to_owned(), &salt, &numbers);
        good.file.check()?;
        output::refuse_same_file(path, recording)?;
        Ok(ReplyFiles { path: path.to_owned(), salt, numbers, good, bad: Vec::new() })
    }

    pub(super) fn salt(&self) -> &str {
        &self.salt
    }

    /// Saves the replies of a run. `is_cut` is true if the program failed or was interrupted.
    pub(super) fn add_run(
        &mut self,
        size: Option<u32>,
        totals: &RecordedTotals,
        places: &[CallPlace],
        exchanges: Received,
        is_cut: bool,
    ) -> CommandResult {
        if exchanges.calls.is_empty() {
            return Ok(());
        }
        if !is_cut && !totals.has_mostly_failed && exchanges.calls.iter().any(Exchange::is_success) {
            return self.good.add_run(size, totals, places, exchanges);
        }

        let has_good_replies = output::has_good_replies(&self.path);
        let path = if has_good_replies { output::cut_path(&self.path, &REPLIES) } else { self.path.clone() };
        let mut replies = SavedReplies::new(path, &self.salt, &self.numbers);
        let result = replies.add_run(size, totals, places, exchanges);
        self.bad.push(replies);
        result
    }

    /// Says where the replies are. Fails if there were none.
    pub(super) fn finish(&self, console: &Console, can_rehearse: bool) -> CommandResult {
        if self.good.collector.reply_count() == 0 && self.bad.is_empty() {
            return Err(Failure::Usage(format!("no reply could be kept. {}", output::what_is_kept(&self.path, 0))));
        }

        for replies in self.bad.iter().chain([&self.good]) {
            summary::print_earlier_files(console, &replies.file);
            if replies.count == 0 {
                continue;
            }
            if replies.file.path == self.path {
                summary::print_kept_replies(console, &self.path, replies.count, can_rehearse);
            } else {
                summary::print_replies_beside(console, &replies.file.path, replies.count, &self.path);
            }
        }
        Ok(())
    }
}
