//! Methods of commit 3cb26da that have been renamed.

#[doc(hidden)]
impl crate::engine::Digest {
    #[deprecated(note = "use `from_value`")]
    pub fn of_value(value: u64) -> crate::engine::Digest {
        Self::from_value(value)
    }
}
