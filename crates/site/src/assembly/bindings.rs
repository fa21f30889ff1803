//! Generates the JavaScript bindings of the site's WebAssembly modules.
//!
//! wasm-bindgen runs as a library, so its version is the one in `Cargo.lock` and there is no tool
//! to install. wasm-opt is not used: the newest version saves less than 1% of the download, and the
//! versions in Linux distributions cannot read what rustc writes.

use super::compact::compact;
use crate::{Result, modules::Profile};
use std::path::{Path, PathBuf};
use std::{fs, thread};
use wasm_bindgen_cli_support::Bindgen;

/// Writes `NAME.js` and `NAME_bg.wasm` into `site` for each module, in parallel.
pub fn write(modules: &[PathBuf], site: &Path, profile: Profile) -> Result<()> {
    thread::scope(|scope| {
        let bind = |module| {
            generate_module_bindings(module, site, profile).map_err(|error| error.to_string())
        };
        let threads: Vec<_> = modules
            .iter()
            .map(|module| scope.spawn(move || bind(module)))
            .collect();
        for thread in threads {
            thread.join().map_err(|_| "wasm-bindgen panicked")??;
        }
        Ok(())
    })
}

fn generate_module_bindings(module: &Path, site: &Path, profile: Profile) -> Result<()> {
    let mut bindgen = Bindgen::new();
    bindgen
        .input_path(module)
        .web(true)?
        .typescript(false)
        // Function names are a third of a module. `compact` sorts by them, and then removes them.
        .remove_name_section(profile != Profile::Release)
        .remove_producers_section(true)
        .generate(site)?;
    if profile == Profile::Release {
        let file = site.join(format!("{}_bg.wasm", bindgen.stem()?));
        fs::write(&file, compact(&fs::read(&file)?)?)?;
    }
    Ok(())
}
