package org.estafette.training.wire;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Update;
import org.jspecify.annotations.Nullable;

/**
 * What a direct exchange sends to and from the server in place of a tensor: the outline of a push,
 * or the list of sums that an answer refers to. Both are too large for an update's head.
 */
final class InPlaceOfTensor {
  private InPlaceOfTensor() {}

  /** Null if the update has a tensor. */
  static byte @Nullable [] write(Update update) {
    return switch (update) {
      case PseudoGradient push when push.outline() != null -> write(push.outline());
      case GlobalModel answer when answer.sums() != null -> write(answer.sums());
      default -> null;
    };
  }

  private static byte[] write(Outline outline) {
    byte[] sample = outline.sample().values();
    return ByteBuffer.allocate(
            3 * Long.BYTES + 3 * Integer.BYTES + outline.sketch().length + sample.length)
        .putLong(outline.partition())
        .putInt(outline.format())
        .putDouble(outline.squaredNorm())
        .putInt(outline.sketch().length)
        .put(outline.sketch())
        .putDouble(outline.sample().scale())
        .putInt(sample.length)
        .put(sample)
        .array();
  }

  static Outline outline(ByteBuffer in) {
    return new Outline(
        in.getLong(),
        in.getInt(),
        in.getDouble(),
        bytes(in),
        new Outline.Sample(in.getDouble(), bytes(in)));
  }

  private static byte[] write(NamedSums named) {
    int changes =
        named.changes().stream()
            .mapToInt(change -> Long.BYTES + 3 * Integer.BYTES + change.sums().toByteArray().length)
            .sum();
    ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + changes + 2 * Double.BYTES);
    out.putInt(named.changes().size());
    for (NamedSums.Change change : named.changes()) {
      byte[] sums = change.sums().toByteArray();
      out.putLong(change.exchange()).putInt(change.format()).putInt(change.slices());
      out.putInt(sums.length).put(sums);
    }
    return out.putDouble(named.patience()).putDouble(named.share()).array();
  }

  static NamedSums sums(ByteBuffer in) {
    List<NamedSums.Change> changes =
        Stream.generate(() ->
                new NamedSums.Change(
                    in.getLong(), in.getInt(), in.getInt(), BitSet.valueOf(bytes(in))))
            .limit(in.getInt())
            .toList();
    return new NamedSums(changes, in.getDouble(), in.getDouble());
  }

  private static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[Objects.checkIndex(in.getInt(), in.remaining() + 1)];
    in.get(bytes);
    return bytes;
  }
}
