//! The options `-o` and `--force`. The file is checked before the store is read.

use crate::args::CommonArgs;
use crate::output_file::{NULL_DEVICE, OutputFile, OutputRules};
use std::path::PathBuf;

/// The file for a result that can be computed again.
#[derive(clap::Args)]
pub struct OutputOption {
    /// Write to this file, which must be outside the store
    #[arg(id = "output", short, long, value_name = "FILE")]
    pub path: Option<PathBuf>,
}

impl OutputOption {
    /// Returns the file that replaces standard output, if there is one.
    pub fn admit(&self, args: &CommonArgs) -> Result<Option<OutputFile>, String> {
        self.admit_under(&args.output_rules(), args)
    }

    fn admit_under(
        &self,
        rules: &OutputRules,
        args: &CommonArgs,
    ) -> Result<Option<OutputFile>, String> {
        let Some(path) = &self.path else {
            return Ok(None);
        };
        match path.to_str() {
            Some("-" | "/dev/stdout") => Ok(None),
            Some(NULL_DEVICE) => Ok(Some(OutputFile::null_device())),
            _ => rules.admit(&args.local_paths(), path).map(Some),
        }
    }
}

/// The file for a result that may be the only record of a loss.
#[derive(clap::Args)]
pub struct KeptOutputOption {
    #[command(flatten)]
    pub file: OutputOption,
    /// With -o: replace a file that is not empty
    #[arg(long, hide_short_help = true)]
    force: bool,
}

impl KeptOutputOption {
    /// Returns the file that replaces standard output, if there is one.
    pub fn admit(&self, args: &CommonArgs) -> Result<Option<OutputFile>, String> {
        self.file.admit_under(&self.rules(args, true), args)
    }

    pub fn rules(&self, args: &CommonArgs, is_private: bool) -> OutputRules {
        OutputRules {
            keeps_content: !self.force,
            is_private,
            ..args.output_rules()
        }
    }
}
