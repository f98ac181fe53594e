package org.estafette.simulation;

import java.util.function.Supplier;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.server.Server;
import org.estafette.notice.Require;

/**
 * The parts of a simulated server.
 *
 * @param servers creates the first server and, after a failure, its replacements, each with the
 *     run's initial parameters
 * @param secondsPerUpdate time to process one update; others wait in the mailbox meanwhile
 * @param saveEvery seconds between two saved states; infinite for none
 */
public record SimulatedServerParts(
    Supplier<Server> servers, UpdateQueue mailbox, double secondsPerUpdate, double saveEvery) {
  public SimulatedServerParts {
    Require.argument(
        secondsPerUpdate >= 0 && saveEvery > 0,
        "secondsPerUpdate=%s, saveEvery=%s (expected >= 0, > 0)",
        secondsPerUpdate,
        saveEvery);
  }

  /** A server that processes updates in no time and is neither killed nor saved. */
  public SimulatedServerParts(Server server, UpdateQueue mailbox) {
    this(() -> server, mailbox, 0, Double.POSITIVE_INFINITY);
  }
}
