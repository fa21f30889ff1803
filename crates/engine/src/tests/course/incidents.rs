//! Tests the figures of a full disk, a broadcast client and three replicas.

use super::scenes::{scene, values_of};
use crate::simulation::simulate_figure;
use serde_json::{Value, json};
use storescope_view::course::figure::{DISK_LIMIT, Figure, Look, Stream};

/// Returns a figure, and the values of its last sentence.
fn simulate(section: &str, state: &str) -> (Figure, Value) {
    let figure = simulate_figure(&scene(section, state)).unwrap();
    let values = values_of(figure.frames.last().unwrap().caption.last().unwrap());
    (figure, values)
}

#[test]
fn a_group_misses_payments_only_once_the_disk_has_passed_its_limit() {
    for (days, offset, skipped) in [(1, 1, 0), (2, 1, 0), (3, 3, 2)] {
        let (figure, values) = simulate("retention", &format!("days:{days},returned:1"));
        assert_eq!(
            figure.frames[0].disk_percent > Some(DISK_LIMIT),
            skipped > 0
        );
        assert_eq!(
            values,
            json!({ "committed": 1, "offset": offset, "n": skipped })
        );
        assert_eq!(figure.received(Stream::Pay), days - skipped);
        assert_eq!(figure.received(Stream::Ship), days + 1);
    }
    assert_eq!(
        simulate("retention", "days:3").1,
        json!({ "n": 3, "percent": 89 })
    );
}

#[test]
fn a_broadcast_client_without_its_file_skips_or_repeats() {
    for (state, received, told) in [
        ("from-first:1", 2, json!({ "n": 2 })),
        ("replaced:1", 0, json!({ "offset": 4, "n": 2 })),
        ("replaced:1,from-first:1", 4, json!({ "offset": 0, "n": 2 })),
    ] {
        let (figure, values) = simulate("broadcast", state);
        assert_eq!((figure.received(Stream::Pay), values), (received, told));
    }
}

#[test]
fn the_leader_decides_the_loss_unless_the_copies_are_equal() {
    for (leader, own) in [(1, 8), (2, 6), (3, 4)] {
        for (equalized, kept) in [(0, own), (1, 8)] {
            let (figure, values) = simulate(
                "replicas",
                &format!("leader:{leader},equalized:{equalized}"),
            );
            assert_eq!(figure.received(Stream::Pay), kept);
            let told = ["n", "absent", "truncated"]
                .map(|name| values[name].as_u64().unwrap_or(0) as usize);
            assert_eq!(told, [9 - kept, 1, 8 - kept]);
            for copy in &figure.frames.last().unwrap().replicas {
                let present = copy
                    .iter()
                    .filter(|look| matches!(look, Look::Stored | Look::Rebuilt));
                assert_eq!(present.count(), kept);
            }
        }
    }
}
