package org.estafette.lab.experiment.compression;

import java.util.List;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;

/**
 * A compressor C with optional error feedback and shifts. With the error e and the shift h, both 0
 * at first, a pseudo-gradient Δ becomes
 *
 * <pre>
 * w = e + Δ − h
 * arrives:  C(w) + h
 * e ← w − C(w)          with feedback, else 0
 * h ← h + a·U(Δ − h)    with an unbiased compressor U, which server and worker add up alike
 * </pre>
 *
 * (error feedback: arXiv 1809.07599; with shifts, so that nothing is left to compress at the
 * optimum: arXiv 2009.02388).
 */
public final class LossySender implements Sender {
  private final Compressor compressor;
  private final boolean feedback;
  private final boolean stepsAhead;
  private final Compressor shiftCompressor;
  private final double shiftRate;
  private final double[] error;
  private final double[] shift;

  private LossySender(
      int dimension,
      Compressor compressor,
      boolean feedback,
      boolean stepsAhead,
      Compressor shiftCompressor,
      double shiftRate) {
    this.compressor = compressor;
    this.feedback = feedback;
    this.stepsAhead = stepsAhead;
    this.shiftCompressor = shiftCompressor;
    this.shiftRate = shiftRate;
    this.error = new double[dimension];
    this.shift = new double[dimension];
  }

  /** No error feedback, which suits an unbiased compressor. */
  public static LossySender plain(int dimension, Compressor compressor) {
    return new LossySender(dimension, compressor, false, false, (v, call) -> {}, 0);
  }

  /** Error feedback. */
  public static LossySender withFeedback(int dimension, Compressor compressor) {
    return new LossySender(dimension, compressor, true, false, (v, call) -> {}, 0);
  }

  /** Error feedback whose worker starts from x − e (arXiv 2008.05823). */
  public static LossySender steppingAhead(int dimension, Compressor compressor) {
    return new LossySender(dimension, compressor, true, true, (v, call) -> {}, 0);
  }

  /**
   * Error feedback around the difference to a shift.
   *
   * @param shiftCompressor U, whose messages are sent, too
   * @param rate a; at most 1/(1 + ω) for the variance ω of U
   */
  public static LossySender shifted(
      int dimension, Compressor compressor, Compressor shiftCompressor, double rate) {
    return new LossySender(dimension, compressor, true, false, shiftCompressor, rate);
  }

  @Override
  public void send(FlatVector push, long round) {
    int n = error.length;
    double[] sent = new double[n];
    double[] off = new double[n];
    for (int i = 0; i < n; i++) {
      off[i] = push.get(i) - shift[i];
      error[i] += off[i];
      sent[i] = error[i];
    }
    compressor.compress(sent, round);
    for (int i = 0; i < n; i++) {
      push.set(i, sent[i] + shift[i]);
      error[i] = feedback ? error[i] - sent[i] : 0;
    }
    if (shiftRate > 0) {
      shiftCompressor.compress(off, round);
      for (int i = 0; i < n; i++) {
        shift[i] += shiftRate * off[i];
      }
    }
  }

  @Override
  public void startFrom(FlatVector parameters) {
    for (int i = 0; i < error.length && stepsAhead; i++) {
      parameters.set(i, parameters.get(i) - error[i]);
    }
  }

  /** The accumulated error e. */
  public Float64Vector error() {
    return Float64Vector.of(error);
  }

  /** Replaces the errors of all workers by their mean, which takes a whole vector from each. */
  public static void average(List<LossySender> workers) {
    double[] mean = new double[workers.getFirst().error.length];
    for (LossySender worker : workers) {
      for (int i = 0; i < mean.length; i++) {
        mean[i] += worker.error[i] / workers.size();
      }
    }
    workers.forEach(worker -> System.arraycopy(mean, 0, worker.error, 0, mean.length));
  }
}
