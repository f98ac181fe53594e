package org.estafette.lab.reproduce;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.format.data.file.UnreadableDataException;

/**
 * A row of the speed-up table.
 *
 * @param settings besides those for the workers and their links
 */
record SpeedupCase(String name, int workers, Machines machines, Map<String, String> settings) {
  static final String BOUND = "bound: one optimizer";
  static final String DELAYED_NESTEROV = "async, delayed Nesterov";

  private static final double[] SPEEDS = {1, 0.77, 0.38, 0.17};

  /** How fast the workers and their links are. */
  enum Machines {
    EQUAL,
    /** Speeds of 1, 0.77, 0.38 and 0.17 in turn. */
    UNEQUAL,
    /** Equal, but a message takes as long as a step. */
    SLOW_LINKS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  static SpeedupCase async(int workers, Machines machines) {
    return new SpeedupCase("async", workers, machines, Map.of());
  }

  /** Every strategy with its defaults. */
  static List<SpeedupCase> strategies(int workers, Machines machines) {
    return List.of(
        async(workers, machines),
        new SpeedupCase("sync", workers, machines, Map.of("strategy", "sync")),
        new SpeedupCase(
            "relay chain",
            workers,
            machines,
            Map.of("strategy", "relay", "topology.kind", "chain")),
        new SpeedupCase("gossip", workers, machines, Map.of("strategy", "gossip")));
  }

  /** Asynchronous Local-SGD as published. */
  static SpeedupCase delayedNesterov(int workers, Machines machines) {
    return new SpeedupCase(DELAYED_NESTEROV, workers, machines, Map.of("tuning", "off"));
  }

  /** Ideal data parallelism: one optimizer with the combined batch of all workers. */
  static SpeedupCase bound(int workers, Machines machines) {
    return new SpeedupCase(BOUND, workers, machines, Map.of());
  }

  VirtualRun train(GptTask task, long seed) throws UnreadableDataException {
    double[] speeds = new double[workers];
    Arrays.setAll(speeds, i -> machines == Machines.UNEQUAL ? SPEEDS[i % SPEEDS.length] : 1);
    double work = Arrays.stream(speeds).sum();
    if (name.equals(BOUND)) {
      return task.train(
          name, 1, 1, seed, Map.of("model.batch", Long.toString(Math.round(work * GptTask.BATCH))));
    }
    Map<String, String> all = new LinkedHashMap<>(settings);
    all.put("workers.speeds", Arrays.toString(speeds));
    all.put("simulation.latency", machines == Machines.SLOW_LINKS ? "1s" : "0s");
    return task.train(workers + " workers", workers, work, seed, all);
  }

  @Override
  public String toString() {
    return name + ", " + workers + " workers, " + machines;
  }
}
