package org.estafette.training.config.section;

import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.algorithm.loss.Dpo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.loss}. What "auto" means is known only once the data is open.
 *
 * @param forPreferences the loss if the data is preferences
 * @param otherwise the loss for any other data; the same unless the kind is "auto"
 * @param adapterDigest of the files of {@code model.adapter}; empty if none was recorded
 */
public record LossSection(
    MethodChoice forPreferences, MethodChoice otherwise, String adapterDigest) {
  /** The kind that follows the data. */
  public static final String AUTO = "auto";

  private static final Option<String> ADAPTER_DIGEST =
      Option.text(
              "loss.adapter-digest",
              "",
              "SHA-256 of the files of model.adapter, which is part of dpo's reference; a run"
                  + " records it, and refuses other files.")
          .in(Scope.RUN);

  public static final Keys KEYS =
      new Keys()
          .section(
              "loss",
              "What training minimises, explained in docs/losses.md and docs/appendix/methods.md.")
          .method(MethodKind.LOSS, AUTO, "\"auto\": dpo for preferences, otherwise cross-entropy.")
          .add(ADAPTER_DIGEST)
          .scope("loss", Scope.ADJUSTABLE);

  public static LossSection read(SectionReader v, StrategyKind strategy) {
    String name = v.text(MethodKind.LOSS.key());
    if (name.equals(AUTO)) {
      return new LossSection(
          MethodKind.LOSS.choose(v, strategy, Dpo.NAME),
          MethodKind.LOSS.choose(v, strategy, CrossEntropy.NAME),
          v.get(ADAPTER_DIGEST));
    }
    MethodChoice named = MethodKind.LOSS.choose(v, strategy);

    return new LossSection(named, named, v.get(ADAPTER_DIGEST));
  }

  /** The loss for data that is preferences, or is not. */
  public MethodChoice kind(boolean preferences) {
    return preferences ? forPreferences : otherwise;
  }

  /** Whether the data decides. */
  public boolean automatic() {
    return !forPreferences.name().equals(otherwise.name());
  }
}
