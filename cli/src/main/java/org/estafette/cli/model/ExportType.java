package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalDouble;
import org.estafette.actor.session.StoredModel;
import org.estafette.format.model.ChangeSample;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.kernel.WeightFormat;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.plan.EngineKind;
import org.jspecify.annotations.Nullable;

/**
 * The type of an export's weights. Unless the user names it, it is one that keeps the fine-tune.
 *
 * @param kept the share of the fine-tune's change that it keeps; empty if that is unknown
 * @param notice null if there is nothing to say
 */
record ExportType(WeightFormat format, OptionalDouble kept, @Nullable Notice notice) {
  /** The gain in the loss falls about as the share of the change does. */
  private static final double ENOUGH = 0.95;

  /**
   * @param given the path of the checkpoint or the model
   * @param named the user's type; null for none
   * @param usual the type for a model that loses nothing in it
   */
  static ExportType choose(
      Path given, ModelFolder model, @Nullable WeightFormat named, WeightFormat usual)
      throws IOException {
    WeightFormat format = named == null ? usual : named;
    ExportType plain = new ExportType(format, OptionalDouble.empty(), null);
    boolean whole = model.adapters() == null;
    if (format == WeightFormat.FLOAT32
        || (whole && (StoredModel.isExternal(given) || isNew(given)))) {
      return plain;
    }
    ChangeSample change = whole ? sinceStart(given, model) : ChangeSample.ofAdapter(model);
    if (change == null) {
      // A base in float32 does not lie on the steps of 16 bits, so nothing rounds back to it.
      return named != null || model.form().dtype().equals("float32")
          ? plain
          : exact(
              "the model that training began with is not here to show what "
                  + format
                  + " would keep");
    }
    double kept = change.keptIn(format);
    String figure = percent(kept) + " of what the fine-tune has changed in the weights";
    if (kept >= ENOUGH) {
      return new ExportType(
          format,
          OptionalDouble.of(kept),
          named == null ? null : Notice.note(format + " keeps " + figure));
    }
    return named == null
        ? exact(format + " would keep only " + figure)
        : new ExportType(
            format,
            OptionalDouble.of(kept),
            Notice.caution(format + " keeps only " + figure + "; --dtype f32 keeps all of it"));
  }

  private static ExportType exact(String reason) {
    return new ExportType(
        WeightFormat.FLOAT32,
        OptionalDouble.empty(),
        Notice.note(reason + ", so the export is in float32"));
  }

  static String percent(double share) {
    return Texts.format("%.0f %%", 100 * share);
  }

  private static boolean isNew(Path given) {
    return keysOf(given).filter(keys -> keys.init().isEmpty()).isPresent();
  }

  /** Empty without a run, and for that of a script, which alone knows the model it began with. */
  private static Optional<ModelSection> keysOf(Path given) {
    try {
      return StoredModel.runConfig(given)
          .map(ConfigReader::recorded)
          .filter(run -> EngineKind.of(run) != EngineKind.SCRIPT)
          .map(RunConfig::model);
    } catch (ConfigException e) {
      return Optional.empty(); // Its model is of use without it.
    }
  }

  /** Null if the model that the run began with is not on this machine. */
  private static @Nullable ChangeSample sinceStart(Path given, ModelFolder model) {
    ModelSection keys = keysOf(given).orElse(null);
    if (keys == null) {
      return null;
    }
    try {
      Path base = HubModel.cachedFolder(Path.of(keys.init()));
      Path start = keys.adapter().isEmpty() ? base : HubModel.cachedFolder(Path.of(keys.adapter()));
      return base == null || start == null || !ModelFolder.is(base) || !ModelFolder.is(start)
          ? null
          : ChangeSample.between(ModelFolder.open(start, base), model);
    } catch (IOException e) {
      return null; // A checkpoint with all weights is whole without that model.
    }
  }
}
