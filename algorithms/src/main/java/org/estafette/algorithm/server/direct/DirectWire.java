package org.estafette.algorithm.server.direct;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PrefixLease;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.server.direct.DirectMessage.Call;
import org.estafette.algorithm.server.direct.DirectMessage.Orders;
import org.estafette.algorithm.server.direct.DirectMessage.Partition;
import org.estafette.algorithm.server.direct.DirectMessage.Place;
import org.estafette.algorithm.server.direct.DirectMessage.Receipt;
import org.estafette.algorithm.server.direct.DirectMessage.Slice;
import org.estafette.algorithm.server.direct.DirectMessage.Source;
import org.estafette.algorithm.server.direct.DirectMessage.Sum;
import org.estafette.algorithm.server.direct.DirectMessage.Term;
import org.estafette.algorithm.server.direct.DirectMessage.Want;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.SizedPools;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a {@link DirectMessage}, which travels as a {@link DirectShare}.
 *
 * <pre>
 *  0  long    the bytes of the tensor
 *  8  long    the bytes of the fields
 * 16  long    the mean bytes of such a tensor; see {@link Size}
 * 24  double  the share of the parameters that the message stands for
 * 32          the kind and its fields, then the tensor
 * </pre>
 */
public final class DirectWire {

  private static final int PREFIX = 32;

  private static final List<Class<?>> KINDS =
      List.of(Orders.class, Slice.class, Call.class, Sum.class, Want.class);

  /**
   * The cost of a message in a simulation. At full size the fields are negligible, and all slices
   * and fragments are equally long, which is not so for the small model that stands in.
   *
   * @param share the share of all parameters that the sender or receiver has to process
   */
  public record Size(long tensorBytes, double share) {}

  /** A decoded message. Its tensor is valid as long as the update that carried it. */
  record Read(DirectMessage message, MemorySegment tensor) {}

  private final SizedPools pools = new SizedPools();
  private long sent;

  DirectWire() {}

  public static Size size(DirectShare share) {
    MemorySegment bytes = segment(share.bytes());
    return new Size(
        bytes.get(ValueLayout.JAVA_LONG_UNALIGNED, 16),
        bytes.get(ValueLayout.JAVA_DOUBLE_UNALIGNED, 24));
  }

  static MemorySegment segment(Lease memory) {
    return ((Float32Vector) memory.vector()).segment();
  }

  Lease lease(long bytes) {
    return pools.leaseBytes(bytes);
  }

  DirectShare share(Header from, DirectMessage message) {
    return share(from, message, MemorySegment.NULL, new Size(0, 0));
  }

  DirectShare share(
      Header from, DirectMessage message, MemorySegment slice, Format format, int slices) {
    Size size = new Size(format.meanBytes() / slices, format.share() / slices);
    return share(from, message, slice, size);
  }

  private DirectShare share(Header from, DirectMessage message, MemorySegment tensor, Size size) {
    Header header =
        new Header(from.run(), from.sender(), from.incarnation(), ++sent, from.generation(), 0, 0);
    return new DirectShare(header, write(message, tensor, size));
  }

  private PrefixLease write(DirectMessage message, MemorySegment tensor, Size size) {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    Uncheck.run(() -> write(message, new DataOutputStream(written)));
    byte[] fields =
        Arrays.copyOf(written.toByteArray(), Math.ceilDiv(written.size(), PREFIX) * PREFIX);
    long bytes = PREFIX + fields.length + tensor.byteSize();
    Lease memory = lease(bytes);
    MemorySegment to = segment(memory);
    to.set(ValueLayout.JAVA_LONG_UNALIGNED, 0, tensor.byteSize());
    to.set(ValueLayout.JAVA_LONG_UNALIGNED, 8, fields.length);
    to.set(ValueLayout.JAVA_LONG_UNALIGNED, 16, size.tensorBytes());
    to.set(ValueLayout.JAVA_DOUBLE_UNALIGNED, 24, size.share());
    to.asSlice(PREFIX).copyFrom(MemorySegment.ofArray(fields));
    to.asSlice(PREFIX + fields.length).copyFrom(tensor);
    return new PrefixLease(memory, Math.ceilDiv(bytes, Float.BYTES));
  }

  private static void write(DirectMessage message, DataOutputStream out) throws IOException {
    out.writeByte(KINDS.indexOf(message.getClass()));
    switch (message) {
      case Orders m -> {
        out.writeLong(m.partition().number());
        list(out, m.partition().owners(), owner -> out.writeInt(owner.slot()));
        list(
            out,
            m.receipts(),
            receipt -> {
              out.writeLong(receipt.sequence());
              out.writeInt(receipt.slices());
              bits(out, receipt.lost());
              out.writeDouble(receipt.share());
            });
      }
      case Slice m -> out.writeLong(m.of());
      case Call m -> {
        place(out, m.place());
        out.writeLong(m.partition());
        out.writeInt(m.slices());
        out.writeInt(m.format());
        out.writeDouble(m.patience());
        list(
            out,
            m.terms(),
            term -> {
              out.writeInt(term.source().sender().slot());
              out.writeInt(term.source().incarnation());
              out.writeLong(term.source().number());
              out.writeDouble(term.factor());
            });
        list(out, m.receivers(), receiver -> out.writeInt(receiver.slot()));
      }
      case Sum m -> {
        place(out, m.place());
        bits(out, m.missing());
        out.writeDouble(m.waited());
        out.writeDouble(m.ofServer());
      }
      case Want m -> list(out, m.places(), place -> place(out, place));
    }
  }

  private interface Writer<T> {
    void write(T element) throws IOException;
  }

  private static <T> void list(DataOutputStream out, List<T> elements, Writer<T> writer)
      throws IOException {
    out.writeInt(elements.size());
    for (T element : elements) {
      writer.write(element);
    }
  }

  private static void bits(DataOutputStream out, BitSet bits) throws IOException {
    byte[] bytes = bits.toByteArray();
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static void place(DataOutputStream out, Place place) throws IOException {
    out.writeLong(place.exchange());
    out.writeInt(place.slice());
  }

  /** Decodes a message; null if it is damaged, which counts as its loss. */
  static @Nullable Read read(DirectShare share) {
    MemorySegment from = segment(share.bytes()).asSlice(0, PrefixLease.bytes(share.bytes()));
    try {
      MemorySegment fields = from.asSlice(PREFIX, from.get(ValueLayout.JAVA_LONG_UNALIGNED, 8));
      return new Read(
          read(fields.asByteBuffer()),
          from.asSlice(PREFIX + fields.byteSize(), from.get(ValueLayout.JAVA_LONG_UNALIGNED, 0)));
    } catch (IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException e) {
      return null;
    }
  }

  /** The cases are the indices in {@link #KINDS}. */
  private static DirectMessage read(ByteBuffer in) {
    return switch (in.get()) {
      case 0 ->
          new Orders(
              new Partition(in.getLong(), workers(in)),
              list(in, () -> new Receipt(in.getLong(), in.getInt(), bits(in), in.getDouble())));
      case 1 -> new Slice(in.getLong());
      case 2 ->
          new Call(
              place(in),
              in.getLong(),
              in.getInt(),
              in.getInt(),
              in.getDouble(),
              list(
                  in,
                  () ->
                      new Term(
                          new Source(PeerId.worker(in.getInt()), in.getInt(), in.getLong()),
                          in.getDouble())),
              workers(in));
      case 3 -> new Sum(place(in), bits(in), in.getDouble(), in.getDouble());
      case 4 -> new Want(list(in, () -> place(in)));
      default -> throw new IllegalArgumentException("an unknown kind");
    };
  }

  private static <T> List<T> list(ByteBuffer in, Supplier<T> element) {
    return Stream.generate(element).limit(in.getInt()).toList();
  }

  private static List<PeerId> workers(ByteBuffer in) {
    return list(in, () -> new PeerId(in.getInt()));
  }

  private static Place place(ByteBuffer in) {
    return new Place(in.getLong(), in.getInt());
  }

  private static BitSet bits(ByteBuffer in) {
    byte[] bytes = new byte[Objects.checkIndex(in.getInt(), in.remaining() + 1)];
    in.get(bytes);
    return BitSet.valueOf(bytes);
  }
}
