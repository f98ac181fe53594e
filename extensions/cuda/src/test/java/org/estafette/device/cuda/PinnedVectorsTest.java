package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.lang.reflect.Proxy;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PinnedVectorsTest {
  /** A driver that may not lock memory. */
  private static final CudaDriver FORBIDDEN =
      (CudaDriver)
          Proxy.newProxyInstance(
              CudaDriver.class.getClassLoader(),
              new Class<?>[] {CudaDriver.class},
              (proxy, method, arguments) -> {
                throw new CudaException(method.getName(), 2, "out of memory", "pinning");
              });

  @Test
  void shouldSayOnceWhyNothingIsPinned() {
    Logger logger = (Logger) LoggerFactory.getLogger(PinnedVectors.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      PinnedVectors pinned = new PinnedVectors(FORBIDDEN);
      assertThat(pinned.pin(null, Float32Vector.allocate(10), true)).isFalse();
      assertThat(pinned.pin(null, Float32Vector.allocate(10), true)).isFalse();
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .singleElement()
        .satisfies(event ->
            assertThat(event.getFormattedMessage())
                .contains("cannot be pinned", "registerHost: error 2, out of memory", "ulimit -l"));
  }
}
