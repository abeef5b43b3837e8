//! A setting that the user gave apart from the scenario file, such as with `--set`.

use crate::scenario::syntax::node::{Node, is_within};
use crate::scenario::syntax::path::is_none;

/// A key and the value that the user typed for it.
#[derive(Clone, Debug)]
pub(crate) struct TypedSetting {
    /// The full path of the key.
    pub(crate) path: String,
    pub(crate) value: Node,
    /// The path as it was typed, for errors.
    pub(super) typed_path: String,
    /// The value as it was typed.
    pub(crate) text: String,
    /// True if only swept values have a place for it, and the scenario's own team has none.
    pub(crate) is_only_for_axes: bool,
}

impl TypedSetting {
    pub(super) fn new(path: &str, value: Node) -> TypedSetting {
        let text = value.to_string();
        TypedSetting { path: path.to_owned(), value, typed_path: path.to_owned(), text, is_only_for_axes: false }
    }

    /// Returns true if the key lies below `section`, as `team.profile.error_rate` lies below `team.profile`.
    pub(crate) fn is_inside(&self, section: &str) -> bool {
        self.path != section && is_within(&self.path, section)
    }

    /// Returns true if a `value` of the `section` names the next key on the way to this setting. For example, both
    /// `lock` and `{ lock: {} }` lead to `consistency.lock.held`.
    pub(super) fn continues(&self, section: &str, value: &Node) -> bool {
        let rest = self.path.strip_prefix(section).and_then(|rest| rest.strip_prefix('.'));
        let next_key = rest.and_then(|rest| rest.split(['.', '[']).next());
        next_key.is_some_and(|name| value.text() == Some(name) || value.key(name).is_some())
    }

    /// Returns true if nothing of this setting is left after a `later` one: that has the same key, or switches the
    /// section off.
    pub(super) fn is_erased_by(&self, later: &TypedSetting) -> bool {
        self.path == later.path || (self.is_inside(&later.path) && is_none(&later.value))
    }
}

/// Returns settings in the order in which they apply. A key that was typed before its section moves behind it. All
/// other settings keep their order, because one may build on another.
pub(super) fn sections_first<'a>(settings: impl IntoIterator<Item = &'a TypedSetting>) -> Vec<&'a TypedSetting> {
    let mut ordered: Vec<&TypedSetting> = Vec::new();
    for setting in settings {
        let inner: Vec<_> = ordered.extract_if(.., |earlier| earlier.is_inside(&setting.path)).collect();
        ordered.push(setting);
        ordered.extend(inner.into_iter().filter(|earlier| !earlier.is_erased_by(setting)));
    }
    ordered
}

/// Returns true if one of the `later` settings replaces a section around `setting`.
pub(super) fn precedes_its_section(setting: &TypedSetting, later: &[TypedSetting]) -> bool {
    later.iter().any(|section| setting.is_inside(&section.path))
}
