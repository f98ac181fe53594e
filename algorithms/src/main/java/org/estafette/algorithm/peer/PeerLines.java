package org.estafette.algorithm.peer;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.RoundPlan;
import org.estafette.algorithm.scheduler.Transfer;

/**
 * Finds the workers whose lines are too slow for an all-reduce. One such line would set the pace
 * for all, so it is judged by the speed that the coordinator has probed, and not by the exchanges
 * alone.
 */
public final class PeerLines {
  /** In a usual run, a small GPT gains nothing from others if an exchange takes more steps. */
  private static final double LONGEST_STEPS = 8;

  /** A shorter exchange may only have waited for a core. */
  private static final double BRIEF_SECONDS = 2;

  /** A return makes all wait for a whole model, so a line must be so much better than needed. */
  private static final double MARGIN = 2;

  /** The exchanges after a join carry the whole model, so the quickest of a few counts. */
  private static final int REMEMBERED = 3;

  private final double bits;
  private final double bytes;

  /** By slot, so that a worker that joins anew has them at once. */
  private final Map<PeerId, Double> bytesPerSecond = new HashMap<>();

  /** How many times as long as the probes let expect the latest exchanges have taken. */
  private final Deque<Double> overruns = new ArrayDeque<>();

  private double longest = Double.NaN;
  private double fastestStep = Double.NaN;

  /**
   * @param parameters that travel; 0 for a method whose lines are not judged
   * @param bits the fewest that the run may send for each
   */
  public PeerLines(long parameters, double bits) {
    this.bits = bits;
    this.bytes = 2 * parameters * bits / Byte.SIZE;
  }

  void probed(PeerId worker, double speed) {
    bytesPerSecond.put(worker, speed);
  }

  /** Takes in an exchange among these workers. */
  void exchanged(Transfer exchange, List<PeerMember> workers) {
    double expected = workers.stream().mapToDouble(this::probedSeconds).max().orElse(0);
    double overrun = exchange.seconds() * bits / exchange.bits() / expected;
    if (overrun > 0 && Double.isFinite(overrun)) {
      overruns.add(overrun);
      if (overruns.size() > REMEMBERED) {
        overruns.remove();
      }
    }
  }

  /** NaN if the line has not been probed. */
  private double probedSeconds(PeerMember worker) {
    return bytes / bytesPerSecond.getOrDefault(worker.id, Double.NaN);
  }

  /** The shortest exchange that the worker's line allows. */
  Transfer exchange(PeerMember worker) {
    double overrun = overruns.isEmpty() ? 1 : Collections.min(overruns);
    return new Transfer(
        bits,
        Math.min(overrun, overruns.size() < REMEMBERED ? 1 : overrun) * probedSeconds(worker));
  }

  /**
   * Those of the workers that the run should do without.
   *
   * @param run the plan for all of them
   */
  Set<PeerMember> tooFar(List<PeerMember> workers, RoundPlan run) {
    fastestStep = run.fastestStep();
    longest = Math.max(BRIEF_SECONDS, LONGEST_STEPS * run.scaledStep());
    Set<PeerMember> far = workers.stream().filter(this::hasSlowLine).collect(Collectors.toSet());
    List<PeerMember> known = workers.stream().filter(w -> w.speed() > 0).toList();
    if (far.isEmpty() || known.isEmpty()) {
      return Set.of();
    }
    // Of equally fast workers, the one that is training has the model.
    PeerMember fastest =
        Collections.max(known, Comparator.comparingDouble(w -> w.speed() / PeerPaces.margin(w)));
    double near = known.stream().filter(w -> !far.contains(w)).mapToDouble(PeerMember::speed).sum();
    if (far.contains(fastest) && near < fastest.speed()) {
      far.addAll(workers);
      far.remove(fastest);
    }
    // The line of a worker that must take part sets the pace anyway.
    return far.stream().allMatch(w -> w.mayWait) ? far : Set.of();
  }

  private boolean hasSlowLine(PeerMember worker) {
    double factor = worker.place == PeerMember.Place.SLOW ? MARGIN : 1;
    return factor * exchange(worker).seconds() > longest;
  }

  /** Why a worker is among those that are {@link #tooFar}. */
  String why(PeerMember worker) {
    return hasSlowLine(worker)
        ? RoundPlan.whyTooFar(
            exchange(worker).seconds() / fastestStep, longest / MARGIN / fastestStep)
        : "the fastest worker's line is too slow for an exchange, and it is faster alone than all"
            + " others are; a faster line for that machine would help";
  }
}
