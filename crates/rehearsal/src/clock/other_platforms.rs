//! Without `/proc`, nothing can confirm that a program waits, so the clock never jumps.

use std::io::Result as IoResult;

use super::{Contact, Findings, Setup};

pub fn can_jump() -> bool {
    false
}

pub fn own_children() -> Vec<u32> {
    Vec::new()
}

pub struct Judge;

#[allow(clippy::unused_self, reason = "the methods are the same as on Linux")]
impl Judge {
    pub fn new(_: Setup) -> IoResult<Judge> {
        Ok(Judge)
    }

    pub fn watch(&mut self, _program: u32) -> IoResult<()> {
        Ok(())
    }

    pub fn contact(&self) -> Option<&Contact> {
        None
    }

    pub fn finish(self) -> Findings {
        Findings::default()
    }
}
