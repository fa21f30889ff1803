//! Checks that only Linux is asked where the holes of a file are.

use super::sources::{PRODUCT, sources_without_tests};

/// From an offset inside data, `SEEK_DATA` on macOS returns the next data region. With that
/// behaviour emulated, an undamaged store lost 24,275 messages, and `--revert` wrote zeros over
/// intact records.
#[test]
fn holes_are_sought_only_on_linux() {
    let mut seeks = 0;
    for (name, source) in sources_without_tests(&PRODUCT) {
        let lines: Vec<&str> = source.lines().map(str::trim).collect();
        for (index, line) in lines.iter().enumerate() {
            if !line.contains("SeekFrom::Data") && !line.contains("SeekFrom::Hole") {
                continue;
            }
            let before = &lines[..index];
            let function = before.iter().rposition(|it| it.contains("fn ")).unwrap();
            let attribute = lines[function - 1];
            assert_eq!(
                attribute, r#"#[cfg(target_os = "linux")]"#,
                "{name}: {line}"
            );
            seeks += 1;
        }
    }
    assert!(seeks > 0);
}
