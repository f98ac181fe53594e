package org.estafette.training.exchange;

import java.time.Duration;
import org.estafette.algorithm.path.ModuleStore;
import org.estafette.algorithm.path.PathPlan;
import org.estafette.algorithm.path.Router;
import org.estafette.algorithm.server.Server;
import org.estafette.memory.Float32Vector;

/** An exchange whose server holds the modules of a mixture of paths, and not a single model. */
public interface ModuleExchange {
  /** Which tensors each module has. */
  PathPlan plan();

  /** Sends documents to paths. */
  Router router();

  /** The module servers that a real run has; 0 if the coordinator holds the modules. */
  int servers();

  /** How long a lost module server is awaited. */
  Duration patience();

  /**
   * The server of run {@code run}.
   *
   * @param initial what every path begins with, unless the server is restored
   * @param store holds the modules, and is closed with the server
   */
  Server newServer(long run, Float32Vector initial, ModuleStore store);

  /** The same for a new run, but it fills the store now, instead of when it is started. */
  Server filledServer(long run, Float32Vector initial, ModuleStore store);
}
