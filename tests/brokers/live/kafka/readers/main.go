// Reads partitions from their start with sarama.
// xtask/laboratory/src/live/readers.rs has the formats.
//
// Usage: sarama-reader BROKER ISOLATION_LEVEL TOPIC:PARTITION:LAST_OFFSET...
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

const stalled = 15 * time.Second

func sizeOf(field []byte) int {
	if field == nil {
		return -1
	}
	return len(field)
}

func read(consumer sarama.Consumer, argument string, out io.Writer) error {
	var topic string
	var number int32
	var lastOffset int64
	fields := strings.ReplaceAll(argument, ":", " ")
	if _, err := fmt.Sscan(fields, &topic, &number, &lastOffset); err != nil {
		return err
	}
	partition, err := consumer.ConsumePartition(topic, number, sarama.OffsetOldest)
	if err != nil {
		return err
	}
	defer partition.AsyncClose()
	for offset := int64(-1); offset < lastOffset; {
		select {
		case record := <-partition.Messages():
			if record == nil {
				return fmt.Errorf("it ends after offset %d", offset)
			}
			offset = record.Offset
			_, err := fmt.Fprintf(out, "%s-%d %d %d %d %d\n%s%s", topic, number, offset,
				record.Timestamp.UnixMilli(), sizeOf(record.Key), sizeOf(record.Value),
				record.Key, record.Value)
			if err != nil {
				return err
			}
		case err := <-partition.Errors():
			return err
		case <-time.After(stalled):
			return fmt.Errorf("it stays after offset %d", offset)
		}
	}
	return nil
}

func main() {
	config := sarama.NewConfig()
	config.Consumer.Return.Errors = true
	config.Consumer.MaxWaitTime = 20 * time.Millisecond
	if os.Args[2] == "read_committed" {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer, err := sarama.NewConsumer([]string{os.Args[1]}, config)
	if err != nil {
		log.Fatal(err)
	}
	out := bufio.NewWriter(os.Stdout)
	for _, argument := range os.Args[3:] {
		// The other partitions are still read and compared.
		if err := read(consumer, argument, out); err != nil {
			log.Print(argument, ": ", err)
		}
	}
	if err := out.Flush(); err != nil {
		log.Fatal(err)
	}
}
