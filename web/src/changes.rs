//! The changes that the page makes to a scenario.

/// Changes to a scenario, as arguments of the command line: paths with their values.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Changes {
    /// Values, as in `--set`.
    pub(crate) settings: Vec<(String, String)>,
    /// Axes, as in `--axis`.
    pub(crate) axes: Vec<(String, String)>,
}
