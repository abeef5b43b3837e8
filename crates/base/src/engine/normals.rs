//! A cache of standard normal draws, shared by simulations that use the same random numbers.

use std::sync::{Arc, OnceLock};

use crate::engine::Dist;
use crate::engine::math::{exp, normal_quantile};
use crate::engine::rng::open_unit;

/// The number of draws that the cache can hold.
const SLOTS: usize = 1 << 14;

/// Random bits and their draw. A slot keeps the first pair that is mapped to it.
type Slot = OnceLock<(u64, f64)>;

/// Turns random bits into standard normal draws.
///
/// Simulations that are compared with each other see the same random bits, and an exact normal quantile is expensive.
/// Clones therefore share a cache of draws. The default value holds `None`: it has no cache and computes every draw.
#[derive(Clone, Debug, Default)]
pub struct Normals(Option<Arc<[Slot]>>);

impl Normals {
    /// Creates an empty cache, which all clones of the result share.
    pub(super) fn shared() -> Normals {
        Normals(Some((0..SLOTS).map(|_| Slot::new()).collect()))
    }

    /// Returns the draw for these bits. The result does not depend on the contents of the cache.
    pub fn at(&self, bits: u64) -> f64 {
        if let Some(slots) = &self.0 {
            let slot = &slots[bits as usize % SLOTS];
            let &(cached_bits, draw) = slot.get_or_init(|| (bits, normal_quantile(open_unit(bits))));
            if cached_bits == bits {
                return draw;
            }
        }
        normal_quantile(open_unit(bits))
    }

    /// Returns the exact draw of these bits from any distribution. Only a lognormal one uses the cache.
    pub fn sample(&self, dist: &Dist, bits: u64) -> f64 {
        match *dist {
            Dist::Lognormal { mu, sigma } => exp(mu + sigma * self.at(bits)),
            _ => dist.quantile(open_unit(bits)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Normals, SLOTS};

    #[test]
    fn cached_normal_draws_equal_computed_ones_even_when_cache_slots_collide() {
        let shared = Normals::shared();
        let first = 0x9e37_79b9_7f4a_7c15_u64;
        for bits in [first, first, first + ((SLOTS as u64) << 30), first] {
            assert_eq!(shared.at(bits).to_bits(), Normals::default().at(bits).to_bits());
        }
    }
}
