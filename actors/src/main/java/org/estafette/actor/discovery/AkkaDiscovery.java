package org.estafette.actor.discovery;

import akka.actor.ActorSystem;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Akka's discovery by DNS in a separate actor system, because the node's own can start only when
 * its address is known.
 */
final class AkkaDiscovery implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ActorSystem system;
  private final ServiceDiscovery discovery;

  AkkaDiscovery(Config node) {
    Config always =
        ConfigFactory.parseMap(
            Map.of(
                "akka.actor.provider",
                "local",
                "akka.coordinated-shutdown.run-by-jvm-shutdown-hook",
                false));
    Config akka = node.hasPath("akka") ? node.withOnlyPath("akka") : ConfigFactory.empty();
    this.system =
        ActorSystem.create(
            "estafette-discovery",
            always
                .withFallback(akka)
                .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    this.discovery = Discovery.get(system).loadServiceDiscovery("akka-dns");
  }

  /** The targets that DNS names; empty if it has none or does not answer. */
  List<ServiceDiscovery.ResolvedTarget> lookUp(Lookup lookup) {
    try {
      return discovery
          .lookup(lookup, TIMEOUT)
          .toCompletableFuture()
          .get(TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS)
          .getAddresses();
    } catch (ExecutionException | TimeoutException e) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  @Override
  public void close() {
    system.terminate();
  }
}
