package org.estafette.actor.protocol;

import akka.actor.typed.ActorRef;
import akka.actor.typed.receptionist.ServiceKey;
import java.util.List;
import org.estafette.channel.Endpoint;
import org.estafette.training.record.PlainText;
import org.estafette.training.transport.PacketPeer;
import org.jspecify.annotations.Nullable;

/**
 * Control messages between the hosts, which hold parts of a model, and the coordinator. They bypass
 * the run's actor, which may be blocked waiting for a host.
 */
public sealed interface HostMessage extends ControlMessage {
  /** The key under which hosts find the coordinator, if the run has a use for them. */
  ServiceKey<ToCoordinator> KEY = ServiceKey.create(ToCoordinator.class, "estafette-hosts");

  sealed interface ToCoordinator extends HostMessage {}

  /** A message from a registered host, which is identified by its number. */
  sealed interface FromHost extends ToCoordinator {
    int host();
  }

  sealed interface ToHost extends HostMessage {}

  /**
   * A host registers. It repeats this for as long as it runs, so that a lost answer does no harm.
   *
   * @param key identifies the host across restarts
   * @param number the number that the host was last given; 0 for none
   */
  record RegisterHost(
      String key,
      HostPurpose purpose,
      NodeFacts facts,
      HostOffer offer,
      int number,
      ActorRef<ToHost> actor,
      Endpoint endpoint)
      implements ToCoordinator {}

  /**
   * A host leaves.
   *
   * @param failure why it cannot continue; null if it leaves on purpose
   */
  record HostLeft(int host, @Nullable String failure) implements FromHost {
    public HostLeft {
      failure = failure == null ? null : PlainText.line(failure, PlainText.REASON);
    }
  }

  /** A host has given up sending packets to another. */
  record HostLinkFailed(int host, int to) implements FromHost {}

  /** Answers {@link MeasureHostLink}. */
  record HostLinkMeasured(int host, long id, double bytesPerSecond, double roundTripSeconds)
      implements FromHost {}

  /** An injected fault has ended at a host's node, where it took effect {@code met} times. */
  record HostFaultReport(int host, long id, long met) implements FromHost {}

  /**
   * Gives a host its number, and names the other hosts. Sent again whenever they change.
   *
   * @param last the highest number so far; any host up to it that is not live is lost
   */
  record HostRegistered(int host, Endpoint coordinator, int last, List<PacketPeer> live)
      implements ToHost {}

  /** The coordinator has dropped the host; {@code again} says whether it should register anew. */
  record HostDropped(int host, String reason, boolean again) implements ToHost {
    public HostDropped {
      reason = PlainText.line(reason, PlainText.REASON);
    }
  }

  /** Asks a host to probe its link to another. */
  record MeasureHostLink(long id, int to) implements ToHost {}

  /** Injects a fault into a host; the fields are those of {@link WorkerMessage.InjectFault}. */
  record InjectHostFault(long id, double left, long seed, String fault) implements ToHost {}

  record HostRunOver(String reason) implements ToHost {
    public HostRunOver {
      reason = PlainText.line(reason, PlainText.REASON);
    }
  }
}
