package org.estafette.format.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.TransferException.Reach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An unknown host is an outage only after an answer. No name is really looked up here. */
final class UnknownHostTest {
  private static final TransferException UNKNOWN =
      new TransferException(
          "unknown host", Reach.NOWHERE, Duration.ZERO, new UnknownHostException());
  private static final TransferException CLOSED =
      new TransferException("no connection", Reach.HOST, Duration.ZERO, new ConnectException());

  private static int attempts(Retries retries, IOException first) throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    return retries.get(() -> {
      if (attempts.incrementAndGet() == 1) {
        throw first;
      }
      return attempts.get();
    });
  }

  @Test
  void requestsShouldWaitForItOnlyAfterAnAnswer(@TempDir Path home) throws IOException {
    try (LocalHub hub = new LocalHub(true)) {
      hub.use(home);
      hub.publish("org/model", "main", Map.of());
      try (HubApi api = new HubApi(HubSettings.ofProcess(), HubPatience.LONG, _ -> {})) {
        assertThatThrownBy(() -> attempts(api.retries(), UNKNOWN)).isSameAs(UNKNOWN);
        assertThat(attempts(api.retries(), CLOSED)).isEqualTo(2);
        api.list(new HubName("org/model", "main", false), true);
        assertThat(attempts(api.retries(), UNKNOWN)).isEqualTo(2);
      }
    }
  }

  @Test
  void rangesShouldWaitForItOnlyAfterAnAnswer() throws IOException {
    RangePatience patience = new RangePatience(false, _ -> {});
    assertThatThrownBy(() -> attempts(patience.retries(), UNKNOWN)).isSameAs(UNKNOWN);
    assertThat(attempts(patience.retries(), CLOSED)).isEqualTo(2);
    patience.arrived(false);
    assertThat(attempts(patience.retries(), UNKNOWN)).isEqualTo(2);
  }
}
