package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.Update;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.ReadableVector;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * A leased vector together with its encoded bytes. Guards, histories, outer optimizers and the
 * simulator see the vector as the receiver will decode it; only the transport uses the bytes.
 *
 * <p>With the built-in quantizers, it holds only the bytes until {@link #vector} is called. A
 * caller that works with {@link #packed} saves a pass over the model and a copy.
 */
public final class EncodedVector implements Lease {
  private final AtomicInteger holders = new AtomicInteger(1);
  private @Nullable Lease vector;

  /** The packed vectors whose sum this is; empty once it is decoded. */
  private List<PackedVector> terms = List.of();

  /** Provides the vector to decode into; null if this must keep its own vector. */
  private final @Nullable Supplier<Lease> leases;

  /** The memory of the terms. */
  private @Nullable Lease bytes;

  private final @Nullable Encoding arrived;

  /** The blocks that its bytes carry; null unless these are one packed vector. */
  private volatile @Nullable Blocks blocks;

  /** The bits of each element of those blocks. */
  private volatile int bits;

  private volatile @Nullable Payload payload;
  private volatile boolean settled;

  /**
   * The encoded bytes.
   *
   * @param encoding codec and version that wrote them
   * @param memory holds them from its start
   * @param bytes the length of the encoding
   * @param base 0 if they encode the whole vector; in an answer, the sequence number of the earlier
   *     answer from whose parameters they encode the difference, or −1 for the initial parameters
   */
  public record Payload(Encoding encoding, Lease memory, long bytes, long base) {
    /** Retains the bytes for another holder, with {@code from} as their base. */
    public Payload retain(long from) {
      return new Payload(encoding, memory.retain(), bytes, from);
    }

    MemorySegment segment() {
      return ((Float32Vector) memory.vector()).segment().asSlice(0, bytes);
    }
  }

  /** Takes over the lease; the vector is sent unencoded unless it gets a payload. */
  public EncodedVector(Lease vector) {
    this(vector, null, null);
  }

  /** Takes over the lease and the payload. */
  public EncodedVector(Lease vector, Payload payload) {
    this(vector);
    setPayload(payload);
  }

  private EncodedVector(
      @Nullable Lease vector, @Nullable Encoding arrived, @Nullable Supplier<Lease> leases) {
    this.vector = vector;
    this.arrived = arrived;
    this.leases = leases;
  }

  /** Takes over the lease of a push, and gives it back as soon as the push is packed. */
  public static EncodedVector toPack(Lease push, Supplier<Lease> leases) {
    return new EncodedVector(push, null, leases);
  }

  /** Takes over the lease of a vector that has arrived in that encoding and is decoded. */
  public static EncodedVector arrived(Lease vector, Encoding encoding) {
    return new EncodedVector(vector, encoding, null);
  }

  /** Takes over bytes that have arrived, and that hold the terms of a sum. */
  public static EncodedVector arrived(
      Lease bytes, Encoding encoding, List<PackedVector> terms, Supplier<Lease> leases) {
    EncodedVector packed = new EncodedVector(null, encoding, leases);
    packed.terms = List.copyOf(terms);
    packed.bytes = bytes;
    if (terms.size() == 1) {
      packed.carries(terms.getFirst().blocks(), terms.getFirst().bits());
    }
    return packed;
  }

  /** A placeholder for a push that went into the direct exchange in that format. */
  public static EncodedVector elsewhere(AutoFormats.Format format) {
    EncodedVector absent = arrived(Update.NO_TENSOR, format.encoding());
    absent.carries(format.blocks(), format.level().bits());
    return absent;
  }

  private void carries(Blocks carried, int bitsOfEach) {
    bits = bitsOfEach;
    blocks = carried;
  }

  /** The blocks in which a push was packed, even if it has been decoded since; null for none. */
  public static @Nullable Blocks blocks(Lease push) {
    return push instanceof EncodedVector v ? v.blocks : null;
  }

  /** The level of a packed push, or of a fragment that is about to be sent; otherwise null. */
  public static @Nullable Level level(Lease tensor) {
    Blocks carried = blocks(tensor);
    if (carried != null) {
      return new Level(((EncodedVector) tensor).bits, carried.fragments());
    }
    Payload encoded = payload(tensor);
    return encoded == null ? null : FragmentsProvider.levelOf(encoded);
  }

  /** The encoding in which a tensor is sent or was received; null if it is not encoded. */
  public static @Nullable Encoding encoding(Lease tensor) {
    if (!(tensor instanceof EncodedVector v)) {
      return null;
    }
    Payload encoded = v.payload;
    return encoded == null ? v.arrived : encoded.encoding();
  }

  /**
   * The terms whose sum a tensor is, valid until it is closed; none if it has been decoded. A push
   * has at most one.
   */
  public static List<PackedVector> packed(Lease tensor) {
    if (tensor instanceof EncodedVector v) {
      synchronized (v) {
        return v.terms;
      }
    }
    return List.of();
  }

  /** The lease that {@link #pack} releases; null if this keeps its vector. */
  synchronized @Nullable Lease source() {
    return leases == null ? null : vector;
  }

  /** Replaces the {@link #source} by the payload's values. */
  synchronized void pack(Payload encoded, PackedVector values) {
    Objects.requireNonNull(vector).close();
    vector = null;
    terms = List.of(values);
    carries(values.blocks(), values.bits());
    bytes = encoded.memory().retain();
    setPayload(encoded);
  }

  /**
   * Sets the payload, once; null to send the vector unencoded. The payload is closed with the last
   * holder.
   */
  void setPayload(@Nullable Payload encoded) {
    payload = encoded;
    settled = true;
  }

  /** Whether the payload is decided: a repeated message is sent in the same form. */
  public boolean settled() {
    return settled;
  }

  /** The encoded bytes of a tensor; null if it is sent unencoded. */
  public static @Nullable Payload payload(Lease tensor) {
    return tensor instanceof EncodedVector v ? v.payload : null;
  }

  /** Drops the encoded bytes after the tensor's values have changed. */
  public static void changed(Lease tensor) {
    if (tensor instanceof EncodedVector v) {
      v.drop();
    }
  }

  private void drop() {
    Payload encoded = payload;
    payload = null;
    if (encoded != null) {
      encoded.memory().close();
    }
  }

  @Override
  public synchronized FlatVector vector() {
    if (vector == null) {
      Require.state(holders.get() > 0, "vector() on a lease that its last holder has closed");
      vector = Objects.requireNonNull(leases).get();
      Float32Vector sum = (Float32Vector) vector.vector();
      terms.getFirst().decode(sum);
      terms.stream().skip(1).forEach(term -> term.addTo(sum, 1));
      terms = List.of(); // The caller may change the vector.
    }
    return vector.vector();
  }

  @Override
  public synchronized ReadableVector values() {
    if (vector != null) {
      return vector.values();
    }
    return terms.size() == 1 ? terms.getFirst() : vector();
  }

  @Override
  public EncodedVector retain() {
    holders.incrementAndGet();
    return this;
  }

  @Override
  public synchronized void close() {
    if (holders.decrementAndGet() <= 0) {
      drop();
      if (vector != null) {
        vector.close();
      }
      if (bytes != null) {
        bytes.close();
      }
    }
  }
}
