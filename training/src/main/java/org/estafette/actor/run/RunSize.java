package org.estafette.actor.run;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.estafette.actor.config.ModelSection;
import org.estafette.kernel.WeightFormat;

/**
 * The settings that decide how much memory a run needs on a machine.
 *
 * @param workers on this machine
 * @param batch samples that are computed at once
 * @param step samples of a local step; a multiple of {@code batch}
 * @param base format of the frozen model; empty for that of its files
 * @param adapters whether adapters are trained in place of the model
 */
record RunSize(
    int workers,
    int batch,
    int step,
    boolean recompute,
    Optional<WeightFormat> base,
    int context,
    boolean adapters) {
  static RunSize of(ModelSection model, int workers) {
    return new RunSize(
        workers,
        model.batch(),
        model.stepBatch(),
        model.recompute().orElse(false),
        model.base(),
        model.context(),
        model.lora().isPresent());
  }

  RunSize withWorkers(int other) {
    return new RunSize(other, batch, step, recompute, base, context, adapters);
  }

  RunSize withBatch(int other) {
    return new RunSize(workers, other, step, recompute, base, context, adapters);
  }

  RunSize recomputed() {
    return new RunSize(workers, batch, step, true, base, context, adapters);
  }

  RunSize withBase(WeightFormat other) {
    return new RunSize(workers, batch, step, recompute, Optional.of(other), context, adapters);
  }

  RunSize withContext(int other) {
    return new RunSize(workers, batch, step, recompute, base, other, adapters);
  }

  RunSize withAdapters() {
    return new RunSize(workers, batch, step, recompute, base, context, true);
  }

  /** The keys that turn the model of {@code other} into this one. */
  Map<String, String> settingsSince(RunSize other) {
    Map<String, String> settings = new TreeMap<>();
    if (batch != other.batch) {
      settings.put("model.batch", Integer.toString(batch));
      settings.put("model.accumulate", Integer.toString(step / batch));
    }
    if (recompute != other.recompute) {
      settings.put("model.recompute", Boolean.toString(recompute));
    }
    if (!base.equals(other.base)) {
      settings.put("model.base", base.map(WeightFormat::toString).orElse("auto"));
    }
    if (context != other.context) {
      settings.put("model.context", Integer.toString(context));
    }
    if (adapters != other.adapters) {
      settings.putAll(Map.of("model.lora.rank", "16", "model.lora.targets", "all"));
    }
    return settings;
  }
}
