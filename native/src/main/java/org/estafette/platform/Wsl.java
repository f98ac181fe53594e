package org.estafette.platform;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The Windows around a Linux that runs in WSL. */
final class Wsl {
  private Wsl() {}

  /**
   * The folder System32, whose programs Linux can start; empty outside WSL. A service or a remote
   * login lacks WSL's variables and its additions to the PATH.
   */
  static Optional<Path> system32(Tools tools, Path root) {
    if (!Files.exists(root.resolve("dev/dxg")) && tools.variable("WSL_DISTRO_NAME").isEmpty()) {
      return Optional.empty();
    }
    return tools
        .find("reg.exe", root.resolve("mnt/c/Windows/System32").toString())
        .map(program -> program.resolveSibling(""));
  }
}
