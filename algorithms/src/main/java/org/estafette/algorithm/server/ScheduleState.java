package org.estafette.algorithm.server;

import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.TrainOrder;
import org.jspecify.annotations.Nullable;

/**
 * What decides who gets which steps and weights, beyond the {@link ServerState}. A server that
 * takes over voids all rounds and measures anew, but a simulation must go on bit for bit. One that
 * has overlapped rounds is never resumed.
 *
 * @param reviewedAt when the slow workers were last reviewed
 * @param longestRound seconds of the longest round among the pushes that are held
 * @param watchesLateRounds whether the timer for late rounds is set
 * @param steps those that are handed out
 * @param workers one for each of the state's workers
 */
public record ScheduleState(
    double reviewedAt,
    double longestRound,
    boolean watchesLateRounds,
    Steps steps,
    List<Worker> workers) {

  /** That of the server; null if it neither shares steps nor averages with a scaled rate. */
  public static @Nullable ScheduleState of(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer s ? s.schedule() : null;
  }

  /** Completes a server that has just restored the state with which this was saved. */
  public void restore(Server server) {
    if (ForwardingServer.innermost(server) instanceof ParameterServer s) {
      s.restoreSchedule(this);
    }
  }

  /** The counts of the scheduler and its queue, with repeated rounds. */
  record Steps(long outstanding, List<Long> shardProgress, long fresh, List<OpenSteps> returned) {}

  /** The fields of a {@link KnownWorkers.Member} that its {@link WorkerRecord} lacks. */
  record Worker(
      int slot,
      int rival,
      boolean aside,
      boolean passedOver,
      double lastOverlap,
      double overlapSeconds,
      double exchange,
      boolean predictable,
      boolean tried,
      boolean unused,
      double rate,
      double othersRate,
      int busySteps,
      long busyStart,
      double busyStride,
      double busyRate,
      long doneAtAssignment,
      double busySince,
      double pushedAt,
      boolean repeats,
      boolean overtaken,
      boolean quarantinedRound,
      boolean overlaps,
      @Nullable TrainOrder order) {

    static Worker of(KnownWorkers.Member m) {
      return new Worker(
          m.id.slot(),
          m.rival == null ? OpenSteps.NOBODY : m.rival.id.slot(),
          m.aside(),
          m.passedOver(),
          m.overlap.last(),
          m.overlap.seconds(),
          m.exchange,
          m.predictable,
          m.tried,
          m.unused,
          m.rate,
          m.othersRate,
          m.busySteps,
          m.busyStart,
          m.busyStride,
          m.busyRate,
          m.doneAtAssignment,
          m.busySince,
          m.pushedAt,
          m.repeats,
          m.overtaken,
          m.quarantinedRound,
          m.overlaps,
          m.order);
    }

    void restore(KnownWorkers known) {
      KnownWorkers.Member m = Objects.requireNonNull(known.find(PeerId.worker(slot)));
      m.rival = rival == OpenSteps.NOBODY ? null : known.find(PeerId.worker(rival));
      known.setAside(m, aside);
      known.passOver(m, passedOver);
      m.overlap.restore(lastOverlap, overlapSeconds);
      m.exchange = exchange;
      m.predictable = predictable;
      m.tried = tried;
      m.unused = unused;
      m.rate = rate;
      m.othersRate = othersRate;
      m.busySteps = busySteps;
      m.busyStart = busyStart;
      m.busyStride = busyStride;
      m.busyRate = busyRate;
      m.doneAtAssignment = doneAtAssignment;
      m.busySince = busySince;
      m.pushedAt = pushedAt;
      m.repeats = repeats;
      m.overtaken = overtaken;
      m.quarantinedRound = quarantinedRound;
      m.overlaps = overlaps;
      m.order = order;
    }
  }
}
