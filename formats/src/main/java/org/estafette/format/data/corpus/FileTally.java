package org.estafette.format.data.corpus;

import java.nio.file.Path;
import org.estafette.algorithm.data.CorpusPiece;

/** Counts the tokens that come from one file. */
public final class FileTally {
  private final Path file;
  private final long bytes;
  private long training;
  private long validation;

  public FileTally(Path file) {
    this.file = file;
    this.bytes = file.toFile().length();
  }

  public void add(long tokens, boolean forTraining) {
    training += forTraining ? tokens : 0;
    validation += forTraining ? 0 : tokens;
  }

  public CorpusPiece piece() {
    return new CorpusPiece(file.toString(), 0, bytes, training, validation);
  }
}
