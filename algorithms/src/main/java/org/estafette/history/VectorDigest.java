package org.estafette.history;

import java.util.Arrays;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.Pages;
import org.estafette.memory.ReadableVector;

/** A vector's hash: FNV-1a over the bits of its elements. */
public final class VectorDigest {
  private VectorDigest() {}

  /** Hashes what the server gets of a push: its values, or else their outline. */
  public static long of(PseudoGradient push) {
    Outline outline = push.outline();
    if (outline != null) {
      return of(outline.sample())
          ^ Double.doubleToLongBits(outline.squaredNorm())
          ^ Arrays.hashCode(outline.sketch());
    }
    if (!(push.delta().values() instanceof PackedVector packed)) {
      return of(push.delta().vector());
    }
    // A push that was decoded in its lease would no longer tell its format to the server's route.
    Float32Vector decoded = Float32Vector.allocate(packed.length());
    packed.decode(decoded);
    long hash = of(decoded);
    Pages.release(decoded);
    return hash;
  }

  /** Hashes a vector as it arrives, which is with zeros after a prefix. */
  static long ofSent(Lease values) {
    return of(
        values.vector(), values instanceof PrefixLease prefix ? prefix.elements() : Long.MAX_VALUE);
  }

  public static long of(ReadableVector v) {
    return of(v, v.length());
  }

  private static long of(ReadableVector v, long prefix) {
    long hash = 0xCBF29CE484222325L;
    for (long i = 0; i < v.length(); i++) {
      long bits = i < prefix ? Double.doubleToLongBits(v.get(i)) : 0;
      hash = (hash ^ bits) * 0x100000001B3L;
      hash = (hash ^ (bits >>> 32)) * 0x100000001B3L;
    }
    return hash;
  }
}
