//! `brokerIdentity` (since 5.1.1) identifies a node in controller mode. It has one line:
//! `CLUSTER#BROKER#ID`.
//!
//! `brokerIdentity-temp` appends a check code, `#ADDRESS;TIME`, and holds an id that was requested
//! but not yet granted.
//!
//! Source: `BrokerMetadata`, `TempBrokerMetadata`.

use storescope_bytes::decode::java;

/// The cluster, broker name and broker id of a node in controller mode.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokerIdentity {
    pub cluster: String,
    pub broker: String,
    pub id: i64,
}

/// Parses an identity file. Returns `None` if the broker would treat it as absent and request an id
/// from the controller.
pub fn parse_identity(bytes: &[u8], is_temporary: bool) -> Option<BrokerIdentity> {
    let text = java::string(bytes);
    // Trim trailing `#` separators first, because the broker's `String#split` drops trailing empty
    // fields.
    let parts: Vec<&str> = text.trim_end_matches('#').split('#').collect();
    let [cluster, broker, id, code @ ..] = parts.as_slice() else {
        return None;
    };
    let has_code = code.first().is_some_and(|code| !code.is_empty());
    let is_complete = !cluster.is_empty() && !broker.is_empty() && (has_code || !is_temporary);
    let id = java::parse_long(id).filter(|_| is_complete)?;
    Some(BrokerIdentity {
        cluster: (*cluster).to_owned(),
        broker: (*broker).to_owned(),
        id,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncated_or_newline_terminated_identity_is_ignored() {
        let id = |text: &str| parse_identity(text.as_bytes(), false).map(|found| found.id);
        assert_eq!(id("DefaultCluster#broker-a#3"), Some(3));
        assert_eq!(id("DefaultCluster#broker-a#3\n"), None);
        assert_eq!(id("DefaultCluster#broker-a"), None);
        assert_eq!(id("DefaultCluster##3"), None);
        assert_eq!(id(""), None);
        assert_eq!(parse_identity(b"C#b#3", true), None, "no check code");
        assert!(parse_identity(b"C#b#3#10.0.0.1:10911;17", true).is_some());
    }
}
