//! Keeps the released names in `store` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod archive {
    use crate::store::archive::SkipReason;
    pub use crate::store::archive::{
        ArchiveDamage as Damage, ArchiveError as Refused, ArchiveFormat as Kind,
        OpenedArchive as Unpacked, SkipReason as LeftOut, SkippedEntries as Left,
    };

    #[doc(hidden)]
    impl SkipReason {
        pub fn word(self) -> &'static str {
            self.as_str()
        }
    }
}

#[cfg(not(target_arch = "wasm32"))]
pub(crate) mod disk {
    pub use crate::store::disk::{contains_path as reaches, list_two_levels_of_names as outline};
}

pub(crate) mod find {
    pub use crate::store::find::{SearchResult as Sought, parse_search_term as needle};
}

pub(crate) mod in_page {
    pub use crate::store::in_page::{
        embed_zip_in_html as put_in, extract_zip_from_html as take_out,
    };
}

pub(crate) mod overlay {
    pub use crate::store::overlay::LastUsedFileReadBuffer as LastFile;
    use crate::store::overlay::{FileNo, Overlay};
    use crate::store::{ReadAt, StorePath};
    use std::rc::Rc;

    #[doc(hidden)]
    impl Overlay {
        pub fn keep_aside(&mut self, path: StorePath, bytes: Rc<dyn ReadAt>) -> FileNo {
            self.add_scratch_file(path, bytes)
        }
        pub fn put_below(&mut self, file: FileNo, bytes: Rc<dyn ReadAt>) {
            self.replace_file_content(file, bytes)
        }
    }
}

pub(crate) mod partial_file {
    pub use crate::store::partial_file::{AvailableRange as Piece, PartialFile as Pieces};
}

pub(crate) mod root {
    pub use crate::store::{
        DirEntry as Entry, DiskUsage as Disk, MemoryFileWithMtime as Dated, ReadWindow as Window,
        partial_file as pieces,
    };
    use crate::store::{DiskUsage, Store};
    use std::any::Any;
    use std::rc::Rc;

    #[doc(hidden)]
    impl Store {
        pub fn lie_on(&mut self, disk: Option<DiskUsage>) {
            self.set_disk_usage(disk)
        }
        pub fn tell(&mut self, results: Rc<dyn Any>) {
            self.attach_precomputed_results(results)
        }
        pub fn told<T: 'static>(&self) -> Option<&T> {
            self.precomputed_results()
        }
    }
}

pub(crate) mod stripes {
    use crate::store::ReadAt;
    pub use crate::store::stripes::{
        HEADER_BYTES as HEAD, MAX_RECORD_BYTES as LONGEST, ParallelScan as Stripes,
        ParallelScanLookup as Offer, ScanBuffer as Sight, ScanProgress as Noted, ScanTask as Task,
        ScanThreadPool as Threads, StripeResults as Crew, StripeScanState as Walk,
        VerifiedRecordRange as Stretch,
    };
    use crate::store::stripes::{ParallelScan, RecordScanner, ScanBuffer, ScanProgress};
    pub use StripeScanner as Look;
    use std::ops::Range;

    /// The released form of [`RecordScanner`]. Every record scanner implements it.
    #[doc(hidden)]
    pub trait StripeScanner: Send + Sync {
        fn first_in(&self, bytes: &[u8], offset: u64) -> Option<usize>;
        fn note(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress;
        fn in_words(&self) -> String;
        fn has_independent_records(&self) -> bool {
            false
        }
        fn excerpts(&self, _output: &[u8], _visit: &mut dyn FnMut(u64, &[u8])) {}
    }

    impl<S: RecordScanner> StripeScanner for S {
        fn first_in(&self, bytes: &[u8], offset: u64) -> Option<usize> {
            self.find_first_record(bytes, offset)
        }
        fn note(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress {
            self.scan_records(buffer, output)
        }
        fn in_words(&self) -> String {
            self.serialize_for_worker()
        }
        fn has_independent_records(&self) -> bool {
            RecordScanner::has_independent_records(self)
        }
        fn excerpts(&self, output: &[u8], visit: &mut dyn FnMut(u64, &[u8])) {
            self.for_each_excerpt(output, visit);
        }
    }

    impl RecordScanner for dyn StripeScanner {
        fn find_first_record(&self, bytes: &[u8], offset: u64) -> Option<usize> {
            self.first_in(bytes, offset)
        }
        fn scan_records(&self, buffer: ScanBuffer<'_>, output: &mut Vec<u8>) -> ScanProgress {
            self.note(buffer, output)
        }
        fn serialize_for_worker(&self) -> String {
            self.in_words()
        }
        fn has_independent_records(&self) -> bool {
            StripeScanner::has_independent_records(self)
        }
        fn for_each_excerpt(&self, output: &[u8], visit: &mut dyn FnMut(u64, &[u8])) {
            self.excerpts(output, visit);
        }
    }

    #[doc(hidden)]
    impl ParallelScan {
        pub fn of(file: &dyn ReadAt, scanner: impl StripeScanner + 'static) -> Option<Self> {
            Self::start(file, scanner)
        }
        pub fn of_part(
            file: &dyn ReadAt,
            part: Range<u64>,
            scanner: impl StripeScanner + 'static,
        ) -> Option<Self> {
            Self::start_in_range(file, part, scanner)
        }
    }
}

mod stripes_threads {
    use crate::store::ReadAt;
    use crate::store::stripes::ScanThreadPool;
    use crate::store::stripes::{ScanTask, StripeResults};

    #[doc(hidden)]
    impl ScanThreadPool {
        pub fn crew<F>(file: &F, task: ScanTask, threads: usize) -> Option<StripeResults>
        where
            F: ReadAt + Clone + Send + 'static,
        {
            Self::start_scan(file, task, threads)
        }
    }
}

mod stripes_walk {
    use crate::store::stripes::StripeScanState;
    use crate::store::stripes::VerifiedRecordRange;

    #[doc(hidden)]
    impl StripeScanState {
        pub fn room_for(&mut self, len: usize) -> &mut [u8] {
            self.input_buffer(len)
        }
        pub fn go_on(&mut self) -> Option<&VerifiedRecordRange> {
            self.scan_buffered_bytes()
        }
    }
}

mod window {
    use crate::store::ReadWindow;
    use crate::store::{ReadAt, ReadError};

    #[doc(hidden)]
    impl<'f> ReadWindow<'f> {
        pub fn look(file: &'f dyn ReadAt) -> Self {
            Self::for_point_reads(file)
        }
        pub fn from(&mut self, offset: u64, want: usize) -> Result<&[u8], ReadError> {
            self.bytes_at(offset, want)
        }
        pub fn along(file: &'f dyn ReadAt, files: usize) -> Self {
            Self::with_share_of_memory_budget(file, files)
        }
        pub fn over<'g>(self, file: &'g dyn ReadAt) -> ReadWindow<'g> {
            self.reuse_for(file)
        }
    }
}
