//! The claims of `assert:` about the verdict on a curve: the law that it follows, and Gunther's sigma and kappa.

use crate::engine::number;
use crate::experiment::baseline::assertion::{BoundedFigure, ClaimKind};
use crate::experiment::baseline::claim_status::{Bounds, ClaimFinding, ClaimStatus};
use crate::experiment::summary::verdict::{GuntherFit, GuntherParameter, LawVerdict};
use crate::problem::alternatives;
use crate::scaling::Interval;

/// Tests a claim on the verdict of a curve. Returns `None` if the claim is not about a law.
pub(super) fn test(claim: &ClaimKind, verdict: &LawVerdict) -> Option<ClaimFinding> {
    match *claim {
        ClaimKind::Follows(ref laws) => Some(test_follows(verdict, laws)),
        ClaimKind::Within(BoundedFigure::Sigma, at_least, at_most) => {
            Some(test_parameter(verdict, "sigma", |fit| fit.sigma, Bounds { at_least, at_most }))
        }
        ClaimKind::Within(BoundedFigure::Kappa, at_least, at_most) => {
            Some(test_parameter(verdict, "kappa", |fit| fit.kappa, Bounds { at_least, at_most }))
        }
        _ => None,
    }
}

fn without_figure(status: ClaimStatus, text: String) -> ClaimFinding {
    ClaimFinding { status, witness: String::new(), found: None, text, margin: 0.0 }
}

fn test_follows(verdict: &LawVerdict, laws: &[String]) -> ClaimFinding {
    if verdict.teams.is_empty() {
        return without_figure(ClaimStatus::Violated, "follows nothing, because too few runs finish".to_owned());
    }

    let key = verdict.follows.key();
    let found = law_name(key);
    if !verdict.is_settled {
        without_figure(ClaimStatus::Inconclusive, format!("follows {found}, but more runs could change that"))
    } else if laws.iter().any(|law| law == key) {
        without_figure(ClaimStatus::Satisfied, format!("follows {found}"))
    } else {
        let expected: Vec<&str> = laws.iter().map(|law| law_name(law)).collect();
        without_figure(ClaimStatus::Violated, format!("follows {found}, not {}", alternatives(&expected)))
    }
}

/// Names a value of `follows`.
fn law_name(key: &str) -> &str {
    match key {
        "amdahl" => "Amdahl's law",
        "gustafson" => "Gustafson's law",
        "gunther" => "Gunther's law",
        "limit" => "a hard limit",
        "none" => "no law",
        other => other,
    }
}

fn test_parameter(
    verdict: &LawVerdict,
    key: &str,
    select: fn(&GuntherFit) -> GuntherParameter,
    bounds: Bounds,
) -> ClaimFinding {
    if !verdict.has_known_noise {
        return without_figure(ClaimStatus::Inconclusive, format!("{key}: single runs have no interval"));
    }
    let Some(fit) = &verdict.fit else {
        return without_figure(ClaimStatus::Violated, format!("{key}: fewer than four teams with workers finish"));
    };
    if !fit.is_close() {
        let error = number::percent(fit.error.abs());
        return if fit.is_surely_off {
            without_figure(ClaimStatus::Violated, format!("{key}: Gunther's law does not fit, and is {error} off"))
        } else {
            without_figure(
                ClaimStatus::Inconclusive,
                format!("{key}: Gunther's law is {error} off, which may be noise"),
            )
        };
    }

    let value = select(fit).value;
    let found = Interval { estimate: value.estimate, half_width: value.high - value.estimate };
    let status = bounds.status_between(value.low, value.high);
    let may_be_hidden = key == "kappa" && value.estimate == 0.0 && status == ClaimStatus::Inconclusive;
    let text = if may_be_hidden { "kappa: none was seen, but larger teams may show one" } else { key };
    let finding = without_figure(status, text.to_owned());
    ClaimFinding { found: Some(found), margin: bounds.margin(found), ..finding }
}
