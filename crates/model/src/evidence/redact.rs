//! Makes redaction a property of types.
//!
//! `String` does not implement [`Redact`], and `redactions` must list every field of a type. A
//! new field, at any depth, therefore does not compile until its author has said what it holds.

use super::aliases::Aliases;
use crate::contents::loss_map::{LossClass, LossRanges};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A value whose user data can be replaced by aliases, or restored from them.
pub trait Redact {
    fn apply(&mut self, aliases: &mut Aliases);
}

/// Implements [`Redact`] for structs and enums. The fields before `;` are redacted in that order,
/// by their type or by the named function of [`by`]. Those after it stay, and must be `Copy`, so
/// that they cannot own a text.
macro_rules! redactions {
    (@by) => { Redact::apply };
    (@by $function:ident) => { by::$function };
    ($($type:ident $($(::$variant:ident)? {
        $($field:ident $(: $function:ident)?),* $(; $($kept:ident),+)?
    })+)+) => {$(
        impl Redact for $type {
            fn apply(&mut self, aliases: &mut Aliases) {
                match self {$(
                    Self $(::$variant)? { $($field,)* $($($kept),+)? } => {
                        $(redactions!(@by $($function)?)($field, aliases);)*
                        $($(by::copy($kept);)+)?
                    }
                )+}
            }
        }
    )+};
}
pub(super) use redactions;

impl<T: Redact> Redact for Option<T> {
    fn apply(&mut self, aliases: &mut Aliases) {
        self.iter_mut().for_each(|value| value.apply(aliases));
    }
}

impl<T: Redact> Redact for Vec<T> {
    fn apply(&mut self, aliases: &mut Aliases) {
        self.iter_mut().for_each(|value| value.apply(aliases));
    }
}

impl<T: Redact + Clone> Redact for Arc<T> {
    fn apply(&mut self, aliases: &mut Aliases) {
        Arc::make_mut(self).apply(aliases);
    }
}

/// A text, a number or a collection of them. A struct with named fields is never one.
pub(super) trait Plain {}

impl Plain for String {}
impl Plain for std::borrow::Cow<'static, str> {}
impl Plain for i32 {}
impl Plain for i64 {}
impl Plain for u64 {}
impl Plain for crate::harm::Harm {}
impl Plain for crate::contents::epochs::Epochs {}
impl Plain for BTreeMap<LossClass, LossRanges> {}
impl<T: Plain> Plain for Option<T> {}
impl<T: Plain> Plain for Vec<T> {}
impl<A: Plain, B: Plain> Plain for (A, B) {}
impl<K: Plain, V: Copy> Plain for BTreeMap<K, V> {}

/// The ways to treat a field whose type does not say what it holds.
pub(super) mod by {
    use super::{Aliases, BTreeMap, Plain, Redact};

    pub fn copy(_: &impl Copy) {}

    /// Keeps numbers, ids, versions and other words that storescope or the broker defines.
    pub fn keep(_: &impl Plain, _: &Aliases) {}

    /// Removes a value that can contain any name, such as a rendered sentence.
    pub fn remove<T: Default>(value: &mut T, _: &Aliases) {
        *value = T::default();
    }

    pub fn topic(name: &mut String, aliases: &mut Aliases) {
        *name = aliases.topic_alias(name);
    }

    pub fn queue(label: &mut String, aliases: &mut Aliases) {
        *label = aliases.queue_alias(label);
    }

    pub fn group(name: &mut String, aliases: &mut Aliases) {
        *name = aliases.group_alias(name);
    }

    pub fn name(name: &mut Option<String>, aliases: &mut Aliases) {
        *name = name.as_ref().map(|name| aliases.name_alias(name));
    }

    pub(crate) fn path_unless_empty(
        path: &mut storescope_bytes::store::StorePath,
        aliases: &mut Aliases,
    ) {
        if !path.as_str().is_empty() {
            path.apply(aliases);
        }
    }

    pub fn keys<K: Redact + Ord>(map: &mut BTreeMap<K, impl Copy>, aliases: &mut Aliases) {
        for (mut key, value) in std::mem::take(map) {
            key.apply(aliases);
            map.insert(key, value);
        }
    }

    /// The keys are topics, or the folders of partitions.
    pub(crate) fn topic_keys(map: &mut BTreeMap<String, impl Redact>, aliases: &mut Aliases) {
        for (topic, mut value) in std::mem::take(map) {
            value.apply(aliases);
            map.insert(aliases.topic_alias(&topic), value);
        }
    }

    pub(crate) fn topic_counts(counts: &mut BTreeMap<String, u64>, aliases: &mut Aliases) {
        *counts = BTreeMap::from_iter(counts.iter().map(|(it, n)| (aliases.topic_alias(it), *n)));
    }

    pub fn queue_counts(counts: &mut BTreeMap<String, u64>, aliases: &mut Aliases) {
        *counts = BTreeMap::from_iter(counts.iter().map(|(it, n)| (aliases.queue_alias(it), *n)));
    }

    pub fn values(map: &mut BTreeMap<impl Plain, impl Redact>, aliases: &mut Aliases) {
        map.values_mut().for_each(|value| value.apply(aliases));
    }

    pub(crate) fn pair_values(pairs: &mut [(impl Plain, impl Redact)], aliases: &mut Aliases) {
        pairs.iter_mut().for_each(|(_, value)| value.apply(aliases));
    }
}
