package org.estafette.actor.session;

import java.io.IOException;
import java.util.function.Supplier;
import org.estafette.algorithm.schedule.WarmupStableDecay;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.Settings;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.record.RunFolder;

/** Keeps the learning rate from jumping when a run with a stable phase gets another length. */
final class ResumedSchedule {
  /** Any number will do, since the schedule's options are shares of the run. */
  private static final long STEPS = 1_000_000;

  private static final String REASON =
      "the rate goes on from where the run was when its length changed";

  private ResumedSchedule() {}

  /** The configuration with a schedule that begins at the run's newest checkpoint, if need be. */
  static RunConfig of(RunFolder folder, Supplier<RunConfig> begun, RunConfig now)
      throws IOException {
    if (!now.schedule().kind().name().equals(WarmupStableDecay.Provider.KIND)
        || now.typed("schedule.from")
        || now.typed("schedule.first")) {
      return now;
    }
    RunConfig before = begun.get();
    long size = before.data().size();
    double tokens =
        !now.epochs().off() && !now.epochs().equals(before.epochs())
            ? now.epochs().of(size) * size
            : now.tokens();
    if (before.tokens() == tokens
        && before.schedule().kind().name().equals(now.schedule().kind().name())) {
      return now;
    }
    StoredCheckpoint newest = new CheckpointStore(folder.checkpoints(), 1).latest().checkpoint();
    double done =
        newest != null && newest.attributes().get("tokens") instanceof Number n
            ? n.doubleValue()
            : 0;
    if (done == 0 || done >= tokens || now.inner().rate() == 0) {
      return now;
    }
    double rate =
        ConfiguredMethods.rate(before, STEPS)
            .at(ConfiguredMethods.scheduleSteps(before, STEPS) * done / before.tokens());
    return now.with(
        Settings.NONE
            .withDerived("schedule.from", done / tokens, REASON)
            .withDerived("schedule.first", Math.min(1, rate / now.inner().rate()), REASON));
  }
}
