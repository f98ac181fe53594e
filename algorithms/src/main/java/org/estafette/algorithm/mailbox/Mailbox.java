package org.estafette.algorithm.mailbox;

import java.util.List;
import java.util.SortedSet;
import org.apiguardian.api.API;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.memory.FlatVector;

/**
 * A method of training: decides when updates form a result, how they are combined, and who gets the
 * result. The same object runs in the simulator and in a cluster's actor, on one thread.
 *
 * <p>The run keeps the updates that the mailbox has neither applied nor refused, and counts their
 * steps only when they are applied. So whatever still waits at a checkpoint, a stop or its sender's
 * death is assigned again. A checkpoint holds the mailbox's {@linkplain Context#vector vectors},
 * but not its fields.
 *
 * <p>A user's mailbox is a class with a public constructor that takes {@link QueueOptions}. One for
 * workers without a server extends this interface through {@code PeerMailbox}.
 */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface Mailbox {
  /** Gives each update to the outer rule as it arrives, and answers its sender. */
  Mailbox ON_ARRIVAL =
      (update, run) -> {
        run.apply(update, update.weight());
        run.answer(update.sender());
      };

  /** Takes a new update, which is now the last of those that are {@link Context#waiting}. */
  void receive(Arrival update, Context run);

  /**
   * Lets the mailbox act without a new update. While updates or answers wait, the run calls this
   * after every event: an update, a worker that joins or leaves, or the time of {@link
   * Context#wakeAt}.
   */
  default void wake(Context run) {}

  /**
   * Ends all waiting, because no update is expected and no deadline is set. That happens with the
   * last updates of a run, or when a worker has died for which the mailbox waits.
   */
  default void drain(Context run) {
    run.waiting().forEach(update -> run.apply(update, update.weight()));
    run.unanswered().forEach(run::answer);
  }

  /**
   * Whether the mailbox reads {@link Arrival#values} or applies a result of its own. Return false
   * if it only decides when and with what weight updates are applied. Updates can then travel in
   * the direct exchange, and reach {@link Context#model} only when that exchange ends.
   */
  default boolean readsValues() {
    return true;
  }

  /** An update that has passed the run's checks. */
  interface Arrival {
    PeerId sender();

    /** The number of local steps in the update. */
    int steps();

    /** The version of the model from which those steps began. */
    long baseVersion();

    /** The versions that the model gained between {@link #baseVersion} and the update's arrival. */
    long staleness();

    /** The time of arrival, on the clock of {@link Context#now}. */
    double at();

    /** The weight that {@code outer.weight}, the staleness policy and clipping give it. */
    double weight();

    /** Δ, the base minus the sender's parameters. Only read it, and only while the update waits. */
    FlatVector values();

    /** Which of its sender's vectors it is, if a neighbour passes on several in a round. */
    default int part() {
      return 0;
    }
  }

  /** What a mailbox sees of the run, and what it can do. It is valid only during a call. */
  interface Context {
    /** Seconds since the run began, which are virtual in the simulator. */
    double now();

    /** The workers in the run. */
    SortedSet<PeerId> alive();

    /** The workers that will send an update without any further answer of the mailbox. */
    SortedSet<PeerId> expected();

    /** The updates that are neither applied nor refused, the oldest first; a copy. */
    List<Arrival> waiting();

    /** The workers whose updates are applied, and that wait for {@link #answer}; a copy. */
    SortedSet<PeerId> unanswered();

    /** The model's version, to which each applied update adds 1. */
    long version();

    /** The parameters x. Only read them, and ask again after {@link #apply}. */
    FlatVector model();

    /**
     * The mailbox's own vector of that name, such as a momentum. It has the model's length, is 0 at
     * first, and is saved in checkpoints.
     *
     * @param name of lower-case letters, digits and hyphens
     */
    FlatVector vector(String name);

    /** Gives w·Δ to the outer rule, which with {@code sgd} is x ← x − w·Δ. */
    void apply(Arrival update, double weight);

    /**
     * Gives the outer rule one vector that the mailbox has computed from these updates.
     *
     * @param result is not changed or kept
     */
    void apply(List<Arrival> updates, FlatVector result);

    /**
     * Applies the mean of these updates. A server gives it to the outer rule as one step, which
     * makes one version, and follows {@code outer.averaging}, {@code outer.clip} and {@code
     * outer.aggregation}. It takes each parameter's mean over the updates that cover it.
     */
    default void aggregate(List<Arrival> updates) {
      updates.forEach(update -> apply(update, 1.0 / updates.size()));
    }

    /** Leaves an update out. Its steps are assigned again, and its sender goes on. */
    void refuse(Arrival update, Refusal reason);

    /**
     * Sends the model to a worker that is {@link #unanswered}, which then goes on. In a common
     * round or a grace window, the answers leave together at its end.
     */
    void answer(PeerId worker);

    /**
     * Schedules a call of {@link Mailbox#wake}, which replaces any earlier deadline. The deadline
     * lapses when no update and no answer waits.
     */
    void wakeAt(double time);

    /** Shows a figure of the method in the dashboard and the metrics. */
    void figure(String name, double value);
  }
}
