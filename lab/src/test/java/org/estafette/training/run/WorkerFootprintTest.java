package org.estafette.training.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.estafette.algorithm.peer.CoordinatedPeer;
import org.estafette.algorithm.train.DeviceValidator;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.simulation.SimulatedRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares footprints with what the workers of a simulated run hold between any two events. */
class WorkerFootprintTest {
  @TempDir Path dir;

  private RunParts parts(String settings) throws Exception {
    String all = "tokens 1920 workers.count 3 local-steps.count 4 evaluation.sample 0 " + settings;
    return TinyRuns.parts(TinyRuns.text(dir), all.strip().split(" "));
  }

  private static long vector(RunParts parts) {
    return Float.BYTES * parts.model().layout().length();
  }

  private static long bytes(Footprint footprint, String purpose) {
    return footprint.items().stream()
        .filter(item -> item.purpose().equals(purpose))
        .mapToLong(Footprint.Item::bytes)
        .sum();
  }

  /** The most that one worker holds at once. */
  private static long peak(RunParts parts, Predicate<Object> skipped) {
    long[] peak = {0};
    try (SimulatedRun run = new SimulatedRun(parts, new RunMonitor(1920, m -> {}))) {
      List<?> nodes = (List<?>) HeldMemory.field(HeldMemory.field(run, "simulator"), "nodes");
      run.start();
      run.run(
          () -> {
            for (Object node : nodes) {
              Object setup = HeldMemory.field(node, "setup");
              List<Object> roots = new ArrayList<>();
              roots.add(HeldMemory.field(setup, "participant"));
              roots.add(HeldMemory.field(setup, "trainer"));
              if (HeldMemory.field(node, "loaded") instanceof Lease start) {
                roots.add(start.vector());
              }
              peak[0] = Math.max(peak[0], HeldMemory.bytes(roots, skipped));
            }
            return false;
          },
          at -> {});
      assertThat(run.finished()).isTrue();
    }
    return peak[0];
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "inner.optimizer muon",
        "inner.optimizer sgd",
        "inner.gradient.source zo-svrg",
        "strategy sync local-steps.schedule global-batch",
        "strategy sync inner.optimizer savic",
        "exchange.overlap true",
        "exchange.codec auto",
        "exchange.codec auto simulation.bandwidth 1000",
        "exchange.codec 8-bit",
        "exchange.codec 1-bit exchange.flush-every 2",
        "exchange.codec top-k",
        "exchange.codec power",
        "exchange.codec 2-bit exchange.overlap true",
        "strategy sync privacy.secure-aggregation true",
        "privacy.personal [\"ln_f\"]"
      })
  void shouldCoverAWorkerOfAServer(String settings) throws Exception {
    try (RunParts parts = parts(settings)) {
      Footprint footprint = TinyRuns.workerFootprint(parts, settings.contains("bandwidth"));
      long vector = vector(parts);
      // A simulated worker sends its push at once.
      long expected = footprint.bytes() - bytes(footprint, "push") + vector; // The answer.
      long passing = bytes(footprint, "start of the round") + bytes(footprint, "encoded push");

      assertThat(peak(parts, VectorPool.class::isInstance)).isBetween(expected - passing, expected);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gossip gossip.method dp-sgd",
        "gossip gossip.method dp-sgd gossip.overlap true",
        "gossip gossip.method ad-psgd",
        "gossip gossip.method async-push-sum",
        "gossip gossip.method consensus-control",
        "gossip gossip.method d2",
        "gossip gossip.method gradient-tracking",
        "gossip gossip.method lessbit",
        "gossip gossip.method push-sum",
        "gossip gossip.method qg",
        "gossip gossip.method qg-adam",
        "gossip gossip.method sgp",
        "relay relay.form model",
        "relay relay.form gradient topology.kind star workers.count 8 tokens 3072",
        "relay relay.trees double topology.kind binary-tree"
      })
  void shouldCoverAWorkerWithNeighbours(String settings) throws Exception {
    try (RunParts parts = parts("strategy " + settings)) {
      Footprint footprint = TinyRuns.workerFootprint(parts, false);
      long expected = footprint.bytes() - bytes(footprint, "push");
      // Moments are copied only for an instant.
      long spare = settings.contains("qg") ? 2 * vector(parts) : 0;

      // The port counts the neighbours' messages, which also stay in a method's array of operands.
      assertThat(
              peak(
                  parts,
                  o ->
                      o instanceof Lease
                          || o instanceof FlatVector[]
                          || o instanceof CoordinatedPeer.Reports))
          .isBetween(expected - spare, expected);
    }
  }

  @Test
  void shouldValidateADecoderWithItsActivationsAlone() throws Exception {
    try (RunParts parts = parts("");
        DeviceValidator validator = parts.javaEngine().newScorer()) {
      Footprint footprint = parts.engine().memory().scorer();
      var parameters = parts.model().initialParameters();
      validator.load(parameters);
      validator.score(1);

      assertThat(bytes(footprint, "parameters")).isZero();
      assertThat(HeldMemory.bytes(Arrays.asList(validator), o -> o == parameters))
          .isEqualTo(bytes(footprint, "activations"));
    }
  }
}
