package org.estafette.training.python;

import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.Uncheck;
import org.estafette.format.hub.PackageIndex;
import org.estafette.platform.Platform;

/** The versions that this release installs, which {@code dev/engine-pins} has written. */
final class Pins {
  private Pins() {}

  /** The wheel of uv for a platform that has a release. */
  static PackageIndex.Wheel uv(Platform platform) {
    String[] words =
        lines("uv.txt").stream()
            .filter(line -> line.startsWith(platform.id() + " "))
            .findFirst()
            .orElseThrow()
            .split(" ", -1);
    return new PackageIndex.Wheel(words[1], Long.parseLong(words[2]), words[3]);
  }

  /**
   * For all builds. A build from another index names the versions of its GPU's libraries itself.
   */
  static List<String> common() {
    return lines("constraints.txt");
  }

  /** The version of one of the {@link #common} packages. */
  static String version(String name) {
    String start = name + "==";
    return common().stream()
        .filter(pin -> pin.startsWith(start))
        .findFirst()
        .orElseThrow()
        .substring(start.length());
  }

  /** NVIDIA's libraries for the build of the package index. */
  static List<String> cuda() {
    return lines("constraints-cu132.txt");
  }

  private static List<String> lines(String name) {
    URL file = Objects.requireNonNull(Pins.class.getResource(name), name);
    String text = Uncheck.get(() -> IOUtils.toString(file, StandardCharsets.UTF_8));
    return text.lines().filter(line -> !line.startsWith("#")).toList();
  }
}
