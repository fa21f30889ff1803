//! Intermediate results that the simulations of one store and of its edited copies share.

use std::any::Any;
use std::cell::RefCell;
use std::rc::Rc;

/// Holds one value of each type. Clones share their values, so the user of a value must check that
/// it applies to the files at hand.
#[derive(Clone, Default)]
pub struct Memo(Rc<RefCell<Vec<Rc<dyn Any>>>>);

impl Memo {
    /// Returns the value of type `T`, which is created on first use.
    pub fn get<T: Any + Default>(&self) -> Rc<T> {
        let mut values = self.0.borrow_mut();
        if let Some(value) = values
            .iter()
            .find_map(|value| value.clone().downcast().ok())
        {
            return value;
        }
        let value = Rc::new(T::default());
        values.push(value.clone());
        value
    }
}
