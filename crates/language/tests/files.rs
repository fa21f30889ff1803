//! Each file of texts leads a reader to the tests of its subject.

use fixtures::root;
use std::fs;

#[test]
fn every_file_of_texts_names_tests_that_exist() {
    let folders = fs::read_dir(root().join("crates/texts/data")).unwrap();
    let files = folders.flat_map(|folder| fs::read_dir(folder.unwrap().path()).unwrap());
    let files = Vec::from_iter(files.map(|file| file.unwrap().path()));
    assert!(!files.is_empty());
    for file in files {
        let text = fs::read_to_string(&file).unwrap();
        let tests = text.lines().find_map(|it| it.strip_prefix("# Tests: "));
        let tests = tests.unwrap_or_else(|| panic!("{file:?} has no line `# Tests: …`"));
        for test in tests.split(", ") {
            let source = fs::read_to_string(root().join(test)).unwrap_or_default();
            assert!(source.contains("#[test]"), "{file:?} names {test}");
        }
    }
}
