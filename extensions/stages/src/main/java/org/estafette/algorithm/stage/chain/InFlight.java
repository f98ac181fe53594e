package org.estafette.algorithm.stage.chain;

import java.util.Arrays;
import java.util.Objects;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.stage.Pass;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** The micro-batches between their two passes at a stage, and those passes. */
final class InFlight {
  private final StageWork work;
  private final StageNeeds needs;
  private final boolean stashed;

  /** The links to the neighbours; null at the ends. */
  final @Nullable Boundary before;

  final @Nullable Boundary after;

  private final Slot[] slots;

  /** The numbers of the micro-batches that go forward and backward next. */
  private long forward;

  private long backward;

  /** Whether the tokens for the next forward pass are in its slot. */
  private boolean prepared;

  /** The number of updates in this round. */
  private long version;

  private double loss;

  private static final class Slot {
    final Batch.Tokens room;
    Batch.Tokens tokens;

    /** Elements at a boundary; 0 if the micro-batch is left out. */
    long boundary;

    double scale;
    long version;

    Slot(Batch.Tokens room) {
      this.room = room;
      this.tokens = room;
    }
  }

  InFlight(ChainPlan plan, int stage, Schedule schedule, StageWork work) {
    this.work = work;
    this.needs = StageNeeds.of(schedule, plan.position(stage));
    this.stashed = schedule.weights() == Schedule.Weights.STASHED;
    this.before = stage == 0 ? null : boundary(plan, schedule, stage - 1, stage - 1);
    this.after = needs.last() ? null : boundary(plan, schedule, stage, stage + 1);
    this.slots = new Slot[needs.slots()];
    Arrays.setAll(slots, _ -> new Slot(Batch.Tokens.of(plan.microBatch(), plan.length())));
  }

  private static Boundary boundary(ChainPlan plan, Schedule schedule, int behind, int neighbour) {
    return new Boundary(
        plan.host(neighbour),
        plan.stages().get(behind).eightBits(),
        StageNeeds.of(schedule, plan.position(behind)).slots());
  }

  /** The number of micro-batches that are back. */
  long returned() {
    return backward;
  }

  /** The sum of the losses since the last call. */
  double takeLoss() {
    double sum = loss;
    loss = 0;
    return sum;
  }

  /** Reads the tokens for a forward pass, unless that is done. */
  void prepare(long microBatch, Batches batches, double scale) {
    if (!prepared) {
      Slot slot = slots[index(microBatch)];
      slot.tokens = batches.read(microBatch, slot.room);
      slot.boundary = work.boundary(slot.tokens);
      slot.scale = scale;
      prepared = true;
    }
  }

  /**
   * @throws IllegalStateException if the schedule has given a pass out of order
   */
  void check(Pass pass) {
    boolean inOrder =
        pass.forward()
            ? pass.microBatch() == forward && forward - backward < slots.length
            : pass.microBatch() == backward && backward < forward;
    if (!inOrder) {
      throw new IllegalStateException(
          Texts.format(
              "the schedule gave %s after %d forward and %d backward passes (expected each in"
                  + " order, at most %d ahead)",
              pass, forward, backward, slots.length - 1));
    }
  }

  /** Whether all that the pass needs from a neighbour has arrived. */
  boolean ready(Pass pass) {
    Boundary from = pass.forward() ? before : after;
    return slots[index(pass.microBatch())].boundary == 0 || from == null || !from.isEmpty();
  }

  /** Makes a pass that is ready; null if that took no computing. */
  @Nullable Operation make(Pass pass, Post post) {
    long number = pass.microBatch();
    Slot slot = slots[index(number)];
    Operation.Kind kind = null;
    if (pass.forward()) {
      slot.version = version;
      if (slot.boundary > 0 && after != null) {
        forward(number, slot, after, post);
        kind = Operation.Kind.FORWARD;
      }
      prepared = false;
      forward++;
    } else {
      if (slot.boundary > 0) {
        backward(number, slot, post);
        kind = after == null ? Operation.Kind.BOTH : Operation.Kind.BACKWARD;
      }
      backward++;
    }
    return kind == null
        ? null
        : new Operation(kind, number, slot.tokens.tokens(), slot.tokens.unpadded());
  }

  private void forward(long number, Slot slot, Boundary to, Post post) {
    Float32Vector in = before == null ? null : before.peek(number, slot.boundary);
    to.send(
        post,
        new ChainMessage.Forward(number),
        slot.boundary,
        out -> work.forward(index(number), slot.tokens, in, out));
    if (before != null) {
      before.release();
    }
  }

  /** The last stage makes its forward pass here, too. */
  private void backward(long number, Slot slot, Post post) {
    Boundary from = after == null ? before : after;
    Float32Vector arrived = from == null ? null : from.peek(number, slot.boundary);
    if (before == null) {
      backward(number, slot, arrived, null);
    } else {
      before.send(
          post,
          new ChainMessage.Backward(number),
          slot.boundary,
          dIn -> backward(number, slot, arrived, dIn));
    }
    if (from != null) {
      from.release();
    }
  }

  private void backward(
      long number, Slot slot, @Nullable Float32Vector arrived, @Nullable Float32Vector dIn) {
    if (after == null) {
      loss += work.lossAndBackward(slot.tokens, arrived, slot.scale, dIn);
    } else {
      int stash = stashed && slot.version < version ? stashOf(slot.version) : StageWork.CURRENT;
      work.backward(index(number), stash, Objects.requireNonNull(arrived), dIn);
    }
  }

  /** Keeps the parameters that micro-batches in flight still need. */
  void beforeUpdate() {
    if (stashed && backward < forward) {
      Require.state(
          version - slots[index(backward)].version < needs.stashes(),
          "the schedule keeps micro-batch %s in flight for more than %s updates (expected at most"
              + " one for each batch that it is ahead)",
          backward,
          needs.stashes());
      if (slots[index(forward - 1)].version == version) {
        work.stash(stashOf(version));
      }
    }
    version++;
  }

  private int stashOf(long ofVersion) {
    return (int) (ofVersion % needs.stashes());
  }

  private int index(long microBatch) {
    return (int) (microBatch % slots.length);
  }

  void clear() {
    forward = 0;
    backward = 0;
    version = 0;
    loss = 0;
    prepared = false;
    if (before != null) {
      before.clear();
    }
    if (after != null) {
      after.clear();
    }
  }
}
