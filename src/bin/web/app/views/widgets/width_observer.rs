//! Observes the width of an element. Drawings are laid out in real pixels rather than scaled, so
//! that their text keeps its size.

use wasm_bindgen::prelude::*;
use web_sys::{Element, ResizeObserver};
use yew::Callback;

/// Reports an element's inner width before its first paint and after every change, until it is
/// dropped.
pub struct WidthObserver {
    observer: ResizeObserver,
    _measure: Closure<dyn FnMut()>,
}

impl WidthObserver {
    /// Starts observing `element`. Returns `None` if the browser cannot create the observer.
    pub fn observe(element: Element, on_width: Callback<f64>) -> Option<Self> {
        let measured = element.clone();
        let measure =
            Closure::<dyn FnMut()>::new(move || on_width.emit(f64::from(measured.client_width())));
        let observer = ResizeObserver::new(measure.as_ref().unchecked_ref()).ok()?;
        observer.observe(&element);
        Some(Self {
            observer,
            _measure: measure,
        })
    }
}

impl Drop for WidthObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
