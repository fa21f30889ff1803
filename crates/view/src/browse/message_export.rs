//! Turns the filters of an export into its selections, for the command line and the page.

use super::filter_terms::{has_term, split_terms};
use super::loss_filter::{AFTER_STEPS, LOST};
use super::message_filter::{FilterFields, parse_terms};
use serde::{Deserialize, Serialize};
use storescope_model::broker::salvage::ExportSelection;

/// What `storescope export` is asked for, before the broker is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExportRequest {
    /// A message must match one of them, if there are any.
    pub filters: Vec<String>,
    pub only_lost: bool,
    pub is_after_repair: bool,
}

/// The messages of one exported file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageExport {
    pub selections: Vec<ExportSelection>,
    pub is_after_repair: bool,
}

impl ExportRequest {
    /// Selects the lost messages.
    pub(crate) fn lost() -> Self {
        Self {
            only_lost: true,
            ..Self::default()
        }
    }

    /// Selects the messages that match one of the `filters`, or all if there are none.
    pub(crate) fn matching(filters: impl IntoIterator<Item = String>) -> Self {
        Self {
            filters: filters.into_iter().collect(),
            ..Self::default()
        }
    }

    /// Sets the options that the filters give as `is:lost` and `after:steps`. The options apply to
    /// the entire file, so every filter must have the term.
    pub fn with_options_of_filters(mut self) -> Self {
        let filters = &self.filters;
        let all_have = |term| !filters.is_empty() && filters.iter().all(|it| has_term(it, term));
        self.only_lost |= all_have(LOST);
        self.is_after_repair |= self.only_lost && all_have(AFTER_STEPS);
        self
    }

    /// Returns the export, and the words that look like a term but are searched as text. The error
    /// is the first invalid term.
    pub fn parse(&self, fields: FilterFields) -> Result<(MessageExport, Vec<String>), String> {
        let (mut selections, mut searched_as_text) = (Vec::new(), Vec::new());
        let filters = self.filters.iter().map(String::as_str);
        for filter in filters.chain(self.filters.is_empty().then_some("")) {
            let mut terms = Vec::new();
            for term in split_terms(filter) {
                match term.as_str() {
                    // An export has only intact user messages anyway.
                    "is:readable" | "is:user" => {}
                    LOST if self.only_lost => {}
                    AFTER_STEPS if self.is_after_repair => {}
                    "fate:cut" => terms.push("is:cut".to_owned()),
                    AFTER_STEPS => return Err(term),
                    other if other.starts_with("fate:") => return Err(term),
                    _ => terms.push(term),
                }
            }
            let parsed = parse_terms(terms, fields);
            if let Some(term) = parsed.unknown.into_iter().next() {
                return Err(term);
            }
            searched_as_text.extend(parsed.searched_as_text);
            selections.push(ExportSelection {
                only_lost: self.only_lost,
                filter: parsed.filter,
            });
        }
        let export = MessageExport {
            selections,
            is_after_repair: self.is_after_repair,
        };
        Ok((export, searched_as_text))
    }
}

#[cfg(test)]
mod tests {
    use super::super::message_filter::RECORD_FIELDS;
    use super::*;

    fn options(filters: &[&str]) -> Result<(bool, bool), String> {
        let request = ExportRequest {
            filters: filters.iter().map(|it| (*it).to_owned()).collect(),
            ..ExportRequest::default()
        };
        let (export, _) = request.with_options_of_filters().parse(RECORD_FIELDS)?;
        Ok((export.selections[0].only_lost, export.is_after_repair))
    }

    #[test]
    fn the_terms_of_the_lost_list_are_options_if_every_filter_has_them() {
        assert_eq!(options(&[]), Ok((false, false)));
        assert_eq!(options(&["is:lost is:readable key:a"]), Ok((true, false)));
        assert_eq!(options(&["is:lost after:steps"]), Ok((true, true)));
        assert_eq!(options(&["is:lost", "key:a"]), Err(LOST.to_owned()));
        assert_eq!(options(&["after:steps"]), Err(AFTER_STEPS.to_owned()));
        assert_eq!(options(&["is:lost fate:gone"]), Err("fate:gone".to_owned()));
    }
}
