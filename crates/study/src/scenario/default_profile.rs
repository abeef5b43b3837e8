//! The profile of a team that names none.
//!
//! Setting one key of a missing profile, as `--error-rate` does, first writes the default profile into the document as
//! its `base`. That name has a position of its own, so it is not mistaken for the user's choice.

use std::borrow::Cow;

use crate::scenario::syntax::node::Node;

pub(crate) const DEFAULT_PROFILE: &str = "plain";
pub(crate) const TEAM_PROFILE: &str = "team.profile";

/// The line and column of the implied name. Files start at line 1, and values from the command line have column 0.
const IMPLIED_POSITION: (u32, u32) = (0, 1);

/// Returns `team.profile`, or else the name of the default profile.
pub(in crate::scenario) fn team_profile(root: &Node) -> Cow<'_, Node> {
    if let Some(stated) = root.get(TEAM_PROFILE) {
        return Cow::Borrowed(stated);
    }
    let (line, column) = IMPLIED_POSITION;
    Cow::Owned(Node { line, column, ..Node::from(DEFAULT_PROFILE) })
}

/// Returns true if a profile is the default one, or is based on it, although the user has not named it.
pub(in crate::scenario) fn is_implied(profile: &Node) -> bool {
    let name = profile.key("base").unwrap_or(profile);
    name.text().is_some() && (name.line, name.column) == IMPLIED_POSITION
}
