//! The report of `brooks fit` on the folder of a sweep. It repeats the sweep's verdict, which knows the job and the
//! agents' work. The fits to the times alone follow as details.

use serde_json::Value;

use crate::problem::Note;
use crate::report::document::{Detail, Document, Report};
use crate::report::laws::fit::PrintedFit;

/// The judgement of a sweep, in each format.
pub(crate) trait SweepJudgement {
    /// Returns the advice and the lines on the laws; `None` if no curve has a verdict to show.
    fn verdict(&self, detail: Detail) -> Option<Document>;

    /// Returns the keys `laws`, `advice` and `chosen` of the sweep's JSON.
    fn judgement_json(&self) -> Value;
}

pub(crate) struct FitOfSweep<'a> {
    pub(crate) sweep: &'a dyn SweepJudgement,
    pub(crate) fits: &'a PrintedFit<'a>,
}

impl Report for FitOfSweep<'_> {
    fn document(&self, detail: Detail) -> Document {
        let Some(mut document) = self.sweep.verdict(detail) else { return self.fits.document(detail) };
        document.end_section();

        // Only the fits can predict a size that the sweep did not run.
        if detail.is_screen() && self.fits.fit.predict.is_empty() {
            document.lines(self.fits.warnings().iter().map(Note::line));
            document.line("This is the sweep's verdict. -v adds the laws as fitted to its times alone.").gap();
        } else {
            document.line("That is the sweep's verdict. The laws below are fitted to its times alone.").gap();
            document.append(self.fits.document(detail));
        }
        document
    }

    fn json(&self) -> Value {
        let mut json = self.fits.json();
        json["judgement"] = self.sweep.judgement_json();
        json
    }

    fn csv(&self) -> String {
        self.fits.csv()
    }
}
