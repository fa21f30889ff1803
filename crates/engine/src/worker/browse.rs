//! Answers the browsing queries: messages, consume queue entries, index entries and simulated
//! look-ups.

use super::error::WorkerError;
use crate::input;
use crate::operations::message_search::MessageSearch;
use storescope_bytes::store::find::{self, SearchResult};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::RecoveredLogState;
use storescope_model::{Location, Outcome};
use storescope_view::protocol::{Answer, Question, SearchProgress};

/// The state of the browsing queries. It keeps the current message search, so that the next query
/// can resume it.
#[derive(Default)]
pub(crate) struct BrowseState {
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
                settings: outcome.options.settings_as_strings(),
                ..options.pinned_to_version_of(outcome)
            },
            search: None,
        }
    }

    /// Returns what the lists of `store` are read with.
    pub fn context<'s>(&'s self, store: &'s Store) -> BrowseContext<'s> {
        BrowseContext::of(store, &self.options, &self.recovered_log)
    }

    /// Answers a browsing query on `store`, which holds the files before or after recovery. Any
    /// other kind of question is an error.
    pub fn answer(&mut self, store: &Store, question: Question) -> Result<Answer, WorkerError> {
        let options = &self.options;
        let broker = input::model_for(store, options);
        let context = self.context(store);
        Ok(match question {
            Question::Find { filter, budget } => {
                Answer::Find(self.resume_search(store, *filter, budget))
            }
            Question::Rows {
                filter,
                from,
                count,
            } => Answer::Rows(match self.search_for(&filter) {
                Some(search) => search.get(store, &self.recovered_log, from, count),
                // A newer search has replaced this one. An empty reply makes the page restart it.
                None => Ok(Vec::new()),
            }),
            Question::RowOf { filter, place } => Answer::RowOf(match self.search_for(&filter) {
                Some(search) => search.row_of(store, &self.recovered_log, &place),
                None => Ok(None),
            }),
            Question::Open { place } => {
                Answer::Open(broker.message_details(store, options, &place).map(Box::new))
            }
            Question::List { kind, name, image } => {
                Answer::List(broker.queue_or_index_entry_list(context, kind, &name, image))
            }
            Question::ListOf { kind, place } => {
                Answer::ListOf(broker.queue_or_index_of_file(store, kind, &place.file))
            }
            Question::Entries { list } => Answer::Entries(broker.check_all_entries(context, &list)),
            Question::FirstWrong { list } => {
                Answer::FirstWrong(broker.first_invalid_entry(context, &list))
            }
            Question::LookUp { key, image } => {
                Answer::LookUp(broker.query_by_key(context, &key, image).map(Box::new))
            }
            Question::Fetch { fetch, image } => {
                Answer::Fetch(broker.simulate_fetch(context, &fetch, image).map(Box::new))
            }
            Question::Pull { pull, image } => {
                Answer::Pull(broker.simulate_pull(context, &pull, image).map(Box::new))
            }
            Question::Seek {
                place,
                needle,
                budget,
            } => Answer::Seek(seek_bytes(store, &place, &needle, budget)),
            _ => return Err(WorkerError::NotBrowsing),
        })
    }

    /// Continues the search for `filter` by about `budget` bytes, or starts it.
    fn resume_search(
        &mut self,
        store: &Store,
        filter: Filter,
        budget: u64,
    ) -> Result<SearchProgress, ReadError> {
        let search = match self.search.take() {
            Some(search) if *search.filter() == filter => search,
            _ => MessageSearch::of(filter, &self.options),
        };
        let search = self.search.insert(search);
        search.resume(store, &self.recovered_log, budget)?;
        Ok(SearchProgress {
            rows: search.rows(),
            read: search.read(),
        })
    }

    /// Returns the search for `filter`. Only the latest search is kept, so a query with another
    /// filter has been superseded and gets no rows.
    fn search_for(&self, filter: &Filter) -> Option<&MessageSearch> {
        self.search
            .as_ref()
            .filter(|search| search.filter() == filter)
    }
}

/// Searches a file for `needle`, starting at a location.
fn seek_bytes(
    store: &Store,
    start: &Location,
    needle: &[u8],
    budget: u64,
) -> Result<SearchResult, ReadError> {
    let Some(file) = store.get(&start.file) else {
        return Ok(SearchResult::Nowhere);
    };
    find::find(&**file, needle, start.offset, budget)
        .map_err(|error| error.in_file(start.file.as_str()))
}
