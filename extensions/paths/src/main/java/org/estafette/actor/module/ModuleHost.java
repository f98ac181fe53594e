package org.estafette.actor.module;

import akka.actor.typed.ActorSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.estafette.actor.host.Host;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.path.modules.ModuleServer;
import org.estafette.cache.Sizes;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.paths.ConfiguredModules;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/** A module server as a host of the run. It takes the outer steps on the host's thread. */
public final class ModuleHost {
  private final Setup setup;
  private final CompletableFuture<Host> host = new CompletableFuture<>();
  private volatile @Nullable ModuleServer server;
  private volatile boolean leaving;
  private volatile String state = "waits for modules";

  /**
   * What a module server needs.
   *
   * @param memoryBytes that it offers for modules
   * @param notices receives lines for the user
   */
  public record Setup(
      String key, RunConfig config, NodeFacts facts, long memoryBytes, Consumer<Notice> notices) {}

  private ModuleHost(Setup setup) {
    this.setup = setup;
  }

  /** Starts one, which registers with the run. */
  public static ModuleHost start(ActorSystem<?> system, TensorPort port, Setup setup) {
    ModuleHost started = new ModuleHost(setup);
    Duration patience = ConfiguredModules.patienceOfGuest(setup.config());
    HostOffer offer = new HostOffer(setup.memoryBytes(), 0);
    Host.Setup who =
        port.isGuest()
            ? new Host.Setup(setup.key(), ModuleServers.PURPOSE, setup.facts(), offer, patience)
            : new Host.Setup(setup.key(), ModuleServers.PURPOSE, setup.facts(), offer);
    Host host = Host.start(system, port, who, started.new Events());
    started.host.complete(host);
    var _ = host.ended().whenComplete((_, _) -> started.drop());
    return started;
  }

  public CompletableFuture<String> ended() {
    return host.join().ended();
  }

  /** What it holds, for users. */
  public String state() {
    return state;
  }

  /** Leaves the run once the coordinator has saved the modules. */
  public void leave() {
    leaving = true;
    ModuleServer current = server;
    if (current == null) {
      leaveNow();
    } else {
      current.askToLeave();
    }
  }

  /** Leaves at once; the run goes back to its newest checkpoint. */
  public void leaveNow() {
    host.join().leave();
  }

  private void drop() {
    ModuleServer former = server;
    server = null;
    if (former != null) {
      former.close();
    }
  }

  private final class Events implements Host.Listener {
    /** Whether the modules were announced since they last changed. */
    private boolean announced = true;

    private long elements;

    @Override
    public void registered(int number, PacketSender sender) {
      server =
          new ModuleServer(
              sender, ConfiguredModules.optimizers(setup.config()), setup.memoryBytes());
      if (leaving) {
        leaveNow();
      }
    }

    @Override
    public void packet(int from, Packet packet) {
      ModuleServer current = server;
      if (current == null || from != PacketSender.COORDINATOR) {
        packet.close();
        return;
      }
      current.on(packet);
      if (current.dismissed()) {
        leaveNow();
      } else if (current.elements() != elements) {
        elements = current.elements();
        announced = elements == 0;
      } else if (!announced) {
        announced = true;
        int count = current.modules();
        String held = count == 1 ? "1 module" : count + " modules";
        show("holds " + held + " with " + Sizes.bytes(elements * Float.BYTES) + " of parameters");
      }
    }

    @Override
    public void coordinatorLost(String why) {
      drop();
      if (leaving) {
        leaveNow();
      } else {
        show("waits for modules: " + why);
      }
    }

    private void show(String next) {
      state = next;
      setup.notices().accept(Notice.labelled("modules", "this server " + next));
    }
  }
}
