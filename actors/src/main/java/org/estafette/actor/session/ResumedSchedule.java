package org.estafette.actor.session;

import com.typesafe.config.Config;
import java.util.function.Supplier;
import org.estafette.algorithm.schedule.WarmupStableDecay;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.model.BaseSettings;
import org.estafette.training.run.CheckpointPlace;
import org.estafette.training.run.CheckpointPlace.Rate;

/** Has a run go on at the learning rate of its checkpoint, whatever has changed since. */
final class ResumedSchedule {
  private static final String FROM = "schedule.from";
  private static final String FIRST = "schedule.first";

  /** A smaller jump, as a share of the peak, is left alone. */
  private static final double TOLERANCE = 1e-3;

  private static final String REASON = "the rate goes on from that of the checkpoint";

  private ResumedSchedule() {}

  /** Other runs with a cosine jump to their new schedule, as they do in PyTorch. */
  static boolean applies(RunConfig now) {
    String kind = now.schedule().kind().name();
    boolean pretraining =
        StreamSection.of(now).enabled() || !BaseSettings.architecture(now).isEmpty();
    return (kind.equals(WarmupStableDecay.Provider.KIND) || (kind.equals("cosine") && pretraining))
        && !now.isSet(FROM)
        && !now.isSet(FIRST)
        && now.inner().rate() > 0;
  }

  /** The configuration with a schedule that begins at the checkpoint, if need be. */
  static RunConfig of(StoredCheckpoint checkpoint, Supplier<RunConfig> begun, RunConfig now) {
    RunConfig before = begun.get();
    long size = before.data().size();
    double tokens =
        !now.epochs().off() && !now.epochs().equals(before.epochs())
            ? now.epochs().of(size) * size
            : now.tokens();
    double done = checkpoint.attributes().get("tokens") instanceof Number n ? n.doubleValue() : 0;
    if (done == 0 || done >= tokens) {
      return now;
    }
    Rate had = CheckpointPlace.rate(checkpoint).orElseGet(() -> probableRate(before, done));
    Rate planned = CheckpointPlace.rateOf(now, done / tokens);
    // A user who gives another peak and nothing else wants the rate to follow at once.
    if (before.tokens() == tokens
        && Math.abs(had.now() / had.peak() - planned.now() / planned.peak()) < TOLERANCE) {
      return now;
    }
    return now.with(
        Settings.NONE
            .withDerived(FROM, done / tokens, REASON)
            .withDerived(FIRST, Math.min(1, had.now() / planned.peak()), REASON));
  }

  /**
   * For a checkpoint without its rate. If the run has got another length since, the place and the
   * rate at which that happened tell the former length.
   */
  private static Rate probableRate(RunConfig before, double done) {
    Config keys = before.source().getConfig("estafette");
    double changedAt = keys.getDouble(FROM) * before.tokens();
    if (done >= Math.floor(changedAt)) {
      return CheckpointPlace.rateOf(before, done / before.tokens());
    }
    RunConfig former =
        before.with(Settings.NONE.withDerived(FROM, 0, REASON).withDerived(FIRST, 0, REASON));
    double rate = keys.getDouble(FIRST) * before.inner().rate();
    double share = 1;
    while (share > keys.getDouble("schedule.warmup") + TOLERANCE
        && CheckpointPlace.rateOf(former, share).now() < rate) {
      share -= TOLERANCE;
    }
    return CheckpointPlace.rateOf(former, share * done / changedAt);
  }
}
