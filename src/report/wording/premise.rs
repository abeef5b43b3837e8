//! The premise of an answer: the default on which the advised team or its time rests most.

use crate::experiment::assumptions::{Assumption, DeadlineWithSpread, OtherSize, OtherTeam, SpreadEffect};
use crate::problem::{one_line, plural};
use crate::report::render::number;
use crate::report::render::shell::shell_words;
use crate::report::wording::conditions;
use crate::report::wording::job::plain_time;

/// The line, and the defaults that it covers.
pub(crate) struct Premise {
    pub(crate) text: String,
    pub(crate) keys: Vec<String>,
}

impl Premise {
    /// Names the `assumptions` that change the advised team. If none does, it says what constant task times hide.
    pub(crate) fn new(assumptions: &[Assumption], spread: Option<&SpreadEffect>) -> Option<Premise> {
        let mut changes: Vec<(&Assumption, &OtherTeam)> =
            assumptions.iter().filter_map(|assumption| Some((assumption, assumption.other_team()?))).collect();
        // Real task times always vary, so that default comes first.
        changes.sort_by_key(|(assumption, _)| spread.is_none_or(|effect| effect.key != assumption.key()));
        let Some(&(first, team)) = changes.first() else {
            return spread.map(|effect| Premise { text: spread_sentence(effect), keys: vec![effect.key.clone()] });
        };

        // The time of a team that gets tasks wrong would make the other value look like a remedy.
        let time = match team.size {
            _ if team.wrong_share.is_some() => String::new(),
            OtherSize::About if team.agents > 1 => format!(": {}", number::seconds(team.seconds)),
            OtherSize::AtLeast => format!(": at most {}", number::seconds(team.seconds)),
            _ => format!(": about {}", number::seconds(team.seconds)),
        };
        let advice = format!("use {}{time}", team_in_words(team));
        let text = match spread.filter(|effect| effect.key == first.key()) {
            Some(effect) => with_spread(effect, &advice),
            None => {
                format!("That assumes that {}. Otherwise, {advice} ({}).", first.text(), shell_words(first.arguments()))
            }
        };
        Some(Premise { text, keys: vec![first.key().to_owned()] })
    }
}

/// Returns "about 32 agents with 3 votes per task".
fn team_in_words(team: &OtherTeam) -> String {
    let size = match team.size {
        OtherSize::Stated => None,
        OtherSize::About if team.agents == 1 => Some("1 agent".to_owned()),
        OtherSize::About => Some(format!("about {} agents", team.agents)),
        OtherSize::AtLeast => Some(format!("{} agents or more", team.agents)),
    };
    let settings = (!team.settings.is_empty()).then(|| one_line(&conditions::phrase(&team.settings)).into_owned());
    let words = size.into_iter().chain(settings).collect::<Vec<_>>().join(" with ");
    match team.wrong_share {
        Some(share) => format!("{words} and expect {} wrong", number::whole_percent(share)),
        None => words,
    }
}

/// Returns "That assumes exactly 10 s a task. If times vary by 50 %, it takes about 22.3 s (--spread 50%)."
fn spread_sentence(effect: &SpreadEffect) -> String {
    let team_takes = if effect.is_one_of_several { format!("{} take", effect.agents) } else { "it takes".to_owned() };
    let takes = format!("{team_takes} about {}", number::seconds(effect.seconds));
    let outcome = match effect.deadline {
        None => takes,
        Some(DeadlineWithSpread::StillMet) => format!("{takes} and is still on time"),
        Some(DeadlineWithSpread::Needs { agents, is_certain }) => {
            format!("it needs {}{}", if is_certain { "" } else { "about " }, plural(agents, "agent"))
        }
        Some(DeadlineWithSpread::Missed) => format!("{takes}, and neither it nor a larger team is reliably on time"),
    };
    with_spread(effect, &outcome)
}

fn with_spread(effect: &SpreadEffect, outcome: &str) -> String {
    let assumed = match effect.task_seconds {
        Some(seconds) => format!("exactly {} a task", plain_time(seconds)),
        None => "that task times never vary".to_owned(),
    };
    format!("That assumes {assumed}. If times vary by 50 %, {outcome} ({}).", shell_words(&effect.arguments))
}
