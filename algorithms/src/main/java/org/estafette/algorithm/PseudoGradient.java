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
 * @param outline null unless Δ travels in the direct exchange. Only the sender has {@code delta}
 *     then, and the server gets {@link Update#NO_TENSOR}
 */
public record PseudoGradient(
    Header header, Lease delta, RoundReport report, @Nullable Outline outline)
    implements Update.Contribution {
  public PseudoGradient(Header header, Lease delta, RoundReport report) {
    this(header, delta, report, null);
  }

  public PseudoGradient with(Lease other) {
    return new PseudoGradient(header, other, report, outline);
  }

  /**
   * This push in the form for a queue. If it has only an outline, reading its values throws, so
   * that a user's queue cannot mistake the placeholder for Δ.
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

  public double squaredNorm() {
    return outline != null ? outline.squaredNorm() : delta.values().squaredNorm();
  }

  /** The vector from which the guards sample: Δ, or the sample that its sender has taken. */
  public ReadableVector toSample() {
    return outline != null ? outline.sample() : delta.values();
  }

  @Override
  public void discard() {
    delta.close();
  }
}
