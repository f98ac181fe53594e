package org.estafette.algorithm;

import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * A worker's push: its parameters at the start of the round minus those after its local steps. The
 * server subtracts it.
 *
 * @param header {@code version} is the one that the round started from
 * @param delta Δ, shape (d)
 * @param report report on the round
 * @param outline null unless Δ travels in slices between the members. Only the sender has {@code
 *     delta} then, and the server gets {@link Update#NO_TENSOR}
 */
public record PseudoGradient(
    Header header, Lease delta, RoundReport report, @Nullable Outline outline)
    implements Update.Contribution {
  /** A push that carries Δ. */
  public PseudoGradient(Header header, Lease delta, RoundReport report) {
    this(header, delta, report, null);
  }

  /** The same push with another lease for Δ; the present one stays open. */
  public PseudoGradient with(Lease other) {
    return new PseudoGradient(header, other, report, outline);
  }

  /**
   * The push as a queue gets it. A queue that reads the values of an outlined push must fail, or it
   * would take the placeholder for Δ.
   */
  public PseudoGradient forQueue() {
    return outline == null ? this : with(new Unreadable());
  }

  private static final class Unreadable implements Lease {

    @Override
    public FlatVector vector() {
      throw new IllegalStateException(
          "the queue reads the values of a push, but they travel in slices between the members"
              + " (expected exchange.route = coordinator with such a queue)");
    }

    @Override
    public Lease retain() {
      return this;
    }

    @Override
    public void close() {}
  }

  /** That of Δ. */
  public double squaredNorm() {
    return outline != null ? outline.squaredNorm() : delta.values().squaredNorm();
  }

  /** What the guards take their sample from: Δ, or else the sample that its sender has taken. */
  public ReadableVector toSample() {
    return outline != null ? outline.sample() : delta.values();
  }

  @Override
  public void discard() {
    delta.close();
  }
}
