//! Accounts for every acknowledged message, as the groups that consume it have seen it.

use crate::live::{
    events::{Message, Traffic},
    judge::examples,
};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// What became of a message. The last two are failures.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Fate {
    /// Every group has received it.
    Received,
    /// It has a row in the list for the producers.
    Listed,
    /// The producers are told to send everything of its time again.
    InPeriod,
    /// It was to be sent again, and a group has not received it.
    NeverArrived,
    Unaccounted,
}

#[derive(Default)]
pub struct Account {
    ids: BTreeMap<Fate, BTreeSet<String>>,
}

impl Account {
    /// `received` has each group and message id from all runs of the broker. `otherwise` returns
    /// the fate of a message that a group lacks.
    pub fn of<'a>(
        owed: impl Iterator<Item = (&'a String, &'a Message)>,
        recorded: &Traffic,
        received: &HashSet<(String, String)>,
        otherwise: impl Fn(&str) -> Fate,
    ) -> Self {
        let mut account = Self::default();
        for (id, message) in owed {
            let Some(groups) = recorded.subscribers.get(&message.topic) else {
                continue;
            };
            let has_it = |group: &String| received.contains(&(group.clone(), id.clone()));
            let fate = match groups.iter().all(has_it) {
                true => Fate::Received,
                false => otherwise(id),
            };
            account.ids.entry(fate).or_default().insert(id.clone());
        }
        account
    }

    pub fn count(&self, fate: Fate) -> usize {
        self.ids.get(&fate).map_or(0, BTreeSet::len)
    }

    pub fn failures(&self) -> Vec<String> {
        let kinds = [
            (Fate::NeverArrived, "exported messages that a group lacks"),
            (Fate::Unaccounted, "messages that a group lacks unstated"),
        ];
        let describe = |(fate, kind)| {
            let ids = self.ids.get(&fate)?;
            Some(format!("{kind}: {}, such as {}", ids.len(), examples(ids)))
        };
        kinds.into_iter().filter_map(describe).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Result, live::events::from_shorthand};

    #[test]
    fn a_message_is_received_only_if_each_of_its_groups_has_it() -> Result<()> {
        let traffic = Traffic::parse(&from_shorthand(
            "subscribed a T; subscribed b T; send both T plain 0; send one T plain 0;
             send unread U plain 0; received a both T-0 0; received b both T-0 0;
             received a one T-0 1",
        ))?;
        let owed = traffic.messages.iter();
        let account = Account::of(owed, &traffic, &traffic.received, |_| Fate::Unaccounted);
        assert_eq!(account.count(Fate::Received), 1);
        assert_eq!(account.count(Fate::Unaccounted), 1);
        assert_eq!(account.failures().len(), 1);
        Ok(())
    }
}
