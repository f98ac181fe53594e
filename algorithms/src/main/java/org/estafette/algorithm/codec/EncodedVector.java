package org.estafette.algorithm.codec;

import java.util.concurrent.atomic.AtomicInteger;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * A leased vector together with its encoded bytes. Guards, histories, outer optimizers and the
 * simulator see the vector as the receiver will decode it; only the transport uses the bytes.
 */
public final class EncodedVector implements Lease {
  private final Lease vector;
  private final AtomicInteger holders = new AtomicInteger(1);
  private final @Nullable Encoding arrived;
  private volatile @Nullable Payload payload;
  private volatile boolean settled;

  /**
   * The encoded bytes.
   *
   * @param encoding codec and version that wrote them
   * @param memory holds them from its start
   * @param bytes their number
   * @param base 0 if they encode the whole vector; in an answer, the sequence number of the earlier
   *     answer from whose parameters they encode the difference, or −1 for the initial parameters
   */
  public record Payload(Encoding encoding, Lease memory, long bytes, long base) {
    Payload retain() {
      memory.retain();
      return this;
    }
  }

  /** Takes over the lease; the vector is sent unencoded unless it gets a payload. */
  public EncodedVector(Lease vector) {
    this(vector, (Encoding) null);
  }

  private EncodedVector(Lease vector, @Nullable Encoding arrived) {
    this.vector = vector;
    this.arrived = arrived;
  }

  /** Takes over the lease of a vector that has arrived in that encoding and is decoded. */
  public static EncodedVector arrived(Lease vector, Encoding encoding) {
    return new EncodedVector(vector, encoding);
  }

  /** The encoding in which a tensor is sent or was received; null if it is not encoded. */
  public static @Nullable Encoding encoding(Lease tensor) {
    if (!(tensor instanceof EncodedVector v)) {
      return null;
    }
    Payload encoded = v.payload;
    return encoded == null ? v.arrived : encoded.encoding();
  }

  /** Takes over both. */
  public EncodedVector(Lease vector, Payload payload) {
    this(vector);
    setPayload(payload);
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
  boolean settled() {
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
  public FlatVector vector() {
    return vector.vector();
  }

  @Override
  public EncodedVector retain() {
    holders.incrementAndGet();
    return this;
  }

  @Override
  public void close() {
    if (holders.decrementAndGet() <= 0) {
      drop();
      vector.close();
    }
  }
}
