//! Embeds the zip file of a capsule (a saved analysis) in the standalone HTML page, and extracts it
//! again.
//!
//! `crates/site/src/assembly/standalone.rs` builds the page with an empty slot, and
//! `crates/site/src/assembly/alone.js` reads the slot in the browser.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

/// The opening tag of the HTML element that holds the embedded zip file. The content ends at the
/// next tag. This text must not occur earlier in the page.
const SLOT_TAG: &str = r#"<script type="text/plain" id="capsule-inside">"#;

/// Returns the HTML page with `zip` embedded in base64, replacing any earlier zip. Returns `None`
/// if the page has no element for a zip.
pub fn embed_zip_in_html(page: &str, zip: &[u8]) -> Option<String> {
    let (before, _, after) = split_html_around_embedded_zip(page)?;
    Some([before, SLOT_TAG, &BASE64_STANDARD.encode(zip), after].concat())
}

/// Returns the zip file embedded in the HTML page. Returns `None` if the element that holds the zip
/// is missing, empty or not valid base64.
pub fn extract_zip_from_html(page: &str) -> Option<Vec<u8>> {
    let (_, inside, _) = split_html_around_embedded_zip(page)?;
    let zip = BASE64_STANDARD.decode(inside).ok()?;
    (!zip.is_empty()).then_some(zip)
}

fn split_html_around_embedded_zip(page: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = page.split_once(SLOT_TAG)?;
    let (inside, after) = rest.split_at_checked(rest.find('<')?)?;
    Some((before, inside, after))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = r#"<p>before</p>
<script type="text/plain" id="capsule-inside"></script>
<script>after()</script>"#;

    #[test]
    fn an_embedded_zip_is_extracted_unchanged_and_cannot_inject_markup() {
        // Base64 keeps markup in the content from reaching the page.
        let zip = b"PK</script><img onerror=alert(1)>";
        let filled = embed_zip_in_html(PAGE, zip).unwrap();
        assert_eq!(extract_zip_from_html(&filled).unwrap(), zip);
        assert_eq!(filled.matches("</script>").count(), 2);
        assert!(!filled.contains("onerror"));

        // Embedding a second zip file replaces the first.
        let again = embed_zip_in_html(&filled, b"another").unwrap();
        assert_eq!(extract_zip_from_html(&again).unwrap(), b"another");
        assert_eq!(embed_zip_in_html(&again, b"").unwrap(), PAGE);
    }

    #[test]
    fn a_missing_empty_or_invalid_slot_gives_none() {
        assert_eq!(embed_zip_in_html("<p>a report</p>", b"zip"), None);
        assert_eq!(extract_zip_from_html("<p>a report</p>"), None);
        assert_eq!(extract_zip_from_html(PAGE), None);
        assert_eq!(
            extract_zip_from_html(&PAGE.replace("></script>\n", ">?</script>\n")),
            None
        );
        assert_eq!(embed_zip_in_html(SLOT_TAG, b"zip"), None);
    }
}
