package org.estafette.training.checkpoint;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link CheckpointStore#verify}.
 *
 * @param path the checkpoint's folder
 * @param run the run's id; null if the manifest cannot be read
 * @param version from the manifest; −1 if it cannot be read
 * @param files number of files checked
 * @param tensors number of tensors checked
 * @param bytes number of bytes checked
 * @param problems what is wrong; empty if the checkpoint is intact
 */
public record Verification(
    Path path,
    @Nullable String run,
    long version,
    int files,
    int tensors,
    long bytes,
    List<Problem> problems) {
  public Verification {
    problems = List.copyOf(problems);
  }

  /**
   * One problem.
   *
   * @param tensor name of the tensor; null if the problem concerns the whole file
   * @param offset of the problem from the start of the file; −1 if it concerns the whole file
   * @param text what was seen and what was expected
   */
  public record Problem(String file, @Nullable String tensor, long offset, String text) {
    @Override
    public String toString() {
      return file
          + (tensor == null ? "" : ", tensor " + tensor)
          + (offset < 0 ? "" : ", offset " + offset)
          + ": "
          + text;
    }
  }

  /** Whether the checkpoint is intact and may be loaded. */
  public boolean ok() {
    return problems.isEmpty();
  }

  /** One line, or one for each problem. */
  @Override
  public String toString() {
    if (ok()) {
      return Texts.format(
          "%s: ok, version %d of run %s, %d files, %d tensors, %d bytes",
          path, version, run, files, tensors, bytes);
    }
    return problems.stream().map(p -> path + ": " + p).collect(Collectors.joining("\n"));
  }
}
