package org.estafette.actor.host;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.training.exchange.ModuleExchange;

/** The hosts that hold a model's modules in place of the coordinator. Thread-safe. */
public interface ModuleHosts {
  /** The service. */
  interface Provider {
    /**
     * The result does nothing before it is started.
     *
     * @param changed is called on any thread when a server has joined, is lost or wants to leave
     * @param stalled is told on any thread who does not answer, and "" when that is over
     */
    ModuleHosts of(
        Hosts hosts, ModuleExchange exchange, Runnable changed, Consumer<String> stalled);
  }

  /**
   * Where the modules would go.
   *
   * @param lines describe that to users
   * @param open gives the servers their modules, still without values; any earlier store is lost
   */
  record Places(List<String> lines, Supplier<ModuleStore> open) {}

  /** Lets servers join. */
  void start();

  /** What has happened since the last call, for users. */
  List<String> news();

  /** Whether as many servers are there as the run wants. */
  boolean complete();

  /** Where the modules would go now; empty if they do not fit. */
  Optional<Places> place();

  /** What the run waits for, if it cannot {@link #place} the modules or wants more servers. */
  String missing();

  /** Whether the store is open, and none of its servers is lost. */
  boolean intact();

  /** Whether one of the store's servers wants to leave, or more of those wanted could share it. */
  boolean shouldMove();

  /** Gives the store up, whose calls then fail for this reason, and lets those go that want to. */
  void lose(String why);
}
