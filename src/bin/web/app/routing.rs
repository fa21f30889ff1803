//! Holds the current route, and keeps the address bar and the history in step with it.

use super::history;
use gloo::timers::callback::Timeout;
use storescope_model::broker::RecoveryOptions;
use storescope_view::navigation::route::{Route, StoreSource, View};

/// Browsers limit the rate of history changes, and dragging a slider causes many.
const ADDRESS_BAR_DELAY_MS: u32 = 250;

pub struct Router {
    route: Route,
    /// Writes the route to the address bar, if that may be behind.
    address_bar_timer: Option<Timeout>,
}

impl Router {
    pub fn from_address_bar() -> Self {
        Self {
            route: history::current_route(),
            address_bar_timer: None,
        }
    }

    pub fn route(&self) -> &Route {
        &self.route
    }

    /// Adopts a route that the address bar already has, and returns the previous one.
    pub fn follow(&mut self, route: Route) -> Route {
        self.address_bar_timer = None;
        std::mem::replace(&mut self.route, route)
    }

    /// Adds a history entry, and returns the previous route.
    pub fn push(&mut self, route: Route) -> Route {
        if self.address_bar_timer.is_some() {
            history::replace_history_entry(&self.route);
        }
        history::push_history_entry(&route);
        self.follow(route)
    }

    /// Changes the current history entry.
    pub fn replace(&mut self, route: Route) {
        history::replace_history_entry(&route);
        self.follow(route);
    }

    /// Like [`Self::replace`], for changes that may come in quick succession.
    pub fn replace_soon(&mut self, route: Route) {
        self.route = route.clone();
        let update = move || history::replace_history_entry(&route);
        self.address_bar_timer = Some(Timeout::new(ADDRESS_BAR_DELAY_MS, update));
    }

    /// Adds a history entry for an input that has been opened, unless the route already names it.
    pub fn show(&mut self, source: StoreSource, asked: RecoveryOptions, view: View) {
        if self.route.recovery_options_for_store(&source) != Some(&asked) {
            self.push(Route {
                view,
                asked,
                ..Route::new(source)
            });
        }
    }
}
