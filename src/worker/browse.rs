//! Answers the browsing queries: messages, consume queue entries, index entries and simulated
//! look-ups.

use crate::broker::{BrowseContext, RecoveryOptions};
use crate::brokers;
use crate::brokers::message_search::MessageSearch;
use crate::contents::rows::RecoveredLogState;
use crate::protocol::{Answer, Question, SearchProgress};
use crate::recovery::Outcome;
use crate::store::find::{self, SearchResult};
use crate::store::{ReadError, Store};

/// The state of the browsing queries. It keeps the current message search, so that the next query
/// can resume it.
#[derive(Default)]
pub struct BrowseState {
    recovered_log: RecoveredLogState,
    options: RecoveryOptions,
    search: Option<MessageSearch>,
}

impl BrowseState {
    /// Prepares to browse the store that `outcome` describes.
    pub fn new(outcome: &Outcome, options: &RecoveryOptions) -> Self {
        Self {
            recovered_log: RecoveredLogState::of(outcome),
            // Pin the version and settings that were inferred from the input files, so that
            // browsing the recovered files uses the same ones.
            options: RecoveryOptions {
                release: Some(outcome.broker.release_option(&outcome.broker.release)),
                settings: outcome.options.settings_as_strings(),
                ..options.clone()
            },
            search: None,
        }
    }

    /// Answers a browsing query on `store`, which holds the files before or after recovery. Any
    /// other kind of question is an error.
    pub fn answer(&mut self, store: &Store, question: Question) -> Result<Answer, String> {
        let (recovered_log, request) = (&self.recovered_log, &self.options);
        let broker = brokers::model_for(store, request);
        let contents = BrowseContext::of(store, request, recovered_log);
        Ok(match question {
            Question::Find { filter, budget } => {
                let hits = match self.search.take() {
                    Some(hits) if *hits.filter() == *filter => hits,
                    _ => MessageSearch::of(*filter, request),
                };
                let hits = self.search.insert(hits);
                let found = hits
                    .resume(store, recovered_log, budget)
                    .map(|()| SearchProgress {
                        rows: hits.rows(),
                        read: hits.read(),
                    });
                Answer::Find(found)
            }
            Question::Rows {
                filter,
                from,
                count,
            } => {
                let hits = self
                    .search
                    .as_ref()
                    .filter(|hits| *hits.filter() == *filter);
                let rows = hits.map(|hits| hits.get(store, recovered_log, from, count));
                // Only the latest search is kept. A query with another filter has been superseded,
                // so it gets no rows.
                Answer::Rows(rows.unwrap_or_else(|| Ok(Vec::new())))
            }
            Question::RowOf { filter, place } => {
                let hits = self
                    .search
                    .as_ref()
                    .filter(|hits| *hits.filter() == *filter);
                let row = hits.map(|hits| hits.row_of(store, recovered_log, &place));
                Answer::RowOf(row.unwrap_or(Ok(None)))
            }
            Question::Open { place } => {
                Answer::Open(broker.message_details(store, request, &place).map(Box::new))
            }
            Question::List { kind, name, image } => {
                Answer::List(broker.queue_or_index_layout(contents, kind, &name, image))
            }
            Question::ListOf { kind, place } => {
                Answer::ListOf(broker.queue_or_index_of_file(store, kind, &place.file))
            }
            Question::Entries { list } => {
                Answer::Entries(broker.check_all_entries(contents, &list))
            }
            Question::FirstWrong { list } => {
                Answer::FirstWrong(broker.first_invalid_entry(contents, &list))
            }
            Question::LookUp { key, image } => {
                Answer::LookUp(broker.query_by_key(contents, &key, image).map(Box::new))
            }
            Question::Fetch { fetch, image } => {
                Answer::Fetch(broker.simulate_fetch(contents, &fetch, image).map(Box::new))
            }
            Question::Pull { pull, image } => {
                Answer::Pull(broker.simulate_pull(contents, &pull, image).map(Box::new))
            }
            Question::Seek {
                place,
                needle,
                budget,
            } => {
                let sought = match store.get(&place.file) {
                    Some(file) => find::find(&**file, &needle, place.offset, budget)
                        .map_err(|error: ReadError| error.in_file(place.file.as_str())),
                    None => Ok(SearchResult::Nowhere),
                };
                Answer::Seek(sought)
            }
            _ => return Err("not a browsing query".to_owned()),
        })
    }
}
