//! Who may sit on which panel. An idle agent joins the oldest panel that wants it.

use std::collections::VecDeque;
use std::ops::{Index, IndexMut};

use crate::engine::{IdVec, id};
use crate::simulation::event::AttemptId;
use crate::simulation::world::World;
use crate::team::AgentId;
use crate::workload::TaskId;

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
    pub(super) fn admits(&self, world: &World, agent: AgentId) -> bool {
        let is_lead = world.team.lead == Some(agent);
        match self.eligible {
            Eligible::Author => agent == self.author,
            Eligible::Lead => is_lead,
            Eligible::Others => agent != self.author && !is_lead,
            Eligible::Able => agent == self.author || !is_lead && world.team.able.contains(agent, self.task),
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Panel {
    pub(super) request: Request,
    /// The agent in each seat taken, and its attempt until that returns.
    pub(super) members: Vec<(AgentId, Option<AttemptId>)>,
    /// The profile of each answering agent, and its answer. 0 is right.
    pub(super) answers: Vec<(usize, usize)>,
}

impl Panel {
    pub(super) fn wants(&self, world: &World, agent: AgentId) -> bool {
        let (request, suspects) = (&self.request, &world.team.suspects);
        if self.members.len() as u32 >= request.seats || suspects.contains(agent) {
            return false;
        }
        let trusted = || AgentId::all(world.agents.len()).filter(|&other| !suspects.contains(other));
        let eligible = || trusted().filter(|&other| request.admits(world, other));
        if !request.admits(world, agent) {
            // Others stand in if nobody is eligible, and the author if there are no others.
            let has_nobody = if request.eligible == Eligible::Author {
                suspects.contains(request.author)
            } else {
                eligible().next().is_none()
            };
            return has_nobody && (agent != request.author || trusted().nth(1).is_none());
        }
        // Seats are shared evenly.
        let taken = self.members.iter().filter(|member| member.0 == agent).count() as u32;
        taken == 0
            || request.duty == Duty::Judge
            || !suspects.is_empty()
            || taken < request.seats.div_ceil(eligible().count() as u32)
    }
}

/// The open panels. A closed one keeps its buffers.
#[derive(Clone, Debug, Default)]
pub(super) struct Seats {
    panels: IdVec<PanelId, Panel>,
    /// Oldest first.
    open: VecDeque<PanelId>,
    closed: Vec<PanelId>,
    /// The number of open panels that only the lead may join, only their author, and only each agent.
    for_lead: usize,
    for_authors: usize,
    for_agent: IdVec<AgentId, usize>,
}

impl Seats {
    pub(super) fn clear(&mut self) {
        self.open.clear();
        self.closed.clear();
        self.closed.extend(PanelId::all(self.panels.len()).rev());
        (self.for_lead, self.for_authors) = (0, 0);
        self.for_agent.fill(0);
    }

    pub(super) fn open(&mut self, request: Request) -> PanelId {
        let id = self.closed.pop().unwrap_or(PanelId::at(self.panels.len()));
        let panel = self.panels.entry(id);
        panel.request = request;
        panel.members.clear();
        panel.answers.clear();
        self.count(request, 1);
        self.open.push_back(id);
        id
    }

    pub(super) fn close(&mut self, id: PanelId) {
        if let Some(place) = self.open.iter().position(|&open| open == id) {
            self.open.remove(place);
            self.closed.push(id);
            self.count(self.panels[id].request, -1);
        }
    }

    fn count(&mut self, request: Request, change: isize) {
        let add = |count: &mut usize| *count = count.wrapping_add_signed(change);
        match request.eligible {
            Eligible::Lead => add(&mut self.for_lead),
            Eligible::Author => {
                add(&mut self.for_authors);
                add(self.for_agent.entry(request.author));
            }
            Eligible::Others | Eligible::Able => {}
        }
    }

    /// Returns the open panels, oldest first.
    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Panel> + ExactSizeIterator {
        self.open.iter().map(|&id| &self.panels[id])
    }

    #[inline]
    pub(super) fn find(&self, world: &World, agent: AgentId) -> Option<PanelId> {
        // An agent need not look through the backlog of others.
        let has_other_lead =
            || world.team.lead.is_some_and(|lead| lead != agent && !world.team.suspects.contains(lead));
        let has_none =
            || self.for_agent.get(agent.index()).is_none_or(|&own| own == 0) && world.team.suspects.is_empty();
        if self.open.is_empty()
            || self.for_lead == self.open.len() && has_other_lead()
            || self.for_authors == self.open.len() && has_none()
        {
            return None;
        }
        self.open.iter().copied().find(|&id| self.panels[id].wants(world, agent))
    }
}

impl Index<PanelId> for Seats {
    type Output = Panel;
    fn index(&self, id: PanelId) -> &Panel {
        &self.panels[id]
    }
}

impl IndexMut<PanelId> for Seats {
    fn index_mut(&mut self, id: PanelId) -> &mut Panel {
        &mut self.panels[id]
    }
}
