package org.estafette.algorithm.stage.chain;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.data.Batch;
import org.estafette.memory.Float32Vector;

/** The batches that a stage has received in a round and still needs. */
final class Batches implements AutoCloseable {
  private final ChainPlan plan;
  private final Deque<Packet> unread = new ArrayDeque<>();

  /** What the driver said with each batch whose passes or step are still to come. */
  private final TreeMap<Long, ChainMessage.Tokens> messages = new TreeMap<>();

  private long received;

  Batches(ChainPlan plan) {
    this.plan = plan;
  }

  static void send(Post post, int host, ChainMessage.Tokens message, Batch.Tokens batch) {
    int tokens = batch.tokens();
    post.send(
        host,
        message,
        bytes(tokens),
        to -> {
          MemorySegment.copy(batch.inputs(), 0, to.segment(), ValueLayout.JAVA_INT, 0, tokens);
          MemorySegment.copy(
              batch.targets(), 0, to.segment(), ValueLayout.JAVA_INT, bytes(tokens) / 2, tokens);
        });
  }

  private static long bytes(int tokens) {
    return 2L * Integer.BYTES * tokens;
  }

  /** Takes the packet over, unless it throws. */
  void add(ChainMessage.Tokens message, Packet packet) {
    Float32Vector _ = payload(packet);
    unread.add(packet);
    messages.put(received++, message);
  }

  private Float32Vector payload(Packet packet) {
    return Post.payload(packet, bytes(plan.batchSize() * plan.length()));
  }

  long received() {
    return received;
  }

  ChainMessage.Tokens message(long batch) {
    return Objects.requireNonNull(messages.get(batch));
  }

  void forgetBefore(long batch) {
    messages.headMap(batch).clear();
  }

  /** Copies the next micro-batch into the arrays of {@code room}. */
  Batch.Tokens read(long microBatch, Batch.Tokens room) {
    int first = (int) (microBatch % plan.microBatches()) * plan.microBatch();
    int size = Math.min(plan.microBatch(), plan.batchSize() - first);
    MemorySegment from = payload(unread.element()).segment();
    long at = (long) Integer.BYTES * first * plan.length();
    int count = size * plan.length();
    MemorySegment.copy(from, ValueLayout.JAVA_INT, at, room.inputs(), 0, count);
    MemorySegment.copy(
        from, ValueLayout.JAVA_INT, from.byteSize() / 2 + at, room.targets(), 0, count);
    if (first + size == plan.batchSize()) {
      unread.remove().close();
    }
    return size == room.size()
        ? room
        : new Batch.Tokens(size, plan.length(), room.inputs(), room.targets());
  }

  @Override
  public void close() {
    unread.forEach(Packet::close);
    unread.clear();
  }
}
