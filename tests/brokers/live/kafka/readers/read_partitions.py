"""Reads partitions from their start with kafka-python.

xtask/laboratory/src/live/readers.rs has the formats.

Usage: read_partitions.py BROKER ISOLATION_LEVEL TOPIC:PARTITION:LAST_OFFSET...
"""

import sys
import time

from kafka import KafkaConsumer, TopicPartition

STALLED_SECONDS = 15


def size_of(field: bytes | None) -> int:
    return -1 if field is None else len(field)


def read(broker: str, isolation_level: str, partition: TopicPartition, last_offset: int) -> None:
    consumer = KafkaConsumer(
        bootstrap_servers=broker, isolation_level=isolation_level, fetch_max_wait_ms=20
    )
    try:
        consumer.assign([partition])
        consumer.seek_to_beginning(partition)
        offset, moved_at = -1, time.monotonic()
        while offset < last_offset:
            if time.monotonic() - moved_at > STALLED_SECONDS:
                raise TimeoutError(f"it stays after offset {offset}")
            for record in consumer.poll(timeout_ms=100).get(partition, []):
                offset, moved_at = record.offset, time.monotonic()
                sizes = f"{size_of(record.key)} {size_of(record.value)}"
                line = f"{record.topic}-{record.partition} {offset} {record.timestamp} {sizes}\n"
                sys.stdout.buffer.write(line.encode() + (record.key or b"") + (record.value or b""))
    finally:
        consumer.close()


def main() -> None:
    broker, isolation_level, *partitions = sys.argv[1:]
    for argument in partitions:
        topic, number, last_offset = argument.split(":")
        try:
            read(broker, isolation_level, TopicPartition(topic, int(number)), int(last_offset))
        except Exception as error:  # The other partitions are still read and compared.
            print(f"{topic}-{number}: {error!r}", file=sys.stderr)


if __name__ == "__main__":
    main()
