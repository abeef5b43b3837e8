//! Which findings a table of verdicts replaces.

use crate::experiment::summary::findings::{Claim, Finding};

/// How the report shows the verdicts on its curves.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum LawLayout {
    /// As findings.
    Sentences,
    /// As a table with the evidence.
    OneCurve,
    /// As a table with a column for each curve.
    FewCurves,
    /// As a table of a few curves' speedups by size.
    ManyCurves,
}

impl LawLayout {
    /// Returns true if a table says what the finding says.
    pub(super) fn replaces(self, finding: &Finding) -> bool {
        match finding.claim {
            Claim::Ceiling(_) | Claim::Gunther { .. } => self != LawLayout::Sentences,
            // Among many curves, the finding says where the law holds.
            Claim::LawHolds { .. } => matches!(self, LawLayout::OneCurve | LawLayout::FewCurves),
            Claim::LawBeaten { .. } => self == LawLayout::OneCurve,
            _ => false,
        }
    }
}
