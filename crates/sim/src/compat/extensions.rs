//! The carrier of the settings that the released structs cannot hold.

use crate::spec::Rules;

/// Additional settings of a scenario. The default changes nothing.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Extensions {
    /// What is left of a scenario's rules after `Rules::split`.
    pub(crate) rest: Rules,
}
