package org.estafette.platform;

import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names of files that travel between platforms. */
public record FileNames(Platform platform) {
  /** A colon would also lead to another drive, and the reserved names to devices. */
  private static final Pattern NOT_ON_WINDOWS =
      Pattern.compile(
          ".*[<>:\"|?*\\\\].*|.*[. ]|(CON|PRN|AUX|NUL|CONIN\\$|CONOUT\\$|(COM|LPT)[0-9¹²³])"
              + " *(\\..*)?",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /** A relative path with slashes, which means the same on every platform. */
  public String withSlashes(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  /**
   * Why files with these names cannot be kept in one folder here; null if they can.
   *
   * @param paths distinct and relative, with slashes
   */
  public @Nullable String problem(List<String> paths) {
    if (platform.os() != Platform.Os.WINDOWS && platform.os() != Platform.Os.MACOS) {
      return null;
    }
    Map<String, String> spellings = new HashMap<>();
    for (String path : paths) {
      String start = "";
      for (String name : path.split("/", -1)) {
        if (platform.os() == Platform.Os.WINDOWS && NOT_ON_WINDOWS.matcher(name).matches()) {
          return "Windows allows no file with the name " + name;
        }
        start = start.isEmpty() ? name : start + "/" + name;
        String other = spellings.putIfAbsent(folded(start), start);
        if (other != null && !other.equals(start)) {
          return "its disks take " + other + " and " + start + " for the same name";
        }
      }
    }
    return null;
  }

  private String folded(String name) {
    boolean mac = platform.os() == Platform.Os.MACOS;
    return (mac ? Normalizer.normalize(name, Normalizer.Form.NFC) : name).toLowerCase(Locale.ROOT);
  }
}
