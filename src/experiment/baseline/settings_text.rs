//! The text by which a baseline identifies the settings in [`Extensions`].
//!
//! Stored baselines contain a hash of this text, so it must not change for a scenario that an earlier release could
//! express. The fields of model 3 are always written, under their names of that time. List a newer field under `added`:
//! it is written only if it differs from its default. A field that is in neither list does not compile.

use std::fmt::{self, Debug};

use crate::team::Extensions;
use crate::team::failure::ScriptedCrash;
use crate::team::network::LinkCut;
use crate::team::tool_loop::{Effort, Efforts, LoopSettings, Teamwork, ToolLoop};

/// Formats a struct as `Name { field: value, .. }`. `field = expression` formats the expression in place of the field.
macro_rules! fields {
    ($value:expr => $type:ident { $($field:ident $(= $shown:expr)?),* } $(added { $($added:ident),* })?) => {
        fmt::from_fn(move |formatter| {
            let $type { $($field,)* $($($added,)*)? } = $value;
            let mut text = formatter.debug_struct(stringify!($type));
            $(
                $(let $field = &$shown;)?
                text.field(stringify!($field), $field);
            )*
            $($(
                if Some($added) != Some(Default::default()).as_ref() {
                    text.field(stringify!($added), $added);
                }
            )*)?
            text.finish()
        })
    };
}

/// Returns the text of the settings, or `None` if all have their defaults.
pub(super) fn settings_text(extensions: &Extensions) -> Option<String> {
    let text = fields!(extensions => Extensions {
        tool_loops = tool_loops.as_deref().map(loop_settings),
        token_counting,
        crashes = crashes.iter().map(crash).collect::<Vec<_>>(),
        checkpoint_cost,
        cuts = cuts.iter().map(cut).collect::<Vec<_>>(),
        board
    });
    (*extensions != Extensions::default()).then(|| format!("{text:?}"))
}

fn crash(crash: &ScriptedCrash) -> impl Debug {
    fields!(crash => ScriptedCrash { agent, at, recovery })
}

fn cut(cut: &LinkCut) -> impl Debug {
    fields!(cut => LinkCut { between, from, to })
}

fn loop_settings(settings: &LoopSettings) -> impl Debug {
    fields!(settings => LoopSettings {
        agents = agents.iter().map(|agent| tool_loop(agent)).collect::<Vec<_>>(),
        efforts = task_sizes(efforts),
        setup,
        teamwork = overheads(teamwork)
    } added { pace })
}

fn tool_loop(agent: &ToolLoop) -> impl Debug {
    fields!(agent => ToolLoop {
        calls, call_time, tokens_per_second, output, tool_time, pace_spread, job_spread, context, growth, first_cached,
        cache_miss, uncached, cache_lifetime, compact_at, compact_to, compact_time, compact_output, keep_context,
        orientation
    })
}

fn task_sizes(efforts: &Efforts) -> impl Debug {
    fields!(efforts => Efforts {
        listed = fmt::from_fn(|map| map.debug_map().entries(listed.iter().map(|(key, size)| (key, effort(size)))).finish()),
        common = effort(common),
        job_spread,
        task_spread
    })
}

fn effort(effort: &Effort) -> impl Debug {
    fields!(effort => Effort { seconds, calls, scale })
}

fn overheads(teamwork: &Teamwork) -> impl Debug {
    fields!(teamwork => Teamwork {
        join, talk, integrate, resolve, plan, report, all_integrate, spread, dispatch, spawn, spawn_next, synthesis,
        subagent_cached, chatter, file_conflict, coupled_conflict, unknown_conflict, unknown_overlap
    })
}

#[cfg(test)]
mod tests {
    use std::fmt;

    #[test]
    fn added_field_appears_only_when_set() {
        struct Grown {
            old: u32,
            new: Option<f64>,
        }
        let text = |grown: &Grown| format!("{:?}", fields!(grown => Grown { old } added { new }));
        assert_eq!(text(&Grown { old: 0, new: None }), "Grown { old: 0 }");
        assert_eq!(text(&Grown { old: 0, new: Some(0.5) }), "Grown { old: 0, new: Some(0.5) }");
    }
}
