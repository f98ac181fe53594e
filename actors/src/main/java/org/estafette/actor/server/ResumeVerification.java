package org.estafette.actor.server;

import java.io.UncheckedIOException;
import java.util.Map;
import org.estafette.actor.control.EventLog;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.VectorDigests;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.record.Metric;
import org.jspecify.annotations.Nullable;

/** Checks that a resumed server has restored the state of its checkpoint, and records that. */
final class ResumeVerification {
  private ResumeVerification() {}

  /**
   * Compares the parameters and the outer optimizer's vectors with the checkpoint, bit for bit.
   *
   * @throws UncheckedIOException if they differ: this server must not start
   */
  static void check(@Nullable ServerState from, long generation, EventLog log, Server server) {
    if (from == null) {
      String anew = generation == 1 ? "" : " anew: there is no checkpoint";
      log.event(Metric.RunKind.NOTE, "server of epoch " + generation + " begins" + anew);
      return;
    }
    Map<String, String> saved = VectorDigests.of(from.vectors());
    Map<String, String> now = VectorDigests.of(server.state().vectors());
    saved.keySet().retainAll(now.keySet()); // Snapshots for workers are not restored.
    if (!now.equals(saved)) {
      throw new UncheckedIOException(
          new CheckpointException(
              Texts.format(
                  "the server's vectors after restoring are %s (expected those of version %s: %s)",
                  VectorDigests.text(now), from.version(), VectorDigests.text(saved))));
    }
    log.event(
        Metric.RunKind.NOTE,
        Texts.format(
            "server of epoch %d goes on from version %d, counter %d: %s",
            generation,
            from.version(),
            from.counter(),
            from.model() == null ? VectorDigests.text(now) : from.model().describe()));
    CrashInjection.reached(CrashInjection.RESTORED);
  }
}
