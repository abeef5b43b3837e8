//! Tokens of a team beside those of one agent, with the parts of its input.

use crate::experiment::PointResult;
use crate::record::Metrics;
use crate::report::render::number;
use crate::report::wording::advice::baseline_name;

/// Input tokens by part: reading, briefing, messages, history.
pub(in crate::report) type TokenParts = [f64; 4];

/// The printed name of each part, and the name of its metric.
const PARTS: [(&str, &str); 4] = [
    ("reading", "reading_tokens"),
    ("briefing", "briefing_tokens"),
    ("messages", "message_tokens"),
    ("history", "history_tokens"),
];

/// Returns `tokens: 2.3 x one agent (reading 41 k, history 60 k)`. Parts of zero are left out.
pub(in crate::report) fn line(multiplier: f64, baseline: &str, parts: TokenParts) -> String {
    format!("tokens: {} x {baseline}{}", number::significant(multiplier), explanation(multiplier, parts))
}

fn explanation(multiplier: f64, parts: TokenParts) -> String {
    let mut phrases = Vec::new();
    for ((name, _), tokens) in PARTS.iter().zip(parts) {
        if tokens > 0.0 {
            phrases.push(format!("{name} {}", number::tokens(tokens)));
        }
    }

    let breakdown = if phrases.is_empty() { String::new() } else { format!(" ({})", phrases.join(", ")) };
    let reason = if multiplier < 1.0 { "; the team makes fewer calls or resends less history" } else { "" };
    breakdown + reason
}

/// Compares a point with its baseline. Returns `None` for one agent, or if there is no baseline that uses tokens.
pub(in crate::report) fn of_point(row: &PointResult) -> Option<String> {
    if row.agents <= 1 {
        return None;
    }
    let multiplier = row.token_multiplier?;
    let mean = |name: &str| row.metric(name).map_or(0.0, |summary| summary.mean);
    Some(line(multiplier, baseline_name(row.over_one_agent), PARTS.map(|(_, metric)| mean(metric))))
}

/// Compares a run with that of its baseline. Returns `None` if the baseline uses no tokens.
pub(in crate::report) fn of_run(run: &Metrics, alone: &Metrics) -> Option<String> {
    let parts = [run.reading_tokens, run.briefing_tokens, run.message_tokens, run.history_tokens];
    let baseline = baseline_name(alone.agents <= 1);
    let multiplier = multiplier(run, alone)?;
    let explanation = explanation(multiplier, parts.map(|tokens| tokens as f64));
    Some(format!("{} times as many as {baseline}{explanation}.", number::significant(multiplier)))
}

/// Tokens of a run over those of one agent alone.
pub(in crate::report) fn multiplier(run: &Metrics, alone: &Metrics) -> Option<f64> {
    let [team, one] = [run, alone].map(|metrics| metrics.input_tokens + metrics.output_tokens);
    (one > 0).then(|| team as f64 / one as f64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::tests::sweep;

    #[test]
    fn token_summary_shows_the_ratio_to_one_agent_and_its_nonzero_parts() {
        let run = Metrics {
            input_tokens: 200_000,
            output_tokens: 30_000,
            reading_tokens: 41_000,
            briefing_tokens: 8_000,
            history_tokens: 60_000,
            ..Metrics::default()
        };
        let alone = Metrics { input_tokens: 90_000, output_tokens: 10_000, ..Metrics::default() };
        let expected = "2.30 times as many as one agent (reading 41 k, briefing 8.0 k, history 60 k).";
        assert_eq!(of_run(&run, &alone).as_deref(), Some(expected));
        assert_eq!(of_run(&run, &Metrics::default()), None);
        assert_eq!(of_run(&alone, &alone).as_deref(), Some("1.00 times as many as one agent."));
    }

    #[test]
    fn a_team_is_compared_with_its_baseline() {
        let mut row = sweep().rows[1].clone();
        assert_eq!(of_point(&row), None);
        row.token_multiplier = Some(1.25);
        assert_eq!(of_point(&row).as_deref(), Some("tokens: 1.25 x one agent"));
        row.over_one_agent = false;
        assert_eq!(of_point(&row).as_deref(), Some("tokens: 1.25 x the baseline"));
        row.agents = 1;
        assert_eq!(of_point(&row), None);
    }
}
