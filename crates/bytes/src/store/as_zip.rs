//! Writes zip files. [`super::archive`] reads them.

use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, Error, ZipArchiveWriter};
use std::io::Write;

/// The Deflate compression level.
const LEVEL: u8 = 6;

/// The earliest date that a zip file can store, in Unix seconds. All entries get this date, so that
/// the output is reproducible.
const YEAR_1980: i64 = 315_532_800;

/// Writes a zip file with the given entries, each a name and its content.
pub fn write_zip(files: &[(&str, &[u8])], to: impl Write) -> Result<(), Error> {
    let mut zip = ZipArchiveWriter::new(to);
    for (name, bytes) in files {
        let file = zip
            .new_file(*name)
            .last_modified(UtcDateTime::from_unix(YEAR_1980));
        let (mut entry, config) = file
            .compression_method(CompressionMethod::DEFLATE)
            .start()?;
        let mut plain = config.wrap(std::io::sink());
        plain.write_all(bytes)?;
        let (_, descriptor) = plain.finish()?;
        entry.write_all(&miniz_oxide::deflate::compress_to_vec(bytes, LEVEL))?;
        entry.finish(descriptor)?;
    }
    zip.finish()?;
    Ok(())
}
