package org.estafette.training.files;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.notice.Require;

/**
 * A file in a manifest.
 *
 * @param name its path below the part's folder, with slashes; empty if the part is this file
 */
public record ListedFile(String name, long size, String sha256) {
  /** Far more than a disk holds, and small enough that no sum of sizes overflows. */
  static final long MAX_SIZE = 1L << 45;

  private static final int MAX_LOCATION_BYTES = 1024;
  private static final int MAX_NAME_BYTES = 255;
  private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

  public ListedFile {
    Require.argument(size >= 0 && size <= MAX_SIZE, "size %s (expected 0 to %s)", size, MAX_SIZE);
    Require.argument(isDigest(sha256), "a digest that is not 64 hexadecimal digits");
  }

  static boolean isDigest(String text) {
    return DIGEST.matcher(text).matches();
  }

  /** Whether a path stays below the folder that it is resolved in. */
  static boolean isLocation(String path) {
    return path.getBytes(StandardCharsets.UTF_8).length <= MAX_LOCATION_BYTES
        && Stream.of(path.split("/", -1)).allMatch(ListedFile::isName);
  }

  /** Whether a text can only mean an entry of a folder. */
  public static boolean isName(String name) {
    return !name.isEmpty()
        && !name.equals(".")
        && !name.equals("..")
        && name.getBytes(StandardCharsets.UTF_8).length <= MAX_NAME_BYTES
        && name.codePoints().allMatch(ListedFile::isPlain);
  }

  private static boolean isPlain(int c) {
    return c != '/'
        && c != '\\'
        && !Character.isISOControl(c)
        && Character.getType(c) != Character.SURROGATE;
  }
}
