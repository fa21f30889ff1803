//! The iterator over the runs of a sorted map.

/// Yields the `front`, every item of the `runs`, and the `back`. Unlike a chain of standard
/// adapters, it has no specialised methods to compile for each type.
#[derive(Clone)]
pub(crate) struct Entries<Runs, Run> {
    pub(super) front: Run,
    pub(super) runs: Runs,
    pub(super) back: Run,
}

impl<Runs, Run: Default> Entries<Runs, Run> {
    pub(super) fn of(runs: Runs) -> Self {
        Self {
            front: Run::default(),
            runs,
            back: Run::default(),
        }
    }
}

impl<Runs, Run> Iterator for Entries<Runs, Run>
where
    Runs: Iterator<Item: IntoIterator<IntoIter = Run>>,
    Run: Iterator,
{
    type Item = Run::Item;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(item) = self.front.next() {
                return Some(item);
            }
            match self.runs.next() {
                Some(run) => self.front = run.into_iter(),
                None => return self.back.next(),
            }
        }
    }
}

impl<Runs, Run> DoubleEndedIterator for Entries<Runs, Run>
where
    Runs: DoubleEndedIterator<Item: IntoIterator<IntoIter = Run>>,
    Run: DoubleEndedIterator,
{
    fn next_back(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(item) = self.back.next_back() {
                return Some(item);
            }
            match self.runs.next_back() {
                Some(run) => self.back = run.into_iter(),
                None => return self.front.next_back(),
            }
        }
    }
}
