package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.BRIEF_EXCHANGE;
import static org.estafette.algorithm.scheduler.Constants.MOST_SHARED_STEPS;
import static org.estafette.algorithm.scheduler.Constants.SHARED_MARGIN;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of peers, which has one plan for all. In an all-reduce, one slow line sets its pace
 * and the exchanges do not show whose it is, so lines are judged by the coordinator's probes.
 */
final class SharedLink implements Links {
  private final Link link;
  private final double longestStall;

  /** The fewest bits that the run may send, and what an exchange then puts on a line. */
  private final double bits;

  private final double bytes;

  /** What rounds take beyond their steps, which is all that a method without a codec shows. */
  private final LinkTimes overheads = new LinkTimes();

  /** The seconds that exchanges have taken for each second that the slowest probe predicted. */
  private final LinkTimes perProbedSecond = new LinkTimes();

  /**
   * The peers of the latest exchange that counted there, and whether any waits because of its line.
   */
  private int timedAmong;

  private boolean anyFar;

  /**
   * @param parameters that travel; 0 for a method whose lines are not judged
   * @param chosen the bits that the user has chosen
   */
  SharedLink(long parameters, OptionalInt chosen, double longestStall) {
    this.link = chosen.isPresent() ? Link.withBits(chosen.getAsInt()) : Link.withAnyBits();
    this.longestStall = longestStall;
    this.bits = chosen.isPresent() ? chosen.getAsInt() : Transfer.FEWEST_BITS;
    this.bytes = 2 * parameters * bits / Byte.SIZE;
  }

  @Override
  public @Nullable LinkPlan plan(TimedWorker worker) {
    return link.plan();
  }

  @Override
  public Pace over(TimedWorker worker, Pace pace) {
    LinkPlan plan = link.plan();
    return plan == null
        ? pace.withExchange(overheads.usualSeconds(), 0)
        : pace.withExchange(plan.overlaps() ? pause(plan) : plan.stall(), plan.hidden());
  }

  /** No overlap hides the time in which a peer hands its update over and loads the next model. */
  private double pause(LinkPlan plan) {
    return Math.min(overheads.quickest(Double.POSITIVE_INFINITY), plan.seconds());
  }

  @Override
  public void replan(Collection<? extends TimedWorker> workers, RoundPlan run) {
    link.replan(run, longestStall);
  }

  @Override
  public void exchanged(
      List<? extends TimedWorker> peers, double overhead, @Nullable Transfer quickest) {
    overheads.record(new Transfer(Float.SIZE, overhead));
    if (quickest == null) {
      return;
    }
    link.record(quickest);
    link.times.computes(
        peers.stream().mapToDouble(peer -> peer.link().times.computing).max().orElse(0));
    double promised = peers.stream().mapToDouble(this::probedSeconds).max().orElse(0);
    double seconds =
        (quickest.seconds() - link.times.computing) * bits / quickest.bits() / promised;
    // Guests share the coordinator's line, so what a few of them take says nothing about those who
    // wait.
    if (seconds > 0 && (peers.size() >= timedAmong || !anyFar)) {
      timedAmong = peers.size();
      perProbedSecond.record(new Transfer(bits, seconds));
    }
  }

  /** NaN if the line has not been probed. */
  private double probedSeconds(TimedWorker worker) {
    return bytes / worker.link().times.bytesPerSecond();
  }

  @Override
  public Map<TimedWorker, Wait> holdingUp(
      List<? extends TimedWorker> workers, Supplier<RoundPlan> plan, double now) {
    RoundPlan run = plan.get();
    double longest = Math.max(BRIEF_EXCHANGE, run.scaled(MOST_SHARED_STEPS));
    Map<TimedWorker, Wait> far = new HashMap<>();
    for (TimedWorker worker : workers) {
      Transfer exchange = exchange(worker);
      if (exchange.seconds() * (worker.setAside() != null ? SHARED_MARGIN : 1) > longest) {
        far.put(worker, Wait.slowLine(now, exchange, longest / SHARED_MARGIN, run.fastestStep()));
      }
    }
    anyFar = !far.isEmpty();
    List<? extends TimedWorker> known = workers.stream().filter(w -> w.speed() > 0).toList();
    if (far.isEmpty() || known.isEmpty()) {
      return Map.of();
    }
    TimedWorker fastest = Collections.max(known, PlannedRoster.BY_MERIT);
    double near =
        known.stream().filter(w -> !far.containsKey(w)).mapToDouble(TimedWorker::speed).sum();
    if (far.containsKey(fastest) && near < fastest.speed()) {
      workers.forEach(w -> far.putIfAbsent(w, Wait.fastestAlone(now, exchange(w))));
      far.remove(fastest);
    }
    // The line of a worker that must take part sets the pace anyway.
    return far.keySet().stream().allMatch(TimedWorker::mayWait) ? far : Map.of();
  }

  /** The shortest exchange that the worker's line allows. */
  private Transfer exchange(TimedWorker worker) {
    return new Transfer(bits, perProbedSecond.quickest(1) * probedSeconds(worker));
  }
}
