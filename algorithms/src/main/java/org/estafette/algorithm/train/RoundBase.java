package org.estafette.algorithm.train;

import java.util.Objects;
import java.util.function.Supplier;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * The parameters x against which a round's pseudo-gradient is taken, for a trainer whose parameters
 * y come into main memory from another process. With fragments, only the fragment of y that is
 * pushed has to come, and only that one goes back. Used by one thread at a time.
 *
 * <p>Whatever the trainer has not pushed stays in y − x. So a fragment's push has all steps since
 * its last turn, as in Streaming DiLoCo (arXiv 2501.18512).
 */
public final class RoundBase implements AutoCloseable {
  private @Nullable Lease start;

  /** The fragment of the latest push, until the following round has got its base. */
  private @Nullable Blocks pushed;

  private @Nullable Difference lent;

  /** Begins a round from these parameters, so with y = x. The lease is retained. */
  public void set(Lease parameters) {
    Lease held = parameters.retain();
    close();
    start = held;
  }

  /** The base x; null between a push of all blocks and the next base. */
  public @Nullable Float32Vector vector() {
    return start == null ? null : (Float32Vector) start.vector();
  }

  /** Whether the round's codec takes a {@link #difference}. */
  public boolean isLazy() {
    return start instanceof RoundStart;
  }

  /** The only blocks of y that the round's push needs; null for all. */
  public @Nullable Blocks fragment() {
    return start instanceof RoundStart wish ? wish.fragment() : null;
  }

  /**
   * Ends the round with x − y.
   *
   * @param end y, which must not change before the next call
   * @param fragment the blocks of y that have been copied to {@code end}; null for all
   */
  public Difference difference(
      Float32Vector end, @Nullable Blocks fragment, Supplier<Lease> leases) {
    Lease from = Objects.requireNonNull(start, "the round has no base");
    pushed = fragment;
    start = fragment == null ? null : from.retain();
    lent = new Difference(from, end, fragment, leases);
    return lent;
  }

  /**
   * The fragment in which {@link #move} to that base changes y; null if it may change any block.
   */
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Blocks changed(Lease next) {
    return next.vector() == vector() ? pushed : null;
  }

  /**
   * Gives an overlapped round its base, and computes what that adds to y.
   *
   * @param end y as it was pushed
   * @param change is written in the {@link #changed} blocks; it may be {@code end}
   */
  public void move(Lease next, Float32Vector end, Float32Vector change) {
    detach();
    Float32Vector to = (Float32Vector) next.vector();
    if (pushed == null) {
      change.difference(to, end);
    } else {
      pushed.sum(change, to, -1, end);
      if (changed(next) == null) {
        Float32Vector from = Objects.requireNonNull(vector());
        pushed.others().forEach(other -> other.sum(change, to, -1, from));
      }
    }
    set(next);
  }

  private void detach() {
    if (lent != null) {
      lent.detach();
      lent = null;
    }
  }

  /** Releases x and y. Another round may be {@link #set} afterwards. */
  @Override
  public void close() {
    detach();
    pushed = null;
    if (start != null) {
      start.close();
      start = null;
    }
  }
}
