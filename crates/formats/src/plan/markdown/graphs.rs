//! Dependencies that are drawn: Mermaid flowcharts, and chains such as `T1 → T2, T3`.

use std::collections::BTreeMap;

use crate::plan::draft::MAX_DEPENDENCIES;
use crate::plan::markdown::names::{NodeNames, Referent};
use crate::plan::markdown::stated::StatedOrder;
use crate::plan::markdown::words;

/// An arrow of a Mermaid graph, between the ids of two nodes.
struct MermaidEdge<'t> {
    from: &'t str,
    to: &'t str,
    line: u32,
}

/// The arrows of a Mermaid graph, and the captions of its nodes by id.
struct MermaidGraph<'t> {
    edges: Vec<MermaidEdge<'t>>,
    captions: BTreeMap<&'t str, &'t str>,
}

/// Adds the dependencies that are drawn in the code block at `line` to `stated`. Outside a section about order, only a
/// Mermaid graph of tasks counts.
pub(super) fn read(stated: &mut StatedOrder, names: &NodeNames, code: &str, line: u32, is_about_order: bool) {
    let first_word = code.split_whitespace().next().unwrap_or_default();
    if first_word == "graph" || first_word == "flowchart" {
        return read_mermaid(stated, names, code, line, is_about_order);
    }
    if !is_about_order {
        return;
    }

    // In a drawing with branches, the arrows show only some of the dependencies, so it is not read.
    let has_branches = code.contains(['│', '├', '└', '┐', '┘', '┬', '┌', '↓', '▼', '↘', '↗', '|', '\\']);
    if !has_branches {
        for (text, number) in code.lines().zip(line + 1..) {
            read_arrows(stated, names, text, number);
        }
        return;
    }

    let lines_naming_tasks = code.lines().filter(|text| !named_spans(names, text).is_empty());
    // The drawing is reported as unread only if no task has listed its dependencies in another way so far.
    if stated.declared.is_empty() && lines_naming_tasks.count() > 1 {
        stated.unread.push(line);
    }
}

/// Reads `A → B, C → D`. Returns false if the text is not such a chain, or runs against the order of the file.
pub(super) fn read_arrows(stated: &mut StatedOrder, names: &NodeNames, text: &str, line: u32) -> bool {
    // A critical path leaves out the other dependencies.
    let is_complete = !words::mentions("critical", text);
    let text = text.replace(['→', '►', '▶', '⟶'], "->");
    let stages: Vec<Vec<Referent>> = text
        .split("->")
        .enumerate()
        .map(|(index, stage)| if index == 0 { first_stage(names, stage) } else { named_spans(names, stage) })
        .collect();
    let is_chain = stages.len() > 1 && stages.iter().all(|stage| !stage.is_empty());

    // "T3 -> T1" may mean "needs", so only arrows that follow the order of the file are read.
    if !is_chain || !stages.is_sorted_by(|earlier, later| first_node(earlier) < first_node(later)) {
        return false;
    }

    for (earlier_stage, later_stage) in stages.iter().zip(&stages[1..]) {
        for &later in later_stage {
            stated.add(names, later, earlier_stage, line, is_complete);
        }
    }
    true
}

/// Reads the text before the first arrow. In "Phase 2: A -> B", the phase is a label and not a step of the chain.
fn first_stage(names: &NodeNames, stage: &str) -> Vec<Referent> {
    let after_label = stage.split_once(':').map(|(_, rest)| named_spans(names, rest));
    after_label.filter(|found| !found.is_empty()).unwrap_or_else(|| named_spans(names, stage))
}

/// Returns the first node that a stage names. Stages come from `named_spans`, so they contain only spans.
fn first_node(stage: &[Referent]) -> usize {
    if let Referent::Span(node, _) = stage[0] { node } else { 0 }
}

/// Returns the tasks and phases that a text names.
fn named_spans(names: &NodeNames, text: &str) -> Vec<Referent> {
    let root_node = 0;
    let is_list = true;
    let mut found = names.mentions(&text.replace(['|', '‖', '∥'], ","), root_node, is_list).found;
    found.retain(|found| matches!(found, Referent::Span(..)));
    found
}

/// Adds the dependencies of a Mermaid graph to `stated`, if enough of its nodes name tasks or phases.
fn read_mermaid(stated: &mut StatedOrder, names: &NodeNames, code: &str, line: u32, is_about_order: bool) {
    let MermaidGraph { edges, captions } = parse_mermaid(code, line);
    let referents: BTreeMap<&str, Option<Referent>> = edges
        .iter()
        .flat_map(|edge| [edge.from, edge.to])
        .map(|id| (id, mermaid_referent(names, id, captions.get(id).copied(), is_about_order)))
        .collect();
    let known_count = referents.values().flatten().count();
    let are_all_known = known_count == referents.len();
    let are_most_known = 2 * known_count > referents.len();

    // A graph with unknown nodes is an architecture diagram, or orders tasks through something unknown.
    let may_order_tasks = known_count > 1 && (is_about_order || are_most_known);
    if !are_all_known && may_order_tasks {
        stated.unread.push(line);
    }
    let is_usable = are_most_known && (are_all_known || is_about_order);
    if !is_usable {
        return;
    }

    for edge in edges {
        if let (Some(earlier), Some(later)) = (referents[edge.from], referents[edge.to]) {
            stated.add(names, later, &[earlier], edge.line, are_all_known);
            // The graph also says something about `earlier`: it waits for nothing but the arrows that lead to it.
            stated.add(names, earlier, &[], edge.line, are_all_known);
        }
    }
}

/// Parses the code block that opens at `fence_line`. Stops collecting edges once there are over `MAX_DEPENDENCIES`.
fn parse_mermaid(code: &str, fence_line: u32) -> MermaidGraph<'_> {
    let mut captions = BTreeMap::new();
    let mut edges = Vec::new();
    for (text, line) in code.lines().zip(fence_line + 1..) {
        let is_comment = text.trim_start().starts_with("%%");
        if is_comment {
            continue;
        }

        for statement in text.split(';') {
            let stages = mermaid_stages(statement, &mut captions);
            for (sources, targets) in stages.iter().zip(stages.iter().skip(1)) {
                let arrows =
                    sources.iter().flat_map(|&from| targets.iter().map(move |&to| MermaidEdge { from, to, line }));
                edges.extend(arrows.take((MAX_DEPENDENCIES + 1).saturating_sub(edges.len())));
            }
        }
    }
    MermaidGraph { edges, captions }
}

/// Returns the task or phase that a Mermaid node names in its caption, or else in its id. Outside a section about
/// order, the id counts only if there is no caption.
fn mermaid_referent(names: &NodeNames, id: &str, caption: Option<&str>, is_about_order: bool) -> Option<Referent> {
    if let Some(caption) = caption {
        let by_caption = named_spans(names, caption.split(':').next().unwrap_or(caption)).first().copied();
        if by_caption.is_some() || !is_about_order {
            return by_caption;
        }
    }
    named_spans(names, &id.replace('_', ".")).first().copied()
}

/// Splits `A[Load] & B --> C` into the ids between the arrows, and records the captions.
fn mermaid_stages<'t>(statement: &'t str, captions: &mut BTreeMap<&'t str, &'t str>) -> Vec<Vec<&'t str>> {
    let mut stages = vec![Vec::new()];
    let mut rest = statement;
    let mut id = "";

    while let Some(c) = rest.chars().next() {
        let end = match c {
            // The caption of the node `id`.
            '[' | '(' | '{' => {
                let end = enclosed_len(rest, c);
                // A closing parenthesis may belong to the caption, as in `A[Load (T1)]`.
                captions.insert(id, rest[..end].trim_matches(|c: char| !c.is_alphanumeric() && c != ')'));
                end
            }
            // The label of an arrow.
            '|' => enclosed_len(rest, c),
            // An arrow.
            '-' | '=' => {
                let end = rest.find('>').map_or(rest.len(), |offset| offset + 1);
                stages.push(Vec::new());
                end
            }
            // A style, as in `A:::done`.
            ':' => rest.find(' ').unwrap_or(rest.len()),
            _ if c.is_alphanumeric() => {
                id = leading_id(rest);
                if let Some(stage) = stages.last_mut() {
                    stage.push(id);
                }
                id.len()
            }
            _ => c.len_utf8(),
        };
        rest = &rest[end..];
    }
    stages
}

/// Returns the length of the part of `text` that starts with the bracket or bar `open`, including both delimiters.
fn enclosed_len(text: &str, open: char) -> usize {
    let close = match open {
        '[' => ']',
        '(' => ')',
        '{' => '}',
        _ => '|',
    };
    text[1..].find(close).map_or(text.len(), |content_len| content_len + 2)
}

/// Returns the node id at the start of a text. It may contain `_`, `.` and `-`, each before a letter or digit.
fn leading_id(text: &str) -> &str {
    for (index, c) in text.char_indices() {
        let is_joiner = "_.-".contains(c) && text[index + 1..].starts_with(char::is_alphanumeric);
        if !c.is_alphanumeric() && !is_joiner {
            return &text[..index];
        }
    }
    text
}
