package org.estafette.bench.peers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.estafette.algorithm.mailbox.FifoQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerWorker;
import org.estafette.algorithm.peer.relay.Fill;
import org.estafette.algorithm.peer.relay.RelaySgd;
import org.estafette.algorithm.train.ReferenceTrainer;
import org.estafette.bench.Benchmarks;
import org.estafette.bench.Machine;
import org.estafette.fault.FaultEvent;
import org.estafette.history.HistoryListener;
import org.estafette.lab.quadratic.QuadraticsSpec;
import org.estafette.lab.quadratic.RandomQuadratics;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.methods.peer.gossip.DpSgd;
import org.estafette.simulation.Link;
import org.estafette.simulation.PeerSimulator;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.RelayTree;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/**
 * Measures the simulation of decentralised training on random quadratics (d = 10, unequal step
 * times, real gradients), on one thread.
 *
 * <pre>
 * java @conf/jvm.options -cp … org.estafette.bench.peers.PeersBench \
 *     [--out bench/results/peers.json] [--workers 1000] [--rounds 1000]
 * </pre>
 */
public final class PeersBench {
  private PeersBench() {}

  /**
   * One row of the table.
   *
   * @param seconds seconds of the whole run, including JIT compilation
   * @param error f(x̄) − f* at the end, to show that training worked
   */
  record Row(
      String method,
      int workers,
      long rounds,
      long events,
      double seconds,
      double workerRoundsPerSecond,
      double error) {}

  private record Variant(String name, GraphView graph, Supplier<PeerAlgorithm> method) {}

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, String> options = new LinkedHashMap<>();
    options.put("--out", "bench/results/peers.json");
    options.put("--workers", "1000");
    options.put("--rounds", "1000");
    Benchmarks.parse(args, options);
    int workers = Integer.parseInt(options.get("--workers"));
    long rounds = Long.parseLong(options.get("--rounds"));
    Layout layout = Layout.of("x", 10);
    List<Variant> variants =
        List.of(
            new Variant(
                "DP-SGD ring",
                GraphView.gossip(
                    Topologies.named("ring", workers, TopologyOptions.defaults()),
                    MixingMatrix::metropolisHastings),
                () -> new DpSgd(layout.length(), Precision.FLOAT64, false)),
            new Variant(
                "RelaySGD binary tree",
                GraphView.relay(
                    RelayTree.of(
                        Topologies.named("binary-tree", workers, TopologyOptions.defaults()), 1)),
                () -> new RelaySgd(Fill.HOLD, layout.length(), Precision.FLOAT64)));
    List<Row> rows = new ArrayList<>();
    System.out.printf(
        "%-22s %8s %8s %10s %9s %14s %10s%n",
        "method", "workers", "rounds", "events", "seconds", "worker-rounds/s", "error");
    for (Variant variant : variants) {
      Row row = measure(variant, workers, rounds, layout);
      rows.add(row);
      System.out.printf(
          Locale.ROOT,
          "%-22s %8d %8d %10d %9.2f %14.0f %10.2e%n",
          row.method(),
          row.workers(),
          row.rounds(),
          row.events(),
          row.seconds(),
          row.workerRoundsPerSecond(),
          row.error());
    }
    Map<String, Object> report = Benchmarks.report("peers");
    report.put("commit", Machine.commit());
    report.put("threads", 1);
    report.put("results", rows);
    Benchmarks.write(Path.of(options.get("--out")), report);
  }

  private static Row measure(Variant variant, int workers, long rounds, Layout layout) {
    RandomQuadratics task = QuadraticsSpec.paper(workers, 1, 1).generate();
    VectorPool pool = VectorPool.unbounded("simulated", Precision.FLOAT64, layout.length());
    ReferenceTrainer trainer =
        new ReferenceTrainer((int) layout.length(), task.gradients(0, 0), t -> 0.1);
    PeerPlan plan = PeerPlan.of(1, 1, rounds);
    long start = System.nanoTime();
    try (PeerSimulator simulator =
        new PeerSimulator(
            SimulationPlan.of(workers, new Link(0.01, 0)),
            (slot, incarnation) ->
                new SimulatedWorkerParts<>(
                    PeerWorker.starting(
                        plan,
                        variant.graph(),
                        variant.method().get(),
                        Float64Vector.zeros(layout.length())),
                    new FifoQueue(QueueOptions.of(64, 1)),
                    trainer,
                    StepTime.constant(1 + (slot * 7919L % 1000) * 1e-3)),
            pool::lease,
            (at, who, decision) -> {},
            HistoryListener.NONE,
            FaultEvent.Listener.NONE)) {
      simulator.start();
      simulator.run(Double.POSITIVE_INFINITY, () -> false);
      double seconds = (System.nanoTime() - start) * 1e-9;
      if (!simulator.finished() || simulator.slowest() < rounds) {
        throw new IllegalStateException(
            "rounds=" + simulator.slowest() + " of the slowest (expected " + rounds + ")");
      }
      return new Row(
          variant.name(),
          workers,
          rounds,
          simulator.handled(),
          seconds,
          workers * rounds / seconds,
          task.error(simulator.mean()));
    }
  }
}
