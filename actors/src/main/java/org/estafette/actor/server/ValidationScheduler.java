package org.estafette.actor.server;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.DoubleSupplier;
import org.estafette.actor.control.EventLog;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.Validation;
import org.estafette.training.record.Metric;
import org.estafette.training.validation.Validator;
import org.jspecify.annotations.Nullable;

/**
 * Validates the model in the background, one validation at a time, each time that the configured
 * share of the token budget is used up. Used by the actor's thread.
 */
final class ValidationScheduler implements AutoCloseable {
  private final ActorContext<ServerMessage> context;
  private final ModelStates model;
  private final RunMonitor monitor;
  private final DoubleSupplier clock;
  private final LiveConfig config;
  private final ModelEvaluator evaluator;
  private final SlowLines slowLines;

  /** Null if the workers validate. */
  private final @Nullable Validator validator;

  private boolean due;
  private boolean inProgress;
  private boolean ofUntrained;
  private long next;

  /** The run's length if scripts decide it; otherwise 0. */
  private long ofScripts;

  private long intervalFrom;

  /** The tokens on which the model under validation was trained. */
  private long modelTokens;

  ValidationScheduler(
      ActorContext<ServerMessage> context,
      EventLog log,
      ModelStates model,
      LiveConfig config,
      ModelEvaluator evaluator,
      SlowLines slowLines) {
    this.slowLines = slowLines;
    this.context = context;
    this.model = model;
    this.monitor = log.monitor();
    this.clock = log.clock();
    this.config = config;
    this.evaluator = evaluator;
    this.validator = evaluator instanceof Evaluator own ? own.validator() : null;
    startInterval();
  }

  /**
   * Validates the model that a fine-tune begins with, while the workers already train.
   *
   * @param possible completed on the actor's thread once somebody can compute it
   */
  void startWithUntrained(CompletionStage<?> possible) {
    if (!(evaluator instanceof Evaluator own) || !own.validator().fineTunes()) {
      return;
    }
    inProgress = true;
    ofUntrained = true;
    monitor.awaitUntrained();
    ActorRef<ServerMessage> self = context.getSelf();
    report(
        0,
        possible.thenCompose(_ -> {
          announce(false);
          monitor.forecast().validating(clock.getAsDouble(), true);
          return own.validateUntrained(
              config.now(), early -> self.tell(new ServerMessage.Validated(0, early, "", false)));
        }));
  }

  private void announce(boolean last) {
    String text = validator == null ? "" : validator.announcement(config.now(), last);
    if (!text.isEmpty()) {
      monitor.event(clock.getAsDouble(), Metric.RunKind.NOTE, text);
    }
  }

  /** Restarts the configured interval. */
  void startInterval() {
    if (validator != null) {
      monitor.forecast().expect(validator.work(config.now()));
    }
    intervalFrom = monitor.now().tokens();
    next = intervalFrom + interval();
  }

  private long interval() {
    if (validator != null) {
      return validator.interval(config.now());
    }
    return ofScripts > 0
        ? Math.max(1, (long) (config.now().output().evaluation().every() * ofScripts))
        : config.validationTokens();
  }

  /** Spreads the validations over so many tokens, in place of the configured ones. */
  void followLength(long tokens) {
    ofScripts = tokens;
    next = intervalFrom + interval();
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
   * Validates the parameters as they are now, on another thread.
   *
   * @param last whether they are the run's final ones
   */
  void start(ServerState state, boolean last) {
    due = false;
    modelTokens = state.tokens();
    inProgress = true;
    monitor.forecast().validating(clock.getAsDouble(), false);
    if (last) {
      announce(true);
    }
    report(state.version(), validate(state, last));
  }

  /** Avoids pipeToSelf: Akka cannot log a piped null that arrives after the actor has stopped. */
  private void report(long version, CompletionStage<? extends @Nullable Validation> validation) {
    ActorRef<ServerMessage> self = context.getSelf();
    var _ =
        validation.whenComplete((result, e) ->
            self.tell(new ServerMessage.Validated(version, result, failure(e), true)));
  }

  /** A cancellation counts as no failure, because the code that cancels reports the reason. */
  private static String failure(@Nullable Throwable e) {
    Throwable cause = e instanceof CompletionException ? e.getCause() : e;
    return e == null || e.getCause() instanceof CancellationException ? "" : String.valueOf(cause);
  }

  private CompletionStage<@Nullable Validation> validate(ServerState state, boolean last) {
    if (state.model() instanceof ModelState composite && evaluator instanceof Evaluator own) {
      return own.validate(
          composite.hold(false), state.version(), state.tokens(), config.now(), last);
    }
    Lease parameters =
        model.hold(Objects.requireNonNull(state.vectors().get(ServerState.PARAMETERS)));
    slowLines.validating(last ? null : parameters.vector());
    return evaluator.validate(parameters, state.version(), state.tokens(), config.now(), last);
  }

  void done(ServerMessage.Validated m) {
    inProgress = !m.over();
    if (m.over()) {
      slowLines.validating(null);
      monitor.forecast().validated(clock.getAsDouble());
    }
    Validation result = m.result();
    if (ofUntrained) {
      ofUntrained = inProgress;
      monitor.untrained(clock.getAsDouble(), result);
    } else if (result != null) {
      monitor.validated(clock.getAsDouble(), result, modelTokens);
    }
    if (result != null) {
      context.getLog().debug("validation {} at version {}", result.score(), m.version());
    } else if (m.failure().isEmpty()) {
      context.getLog().debug("no worker can validate");
    } else {
      monitor.lossWatch().validationFailed();
      context.getLog().error("validation failed, training continues: {}", m.failure());
    }
  }

  @Override
  public void close() {
    evaluator.close();
  }
}
