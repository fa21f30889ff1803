//! What the brokers' recoveries have in common.

mod findings;
