package org.estafette.training.files;

import org.jspecify.annotations.Nullable;

/**
 * A file of a run's data, or a range of a large token file.
 *
 * @param part the key of its {@link Part}
 * @param name its path below that part's folder, with slashes, or the name of the part's only file
 * @param trainingTokens null if the data does not tell which files its tokens come from
 * @param version stands for the file as it was when it was hashed; empty if it was too new for that
 */
record DataPiece(
    String part,
    String name,
    long offset,
    long bytes,
    String sha256,
    @Nullable Long trainingTokens,
    @Nullable Long validationTokens,
    String version) {
  DataPiece {
    if (part == null || name == null || version == null || sha256 == null) {
      throw new IllegalArgumentException("a piece lacks a field");
    }
  }

  boolean ofValidationPath() {
    return part.equals(Part.VALIDATION.key);
  }

  /** A file that only describes others matters through the tokens that those give. */
  boolean mayHaveTokens() {
    return trainingTokens == null
        || validationTokens == null
        || trainingTokens + validationTokens > 0;
  }

  boolean mayBeTrainedOn() {
    return trainingTokens == null ? !ofValidationPath() : trainingTokens > 0;
  }
}
