package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.Test;

/** Per-stream keys. */
class FrameKeyTest {
  private static final FrameKey KEY =
      FrameKey.of("a key of a cluster, 32 bytes all".getBytes(StandardCharsets.US_ASCII));

  private static final byte[] SALT = new byte[16];

  @Test
  void eachStreamShouldHaveItsOwnKey() {
    Endpoint a = new Endpoint("host", "/dev/shm/a", 5, null);
    List<SecretKey> keys = new ArrayList<>();
    keys.add(KEY.streamKey(1, a, 9, SALT));
    keys.add(KEY.streamKey(2, a, 9, SALT));
    keys.add(KEY.streamKey(1, a, 9, new byte[] {1}));
    keys.add(KEY.streamKey(1, a, 10, SALT));
    keys.add(KEY.streamKey(1, new Endpoint("host", "/dev/shm/a", 6, null), 9, SALT));
    keys.add(KEY.streamKey(1, new Endpoint("host", "/dev/shm/b", 5, null), 9, SALT));
    keys.add(KEY.streamKey(1, new Endpoint("other", "/dev/shm/a", 5, null), 9, SALT));
    keys.add(KEY.streamKey(1, new Endpoint("host/", "dev/shm/a", 5, null), 9, SALT));
    keys.add(
        FrameKey.of("another key of another cluster!!".getBytes(StandardCharsets.US_ASCII))
            .streamKey(1, a, 9, SALT));
    assertThat(keys).doesNotHaveDuplicates().allMatch(k -> k.getEncoded().length == 32);
    assertThat(KEY.streamKey(1, new Endpoint("host", "/dev/shm/a", 5, "10.0.0.1:9"), 9, SALT))
        .as("the UDP address does not matter")
        .isEqualTo(keys.getFirst());
  }
}
