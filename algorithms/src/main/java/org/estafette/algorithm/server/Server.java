package org.estafette.algorithm.server;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Participant;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** A participant that owns the global model, asynchronous or synchronous. */
public interface Server extends Participant {
  /**
   * The global parameters x; read between events only. If shards train different parameters, there
   * is no single x: read the {@linkplain ServerState#model model} of its {@link #state}.
   */
  FlatVector parameters();

  /**
   * Lets answers and {@link #lend} pass on x itself instead of copies. Whoever receives them must
   * only read them. From then on, {@link #parameters} may be another vector after each event, and
   * is undefined after {@link #close}.
   */
  void shareParameters();

  /**
   * A lease on a vector of {@link #state}, which does not change until the lease is closed; null if
   * the caller must copy it.
   */
  @Nullable Lease lend(FlatVector vector);

  /** Whether rounds on these two shards get and train the same parameters. */
  boolean sameParameters(int shard, int other);

  /** Says whether a worker has its own data and can divide a batch; see {@link Members#admit}. */
  void admit(PeerId worker, boolean ownData, boolean divides);

  /** See {@link Members#extraSteps}. */
  void extraSteps(boolean extra);

  /** Names a worker on the coordinator, which the guard believes if one other worker opposes it. */
  void startedByCoordinator(PeerId worker);

  /** Why the run goes on without that worker, and what would help; empty if it is of use. */
  String whyUnused(PeerId worker);

  /** The measured durations of the workers' exchanges. */
  ExchangeTimes exchangeTimes();

  /** Number of versions published so far. */
  long version();

  /**
   * Number of pushes that the outer optimizer has seen, which gives the position in its momentum
   * period.
   */
  long counter();

  /** The state to save. Its vectors are not copied; read them between events only. */
  ServerState state();

  /**
   * The state from which a simulation continues bit for bit. It may hold more than {@link #state},
   * from which another server takes over.
   */
  ServerState exactState();

  /**
   * Whether {@link #state} is complete at this moment. A synchronous server that holds pushes of an
   * open round is not at rest until the round ends.
   */
  boolean atRest();

  /**
   * Restores a saved state, before {@code Started}.
   *
   * @throws IllegalArgumentException if it does not fit this server's model or optimizer
   */
  void restore(ServerState state);

  /** Whether the budget is used up and the last push has been applied. */
  boolean finished();

  /**
   * Sets the run's budget of local steps over all workers. Send {@link
   * org.estafette.algorithm.Event.PeersChanged} next, so that workers waiting for work get some.
   *
   * @throws IllegalArgumentException if that many steps are already done
   */
  void budget(long localSteps);

  /**
   * Releases a worker from quarantine and clears its record. Its current round was assigned in
   * quarantine and is still refused; the next one counts.
   *
   * @param by the operator, as shown to users
   * @param effects receives the decision
   */
  Release release(PeerId worker, String by, Effects effects);

  /**
   * Quarantines a worker for a fault that its pushes do not show, or begins its probation anew.
   *
   * @return false if this server has no quarantine, or does not know the worker
   */
  boolean quarantine(PeerId worker, Refusal reason, String detail, Effects effects);
}
