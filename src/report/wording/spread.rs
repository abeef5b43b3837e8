//! The sentence on what an answer hides if it rests on constant task times.

use crate::experiment::assumptions::{DeadlineWithSpread, SpreadEffect};
use crate::problem::plural;
use crate::report::render::number;
use crate::report::render::shell::shell_words;
use crate::report::wording::job::plain_time;

/// Returns "That assumes exactly 10 s a task. If times vary by 50 %, it takes about 22.3 s (--spread 50%)."
pub(crate) fn sentence(effect: &SpreadEffect) -> String {
    let assumed = match effect.task_seconds {
        Some(seconds) => format!("exactly {} a task", plain_time(seconds)),
        None => "that task times never vary".to_owned(),
    };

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
    format!("That assumes {assumed}. If times vary by 50 %, {outcome} ({}).", shell_words(&effect.arguments))
}
