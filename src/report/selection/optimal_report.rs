//! The whole answer of `brooks optimal`.

use std::sync::LazyLock;

use serde_json::Value;

use crate::experiment::PointResult;
use crate::experiment::advice::{Policy, TimeMetric};
use crate::experiment::assumptions::Assumption;
use crate::experiment::causes::Diagnosis;
use crate::experiment::doubts::sentences;
use crate::experiment::optimal::{CandidateTeam, LargerTeams, Objective, OpenSelection, OptimalResult};
use crate::problem::{Note, plural};
use crate::report::answer::{Advice, Audience, Frame, WorkflowView};
use crate::report::document::{Detail, Document, Headline, Report, Role, TableFit, TableReport};
use crate::report::render::chart::panel_chart::PanelChart;
use crate::report::render::number;
use crate::report::render::table::{Cell, Column};
use crate::report::runs::setting::RunSetting;
use crate::report::selection::front_panel::FrontPanel;
use crate::report::selection::front_picture::FrontPicture;
use crate::report::selection::optimal_answer::{AskedBy, OptimalWords, offer_of_every_size, sizes_tried};
use crate::report::selection::team_lines::TeamLines;
use crate::report::selection::{concurrency, optimal, optimal_table, refused};
use crate::report::sweeps::charts::caption;
use crate::report::sweeps::request_sentences;
use crate::report::wording::terms::Terms;
use crate::report::wording::trade_off::TradeOffWords;
use crate::report::wording::{advice, findings, job, retries};
use crate::report::{footer, with_header};

/// A study needs further runs, so it is made only when an output format first shows it.
type LazyStudy<T> = LazyLock<Option<T>, Box<dyn FnOnce() -> Option<T> + Send>>;

/// What a report needs besides the result, if the sizes were searched instead of listed.
pub(crate) struct SizeSearch {
    /// The index of the team that the fewer runs of a sweep advise, if that is another one.
    pub(crate) team_of_sweep: Option<usize>,
    pub(crate) open: Option<OpenSelection>,
    /// The comparison of all sizes, if an output lists them.
    pub(crate) every_team: Option<OptimalResult>,
}

/// The result of the search for the best team, and the advice that follows from it.
pub(crate) struct OptimalReport {
    pub(crate) result: OptimalResult,
    /// The index of the advised team.
    pub(crate) advised: Option<usize>,
    /// The bottleneck of the advised team.
    pub(crate) diagnosis: LazyStudy<Diagnosis>,
    /// The advised team's row in a sweep, which has its speedup.
    pub(crate) point: LazyStudy<PointResult>,
    pub(crate) setting: RunSetting,
    pub(crate) larger_teams: Option<LargerTeams>,
    pub(crate) search: Option<SizeSearch>,
    /// True if the command has `-n`.
    pub(crate) lists_sizes: bool,
    pub(crate) policy: Policy,
    pub(crate) terms: Terms,
    pub(crate) workflow: WorkflowView,
    /// The doubts about teams of agents.
    pub(crate) doubts: Vec<Note>,
    /// A note on the sweep axes that the search holds fixed. A workflow gets a warning instead.
    pub(crate) fixed: Option<String>,
    pub(crate) scenario: String,
    pub(crate) seed: u64,
    pub(crate) command: String,
}

impl OptimalReport {
    fn team(&self) -> Option<&CandidateTeam> {
        self.result.team(self.advised?)
    }

    fn open(&self) -> Option<&OpenSelection> {
        self.search.as_ref()?.open.as_ref()
    }

    /// Returns true if more agents or workers keep helping.
    fn is_open(&self) -> bool {
        let is_open_pool = self.workflow.shown().is_some_and(|workflow| workflow.report.answer.trade_off().is_some());
        self.open().is_some() || is_open_pool
    }

    /// Returns the words that replace the advice if more agents keep helping.
    fn trade_off(&self) -> Option<TradeOffWords<'_>> {
        let OpenSelection { trade_off, doubled } = self.open()?;
        let variants = &doubled.question.variants;
        let team = doubled.teams.iter().find(|team| team.architecture == variants[trade_off.curve].label)?;
        let kind = if variants.len() > 1 { optimal_table::short_organisation(doubled, team) } else { String::new() };
        Some(TradeOffWords::of_agents(trade_off, &kind, self.words().quotes_spending))
    }

    /// Returns the result that data, charts and details show, with the advised team in it. None is advised if more agents
    /// keep helping.
    fn every_team(&self) -> (&OptimalResult, Option<&CandidateTeam>) {
        let advised = if self.is_open() { None } else { self.team() };
        match self.search.as_ref().and_then(|search| search.every_team.as_ref()) {
            Some(all) => (all, advised.and_then(|team| all.team(all.index_of(team)?))),
            None => (&self.result, advised),
        }
    }

    fn details(&self) -> Vec<String> {
        let (result, _) = self.every_team();
        optimal::details(OptimalWords { result, ..self.words() })
    }

    /// Returns the advice, followed by the doubts that it does not mention. The advice comes from the first of these
    /// that applies: the workflow's report, the advice policy, the selected concurrency, the selected team.
    fn verdict(&self, is_long: bool) -> Headline {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.headline();
        }

        let details = || if is_long { self.details() } else { Vec::new() };
        let mut headline = if let Some(line) = advice::of_policy(&self.policy, self.terms) {
            Headline::new(vec![line])
        } else if self.terms.is_workflow {
            Headline::new(self.concurrency_advice())
        } else if let Some(trade_off) = self.trade_off() {
            Headline::new(trade_off.lines()).with(Role::Background, details())
        } else {
            self.words().answer().with(Role::Background, details())
        };

        headline.add_missing(Role::Warning, sentences(&self.doubts()));
        headline.add(Role::Warning, self.setting.request_pace.map(job::pace_line));
        self.add_retries(&mut headline);
        headline
    }

    /// Returns the advice on the concurrency of a workflow, and a hint if a higher one is worth trying.
    fn concurrency_advice(&self) -> Vec<String> {
        let mut lines = concurrency::verdict(&self.result, self.team(), self.workflow.condition(), self.terms);
        if let Some(advice) = &self.workflow.advice {
            let max_parallel_steps = advice.report.answer.widest;
            lines.extend(concurrency::higher_concurrency_hint(&self.result, max_parallel_steps, self.terms));
        }
        lines
    }

    /// A budget asks about tokens, even if nobody stated them.
    fn shows_tokens(&self) -> bool {
        !self.setting.assumes_tokens || self.result.question.budget.is_some()
    }

    fn panel_chart(&self) -> PanelChart {
        let (all, advised) = self.every_team();
        let trade_off = self.trade_off();
        let panel = FrontPanel::new(all, advised, self.terms, self.shows_tokens());
        let picture =
            FrontPicture { panel, reason: self.reason_for_chart(), has_fixed_times: self.setting.has_fixed_times };
        let chart = picture.draw(&self.scenario, &self.setting.description, Some(self.seed));
        match trade_off {
            Some(trade_off) => PanelChart { title: trade_off.sizes(), ..chart },
            None => chart,
        }
    }

    /// Returns why the team is advised, unless a workflow or a policy has a rule of its own.
    fn reason_for_chart(&self) -> Option<String> {
        let has_own_rule = self.terms.is_workflow || advice::of_policy(&self.policy, self.terms).is_some();
        (self.advised.is_some() && !has_own_rule && self.open().is_none()).then(|| self.words().reason())
    }

    fn words(&self) -> OptimalWords<'_> {
        let question = &self.result.question;
        let has_guessed_cost = self.setting.assumes_task_size && question.budget.is_none();
        let is_about_teams = question.sizes.iter().any(|&size| size > 1);
        OptimalWords {
            result: &self.result,
            larger_teams: self.larger_teams,
            asked_by: AskedBy::Optimal {
                team_of_sweep: self.search.as_ref().and_then(|search| search.team_of_sweep),
                lists_sizes: self.lists_sizes,
            },
            is_searched: self.search.is_some(),
            quotes_spending: self.shows_tokens() && !has_guessed_cost,
            omits_architecture: question.variants.len() == 1 && is_about_teams,
        }
    }

    fn add_teams(&self, document: &mut Document, is_detailed: bool) {
        if let Some(OpenSelection { trade_off, doubled }) = self.open() {
            // Each other variant is shown at the end of the trade-off.
            let label = &doubled.question.variants[trade_off.curve].label;
            let (mut shown, mut others): (Vec<usize>, Vec<usize>) =
                (0..doubled.teams.len()).partition(|&index| doubled.teams[index].architecture == *label);
            shown.retain(|&index| {
                let agents = doubled.teams[index].agents;
                agents.is_power_of_two() || agents == trade_off.doubled_size
            });
            others.retain(|&index| doubled.teams[index].agents == trade_off.largest().row.agents);
            let table =
                optimal_table::summary_with(doubled, &[shown, others].concat(), None, self.terms, self.shows_tokens());
            document.table(table, TableFit::Wrap).gap();
            return;
        }

        // The details on a workflow have no table of their own.
        let shows_all = self.terms.is_workflow && is_detailed;
        let shown: Vec<usize> = if shows_all {
            (0..self.result.teams.len()).collect()
        } else {
            self.result.notable_teams_and_sizes(self.advised, &self.words().named_sizes())
        };
        let table = optimal_table::summary_with(&self.result, &shown, self.advised, self.terms, self.shows_tokens());

        // Without advice, the answer has already named the sizes.
        let mut legend = Vec::new();
        if self.advised.is_some() && self.words().skips_searched_sizes() {
            legend.extend(["* advised.", advice::SIZES_WERE_SEARCHED].map(str::to_owned));
        } else if self.advised.is_some() {
            legend.extend(["* advised.".to_owned(), sizes_tried(&self.result)]);
            legend.extend(offer_of_every_size(&self.result));
        }
        document.table(table, TableFit::Wrap).table_note(&legend.join(" "));

        let variants = &self.result.question.variants;
        if !shows_all && variants.windows(2).any(|pair| pair[0].label != pair[1].label) {
            let hint =
                if optimal_table::compares_architectures(&self.result) { "; -a NAME tries only one" } else { "" };
            document.table_note(&format!("Each alternative is shown at its {}{hint}.", self.size_of_alternatives()));
        }
        document.gap();
    }

    /// Says by what `notable_teams` picks the size of each other architecture.
    fn size_of_alternatives(&self) -> &'static str {
        let question = &self.result.question;
        match question.objective {
            _ if self.words().skips_searched_sizes() => "best tried size",
            Objective::Time if question.deadline.is_some() => "cheapest on-time size, or else its fastest",
            Objective::Time if question.budget.is_some() => "fastest affordable size, or else its cheapest",
            Objective::Time => "fastest size",
            _ => "best size for the objective",
        }
    }

    /// Adds the best teams and the Pareto front with their intervals, the details of the answer, and the method.
    fn add_details(&self, document: &mut Document, detail: Detail) {
        if detail.is_page() {
            document.heading("Method");
        }
        if self.terms.is_workflow {
            document.line(format!("{} runs on the same random numbers.", number::count(self.result.runs() as u64)));
            return;
        }

        let (all, advised) = self.every_team();
        let (mut table, hidden_teams) = optimal_table::short_with(all, advised);
        table.retain(|column, _| column.key != "tokens.mean" || self.shows_tokens());
        // The advice and the response time rank right after the two columns that name the team.
        let mut important = optimal_table::IMPORTANT.to_vec();
        important.splice(2..2, ["advice", "response_s.mean"]);
        if !table.rows().is_empty() {
            document.table(table, TableFit::Drop(important));
        }
        if hidden_teams > 0 {
            document.table_note(&format!("--format csv or json adds {}.", plural(hidden_teams, "more team")));
        }
        document.gap().paragraphs(self.details()).paragraphs(optimal::method(all));
    }

    /// Warns if the calls of the advised team use up their retries, and offers a client that waits. If lost calls have
    /// ruled out another team, the offer follows the reason that says so.
    fn add_retries(&self, headline: &mut Headline) {
        let Some(team) = self.team().filter(|_| !self.terms.is_workflow) else { return };
        let offer = self.setting.waiting_client.as_deref().map(retries::offer_to_wait);

        if self.result.rule_choice().is_some_and(|choice| choice.losing_calls.is_some()) {
            headline.add(Role::Reason, offer);
        } else if let Some(calls) = team.runs.row().and_then(PointResult::abandoned_calls) {
            let mut sentences = vec![retries::warning(&plural(team.agents, "agent"), calls)];
            sentences.extend(offer);
            headline.add(Role::Warning, [sentences.join(" ")]);
        }
    }

    /// Warns if the times of the advised team have not settled.
    fn unsettled_warning(&self) -> Option<Note> {
        let row = self.team()?.runs.row()?;
        request_sentences::describe_unsettled(std::slice::from_ref(row), &|_| " of this team".to_owned())
    }
}

impl Advice for OptimalReport {
    fn document(&self, detail: Detail) -> Document {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.document(detail);
        }

        let subject = self.terms.candidate();
        let mut document = Document::titled(format!("{}: the best {subject}", self.scenario));
        document.answer(&self.headline()).gap();
        if detail.is_page() {
            let front = self.panel_chart();
            document
                .figure(
                    if self.shows_tokens() { "Time and cost of every team" } else { "Time of every team" },
                    &front.to_html(),
                )
                .heading("Figures");
        }
        document.paragraphs(&self.setting.description);
        document.paragraphs(self.fixed.iter().map(|fixed| format!("The {fixed}."))).end_section();

        let has_unlimited_width = detail.is_terminal() && detail.width == usize::MAX;
        let is_detailed = detail.is_verbose || detail.is_page() || has_unlimited_width;
        self.add_teams(&mut document, is_detailed);

        let diagnosis = self.diagnosis.as_ref();
        // No output names the best team of the grid if the curve is open.
        if let Some(team) = self.team()
            && self.open().is_none()
        {
            let lines =
                TeamLines { setting: &self.setting, agents: team.agents, point: self.point.as_ref(), diagnosis };
            lines.add_to(&mut document, "", detail);
        }
        let warnings = [self.unsettled_warning(), diagnosis.and_then(|diagnosis| diagnosis.stream.clone())];
        document.paragraphs(warnings.iter().flatten().map(Note::text)).end_section();

        if is_detailed {
            self.add_details(&mut document, detail);
        } else {
            document.paragraphs(refused::lines(&self.result.refused));
        }
        document.end_section().footer(&footer(self.seed, &self.command));
        document
    }

    fn json(&self, frame: &Frame) -> Value {
        let subject = self.scenario.clone();
        let (all, advised) = self.every_team();
        let mut json = optimal_table::json_with(all, advised);
        json["open"] = self.is_open().into();
        json["findings"] = findings::of_team_json(self.diagnosis.as_ref());
        json["headline"] = frame.headline.clone().into();
        json["chosen"] = optimal_table::chosen_json(all, advised, self.result.is_settled());

        let verdict = self.verdict(true).merged(&frame.additions).into_lines();
        let report = TableReport { subject, verdict, json, ..TableReport::default() };
        with_header(Some(self.seed), &self.command, report.json())
    }

    fn csv(&self) -> String {
        let (all, advised) = self.every_team();
        let mut table = optimal_table::full_with(all, advised);
        let marked = optimal_table::rank_of(all, advised);
        let flags = (0..table.rows().len()).map(|row| Cell::text((marked == Some(row)).to_string()));
        table.push_column(Column::text("advised", "advised"), flags);
        table.to_csv()
    }

    fn doubts(&self) -> Vec<Note> {
        [self.workflow.doubts(), self.doubts.clone()].concat()
    }

    fn headline(&self) -> Headline {
        self.verdict(false)
    }

    fn stream_warning(&self) -> Option<Note> {
        if let Some(workflow) = self.workflow.shown() {
            return workflow.stream_warning();
        }
        if self.terms.time == TimeMetric::Makespan {
            return None;
        }
        self.unsettled_warning().or_else(|| self.diagnosis.as_ref()?.stream.clone())
    }

    fn chart(&self) -> Option<String> {
        self.chart_with_defaults(&[])
    }

    fn chart_with_defaults(&self, defaults: &[Assumption]) -> Option<String> {
        let mut chart = self.panel_chart();
        caption::add_defaults(&mut chart.caption, defaults);
        chart.to_svg(true)
    }

    fn notes(&self, audience: Audience) -> Vec<String> {
        let refused = if audience == Audience::Csv { refused::lines(&self.result.refused) } else { Vec::new() };
        let fixed = if audience == Audience::People { None } else { self.fixed.clone() };
        [refused, Vec::from_iter(fixed), self.workflow.notes(audience)].concat()
    }
}
