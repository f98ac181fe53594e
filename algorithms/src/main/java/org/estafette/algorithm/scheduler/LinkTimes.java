package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.REMEMBERED_EXCHANGES;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Estimates the time of an exchange over one link. All times are in seconds. */
public class LinkTimes {
  /**
   * What a simulation saves of the latest round.
   *
   * @param lastOverlap is kept only in the package {@code fixed}, as is {@code overlapSeconds}
   */
  public record Latest(double exchange, double lastOverlap, double overlapSeconds) {}

  /** The latest exchanges, which all had the same bits. */
  final Deque<Double> recent = new ArrayDeque<>();

  /** The median of the latest exchanges. */
  @Nullable Transfer usual;

  /** The part of an exchange that fewer bits do not save; NaN until two levels have been tried. */
  double latency = Double.NaN;

  /** The part of an exchange that processors take, at both ends. Fewer bits do not save it. */
  double computing;

  private double overhead;
  private double latest;

  /** Records an exchange whose time includes no wait for another worker's steps. */
  final void record(Transfer exchange) {
    if (!exchange.isPlausible()) {
      return;
    }
    Transfer before = usual;
    if (before != null && before.bits() != exchange.bits()) {
      double ofBit = (exchange.seconds() - before.seconds()) / (exchange.bits() - before.bits());
      latency = Math.max(0, exchange.seconds() - Math.max(0, ofBit) * exchange.bits());
      recent.clear();
    }
    recent.add(exchange.seconds());
    if (recent.size() > REMEMBERED_EXCHANGES) {
      recent.remove();
    }
    double median = recent.stream().sorted().toList().get((recent.size() - 1) / 2);
    usual = new Transfer(exchange.bits(), median);
  }

  /**
   * Records a round of a server's worker.
   *
   * @param cycle the time from sending the assignment until the push arrived
   * @param training the time of its steps
   * @param exchange the time in which an answer and a push have travelled; NaN if that is not known
   */
  public void measured(Round round, double cycle, double training, double exchange) {
    overhead = round.overlaps() ? cycle - training : Math.max(0, cycle - training);
    latest = Double.isNaN(exchange) ? latest : exchange;
  }

  /** Records the processor time of an exchange, at both ends together. */
  public final void computes(double seconds) {
    computing = seconds;
  }

  /** Whether processor time is more than half of an exchange. */
  final boolean isMostlyComputing() {
    return usual != null && computing > usual.seconds() / 2;
  }

  /** What the latest round took beyond its steps; negative if the worker began it early. */
  public final double overhead() {
    return overhead;
  }

  /** The time of the latest exchange, whether or not it was overlapped. */
  public final double latest() {
    return latest;
  }

  /** The usual time of an exchange, even an overlapped one; 0 if it is not known. */
  public double usualSeconds() {
    return usual == null ? 0 : usual.seconds();
  }

  public Latest state() {
    return new Latest(latest, 0, 0);
  }

  /** Goes on from a saved state, and the overhead that was saved with it. */
  public void restore(Latest saved, double savedOverhead) {
    latest = saved.exchange();
    overhead = savedOverhead;
  }
}
