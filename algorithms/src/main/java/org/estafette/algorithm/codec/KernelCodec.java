package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/** A deterministic codec whose kernel can do {@link ErrorFeedback} in the same pass over memory. */
abstract class KernelCodec implements PushCodec {
  /**
   * error ← error + push; encodes that; push ← what the receiver decodes; error ← error − push.
   *
   * @param error null to encode the push alone
   * @param push finite
   * @param to address of {@link #maxBytes} bytes
   * @return bytes written
   */
  abstract long write(@Nullable Float32Vector error, Float32Vector push, long to);

  @Override
  public final long encode(Float32Vector push, long key, MemorySegment to) {
    return push.isFinite() ? encode(null, push, to) : AS_IS;
  }

  /** Encodes with error feedback, unless {@code error} is null. */
  final long encode(@Nullable Float32Vector error, Float32Vector push, MemorySegment to) {
    try {
      return write(error, push, to.address());
    } finally {
      Reference.reachabilityFence(to);
    }
  }
}
