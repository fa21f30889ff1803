//! The state of the queue and index views as it is written in a URL:
//! `list:TopicA/0 image:reput offset:17 tags:"A || B"`.

use super::filter_terms::{format_term, split_terms};
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The selected queue or index file, and the pull or key query to run on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListRoute {
    /// The name of a queue or an index file.
    pub list: Option<String>,
    /// The stage of recovery at which the store is shown.
    pub image: Option<StoreSnapshotPoint>,
    /// The queue offset from which a consumer's pull is simulated.
    pub offset: Option<i64>,
    pub tags: String,
    /// The topic of a key query.
    pub topic: String,
    /// The key to look up.
    pub key: String,
    /// The range of store times for a key query, in the syntax of a message filter.
    pub time: String,
}

/// The ID in URLs of each snapshot, which is the store's contents at one stage of recovery. A
/// snapshot's label is the text with the key `image.<id>`.
pub const SNAPSHOT_IDS: [(&str, StoreSnapshotPoint); 3] = [
    ("before", StoreSnapshotPoint::Before),
    ("load", StoreSnapshotPoint::AfterLoad),
    ("reput", StoreSnapshotPoint::AfterReput),
];

impl ListRoute {
    /// Parses the state from a URL. Unknown terms are ignored, and an invalid snapshot or offset
    /// leaves its field unset.
    pub fn parse(text: &str) -> Self {
        let mut route = Self::default();
        for term in split_terms(text) {
            let Some((name, value)) = term.split_once(':') else {
                continue;
            };
            let value = value.to_owned();
            match name {
                "list" => route.list = Some(value),
                "image" => {
                    route.image = SNAPSHOT_IDS
                        .iter()
                        .find(|(id, _)| *id == value)
                        .map(|(_, image)| *image);
                }
                "offset" => route.offset = value.parse().ok(),
                "tags" => route.tags = value,
                "topic" => route.topic = value,
                "key" => route.key = value,
                "time" => route.time = value,
                _ => {}
            }
        }
        route
    }

    /// Returns the selected snapshot. The default is the store before recovery.
    pub fn image(&self) -> StoreSnapshotPoint {
        self.image.unwrap_or(StoreSnapshotPoint::Before)
    }

    /// Formats the state for a URL.
    pub fn text(&self) -> String {
        let mut words = Vec::new();
        let mut add = |name: &str, value: &str| {
            if !value.is_empty() {
                words.push(format_term(name, value));
            }
        };
        add("list", self.list.as_deref().unwrap_or(""));
        let image = SNAPSHOT_IDS
            .iter()
            .find(|(_, image)| Some(*image) == self.image);
        add("image", image.map_or("", |(word, _)| word));
        add(
            "offset",
            &self.offset.map_or(String::new(), |at| at.to_string()),
        );
        add("tags", &self.tags);
        add("topic", &self.topic);
        add("key", &self.key);
        add("time", &self.time);
        words.join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_route_round_trips_through_its_text() {
        let route = ListRoute {
            list: Some("%RETRY%group 1/0".to_owned()),
            image: Some(StoreSnapshotPoint::AfterReput),
            offset: Some(17),
            tags: "A || B".to_owned(),
            topic: "Order".to_owned(),
            key: "a:b".to_owned(),
            time: "2023-11-14T22:00..23:00".to_owned(),
        };
        assert_eq!(ListRoute::parse(&route.text()), route);
        assert_eq!(ListRoute::default().text(), "");
    }
}
