//! Decides whether several directories belong to one broker.

use super::SUPPORTED;
use storescope_bytes::store::Store;
use storescope_model::broker::identity::DirectoryEvidence;

/// The kind of broker that a directory belongs to, with what it shows about that broker, or else
/// the reason why that is unknown.
pub struct DirectoryIdentity(Result<(&'static str, DirectoryEvidence), IdentityError>);

/// The reason why a directory's broker is unknown.
#[derive(Debug, thiserror::Error)]
enum IdentityError {
    /// The directory or one of its files cannot be read, for this reason.
    #[error("{0}")]
    Unreadable(String),
    #[error("no file in {0}, such as meta.properties, shows its broker")]
    NoEvidence(String),
}

/// How two directories are related.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DirectoryRelation {
    /// They hold different parts of one broker's data.
    SameBroker,
    /// They name the same node but have partitions in common, as a backup does.
    Overlapping,
    /// They are not known to belong to one broker, for this reason.
    Separate(String),
}

impl DirectoryIdentity {
    /// Returns the identity of a path that cannot be listed.
    pub fn unknown(why: String) -> Self {
        Self(Err(IdentityError::Unreadable(why)))
    }

    /// Reads the identity of a directory, whose name in messages is `shown`. Only its top two
    /// levels need to be listed.
    pub fn read(mut directory: Store, shown: &str) -> Self {
        directory.record_failed_reads();
        let mut brokers = SUPPORTED.0.iter();
        let found = brokers.find_map(|broker| {
            Some((
                broker.info().name,
                broker.broker_identity_of_directory(&directory)?,
            ))
        });
        if let Some((path, error)) = directory.failed_reads.by_file().first() {
            return Self::unknown(format!("{shown}/{path}: {}", error.why));
        }
        Self(found.ok_or_else(|| match directory.is_listed() {
            Err(error) => IdentityError::Unreadable(error.to_string()),
            Ok(()) => IdentityError::NoEvidence(shown.to_owned()),
        }))
    }

    /// Says how this directory is related to `other`.
    pub fn relation_to(&self, other: &Self) -> DirectoryRelation {
        let ((our_family, ours), (their_family, theirs)) = match (&self.0, &other.0) {
            (Ok(ours), Ok(theirs)) => (ours, theirs),
            (Err(why), _) | (_, Err(why)) => return DirectoryRelation::Separate(why.to_string()),
        };
        let clusters = ours.cluster.as_ref().zip(theirs.cluster.as_ref());
        let shared = ours.parts.intersection(&theirs.parts).next();
        DirectoryRelation::Separate(match (&ours.node, &theirs.node, shared) {
            _ if our_family != their_family => {
                format!("one is {our_family}'s, and the other {their_family}'s")
            }
            (Some(one), Some(other), _) if one != other => {
                format!("they belong to the nodes {one} and {other}")
            }
            _ if clusters.is_some_and(|(ours, theirs)| ours != theirs) => {
                "they belong to different clusters".to_owned()
            }
            (_, _, None) => return DirectoryRelation::SameBroker,
            (Some(_), _, Some(_)) => return DirectoryRelation::Overlapping,
            (None, _, Some(part)) => format!("both have {part}"),
        })
    }
}
