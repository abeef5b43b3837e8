//! Reads the keys `verification` and `propagation`, which say how outputs are reviewed and how errors spread to
//! dependent tasks. Also checks the verification against the team and the architecture.

use crate::architecture::Architecture;
use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::Node;
use crate::team::{Agent, Mechanisms, QualityControl, Verification, VerifiedAt, Verifier};

/// Verification of the outputs of tasks.
pub(in crate::scenario) static VERIFICATION: Section = section(
    "Verification of the outputs that have passed the tests of their own agent.",
    &[
        needed("by", VERIFIER, "Verifier of an output."),
        key("at", VERIFIED_AT, "each", "Time of the verification."),
        key("members", Expects::Count(1, 1_000), "(3, with by: panel)", "Number of members of the panel."),
        key("recall", Expects::Probability, "0.8", "Probability that an error is found that was just made."),
        key("false_positives", Expects::Probability, "0.05", "Probability that a right output is sent back."),
        key(
            "correlation",
            Expects::Probability,
            "0",
            "Correlation between the verdicts of two members of a panel. Recorded model judges fit 0.4 to 0.55.",
        ),
        key(
            "recall_decay",
            Expects::Probability,
            "0",
            "Loss of recall for each task between the one with the error and the check.",
        ),
        key(
            "cost",
            Expects::Number(0.0, 100.0),
            "0.2",
            "Time and output tokens of the verification of a task, in proportion to those of the task.",
        ),
    ],
);

const VERIFIER: Expects = Expects::OneOf(&[
    ("none", "no verification"),
    ("self", "the author, within the same call"),
    ("peer", "another worker, or the author if there is no other"),
    ("lead", "the lead"),
    ("panel", "the majority of several other workers"),
]);

const VERIFIED_AT: Expects = Expects::OneOf(&[
    ("each", "before each task is done: only errors of the task itself are found"),
    ("end", "when all tasks are done: what was built on an error is done again as well"),
]);

/// Default number of members of a panel.
const PANEL: u32 = 3;

impl Resolver<'_> {
    /// Resolves verification and propagation.
    pub(in crate::scenario) fn quality_control(&mut self) -> QualityControl {
        let propagation = self.root.key("propagation").and_then(Node::number).unwrap_or(0.0);
        QualityControl { verification: self.verification(), propagation }
    }

    pub(in crate::scenario) fn panel_correlation(&self) -> f64 {
        self.root.get("verification.correlation").and_then(Node::number).unwrap_or(0.0)
    }

    fn verification(&mut self) -> Option<Verification> {
        let node = self.root.key("verification")?;
        let number = |key: &str, default: f64| node.key(key).and_then(Node::number).unwrap_or(default);
        let members = node.key("members");
        let by = node.key("by").and_then(Node::text).unwrap_or_default();
        if let Some(members) = members
            && by != "panel"
        {
            let message = format!("\"members\" is that of a panel, but \"by\" is {by}");
            self.report("combination", members.line, "verification.members", message, "by: panel, or no members");
        }

        let by = match by {
            "self" => Verifier::Author,
            "peer" => Verifier::Peer,
            "lead" => Verifier::Lead,
            "panel" => Verifier::Panel(members.and_then(Node::whole).map_or(PANEL, |members| members as u32)),
            _ => return None,
        };
        let at = if node.key("at").and_then(Node::text) == Some("end") { VerifiedAt::End } else { VerifiedAt::Each };
        Some(Verification {
            by,
            at,
            recall: number("recall", 0.8),
            false_positives: number("false_positives", 0.05),
            recall_decay: number("recall_decay", 0.0),
            cost: number("cost", 0.2),
        })
    }
}

/// Checks verification against the team and the architecture of a point. `report` takes a path, a message and the
/// expected value.
pub(in crate::scenario) fn check(
    rules: &Mechanisms,
    team: &[Agent],
    (architecture, name): (&dyn Architecture, &str),
    report: &mut impl FnMut(&str, String, &str),
) {
    let Some(verification) = &rules.quality.verification else { return };
    if verification.by == Verifier::Lead && !architecture.spec().has_lead {
        let message = format!("\"by\" is lead, but \"architecture\" is {name}, which has no lead");
        report("verification.by", message, "another verifier, or an architecture with a lead");
    }
    if let Some(agent) = team.iter().find(|agent| agent.profile.learned_policy.is_some()) {
        let message =
            format!("the profile \"{}\" has a \"behaviour\", which tests its own outputs", agent.profile.name);
        report("verification", message, "a profile without behaviour, or no verification");
    }
}
