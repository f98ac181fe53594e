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
import org.jspecify.annotations.Nullable;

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
    Lease tensor = tensor(message);
    if (tensor == null) {
      return latency; // A direct exchange is timed by the shared lines.
    }
    double elements = (double) tensorBytes(message) / tensor.values().precision().bytes();
    return latency + secondsPerElement * elements;
  }

  /** Bytes of the tensor that a message carries; the rest is too small to count. */
  static long tensorBytes(Message message) {
    return switch (message) {
      case DirectShare s -> DirectWire.size(s).tensorBytes();
      case PseudoGradient p when p.outline() == null -> bytes(p);
      default -> tensor(message) instanceof Lease tensor ? bytes(tensor) : 0;
    };
  }

  /** Null if the message has none, or it travels in the direct exchange. */
  private static @Nullable Lease tensor(Message message) {
    return switch (message) {
      case GlobalModel m when m.sums() == null -> m.parameters();
      case PseudoGradient p when p.outline() == null -> p.delta();
      case NeighbourModel m -> m.parameters();
      case NeighbourShare s -> s.values();
      default -> null;
    };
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
}
