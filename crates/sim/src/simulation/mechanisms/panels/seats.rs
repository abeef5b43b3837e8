//! Who may sit on which panel. A panel is a group of agents that reviews a task or votes on it, and each of its seats
//! is one call. An idle agent joins the oldest panel that wants it.
//!
//! Open panels wait in queues, called lanes, according to who is eligible. An agent is trusted by a panel if the team
//! does not suspect it of having crashed, and no network partition divides it from the author of the work.

use std::collections::VecDeque;

use crate::engine::id;
use crate::simulation::api::{AttemptId, Slab, World};
use crate::team::AgentId;
use crate::workload::TaskId;

/// Up to this many panels, a search is faster than keeping track of the full ones.
const SHORT_SEARCH: usize = 8;

/// Indices into [`Seats::lanes`]. Each author has one lane, from `FIRST_AUTHOR_LANE` on.
const ANYBODY_LANE: usize = 0;
const LEAD_LANE: usize = 1;
const FIRST_AUTHOR_LANE: usize = 2;

id! {
    /// Identity of a panel. It is reused once the panel is closed.
    PanelId
}

/// What the members of a panel do.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Duty {
    #[default]
    Review,
    Answer,
    /// Pick one of the answers.
    Judge,
}

/// Which agents may sit on a panel.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum Eligible {
    #[default]
    Author,
    /// Whoever leads when the call starts.
    Lead,
    /// All workers but the author.
    Others,
    /// The author, and all workers with the skill for the task.
    Able,
}

/// What a panel is asked to do.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Request {
    pub(super) duty: Duty,
    pub(super) task: TaskId,
    pub(super) author: AgentId,
    /// The attempt whose fate the panel decides; `None` for a review at the end of the run.
    pub(super) subject: Option<AttemptId>,
    pub(super) eligible: Eligible,
    pub(super) seats: u32,
}

impl Request {
    /// Returns the index of the queue in which the panel waits for members.
    fn lane(&self) -> usize {
        match self.eligible {
            Eligible::Others | Eligible::Able => ANYBODY_LANE,
            Eligible::Lead => LEAD_LANE,
            Eligible::Author => FIRST_AUTHOR_LANE + self.author.index(),
        }
    }

    /// Returns true if an agent is eligible for the panel.
    #[inline(always)]
    pub(super) fn admits(&self, world: &World, agent: AgentId) -> bool {
        let is_lead = world.team.lead == Some(agent);
        match self.eligible {
            Eligible::Author => agent == self.author,
            Eligible::Lead => is_lead,
            Eligible::Others => agent != self.author && !is_lead,
            Eligible::Able => agent == self.author || (!is_lead && world.team.able.contains(agent, self.task)),
        }
    }
}

/// An agent that has taken a seat.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Member {
    pub(super) agent: AgentId,
    /// The attempt that the member makes for the panel, until it replies. The author's own seat in a vote has none.
    pub(super) call: Option<AttemptId>,
}

/// One answer in a vote.
#[derive(Clone, Copy, Debug)]
pub(super) struct CastVote {
    /// The index of the answering agent's profile.
    pub(super) profile: usize,
    /// The option that the agent chose. Option 0 is the right one.
    pub(super) option: usize,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Panel {
    pub(super) request: Request,
    /// Counts the panels in the order in which they opened.
    pub(super) serial: u64,
    pub(super) members: Vec<Member>,
    pub(super) answers: Vec<CastVote>,
}

impl Panel {
    fn is_full(&self) -> bool {
        self.members.len() as u32 >= self.request.seats
    }

    /// Returns true if an agent may take a vacant seat.
    #[inline(always)]
    pub(super) fn wants(&self, world: &World, agent: AgentId) -> bool {
        if self.is_full() {
            return false;
        }
        if !is_team_intact(world, agent) && !self.trusts(world, agent) {
            return false;
        }
        if self.request.admits(world, agent) {
            self.has_seat_left_for(world, agent)
        } else {
            self.needs_stand_in(world, agent)
        }
    }

    /// Returns true if an agent is not suspected, and no partition divides it from the author.
    #[inline(always)]
    fn trusts(&self, world: &World, agent: AgentId) -> bool {
        !world.team.suspects.contains(agent) && !world.divides(agent, self.request.author)
    }

    #[inline(always)]
    fn trusted_agents(&self, world: &World) -> impl Iterator<Item = AgentId> {
        AgentId::all(world.agents.len()).filter(move |&agent| self.trusts(world, agent))
    }

    /// Returns the trusted agents that are eligible for the panel.
    #[inline(always)]
    fn eligible_agents(&self, world: &World) -> impl Iterator<Item = AgentId> {
        self.trusted_agents(world).filter(move |&agent| self.request.admits(world, agent))
    }

    /// Returns true if an ineligible agent has to stand in, because nobody is eligible. The author stands in only if no
    /// other trusted agent is left.
    #[inline(always)]
    fn needs_stand_in(&self, world: &World, agent: AgentId) -> bool {
        let is_author = agent == self.request.author;
        // In an intact team all teammates are trusted, so no search is needed.
        if is_author && is_team_intact(world, agent) && world.agents.len() > 1 {
            return false;
        }

        let is_nobody_eligible = match self.request.eligible {
            Eligible::Author => world.team.suspects.contains(self.request.author),
            _ => self.eligible_agents(world).next().is_none(),
        };
        let is_only_trusted_agent = || self.trusted_agents(world).nth(1).is_none();
        is_nobody_eligible && (!is_author || is_only_trusted_agent())
    }

    /// Returns true if an eligible agent has not yet taken its share of the seats. Seats are shared evenly: with 5
    /// seats and 2 eligible agents, neither takes more than 3.
    #[inline(always)]
    fn has_seat_left_for(&self, world: &World, agent: AgentId) -> bool {
        let request = &self.request;
        let seats_taken = self.members.iter().filter(|member| member.agent == agent).count() as u32;
        // The shares do not apply to the judge's seat, or while some agents may be out of reach.
        if seats_taken == 0 || request.duty == Duty::Judge || !is_team_intact(world, agent) {
            return true;
        }
        let sharing_agents = self.eligible_agents(world).take(request.seats as usize).count() as u32;
        seats_taken < request.seats.div_ceil(sharing_agents)
    }
}

/// Returns true if nobody is suspected and no partition splits the board. Without a partition, an agent's side is 0.
#[inline(always)]
fn is_team_intact(world: &World, agent: AgentId) -> bool {
    world.team.suspects.is_empty() && world.agents[agent].side == 0
}

/// The open panels.
#[derive(Clone, Debug, Default)]
pub(super) struct Seats {
    pub(super) panels: Slab<PanelId, Panel>,
    /// Queues of open panels, oldest first: one for anybody, one for the lead, and one for each author. With these, no
    /// agent has to search through the backlog of another.
    lanes: Vec<VecDeque<PanelId>>,
    /// The number of panels at the front of the lane for anybody that are known to be full.
    known_full: usize,
    /// The number of panels opened so far.
    opened: u64,
    /// The number of panels that are open now.
    count: usize,
    /// The number of seats that nobody has taken.
    pub(super) vacant: u32,
}

impl Seats {
    pub(super) fn reset(&mut self, agents: usize) {
        self.panels.clear();
        self.lanes.resize(FIRST_AUTHOR_LANE + agents, VecDeque::new());
        self.lanes.iter_mut().for_each(VecDeque::clear);
        self.vacant = 0;
        self.count = 0;
        self.known_full = 0;
    }

    #[inline]
    pub(super) fn open(&mut self, request: Request) -> PanelId {
        let (id, panel) = self.panels.acquire();
        panel.request = request;
        panel.serial = self.opened;
        panel.members.clear();
        panel.answers.clear();

        self.opened += 1;
        self.vacant += request.seats;
        self.count += 1;
        self.lanes[request.lane()].push_back(id);
        id
    }

    #[inline]
    pub(super) fn close(&mut self, id: PanelId) {
        let panel = self.panels.release(id);
        self.count -= 1;
        self.vacant -= panel.request.seats - panel.members.len() as u32;
        let lane = panel.request.lane();
        if let Some(place) = self.lanes[lane].iter().position(|&other| other == id) {
            self.lanes[lane].remove(place);
            if lane == ANYBODY_LANE && place < self.known_full {
                self.known_full -= 1;
            }
        }
    }

    /// Gives an agent a seat.
    #[inline]
    pub(super) fn take(&mut self, id: PanelId, agent: AgentId, attempt: Option<AttemptId>) {
        self.panels[id].members.push(Member { agent, call: attempt });
        self.vacant -= 1;

        // Let later searches skip the full panels at the front of a long lane.
        let lane = &self.lanes[ANYBODY_LANE];
        while self.known_full + SHORT_SEARCH < lane.len() && self.panels[lane[self.known_full]].is_full() {
            self.known_full += 1;
        }
    }

    /// Notes that an open panel has lost a member or gained a seat.
    pub(super) fn note_vacancy(&mut self) {
        self.vacant += 1;
        self.known_full = 0;
    }

    pub(super) fn are_all_for_the_lead(&self) -> bool {
        self.lanes[LEAD_LANE].len() == self.count
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Panel> {
        self.lanes.iter().flatten().map(|&id| &self.panels[id])
    }

    /// Returns the oldest panel that wants an agent. The agent also stands in for a lead or an author that is out of
    /// reach.
    pub(super) fn find(&self, world: &World, agent: AgentId) -> Option<PanelId> {
        let team = &world.team;
        let mut oldest = None;
        self.search_lane(world, agent, ANYBODY_LANE, &mut oldest);
        let acts_for_lead =
            team.lead.is_some_and(|lead| lead == agent || team.suspects.contains(lead) || world.divides(lead, agent));
        if acts_for_lead {
            self.search_lane(world, agent, LEAD_LANE, &mut oldest);
        }
        // Search the authors' lanes only if any panel is in one.
        if self.lanes[ANYBODY_LANE].len() + self.lanes[LEAD_LANE].len() < self.count {
            self.search_lane(world, agent, FIRST_AUTHOR_LANE + agent.index(), &mut oldest);
            for author in team.suspects.iter() {
                self.search_lane(world, agent, FIRST_AUTHOR_LANE + author.index(), &mut oldest);
            }
        }
        oldest
    }

    /// Finds the first panel of a lane that wants an agent, and puts it into `oldest` unless that holds an older panel.
    #[inline(always)]
    fn search_lane(&self, world: &World, agent: AgentId, lane: usize, oldest: &mut Option<PanelId>) {
        let first = if lane == ANYBODY_LANE { self.known_full } else { 0 };
        for place in first..self.lanes[lane].len() {
            let id = self.lanes[lane][place];
            if self.panels[id].wants(world, agent) {
                if oldest.is_none_or(|other| self.panels[other].serial >= self.panels[id].serial) {
                    *oldest = Some(id);
                }
                return;
            }
        }
    }
}
