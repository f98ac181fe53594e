package org.estafette.actor.server;

import java.util.List;
import java.util.Optional;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.RunControl;
import org.jspecify.annotations.Nullable;

/**
 * Where a run's model comes from: a server's participant owns it ({@link ServerDriver}), or it is
 * the mean of the workers' parameters ({@link MeanModel}). Used by the thread of the {@link
 * RunActor}.
 */
interface ModelSource extends AutoCloseable {
  /** Called once, when workers can reach the actor. */
  void start();

  /** Called after each message of the actor. */
  default void advance() {}

  /** Called every {@link LinkMonitor#INTERVAL}. */
  default void tick() {}

  /** Why the model cannot be reached at the moment; empty if it can. */
  default String absence() {
    return "";
  }

  /** The workers that owe a round, if that is known. The others may only be waiting for them. */
  default List<PeerId> busy() {
    return List.of();
  }

  /** What keeps training from beginning or ending, after "waiting for"; empty for nothing. */
  default String awaited() {
    return "";
  }

  /** Whether a worker can register now; otherwise this keeps the message for later. */
  default boolean admits(ServerMessage.Register registration) {
    return true;
  }

  /** The slot of a registration that was just admitted; null for the usual one of a worker. */
  default @Nullable PeerId slot(ServerMessage.Register registration) {
    return null;
  }

  /** Tells a worker that it is registered. Repeated until the worker has received it. */
  void welcome(RegisteredWorker worker);

  /** Says whether a worker that is about to be welcomed trains on data of its own. */
  default void ownData(PeerId worker, boolean own) {}

  /** Says whether steps on such data are extra, or count towards the run's length. */
  default void extraSteps(boolean extra) {}

  /** Says whether a worker that is about to be welcomed can take parts of steps. */
  default void dividesSteps(PeerId worker, boolean divides) {}

  /** Why the run goes on without that worker, and what would help; empty if it is of use. */
  default String whyUnused(PeerId worker) {
    return "";
  }

  /** What the workers' exchanges take. */
  default ExchangeTimes exchangeTimes() {
    return ExchangeTimes.NONE;
  }

  /** A worker has said what its processor takes for an exchange. */
  default void computes(PeerId worker, double seconds) {}

  /** The seconds that the coordinator's processor takes for an exchange with that worker. */
  default double computing(PeerId worker) {
    return 0;
  }

  /** The share of a push and an answer that an exchange puts on the worker's line. */
  default double load(PeerId worker) {
    return 1;
  }

  /** The last of a worker's rounds that should end after their present step; 0 for none. */
  default long roundToEnd(PeerId worker) {
    return 0;
  }

  /** A worker has joined; it was welcomed before. */
  default void joined(RegisteredWorker worker) {}

  /** A worker has left, or was lost. It is no longer in the registry. */
  void left(RegisteredWorker worker);

  /** The same for a source to which it matters whether the worker left on purpose. */
  default void left(RegisteredWorker worker, boolean orderly) {
    left(worker);
  }

  /** Keeps a first common round from beginning while the run waits for nodes, or lets it begin. */
  default void holdStart(boolean hold) {}

  /** Handles a message that the {@link RunActor} does not handle itself. Owns the updates in it. */
  void on(ServerMessage message);

  /** Whether the token budget is used up. */
  boolean finished();

  /** Tokens trained so far; the budget cannot be set below them. */
  long tokens();

  /** The budget has changed; it is more than {@link #tokens}. */
  void budget(long tokens);

  /** The account of the steps that scripts share; empty unless they take them from a queue. */
  default Optional<LoopLedger> loops() {
    return Optional.empty();
  }

  /** Hands out the steps that a change of its {@link #loops} has made available. */
  default void loopsChanged() {}

  /** Quarantines a worker for its answers; false if there is no quarantine for it. */
  default boolean quarantine(PeerId worker, String why) {
    return false;
  }

  /** Releases a worker from quarantine. */
  RunControl.Reply release(ServerMessage.ReleaseWorker request);

  /** Whether a checkpoint can be taken now; false while an open round holds pushes. */
  boolean atRest();

  /**
   * Whether pushes that count are still on their way between the workers, which takes only moments.
   */
  default boolean isExchanging() {
    return false;
  }

  /** Whether steps count that workers have yet to send in some parameters. */
  default boolean holdsBack() {
    return false;
  }

  /**
   * The current state; its vectors are not copies. If it must first be gathered from the workers,
   * requests it and returns null until they have answered.
   *
   * @param now whether to take the workers' current parameters if the run is paused mid-round
   */
  @Nullable ServerState current(boolean now);

  /**
   * A lease on the values that a vector of {@link #current} or {@link #last} has now, for reading
   * on another thread. It is a copy only where that cannot be avoided.
   */
  Lease hold(FlatVector vector);

  /**
   * Brings {@link #last} up to date if these workers are the last that hold the model; false until
   * that is done. They take no more steps.
   */
  default boolean settle(List<PeerId> going) {
    return true;
  }

  /** Ends training and dismisses the workers, unless they may still have to evaluate the model. */
  void end(RunEnd end);

  /** Whether {@link #last} is available, after {@link #end}. */
  boolean ended();

  /** The final model, or the settled one; null if there is none. */
  @Nullable ServerState last();

  /**
   * The newest state that can be saved without anybody's help, for an actor that stops before its
   * run has ended; null if there is none, or a failure may have left it half changed.
   */
  @Nullable ServerState salvage();

  @Override
  void close();
}
