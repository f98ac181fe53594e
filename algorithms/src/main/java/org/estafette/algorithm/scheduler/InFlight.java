package org.estafette.algorithm.scheduler;

import java.util.List;

/**
 * A round's relative weight, and the highest totals of the relative weights that were in flight
 * together with it. Dividing by these totals bounds all pushes that are in flight at any one
 * moment, whoever joins later, and however wrong the measured speeds were.
 */
public final class InFlight {
  private double own;
  private double sum;
  private double squares;

  /** Whether a push has been weighed without leaving this round the majority of the weight. */
  boolean outweighed;

  /** The cap on this round's weight while another worker's much longer round has the majority. */
  double room = 1;

  /** Gives the round that a worker has just begun its relative weight. */
  public static void begin(ScheduledWorker worker, double own, ScheduledWorkers workers) {
    worker.inFlight().set(own, 0, 0);
    worker.inFlight().outweighed = false;
    worker.inFlight().room = 1;
    double sum = 0;
    double squares = 0;
    for (ScheduledWorker other : workers.all()) {
      if (other.training()) {
        sum += other.inFlight().own;
        squares += other.inFlight().own * other.inFlight().own;
      }
    }
    for (ScheduledWorker other : workers.all()) {
      InFlight flight = other.inFlight();
      if (other.training()) {
        flight.set(flight.own, Math.max(flight.sum, sum), Math.max(flight.squares, squares));
      }
    }
  }

  void lowerTo(double most) {
    own = Math.min(own, most);
  }

  void set(double relative, double total, double totalOfSquares) {
    own = relative;
    sum = total;
    squares = totalOfSquares;
  }

  List<Double> state() {
    return List.of(own, sum, squares, outweighed ? 1.0 : 0, room);
  }

  void restore(List<Double> state) {
    set(state.get(0), state.get(1), state.get(2));
    // Simulations that 0.8.0 has saved have only the first three numbers.
    if (state.size() > 3) {
      outweighed = state.get(3) > 0;
      room = state.get(4);
    }
  }

  /** False for a round that a former server has assigned. */
  public boolean known() {
    return own > 0;
  }

  public double own() {
    return own;
  }

  /** The highest sum of the relative weights in flight during the round. */
  public double sum() {
    return sum;
  }

  double squares() {
    return squares;
  }
}
