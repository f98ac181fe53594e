package org.estafette.training.run;

import org.estafette.actor.run.Strategy;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.UserClasses;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.method.ConfiguredMethods;
import org.jspecify.annotations.Nullable;

/** Updates meet as the user's own {@link Strategy} says. */
final class CustomExchange extends CentralExchange {
  private final RunConfig config;

  CustomExchange(Setup setup) {
    super(setup);
    this.config = setup.config();
  }

  static Strategy strategy(RunConfig config) {
    return UserClasses.instantiate(
        config.ownStrategy().className(), Strategy.class, "strategy", "async, sync, relay, gossip");
  }

  @Override
  public Server newServer(long run, Float32Vector parameters, byte[] key) {
    Strategy.ServerParts parts =
        new Strategy.ServerParts(
            serverPlan(run),
            parameters,
            newOuter(),
            config.workers().count(),
            config.ownStrategy().options());
    Strategy own = strategy(config);
    return encoding(
        UserClasses.call("strategy", config.ownStrategy().className(), () -> own.server(parts)));
  }

  @Override
  protected ServerWorker plainWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    Strategy.WorkerParts parts =
        new Strategy.WorkerParts(
            run,
            timeout,
            secondsPerStep,
            setup().model().trained().length(),
            ConfiguredMethods.displacement(config),
            config.ownStrategy().options());
    Strategy own = strategy(config);
    return UserClasses.call("strategy", config.ownStrategy().className(), () -> own.worker(parts));
  }
}
