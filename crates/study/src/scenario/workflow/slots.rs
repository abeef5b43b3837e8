//! Resolves `tools.NAME.slots` and `workload.requests.slots`.

use crate::problem::Note;
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::{Node, quoted};
use crate::scenario::workflow::changes::role_key;
use crate::scenario::workflow::known_graph::POOL;
use crate::scenario::workflow::names::StepNames;
use crate::scenario::workflow::source::WorkflowSource;
use crate::trace::workflow::StepClass;
use crate::workload::ScriptSlots;

impl Resolver<'_> {
    pub(super) fn slots(&mut self, known: StepNames<'_>) -> ScriptSlots {
        let mut tools = Vec::new();
        for (key, tool) in self.root.key("tools").map_or(&[][..], Node::entries) {
            // `none` lifts the limit.
            let Some(slots) = tool.key("slots").and_then(Node::whole) else { continue };
            let name = role_key(&key.name);
            if known.tools().iter().any(|(step, _)| step.name == name && step.kind != StepClass::Tool) {
                let path = format!("tools.{}.slots", key.name);
                let message = format!("{} is time between calls, not a tool", quoted(&key.name));
                self.report("combination", tool.line, &path, message, "");
            }
            tools.push((name, slots as u32));
        }

        let requests = self.root.get(POOL).and_then(Node::whole).map(|slots| slots as u32);
        ScriptSlots { requests, tools: tools.into() }
    }
}

/// Names the slots that can never all be in use. `widest` is the most steps of one request at a time.
pub(super) fn notes(source: &WorkflowSource, widest: usize) -> Vec<Note> {
    let mut notes = Vec::new();
    if let (Some(load), Some(slots)) = (&source.load, source.slots.requests)
        && load.count <= slots as usize
    {
        let text = format!("{POOL}: there are only {} requests, so none waits", load.count);
        notes.push(Note::new("no-effect", text).with_key(POOL));
    }

    for (name, slots) in source.slots.tools.iter() {
        if source.load.is_none() && widest <= *slots as usize {
            let key = format!("tools.{name}.slots");
            let text = format!("{key}: one request alone never waits for a slot; add workload.requests");
            notes.push(Note::new("no-effect", text).with_key(key));
        }
    }
    notes
}
