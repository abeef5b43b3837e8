//! Resolves `tools.NAME.slots` and `workload.requests.slots`.

use std::collections::BTreeSet;

use crate::problem::{Note, one_line};
use crate::scenario::axes::Axis;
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

/// Points out each resource that has the name of a tool, and so was probably meant to limit that tool.
pub(super) fn resources_named_like_tools(known: StepNames<'_>, root: &Node, axes: &[Axis]) -> Vec<Note> {
    let in_file = root.key("resources").map_or(&[][..], Node::entries).iter().map(|(key, _)| key.name.as_str());
    let on_axes = axes.iter().filter_map(|axis| axis.path.strip_prefix("resources.")?.split('.').next());
    let resources: BTreeSet<&str> = in_file.chain(on_axes).collect();

    let mut notes = Vec::new();
    for resource in resources {
        let name = role_key(resource);
        if known.tools().iter().any(|(step, _)| step.name == name && step.kind == StepClass::Tool) {
            let remark = format!(
                "a resource applies to the model calls, whatever its name; to limit the tool, set tools.{name}.slots"
            );
            notes.push(Note::about("meaning", &one_line(&format!("resources.{resource}")), one_line(&remark)));
        }
    }
    notes
}

/// Names the slots that can never all be in use. `widest` is the most steps of one request at a time.
pub(super) fn notes(source: &WorkflowSource, widest: usize) -> Vec<Note> {
    let mut notes = Vec::new();
    if let (Some(load), Some(slots)) = (&source.load, source.slots.requests)
        && !load.is_open_ended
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
