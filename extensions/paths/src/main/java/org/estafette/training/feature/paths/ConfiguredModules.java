package org.estafette.training.feature.paths;

import java.time.Duration;
import java.util.List;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.path.modules.ModulePlacement;
import org.estafette.algorithm.path.modules.ModuleServer;
import org.estafette.device.ProcessMemory;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;

/** The module servers of a run with paths, as far as its configuration describes them. */
public final class ConfiguredModules {
  /** Aeron's buffers, classes and compiled code, which a server's JVM has yet to load. */
  private static final long JVM_LATER = 150_000_000;

  private static final Duration LEAST_PATIENCE = Duration.ofMinutes(2);

  private ConfiguredModules() {}

  /**
   * Checks the run that a node with {@code --modules} joins.
   *
   * @throws ConfigException if it has no module servers, or this node lacks their optimizer
   */
  public static void checkNode(RunConfig config) {
    if (PathsSection.of(config).servers() == 0) {
      throw new ConfigException(
          "--modules for a run without module servers (expected one that was started with --paths"
              + " and --set paths.servers=N); without --modules, this node joins with workers");
    }
    // A user's optimizer that is missing here should end this node, and not disturb the run.
    optimizers(config).of(0, 1);
  }

  public static ModuleServer.Optimizers optimizers(RunConfig config) {
    PathShape shape = PathsSection.of(config).shape().orElseThrow();
    return (module, length) -> ConfiguredPaths.optimizer(config, shape.level(module), length);
  }

  /** The bytes that a server in this process can offer. */
  public static long room(RunConfig config) {
    long limit = config.device().memory();
    return Math.max(
        0, (limit > 0 ? limit - ProcessMemory.held() : ProcessMemory.available()) - JVM_LATER);
  }

  /** A guest's module server, like a guest's workers, waits for a broken link to return. */
  public static Duration patienceOfGuest(RunConfig config) {
    Duration rejoin = config.network().cluster().rejoinWithin();
    return rejoin.compareTo(LEAST_PATIENCE) > 0 ? rejoin : LEAST_PATIENCE;
  }

  /** The bytes that the fullest of that many servers needs, if they share evenly. */
  public static long largestShare(ModulePlacement placement, int servers) {
    return shares(placement, servers).stream().mapToLong(n -> n).max().orElseThrow();
  }

  static List<Long> shares(ModulePlacement placement, int servers) {
    return placement.evenly(servers).stream().map(placement::bytes).toList();
  }
}
