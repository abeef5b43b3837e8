//! Chooses the teams of an answer whose assumptions are studied: the advised one, and the largest.

use crate::engine::SortedSet;
use crate::experiment::doubts::PointSettings;
use crate::experiment::sweep::settings_of;
use crate::experiment::{PointResult, SweepResult, Variant};
use crate::scenario::{Node, ScenarioFile, TEAM_SIZE};

/// A question about more architectures than this is a survey, so only the advised architecture is studied.
const MOST_ARCHITECTURES: usize = 4;

/// The teams that an answer rests on.
#[derive(Clone)]
#[doc(hidden)]
pub struct StudiedTeams {
    pub(super) file: ScenarioFile,
    pub(super) points: Vec<PointSettings>,
    /// The runs behind the answer. The study of a large job may add only a share of them.
    pub(super) runs: u64,
}

impl StudiedTeams {
    /// Takes the one team that the file describes.
    pub fn of_team(file: &ScenarioFile) -> StudiedTeams {
        StudiedTeams { file: file.clone(), points: vec![Vec::new()], runs: 1 }
    }

    /// Takes the `advised` row of a sweep, and the largest team of each architecture under the same conditions.
    pub fn of_rows(file: &ScenarioFile, result: &SweepResult, advised: Option<usize>) -> StudiedTeams {
        let rows = chosen_rows(result, advised);
        let points = rows.iter().filter_map(|&row| settings_of(file, &result.axes, &result.rows[row].axes)).collect();
        StudiedTeams { file: file.clone(), points, runs: result.rows.iter().map(|row| row.runs as u64).sum() }
    }

    /// Takes the `advised` variant and size, and each variant at the `largest` size.
    pub fn of_variants(
        file: &ScenarioFile,
        variants: &[Variant],
        advised: Option<(usize, u32)>,
        largest: u32,
        runs: u64,
    ) -> StudiedTeams {
        let mut teams: Vec<(usize, u32)> = advised.into_iter().collect();
        let main = advised.map_or(0, |(variant, _)| variant);
        for variant in 0..variants.len() {
            let is_wanted = variants.len() <= MOST_ARCHITECTURES || variant == main;
            if is_wanted && advised != Some((variant, largest)) {
                teams.push((variant, largest));
            }
        }

        let points = teams.into_iter().map(|(variant, size)| point_of(&variants[variant], size)).collect();
        StudiedTeams { file: file.clone(), points, runs }
    }
}

fn point_of(variant: &Variant, size: u32) -> PointSettings {
    let size = Node::from(size);
    let settings = variant.at(&[(TEAM_SIZE, &size)]);
    settings.into_iter().map(|(path, value)| (path.to_owned(), value.clone())).collect()
}

fn chosen_rows(result: &SweepResult, advised: Option<usize>) -> Vec<usize> {
    let rows = &result.rows;
    let Some(main) = advised.or_else(|| (0..rows.len()).max_by_key(|&row| rows[row].agents)) else { return Vec::new() };

    let all: SortedSet<&str> = rows.iter().map(|row| row.architecture.as_str()).collect();
    let is_survey = all.len() > MOST_ARCHITECTURES;

    let mut chosen = vec![main];
    for architecture in all.into_iter().filter(|name| !is_survey || *name == rows[main].architecture) {
        let own = (0..rows.len()).filter(|&row| rows[row].architecture == architecture);
        let largest = own.max_by_key(|&row| (rows[row].agents, shared_values(&rows[row], &rows[main])));
        chosen.extend(largest.filter(|&row| row != main));
    }

    // If one team is swept over conditions, the two ends of the sweep differ most.
    if rows.iter().all(|row| row.agents == rows[main].agents) && chosen.len() == 1 {
        chosen.extend([0, rows.len() - 1].into_iter().filter(|&row| row != main));
    }
    chosen
}

fn shared_values(one: &PointResult, other: &PointResult) -> usize {
    one.axes.iter().zip(&other.axes).filter(|(one, other)| one == other).count()
}
