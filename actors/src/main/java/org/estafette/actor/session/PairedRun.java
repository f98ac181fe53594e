package org.estafette.actor.session;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.Issued;
import org.estafette.training.invitation.PairedMachines;
import org.estafette.training.plan.Circumstance;
import org.estafette.training.plan.Facts;
import org.estafette.training.plan.Planner;

/** Checks a run with {@code gateway.machines} before it begins. */
public final class PairedRun {
  private PairedRun() {}

  /**
   * Whom the run will admit, and where; this writes nothing.
   *
   * @return empty if it does not listen for paired machines
   * @throws ConfigException if none can come, or they cannot take part in such a run
   * @throws PortInUseException if their port is taken
   */
  public static Optional<String> check(RunConfig config) throws IOException {
    GatewaySection gateway = config.network().gateway();
    if (!gateway.machines()) {
      return Optional.empty();
    }
    PairedMachines paired =
        PairedMachines.in(PairedMachines.folder())
            .filter(found -> !found.machines().isEmpty() || !found.lines().isEmpty())
            .orElseThrow(() ->
                new ConfigException(
                    "--machines, but "
                        + PairedMachines.folder()
                        + " has no paired machine and no valid invitation to pair one"
                        + " (expected one); `estafette machines invite` prints an"
                        + " invitation, and --set gateway.machines=false resumes a run"
                        + " without paired machines"));
    try {
      Planner.plan(config, Facts.of(Circumstance.GUEST, Circumstance.OPEN_LENGTH));
    } catch (ConfigException e) {
      throw new ConfigException("--machines, whose machines join as guests: " + e.getMessage());
    }
    InvitedRun.checkOutsideData(config, PairedMachines.folder());
    if (GatewayPlan.tryPort(GatewayPlan.bindAddress(gateway), paired.port()) < 0) {
      throw new PortInUseException(
          "port "
              + paired.port()
              + ", at which the paired machines look for a run, is in use (expected a free one);"
              + " they serve one run at a time, so end the other run or program that has it");
    }
    List<String> names = paired.machines().stream().map(Issued::label).toList();
    return Optional.of(
        (names.isEmpty() ? "those that have an invitation" : String.join(", ", names))
            + " can join at port "
            + paired.port());
  }
}
