package org.estafette.training.feed;

import java.util.List;
import java.util.Optional;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.notice.Topic;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.plan.Capability;
import org.estafette.training.plan.SharedModelKind;

/** What becomes of the epochs of a run when it is resumed. */
public final class ResumedEpochs {

  /** The keys that decide which samples a step has, besides the size of its batch. */
  private static final List<String> STEP_KEYS =
      List.of("seed", "model.context", "data.order", "data.pack-tokens", "data.weights");

  private ResumedEpochs() {}

  /** Says what a changed setting does to the epochs. */
  static Notice caution(String change) {
    return Notice.caution("--resume with " + change).about(Topic.RESUMED_EPOCHS);
  }

  /** A resumed run goes by epochs exactly if it did before. Asking for anything else is refused. */
  public static RunConfig asBegun(RunConfig before, RunConfig now) {
    if (before.epochs().off() == now.epochs().off()) {
      return now;
    }
    if (now.epochs().off()) {
      throw new ConfigException(
          "--resume with epochs = off: the run's length was set in epochs (expected"
              + " --epochs N or --tokens N alone)");
    }
    long size = before.data().size();
    if (asksForEpochs(before, now)
        && !SharedModelKind.of(before).offers(Capability.SINGLE_MODEL)
        && size > 0
        && !now.isSet("tokens")) {
      // A run of several models that began with epochs has turned them into tokens.
      long tokens = (long) Math.ceil(now.epochs().of(size) * size);
      return byTokens(now).withDerived("tokens", tokens, "the epochs, times the size of the data");
    }
    if (asksForEpochs(before, now)) {
      throw new ConfigException(
          "--resume with --epochs: the run's length was set in tokens, so it has no"
              + " record of the samples that it has seen (expected --tokens N)");
    }
    return byTokens(now);
  }

  private static RunConfig byTokens(RunConfig config) {
    return config.withDerived("epochs", "off", "the run's length was set in tokens");
  }

  /** Whether a resume sets the length in epochs. As in a new run, tokens replace a file's. */
  public static boolean asksForEpochs(RunConfig before, RunConfig now) {
    return now.isSet("epochs")
        || (!now.isSet("tokens")
            && !now.epochs().automatic()
            && !now.epochs().equals(before.epochs()));
  }

  /**
   * A run saves its place in the data as numbers of steps. This names a change after which they
   * stand for other samples. The run's manifest tells whether the data has changed.
   */
  public static Optional<String> changeOfSteps(RunConfig before, RunConfig now) {
    Optional<String> change =
        change(
            "model.batch × model.accumulate", before.model().stepBatch(), now.model().stepBatch());
    for (String key : STEP_KEYS) {
      String path = "estafette." + key;
      change =
          change.or(
              () -> change(key, before.source().getAnyRef(path), now.source().getAnyRef(path)));
    }
    return change;
  }

  /** The same for a run by tokens whose passes take each sample once. */
  public static Optional<Notice> cautionOfPasses(RunConfig before, RunConfig now) {
    return changeOfSteps(before, now)
        .map(change -> caution(change + ": some samples may be repeated or left out"));
  }

  private static Optional<String> change(String key, Object before, Object now) {
    return before.toString().equals(now.toString())
        ? Optional.empty()
        : Optional.of(Texts.format("%s = %s instead of %s", key, now, before));
  }
}
