package org.estafette.channel;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import org.agrona.UnsafeApi;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * Copies payloads from and to the start of a leased vector. Data is copied in chunks that fit in
 * the L1 cache and digested while it is there, so that the checksum does not read memory a second
 * time.
 */
final class PayloadMemory {
  /** Bytes copied and digested at once. */
  private static final int CHUNK = 8 << 10;

  private static final long WINDOW = 1L << 30;

  private final Lease lease;
  private final Float32Vector vector;
  private final long bytes;
  private final ByteBuffer[] windows;

  private PayloadMemory(Lease lease, Float32Vector vector, long bytes) {
    this.lease = lease;
    this.vector = vector;
    this.bytes = bytes;
    MemorySegment segment = vector.segment();
    this.windows = new ByteBuffer[(int) ((bytes + WINDOW - 1) / WINDOW)];
    for (int i = 0; i < windows.length; i++) {
      long from = i * WINDOW;
      windows[i] = segment.asSlice(from, Math.min(WINDOW, bytes - from)).asByteBuffer();
    }
  }

  /** Size of {@code vector} in bytes; −1 if it is not float32. */
  static long capacity(FlatVector vector) {
    return vector instanceof Float32Vector f ? f.length() * Float.BYTES : -1;
  }

  /** Takes ownership of the lease. Its vector must have room for {@code bytes}. */
  static PayloadMemory of(Lease lease, long bytes) {
    if (lease.vector() instanceof Float32Vector vector && capacity(vector) >= bytes) {
      return new PayloadMemory(lease, vector, bytes);
    }
    throw new IllegalArgumentException(
        "payload=" + lease.vector() + " (expected float32 of at least " + bytes + " bytes)");
  }

  long bytes() {
    return bytes;
  }

  Lease lease() {
    return lease;
  }

  /** Copies {@code length} bytes from {@code position} to {@code address}, digesting them. */
  void copyTo(long position, long address, int length, FrameDigest digest) {
    for (int done = 0; done < length; ) {
      int chunk = Math.min(CHUNK, length - done);
      // Copy first: its cache misses overlap, those of the digest would not.
      UnsafeApi.copyMemory(vector.address() + position + done, address + done, chunk);
      digest(position + done, chunk, digest);
      done += chunk;
    }
    Reference.reachabilityFence(vector);
  }

  /**
   * Copies {@code length} bytes from {@code address} to {@code position}, digesting them.
   *
   * @param array in which the address is an offset; null for an address outside the heap
   */
  void copyFrom(
      long position, byte @Nullable [] array, long address, int length, FrameDigest digest) {
    for (int done = 0; done < length; ) {
      int chunk = Math.min(CHUNK, length - done);
      UnsafeApi.copyMemory(array, address + done, null, vector.address() + position + done, chunk);
      digest(position + done, chunk, digest);
      done += chunk;
    }
    Reference.reachabilityFence(vector);
  }

  private void digest(long position, int length, FrameDigest digest) {
    for (int done = 0; done < length; ) {
      ByteBuffer window = windows[(int) ((position + done) / WINDOW)];
      int at = (int) ((position + done) % WINDOW);
      int part = Math.min(length - done, window.capacity() - at);
      window.limit(at + part).position(at);
      digest.update(window);
      done += part;
    }
  }
}
