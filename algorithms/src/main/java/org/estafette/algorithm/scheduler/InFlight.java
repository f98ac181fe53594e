package org.estafette.algorithm.scheduler;

/**
 * A round's relative weight, and the highest totals of the relative weights that were in flight
 * with it. Dividing by these totals keeps a bound on all pushes that are in flight at any one
 * moment, whoever joins later, and however wrong the measured speeds were.
 */
public final class InFlight {
  private double own;
  private double sum;
  private double squares;

  /** Whether another push has been weighed without leaving this round the greater part. */
  boolean outweighed;

  /** Gives the round that a worker has just begun its relative weight. */
  public static void begin(ScheduledWorker worker, double own, ScheduledWorkers workers) {
    worker.inFlight().set(own, 0, 0);
    worker.inFlight().outweighed = false;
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

  /** False for a round that a former server has assigned. */
  public boolean known() {
    return own > 0;
  }

  /** The round's relative weight. */
  public double own() {
    return own;
  }

  /** The highest sum of the relative weights. */
  public double sum() {
    return sum;
  }

  double squares() {
    return squares;
  }
}
