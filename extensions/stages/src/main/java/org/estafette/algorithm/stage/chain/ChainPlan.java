package org.estafette.algorithm.stage.chain;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.notice.Require;

/**
 * What the driver and the stages of a chain agree on.
 *
 * @param id new for every {@link ChainTrainer} of a run; packets with another are dropped
 * @param stages in the order of their layers
 * @param batchSize sequences of a batch
 * @param length tokens of a sequence
 * @param microBatch sequences of a micro-batch; the last of a batch may have fewer
 */
public record ChainPlan(long id, List<Member> stages, int batchSize, int length, int microBatch) {
  public static final int MAX_STAGES = 64;

  private static final int MAX_TOKENS = 1 << 27;

  /**
   * A stage.
   *
   * @param host where it runs; not the coordinator's own number
   * @param eightBits whether the link to the next stage is slow, so that activations and their
   *     gradients cross it in 8 bits
   */
  public record Member(int host, LayerRange layers, boolean eightBits) {}

  /**
   * @throws IllegalArgumentException if the stages leave a gap or share a host, or a size is out of
   *     range
   */
  public ChainPlan {
    stages = List.copyOf(stages);
    Require.argument(
        !stages.isEmpty() && stages.size() <= MAX_STAGES,
        "a chain of %s stages (expected 1 to %s)",
        stages.size(),
        MAX_STAGES);
    Set<Integer> hosts = new HashSet<>();
    int layer = 0;
    for (Member stage : stages) {
      if (stage.host() <= PacketSender.COORDINATOR || !hosts.add(stage.host())) {
        throw new IllegalArgumentException(
            "a stage on host " + stage.host() + " (expected a number above 0, once in a chain)");
      }
      if (stage.layers().first() != layer) {
        throw new IllegalArgumentException(
            "a stage with " + stage.layers() + " (expected it to begin at layer " + layer + ")");
      }
      layer = stage.layers().end();
    }
    Require.argument(
        microBatch >= 1
            && microBatch <= batchSize
            && length >= 1
            && (long) batchSize * length <= MAX_TOKENS,
        "micro-batches of %d in batches of %d × %d tokens (expected 1 to %2$d, and 1 to %d"
            + " tokens)",
        microBatch,
        batchSize,
        length,
        MAX_TOKENS);
  }

  public int size() {
    return stages.size();
  }

  public int host(int stage) {
    return stages.get(stage).host();
  }

  /** The stage on that host, from 0; −1 if there is none. */
  public int stageOn(int host) {
    for (int s = 0; s < size(); s++) {
      if (host(s) == host) {
        return s;
      }
    }
    return -1;
  }

  /** The micro-batches of a batch. */
  public int microBatches() {
    return Math.ceilDiv(batchSize, microBatch);
  }

  public Schedule.Position position(int stage) {
    long slow = stages.subList(stage, size() - 1).stream().filter(Member::eightBits).count();
    return new Schedule.Position(size() - 1 - stage, (int) slow, microBatches());
  }

  /** The plan in less than 1,024 bytes, for the head of a packet. */
  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(24 + 9 * size());
    out.putLong(id).putInt(batchSize).putInt(length).putInt(microBatch).putInt(size());
    for (Member stage : stages) {
      out.putInt(stage.host()).putInt(stage.layers().end()).put((byte) (stage.eightBits() ? 1 : 0));
    }
    return out.array();
  }

  /**
   * Reads what {@link #encode} wrote, from the buffer's position on.
   *
   * @throws IllegalArgumentException if it is no plan
   */
  public static ChainPlan decode(ByteBuffer in) {
    try {
      long id = in.getLong();
      int batchSize = in.getInt();
      int length = in.getInt();
      int microBatch = in.getInt();
      int size = in.getInt();
      List<Member> stages = new ArrayList<>();
      for (int s = 0; s < Math.min(size, MAX_STAGES + 1); s++) {
        int first = s == 0 ? 0 : stages.getLast().layers().end();
        stages.add(new Member(in.getInt(), new LayerRange(first, in.getInt()), in.get() != 0));
      }
      return new ChainPlan(id, stages, batchSize, length, microBatch);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the plan of a chain ends early", e);
    }
  }

  /** The id of the chain to which a packet belongs; empty if no driver or stage has made it. */
  public static OptionalLong idOf(Packet packet) {
    return ChainEnvelope.chainOf(packet);
  }
}
