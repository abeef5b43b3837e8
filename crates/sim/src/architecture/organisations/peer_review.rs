//! Peer review: agents claim tasks, and a teammate reviews each output before it counts as done.

use super::organisation::Organisation;

pub(super) const PEER_REVIEW: Organisation = Organisation {
    name: "peer_review",
    about: "agents claim tasks; a teammate reviews each output before it counts",
    protocol: "self_claim",
    settings: &[("verification.by", "peer")],
};
