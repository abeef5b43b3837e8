//! Reads the key `agreement`, under which several answers to each task are put to a vote, and checks it against the
//! team and the architecture.

use crate::architecture::Architecture;
use crate::scenario::key::{Expects, Section, key, needed, section};
use crate::scenario::resolver::Resolver;
use crate::scenario::syntax::node::Node;
use crate::team::{
    Agent, Agreement, BatchSize, Claims, CorrelatedBy, Difficulty, ErrorCorrelation, Mechanisms, VoteRule,
};

/// Agreement of several answers to one task.
pub(in crate::scenario) static AGREEMENT: Section = section(
    "Agreement of several answers to one task: a vote decides as soon as the missing answers can't change it.",
    &[
        needed("of", Expects::Count(1, 1_000), "Answers to each task, by different agents as far as there are enough."),
        key("vote", VOTE, "majority", "Rule by which the answers decide."),
        key(
            "quorum",
            Expects::Count(1, 1_000),
            "(required with vote: quorum)",
            "Number of answers that have to agree; saves time only if calls differ in time (per: attempt, variation.call).",
        ),
        key(
            "options",
            Expects::Number(1.0, 1_000.0),
            "1",
            "Number of possible wrong answers. With 1 they all agree; with 1.4, 40 % of the tasks have two.",
        ),
        key(
            "difficulty",
            Expects::Section(&DIFFICULTY),
            "(the error rates of the profiles apply)",
            "Easy and hard tasks; the difficulty of each task is drawn.",
        ),
        key(
            "correlation",
            Expects::Section(&CORRELATION),
            "(independent)",
            "Correlation of the errors of one profile; error_correlation applies across profiles.",
        ),
    ],
);

const VOTE: Expects = Expects::OneOf(&[
    ("majority", "more than half of all answers are equal"),
    ("plurality", "the most frequent answer; a tie is broken at random"),
    ("unanimity", "all answers are equal"),
    ("quorum", "a given number of answers are equal"),
    ("judge", "one more call selects an answer"),
    ("first_right", "the first right answer, as a perfect test finds it"),
]);

static DIFFICULTY: Section = section(
    "Easy and hard tasks (arXiv 2403.02419).",
    &[
        needed("easy", Expects::Probability, "Probability that a task is easy."),
        needed("p_easy", Expects::Probability, "Probability that an answer to an easy task is right."),
        needed("p_hard", Expects::Probability, "Probability that an answer to a hard task is right."),
    ],
);

static CORRELATION: Section = section(
    "Correlation of the errors of agents with the same profile.",
    &[
        needed("rho", Expects::Probability, "Correlation of \"wrong\" between any two answers to a task."),
        key("by", CORRELATED_BY, "common_cause", "Origin of the correlation."),
    ],
);

const CORRELATED_BY: Expects = Expects::OneOf(&[
    ("common_cause", "with probability rho, all answers share one draw"),
    ("beta", "the accuracy of all answers is one draw from a beta distribution"),
    ("copying", "each answer copies a common one with the probability sqrt(rho)"),
]);

impl Resolver<'_> {
    /// Resolves the agreement of several answers.
    pub(in crate::scenario) fn agreement(&mut self) -> Agreement {
        let default = Agreement::default();
        let Some(node) = self.root.key("agreement") else { return default };
        let count = |key: &str| node.key(key).and_then(Node::whole).map(|count| count as u32);
        let of = count("of").unwrap_or(default.of);
        let number = |path: &str| node.get(path).and_then(Node::number).unwrap_or_default();

        Agreement {
            vote: self.vote(node, of),
            of,
            options: node.key("options").and_then(Node::number).map_or(default.options, |options| options as u32),
            difficulty: node.key("difficulty").map(|_| Difficulty {
                easy: number("difficulty.easy"),
                p_easy: number("difficulty.p_easy"),
                p_hard: number("difficulty.p_hard"),
            }),
            correlation: node.key("correlation").map(|correlation| ErrorCorrelation {
                rho: number("correlation.rho"),
                by: match correlation.key("by").and_then(Node::text) {
                    Some("beta") => CorrelatedBy::Beta,
                    Some("copying") => CorrelatedBy::Copying,
                    _ => CorrelatedBy::CommonCause,
                },
            }),
        }
    }

    /// Reads the voting rule. `answers` is the number of answers to each task.
    fn vote(&mut self, node: &Node, answers: u32) -> VoteRule {
        let vote = node.key("vote").and_then(Node::text).unwrap_or("majority");
        let quorum = node.key("quorum");
        if vote == "quorum" {
            return self.quorum_rule(node, answers);
        }

        if let Some(quorum) = quorum {
            let message = format!("\"quorum\" is given, but \"vote\" is {vote}");
            self.report("combination", quorum.line, "agreement.quorum", message, "vote: quorum, or no quorum");
        }
        match vote {
            "plurality" => VoteRule::Plurality,
            "unanimity" => VoteRule::Unanimity,
            "judge" => VoteRule::Judge,
            "first_right" => VoteRule::FirstRight,
            _ => VoteRule::Majority,
        }
    }

    /// Reads the size of the quorum, which must not exceed the number of `answers`.
    fn quorum_rule(&mut self, node: &Node, answers: u32) -> VoteRule {
        let quorum = node.key("quorum");
        let Some(needed) = quorum.and_then(Node::whole).map(|needed| needed as u32) else {
            let message = "\"vote\" is quorum, but no \"quorum\" is given".to_owned();
            self.report(
                "missing-key",
                node.line,
                "agreement.quorum",
                message,
                &format!("a number from 1 to {answers}"),
            );
            return VoteRule::Quorum(1);
        };
        if needed > answers {
            let line = quorum.map_or(0, |quorum| quorum.line);
            let message = format!("a quorum of {needed} can't be reached with {answers} answers");
            self.report(
                "combination",
                line,
                "agreement.quorum",
                message,
                &format!("at most {answers}, or more answers"),
            );
        }
        VoteRule::Quorum(needed)
    }
}

/// Checks agreement against the team and the architecture of a point. `report` takes a path, a message and the expected
/// value.
pub(in crate::scenario) fn check(
    rules: &Mechanisms,
    team: &[Agent],
    (architecture, name): (&dyn Architecture, &str),
    report: &mut impl FnMut(&str, String, &str),
) {
    let agreement = &rules.agreement;
    if *agreement == Agreement::default() {
        return;
    }

    if rules.quality.verification.is_some() {
        let message =
            "\"agreement\" and \"verification\" are both given, and a reply can wait for one of them".to_owned();
        report("verification", message, "one of the two");
    }
    if rules.failure.hedge.is_some() {
        let message = "\"agreement\" and \"failure.hedge\" both ask for further attempts on a task".to_owned();
        report("failure.hedge", message, "one of the two: a quorum does not wait for late answers either");
    }

    let spec = architecture.spec();
    let agents_claim_tasks = spec.assigned.is_none() && !spec.has_lead && !spec.alone;
    if spec.claims == Claims::AtCommit && agents_claim_tasks && team.len() > 1 {
        let message =
            format!("under {name} with claims: at_commit, several agents can have the same task and its vote");
        report("agreement", message, "claims: at_decision");
    }

    // Only the first agent with a conflict is reported.
    for agent in team {
        if let Some((key, expected)) = conflicting_key(agent, agreement) {
            let message =
                format!("the profile \"{}\" has a \"{key}\", which does not go with \"agreement\"", agent.profile.name);
            report("agreement", message, expected);
            return;
        }
    }
}

/// Returns a key of the agent's profile that cannot be combined with the agreement, and what is expected instead.
fn conflicting_key(agent: &Agent, agreement: &Agreement) -> Option<(&'static str, &'static str)> {
    let profile = &agent.profile;
    let takes_one_task = matches!(profile.batching.tasks, BatchSize::Fixed(0 | 1))
        && matches!(profile.batching.unowned, BatchSize::Fixed(0 | 1));

    if profile.learned_policy.is_some() {
        Some(("behaviour", "a profile without behaviour, or no agreement"))
    } else if !takes_one_task {
        Some(("batching", "one task a call: a vote is on one task"))
    } else if profile.fallibility.error_rate > 0.0 && agreement.difficulty.is_some() {
        Some(("error_rate", "no error_rate, or no difficulty: both give the accuracy of an answer"))
    } else {
        None
    }
}
