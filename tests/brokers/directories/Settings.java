import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lists the settings of a broker's own configuration classes, with their defaults.
 *
 * <p>Arguments: VERSION OUTPUT. Each line of the output has a setting and its default, separated by
 * a tab. The default is empty if there is none, or if it depends on the host.
 */
public final class Settings {
    private static final List<String> ROCKETMQ = List.of(
        "org.apache.rocketmq.store.config.MessageStoreConfig",
        "org.apache.rocketmq.common.BrokerConfig");
    private static final String HOST_SPECIFIC =
        "brokerName|brokerIP.|rocketmqHome|namesrvAddr|.*Thread.*";

    private Settings() {
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> defaults = arguments[0].startsWith("kafka") ? ofKafka() : ofRocketMq();
        List<String> rows = new ArrayList<>();
        defaults.forEach((key, value) ->
            rows.add(key + "\t" + (value == null || key.matches(HOST_SPECIFIC) ? "" : value)));
        Files.write(Path.of(arguments[1]), rows);
        System.exit(0);
    }

    private static Map<String, Object> ofKafka() throws Exception {
        Object definition = Class.forName("kafka.server.KafkaConfig")
            .getMethod("configDef").invoke(null);
        Map<?, ?> keys = (Map<?, ?>) call(definition, "configKeys");
        Map<?, ?> values = (Map<?, ?>) call(definition, "defaultValues");
        Map<String, Object> defaults = new TreeMap<>();
        for (Object key : keys.keySet()) {
            Object value = values.get(key);
            defaults.put((String) key,
                value instanceof List ? value.toString().replaceAll("[\\[\\] ]", "") : value);
        }
        return defaults;
    }

    /** The broker calls each setter whose name matches a key ({@code MixAll#properties2Object}). */
    private static Map<String, Object> ofRocketMq() throws Exception {
        Map<String, Object> defaults = new TreeMap<>();
        for (String name : ROCKETMQ) {
            Object config = Class.forName(name).getConstructor().newInstance();
            for (Method method : config.getClass().getMethods()) {
                String setter = method.getName();
                if (setter.startsWith("set") && method.getParameterCount() == 1) {
                    String key = Character.toLowerCase(setter.charAt(3)) + setter.substring(4);
                    defaults.put(key, fieldValue(config, key));
                }
            }
        }
        return defaults;
    }

    private static Object fieldValue(Object config, String key) throws Exception {
        for (Class<?> type = config.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equalsIgnoreCase(key)) {
                    field.setAccessible(true);
                    return field.get(config);
                }
            }
        }
        return null;
    }

    private static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }
}
