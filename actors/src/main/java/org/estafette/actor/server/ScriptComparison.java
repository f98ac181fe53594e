package org.estafette.actor.server;

import java.util.List;
import java.util.Optional;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.ScriptData;

/**
 * Compares what a worker's script says about its data and its model with what the run's first one
 * has said.
 *
 * @param queued whether the scripts take their batches from one queue
 */
record ScriptComparison(ScriptData own, ScriptData first, boolean queued) {
  private static final int NAMES_SHOWN = 5;

  /** Whether only the number of ranks differs, so that the worker can take the run's steps. */
  boolean needsOtherWidth() {
    return queued
        && own.width() != first.width()
        && own.batches() == first.batches()
        && own.accumulated() == first.accumulated();
  }

  /** Why the two scripts would not train the same model; empty if they would. */
  Optional<String> otherTensors() {
    List<String> names = own.tensorsUnlike(first);
    if (names.isEmpty()) {
      return Optional.empty();
    }
    int more = names.size() - NAMES_SHOWN;
    return Optional.of(
        "some tensors that are not exchanged have other values than in the run's first process: "
            + String.join(", ", names.subList(0, Math.min(names.size(), NAMES_SHOWN)))
            + (more > 0 ? " and " + more + " more" : "")
            + " (expected the same ones: call torch.manual_seed(0) before the model is made, or"
            + " pass both frozen=True and buffers=True to join)");
  }

  /** Why the two scripts would not divide an epoch in the same way; empty if they would. */
  Optional<String> otherLength() {
    long here = queued ? own.stepsOfEpoch() : own.batches();
    long there = queued ? first.stepsOfEpoch() : first.batches();
    if (here == there || here == 0 || there == 0) {
      return Optional.empty();
    }
    return Optional.of(
        Texts.format(
            "an epoch of its loader has %,d %s, and the run's has %,d, so some samples would be"
                + " trained twice and others never (expected the same data in every worker, and"
                + " %s)",
            here,
            queued ? "steps" : "batches",
            there,
            queued
                ? "the same product of batch size, accumulated batches and ranks"
                : "the same batch size"));
  }

  /** Why the two scripts have different samples; empty if they do not, or if that is unknown. */
  Optional<String> otherSamples() {
    if (own.hasOtherOrderThan(first)) {
      return Optional.of(
          "its loader takes the samples in another order than the run's first process, so some"
              + " would be trained twice and others never (expected the same data, and a sampler"
              + " that shuffles with a fixed seed, or with the global generator of Python, NumPy or"
              + " torch)");
    }
    return own.hasOtherSamplesThan(first)
        ? Optional.of(
            "its first samples are not those of the run's first process, so held-out ones might"
                + " be trained on (expected the same data in the same order in every worker: split"
                + " and shuffle it with a fixed seed, and augment it with the global generator of"
                + " Python, NumPy or torch)")
        : Optional.empty();
  }

  /** Whether both scripts have split equally many samples off their data, but different ones. */
  boolean isOtherSplit() {
    return own.batches() == first.batches()
        && !own.hasOtherOrderThan(first)
        && own.hasOtherPlacesThan(first);
  }
}
