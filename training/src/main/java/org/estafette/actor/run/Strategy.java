package org.estafette.actor.run;

import java.util.Map;
import org.apiguardian.api.API;
import org.estafette.algorithm.outer.OuterOptimizer;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ParameterServer;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerPlan;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;

/**
 * Creates the server and the workers of a run; implement it for a custom strategy. {@code
 * estafette.strategy} names a public class with a public constructor without parameters; each node
 * creates one instance. The same strategy runs in a cluster ({@code estafette train}) and in
 * virtual time ({@code estafette simulate}).
 *
 * <p>A method that is not overridden behaves like {@code strategy = "async"}. The two sides
 * exchange {@link org.estafette.algorithm.Pull}, {@link org.estafette.algorithm.PseudoGradient} and
 * {@link org.estafette.algorithm.GlobalModel}: a worker pulls, gets a model with an assignment,
 * pushes the result, and gets the next model as the answer. Most custom workers wrap {@link
 * LocalSgdWorker}, which handles lost answers, epochs and incarnations, and change only its input
 * and output.
 *
 * <p>An update holds memory from a bounded pool, so whoever receives one must pass it on or discard
 * it.
 */
@API(status = API.Status.STABLE)
public interface Strategy {
  /** The server. It owns {@code parts.parameters()} from then on. */
  default Server server(ServerParts parts) {
    return new ParameterServer(parts.plan(), parts.parameters(), parts.outer());
  }

  /** A worker for one incarnation in one slot. */
  default ServerWorker worker(WorkerParts parts) {
    return new LocalSgdWorker(parts.run(), parts.patience(), parts.secondsPerStep());
  }

  /**
   * The inputs for creating a server.
   *
   * @param plan the run's budget, staleness policy, local steps and shards as configured
   * @param parameters the initial parameters
   * @param outer the configured outer optimizer
   * @param workers {@code estafette.workers.count}
   * @param options {@code estafette.strategy-options}
   */
  record ServerParts(
      ServerPlan plan,
      Float32Vector parameters,
      OuterOptimizer outer,
      int workers,
      Map<String, String> options) {}

  /**
   * The inputs for creating a worker.
   *
   * @param run the run's number
   * @param patience timeout in seconds after which a worker without an answer asks again; infinite
   *     in virtual time
   * @param secondsPerStep expected duration of a local step; NaN if unknown
   * @param length number of parameters
   * @param displacement how far a push moves the server's parameters in total, as a multiple of the
   *     push (see {@link OuterOptimizer#displacement}); NaN if the outer rule is not linear
   * @param options {@code estafette.strategy-options}
   */
  record WorkerParts(
      long run,
      double patience,
      double secondsPerStep,
      long length,
      double displacement,
      Map<String, String> options) {}
}
