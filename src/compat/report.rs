//! Keeps the released names in `report` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod consequences {
    pub use crate::report::consequences::AuthorNotes as Words;
    use crate::report::consequences::AuthorNotes;

    #[doc(hidden)]
    impl AuthorNotes {
        pub fn said(&self) -> impl Iterator<Item = (&'static str, &str)> {
            self.sections()
        }
    }
}

pub(crate) mod loss_export {
    pub use crate::report::loss_export::ExportFormat as Lines;
}

pub(crate) mod root {
    pub use crate::compat::saved_picture::{PictureOptions, saved_picture, timeline_svg};
    pub use crate::evidence::inputs;
    use crate::report::Format;
    pub use crate::report::{
        ReportOptions as Wanted, consequences as aftermath, loss_export as loss_lines,
    };

    #[doc(hidden)]
    impl Format {
        pub fn of(name: &str) -> Option<Self> {
            Self::from_file_name(name)
        }
    }
}

pub(crate) mod script {
    pub use crate::report::script::write_script_zip as zip;
}
