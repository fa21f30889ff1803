//! A .zip inside the page: one .html that opens from disk and shows what is in it.
//!
//! Not here: the page (`build/site/standalone.rs` makes it, with an empty place), and how it finds what is in it (`build/site/alone.js`).

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

/// The place begins with it and ends with the next tag. There is no such text in what comes before.
const PLACE: &str = r#"<script type="text/plain" id="capsule-inside">"#;

/// What lay there before goes. None where this is not the page.
pub fn put_in(page: &str, zip: &[u8]) -> Option<String> {
    let (before, _, after) = around(page)?;
    Some([before, PLACE, &BASE64_STANDARD.encode(zip), after].concat())
}

/// None where the place is empty, or holds what nobody put there with [`put_in`].
pub fn take_out(page: &str) -> Option<Vec<u8>> {
    let (_, inside, _) = around(page)?;
    let zip = BASE64_STANDARD.decode(inside).ok()?;
    (!zip.is_empty()).then_some(zip)
}

fn around(page: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = page.split_once(PLACE)?;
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
    fn what_is_put_into_the_page_comes_out_again_and_the_page_stays_as_it_is() {
        // Whatever it says, it says it in letters and digits.
        let zip = b"PK</script><img onerror=alert(1)>";
        let filled = put_in(PAGE, zip).unwrap();
        assert_eq!(take_out(&filled).unwrap(), zip);
        assert_eq!(filled.matches("</script>").count(), 2);
        assert!(!filled.contains("onerror"));

        // The next one takes its place.
        let again = put_in(&filled, b"another").unwrap();
        assert_eq!(take_out(&again).unwrap(), b"another");
        assert_eq!(put_in(&again, b"").unwrap(), PAGE);
    }

    #[test]
    fn another_page_has_no_place_and_an_empty_one_nothing_to_take() {
        assert_eq!(put_in("<p>a report</p>", b"zip"), None);
        assert_eq!(take_out("<p>a report</p>"), None);
        assert_eq!(take_out(PAGE), None);
        assert_eq!(
            take_out(&PAGE.replace("></script>\n", ">?</script>\n")),
            None
        );
        assert_eq!(put_in(PLACE, b"zip"), None);
    }
}
