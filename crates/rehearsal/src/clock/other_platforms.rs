//! Without `/proc`, nothing can confirm that a program waits, so the clock never jumps.

use std::io::Result as IoResult;

use super::{Findings, Setup};

pub fn can_jump() -> bool {
    false
}

pub struct Judge(Setup);

#[allow(clippy::unused_self, reason = "the methods are the same as on Linux")]
impl Judge {
    pub fn new(setup: Setup) -> IoResult<Judge> {
        Ok(Judge(setup))
    }

    pub fn watch(&mut self, _program: u32) -> IoResult<()> {
        Ok(())
    }

    pub fn must_stop(&self) -> bool {
        false
    }

    pub fn is_inexact(&self) -> bool {
        true
    }

    pub fn finish(self) -> Findings {
        Findings { seconds: self.0.clock.now(), ..Findings::default() }
    }
}
