package org.estafette.training.monitor;

/**
 * The way between the coordinator and a worker, as it is when nobody else uses it.
 *
 * @param bytesPerSecond the harmonic mean of both directions; infinite beside the coordinator
 * @param roundTrip the seconds of a short message and its answer
 * @param load the share of a push and an answer that an exchange puts on it
 */
public record Line(
    double bytesPerSecond, double roundTrip, End worker, End coordinator, double load) {
  /** The way to a worker beside the coordinator. */
  public static final Line NONE = new Line(Double.POSITIVE_INFINITY, 0);

  /**
   * What a machine adds to an exchange.
   *
   * @param computing the seconds that its processor takes
   * @param window the bytes that may be on their way to it, if its kernel allows fewer than the
   *     channel asks for; otherwise 0
   */
  public record End(double computing, int window) {
    /** It adds nothing, or has not said what. */
    public static final End FREE = new End(0, 0);
  }

  /** A line whose ends add nothing. */
  public Line(double bytesPerSecond, double roundTrip) {
    this(bytesPerSecond, roundTrip, End.FREE, End.FREE, 1);
  }

  public Line between(End ofWorker, End ofCoordinator) {
    return new Line(bytesPerSecond, roundTrip, ofWorker, ofCoordinator, load);
  }

  public Line withLoad(double other) {
    return new Line(bytesPerSecond, roundTrip, worker, coordinator, other);
  }

  /** The seconds of an exchange in which nothing travels, because a processor works. */
  public double computing() {
    return worker.computing() + coordinator.computing();
  }

  boolean exists() {
    return Double.isFinite(bytesPerSecond) || roundTrip > 0;
  }
}
