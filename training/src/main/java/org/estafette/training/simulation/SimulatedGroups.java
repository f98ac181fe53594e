package org.estafette.training.simulation;

import java.util.Optional;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.training.exchange.Exchange;
import org.jspecify.annotations.Nullable;

/**
 * Groups of simulated workers, within which messages take no time. If the groups have servers,
 * these take the first slots of the simulator, and are the only workers of the run's server.
 */
public interface SimulatedGroups {
  /** An extension offers this as a service. */
  interface Provider {
    /**
     * Empty if the run has no groups.
     *
     * @param divided whether some workers are {@link DividedWorkers}
     * @param faults whether the run has a plan of faults
     */
    Optional<SimulatedGroups> groups(Exchange.Setup setup, boolean divided, boolean faults);
  }

  /** The links between all slots, given the one between groups. */
  Links links(Link between);

  /** The slots that their servers take; 0 if they have none. */
  int serverSlots();

  /** The run's server above theirs. It owns {@code parameters} from now on. */
  Server mainServer(long run, Float32Vector parameters);

  /** The server in that slot. */
  SimulatedWorkerParts<ServerWorker> server(long run, int slot, @Nullable PushEncoder encoder);

  /** Has the worker in that slot exchange with its group's server. */
  ServerWorker redirect(ServerWorker worker, int slot);
}
