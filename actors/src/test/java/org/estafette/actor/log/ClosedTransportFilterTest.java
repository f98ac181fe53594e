package org.estafette.actor.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ClosedTransportFilterTest {
  private static FilterReply reply(Throwable thrown) {
    Logger logger = (Logger) LoggerFactory.getLogger("akka.dispatch.Dispatcher");
    return new ClosedTransportFilter()
        .decide(new LoggingEvent("", logger, Level.ERROR, null, thrown, null));
  }

  @Test
  void shouldSuppressOnlyReconnectErrorsAtShutdown() throws Exception {
    // The exception is Akka's own; this fails if a new version renames it.
    Throwable ending =
        (Throwable)
            Class.forName(ClosedTransportFilter.SHUTTING_DOWN).getField("MODULE$").get(null);
    assertThat(reply(ending)).isEqualTo(FilterReply.DENY);
    assertThat(reply(new IllegalStateException("no more memory"))).isEqualTo(FilterReply.NEUTRAL);
    assertThat(reply(null)).isEqualTo(FilterReply.NEUTRAL);
  }
}
