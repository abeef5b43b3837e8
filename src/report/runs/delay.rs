//! Why one simulated team is slower than another, and what helps it.

use serde_json::{Value, json};

use crate::experiment::causes::{Cause, Diagnosis, RemedyGoal, TeamGap};
use crate::experiment::summary::findings::{Claim, of_one_team};
use crate::report::render::number;
use crate::report::wording::causes;
use crate::report::wording::team_gap::GapWords;

/// A cause that explains more than this share is said to make the difference vanish.
const NEARLY_ALL: f64 = 0.97;
/// A cause that explains more than this share is said to reverse the difference.
const MORE_THAN_ALL: f64 = 1.1;

pub(crate) struct DelayReport {
    /// Each cause, with the share of the difference that vanishes if it is switched off for both teams.
    pub(crate) causes: Vec<(Cause, f64)>,
    /// The division of the gap, if a part of it exists with one agent. Text then shows it in place of the `causes`.
    pub(crate) gap: Option<TeamGap>,
    /// The diagnosis of the slower team, from which the remedy is taken.
    pub(crate) slower: Option<Diagnosis>,
}

impl DelayReport {
    /// Returns the lines on the causes of the difference.
    pub(crate) fn causes(&self) -> Vec<String> {
        self.gap_words().map_or_else(|| Vec::from_iter(self.cause_sentence()), |words| words.lines())
    }

    fn gap_words(&self) -> Option<GapWords<'_>> {
        self.gap.as_ref().map(|gap| GapWords { gap, slower: "the slower team", faster: "the faster team" })
    }

    /// Returns the division of the gap, or null. `slower` is the index of the slower team in the command.
    pub(crate) fn gap_json(&self, slower: usize) -> Value {
        let Some(words) = self.gap_words() else { return Value::Null };
        let mut document = words.to_json();
        document["slower"] = slower.into();
        document
    }

    /// Names the first cause and how much of the difference it explains, followed by the next causes.
    fn cause_sentence(&self) -> Option<String> {
        let mut shares = self.causes.iter().map(|(cause, share)| (cause, *share));
        let (cause, share) = shares.next()?;
        let effect = if share > MORE_THAN_ALL {
            "be reversed".to_owned()
        } else if share > NEARLY_ALL {
            "vanish".to_owned()
        } else {
            format!("be {} smaller", number::percent(share))
        };
        let others = causes::runners_up(shares.map(|(cause, share)| (cause, share.min(1.0))));
        Some(format!(
            "The main cause is {}. The difference would {effect} {}.{others}",
            causes::name(cause),
            cause.kind.off
        ))
    }

    /// Describes the first remedy that makes the slower team, whose name is `label`, faster.
    pub(crate) fn remedy(&self, label: &str, states_tokens: bool) -> Option<String> {
        let findings = of_one_team(self.slower.as_ref()?, states_tokens);
        let finding =
            findings.iter().find(|finding| matches!(finding.claim, Claim::Remedy { goal: RemedyGoal::Time, .. }))?;
        Some(format!("For {label}, try {}", causes::remedy(finding)?))
    }

    pub(crate) fn to_json(&self) -> Value {
        self.causes
            .iter()
            .map(|(cause, share)| json!({ "cause": cause.kind.key, "share_of_difference": share.min(1.0) }))
            .collect()
    }
}
