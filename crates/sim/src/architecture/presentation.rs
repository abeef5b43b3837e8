//! How reports and the playground present a built-in architecture. It is part of the architecture's row.

/// The words and the colour of an architecture. Each is optional.
#[derive(Clone, Copy, Debug)]
pub struct Appearance {
    /// The words that follow "4 agents". Without them, a team is called "4 agents with NAME".
    pub phrase: Option<&'static str>,
    /// The number of a colour, below 20, that no other architecture has. The others share a few colours.
    pub colour: Option<usize>,
    /// The playground's title for a team, and a sentence on how it works. Without them, it uses the name and `about`.
    pub title: Option<[&'static str; 2]>,
}

impl Appearance {
    pub(super) const PLAIN: Appearance = Appearance { phrase: None, colour: None, title: None };

    pub(super) const fn new(phrase: &'static str) -> Appearance {
        Appearance { phrase: Some(phrase), ..Appearance::PLAIN }
    }

    pub(super) const fn with_colour(self, colour: usize) -> Appearance {
        Appearance { colour: Some(colour), ..self }
    }

    pub(super) const fn with_title(self, title: &'static str, sentence: &'static str) -> Appearance {
        Appearance { title: Some([title, sentence]), ..self }
    }
}

/// The columns of a table of architectures. The appearances are in the same order as the entries.
pub(super) struct Columns<Entry: 'static> {
    pub(super) entries: &'static [Entry],
    pub(super) appearances: &'static [Appearance],
}

/// Builds `Columns` from rows of the form `entry => appearance`.
macro_rules! rows {
    ($($entry:expr => $appearance:expr,)*) => {
        Columns { entries: &[$($entry),*], appearances: &[$($appearance),*] }
    };
}
pub(super) use rows;
