//! The first lines of an answer, which are ordered by their roles.

/// What a line of a headline is for. Lines are shown in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    /// How measurements contradict the simulation, which they outrank.
    Contradiction,
    /// The main result of a sweep that asks for more than a team.
    Overview,
    /// A problem that makes the advice moot, such as an overloaded team.
    Alarm,
    Advice,
    /// What directly affects the figures of the advice, such as a quota or a doubt about the bill.
    Qualifier,
    /// Why the team was chosen.
    Reason,
    /// The default on which the advice rests most.
    Premise,
    /// What else the advice assumes.
    Proviso,
    Warning,
    /// Details, which a screen shows further down or leaves out.
    Background,
}

/// Lines in the order of their roles. Lines with the same role stay in the order in which they were added.
#[derive(Clone, Default)]
pub(crate) struct Headline {
    lines: Vec<(Role, String)>,
}

impl Headline {
    /// Creates a headline whose first line is the advice. Any further lines are warnings.
    pub(crate) fn new(lines: Vec<String>) -> Headline {
        let roles = std::iter::once(Role::Advice).chain(std::iter::repeat(Role::Warning));
        Headline { lines: roles.zip(lines).collect() }
    }

    /// Adds lines with one role. No other function orders a headline.
    pub(crate) fn add(&mut self, role: Role, lines: impl IntoIterator<Item = String>) {
        self.lines.extend(lines.into_iter().map(|line| (role, line)));
        self.lines.sort_by_key(|(role, _)| *role);
    }

    /// Like [`add`](Self::add), but leaves out the lines that the headline already has.
    pub(crate) fn add_missing(&mut self, role: Role, mut lines: Vec<String>) {
        lines.retain(|line| self.lines.iter().all(|(_, known)| known != line));
        self.add(role, lines);
    }

    #[must_use]
    pub(crate) fn with(mut self, role: Role, lines: impl IntoIterator<Item = String>) -> Headline {
        self.add(role, lines);
        self
    }

    /// Adds the lines of another headline with their roles.
    #[must_use]
    pub(crate) fn merged(mut self, other: &Headline) -> Headline {
        for (role, line) in &other.lines {
            self.add(*role, [line.clone()]);
        }
        self
    }

    /// Keeps the first line of the advice, and the lines before it.
    #[must_use]
    pub(crate) fn up_to_advice(mut self) -> Headline {
        let before_advice = self.lines.partition_point(|(role, _)| *role < Role::Advice);
        self.lines.truncate(before_advice + 1);
        self
    }

    /// Adds a sentence to the last line.
    pub(crate) fn append_sentence(&mut self, sentence: &str) {
        if let Some((_, line)) = self.lines.last_mut() {
            line.push(' ');
            line.push_str(sentence);
        }
    }

    pub(super) fn lines(&self) -> &[(Role, String)] {
        &self.lines
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        self.lines.into_iter().map(|(_, line)| line).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::document::Document;

    fn headline(lines: &[(Role, &str)]) -> Headline {
        lines.iter().fold(Headline::default(), |headline, &(role, line)| headline.with(role, [line.to_owned()]))
    }

    #[test]
    fn document_orders_added_lines_like_the_list() {
        let own = headline(&[(Role::Warning, "doubt"), (Role::Reason, "reason"), (Role::Advice, "advice")]);
        let additions = headline(&[(Role::Premise, "premise"), (Role::Contradiction, "measured")]);
        let mut document = Document::default();
        document.answer(&own).gap().line("table").warn_first("unfinished").extend_answer(&additions);

        assert_eq!(own.merged(&additions).into_lines(), ["measured", "advice", "reason", "premise", "doubt"]);
        assert_eq!(document.to_text(false, 80), "unfinished\nmeasured\nadvice\nreason\npremise\ndoubt\n\ntable\n");
    }
}
