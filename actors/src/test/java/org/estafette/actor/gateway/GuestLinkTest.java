package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.Endpoint;
import org.estafette.training.files.FileSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class GuestLinkTest {
  @Test
  void shouldDialEverMoreSeldom() {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.defaultReference()));
    Endpoint nowhere = new Endpoint("guest", "", 1, null);
    RunDescription run = new RunDescription(1, 1, "", nowhere, null, "", "", "", 1, false);
    var plan =
        new GuestLink.Plan(run, "laptop", Duration.ofMillis(500), Duration.ofMillis(2), false);
    Unreachable gateway = new Unreachable();
    try (GuestLink link = new GuestLink(kit.system(), gateway, plan, gateway)) {
      assertThatThrownBy(() -> link.outcome().get()).hasMessageContaining("no link to nowhere");
      // Eleven pauses that double from a quarter of a millisecond use up its patience.
      assertThat(gateway.attempts).hasValueBetween(1, 12);
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static final class Unreachable implements Dialer, GuestLink.Listener {
    final AtomicInteger attempts = new AtomicInteger();

    @Override
    public MessageSocket connect() throws IOException {
      attempts.incrementAndGet();
      throw new IOException("connection refused");
    }

    @Override
    public byte[] call(String name, byte[] request) throws IOException {
      attempts.incrementAndGet();
      throw new IOException("connection refused");
    }

    @Override
    public FileSource files() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String address() {
      return "nowhere";
    }

    @Override
    public void alsoTry(String host) {}

    @Override
    public void close() {}

    @Override
    public void lost(String why) {}

    @Override
    public void back() {}
  }
}
