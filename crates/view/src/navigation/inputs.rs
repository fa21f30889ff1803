//! Tells the user's inputs apart, although most of them are folders named `store`. The options in
//! an address belong to one input, and would be unsafe for another.
//!
//! The key of a dropped input is `NAME/DIGEST`, where the digest covers the paths and sizes of its
//! files. A number follows if the page already has such an input, as in `store/3fa9c201-2`.
//! A link may also give the name alone.

use std::hash::Hasher;

/// Returns the name of the input that has this key.
pub fn name_in(key: &str) -> &str {
    let is_digest = |text: &str| text.chars().all(|it| it.is_ascii_hexdigit() || it == '-');
    let parts = key.split_once('/').filter(|(_, rest)| is_digest(rest));
    parts.map_or(key, |(name, _)| name)
}

/// The inputs that the page has opened, by their keys.
pub struct KnownInputs<T>(Vec<(String, T)>);

impl<T: PartialEq> KnownInputs<T> {
    /// Begins with inputs whose names are unique, and so are their keys.
    pub fn new(named: impl IntoIterator<Item = (String, T)>) -> Self {
        Self(named.into_iter().collect())
    }

    /// Returns the input with this key, or the latest one with this name, together with its key.
    pub fn find(&self, key: &str) -> Option<&(String, T)> {
        let exact = self.0.iter().find(|(known, _)| known == key);
        exact.or_else(|| self.0.iter().rfind(|(known, _)| name_in(known) == key))
    }

    /// Returns the key of `input`, which has `name` and `files` with these paths and sizes. A new
    /// input takes the key in the `address` only if that waits for such files, as after a reload.
    pub fn register<'f>(
        &mut self,
        input: T,
        name: &str,
        files: impl Iterator<Item = (&'f str, u64)>,
        address: Option<&str>,
    ) -> String {
        if let Some((key, _)) = self.0.iter().find(|(_, known)| *known == input) {
            return key.clone();
        }
        let first = format!("{name}/{:08x}", digest(files));
        let is_free = |key: &str| self.find(key).is_none();
        let awaited =
            address.filter(|key| is_free(key) && (*key == name || key.starts_with(&first)));
        let numbered = (2..u32::MAX).map(|number| format!("{first}-{number}"));
        let candidates = awaited
            .map(str::to_owned)
            .into_iter()
            .chain([first.clone()]);
        let key = (candidates.chain(numbered).find(|key| is_free(key))).unwrap_or_default();
        self.0.push((key.clone(), input));
        key
    }
}

/// Browsers list files in any order, so the digest does not depend on that.
fn digest<'f>(files: impl Iterator<Item = (&'f str, u64)>) -> u32 {
    let checksums = files.map(|(path, size)| {
        let mut hasher = crc32fast::Hasher::new();
        hasher.write(path.as_bytes());
        hasher.write(&size.to_le_bytes());
        hasher.finalize()
    });
    checksums.fold(0, u32::wrapping_add)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILES: [(&str, u64); 2] = [("abort", 0), ("checkpoint", 4096)];

    fn register(known: &mut KnownInputs<u8>, input: u8, files: usize, address: &str) -> String {
        known.register(input, "store", FILES.into_iter().take(files), Some(address))
    }

    #[test]
    fn a_second_input_never_takes_the_key_of_the_first() {
        let known = &mut KnownInputs::new([]);
        let first = register(known, 1, 2, "");
        let second = register(known, 2, 2, &first);
        assert_ne!(first, second);
        assert_eq!([name_in(&first), name_in(&second)], ["store"; 2]);
        assert_eq!(register(known, 1, 2, &second), first);
        assert_eq!(known.find(&first).unwrap().1, 1);
        assert_eq!(known.find("store").unwrap().1, 2);
        assert_ne!(register(known, 3, 2, "store"), "store");
    }

    #[test]
    fn after_a_reload_the_address_waits_for_the_same_files() {
        let key = register(&mut KnownInputs::new([]), 1, 2, "");
        let reloaded = &mut KnownInputs::new([]);
        assert_ne!(register(reloaded, 1, 1, &key), key);
        assert_eq!(register(reloaded, 2, 2, &key), key);
    }

    #[test]
    fn a_link_with_only_the_name_waits_for_any_input_of_that_name() {
        assert_eq!(register(&mut KnownInputs::new([]), 1, 2, "store"), "store");
        assert_ne!(register(&mut KnownInputs::new([]), 1, 2, "logs"), "logs");
    }
}
