package org.estafette.actor.log;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Tcp;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import com.typesafe.config.ConfigFactory;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

final class BindFailureFilterTest {
  /** With Akka's own event, so that this fails if a new version logs it in another way. */
  @Test
  @Timeout(60)
  void shouldSuppressOnlyAkkasErrorForAPortThatIsTaken() throws Exception {
    BlockingQueue<ILoggingEvent> errors = new LinkedBlockingQueue<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().startsWith("Bind failed")) {
              errors.add(event);
            }
          }
        };
    appender.start();
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(appender);
    ActorSystem system =
        ActorSystem.create(
            "bind",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.defaultReference()));
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var _ = Tcp.get(system).bind("127.0.0.1", taken.getLocalPort()).to(Sink.ignore()).run(system);

      assertThat(new BindFailureFilter().decide(errors.take())).isEqualTo(FilterReply.DENY);
      assertThat(
              new BindFailureFilter()
                  .decide(new LoggingEvent("", root, Level.ERROR, "", new BindException(), null)))
          .isEqualTo(FilterReply.NEUTRAL);
    } finally {
      root.detachAppender(appender);
      var _ = system.terminate();
    }
  }
}
