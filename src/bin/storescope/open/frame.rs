//! A message in bytes, as `worker.js` packs it too: the length of its JSON (four bytes, little-endian), the JSON, and what goes beside it. From
//! the page that is a long text, to the page a file.

/// None where the message is longer than four bytes can tell.
pub fn pack(message: &str, beside: &[u8]) -> Option<Vec<u8>> {
    let length = u32::try_from(message.len()).ok()?.to_le_bytes();
    Some([&length, message.as_bytes(), beside].concat())
}

/// The message, and the text beside it.
pub fn unpack(frame: &[u8]) -> Option<(&str, &str)> {
    let (length, rest) = frame.split_first_chunk()?;
    let length = usize::try_from(u32::from_le_bytes(*length)).ok()?;
    str::from_utf8(rest).ok()?.split_at_checked(length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_packed_comes_out_again_and_a_torn_message_is_none() {
        let (message, text) = ("{\"Open\":1}", "商店");
        let frame = pack(message, text.as_bytes()).unwrap();
        assert_eq!(unpack(&frame), Some((message, text)));
        for length in 0..frame.len() - text.len() {
            assert!(unpack(&frame[..length]).is_none(), "{length}");
        }
    }
}
