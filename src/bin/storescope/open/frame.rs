//! Encodes one message between the page and a worker process. `worker.js` uses the same layout.
//!
//! | bytes | content |
//! |---|---|
//! | 4 | the length of the JSON, little-endian |
//! | that length | the JSON message |
//! | the rest | an attachment: a long text in a request, a file in a response |

/// Builds a frame. Returns `None` if the length of the message does not fit into four bytes.
pub fn encode_frame(message: &str, attachment: &[u8]) -> Option<Vec<u8>> {
    let length = u32::try_from(message.len()).ok()?.to_le_bytes();
    Some([&length, message.as_bytes(), attachment].concat())
}

/// Splits a frame into its JSON message and its text attachment. Returns `None` if the frame is
/// malformed.
pub fn decode_frame(frame: &[u8]) -> Option<(&str, &str)> {
    let (length, rest) = frame.split_first_chunk()?;
    let length = usize::try_from(u32::from_le_bytes(*length)).ok()?;
    str::from_utf8(rest).ok()?.split_at_checked(length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_round_trip_and_truncated_frames_are_rejected() {
        let (message, text) = ("{\"Open\":1}", "商店");
        let frame = encode_frame(message, text.as_bytes()).unwrap();
        assert_eq!(decode_frame(&frame), Some((message, text)));
        for length in 0..frame.len() - text.len() {
            assert!(decode_frame(&frame[..length]).is_none(), "{length}");
        }
    }
}
