package org.estafette.training.run;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.estafette.memory.Layout;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feed.SettledData;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.record.RunFolder;

/**
 * Builds the parts of a run that the core has planned, but does not have. An extension offers it as
 * a service, and leaves alone a plan that does not concern it.
 */
public interface RunExtension {
  /**
   * A server that the run starts in a process of its own, beside those of its workers.
   *
   * @param options of {@code node} that make it one
   */
  record Server(String key, List<String> options) {}

  /** Another way to fit the run into this machine, whether or not the settings ask for it. */
  default Optional<OtherFit> otherFit(
      RunInputs inputs, Placement placement, MemoryPlan.Machine machine) {
    return Optional.empty();
  }

  /** What the user should know before these parts train. */
  default List<Notice> cautions(RunParts parts) {
    return List.of();
  }

  /** The engine of a plan that the core has none for. */
  default Optional<Engine> engine(Engine.Setup setup) {
    return Optional.empty();
  }

  /** The exchange of a plan that the core has none for. */
  default Optional<Exchange> exchange(Exchange.Setup setup) {
    return Optional.empty();
  }

  /**
   * Adds to the settings that follow from the data, and may divide the data anew.
   *
   * @param begins whether the run is new, so that it must not take such settings from another run
   */
  default SettledData settle(SettledData data, boolean begins) {
    return data;
  }

  /** Tells the user what a new run of that many steps has to expect of this extension. */
  default void announce(RunConfig config, long steps, Consumer<Notice> notices) {}

  /** What protects the workers of a run that has so many local steps. */
  default Optional<Protection> protection(RunPlan plan, Layout layout, LongSupplier steps) {
    return Optional.empty();
  }

  /** Refuses to resume a run with settings that it cannot change to. */
  default void checkResume(Supplier<RunConfig> before, RunConfig now) {}

  /** Refuses to resume a run with settings that contradict the records in its folder. */
  default void checkRecords(RunFolder folder, RunConfig now) throws IOException {}

  /** Refuses a run that cannot start its {@code workers.count} workers itself. */
  default void checkLocal(RunConfig config) {}

  /** Refuses a node whose own settings do not suit the run. */
  default void checkNode(RunConfig config) {}

  /**
   * The prefixes of the keys of the workers and hosts that this extension starts. Such a key is the
   * prefix, a hyphen and a number, and no guest may take one.
   */
  default List<String> ownKeys() {
    return List.of();
  }

  /** Further options of {@code node} for the process of one of the run's own workers. */
  default List<String> optionsOfWorker(RunConfig config, int worker) {
    return List.of();
  }

  /** The servers that a run with worker processes starts beside them. */
  default List<Server> localServers(RunConfig config) {
    return List.of();
  }
}
