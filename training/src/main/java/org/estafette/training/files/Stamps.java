package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.estafette.format.model.KnownDigests;
import org.estafette.platform.FileVersion;

/**
 * Lets a node on the coordinator's disk see that it has the very same files, so that neither has to
 * read them. Each part has a line with its key, its place and its {@link LocalFiles#stamp}.
 */
final class Stamps {
  private static final String WITHOUT_OUTPUT = ".without-output ";
  private static final String TOKENS = "tokens ";

  private Stamps() {}

  static String line(Part part, LocalFiles files) throws IOException {
    return part.key + " " + place(files.root()) + " " + files.stamp();
  }

  /** A further line for a folder of data, which stays the same while only a run's output grows. */
  static String withoutOutput(Part part, LocalFiles files) throws IOException {
    return part.key + WITHOUT_OUTPUT + RunOutput.without(files).stamp();
  }

  /** Whether a folder differs from the coordinator's in more than a run's output. */
  static boolean differsInData(Part part, LocalFiles files, String lines) throws IOException {
    return !lines.contains(withoutOutput(part, files));
  }

  /** The line with the digest of the run's tokens. */
  static String ofTokens(String digest) {
    return TOKENS + digest;
  }

  /** That digest; empty if the coordinator does not tell it. */
  static String tokens(String lines) {
    return lines
        .lines()
        .filter(line -> line.startsWith(TOKENS))
        .map(line -> line.substring(TOKENS.length()))
        .findAny()
        .orElse("");
  }

  /** The line of a part that cannot be listed; it matches nothing. */
  static String unknown(Part part) {
    return part.key + " ? ?";
  }

  /** The line of a part; empty if the run has no such part. */
  static String find(Part part, String lines) {
    return lines.lines().filter(line -> line.startsWith(part.key + " ")).findAny().orElse("");
  }

  /** Whether two lines are of the same file or folder, whatever has become of its content. */
  static boolean samePlace(String own, String other) {
    return other.startsWith(own.substring(0, own.lastIndexOf(' ') + 1));
  }

  private static String place(Path root) throws IOException {
    return KnownDigests.ofLines(
        List.of(root.toRealPath().toString(), FileVersion.of(root).inode()));
  }
}
