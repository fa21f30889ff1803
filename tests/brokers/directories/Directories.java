import java.io.File;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Generates settings files, and asks a broker's own classes which directories each one names.
 * It creates none of those directories. The classes differ between versions, hence the reflection.
 *
 * <p>Arguments: VERSION SEED COUNT OUTPUT. Each line of the output is a JSON array of the version,
 * the file, and its directories or null if the broker rejects it.
 */
public final class Directories {
    private static final String STORE = "org.apache.rocketmq.store.";
    private static final String ZOOKEEPER = "broker.id=1\nzookeeper.connect=localhost:2181\n";
    private static final String KRAFT = "node.id=1\nprocess.roles=broker\n"
        + "controller.quorum.voters=2@localhost:9093\ncontroller.listener.names=SSL\n";

    private final Random random;

    private Directories(long seed) {
        random = new Random(seed);
    }

    public static void main(String[] arguments) throws Exception {
        boolean isKafka = arguments[0].startsWith("kafka");
        Directories generator = new Directories(Long.parseLong(arguments[1]));
        Path file = Files.createTempFile("settings", ".properties");
        List<String> rows = new ArrayList<>();
        while (rows.size() < Integer.parseInt(arguments[2])) {
            String text = isKafka ? generator.kafkaFile() : generator.rocketMqFile();
            Files.writeString(file, text, StandardCharsets.UTF_8);
            List<?> paths = isKafka ? ofKafka(file) : ofRocketMq(file);
            String answer = paths == null ? "null" : paths.stream()
                .map(path -> quote(new File((String) path).getPath()))
                .sorted().distinct().collect(Collectors.joining(",", "[", "]"));
            rows.add("[" + quote(arguments[0]) + "," + quote(text) + "," + answer + "]");
        }
        Files.delete(file);
        Files.write(Path.of(arguments[3]), rows);
        System.exit(0);
    }

    private String kafkaFile() {
        return ZOOKEEPER + pick(KRAFT, KRAFT, KRAFT, KRAFT, "") + line("log.dirs", 3)
            + line("log.dir", 2) + line("metadata.log.dir", 1) + pick("", "", line("log.dirs", 2));
    }

    private String rocketMqFile() {
        return "brokerName=broker-a\n" + line("storePathRootDir", 1) + line("storePathCommitLog", 3)
            + line("readOnlyCommitLogStorePaths", 2) + line("storePathConsumeQueue", 1)
            + pick("", "", "", line("storePathCommitLog", 2));
    }

    private String line(String key, int maxPaths) {
        StringBuilder value = new StringBuilder(path());
        for (int more = random.nextInt(maxPaths); more > 0; more--) {
            value.append(pick(",", ",", ",", ", ", " ,", ",,", ",\\\n  ", ";")).append(path());
        }
        value.append(pick("", "", "", "", " ", " ", "\t", ",", " # disk", "\\u00a0"));
        String capitalized = Character.toUpperCase(key.charAt(0)) + key.substring(1);
        return pick(key, key, key, key, "  " + key, "#" + key, capitalized)
            + pick("=", "=", " = ", ":", " ", "=\\ ") + (random.nextInt(25) == 0 ? "" : value)
            + pick("\n", "\n", "\r\n");
    }

    private String path() {
        return pick("/data", "/data", "/mnt//disk", "data", "./data", "~/data", "\"/data", "D:\\\\")
            + random.nextInt(100)
            + pick("", "", "/", "/log", "/my log", "/\u6570\u636e", "/\\u6570", "/voil\u00e0",
                "\\temp", "\\\\", "/../log");
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static List<?> ofKafka(Path file) throws Exception {
        Object properties = Class.forName("org.apache.kafka.common.utils.Utils")
            .getMethod("loadProps", String.class).invoke(null, file.toString());
        Class<?> type = Class.forName("kafka.server.KafkaConfig");
        Object config;
        try {
            config = type.getMethod("fromProps", Properties.class, boolean.class)
                .invoke(null, properties, false);
        } catch (InvocationTargetException rejection) {
            if (rejection.getCause() instanceof RuntimeException) {
                return null;
            }
            throw rejection;
        }
        List<Object> paths = items(call(config, "logDirs"));
        boolean knowsKraft = List.of(type.getMethods()).stream()
            .anyMatch(method -> method.getName().equals("processRoles"));
        if (knowsKraft && !items(call(config, "processRoles")).isEmpty()) {
            paths.add(call(config, "metadataLogDir"));
        }
        return paths;
    }

    private static List<?> ofRocketMq(Path file) throws Exception {
        Properties properties = new Properties();
        try (InputStream bytes = Files.newInputStream(file)) {
            properties.load(bytes);
        }
        Object config = create(STORE + "config.MessageStoreConfig");
        Class.forName("org.apache.rocketmq.common.MixAll")
            .getMethod("properties2Object", Properties.class, Object.class)
            .invoke(null, properties, config);
        // The store's constructor would create the directories.
        Class<?> type = Class.forName(STORE + "DefaultMessageStore");
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        Object store = unsafe.getMethod("allocateInstance", Class.class)
            .invoke(field(unsafe, "theUnsafe").get(null), type);
        field(type, "messageStoreConfig").set(store, config);
        field(type, "brokerConfig").set(store, create("org.apache.rocketmq.common.BrokerConfig"));
        Object log = Class.forName(STORE + "CommitLog").getConstructors()[0].newInstance(store);
        Object queue = field(log.getClass(), "mappedFileQueue").get(log);

        List<Object> paths = new ArrayList<>(List.of(call(config, "getStorePathRootDir")));
        if (queue.getClass().getSimpleName().equals("MappedFileQueue")) {
            paths.add(field(queue.getClass(), "storePath").get(queue));
            return paths;
        }
        for (String name : List.of("getPaths", "getReadonlyPaths")) {
            Method method = queue.getClass().getDeclaredMethod(name);
            method.setAccessible(true);
            paths.addAll(items(method.invoke(queue)));
        }
        return paths;
    }

    /** Returns the items of a Java or Scala collection. */
    private static List<Object> items(Object collection) throws Exception {
        Object items = collection instanceof Collection ? collection
            : Class.forName("scala.jdk.javaapi.CollectionConverters")
                .getMethod("asJavaCollection", Class.forName("scala.collection.Iterable"))
                .invoke(null, collection);
        return new ArrayList<>((Collection<?>) items);
    }

    private static Object create(String type) throws Exception {
        return Class.forName(type).getConstructor().newInstance();
    }

    private static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static Field field(Class<?> type, String name) throws Exception {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static String quote(String text) {
        return text.chars()
            .mapToObj(c -> c < ' ' || c > '~' || c == '"' || c == '\\'
                ? String.format("\\u%04x", c) : Character.toString(c))
            .collect(Collectors.joining("", "\"", "\""));
    }
}
