package org.estafette.algorithm.scheduler;

import static org.estafette.algorithm.scheduler.Constants.REMEMBERED_EXCHANGES;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Times a link, from the rounds and exchanges on it. All times are in seconds. */
public class LinkTimes {
  /**
   * What a simulation saves of the latest round.
   *
   * @param lastOverlap is kept only in the package {@code fixed}, as is {@code overlapSeconds}
   */
  public record Latest(double exchange, double lastOverlap, double overlapSeconds) {}

  /** The latest exchanges, which all had the same bits. */
  final Deque<Double> recent = new ArrayDeque<>();

  /** Their median. */
  @Nullable Transfer usual;

  /** The part of an exchange that fewer bits do not save; NaN until two levels have been tried. */
  double latency = Double.NaN;

  /** The part of an exchange that processors take, at both ends. Fewer bits do not save it. */
  double computing;

  private double overhead;
  private double latest;

  /** Takes in an exchange during which nobody waited for another's steps. */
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
   * Takes in a round of a server's worker.
   *
   * @param cycle from sending the round to its push
   * @param training the time of its steps
   * @param exchange in which an answer and a push have travelled; NaN if that is not known
   */
  public void measured(Round round, double cycle, double training, double exchange) {
    overhead = round.overlaps() ? cycle - training : Math.max(0, cycle - training);
    latest = Double.isNaN(exchange) ? latest : exchange;
  }

  /** Takes in what the processors at both ends take for an exchange. */
  public final void computes(double seconds) {
    computing = seconds;
  }

  /** Whether the processors take more of an exchange than the line does. */
  final boolean isMostlyComputing() {
    return usual != null && computing > usual.seconds() / 2;
  }

  /** What the latest round took beyond its steps; negative if the worker began it early. */
  public final double overhead() {
    return overhead;
  }

  /** What the latest exchange would have added to a round that did not hide it. */
  public final double latest() {
    return latest;
  }

  /** What an exchange takes as a rule, even if it is overlapped; 0 if that is not known. */
  public double usualSeconds() {
    return usual == null ? 0 : usual.seconds();
  }

  /** The state to save. */
  public Latest state() {
    return new Latest(latest, 0, 0);
  }

  /** Goes on from a saved state, and the overhead that was saved with it. */
  public void restore(Latest saved, double savedOverhead) {
    latest = saved.exchange();
    overhead = savedOverhead;
  }
}
