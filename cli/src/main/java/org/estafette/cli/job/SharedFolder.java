package org.estafette.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/**
 * What an {@link Election} needs of a file system: only one of several can create a file, a rename
 * is atomic, and whoever opens a file or folder sees what others have closed. NFS from version 3 on
 * and Lustre promise that. No lock is used, since both are often mounted with locks that hold on
 * one machine only.
 */
public final class SharedFolder {

  private static final Pattern WEAK_TYPE =
      Pattern.compile(
          "(fuse\\.)?(s3fs|gcsfuse|rclone|goofys|geesefs|sshfs|blobfuse2?|mountpoint-s3)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private SharedFolder() {}

  /** Refuses a folder on a file system that is known not to give these guarantees. */
  public static void check(Path folder) throws IOException {
    check(folder.toRealPath().toString(), Platform.current().machine().mounts());
  }

  static void check(String folder, String mounts) {
    String nearest = "";
    String weakness = "";
    for (String line : mounts.lines().toList()) {
      List<String> fields = List.of(line.split(" ", -1));
      String point =
          ESCAPE
              .matcher(fields.get(1))
              .replaceAll(m ->
                  Matcher.quoteReplacement(Character.toString(Integer.parseInt(m.group(1), 8))));
      if (point.length() >= nearest.length()
          && (point.equals("/") || (folder + "/").startsWith(point + "/"))) {
        nearest = point;
        weakness = weakness(fields.get(0), fields.get(2), List.of(fields.get(3).split(",", -1)));
      }
    }
    if (!weakness.isEmpty()) {
      throw ConfigException.formatted(
          "--job with %s on %s, where two tasks could both coordinate (expected a local disk,"
              + " Lustre, or NFS 3 or later without nocto); choose another --out",
          folder, weakness);
    }
  }

  private static String weakness(String source, String type, List<String> options) {
    if (type.startsWith("nfs")) {
      return Stream.of("vers=2", "nocto")
          .filter(options::contains)
          .map(o -> "NFS with " + o)
          .findFirst()
          .orElse("");
    }
    return Stream.of(type, source).filter(WEAK_TYPE.asMatchPredicate()).findFirst().orElse("");
  }

  /** NFS remembers for up to a minute that a file was missing, unless its folder is opened. */
  public static void refresh(Path folder) throws IOException {
    Files.newDirectoryStream(folder).close();
  }
}
