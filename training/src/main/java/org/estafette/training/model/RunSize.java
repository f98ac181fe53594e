package org.estafette.training.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.kernel.WeightFormat;
import org.estafette.training.config.section.ModelSection;

/**
 * The settings that decide how much memory a run needs on a machine.
 *
 * @param workers on this machine
 * @param batch samples that are computed at once
 * @param step samples of a local step; a multiple of {@code batch}
 * @param base format of the frozen model; empty for that of its files
 * @param adapters whether adapters are trained in place of the model
 */
public record RunSize(
    int workers,
    int batch,
    int step,
    boolean recompute,
    Optional<WeightFormat> base,
    int context,
    boolean adapters) {
  /** The adapters with which a run that has none is tried. */
  private static final LoraConfig SUGGESTED = new LoraConfig(16, 16, List.of(LoraConfig.ALL));

  /** As the keys have it. */
  public static RunSize of(ModelSection model, int workers) {
    return new RunSize(
        workers,
        model.batch(),
        model.stepBatch(),
        model.recompute().orElse(false),
        model.base(),
        model.context(),
        model.lora().isPresent());
  }

  /** Samples a whole step together, but only two problems with checkpointing and a batch of 1. */
  public int answersAtOnce(int group) {
    return group * (recompute && batch == 1 ? Math.min(2, step) : step);
  }

  public RunSize withWorkers(int other) {
    return new RunSize(other, batch, step, recompute, base, context, adapters);
  }

  public RunSize withBatch(int other) {
    return new RunSize(workers, other, step, recompute, base, context, adapters);
  }

  public RunSize recomputed() {
    return new RunSize(workers, batch, step, true, base, context, adapters);
  }

  public RunSize withBase(WeightFormat other) {
    return new RunSize(workers, batch, step, recompute, Optional.of(other), context, adapters);
  }

  public RunSize withContext(int other) {
    return new RunSize(workers, batch, step, recompute, base, other, adapters);
  }

  public RunSize withAdapters() {
    return new RunSize(workers, batch, step, recompute, base, context, true);
  }

  /** The keys of a model with this size. */
  public ModelSection applyTo(ModelSection keys) {
    return new ModelSection(
        keys.kind(),
        batch,
        step / batch,
        context,
        keys.init(),
        recompute ? Optional.of(true) : keys.recompute(),
        adapters && keys.lora().isEmpty() ? Optional.of(SUGGESTED) : keys.lora(),
        keys.adapter(),
        keys.loraConfig(),
        keys.loraTokens(),
        keys.digest(),
        base);
  }

  /** The keys that turn the model of {@code other} into this one. */
  public Map<String, Object> settingsSince(RunSize other) {
    Map<String, Object> settings = new TreeMap<>();
    if (batch != other.batch) {
      settings.put("model.batch", batch);
      settings.put("model.accumulate", step / batch);
    }
    if (recompute != other.recompute) {
      settings.put("model.recompute", recompute);
    }
    if (!base.equals(other.base)) {
      settings.put("model.base", base.map(WeightFormat::toString).orElse("auto"));
    }
    if (context != other.context) {
      settings.put("model.context", context);
    }
    if (adapters != other.adapters) {
      settings.putAll(
          Map.of("model.lora.rank", SUGGESTED.rank(), "model.lora.targets", LoraConfig.ALL));
    }
    return settings;
  }
}
