//! Keeps the released names in `language` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod escape {
    pub use crate::language::escape::{
        escape_control as spelled, escape_control_keeping_lines as spelled_lines,
        is_control_or_bidi as is_obeyed,
    };
}

pub(crate) mod fetched {
    pub use crate::language::fetched::{
        enable_compiled_in as have_all, is_loaded as has, load_json as learn,
    };
}

pub(crate) mod numbers {
    pub use crate::language::numbers::{format_duration as lasting, time_of_day as clock};
}

pub(crate) mod root {
    pub use crate::language::{TextSpan as Span, TextStyle as Look, escape as obeyed};
}

pub(crate) mod sentence {
    pub use crate::language::sentence::{TextSpan as Span, TextStyle as Look};
}

/// These keys were renamed. A text that has no successor is in `texts/compat/retired.toml`.
pub(crate) mod keys {
    pub use crate::language::keys::FIX_RESEND as NEXT_DELAY_OFFSET_SKIPPED;
    pub use crate::language::keys::{
        STATEMENT_CLEAN_UP_OLD as PROBLEM_CLEAN_UP_OLD,
        STATEMENT_HAZARD_TIMER_DANGLING as PROBLEM_HAZARD_TIMER_DANGLING,
        STATEMENT_K_HALF_WRITTEN as PROBLEM_K_HALF_WRITTEN,
        STATEMENT_K_LOCK_HELD as PROBLEM_K_LOCK_HELD, STATEMENT_K_STRAYS as PROBLEM_K_STRAYS,
        STATEMENT_LOCK_HELD as PROBLEM_LOCK_HELD,
        STATEMENT_PLAN_QUEUES_RESTART as PROBLEM_PLAN_QUEUES_RESTART,
        STATEMENT_TRUNCATED_EARLIER as PROBLEM_TRUNCATED_EARLIER,
    };
}
