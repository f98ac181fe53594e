package org.estafette.algorithm.stage.chain;

import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.Pass;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * A stage's way through one round of training. Packets of its neighbours may arrive before the
 * driver has begun the round here. If the driver stops it early, the stage leaves out the passes of
 * the missing batches and the steps that would need them, and keeps the order of the rest.
 */
final class StageRound implements AutoCloseable {
  private final ChainPlan plan;
  private final Schedule schedule;
  private final Schedule.Position position;
  private final StageWork work;
  private final InFlight inFlight;
  private final Post post;
  private final Batches batches;
  private final CommonStep common;

  private ChainMessage.@Nullable Begin begin;
  private List<Span> tied = List.of();
  private boolean stopped;
  private boolean ended;

  private int step;
  private Iterator<Pass> passes = Collections.emptyIterator();
  private @Nullable Pass waiting;

  /** Whether the gradient is complete, and the step waits for the other stages. */
  private boolean stepping;

  /** This stage's part of the last step's squared norm. */
  private double share = Double.NaN;

  private double commonNorm = Double.NaN;

  StageRound(
      ChainPlan plan, int stage, Schedule schedule, StageWork work, InFlight inFlight, Post post) {
    this.plan = plan;
    this.schedule = schedule;
    this.position = plan.position(stage);
    this.work = work;
    this.inFlight = inFlight;
    this.post = post;
    this.batches = new Batches(plan);
    this.common = new CommonStep(plan, stage, work, post);
  }

  /** Handles a message from a host that may send it, and returns whether the packet is kept. */
  boolean receive(int host, ChainMessage message, Packet packet) {
    Boundary after = inFlight.after;
    switch (message) {
      case ChainMessage.Begin m -> begin(m);
      case ChainMessage.Stop _ -> stopped = true;
      case ChainMessage.Norm m ->
          common.addNorm(after != null && host == after.host(), m.squared());
      case ChainMessage.Tokens m -> {
        if (begin == null || stopped || batches.received() == begin.shape().batches()) {
          throw new IllegalArgumentException("a batch outside a round (expected none)");
        }
        batches.add(m, packet);
        return true;
      }
      case ChainMessage.Forward m -> {
        Objects.requireNonNull(inFlight.before).add(m.microBatch(), packet);
        return true;
      }
      case ChainMessage.Backward m -> {
        Objects.requireNonNull(after).add(m.microBatch(), packet);
        return true;
      }
      case ChainMessage.Tied _ -> {
        common.addTied(packet);
        return true;
      }
      default -> throw new IllegalStateException(message + " is not about training");
    }
    return false;
  }

  private void begin(ChainMessage.Begin message) {
    Require.argument(begin == null, "a second beginning of a round (expected one)");
    if (message.length() != work.length()
        || !message.tied().stream().allMatch(span -> span.within(work.length()))) {
      throw new IllegalArgumentException(
          Texts.format(
              "a round for %s parameters, tied at %s (expected %s: the same model on both"
                  + " machines)",
              message.length(), message.tied(), work.length()));
    }
    begin = message;
    tied = message.tied().stream().flatMap(span -> span.pieces().stream()).toList();
    passes = schedule.passes(position, message.shape().step(0, plan.microBatches()));
    work.beginRound();
    work.beginGradient();
  }

  @Nullable Operation advance() {
    ChainMessage.Begin round = begin;
    while (round != null && !ended) {
      RoundShape shape = round.shape();
      if (step == shape.steps()
          || (incomplete(shape)
              && inFlight.returned() == batches.received() * plan.microBatches())) {
        return end();
      }
      if (waiting == null && passes.hasNext()) {
        waiting = passes.next();
      }
      Pass pass = waiting;
      if (pass == null) {
        Update update = update(round);
        if (update == Update.WAITS) {
          return null;
        }
        nextStep(shape);
        if (update == Update.TAKEN) {
          return new Operation(Operation.Kind.STEP, step - 1, 0, 0);
        }
      } else if (stopped && batchOf(pass) >= batches.received()) {
        waiting = null;
      } else if (ready(pass)) {
        waiting = null;
        Operation done = make(pass);
        if (done != null) {
          return done;
        }
      } else {
        return null;
      }
    }
    return null;
  }

  /** Whether the current step will never get all its batches. */
  private boolean incomplete(RoundShape shape) {
    return stopped && shape.before(step + 1) > batches.received();
  }

  private long batchOf(Pass pass) {
    return pass.microBatch() / plan.microBatches();
  }

  private boolean ready(Pass pass) {
    inFlight.check(pass);
    if (pass.forward()) {
      if (batchOf(pass) >= batches.received()) {
        return false;
      }
      inFlight.prepare(pass.microBatch(), batches, batches.message(batchOf(pass)).scale());
    }
    return inFlight.ready(pass);
  }

  private @Nullable Operation make(Pass pass) {
    Operation done = inFlight.make(pass, post);
    if (!pass.forward()
        && position.later() == 0
        && inFlight.returned() % plan.microBatches() == 0) {
      post.send(PacketSender.COORDINATOR, new ChainMessage.Loss(inFlight.takeLoss(), commonNorm));
    }
    return done;
  }

  private enum Update {
    WAITS,
    SKIPPED,
    TAKEN
  }

  private Update update(ChainMessage.Begin round) {
    int lastBatch = round.shape().before(step + 1) - 1;
    if (lastBatch >= batches.received()) {
      return stopped ? Update.SKIPPED : Update.WAITS;
    }
    ChainMessage.Tokens order = batches.message(lastBatch);
    if (order.step() == 0) {
      return Update.SKIPPED; // Late gradients of earlier steps stay for the next.
    }
    if (!stepping) {
      work.endGradient();
      stepping = true;
    }
    double scale;
    if (schedule.commonStep()) {
      Double whole = common.advance(tied);
      if (whole == null) {
        return Update.WAITS;
      }
      share = common.share();
      commonNorm = Math.sqrt(whole);
      scale = TrainerOptions.clipped(round.clipNorm(), commonNorm);
    } else {
      share = work.squaredGradient(0, work.length());
      scale = TrainerOptions.clipped(round.clipNorm() / Math.sqrt(plan.size()), Math.sqrt(share));
    }
    stepping = false;
    inFlight.beforeUpdate();
    work.step(order.rate(), order.step(), scale);
    if (step + 1 < round.shape().steps()) {
      work.beginGradient();
    }
    return Update.TAKEN;
  }

  private void nextStep(RoundShape shape) {
    step++;
    batches.forgetBefore(Math.min(shape.before(step), inFlight.returned() / plan.microBatches()));
    if (step < shape.steps()) {
      passes = schedule.passes(position, shape.step(step, plan.microBatches()));
    }
  }

  private Operation end() {
    ended = true;
    boolean finite = work.endRound();
    List<Double> numbers = Arrays.stream(work.numbers()).boxed().toList();
    post.send(PacketSender.COORDINATOR, new ChainMessage.Done(share, finite, numbers));
    return new Operation(Operation.Kind.END, 0, 0, 0);
  }

  @Override
  public void close() {
    ended = true;
    batches.close();
    common.close();
    inFlight.clear();
  }
}
