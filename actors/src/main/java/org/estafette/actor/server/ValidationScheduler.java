package org.estafette.actor.server;

import akka.actor.typed.javadsl.ActorContext;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.monitor.RunMonitor;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.transport.TensorPort;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.Lease;

/**
 * Validates the model in the background, one validation at a time, each time that the configured
 * share of the token budget is used up. Used by the actor's thread.
 */
final class ValidationScheduler implements AutoCloseable {
  private final ActorContext<ServerMessage> context;
  private final TensorPort port;
  private final RunMonitor monitor;
  private final DoubleSupplier clock;
  private final LiveConfig config;
  private final ModelEvaluator evaluator;
  private boolean due;
  private boolean inProgress;
  private long next;

  ValidationScheduler(
      ActorContext<ServerMessage> context,
      TensorPort port,
      RunMonitor monitor,
      DoubleSupplier clock,
      LiveConfig config,
      ModelEvaluator evaluator) {
    this.context = context;
    this.port = port;
    this.monitor = monitor;
    this.clock = clock;
    this.config = config;
    this.evaluator = evaluator;
    startInterval();
  }

  /** Restarts the configured interval. */
  void startInterval() {
    next = monitor.now().tokens() + config.validationTokens();
  }

  boolean due() {
    if (!inProgress && monitor.now().tokens() >= next) {
      startInterval();
      due = true;
    }
    return due && !inProgress;
  }

  boolean inProgress() {
    return inProgress;
  }

  /**
   * Copies the parameters now, and validates the copy on another thread.
   *
   * @param last whether they are the run's final ones
   */
  void start(ServerState state, boolean last) {
    due = false;
    inProgress = true;
    Lease copy = port.lease();
    copy.vector().copyFrom(Objects.requireNonNull(state.vectors().get(ServerState.PARAMETERS)));
    context.pipeToSelf(
        evaluator.validate(copy, config.now().evaluation(), last),
        (result, e) ->
            new ServerMessage.Validated(
                state.version(),
                result == null ? null : result.score(),
                result == null ? null : result.sample(),
                e == null ? "" : e.toString()));
  }

  void done(ServerMessage.Validated m) {
    inProgress = false;
    if (m.score() == null && m.failure().isEmpty()) {
      context.getLog().debug("no worker has validation data");
    } else if (m.score() != null) {
      monitor.validated(clock.getAsDouble(), m.score(), m.sample());
      context.getLog().debug("validation {} at version {}", m.score(), m.version());
    } else {
      context.getLog().error("validation failed, training continues: {}", m.failure());
    }
  }

  @Override
  public void close() {
    evaluator.close();
  }
}
