//! Methods of commit 3cb26da that have been renamed.

#[cfg(feature = "cli")]
#[doc(hidden)]
impl crate::cli::args::PerRun {
    #[deprecated(note = "use `from_name`")]
    pub fn of(name: &str) -> Option<Self> {
        Self::from_name(name)
    }
}

#[doc(hidden)]
impl crate::report::witness::Witness {
    #[deprecated(note = "use `from_log`")]
    pub fn of(facts: &crate::record::Facts, log: &crate::record::Log) -> crate::report::witness::Witness {
        Self::from_log(facts, log)
    }
    #[deprecated(note = "use `describe`")]
    pub fn tell(&self, facts: &crate::record::Facts, ending: crate::record::Ending) -> String {
        Self::describe(self, facts, ending)
    }
}
