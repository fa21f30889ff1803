//! Adds dropped files to the open store, or lets them replace it.

use super::{Loader, register};
use crate::app::input::InputFiles;
use crate::app::routing::Router;
use crate::app::state::{FailureCause, LoadStage, Screen};
use std::rc::Rc;
use storescope_model::broker::RecoveryOptions;
use storescope_view::navigation::drops::{self, DropAction};
use storescope_view::navigation::route::{Route, StoreSource};

/// The input that was open when files were dropped.
pub struct EarlierInput {
    files: Rc<InputFiles>,
    /// The path of the open store within the input.
    store: String,
    /// The action that the user asked for. `None` chooses it from the names of the files.
    action: Option<DropAction>,
}

/// The action that the latest drop took, with the input that the other action gives.
pub struct LatestDrop {
    pub action: DropAction,
    alternative: Rc<InputFiles>,
}

impl Loader {
    /// Returns the user's own files that the page shows or is loading, if files can be added to
    /// them.
    pub fn earlier_input(&self, action: Option<DropAction>) -> Option<EarlierInput> {
        let store = match (
            self.load.as_ref().filter(|load| !load.is_example),
            &self.screen,
        ) {
            (Some(load), _) => {
                let has_files = !matches!(load.stage, LoadStage::Walking(_));
                (has_files && matches!(load.source, StoreSource::Own(_))).then(String::new)
            }
            (None, Screen::NoStore(_) | Screen::Nodes) => Some(String::new()),
            (None, Screen::Recovery(loaded)) if loaded.is_users_live_store() => {
                let chosen = loaded.options.store.as_ref();
                let store = chosen.or(loaded.summary.stores.first());
                Some(store.cloned().unwrap_or_default())
            }
            (None, _) => None,
        };
        (!self.files().is_served).then_some(EarlierInput {
            files: self.files().clone(),
            store: store?,
            action,
        })
    }

    /// Keeps the open store if the drop with this token has no files, or could not be read. Returns
    /// true if it has done that, and a notice then says why.
    pub fn ignore_useless_drop(
        &mut self,
        token: u32,
        files: &Result<Rc<InputFiles>, FailureCause>,
    ) -> bool {
        let cause = match files {
            Ok(files) if files.is_empty() => FailureCause::EmptyInput,
            Err(FailureCause::Drop(why)) => FailureCause::Drop(why.clone()),
            _ => return false,
        };
        let is_this_drop = self.load.as_ref().is_some_and(|load| {
            load.token == token && load.source == StoreSource::Own(String::new())
        });
        let is_store_open = match self.screen {
            Screen::Recovery(_) => self.queries.workers.has_outcome(),
            Screen::Nodes => true,
            _ => false,
        };
        if is_this_drop && is_store_open {
            self.return_to_previous_screen();
            self.repeat_queries();
            self.queries.error = Some(cause);
        }
        is_this_drop && is_store_open
    }

    /// Cancels a load whose files have already replaced those of the shown input, and opens that
    /// input again. Returns false if there is none, or if it is the one that is loading.
    pub fn reopen_replaced_input(&mut self, router: &mut Router) -> bool {
        let route = router.route();
        let shown = match &self.screen {
            Screen::Recovery(loaded) => Some((loaded.source.clone(), loaded.options.clone())),
            Screen::Nodes => route.source.clone().zip(Some(route.asked.clone())),
            _ => None,
        };
        let loading = self.load.as_ref().map(|load| &load.source);
        let Some((source, options)) = shown.filter(|(source, _)| Some(source) != loading) else {
            return false;
        };
        self.cancel_load();
        self.open_store_source(router, source, options);
        true
    }

    /// Returns the input to open after a drop: the dropped files alone, or together with the
    /// earlier ones.
    pub fn apply_drop(
        &mut self,
        router: &mut Router,
        token: u32,
        dropped: Rc<InputFiles>,
    ) -> Rc<InputFiles> {
        let is_current = self.load.as_ref().is_some_and(|load| load.token == token);
        let earlier = self.input_before_drop.take_if(|_| is_current);
        let Some(earlier) = earlier.filter(|_| !dropped.is_empty()) else {
            return dropped;
        };
        let default = drops::default_action(earlier.files.listing(), dropped.listing());
        let action = earlier.action.unwrap_or(default);
        let both = Rc::new(earlier.files.combined_with(&earlier.store, &dropped));
        let (files, alternative) = match action {
            DropAction::Add => (both, dropped),
            DropAction::Replace => (dropped, both),
        };
        if action == DropAction::Add {
            self.keep_view_for(router, &files);
        }
        self.latest_drop = Some(LatestDrop {
            action,
            alternative,
        });
        files
    }

    /// Takes the other action for the latest drop.
    pub fn reverse_latest_drop(&mut self, router: &Router) {
        let Some(latest) = self.latest_drop.take() else {
            return;
        };
        let source = StoreSource::Own(String::new());
        let token = self.begin_load(source, RecoveryOptions::default());
        self.latest_drop = Some(LatestDrop {
            action: match latest.action {
                DropAction::Add => DropAction::Replace,
                DropAction::Replace => DropAction::Add,
            },
            alternative: self.files().clone(),
        });
        self.on_files_ready(router, token, Ok(latest.alternative));
    }

    /// Keeps the view, the options and the answers when files are added. Steps and edits refer to
    /// the earlier files, so they are reset.
    fn keep_view_for(&mut self, router: &mut Router, files: &Rc<InputFiles>) {
        if !matches!(self.screen, Screen::Recovery(_)) {
            return;
        }
        let source = register(&mut self.inputs, files, router.route());
        let is_same_folder = files.names.is_folder;
        let options = router.route().asked.clone();
        router.replace(Route {
            view: router.route().view,
            answers: router.route().answers.clone(),
            asked: RecoveryOptions {
                store: options.store.filter(|_| is_same_folder),
                edits: Vec::new(),
                actions: Vec::new(),
                ..options
            },
            ..Route::new(source)
        });
    }
}
