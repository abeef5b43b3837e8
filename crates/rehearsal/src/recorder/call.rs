//! What is kept of a call until the file is written.

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::Arc;

use compact_str::CompactString;

use super::event::{CallEvent, ReplyMatch, Site, Status};
use super::limits::{self, OtherLimit, StatedLimits};
use crate::calls::{BillingDetails, ServiceTier, StepChange, Usage, UsageReader};

/// The name of the model is text from the program, so its length is limited.
const MAX_MODEL_CHARACTERS: usize = 100;
/// Times from different clocks or processes may disagree by this much.
pub(super) const CLOCK_TOLERANCE_S: f64 = 0.002;

/// A process, and the number of a thread or a job within it.
pub(super) type InProcess = (u64, u64);

/// What a row says about the step of its call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepLabel {
    pub name: String,
    pub change: Option<StepChange>,
}

pub(super) struct Call {
    pub(super) thread: InProcess,
    pub(super) job: Option<InProcess>,
    pub(super) flow: Option<u64>,
    pub(super) start: f64,
    pub(super) duration_s: f64,
    pub(super) status: Status,
    pub(super) body: i64,
    /// A hash of the reply's text, or zero if that is short.
    pub(super) reply: u64,
    pub(super) local_port: Option<u32>,
    pub(super) rehearsed: Option<ReplyMatch>,
    pub(super) stand_in_group: Option<usize>,
    /// Calls with equal sites share one.
    pub(super) site: Option<Arc<Site>>,
    pub(super) step: Option<Arc<StepLabel>>,
    /// With the model, these can name its step.
    pub(super) agent: Option<CompactString>,
    pub(super) tool: Option<CompactString>,
    pub(super) launch: InProcess,
    pub(super) model: CompactString,
    /// The model that the reply names, if it is another one.
    pub(super) response_model: Option<CompactString>,
    pub(super) is_embedding: bool,
    pub(super) is_ollama: bool,
    pub(super) usage: Usage,
    pub(super) billing: BillingDetails,
    /// `None` for the standard tier.
    pub(super) tier: Option<&'static str>,
    pub(super) retry_after_s: Option<f64>,
    pub(super) limits: StatedLimits,
    pub(super) other_limits: Vec<OtherLimit>,
}

impl Call {
    pub(super) fn new(event: &CallEvent, sites: &mut BTreeSet<Arc<Site>>, read_usage: UsageReader) -> Call {
        let response_model = event.response_model.as_deref().filter(|model| *model != event.model);
        let (usage, billing) = read_usage(&event.usage, response_model.unwrap_or(&event.model));
        Call {
            thread: (event.process, event.thread),
            job: event.job.map(|job| (event.process, job)),
            flow: event.flow,
            start: event.start,
            duration_s: event.duration_s.max(0.0),
            status: event.status,
            body: event.body,
            reply: event.reply.text.iter().copied().fold(0, u64::wrapping_add),
            local_port: event.local_port,
            rehearsed: event.rehearsed,
            stand_in_group: event.stand_in_group,
            site: event.site.as_ref().map(|site| shared(site, sites)),
            step: None,
            agent: event.agent.as_deref().map(Into::into),
            tool: event.tool.as_deref().map(Into::into),
            launch: (event.process, event.launch),
            model: event.model.chars().take(MAX_MODEL_CHARACTERS).collect(),
            response_model: response_model.map(|model| model.chars().take(MAX_MODEL_CHARACTERS).collect()),
            is_embedding: event.is_embedding,
            is_ollama: event.usage.get("prompt_eval_count").is_some() || event.usage.get("eval_count").is_some(),
            usage,
            billing,
            tier: event.tier.as_deref().and_then(tier_name),
            retry_after_s: limits::retry_after_s(&event.limits),
            limits: limits::stated(&event.limits, event.server),
            other_limits: limits::with_other_period(&event.limits),
        }
    }

    pub(super) fn end(&self) -> f64 {
        self.start + self.duration_s
    }

    /// Orders calls by their start. Those of one instant must not keep the order in which their threads wrote them.
    pub(super) fn order(&self, other: &Call) -> Ordering {
        let by_time = self.start.total_cmp(&other.start).then(self.duration_s.total_cmp(&other.duration_s));
        let [own, others] = [self, other].map(|call| (call.stand_in_group, call.usage.input, call.usage.output));
        by_time.then(own.cmp(&others))
    }

    /// Returns true if this call had ended when `later` started, as a cause must have.
    pub(super) fn precedes(&self, later: &Call) -> bool {
        self.start < later.start && self.end() <= later.start + CLOCK_TOLERANCE_S
    }
}

fn shared(site: &Site, sites: &mut BTreeSet<Arc<Site>>) -> Arc<Site> {
    let site = sites.get(site).cloned().unwrap_or_else(|| Arc::new(site.clone()));
    sites.insert(Arc::clone(&site));
    site
}

/// Returns the file's word for the tier that a provider names.
fn tier_name(stated: &str) -> Option<&'static str> {
    let stated = stated.to_ascii_lowercase();
    match ServiceTier::from_name(&stated) {
        ServiceTier::Standard | ServiceTier::Local => None,
        // Anthropic has both, at different prices.
        ServiceTier::Fast if stated == "fast" => Some("fast"),
        ServiceTier::Fast => Some("priority"),
        ServiceTier::Flex => Some("flex"),
        ServiceTier::Batch => Some("batch"),
        ServiceTier::Ultrafast => Some("ultrafast"),
        ServiceTier::Other => Some("other"),
    }
}

/// Returns the greatest number of calls that ran at once.
pub(super) fn peak_concurrency(calls: &[Call]) -> usize {
    let mut ends: Vec<f64> = calls.iter().map(Call::end).collect();
    ends.sort_by(f64::total_cmp);

    let mut ended = 0;
    let mut peak = 0;
    for (index, call) in calls.iter().enumerate() {
        while ended < index && ends[ended] <= call.start + CLOCK_TOLERANCE_S {
            ended += 1;
        }
        peak = peak.max(index + 1 - ended);
    }
    peak
}
