//! Paths of commit 3cb26da whose items have moved or been renamed. Each module here is re-exported by the module
//! that it is named after.

pub(crate) mod engine {
    #[deprecated]
    pub use crate::engine::{BitMatrix as IdTable, InlineVec as Rows};
    pub mod rows {
        #[deprecated]
        pub use crate::engine::InlineVec as Rows;
    }
}

pub(crate) mod engine_idset {
    #[deprecated]
    pub use crate::engine::BitMatrix as IdTable;
}

pub(crate) mod engine_rng {
    #[deprecated]
    pub use crate::engine::rng::Bernoulli as Chance;
}
