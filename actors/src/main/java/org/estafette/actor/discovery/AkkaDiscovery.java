package org.estafette.actor.discovery;

import akka.actor.ActorSystem;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Akka's service discovery in a separate actor system, because the node's own can start only when
 * its address is known.
 */
final class AkkaDiscovery implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ActorSystem system;
  private final ServiceDiscovery discovery;

  /**
   * @param method name of Akka's discovery method
   * @param settings for Akka, which take precedence
   * @param node configuration of the node, whose {@code akka} section is used next
   */
  AkkaDiscovery(String method, Map<String, Object> settings, Config node) {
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
                .withFallback(ConfigFactory.parseMap(settings))
                .withFallback(akka)
                .withFallback(ConfigFactory.parseResources("estafette-akka.conf"))
                .withFallback(ConfigFactory.defaultReference())
                .resolve());
    this.discovery = Discovery.get(system).loadServiceDiscovery(method);
  }

  /**
   * @throws LookupException with the reason only; the caller adds what was looked up
   */
  List<ServiceDiscovery.ResolvedTarget> lookUp(Lookup lookup) throws LookupException {
    try {
      return discovery
          .lookup(lookup, TIMEOUT)
          .toCompletableFuture()
          .get(TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS)
          .getAddresses();
    } catch (ExecutionException | TimeoutException e) {
      Throwable why = e.getCause() == null ? e : e.getCause();
      throw new LookupException(why.getMessage() == null ? why.toString() : why.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LookupException("interrupted");
    }
  }

  /** The contents of the file named by an Akka setting; empty if it cannot be read. */
  String textOf(String setting) {
    try {
      return Files.readString(Path.of(system.settings().config().getString(setting)));
    } catch (IOException e) {
      return "";
    }
  }

  @Override
  public void close() {
    system.terminate();
  }
}
