package org.estafette.cli.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.CountedValidation;
import org.estafette.algorithm.data.Dataset;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Notice;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.run.RunParts;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a checkpoint, with what tells whether those of another mean the same.
 *
 * @param architecture what decides the model's function beside its tensors, by name
 * @param data a hash of the first validation sample
 */
record Solution(
    Path path,
    Float32Vector parameters,
    Layout layout,
    Map<String, Object> architecture,
    int data) {
  /** Throws a {@link ConfigException} if the checkpoint is not one model. */
  static Solution of(StoredCheckpoint checkpoint, RunParts parts) throws IOException {
    checkpoint.requireOneModel();
    Map<String, Object> architecture = new TreeMap<>(parts.model().spec().transformersConfig());
    ModelSection model = parts.config().model();
    // Adapters mean nothing without the very weights below them.
    model
        .lora()
        .ifPresent(lora -> {
          architecture.put("model.lora", lora);
          architecture.put(
              "frozen model", model.digest().isEmpty() ? model.init() : model.digest());
          architecture.put("merged adapter", model.loraConfig().isEmpty() ? model.adapter() : "");
        });
    int data = firstSample(parts.dataset());
    Float32Vector parameters = StateCheckpoints.parameters(checkpoint, parts.model());
    return new Solution(
        checkpoint.folder(), parameters, parts.model().layout(), architecture, data);
  }

  private static int firstSample(Dataset data) {
    if (data instanceof CountedValidation counted && counted.validationSamples() == 0) {
      return 0; // A text shorter than a sequence.
    }
    Batch sample = data.newBatch(1);
    data.fillValidation(sample, 0);
    return switch (sample) {
      case Batch.Rows rows -> Arrays.hashCode(rows.features());
      case Batch.Tokens tokens -> Arrays.hashCode(tokens.inputs());
    };
  }

  /** The parameters of both solutions, which must belong to the same model. */
  List<Float32Vector> and(Solution other) {
    if (!layout.equals(other.layout)) {
      throw differs(other, "its tensors are", other.layout, layout);
    }
    Map<String, Object> both = new TreeMap<>(architecture);
    both.putAll(other.architecture);
    for (String key : both.keySet()) {
      Object own = architecture.get(key);
      Object theirs = other.architecture.get(key);
      if (!Objects.equals(own, theirs)) {
        throw differs(other, "its " + key + " is", theirs, own);
      }
    }
    if (data != other.data) {
      System.err.println(
          Notice.caution(
                  other.path
                      + " has other validation data, and both runs are measured on the first one's;"
                      + " most generated data depends on the seed")
              .indented());
    }
    return List.of(parameters, other.parameters);
  }

  private ConfigException differs(
      Solution other, String what, @Nullable Object seen, @Nullable Object expected) {
    return ConfigException.formatted(
        "--other %s is another model: %s %s (expected %s, as in %s)",
        other.path, what, seen, expected, path);
  }
}
