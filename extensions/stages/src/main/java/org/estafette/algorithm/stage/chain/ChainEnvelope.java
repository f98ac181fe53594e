package org.estafette.algorithm.stage.chain;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.estafette.algorithm.Packet;
import org.estafette.notice.Require;

/**
 * A message with the chain and the round that it belongs to, as the head of a packet.
 *
 * @param round rises with everything that the driver asks of its stages: training, and each
 *     transfer of a vector
 */
record ChainEnvelope(long chain, long round, ChainMessage message) {
  static final int MAX_NUMBERS = 240;

  /** The most separate parts of a slice that are tied. */
  static final int MAX_TIED = 64;

  /** Tells these packets from others between the same hosts. */
  private static final int MAGIC = 0x53544731; // "STG1"

  static OptionalLong chainOf(Packet packet) {
    ByteBuffer in = ByteBuffer.wrap(packet.head());
    return in.remaining() >= Integer.BYTES + Long.BYTES && in.getInt() == MAGIC
        ? OptionalLong.of(in.getLong())
        : OptionalLong.empty();
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(Packet.MAX_HEAD);
    out.putInt(MAGIC).putLong(chain).putLong(round);
    switch (message) {
      case ChainMessage.Put m -> put(out.put((byte) 1).putInt(m.vector()), m.span());
      case ChainMessage.Restore m -> put(out.put((byte) 2).put(flag(m.reset())), m.numbers());
      case ChainMessage.Taken _ -> out.put((byte) 3);
      case ChainMessage.Get m -> put(out.put((byte) 4).putInt(m.vector()), m.span());
      case ChainMessage.Got _ -> out.put((byte) 5);
      case ChainMessage.Begin m -> {
        out.put((byte) 6).putInt(m.shape().batches()).putInt(m.shape().steps());
        out.putDouble(m.clipNorm())
            .putLong(m.length())
            .putInt(limited(m.tied().size(), MAX_TIED, "tied tensors"));
        m.tied().forEach(span -> put(out, span));
      }
      case ChainMessage.Tokens m ->
          out.put((byte) 7).putDouble(m.scale()).putDouble(m.rate()).putLong(m.step());
      case ChainMessage.Stop _ -> out.put((byte) 8);
      case ChainMessage.Forward m -> out.put((byte) 9).putLong(m.microBatch());
      case ChainMessage.Backward m -> out.put((byte) 10).putLong(m.microBatch());
      case ChainMessage.Tied _ -> out.put((byte) 11);
      case ChainMessage.Norm m -> out.put((byte) 12).putDouble(m.squared());
      case ChainMessage.Loss m -> out.put((byte) 13).putDouble(m.sum()).putDouble(m.gradientNorm());
      case ChainMessage.Done m ->
          put(out.put((byte) 14).putDouble(m.squaredNorm()).put(flag(m.finite())), m.numbers());
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  /**
   * Reads a head. Whether its numbers suit the chain is for the receiver to check.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static ChainEnvelope decode(byte[] head) {
    ByteBuffer in = ByteBuffer.wrap(head);
    try {
      Require.argument(
          in.getInt() == MAGIC, "a packet of an unknown kind (expected one of a chain)");
      ChainEnvelope envelope = new ChainEnvelope(in.getLong(), in.getLong(), message(in));
      if (in.hasRemaining()) {
        throw new IllegalArgumentException(
            "a head of " + head.length + " bytes (expected " + in.position() + ")");
      }
      return envelope;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "a head that ends after " + head.length + " bytes (expected more)", e);
    }
  }

  private static ChainMessage message(ByteBuffer in) {
    int kind = in.get();
    return switch (kind) {
      case 1 -> new ChainMessage.Put(in.getInt(), span(in));
      case 2 -> new ChainMessage.Restore(in.get() != 0, numbers(in));
      case 3 -> new ChainMessage.Taken();
      case 4 -> new ChainMessage.Get(in.getInt(), span(in));
      case 5 -> new ChainMessage.Got();
      case 6 ->
          new ChainMessage.Begin(
              new RoundShape(in.getInt(), in.getInt()),
              in.getDouble(),
              in.getLong(),
              list(limited(in.getInt(), MAX_TIED, "tied tensors"), () -> span(in)));
      case 7 -> new ChainMessage.Tokens(in.getDouble(), in.getDouble(), in.getLong());
      case 8 -> new ChainMessage.Stop();
      case 9 -> new ChainMessage.Forward(in.getLong());
      case 10 -> new ChainMessage.Backward(in.getLong());
      case 11 -> new ChainMessage.Tied();
      case 12 -> new ChainMessage.Norm(in.getDouble());
      case 13 -> new ChainMessage.Loss(in.getDouble(), in.getDouble());
      case 14 -> new ChainMessage.Done(in.getDouble(), in.get() != 0, numbers(in));
      default ->
          throw new IllegalArgumentException("a message of kind " + kind + " (expected 1 to 14)");
    };
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static void put(ByteBuffer out, Span span) {
    out.putLong(span.offset()).putLong(span.count());
  }

  private static Span span(ByteBuffer in) {
    return new Span(in.getLong(), in.getLong());
  }

  private static void put(ByteBuffer out, List<Double> numbers) {
    out.putInt(limited(numbers.size(), MAX_NUMBERS, "scalars of the optimizer"));
    numbers.forEach(out::putDouble);
  }

  private static List<Double> numbers(ByteBuffer in) {
    return list(limited(in.getInt(), MAX_NUMBERS, "scalars of the optimizer"), in::getDouble);
  }

  private static <T> List<T> list(int size, Supplier<T> next) {
    List<T> list = new ArrayList<>();
    while (list.size() < size) {
      list.add(next.get());
    }
    return list;
  }

  private static int limited(int count, int most, String what) {
    Require.argument(
        count >= 0 && count <= most, "%s %s (expected 0 to %s in a chain)", count, what, most);
    return count;
  }
}
