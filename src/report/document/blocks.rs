//! The content of a report, without any layout or markup.
//!
//! A document is rendered as terminal text, as Markdown or as a "page", which is an HTML file. The "answer" is the
//! opening text of a report, which states its main result.

use crate::problem::one_line;
use crate::report::document::headline::{Headline, Role};
use crate::report::render::lane_chart::LaneChart;
use crate::report::render::script::PageScript;
use crate::report::render::table::Table;

/// A report as a sequence of blocks. All text in it is plain: the renderers escape, wrap and colour it.
///
/// Each text is one line or paragraph. The renderers show a line break in it as a space, because it may come from a
/// user's name for something.
#[derive(Clone, Debug, Default)]
pub(crate) struct Document {
    /// Title of the page; terminals and Markdown start with the answer instead.
    pub(super) title: String,
    /// The question that the report answers. Only a page shows it, beside the title.
    pub(super) question: Option<String>,
    pub(super) blocks: Vec<Block>,
    pub(super) footer: Option<String>,
    /// The most columns that the text uses on a terminal, however wide that is.
    pub(super) max_width: Option<usize>,
    pub(super) interactive_top: Option<InteractiveTop>,
}

/// The answer and the chart of a page whose chart is drawn by a script.
#[derive(Clone, Debug)]
pub(super) struct InteractiveTop {
    pub(super) html: String,
    pub(super) script: PageScript,
}

#[derive(Clone, Debug)]
pub(super) enum Block {
    Heading(String),
    /// One line or paragraph.
    Text {
        text: String,
        tone: Tone,
        is_wrapped: bool,
        /// Set for a line of the answer.
        role: Option<Role>,
    },
    List {
        items: Vec<String>,
        style: ListStyle,
    },
    Table {
        table: Table,
        caption: String,
        fit: TableFit,
    },
    /// Pairs of a label and a text. A terminal aligns the texts. An empty label continues the line above.
    Labelled(Vec<(&'static str, String)>),
    /// Trusted SVG or HTML, which only a page shows.
    Figure(Markup),
    /// A timeline in characters. A page has a picture instead, and shows only the shares of time.
    Lanes(LaneChart),
    /// Lines whose spacing matters. A terminal gets them as they are.
    Verbatim(String),
    /// An empty line on a terminal.
    Gap,
}

impl Block {
    fn as_answer(&self) -> Option<(Role, &str)> {
        let Block::Text { text, role, .. } = self else { return None };
        Some(((*role)?, text))
    }

    pub(super) fn as_picture(&self) -> Option<&Markup> {
        let Block::Figure(markup) = self else { return None };
        matches!(markup.placement, Placement::Picture | Placement::MainPicture).then_some(markup)
    }

    pub(super) fn is_card(&self) -> bool {
        matches!(self, Block::Figure(Markup { placement: Placement::Card, .. }))
    }

    pub(super) fn starts_section(&self) -> bool {
        self.is_card() || matches!(self, Block::Heading(_))
    }
}

#[derive(Clone, Debug)]
pub(super) struct Markup {
    /// The heading of a picture, as plain text. It is empty for markup that has its own frame.
    pub(super) heading: String,
    pub(super) html: String,
    pub(super) placement: Placement,
}

/// Where a page puts a piece of markup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Placement {
    /// Between the neighbouring blocks.
    Inline,
    /// Between the neighbouring sections. The markup is a whole section with its heading.
    Card,
    /// Folded, below the tables. On a page without a main picture, the first picture takes that place.
    Picture,
    /// Directly below the answer. If there are several, only the first goes there.
    MainPicture,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Strong,
    Warning,
}

/// How a terminal shows a list.
#[derive(Clone, Debug)]
pub(super) enum ListStyle {
    /// Each item as it is. Two or more spaces separate its columns.
    Lines,
    /// Wrapped items, the first one after this label.
    Labelled(&'static str),
    /// Wrapped items, each after a dash.
    Bullets,
}

/// What to do with a table that is wider than the terminal.
#[derive(Clone, Debug)]
pub(crate) enum TableFit {
    /// Print it as it is.
    Whole,
    /// Break long cells.
    Wrap,
    /// Drop columns, and say so below the table. The columns with these keys are kept longest.
    Drop(Vec<&'static str>),
    /// Drop columns without a note, as the report says where to find them.
    DropQuietly(Vec<&'static str>),
}

impl Document {
    /// Creates a document whose page has this title.
    pub(crate) fn titled(title: impl Into<String>) -> Document {
        Document { title: title.into(), ..Document::default() }
    }

    /// Sets the question that a page shows beside its title.
    pub(crate) fn question(&mut self, question: Option<&str>) -> &mut Document {
        self.question = question.map(str::to_owned);
        self
    }

    pub(crate) fn limit_width(&mut self, columns: usize) {
        self.max_width = Some(columns);
    }

    pub(super) fn push(&mut self, block: Block) -> &mut Document {
        self.blocks.push(block);
        self
    }

    /// Adds a block for each text that is not empty. The first has the tone `first_tone`, and the others are plain.
    fn texts(
        &mut self,
        texts: impl IntoIterator<Item: AsRef<str>>,
        first_tone: Tone,
        is_wrapped: bool,
    ) -> &mut Document {
        let mut tone = first_tone;
        for text in texts {
            if !text.as_ref().is_empty() {
                self.push(Block::Text { text: text.as_ref().to_owned(), tone, is_wrapped, role: None });
                tone = Tone::Plain;
            }
        }
        self
    }

    /// Adds the answer. Its first line is emphasised.
    pub(crate) fn headline(&mut self, lines: impl IntoIterator<Item: AsRef<str>>) -> &mut Document {
        self.texts(lines, Tone::Strong, false)
    }

    /// Adds an [`answer`](Self::answer) whose first line is the result.
    pub(crate) fn wrapped_headline(&mut self, lines: impl IntoIterator<Item: AsRef<str>>) -> &mut Document {
        self.answer(&Headline::new(lines.into_iter().map(|line| line.as_ref().to_owned()).collect()))
    }

    /// Adds the answer as [`paragraphs`](Self::paragraphs). Its first line is emphasised.
    pub(crate) fn answer(&mut self, headline: &Headline) -> &mut Document {
        let mut tone = Tone::Strong;
        for (role, text) in headline.lines().iter().filter(|(_, text)| !text.is_empty()) {
            self.push(Block::Text { text: text.clone(), tone, is_wrapped: true, role: Some(*role) });
            tone = Tone::Plain;
        }
        self
    }

    /// Adds lines to the [`answer`](Self::answer), at the places that their roles give them.
    pub(crate) fn extend_answer(&mut self, additions: &Headline) -> &mut Document {
        let start = self.blocks.iter().position(|block| block.as_answer().is_some()).unwrap_or(0);
        let mut headline = Headline::default();
        for (role, text) in self.blocks[start..].iter().map_while(Block::as_answer) {
            headline.add(role, [text.to_owned()]);
        }

        let rest = self.blocks.split_off(start + headline.lines().len());
        self.blocks.truncate(start);
        self.answer(&headline.merged(additions));
        self.blocks.extend(rest);
        self
    }

    /// Adds a line that is never broken, so that a command in it can be copied.
    pub(crate) fn line(&mut self, line: impl AsRef<str>) -> &mut Document {
        self.lines([line])
    }

    /// Adds [lines](Self::line), from a list or an `Option`.
    pub(crate) fn lines(&mut self, lines: impl IntoIterator<Item: AsRef<str>>) -> &mut Document {
        self.texts(lines, Tone::Plain, false)
    }

    /// Adds paragraphs, which a terminal wraps.
    pub(crate) fn paragraphs(&mut self, texts: impl IntoIterator<Item: AsRef<str>>) -> &mut Document {
        self.texts(texts, Tone::Plain, true)
    }

    /// Adds [paragraphs](Self::paragraphs) to the opening text, before the first block of any other kind.
    pub(crate) fn extend_opening(&mut self, texts: &[String]) -> &mut Document {
        let rest = self.blocks.split_off(self.opening_length());
        self.paragraphs(texts);
        self.blocks.extend(rest);
        self
    }

    /// Puts all blocks of another document directly after the opening text.
    pub(crate) fn insert_after_opening(&mut self, other: Document) {
        let start = self.opening_length();
        self.blocks.splice(start..start, other.blocks);
    }

    /// Returns the number of blocks in the opening text.
    pub(super) fn opening_length(&self) -> usize {
        self.blocks.iter().take_while(|block| matches!(block, Block::Text { .. })).count()
    }

    /// Adds pictures with their headings, of which the first is the main one. The blocks after the opening text get
    /// the heading "Figures".
    pub(crate) fn illustrated(mut self, pictures: &[(String, String)]) -> Document {
        let rest = self.blocks.split_off(self.opening_length());
        for (heading, picture) in pictures {
            self.main_figure(heading, picture);
        }
        self.heading("Figures").blocks.extend(rest);
        self
    }

    /// Adds all blocks of another document.
    pub(crate) fn append(&mut self, other: Document) -> &mut Document {
        self.blocks.extend(other.blocks);
        self
    }

    /// Puts all blocks of another document before the first heading of a page.
    pub(crate) fn open_sections_with(&mut self, section: Document) -> &mut Document {
        let start = self.blocks.iter().position(Block::starts_section).unwrap_or(self.blocks.len());
        self.blocks.splice(start..start, section.blocks);
        self
    }

    /// Puts a [warning](Self::warning) before everything else, unless it is empty.
    pub(crate) fn warn_first(&mut self, line: &str) -> &mut Document {
        let before = self.blocks.len();
        self.warning(line);
        self.blocks.rotate_left(before);
        self
    }

    /// Adds a line that a page highlights.
    pub(crate) fn warning(&mut self, line: &str) -> &mut Document {
        self.texts([line], Tone::Warning, false)
    }

    /// Adds the heading of a section.
    pub(crate) fn heading(&mut self, heading: &str) -> &mut Document {
        self.push(Block::Heading(heading.to_owned()))
    }

    /// Adds an empty line on a terminal.
    pub(crate) fn gap(&mut self) -> &mut Document {
        self.push(Block::Gap)
    }

    /// Adds a [gap](Self::gap), unless the document already ends with a gap.
    pub(crate) fn end_section(&mut self) -> &mut Document {
        if matches!(self.blocks.last(), Some(Block::Gap)) { self } else { self.gap() }
    }

    /// Adds a list with an item for each line. A terminal keeps their indentation and columns.
    pub(crate) fn details(&mut self, lines: impl IntoIterator<Item: AsRef<str>>) -> &mut Document {
        let items = lines.into_iter().map(|line| line.as_ref().to_owned()).filter(|line| !line.is_empty()).collect();
        self.push(Block::List { items, style: ListStyle::Lines })
    }

    /// Adds a list whose items a terminal wraps. The label, such as `Assumed:`, may be empty.
    pub(crate) fn list(&mut self, label: &'static str, items: &[String]) -> &mut Document {
        self.push(Block::List { items: items.to_vec(), style: ListStyle::Labelled(label) })
    }

    /// Adds texts with a label before each, such as `Bottleneck`.
    pub(crate) fn labelled_lines(&mut self, lines: Vec<(&'static str, String)>) -> &mut Document {
        self.labelled_groups(lines.into_iter().map(|(label, text)| (label, vec![text])).collect(), "")
    }

    /// Like [`labelled_lines`](Self::labelled_lines), with several texts for each label. Only `separator` can start a
    /// new line.
    pub(crate) fn labelled_groups(
        &mut self,
        groups: Vec<(&'static str, Vec<String>)>,
        separator: &str,
    ) -> &mut Document {
        let mut lines = Vec::new();
        for (label, texts) in groups {
            let texts: Vec<_> = texts.iter().map(|text| one_line(text)).collect();
            lines.push((label, texts.join(separator)));
        }
        self.push(Block::Labelled(lines))
    }

    /// Returns the items of the list with this label, if there is one.
    pub(crate) fn list_mut(&mut self, label: &str) -> Option<&mut Vec<String>> {
        self.blocks.iter_mut().find_map(|block| match block {
            Block::List { items, style: ListStyle::Labelled(name) } if *name == label => Some(items),
            _ => None,
        })
    }

    /// Adds an item to the list of bullets that ends the document, or starts one.
    pub(crate) fn bullet(&mut self, item: &str) -> &mut Document {
        if let Some(Block::List { items, style: ListStyle::Bullets }) = self.blocks.last_mut() {
            items.push(item.to_owned());
            return self;
        }
        self.push(Block::List { items: vec![item.to_owned()], style: ListStyle::Bullets })
    }

    /// Adds a note below a table. A terminal indents the note like the table. An empty note is left out.
    pub(crate) fn table_note(&mut self, note: &str) -> &mut Document {
        if note.is_empty() { self } else { self.line(format!("  {note}")) }
    }

    /// Adds a table.
    pub(crate) fn table(&mut self, table: Table, fit: TableFit) -> &mut Document {
        self.captioned_table("", table, fit)
    }

    /// Adds a table below a caption.
    pub(crate) fn captioned_table(&mut self, caption: &str, table: Table, fit: TableFit) -> &mut Document {
        self.push(Block::Table { table, caption: caption.to_owned(), fit })
    }

    /// Adds a picture under a heading, unless it is empty. Only a page shows it; see [`Placement::Picture`].
    pub(crate) fn figure(&mut self, heading: &str, picture: &str) -> &mut Document {
        self.place_picture(heading, picture, Placement::Picture)
    }

    /// Adds the [picture](Self::figure) that a page shows directly below the answer.
    pub(crate) fn main_figure(&mut self, heading: &str, picture: &str) -> &mut Document {
        self.place_picture(heading, picture, Placement::MainPicture)
    }

    fn place_picture(&mut self, heading: &str, picture: &str, placement: Placement) -> &mut Document {
        if picture.is_empty() {
            return self;
        }
        self.push(Block::Figure(Markup { heading: heading.to_owned(), html: picture.to_owned(), placement }))
    }

    /// Creates a document of one piece of [markup](Self::markup).
    pub(crate) fn from_markup(html: String) -> Document {
        let mut document = Document::default();
        document.markup(html);
        document
    }

    /// Adds HTML that the chart code has drawn and escaped, unless it is empty. Only a page shows it.
    pub(crate) fn markup(&mut self, html: String) -> &mut Document {
        if html.is_empty() {
            self
        } else {
            self.push(Block::Figure(Markup { heading: String::new(), html, placement: Placement::Inline }))
        }
    }

    /// Sets the markup of the answer and of a chart that `script` draws. A page shows all blocks below that markup.
    pub(crate) fn interactive_top(&mut self, html: String, script: PageScript) -> &mut Document {
        self.interactive_top = Some(InteractiveTop { html, script });
        self
    }

    /// Adds a timeline in characters, which a terminal fits to its width.
    pub(crate) fn lanes(&mut self, chart: LaneChart) -> &mut Document {
        self.push(Block::Lanes(chart))
    }

    /// Adds text in a fixed-width font: a character plot, a transcript or a file.
    pub(crate) fn verbatim(&mut self, text: impl Into<String>) -> &mut Document {
        let text: String = text.into();
        let lines: Vec<_> = text.split('\n').map(one_line).collect();
        self.push(Block::Verbatim(lines.join("\n")))
    }

    /// Sets the last line, from [`footer`](crate::report::footer). It stays last when more blocks are added.
    pub(crate) fn footer(&mut self, footer: &str) -> &mut Document {
        self.footer = Some(footer.trim_end().to_owned());
        self
    }
}

/// Replaces the spaces between the columns of a list item by ` · `. Columns line up only on a terminal.
pub(super) fn without_columns(item: &str) -> String {
    item.split("  ").map(str::trim).filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
}

/// Joins a label and its text, for a medium without columns.
pub(crate) fn with_label(label: &str, text: &str) -> String {
    if label.is_empty() { text.to_owned() } else { format!("{label}: {text}") }
}
