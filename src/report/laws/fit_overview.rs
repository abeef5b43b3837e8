//! Many fitted curves on one screen: a count by law, the extremes, and the warnings.
//!
//! A curve's "gain" is its highest throughput divided by the throughput at its smallest size. A verdict is "withheld"
//! if the measurements cannot be compared. A point's `n` is the team size and its `x` is the throughput, whereas a
//! parameter `x` is the name of the column of team sizes.

use crate::experiment::measured_size::AdvisedSize;
use crate::problem::{Note, listed};
use crate::report::laws::fit_parameters::serial_share;
use crate::report::laws::fit_words::plain;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::point_grid::speedup_format;
use crate::scaling::law_evidence::{ConfidenceLevel, LawEvidence};
use crate::scaling::{NoRegime, Study, Verdict};
use crate::table::measurements::CurveContext;

/// If a list of warnings has to be shortened, this many are kept.
const MAX_WARNINGS: usize = 2;
/// The maximum number of sizes that one warning names.
const MAX_SIZES: usize = 6;

/// A fitted curve with the context that its table gives.
pub(super) struct CurveView<'a> {
    pub(super) label: &'a str,
    pub(super) study: &'a Study,
    pub(super) context: Option<&'a CurveContext>,
    pub(super) advised: Option<AdvisedSize>,
}

/// The words for a law or a shape: a name for tables, and a verb with its complement for sentences.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct CurveClass {
    pub(super) name: &'static str,
    verb: &'static str,
    complement: &'static str,
}

impl CurveClass {
    fn new(name: &'static str, verb: &'static str, complement: &'static str) -> CurveClass {
        CurveClass { name, verb, complement }
    }

    /// Returns `probably follow Amdahl's law`, with the doubt of the least certain curve in this class.
    fn predicate(self, curves: &[CurveView<'_>]) -> String {
        let CurveClass { verb, complement, .. } = self;
        let members = curves.iter().filter(|curve| curve.class() == self);
        let ending = match members.clone().count() {
            1 if verb.ends_with("ch") => "es",
            1 => "s",
            _ => "",
        };
        match members.filter_map(|curve| Some(curve.evidence()?.level())).min() {
            Some(ConfidenceLevel::Low) => format!("may {verb} {complement}"),
            Some(ConfidenceLevel::Medium) => format!("probably {verb}{ending} {complement}"),
            _ => format!("{verb}{ending} {complement}"),
        }
    }
}

impl CurveView<'_> {
    /// Returns the name that the table gives the curve, or else the curve's label.
    pub(super) fn name(&self) -> &str {
        match self.context {
            // A bare number would say nothing without the name of its column, so the label is used instead.
            Some(context) if context.name.parse::<f64>().is_err() => &context.name,
            _ => self.label,
        }
    }

    /// Returns true if the sizes of the study count only the workers of teams with a lead.
    pub(super) fn omits_lead(&self) -> bool {
        self.context.is_some_and(|context| context.omits_lead)
    }

    /// Returns the number of agents at a size of the study.
    pub(super) fn agents(&self, size: f64) -> f64 {
        if self.omits_lead() { size + 1.0 } else { size }
    }

    /// Returns the speedup of the fastest size. It is over one agent for a team with a lead, and else over the smallest
    /// size.
    pub(super) fn gain(&self) -> f64 {
        if self.omits_lead() { self.study.fastest_point().x / self.study.one } else { self.study.gain() }
    }

    /// Returns the speedup of the advised size over the smallest one.
    pub(super) fn advised_gain(&self) -> Option<f64> {
        Some(self.advised?.point.x / self.study.sample.points.first()?.x)
    }

    /// Returns the size that the gain is relative to.
    pub(super) fn baseline_size(&self) -> f64 {
        if self.omits_lead() { 1.0 } else { self.study.sample.points.first().map_or(1.0, |first| first.n) }
    }

    pub(super) fn is_doubted(&self) -> bool {
        // Only the presence of warnings matters, so they need no column name.
        !self.warnings("").is_empty()
    }

    /// Returns the evidence for the curve's law, if it has one.
    pub(super) fn evidence(&self) -> Option<LawEvidence<'_>> {
        self.law()?;
        Some(LawEvidence::new(self.study, self.study.follows()?, self.is_doubted()))
    }

    /// Returns a sentence on why the verdict is withheld, if the measurements of the curve cannot be compared.
    pub(super) fn withheld(&self) -> Option<&'static str> {
        let context = self.context?;
        if context.mostly_fails_in(&self.study.sample) {
            Some("no verdict: most requests failed at some sizes; repeat those sizes, or remove them")
        } else if self.has_unequal_work() {
            Some("no verdict: the sizes may have done different amounts of work")
        } else {
            None
        }
    }

    /// Returns true if the table suggests that the sizes did different amounts of work.
    fn has_unequal_work(&self) -> bool {
        self.context.is_some_and(|context| context.void.is_some())
    }

    pub(super) fn warnings(&self, x: &str) -> Vec<String> {
        self.context.map_or_else(Vec::new, |context| warnings_of(context, x))
    }

    /// Returns the name of the law that the curve follows, unless the verdict is withheld.
    pub(super) fn law(&self) -> Option<&'static str> {
        if self.withheld().is_some() {
            return None;
        }
        self.study.follows().map(|fitted| fitted.fit.law.name)
    }

    /// Returns true if it is clear which law predicts the curve: the user has named the laws, only one law was fitted,
    /// or the curve follows a law.
    pub(super) fn is_predictable(&self, has_named_laws: bool) -> bool {
        has_named_laws || self.study.laws.len() == 1 || self.law().is_some()
    }

    /// Returns the curve's law or shape.
    pub(super) fn class(&self) -> CurveClass {
        if self.has_unequal_work() {
            return CurveClass::new("unequal work", "get", "no verdict because of unequal work");
        }
        if self.withheld().is_some() {
            return CurveClass::new("failed requests", "get", "no verdict because of failed requests");
        }
        if !self.study.superlinear().is_empty() {
            return CurveClass::new("superlinear", "rise", "faster than any law allows");
        }

        match self.law() {
            Some("amdahl") => CurveClass::new("Amdahl", "follow", "Amdahl's law"),
            Some("gustafson") => CurveClass::new("Gustafson", "follow", "Gustafson's law"),
            Some("usl") => CurveClass::new("Gunther", "follow", "Gunther's law"),
            Some("power") => CurveClass::new("power law", "follow", "a power law"),
            Some("linear") => CurveClass::new("linear", "scale", "about linearly"),
            Some("saturation") => CurveClass::new("saturation", "reach", "a ceiling"),
            Some(law) => CurveClass::new(law, "follow", law),
            None => self.shape(),
        }
    }

    /// Returns the shape of a curve that follows no law.
    fn shape(&self) -> CurveClass {
        if self.study.measured_peak().is_some() {
            return CurveClass::new("peaked", "peak", "without following a law");
        }
        if self.study.breaks_off() {
            return CurveClass::new("breaks off", "break", "off at the largest size");
        }

        match self.study.verdict {
            Verdict::NoRegime(NoRegime::Flat { .. }) => CurveClass::new("flat", "stay", "flat"),
            Verdict::NoRegime(NoRegime::Falling { .. }) => CurveClass::new("falling", "get", "slower with size"),
            Verdict::NoRegime(NoRegime::Undecided { .. } | NoRegime::TooFewSizes { .. }) => {
                CurveClass::new("undecided", "need", "more sizes")
            }
            _ => CurveClass::new("no law", "follow", "no law"),
        }
    }
}

/// Returns the reasons that a table gives to doubt a curve.
pub(crate) fn warnings_of(context: &CurveContext, x: &str) -> Vec<String> {
    let sizes = context.failures.iter().take(MAX_SIZES);
    let mut sizes: Vec<String> =
        sizes.map(|(n, share)| format!("{} ({})", plain(*n), number::percent(*share))).collect();
    if context.failures.len() > MAX_SIZES {
        sizes.push("..".to_owned());
    }

    let mut warnings = Vec::new();
    if !sizes.is_empty() {
        warnings.push(format!("requests failed at {x} = {}", sizes.join(", ")));
    }
    if let Some(unequal_work) = &context.void {
        warnings.push(unequal_work.clone());
    }
    warnings.extend_from_slice(&context.doubts);
    warnings
}

/// Returns the first few warnings. A warning that all curves share comes once, and any other names its curve.
pub(super) fn warnings(curves: &[CurveView<'_>], x: &str) -> Vec<Note> {
    let by_curve: Vec<Vec<String>> = curves.iter().map(|curve| curve.warnings(x)).collect();
    let Some(first_curve_warnings) = by_curve.first() else { return Vec::new() };
    let common: Vec<&String> =
        first_curve_warnings.iter().filter(|warning| by_curve.iter().all(|other| other.contains(warning))).collect();

    let mut lines: Vec<String> = common.iter().map(|&warning| warning.clone()).collect();
    for (curve, warnings) in curves.iter().zip(&by_curve) {
        let specific = warnings.iter().filter(|warning| !common.contains(warning));
        lines.extend(specific.map(|warning| format!("{}: {warning}", curve.name())));
    }
    // A single extra warning is shown, because the line that counts it would take the same room.
    if lines.len() > MAX_WARNINGS + 1 {
        let hidden_count = lines.split_off(MAX_WARNINGS).len();
        lines.push(format!("{hidden_count} more warnings are in JSON and under -v"));
    }
    lines.into_iter().map(|text| Note::warning("fit", text)).collect()
}

/// Counts the curves by law.
pub(super) fn count_by_law(curves: &[CurveView<'_>]) -> String {
    let mut counts: Vec<(CurveClass, usize)> = Vec::new();
    for class in curves.iter().map(CurveView::class) {
        match counts.iter_mut().find(|(known, _)| *known == class) {
            Some((_, count)) => *count += 1,
            None => counts.push((class, 1)),
        }
    }
    counts.sort_by(|(_, one), (_, other)| other.cmp(one));

    let total = number::count(curves.len() as u64);
    match counts[..] {
        [(class, 2)] => format!("Both curves {}.", class.predicate(curves)),
        [(class, _)] => format!("All {total} curves {}.", class.predicate(curves)),
        _ => {
            let clauses: Vec<String> =
                counts.iter().map(|(class, count)| format!("{count} {}", class.predicate(curves))).collect();
            format!("Of the {total} curves, {}.", listed(&clauses))
        }
    }
}

/// Builds a table with one row per curve. If there are more than `max_curves`, it keeps the curves that gain most
/// and least.
pub(super) fn table(curves: &[CurveView<'_>], predict: &[f64], has_named_laws: bool, max_curves: usize) -> Table {
    let mut columns =
        vec![Column::text("curve", "curve"), Column::text("law", "law"), Column::text("confidence", "confidence")];
    let numbers =
        [("serial", "fitted serial share"), ("advised", "size to use"), ("gain", "speedup"), ("smallest", "over size")];
    columns.extend(numbers.map(|(key, title)| Column::number(key, title)));
    columns.extend(predict.iter().map(|n| Column::number(&format!("at_{n}"), &format!("predicted at {n}"))));

    let mut shown: Vec<&CurveView<'_>> = curves.iter().collect();
    if shown.len() > max_curves {
        shown.sort_by(|one, other| other.study.gain().total_cmp(&one.study.gain()));
        let kept_at_each_end = max_curves / 2;
        shown.drain(kept_at_each_end..curves.len() - kept_at_each_end);
    }

    let show_gain = speedup_format(curves.iter().map(CurveView::gain));
    let mut table = Table::new(columns);
    for curve in shown {
        let study = curve.study;
        let mut row = vec![
            Cell::text(curve.name()),
            Cell::text(curve.class().name),
            Cell::optional(curve.evidence(), |evidence| Cell::text(evidence.level().name())),
            Cell::shown(curve.law().and(study.follows()).and_then(serial_share), number::percent_of),
            Cell::optional(curve.advised, |advised| size_cell(advised.point.n)),
            Cell::shown(Some(curve.advised_gain().unwrap_or(curve.gain())), show_gain),
            size_cell(curve.baseline_size()),
        ];

        let predicting_law = if curve.is_predictable(has_named_laws) { study.best() } else { None };
        for &n in predict {
            let value = predicting_law.map(|fitted| study.sample.kind.convert(n, fitted.fit.throughput(n)));
            row.push(Cell::shown(value, number::significant));
        }
        table.push(row);
    }
    table.retain(|column, cells| match column.key.as_str() {
        "smallest" => cells.iter().any(|cell| cell.raw != "1"),
        "serial" | "advised" => cells.iter().any(|cell| !cell.raw.is_empty()),
        _ => true,
    });
    table
}

fn size_cell(n: f64) -> Cell {
    Cell::number(n, plain(n))
}
