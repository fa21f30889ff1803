//! Keeps the released names in `analysis` working; see `docs/development/library.md`.

pub use crate::course::simulation::simulate_figure;

mod guard {
    use crate::advice::GuardVerdict;
    use crate::analysis::Analysis;
    use crate::broker::BadRequest;
    use crate::lab::SimulationError;
    use crate::model::Progress;
    use crate::model::result::destruction::Destruction;

    #[doc(hidden)]
    impl Analysis {
        pub fn for_guard(&self) -> Self {
            self.guard().partial
        }
        pub fn guard_verdict(
            &self,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<GuardVerdict, SimulationError> {
            self.guard().verdict(progress)
        }
        pub fn destruction(
            &self,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<Destruction, SimulationError> {
            Ok(self.guard().verdict(progress)?.destruction)
        }
        pub fn has_crashed(&self) -> Result<bool, BadRequest> {
            self.guard().has_crashed()
        }
        pub fn deletes_expired_files(&self) -> Result<bool, BadRequest> {
            self.guard().deletes_expired_files()
        }
    }
}
