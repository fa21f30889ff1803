//! Observes the width of an element. Drawings are laid out in real pixels rather than scaled, so
//! that their text keeps its size.

use wasm_bindgen::prelude::*;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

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

/// Returns the width of an element in pixels, which is zero until it has been measured.
#[hook]
pub fn use_width(area: NodeRef) -> f64 {
    let width = use_state_eq(|| 0.0);
    use_effect_with((area, width.setter()), |(area, width)| {
        let width = width.clone();
        let on_resize = Callback::from(move |pixels| width.set(pixels));
        let observer = area
            .cast::<Element>()
            .and_then(|area| WidthObserver::observe(area, on_resize));
        move || drop(observer)
    });
    *width
}
