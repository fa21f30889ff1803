//! Keeps the text and the order of the arguments, which clap's derived structs do not.

use clap::{ArgMatches, Command, Error, FromArgMatches};
use std::collections::BTreeMap;

/// The ID and the text of each value, in the order of the command line. It adds no option. Flatten
/// it before the fields that it should see, because each field takes its values away.
#[derive(Clone)]
pub struct TypedOptions(Vec<(String, String)>);

impl TypedOptions {
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(id, text)| (id.as_str(), text.as_str()))
    }

    /// Makes the values of one argument those of another.
    pub fn rename(&mut self, old: &str, new: &str) {
        for (id, _) in self.0.iter_mut().filter(|(id, _)| id == old) {
            new.clone_into(id);
        }
    }
}

impl FromArgMatches for TypedOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let mut values = BTreeMap::new();
        for id in matches.ids().map(clap::Id::as_str) {
            let positions = matches.indices_of(id).into_iter().flatten();
            for (position, text) in positions.zip(matches.get_raw(id).into_iter().flatten()) {
                values.insert(
                    position,
                    (id.to_owned(), text.to_string_lossy().into_owned()),
                );
            }
        }
        Ok(Self(values.into_values().collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        Self::from_arg_matches(matches).map(|new| *self = new)
    }
}

impl clap::Args for TypedOptions {
    fn augment_args(command: Command) -> Command {
        command
    }

    fn augment_args_for_update(command: Command) -> Command {
        command
    }
}
