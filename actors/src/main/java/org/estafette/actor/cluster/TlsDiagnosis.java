package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.ProbeResult;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.security.TlsProbe;

/**
 * Finds out whether a node cannot join because of TLS. Akka only logs that a connection has failed,
 * and retries.
 *
 * @param join the seed node
 * @param refused called once with the reason
 */
record TlsDiagnosis(
    ActorSystem<?> system, SecuritySection security, HostPort join, Consumer<String> refused) {
  /** Usually enough to join. */
  private static final Duration DELAY = Duration.ofSeconds(3);

  private static final int TIMEOUT_MILLIS = 2000;

  /**
   * Checks repeatedly while the node is not in a cluster. Ends the actor system when a reason is
   * found.
   */
  void watch() {
    system.scheduler().scheduleOnce(DELAY, this::probe, NodeActorSystem.io(system));
  }

  private void probe() {
    MemberStatus status = Cluster.get(system).selfMember().status();
    if (system.getWhenTerminated().toCompletableFuture().isDone()
        || status == MemberStatus.up()
        || status == MemberStatus.weaklyUp()
        || status == MemberStatus.joining()) {
      return;
    }

    try {
      mismatch(security, join)
          .ifPresentOrElse(
              why -> {
                system.log().error("this node cannot join: {}", why);
                refused.accept(why);
                system.terminate();
              },
              this::retry);
    } catch (ConfigException e) {
      refused.accept(String.valueOf(e.getMessage()));
      system.terminate();
    }
  }

  /**
   * Why the node there and this one cannot connect. Empty if they can, or if it does not answer.
   */
  static Optional<String> mismatch(SecuritySection security, HostPort node) {
    KeyFolder keys = KeyFolder.of(security).orElse(null);
    ProbeResult found = new AddressProbe("auto", keys != null, TIMEOUT_MILLIS).probe(node);
    return switch (found.kind()) {
      case TLS_HERE, TLS_THERE -> Optional.of(found.sentence());
      case OK ->
          Optional.ofNullable(keys)
              .flatMap(own ->
                  TlsProbe.refusal(
                      own,
                      InetSocketAddress.createUnresolved(node.host(), node.port()),
                      TIMEOUT_MILLIS));
      default -> Optional.empty();
    };
  }

  private void retry() {
    try {
      watch();
    } catch (IllegalStateException e) {
      // The node is shutting down and its scheduler has stopped.
    }
  }
}
