package oracle;

import static oracle.FieldStores.RECORD;

import java.nio.charset.StandardCharsets;

/** What the page's lessons ask about: the store of {@link FieldStores} with all dispatched, so that a learner can count in his head. */
final class LessonCases {
    private static final String[] LOG = {
        "commitlog/00000000000000000000", "commitlog/00000000000000008192", "commitlog/00000000000000024576",
    };

    private LessonCases() { }

    static void addTo(Scenarios.Adder add) {
        add.add("lesson-start-file", "orders-crash", "the checkpoint's three times differ, and the margin changes the start file", s ->
            s.checkpoint(Gen.BASE_TIME + 100_000, Gen.BASE_TIME + 78_000, Gen.BASE_TIME + 119_000, "the queues were flushed first"));
        add.add("lesson-hole", "field-full", "the second log file is lost", s -> s.delete(LOG[1], "lost"));
        add.add("lesson-clean-flag", "field-full", "a body bit flipped in the first file, abort absent", s -> {
            s.flip(LOG[0], 20L * RECORD + 88, "body bit flip");
            s.abort(false);
        });
        add.add("lesson-page-lost", "field-full", "the last file's second page was never written to disk", s ->
            s.zero(LOG[2], 4096, 4096, "power lost before it was flushed"));
        add.add("lesson-cleaned", "field-full", "retention took the first log file, and a group had read ten messages", s -> {
            s.delete(LOG[0], "retention");
            s.create("config/consumerOffset.json", "{\"offsetTable\":{\"abc@reports\":{0:10}}}".getBytes(StandardCharsets.UTF_8), "ten were read");
        });
        add.add("lesson-broadcast", "field-full", "a broadcasting client's own positions, stopped in order", s -> {
            s.create(".rocketmq_offsets/10.0.0.7@DEFAULT/screens/offsets.json",
                "{\"offsetTable\":{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"abc\"}:120}}".getBytes(StandardCharsets.UTF_8), "a client's own");
            s.abort(false);
        });
    }
}
