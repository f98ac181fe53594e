package org.estafette.training.method;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.FaultKind;
import org.estafette.fault.FaultPlan;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.faultplan.FaultPlanReader;
import org.estafette.training.config.setting.ConfigException;

/** The fault plan of a configured run. */
public final class ConfiguredFaults {
  private ConfiguredFaults() {}

  /**
   * Reads the configured plan; {@link FaultPlan#NONE} if there is none.
   *
   * @throws ConfigException if it cannot be read
   */
  public static FaultPlan plan(RunConfig config) {
    String file = config.faults().plan();
    return file.isEmpty() ? FaultPlan.NONE : FaultPlanReader.read(Path.of(file));
  }

  /**
   * Checks the names in a plan for a simulation, which no unforeseen node can join.
   *
   * @param server whether "server" is one of the names
   * @throws ConfigException if a name can never exist there
   */
  public static void checkSimulated(FaultPlan plan, int workers, boolean server) {
    Set<String> names = new HashSet<>(server ? Set.of(PeerId.SERVER.toString()) : Set.of());
    IntStream.range(0, workers).forEach(slot -> names.add(PeerId.worker(slot).toString()));
    for (String name : plan.all().flatMap(fault -> FaultKind.names(fault).stream()).toList()) {
      if (!names.contains(name)) {
        String first = (server ? "server, or " : "") + (workers > 1 ? "worker-0 to " : "");
        throw ConfigException.formatted(
            "a fault names %s, which this simulation never has (expected %sworker-%d)",
            name, first, Math.max(0, workers - 1));
      }
    }
  }
}
