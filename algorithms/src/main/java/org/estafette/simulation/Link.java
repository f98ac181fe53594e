package org.estafette.simulation;

import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.server.direct.DirectWire;
import org.estafette.device.CodecOps;
import org.estafette.memory.Coverage;
import org.estafette.memory.Lease;
import org.estafette.notice.Require;

/**
 * A network link between two participants.
 *
 * @param latency seconds that any message takes
 * @param secondsPerElement additional seconds per tensor element; 0 for infinite bandwidth. For an
 *     encoded tensor the time shrinks in proportion to its size
 */
public record Link(double latency, double secondsPerElement) {
  /** Messages arrive at once. */
  public static final Link INSTANT = new Link(0, 0);

  public Link {
    Require.argument(
        latency >= 0 && secondsPerElement >= 0,
        "link latency=%s, secondsPerElement=%s (expected >= 0)",
        latency,
        secondsPerElement);
  }

  /** Seconds that a message takes. */
  double delay(Message message) {
    if (message instanceof DirectShare || hasNoTensor(message)) {
      return latency; // Only shared lines have a direct exchange.
    }
    return latency
        + switch (message) {
          case GlobalModel m -> secondsPerElement * elements(m.parameters());
          case PseudoGradient p -> secondsPerElement * elements(bytes(p), p.delta());
          case NeighbourModel m -> secondsPerElement * elements(m.parameters());
          case NeighbourShare s -> secondsPerElement * elements(s.values());
          default -> 0;
        };
  }

  /** Bytes of the tensor that a message carries; the rest is too small to count. */
  static long tensorBytes(Message message) {
    return hasNoTensor(message)
        ? 0
        : switch (message) {
          case DirectShare s -> DirectWire.size(s).tensorBytes();
          case GlobalModel m -> bytes(m.parameters());
          case PseudoGradient p -> bytes(p);
          case NeighbourModel m -> bytes(m.parameters());
          case NeighbourShare s -> bytes(s.values());
          default -> 0;
        };
  }

  private static boolean hasNoTensor(Message message) {
    return (message instanceof PseudoGradient push && push.outline() != null)
        || (message instanceof GlobalModel answer && answer.sums() != null);
  }

  /**
   * Bytes that a tensor takes. The fragments of long rounds count as equally long, as they are at
   * full size. A miniature has only a few blocks in each.
   */
  static long bytes(Lease tensor) {
    Level level = EncodedVector.level(tensor);
    if (level != null && level.isLong()) {
      return CodecOps.bytes(level.bits(), tensor.values().length()) / level.fragments();
    }
    EncodedVector.Payload encoded = EncodedVector.payload(tensor);
    return encoded == null ? PrefixLease.bytes(tensor) : encoded.bytes();
  }

  /** Without a codec, only the parameters that a push covers travel. */
  static long bytes(PseudoGradient push) {
    Coverage coverage = push.report().coverage();
    return coverage.isAll() || EncodedVector.payload(push.delta()) != null
        ? bytes(push.delta())
        : coverage.size() * push.delta().vector().precision().bytes();
  }

  /** The tensor's size on the wire, in units of one unencoded element. */
  private static double elements(Lease tensor) {
    return elements(bytes(tensor), tensor);
  }

  private static double elements(long bytes, Lease tensor) {
    return (double) bytes / tensor.values().precision().bytes();
  }
}
