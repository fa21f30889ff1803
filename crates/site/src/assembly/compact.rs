//! Reorders and merges the functions of a WebAssembly module, so that it compresses better.
//!
//! gzip finds repetitions only within 32 KiB. The instances of a generic function are nearly equal,
//! but wasm-bindgen sorts functions by size, which scatters them. Sorting by name reunites them.

use crate::Result;
use std::collections::HashMap;
use std::convert::Infallible;
use wasm_encoder::reencode::{self, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{
    CodeSectionReader, CustomSectionReader, FunctionBody, FunctionSectionReader, KnownCustom, Name,
    Parser, Payload, TypeRef,
};

/// Returns an equivalent module without duplicate functions and without custom sections.
pub fn compact(wasm: &[u8]) -> Result<Vec<u8>> {
    let (imports, mut functions) = read_functions(wasm)?;
    functions.sort_by_key(|function| (function.name, function.body.as_bytes()));

    let mut layout = Layout::default();
    let mut indexes_by_code = HashMap::new();
    for function in functions {
        let next = imports + u32::try_from(layout.functions.len())?;
        let code = (function.type_index, function.body.as_bytes());
        let index = *indexes_by_code.entry(code).or_insert(next);
        layout.new_indexes.insert(function.index, index);
        if index == next {
            layout.functions.push(function);
        }
    }
    let mut module = Module::new();
    layout.parse_core_module(&mut module, Parser::new(0), wasm)?;
    Ok(module.finish())
}

struct Function<'w> {
    index: u32,
    /// The name without its hash, which all instances of a generic function share.
    name: &'w str,
    type_index: u32,
    body: FunctionBody<'w>,
}

/// Returns the number of imported functions, which have the first indexes, and the other functions.
fn read_functions(wasm: &[u8]) -> wasmparser::Result<(u32, Vec<Function<'_>>)> {
    let (mut imports, mut types, mut bodies) = (0, Vec::new(), Vec::new());
    let mut names = HashMap::new();
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    imports += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::FunctionSection(section) => {
                types = section.into_iter().collect::<wasmparser::Result<_>>()?;
            }
            Payload::CodeSectionEntry(body) => bodies.push(body),
            Payload::CustomSection(section) => names.extend(read_names(&section)?),
            _ => {}
        }
    }
    let function = |((index, type_index), body)| {
        let name: &str = names.get(&index).unwrap_or(&"");
        Function {
            index,
            name: name.rsplit_once("::h").map_or(name, |(path, _)| path),
            type_index,
            body,
        }
    };
    let functions = (imports..).zip(types).zip(bodies).map(function);
    Ok((imports, functions.collect()))
}

/// Returns the function names that a section has, with their indexes.
fn read_names<'w>(section: &CustomSectionReader<'w>) -> wasmparser::Result<Vec<(u32, &'w str)>> {
    if let KnownCustom::Name(subsections) = section.as_known() {
        for subsection in subsections {
            if let Name::Function(names) = subsection? {
                let names = names.into_iter();
                return names
                    .map(|name| name.map(|name| (name.index, name.name)))
                    .collect();
            }
        }
    }
    Ok(Vec::new())
}

/// The functions to write, in order, and the new index for each old index.
#[derive(Default)]
struct Layout<'w> {
    functions: Vec<Function<'w>>,
    new_indexes: HashMap<u32, u32>,
}

type ReencodeResult<T = ()> = std::result::Result<T, reencode::Error>;

impl Reencode for Layout<'_> {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> ReencodeResult<u32> {
        // Imports keep their indexes.
        Ok(self.new_indexes.get(&old).copied().unwrap_or(old))
    }

    fn parse_function_section(
        &mut self,
        types: &mut FunctionSection,
        _: FunctionSectionReader<'_>,
    ) -> ReencodeResult {
        for function in &self.functions {
            types.function(function.type_index);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        _: CodeSectionReader<'_>,
    ) -> ReencodeResult {
        for function in std::mem::take(&mut self.functions) {
            self.parse_function_body(code, function.body)?;
        }
        Ok(())
    }

    fn parse_custom_section(
        &mut self,
        _: &mut Module,
        _: CustomSectionReader<'_>,
    ) -> ReencodeResult {
        Ok(())
    }
}
