//! The functions that this module imports from JavaScript.

#[link(wasm_import_module = "page")]
unsafe extern "C" {
    /// Tells the page which share of the planned runs has finished.
    pub(crate) safe fn progress(share: f64);
}
