//! The first lines of an answer, which are ordered by their roles.

/// What a line of a headline is for. Lines are shown in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::report) enum Role {
    /// A problem that makes the advice moot, such as an overloaded team.
    Alarm,
    Advice,
    /// What a quota or a rate limit does to the advised team.
    Limit,
    /// Why the team was chosen.
    Reason,
    /// What the advice assumes.
    Premise,
    Warning,
}

/// Lines in the order of their roles. Lines with the same role stay in the order in which they were added.
#[derive(Default)]
pub(in crate::report) struct Headline {
    lines: Vec<(Role, String)>,
}

impl Headline {
    /// Creates a headline whose first line is the advice. Any further lines are warnings.
    pub(in crate::report) fn new(lines: Vec<String>) -> Headline {
        let roles = std::iter::once(Role::Advice).chain(std::iter::repeat(Role::Warning));
        Headline { lines: roles.zip(lines).collect() }
    }

    pub(in crate::report) fn add(&mut self, role: Role, lines: impl IntoIterator<Item = String>) {
        self.lines.extend(lines.into_iter().map(|line| (role, line)));
        self.lines.sort_by_key(|(role, _)| *role);
    }

    /// Adds a sentence to the last line.
    pub(in crate::report) fn append_sentence(&mut self, sentence: &str) {
        if let Some((_, line)) = self.lines.last_mut() {
            line.push(' ');
            line.push_str(sentence);
        }
    }

    /// Returns the index at which the premises start.
    pub(in crate::report) fn premise_position(&self) -> usize {
        self.lines.partition_point(|(role, _)| *role < Role::Premise)
    }

    pub(in crate::report) fn into_lines(self) -> Vec<String> {
        self.lines.into_iter().map(|(_, line)| line).collect()
    }
}
