package org.estafette.bench.channel;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.memory.Float32Vector;

/**
 * A lower bound for any transport that copies data into a shared buffer and out of it on another
 * core: two spinning threads and two ring buffers, without protocol or checksum.
 */
final class RingRoute implements Route {
  private static final int CHUNK = 64 << 10;
  private static final long RING = 4L << 20;

  private final MemorySegment source;
  private final MemorySegment target;
  private final MemorySegment forward = Arena.ofAuto().allocate(RING, 64);
  private final MemorySegment back = Arena.ofAuto().allocate(RING, 64);
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong read = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();

  RingRoute(Float32Vector source, Float32Vector target) {
    this.source = source.segment();
    this.target = target.segment();
    forward.fill((byte) 1);
    back.fill((byte) 1);
  }

  @Override
  public long send() {
    long bytes = source.byteSize() / CHUNK * CHUNK;
    restart();
    Thread reader =
        start(() -> {
          for (long at = 0; at < bytes; at += CHUNK) {
            awaitAbove(written, at);
            MemorySegment.copy(forward, at % RING, target, at, CHUNK);
            read.setRelease(at + CHUNK);
          }
        });
    long start = System.nanoTime();
    for (long at = 0; at < bytes; at += CHUNK) {
      awaitAbove(read, at + CHUNK - RING - 1);
      MemorySegment.copy(source, at, forward, at % RING, CHUNK);
      written.setRelease(at + CHUNK);
    }
    awaitAbove(read, bytes - 1);
    long nanos = System.nanoTime() - start;
    join(reader);
    return (long) (nanos * (source.byteSize() / (double) bytes));
  }

  @Override
  public long[] pingPong(int bytes, int count) {
    if (bytes > RING) {
      throw new IllegalArgumentException("bytes=" + bytes + " (expected <= " + RING + ")");
    }
    restart();
    long[] nanos = new long[count];
    Thread echo =
        start(() -> {
          for (int i = 0; i < count; i++) {
            awaitAbove(written, i);
            long at = offset(i, bytes);
            MemorySegment.copy(forward, at, target, 0, bytes);
            MemorySegment.copy(target, 0, back, at, bytes);
            answered.setRelease(i + 1);
          }
        });
    for (int i = 0; i < count; i++) {
      long start = System.nanoTime();
      long at = offset(i, bytes);
      MemorySegment.copy(source, 0, forward, at, bytes);
      written.setRelease(i + 1);
      awaitAbove(answered, i);
      MemorySegment.copy(back, at, target, bytes, bytes);
      nanos[i] = System.nanoTime() - start;
    }
    join(echo);
    return nanos;
  }

  private static long offset(int i, int bytes) {
    return i % (RING / bytes) * bytes;
  }

  private void restart() {
    written.set(0);
    read.set(0);
    answered.set(0);
  }

  private static void awaitAbove(AtomicLong counter, long bound) {
    while (counter.getAcquire() <= bound) {
      Thread.onSpinWait();
    }
  }

  private static Thread start(Runnable body) {
    Thread thread = new Thread(body, "ring");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() {}
}
