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
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feature.stages.Pipeline;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.SettledData;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.record.RunFolder;

/**
 * Builds the parts of a run that the core has planned, but does not have. An extension offers it as
 * a service, and leaves alone a plan that does not concern it.
 */
public interface RunExtension {
  /**
   * Divides the model into stages.
   *
   * @param worker finds the least that a worker with the whole model needs
   */
  default Optional<Pipeline> pipeline(
      RunPlan plan,
      Feed feed,
      ConfiguredModel model,
      WorkerDevices devices,
      Supplier<WorkerNeed> worker) {
    return Optional.empty();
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

  /** Refuses to resume a run with settings that what it has recorded rules out. */
  default void checkRecords(RunFolder folder, RunConfig now) throws IOException {}

  /** Refuses a run that cannot start its {@code workers.count} workers itself. */
  default void checkLocal(RunConfig config) {}

  /** Refuses a node whose own settings do not suit the run. */
  default void checkNode(RunConfig config) {}

  /**
   * The words in the keys of the workers and hosts that this extension starts for a run. Such a key
   * is the word, a hyphen and a number, and no guest may take one.
   */
  default List<String> ownKeys() {
    return List.of();
  }

  /** Further options of {@code node} for the process of one of the run's own workers. */
  default List<String> optionsOfWorker(RunConfig config, int worker) {
    return List.of();
  }

  /** The keys of the servers that the run starts beside its workers, as {@code node --modules}. */
  default List<String> localServers(RunConfig config) {
    return List.of();
  }

  /** Whether tuning has chosen something of this extension that may give way to {@link #leaner}. */
  default boolean canBeLeaner(RunConfig config) {
    return false;
  }

  /** The settings, with what takes less memory in place of that choice. */
  default Settings leaner(Settings found) {
    return found;
  }
}
