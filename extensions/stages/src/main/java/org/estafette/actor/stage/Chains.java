package org.estafette.actor.stage;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.host.HostInfo;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.worker.TrainingThreads;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;

/**
 * The chains of a run, at the node that has the run's actor. Their workers live here, and only
 * their stages on the hosts. Thread-safe.
 */
public final class Chains {
  static final HostPurpose PURPOSE = new HostPurpose("stage");

  /**
   * The drivers' links by chain id, so that packets reach a driver without waiting for the actor.
   */
  final Map<Long, DriverLink> drivers = new ConcurrentHashMap<>();

  /** The hosts of each chain whose worker has registered. */
  final Map<PeerId, List<HostInfo>> stages;

  /** The hosts that have sent a driver something since the actor last looked. */
  final Set<Integer> active = ConcurrentHashMap.newKeySet();

  /**
   * What the chains need.
   *
   * @param threads keeps track of the drivers' threads
   * @param log gets the lines about placements and losses
   * @param fail ends the run, because no chain can train
   */
  public record Setup(
      long run,
      RunParts parts,
      TensorPort port,
      Hosts hosts,
      TrainingThreads threads,
      EventLog log,
      Consumer<String> fail) {}

  /**
   * @param stages is kept up to date with the hosts of each chain; thread-safe
   */
  public Chains(Map<PeerId, List<HostInfo>> stages) {
    this.stages = stages;
  }

  /** Takes the run's stage hosts from now on, with a child of the calling actor. */
  public void begin(ActorContext<?> parent, Setup setup) {
    // Placing the layers of a large model may take a while.
    ActorRef<ChainsActor.Message> actor =
        parent.spawn(ChainsActor.create(this, setup), "chains", DispatcherSelector.blocking());
    setup.hosts().subscribe(PURPOSE, new Forwarder(actor, setup.hosts()));
  }

  private final class Forwarder implements Hosts.Listener {
    private final ActorRef<ChainsActor.Message> actor;
    private final Hosts hosts;

    Forwarder(ActorRef<ChainsActor.Message> actor, Hosts hosts) {
      this.actor = actor;
      this.hosts = hosts;
    }

    @Override
    public void joined(HostInfo host) {
      actor.tell(new ChainsActor.Joined(host));
    }

    @Override
    public void lost(HostInfo host, String why, boolean orderly) {
      actor.tell(new ChainsActor.Lost(host.number(), why, orderly));
    }

    @Override
    public void packet(int from, Packet packet) {
      long chain = ChainPlan.idOf(packet).orElse(Signal.NO_CHAIN);
      DriverLink driver = drivers.get(chain);
      if (driver != null) {
        active.add(from);
        driver.arrived(from, packet);
      } else if (chain != Signal.NO_CHAIN) {
        packet.close();
      } else {
        try {
          actor.tell(new ChainsActor.Heard(from, Signal.of(packet)));
        } catch (IllegalArgumentException e) {
          hosts.refuse(from, "it has sent " + e.getMessage());
        }
      }
    }

    @Override
    public void closed() {
      actor.tell(new ChainsActor.Over());
    }
  }
}
