//! The errors for invalid recovery options.

use crate::versions::release::BadRelease;
use std::fmt;

/// A setting with an invalid value. `takes` describes the valid values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadSetting {
    pub key: String,
    pub value: String,
    pub takes: &'static str,
}

impl From<BadRelease> for BadRequest {
    fn from(bad: BadRelease) -> Self {
        Self::Release { asked: bad.asked }
    }
}

impl From<BadSetting> for BadRequest {
    fn from(bad: BadSetting) -> Self {
        Self::Setting {
            key: bad.key,
            value: bad.value,
            takes: bad.takes,
        }
    }
}

/// The options name an unknown version, an invalid setting value or a store that is not in the
/// input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BadRequest {
    Release {
        asked: String,
    },
    Setting {
        key: String,
        value: String,
        takes: &'static str,
    },
    Store {
        asked: String,
        stores: Vec<String>,
    },
}

impl fmt::Display for BadRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Release { asked } => write!(f, "no rules are known for the release {asked}"),
            Self::Setting { key, value, takes } => {
                write!(f, "the setting {key} takes {takes}, and got {value}")
            }
            Self::Store { asked, stores } => write!(
                f,
                "there is no store in {asked}; there are: {}",
                stores.join(", ")
            ),
        }
    }
}

impl std::error::Error for BadRequest {}
