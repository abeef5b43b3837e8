//! Frame of all pages: a self-contained file for light and dark screens, paper and phones.

use std::fmt::Write as _;

use crate::report::render::chart::style::STYLE as CHART;
use crate::report::render::script::{self, PageScript};
use crate::report::render::table::{Align, Column, Table};
use crate::report::render::xml::escaped;

/// Style sheet of all pages: colours by their purpose, text, figures, notes and tables.
const STYLE: &str = ":root{color-scheme:light dark;--ink:#1f2937;--paper:#fff;--faint:#5b6472;--line:#d1d5db;--note:#fff4e0;--edge:#b45309}\
@media (prefers-color-scheme:dark){:root{--ink:#e5e7eb;--paper:#14181f;--faint:#a3acb9;--line:#3b4453;--note:#352a17;--edge:#f59e0b}}\
@media print{:root{color-scheme:light;--ink:#000;--paper:#fff;--faint:#444;--line:#bbb;--note:#fff;--edge:#000}}\
body{font:15px/1.5 Helvetica,Arial,sans-serif;color:var(--ink);background:var(--paper);max-width:72em;margin:2em auto;padding:0 1em;\
overflow-wrap:anywhere}h1{font-size:1.4em;line-height:1.25}h2{font-size:1.15em;margin-top:2em}h3{font-size:1em;margin:1.5em 0 .3em}\
table{border-collapse:collapse;font-size:.85em;overflow-wrap:normal}caption{text-align:left;padding:.3em 0;color:var(--faint)}\
th,td{padding:.2em .6em;border-bottom:1px solid var(--line);text-align:left;white-space:nowrap}th{vertical-align:bottom}.n{text-align:right}\
svg{max-width:100%;height:auto}.v{font-size:1.1em;margin:.3em 0}figure{margin:0}\
ul.key{list-style:none;padding:0;display:flex;flex-wrap:wrap;gap:.2em 1.2em}svg.key{vertical-align:-.1em}\
.defs{position:absolute}.grid{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,25em),1fr));gap:1em 1.5em}\
.grid figure{display:grid;grid-row:span 2;grid-template-rows:subgrid;row-gap:.3em;align-items:start}\
.note{background:var(--note);border-left:4px solid var(--edge);padding:.5em .8em}\
.narrow{display:none}@media screen and (max-width:44em){.broad{display:none}.narrow{display:block}table{font-size:.75em}\
th,td{padding:.2em .25em;white-space:normal}td.n{white-space:nowrap}}a{color:inherit}summary{cursor:pointer;margin:.5em 0}.wide{overflow-x:auto}code{font-family:monospace;overflow-wrap:anywhere}.faint{color:var(--faint)}\
@media print{body{margin:0;max-width:none;font-size:10pt}h2,h3,caption{break-after:avoid}figure,tr{break-inside:avoid}\
.grid{grid-template-columns:1fr 1fr}.note{border:1px solid var(--edge)}.wide{overflow:visible}table{font-size:6.5pt}th,td{padding:.1em .3em;white-space:normal}td:not(.n){overflow-wrap:anywhere}.card#points{page:sheet}}\
@page sheet{size:landscape;margin:12mm}";

/// The header, the cards and the type of a whole page.
const FRAME: &str = include_str!("page.css");
/// The script that every page with a chart has.
const SAVE_CHARTS: &str = concat!(include_str!("save_charts.js"), "addSaveButtonsToPage();\n");

/// Every page starts with this text, which ends inside its security policy.
pub(crate) const PAGE_START: &str = "<!DOCTYPE html>\n<html lang=\"en\">\n<head><meta charset=\"utf-8\"/>\
    <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\
    <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'";

/// Returns the style sheet of pages, tables and charts.
pub(crate) fn style() -> String {
    format!("{STYLE}{CHART}")
}

/// Returns a page of this title. It loads nothing, and runs no script but the given one and that for saving charts.
pub(crate) fn page(title: &str, body: &str, script: Option<&PageScript>) -> String {
    let title = escaped(title);
    let (further_style, scripts) = script.map_or(("", ""), |script| (script.style, script.elements.as_str()));

    let mut sources: Vec<String> = script.iter().map(|script| script.source.clone()).collect();
    let mut saving = String::new();
    if script.is_some() || body.contains(" role=\"img\"") {
        sources.push(script::source(SAVE_CHARTS));
        saving = format!("<script type=\"module\" id=\"save-charts\">{SAVE_CHARTS}</script>");
    }
    // A chart becomes a PNG by way of an image with a data address.
    let policy =
        if sources.is_empty() { String::new() } else { format!("; img-src data:; script-src {}", sources.join(" ")) };

    format!(
        "{PAGE_START}{policy}\"/>\
         <title>{title}</title>{saving}<style>{}{FRAME}{further_style}</style></head>\n<body>\n{body}{scripts}</body>\n</html>\n",
        style()
    )
}

/// Returns a table under its caption. It scrolls if the page is narrower.
pub(crate) fn table(table: &Table, caption: &str) -> String {
    region(table, caption, true)
}

/// Returns pictures side by side, as far as the page has room. It is empty without pictures.
pub(crate) fn grid(pictures: &str) -> String {
    if pictures.is_empty() { String::new() } else { format!("<div class=\"grid\">\n{pictures}</div>") }
}

/// Returns two versions of a part of a page. The style sheet shows `narrow` on phones, and `wide` everywhere else.
pub(crate) fn by_width(wide: &str, narrow: &str) -> String {
    format!("<div class=\"broad\">{wide}</div>\n<div class=\"narrow\">{narrow}</div>\n")
}

/// Returns a table in a scrollable region. The caption names the region for screen readers, even if it is not visible.
pub(crate) fn region(table: &Table, caption: &str, is_caption_visible: bool) -> String {
    let caption = escaped(caption);
    let mut text = format!("<div class=\"wide\" role=\"region\" tabindex=\"0\" aria-label=\"{caption}\"><table>");
    if is_caption_visible && !caption.is_empty() {
        let _ = write!(text, "<caption>{caption}</caption>");
    }

    text.push_str("<thead><tr>");
    for column in table.columns() {
        let _ = write!(text, "<th scope=\"col\"{}>{}</th>", alignment_class(column), escaped(&column.title));
    }
    text.push_str("</tr></thead><tbody>\n");

    for row in table.rows() {
        text.push_str("<tr>");
        for (column, cell) in table.columns().iter().zip(row) {
            let _ = write!(text, "<td{}>{}</td>", cell_class(column), cell_content(column, &cell.shown));
        }
        text.push_str("</tr>\n");
    }
    text + "</tbody></table></div>\n"
}

/// Returns the text of a cell. The sign after a number, as in `6m 35s *`, is left out when the table is copied.
fn cell_content(column: &Column, shown: &str) -> String {
    match shown.rsplit_once(' ') {
        Some((figure, sign @ ("*" | "+" | "!" | "$" | "?"))) if column.align == Align::Right => {
            format!("{}<span class=\"sign\"> {sign}</span>", escaped(figure))
        }
        _ => escaped(shown),
    }
}

fn cell_class(column: &Column) -> &'static str {
    if column.key == "setting" { " class=\"command\"" } else { alignment_class(column) }
}

fn alignment_class(column: &Column) -> &'static str {
    if column.align == Align::Right { " class=\"n\"" } else { "" }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::render::table::Cell;
    use crate::report::tests::assert_well_formed;

    #[test]
    fn page_escapes_markup_in_titles_and_cells() {
        let mut cells = Table::new(vec![Column::text("a", "<a> & \"b\""), Column::number("n", "n")]);
        cells.push(vec![Cell::text("</td><script>"), Cell::count(1)]);
        let page = page("a </title> & b", &table(&cells, "a \"caption\""), None);
        assert_well_formed(&page);
        assert!(!page.contains("<script") && page.contains("&lt;/td&gt;&lt;script&gt;"));
    }
}
