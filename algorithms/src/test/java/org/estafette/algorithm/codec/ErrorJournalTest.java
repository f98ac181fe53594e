package org.estafette.algorithm.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery after a worker's process dies at any moment. */
class ErrorJournalTest {
  private static final int LENGTH = 64;

  /** Memory that records snapshots: what a successor would find at that moment. */
  private static final class SnapshotMemory implements PersistentMemory {
    final List<MemorySegment> copies = new ArrayList<>();
    private final @Nullable MemorySegment left;
    private @Nullable MemorySegment made;
    private boolean published;

    SnapshotMemory(@Nullable MemorySegment left) {
      this.left = left;
    }

    @Override
    public @Nullable MemorySegment previous() {
      return left;
    }

    @Override
    public MemorySegment allocate(long bytes) {
      MemorySegment memory = Float32Vector.allocate(bytes / Float.BYTES).segment();
      made = memory;
      return memory;
    }

    @Override
    public void publish() {
      published = true;
    }

    @Nullable MemorySegment now() {
      MemorySegment from = made;
      if (from == null || !published) {
        return left;
      }
      MemorySegment copy = Float32Vector.allocate(from.byteSize() / Float.BYTES).segment();
      copy.copyFrom(from);
      return copy;
    }
  }

  /** Takes a snapshot during encoding, while the errors are half updated. */
  private record SnapshottingCodec(CodecProvider codec, SnapshotMemory memory)
      implements CodecProvider {
    @Override
    public MethodInfo methodInfo() {
      return codec.methodInfo();
    }

    @Override
    public void decode(MemorySegment from, Layout layout, Float32Vector into) {
      codec.decode(from, layout, into);
    }

    @Override
    public PushCodec create(Request request) {
      PushCodec inner = codec.create(request);
      return new PushCodec() {
        @Override
        public long maxBytes() {
          return inner.maxBytes();
        }

        @Override
        public long encode(Float32Vector push, long key, MemorySegment to) {
          memory.copies.add(memory.now());
          return inner.encode(push, key, to);
        }
      };
    }
  }

  private static PushEncoder encoder(CodecProvider codec, PersistentMemory memory) {
    CodecProvider.Request request =
        new CodecProvider.Request(
            Layout.of("x", LENGTH),
            1,
            OptionValues.of(codec.methodInfo().options(), Map.of()),
            true);
    return PushEncoder.of(codec, request, memory).orElseThrow();
  }

  private static EncodedVector push(int number) {
    Float32Vector delta = Float32Vector.allocate(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      delta.set(i, Math.sin(1 + i * number));
    }
    return new EncodedVector(Lease.unpooled(delta));
  }

  private static SentPush send(PushEncoder encoder, int number) {
    EncodedVector.Payload payload = encoder.encode(push(number), 0, 1, number);
    SentPush sent = new SentPush(1, 1, number, payload, null);
    encoder.sent(sent);
    return sent;
  }

  private static Float32Vector error(PushEncoder encoder) {
    Float32Vector copy = Float32Vector.allocate(LENGTH);
    copy.copyFrom(encoder.memory().get("error"));
    return copy;
  }

  private static void assertSame(Float32Vector found, Float32Vector expected) {
    assertThat(found.segment().mismatch(expected.segment())).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2-bit", "top-k", "fragments", "8-bit"})
  void aSuccessorShouldHaveTheErrorsAndTheLastPush(String name) {
    CodecProvider codec = Methods.of(CodecProvider.class).get(name);
    SnapshotMemory memory = new SnapshotMemory(null);
    PushEncoder encoder = encoder(codec, memory);
    encoder.applied(settled(encoder, send(encoder, 1)));
    SentPush open = send(encoder, 2);
    PushEncoder next = encoder(codec, new SnapshotMemory(memory.now()));
    assertSame(error(next), error(encoder));
    assertThat(next.unanswered()).hasSize(1);
    SentPush found = next.unanswered().getFirst();
    assertThat(found.sequence()).isEqualTo(2);
    assertSame(next.vector(found), encoder.vector(open));

    encoder.returned(settled(encoder, open), PushReturn.LOST);
    next.returned(settled(next, found), PushReturn.LOST);
    assertSame(error(next), error(encoder));
    assertThat(encoder(codec, new SnapshotMemory(memory.now())).unanswered()).isEmpty();
  }

  private static SentPush settled(PushEncoder encoder, SentPush push) {
    encoder.unanswered().remove(push);
    return push;
  }

  @Test
  void aWorkerThatDiesWhileItEncodesShouldLeaveThePreviousState() {
    SnapshotMemory memory = new SnapshotMemory(null);
    SnapshottingCodec codec =
        new SnapshottingCodec(Methods.of(CodecProvider.class).get("2-bit"), memory);
    PushEncoder encoder = encoder(codec, memory);
    encoder.applied(settled(encoder, send(encoder, 1)));
    Float32Vector before = error(encoder);
    for (boolean rested : new boolean[] {false, true}) {
      memory.copies.clear();
      if (rested) {
        encoder.idle();
      }
      SentPush second = send(encoder, 2);
      PushEncoder next = encoder(codec.codec(), new SnapshotMemory(memory.copies.getFirst()));
      assertSame(error(next), before);
      assertThat(next.unanswered()).isEmpty();
      encoder.applied(settled(encoder, second));
      before = error(encoder);
    }
  }

  @Test
  void aSuccessorThatDiesImmediatelyShouldLeaveTheRecoveredState() {
    CodecProvider codec = Methods.of(CodecProvider.class).get("top-k");
    SnapshotMemory memory = new SnapshotMemory(null);
    PushEncoder first = encoder(codec, memory);
    send(first, 1);
    SnapshotMemory second = new SnapshotMemory(memory.now());
    encoder(codec, second);
    PushEncoder third = encoder(codec, new SnapshotMemory(second.now()));
    assertSame(error(third), error(first));
    assertThat(third.unanswered()).hasSize(1);
  }

  @Test
  void aJournalOfAnotherModelShouldBeIgnored() {
    MemorySegment other = Float32Vector.allocate(1000).segment();
    other.fill((byte) 7);
    ErrorJournal journal = new ErrorJournal(new SnapshotMemory(other), LENGTH);
    assertThat(journal.recover()).isEqualTo(Optional.empty());
  }
}
