//! Reads and writes the key `habits`, and the key `input`, which it shares with call models.

use std::fmt::Write;

use crate::scenario::Node;
use crate::team::{CallModel, ContextWindow, Habits};

/// Reads habits that have no base. Returns `None` without `base_s`.
pub(crate) fn read(node: &Node) -> Option<Habits> {
    let mut habits = Habits::default();
    habits.call.idle_s = node.key("base_s")?.number()?;
    overlay(&mut habits, node);
    Some(habits)
}

/// Sets the values that a map contains.
pub(crate) fn overlay(habits: &mut Habits, node: &Node) {
    for (key, value) in habits.values_mut() {
        set(value, node, key);
    }
    overlay_input(&mut habits.call, node);
}

/// Sets the values under the key `input` of a map.
pub(super) fn overlay_input(call_model: &mut CallModel, node: &Node) {
    let Some(input) = node.key("input") else { return };
    set(&mut call_model.prompt_tokens, input, "prompt");
    set(&mut call_model.board_tokens, input, "board");
    set(&mut call_model.test_tokens, input, "test");
    if let Some(window) = input.key("window") {
        call_model.window = match window.text() {
            Some("all") => ContextWindow::WholeHistory,
            Some(_) => ContextWindow::Mean,
            None => ContextWindow::Messages(window.number().unwrap_or(0.0) as u16),
        };
    }
}

fn set(value: &mut f64, node: &Node, key: &str) {
    *value = node.key(key).and_then(Node::number).unwrap_or(*value);
}

pub(super) fn write(text: &mut String, mut habits: Habits) -> std::fmt::Result {
    writeln!(text, "    habits:")?;
    for (key, value) in habits.values_mut() {
        writeln!(text, "      {key}: {value}")?;
    }
    write_input(text, &habits.call)
}

pub(super) fn write_input(text: &mut String, call_model: &CallModel) -> std::fmt::Result {
    let window = match call_model.window {
        ContextWindow::Messages(messages) => messages.to_string(),
        ContextWindow::WholeHistory => "all".to_owned(),
        ContextWindow::Mean => "mean".to_owned(),
    };
    writeln!(
        text,
        "      input: {{ prompt: {}, board: {}, test: {}, window: {window} }}",
        call_model.prompt_tokens, call_model.board_tokens, call_model.test_tokens
    )
}
