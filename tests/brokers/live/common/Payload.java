import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/** Message bodies that follow from the message id, so that a reader can verify every byte. */
final class Payload {
    private static final String[] WORDS = {"order", "paid", "shipped", "订单", "cart", "retry"};

    private Payload() {
    }

    static byte[] of(String id, int size) {
        Random random = new Random(id.hashCode());
        StringBuilder text = new StringBuilder(id);
        while (text.length() < size) {
            text.append(' ').append(WORDS[random.nextInt(WORDS.length)]);
            text.append('=').append(random.nextInt(100_000));
        }
        return Arrays.copyOf(text.toString().getBytes(StandardCharsets.UTF_8), size);
    }

    static boolean isIntact(String id, byte[] body) {
        return id != null && body != null && body.length > id.length()
            && Arrays.equals(body, of(id, body.length));
    }
}
