package org.estafette.actor.session;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.setting.ConfigException;

/** Starts and reaches a run as the command line does, which provides this service. */
public interface RunLauncher {
  /**
   * Starts a command in a JVM of its own, which does not outlive this one.
   *
   * @param output gets all that it prints; its folder must be for this command alone
   */
  Process start(List<String> arguments, Path output) throws IOException;

  /**
   * Asks the run in a folder for a fault.
   *
   * @return the run's answer, which is blank if it was lost; empty if the run was not asked,
   *     because no server answers at the moment
   * @throws ConfigException if the run refuses the fault
   */
  Optional<String> inject(Path folder, String json) throws IOException, InterruptedException;

  /**
   * Whether a command that has ended with this status has done all its work, and was not stopped.
   *
   * @throws ConfigException if it has refused its settings
   * @throws IOException if it has failed otherwise; the message says why
   */
  boolean finished(int status, Path output) throws IOException;
}
