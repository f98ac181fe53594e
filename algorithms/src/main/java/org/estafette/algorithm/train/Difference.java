package org.estafette.algorithm.train;

import java.util.function.Supplier;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.ReadableVector;
import org.jspecify.annotations.Nullable;

/**
 * A pseudo-gradient Δ = start − end that is computed only when it is read, so that a codec, or a
 * server in the same process, can subtract during its own pass over memory. Thread-safe.
 *
 * <p>If it has only a {@link #fragment}, Δ is zero elsewhere, and the trainer keeps its steps there
 * for a later push. The holder of {@link #start} may then change that fragment of it in place, and
 * begin the next round with the same vector.
 */
public final class Difference implements Lease, ReadableVector {
  private final Lease start;
  private final Float32Vector end;
  private final @Nullable Blocks fragment;
  private final Supplier<Lease> leases;
  private @Nullable Lease computed;
  private @Nullable Double squaredNorm;
  private int holders = 1;

  /** Reads the two sides of a difference. */
  @FunctionalInterface
  public interface Reader<T> {
    /** The result of reading {@code minuend − subtrahend}, where null stands for zero. */
    T read(Float32Vector minuend, @Nullable Float32Vector subtrahend);
  }

  /**
   * @param start taken over
   * @param end must stay as it is until {@link #detach}
   */
  Difference(Lease start, Float32Vector end, @Nullable Blocks fragment, Supplier<Lease> leases) {
    this.start = start;
    this.end = end;
    this.fragment = fragment;
    this.leases = leases;
  }

  /** The blocks outside of which Δ is zero; null if Δ covers the whole model. */
  public @Nullable Blocks fragment() {
    return fragment;
  }

  /** The parameters from which the round has started; the caller owns the lease. */
  public synchronized Lease start() {
    return start.retain();
  }

  /** Reads Δ in these blocks or, if they are null, in all. */
  public synchronized <T> T read(@Nullable Blocks blocks, Reader<T> reader) {
    return computed == null && (fragment == null || fragment.equals(blocks))
        ? reader.read((Float32Vector) start.vector(), end)
        : reader.read((Float32Vector) vector(), null);
  }

  @Override
  public ReadableVector values() {
    return this;
  }

  @Override
  public long length() {
    return end.length();
  }

  @Override
  public Precision precision() {
    return Precision.FLOAT32;
  }

  private boolean isLazyAndWhole() {
    return computed == null && fragment == null;
  }

  @Override
  public synchronized double get(long index) {
    return isLazyAndWhole()
        ? (float) (start.vector().get(index) - end.get(index))
        : vector().get(index);
  }

  @Override
  public synchronized double squaredNorm() {
    if (!isLazyAndWhole()) {
      return vector().squaredNorm();
    }
    if (squaredNorm == null) {
      squaredNorm = Blocks.of(length()).squaredDistance((Float32Vector) start.vector(), end);
    }
    return squaredNorm;
  }

  /**
   * Checks only the end if the push will be encoded. That suffices because the server keeps the
   * start finite, and it saves computing a norm that a codec does not need.
   */
  @Override
  public synchronized boolean isFinite() {
    if (computed != null) {
      return computed.vector().isFinite();
    }
    if (fragment != null) {
      return fragment.isFinite(end);
    }
    return start instanceof RoundStart wish && wish.encodes()
        ? end.isFinite()
        : Double.isFinite(squaredNorm());
  }

  /** into ← x + factor·Δ. They may be the same vector. */
  public synchronized void addTo(Float32Vector into, Float32Vector x, double factor) {
    Blocks all = Blocks.of(length());
    if (isLazyAndWhole()) {
      all.addDifference(into, x, factor, (Float32Vector) start.vector(), end);
    } else {
      all.sum(into, x, factor, (Float32Vector) vector());
    }
  }

  /**
   * Computes Δ now if anybody still holds it, because {@code end} is about to change or be freed.
   */
  synchronized void detach() {
    if (holders > 0) {
      vector();
    }
  }

  @Override
  public synchronized FlatVector vector() {
    if (computed == null) {
      Float32Vector from = (Float32Vector) start.vector();
      computed = leases.get();
      Float32Vector into = (Float32Vector) computed.vector();
      if (fragment == null) {
        into.difference(from, end);
        start.close();
      } else {
        into.fill(0);
        fragment.sum(into, from, -1, end);
      }
    }
    return computed.vector();
  }

  @Override
  public synchronized Difference retain() {
    holders++;
    return this;
  }

  @Override
  public synchronized void close() {
    if (--holders == 0) {
      if (computed == null || fragment != null) {
        start.close();
      }
      if (computed != null) {
        computed.close();
      }
    }
  }
}
