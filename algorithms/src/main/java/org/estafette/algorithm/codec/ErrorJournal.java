package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Persists a worker's error buffer and its last unanswered push, so that the next incarnation can
 * recover them no matter when the process dies.
 *
 * <p>The journal holds two images. The codec updates the first in place; during an update the
 * second, a copy of the previous state, is the valid one. The copy is refreshed while the push is
 * in flight and the worker is idle, so it adds no latency.
 *
 * <pre>
 *  0 magic    long
 *  8 length   long    elements of the errors
 * 16 size     long    maximum bytes of a push
 * 24 valid    long    the valid image: 1 or 2; 0 for none
 * 64 images:
 *      0 incarnation int, 8 generation long, 16 sequence long, 24 bytes long    of the push; 0 for none
 *     32 encoding, text
 *    256 push
 *        errors
 * </pre>
 */
final class ErrorJournal {
  private static final long MAGIC = 0x3153_524F_5252_4553L; // "SERRORS1"
  private static final long LENGTH = 8;
  private static final long MAX_BYTES = 16;
  private static final long VALID = 24;
  private static final long IMAGES = 64;
  private static final long GENERATION = 8;
  private static final long SEQUENCE = 16;
  private static final long BYTES = 24;
  private static final long ENCODING = 32;
  private static final long PUSH = 256;
  private static final VarHandle LONGS = ValueLayout.JAVA_LONG.varHandle();

  private final PersistentMemory memory;
  private final long length;
  private long maxPushBytes;
  private @Nullable MemorySegment journal;
  private boolean copied;
  private boolean published;

  /** The only blocks of the errors in which the two images differ; null if any may. */
  private @Nullable Blocks changed;

  /**
   * The state of a previous incarnation.
   *
   * @param errors its error buffer
   * @param incarnation of the worker in its last push
   * @param generation of the server that the push was sent to
   * @param sequence its number
   * @param encoding of its bytes
   * @param push its bytes; none if its outcome was known
   */
  record Recovered(
      Float32Vector errors,
      int incarnation,
      long generation,
      long sequence,
      String encoding,
      MemorySegment push) {}

  ErrorJournal(PersistentMemory memory, long length) {
    this.memory = memory;
    this.length = length;
    this.maxPushBytes = length * Float.BYTES;
  }

  /** Upper limit of a push's bytes; called before {@link #errors}. */
  void maxPushBytes(long maxBytes) {
    maxPushBytes = maxBytes;
  }

  private static long aligned(long bytes) {
    return (bytes + 63) / 64 * 64;
  }

  private static long image(long length, long maxBytes) {
    return PUSH + aligned(maxBytes) + aligned(length * Float.BYTES);
  }

  /** The size of a journal for that many errors, and pushes of at most {@code maxBytes}. */
  static long bytes(long length, long maxBytes) {
    return IMAGES + 2 * image(length, maxBytes);
  }

  /** Allocates the codec's zeroed error buffer. */
  Float32Vector errors() {
    MemorySegment created = journal == null ? memory.allocate(bytes(length, maxPushBytes)) : null;
    if (created == null) {
      return Float32Vector.allocate(length);
    }
    created.set(ValueLayout.JAVA_LONG, LENGTH, length);
    created.set(ValueLayout.JAVA_LONG, MAX_BYTES, maxPushBytes);
    created.set(ValueLayout.JAVA_LONG, 0, MAGIC);
    journal = created;
    copied = true;
    return errors(image(created, 1), length, maxPushBytes);
  }

  private static MemorySegment image(MemorySegment journal, long number) {
    long size =
        image(
            journal.get(ValueLayout.JAVA_LONG, LENGTH),
            journal.get(ValueLayout.JAVA_LONG, MAX_BYTES));
    return journal.asSlice(IMAGES + (number - 1) * size, size);
  }

  private static Float32Vector errors(MemorySegment image, long length, long maxBytes) {
    return Float32Vector.wrap(image.asSlice(PUSH + aligned(maxBytes), length * Float.BYTES));
  }

  /** The previous incarnation's state; empty if there is none or it is incompatible. */
  Optional<Recovered> recover() {
    MemorySegment old = memory.previous();
    if (old == null
        || old.byteSize() < IMAGES
        || old.get(ValueLayout.JAVA_LONG, 0) != MAGIC
        || old.get(ValueLayout.JAVA_LONG, LENGTH) != length) {
      return Optional.empty();
    }
    long valid = (long) LONGS.getAcquire(old, VALID);
    long maxBytes = old.get(ValueLayout.JAVA_LONG, MAX_BYTES);
    if (valid < 1
        || valid > 2
        || maxBytes < 0
        || maxBytes > length * Float.BYTES
        || old.byteSize() < bytes(length, maxBytes)) {
      return Optional.empty();
    }
    MemorySegment from = image(old, valid);
    long bytes = Math.clamp(from.get(ValueLayout.JAVA_LONG, BYTES), 0, maxBytes);
    return Optional.of(
        new Recovered(
            errors(from, length, maxBytes),
            from.get(ValueLayout.JAVA_INT, 0),
            from.get(ValueLayout.JAVA_LONG, GENERATION),
            from.get(ValueLayout.JAVA_LONG, SEQUENCE),
            bytes == 0 ? "" : from.asSlice(ENCODING, PUSH - ENCODING).getString(0),
            from.asSlice(PUSH, bytes)));
  }

  /** Begins an update of the errors. */
  void begin() {
    if (journal != null) {
      copy();
      changed = null;
      LONGS.setRelease(journal, VALID, 2L);
      VarHandle.fullFence();
    }
  }

  /** Says that the update has changed no other blocks, unless they are null. */
  void changedOnly(@Nullable Blocks blocks) {
    changed = blocks;
  }

  /** Commits the updated errors and push. */
  void end() {
    if (journal != null) {
      copied = false;
      LONGS.setRelease(journal, VALID, 1L);
      if (!published) {
        published = true;
        memory.publish();
      }
    }
  }

  /** Makes the copy that the next update needs; best called while the worker is idle. */
  void copy() {
    if (journal != null && !copied) {
      MemorySegment from = image(journal, 1);
      MemorySegment to = image(journal, 2);
      MemorySegment.copy(from, 0, to, 0, PUSH + from.get(ValueLayout.JAVA_LONG, BYTES));
      (changed == null ? Blocks.of(length) : changed)
          .copy(errors(from, length, maxPushBytes), errors(to, length, maxPushBytes));
      copied = true;
    }
  }

  /** Records a push before it is sent; only the last one is kept. Call between begin and end. */
  void sent(SentPush push) {
    EncodedVector.Payload payload = push.payload();
    if (payload != null) {
      MemorySegment memory = ((Float32Vector) payload.memory().vector()).segment();
      sent(push, payload.encoding().toString(), memory.asSlice(0, payload.bytes()));
    }
  }

  void sent(SentPush push, String encoding, MemorySegment bytes) {
    if (journal == null
        || bytes.byteSize() > maxPushBytes
        || encoding.getBytes(StandardCharsets.UTF_8).length >= PUSH - ENCODING) {
      return;
    }
    MemorySegment to = image(journal, 1);
    to.set(ValueLayout.JAVA_INT, 0, push.incarnation());
    to.set(ValueLayout.JAVA_LONG, GENERATION, push.generation());
    to.set(ValueLayout.JAVA_LONG, SEQUENCE, push.sequence());
    to.set(ValueLayout.JAVA_LONG, BYTES, bytes.byteSize());
    to.setString(ENCODING, encoding);
    MemorySegment.copy(bytes, 0, to, PUSH, bytes.byteSize());
  }

  /** Records that the push was added back to the errors. Call between begin and end. */
  void returned(SentPush push) {
    if (journal != null) {
      settled(image(journal, 1), push);
    }
  }

  /** Records that the push was applied. */
  void applied(SentPush push) {
    if (journal != null) {
      settled(image(journal, 1), push);
      settled(image(journal, 2), push);
    }
  }

  private static void settled(MemorySegment image, SentPush push) {
    if (image.get(ValueLayout.JAVA_INT, 0) == push.incarnation()
        && image.get(ValueLayout.JAVA_LONG, SEQUENCE) == push.sequence()) {
      image.set(ValueLayout.JAVA_LONG, BYTES, 0);
    }
  }

  /** Drops the recorded push. Call between begin and end. */
  void forget() {
    if (journal != null) {
      image(journal, 1).set(ValueLayout.JAVA_LONG, BYTES, 0);
    }
  }
}
