//! The label of an architecture, such as `lead_dynamic (per_call: all)`.
//!
//! Saved results, sweep folders and baselines identify an architecture only by its label, so the format must stay
//! stable. All code that reads a label does so through this module.

/// A label, split into its parts.
#[derive(Clone, Copy)]
pub struct ArchitectureLabel<'a> {
    /// The name of the architecture, such as `lead_dynamic`.
    pub name: &'a str,
    /// The text in parentheses, such as `per_call: all`; `None` if the label is only a name.
    pub parameters: Option<&'a str>,
}

impl<'a> ArchitectureLabel<'a> {
    pub fn parse(label: &'a str) -> ArchitectureLabel<'a> {
        match label.split_once(" (") {
            Some((name, rest)) => ArchitectureLabel { name, parameters: Some(rest.strip_suffix(')').unwrap_or(rest)) },
            None => ArchitectureLabel { name: label, parameters: None },
        }
    }
}
