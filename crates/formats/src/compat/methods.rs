//! Methods of commit 3cb26da that have been renamed.

#[doc(hidden)]
impl crate::trace::Name {
    #[deprecated(note = "use `index`")]
    pub fn place(self) -> usize {
        Self::index(self)
    }
}

#[doc(hidden)]
impl crate::table::CellValue {
    #[deprecated(note = "use `from_text`")]
    pub fn of_text(text: &str) -> crate::table::CellValue {
        Self::from_text(text)
    }
    #[deprecated(note = "use `from_number`")]
    pub fn of_number(number: f64) -> crate::table::CellValue {
        Self::from_number(number)
    }
}

#[doc(hidden)]
impl crate::table::TableFormat {
    #[deprecated(note = "use `infer`")]
    pub fn of(start: &[u8]) -> crate::table::TableFormat {
        Self::infer(start)
    }
}
