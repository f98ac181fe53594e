package org.estafette.training.validation;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.estafette.training.migration.EarlierFields;
import org.estafette.training.record.RunFolder;
import org.estafette.training.record.summary.HeldOutQuestion;
import org.estafette.training.record.summary.ValidationTime;
import org.estafette.training.text.Json;
import org.estafette.training.validation.RunScores.Saved;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a fine-tune keeps in {@code validation.json} for a resume or a failover.
 *
 * @param scores of the untrained model
 * @param sample that it wrote; null if there is none
 * @param question that the sample answers; null if it answers none
 * @param time spent so far; null in a simulation
 * @param task the score of its answers; null if there is none
 */
record ValidationFile(
    List<BatchScore> scores,
    @Nullable String sample,
    @Nullable HeldOutQuestion question,
    @Nullable ValidationTime time,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Saved task) {
  static final String NAME = "validation.json";

  private static final Logger LOG = LoggerFactory.getLogger(ValidationFile.class);
  private static final ValidationFile EMPTY = new ValidationFile(List.of(), null, null, null, null);

  ValidationFile {
    scores = List.copyOf(scores);
  }

  /** Empty if the file is missing or damaged, since its scores can be measured again. */
  static ValidationFile read(Path file) {
    try {
      ValidationFile read =
          Files.exists(file)
              ? Json.LINES.readValue(
                  EarlierFields.complete(Files.readAllBytes(file)), ValidationFile.class)
              : null;
      return read == null ? EMPTY : read;
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be read, so the untrained model is validated again: {}", file, e.toString());
      return EMPTY;
    }
  }

  void write(Path file) {
    try {
      RunFolder.replace(file, Json.line(this) + "\n");
    } catch (IOException e) {
      LOG.warn("{} is not written, training continues: {}", file, e.toString());
    }
  }
}
