//! The answer of `optimal --response-time` for a load, or for a stream whose tasks keep coming.

use serde_json::{Value, json};

use crate::experiment::requests::{RequestMetric, ResponseSearch, SizeOutcome, TriedSize};
use crate::problem::{Note, one_line, plural};
use crate::report::answer::{Advice, Frame};
use crate::report::document::{Detail, Document, Headline, ProseReport, Report, Role, TableReport};
use crate::report::render::number;
use crate::report::render::table::{Cell, Column, Table};
use crate::report::sweeps::request_sentences;
use crate::report::sweeps::request_table::RequestRow;
use crate::report::{footer, with_header};
use crate::scenario::ArrivalKind;

pub(crate) struct ResponseSearchReport {
    pub(crate) search: ResponseSearch,
    pub(crate) scenario: String,
    pub(crate) seed: u64,
    pub(crate) command: String,
    /// The reasons to distrust the figures that do not come from the search.
    pub(crate) doubts: Vec<Note>,
}

impl ResponseSearchReport {
    fn advised(&self) -> Option<&TriedSize> {
        self.search.advised.map(|index| &self.search.tried[index])
    }

    /// Returns the name of a size in JSON and CSV, and its noun.
    fn size_words(&self) -> (&'static str, &'static str) {
        match self.search.kind {
            ArrivalKind::Load => ("slots", "worker"),
            ArrivalKind::Stream => ("agents", "agent"),
        }
    }

    /// Names a size, as in `13 workers` or `8 agents (self_claim)`.
    fn name(&self, tried: &TriedSize) -> String {
        let (_, noun) = self.size_words();
        let size = tried.size.map_or(format!("any number of {noun}s"), |size| plural(size, noun));
        match &self.search.variants[..] {
            [_] => size,
            variants => format!("{size} ({})", one_line(&variants[tried.variant].label)),
        }
    }

    /// Returns the goal, as in `95 % of the requests within 2m 00s`, with another time.
    fn share_within(&self, seconds: f64) -> String {
        let ResponseSearch { kind, goal, .. } = &self.search;
        format!("{} of the {}s within {}", number::percent(goal.share), kind.noun(), number::seconds(seconds))
    }

    /// Returns the advice, or the reason why there is none.
    pub(crate) fn verdict(&self) -> String {
        let goal = self.share_within(self.search.goal.seconds);
        if let Some(advised) = self.advised() {
            return format!("Use {}: the fewest that are shown to answer {goal}.", self.name(advised));
        }

        let (_, noun) = self.size_words();
        let unlimited = self.search.tried.iter().rfind(|tried| tried.size.is_none());
        let closest = unlimited.or_else(|| self.fastest()).or(self.search.tried.last());
        let Some(closest) = closest else { return format!("No {noun}s were tried.") };
        let opening = match closest.size {
            None => format!("No number of {noun}s"),
            Some(_) => format!("None of the numbers of {noun}s that were tried"),
        };
        let verb = if closest.outcome == SizeOutcome::Undecided { "is shown to answer" } else { "answers" };
        format!("{opening} {verb} {goal}. {}", self.describe_miss(closest))
    }

    fn fastest(&self) -> Option<&TriedSize> {
        let stable = self.search.tried.iter().filter(|tried| tried.outcome != SizeOutcome::Overloaded);
        let timed = stable.filter_map(|tried| Some((tried, tried.time?.value)));
        timed.min_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(tried, _)| tried)
    }

    /// Says why a size was not advised.
    fn describe_miss(&self, tried: &TriedSize) -> String {
        let name = self.name(tried);
        let noun = self.search.kind.noun();
        match (tried.outcome, tried.time) {
            (SizeOutcome::Overloaded, _) if tried.size.is_none() => {
                "A server, a tool or a rate limit is overloaded; brooks sweep names it.".to_owned()
            }
            (SizeOutcome::Overloaded, _) => format!("With {name}, the {noun}s arrive faster than they are served."),
            (SizeOutcome::Undecided, Some(time)) if !tried.is_lower_bound && time.high.is_finite() => {
                let [low, high] = [time.low, time.high].map(number::seconds);
                format!("With {name}, that takes {low} to {high} (95 % interval), which is too close to tell.")
            }
            (SizeOutcome::Undecided, _) => format!("With {name}, the times have not settled."),
            (_, Some(time)) => {
                let bound = if tried.is_lower_bound { "at least " } else { "" };
                format!("With {name}, that takes {bound}{}.", number::seconds(time.value))
            }
            (_, None) => format!("With {name}, too many {noun}s fail."),
        }
    }

    /// Returns the figures of the advised size, and the doubts about a smaller one.
    fn remarks(&self) -> Vec<String> {
        let Some(advised) = self.advised() else { return Vec::new() };
        let mut requests = RequestRow::new(&advised.row, RequestMetric::P95);
        requests.cost = self.cost(advised);
        let figures = request_sentences::figures(&requests, self.search.kind.noun());
        let mut lines = vec![format!("That gives {figures}.")];

        let is_open = |tried: &&TriedSize| tried.outcome == SizeOutcome::Undecided && tried.size < advised.size;
        lines.extend(self.search.tried.iter().rfind(is_open).map(|tried| self.describe_miss(tried)));
        lines.extend(self.search.warning.iter().map(|warning| warning.text().to_owned()));
        lines
    }

    fn cost(&self, tried: &TriedSize) -> Option<f64> {
        if self.search.has_prices { tried.row.request_metric(RequestMetric::Cost).map(|cost| cost.value) } else { None }
    }

    /// Returns the table of all sizes that were tried, with every column.
    fn full_table(&self) -> Table {
        let (size_key, noun) = self.size_words();
        let percentile = format!("{} within", number::percent(self.search.goal.share));
        let mut table = Table::new(vec![
            Column::text("variant", "variant"),
            Column::number(size_key, &format!("{noun}s")),
            Column::number("utilisation", "utilisation"),
            Column::number("request_mean_s", "mean"),
            Column::number("on_time_within_s", &percentile),
            Column::number("on_time_within_s_low", "low"),
            Column::number("on_time_within_s_high", "high"),
            Column::number("request_cost", "cost"),
            Column::text("outcome", "outcome"),
        ]);

        // The only variant of a workflow is named after an architecture, which means nothing there.
        let names_variants = self.search.kind == ArrivalKind::Stream || self.search.variants.len() > 1;
        for tried in &self.search.tried {
            let is_stable = tried.outcome != SizeOutcome::Overloaded;
            let time = tried.time.filter(|_| is_stable);
            let mean = tried.row.request_metric(RequestMetric::Mean).filter(|_| is_stable);
            let bound = if tried.is_lower_bound { "over " } else { "" };
            let seconds = |value: f64| format!("{bound}{}", number::seconds(value));
            let interval = time.filter(|time| !tried.is_lower_bound && time.high.is_finite());
            let no_limit = Cell { shown: "no limit".to_owned(), ..Cell::none() };
            table.push(vec![
                if names_variants { Cell::text(&self.search.variants[tried.variant].label) } else { Cell::none() },
                tried.size.map_or(no_limit, |size| Cell::count(size.into())),
                Cell::shown(tried.row.load.and_then(|load| load.utilisation), number::whole_percent),
                Cell::shown(mean.map(|mean| mean.value), seconds),
                Cell::shown(time.map(|time| time.value), seconds),
                Cell::shown(interval.map(|time| time.low), number::seconds),
                Cell::shown(interval.map(|time| time.high), number::seconds),
                Cell::shown(self.cost(tried), number::money),
                Cell::text(outcome_name(tried.outcome)),
            ]);
        }
        table
    }

    /// Returns the table for people. Of the overloaded sizes of a variant, it has only the largest.
    fn shown_table(&self, detail: Detail) -> Table {
        let full = self.full_table();
        let tried = &self.search.tried;
        let mut table = Table::new(full.columns().to_vec());
        for (index, row) in full.rows().iter().enumerate() {
            let is_like_next = tried.get(index + 1).is_some_and(|next| {
                next.variant == tried[index].variant
                    && [next.outcome, tried[index].outcome] == [SizeOutcome::Overloaded; 2]
            });
            if !is_like_next {
                table.push(row.clone());
            }
        }

        let has_variants = self.search.variants.len() > 1;
        table.retain(|column, _| match column.key.as_str() {
            "variant" => has_variants,
            "request_cost" => has_variants && self.search.has_prices,
            "on_time_within_s_low" | "on_time_within_s_high" => !detail.is_screen(),
            _ => true,
        });
        table
    }

    fn table_report(&self, detail: Detail) -> TableReport {
        let full = self.full_table();
        let sizes = full.to_json();
        let goal = self.search.goal;
        let json = json!({
            "advised": self.search.advised.map(|index| &sizes[index]),
            "response_time": { "seconds": goal.seconds, "on_time": goal.share },
            "sizes": sizes,
        });
        TableReport {
            title: format!("{}: response time", self.scenario),
            subject: self.scenario.clone(),
            verdict: self.headline().into_lines(),
            table: Some(self.shown_table(detail)),
            full,
            json,
            ..TableReport::default()
        }
    }
}

fn outcome_name(outcome: SizeOutcome) -> &'static str {
    match outcome {
        SizeOutcome::Overloaded => "overloaded",
        SizeOutcome::Failing => "failing",
        SizeOutcome::Late => "late",
        SizeOutcome::Undecided => "undecided",
        SizeOutcome::InTime => "in time",
    }
}

impl Advice for ResponseSearchReport {
    fn document(&self, detail: Detail) -> Document {
        let mut document = ProseReport::new(self.table_report(detail)).document(detail);
        document.footer(&footer(self.seed, &self.command));
        document
    }

    fn json(&self, _: &Frame) -> Value {
        with_header(Some(self.seed), &self.command, self.table_report(Detail::PAGE).json())
    }

    fn csv(&self) -> String {
        self.full_table().to_csv()
    }

    fn headline(&self) -> Headline {
        let doubts = self.doubts.iter().map(|doubt| doubt.text().to_owned());
        Headline::new(vec![self.verdict()]).with(Role::Reason, self.remarks()).with(Role::Warning, doubts)
    }

    fn doubts(&self) -> Vec<Note> {
        self.doubts.clone()
    }

    fn advised_size(&self) -> Option<u32> {
        self.advised()?.size
    }

    fn stream_warning(&self) -> Option<Note> {
        self.search.warning.clone()
    }
}
