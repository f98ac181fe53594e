package org.estafette.algorithm.stage.chain;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.BatchSource;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.memory.Coverage;
import org.jspecify.annotations.Nullable;

/** The driver's side of one round of training: it sends the batches, and counts the losses. */
final class DriverRound {
  private final ChainPlan plan;
  private final RemoteStages stages;
  private final TrainerOptions options;
  private final TrainOrder order;
  private final RoundShape shape;
  private final Post post;

  /** The most batches that have been sent and have no loss yet. */
  private final int window;

  private final Deque<Sent> underWay = new ArrayDeque<>();
  private final ChainMessage.@Nullable Done[] done;
  private long optimizerStep;

  private int reported;
  private long tokens;
  private long counted;
  private double losses;
  private double lastLoss = Double.NaN;
  private double rates;
  private double rate = Double.NaN;
  private double gradientNorm = Double.NaN;

  /**
   * @param rate of the step that ends with the batch; NaN if none does
   */
  private record Sent(int tokens, int counted, double rate) {}

  DriverRound(
      ChainPlan plan,
      Schedule schedule,
      RemoteStages stages,
      TrainerOptions options,
      TrainOrder order,
      long optimizerStep) {
    this.plan = plan;
    this.stages = stages;
    this.options = options;
    this.order = order;
    this.optimizerStep = optimizerStep;
    this.shape =
        new RoundShape(
            order.steps(),
            options.steps() == 0 ? order.steps() : Math.min(options.steps(), order.steps()));
    this.post = stages.nextRound();
    this.done = new ChainMessage.Done[plan.size()];
    // Before a common step, the next batch travels while the last gradients do.
    this.window =
        schedule.commonStep() && shape.steps() == shape.batches()
            ? 1
            : 2 + schedule.ahead(plan.position(0)) / plan.microBatches();
  }

  /** Takes the round's steps; {@code batch} is where {@code data} writes. */
  void run(Slices slices, BatchSource data, Batch.Tokens batch, BooleanSupplier interrupted) {
    for (int s = 0; s < plan.size(); s++) {
      post.send(
          plan.host(s),
          new ChainMessage.Begin(shape, options.clipNorm(), slices.length(s), slices.tied(s)));
    }
    int step = 0;
    while (step < shape.steps() && send(step, data, batch, interrupted)) {
      step++;
    }
    for (int s = 0; s < plan.size() && step < shape.steps(); s++) {
      post.send(plan.host(s), new ChainMessage.Stop());
    }
    while (Arrays.asList(done).contains(null)) {
      receive();
    }
    gradientNorm = Math.sqrt(ends().stream().mapToDouble(ChainMessage.Done::squaredNorm).sum());
  }

  /** Sends the batches of a step, and returns whether it got to the end. */
  private boolean send(
      int step, BatchSource data, Batch.Tokens batch, BooleanSupplier interrupted) {
    int first = shape.before(step);
    int end = shape.before(step + 1);
    // Each gradient is scaled for the whole step at once, so its batches are counted first.
    long terms = 0;
    for (int b = end - 1; b >= first; b--) {
      data.fill(batch, order.shard(), order.shardStep() + b);
      terms += batch.counted();
    }
    double stepRate = options.learningRate().at(order, end - 1);
    ChainMessage.Tokens message =
        new ChainMessage.Tokens(
            1.0 / Math.max(1, terms), stepRate, terms == 0 ? 0 : optimizerStep + 1);
    for (int b = first; b < end; b++) {
      if (b > first) {
        data.fill(batch, order.shard(), order.shardStep() + b);
      }
      while (underWay.size() >= window) {
        receive();
      }
      if (interrupted.getAsBoolean()) {
        return false;
      }
      for (int s = 0; s < plan.size(); s++) {
        Batches.send(post, plan.host(s), message, batch);
      }
      underWay.add(
          new Sent(batch.unpadded(), batch.counted(), b == end - 1 ? stepRate : Double.NaN));
    }
    optimizerStep += terms == 0 ? 0 : 1;
    return true;
  }

  private void receive() {
    try (RemoteStages.Answer answer = stages.receive()) {
      boolean last = answer.stage() == plan.size() - 1;
      switch (answer.message()) {
        case ChainMessage.Loss m when last && !underWay.isEmpty() -> count(underWay.remove(), m);
        case ChainMessage.Done m
            when done[answer.stage()] == null && (!last || underWay.isEmpty()) ->
            done[answer.stage()] = m;
        default -> throw stages.unexpected(answer);
      }
    }
  }

  private void count(Sent batch, ChainMessage.Loss loss) {
    reported++;
    tokens += batch.tokens();
    counted += batch.counted();
    losses += loss.sum();
    lastLoss = batch.counted() > 0 ? loss.sum() / batch.counted() : lastLoss;
    gradientNorm = loss.gradientNorm();
    if (!Double.isNaN(batch.rate())) {
      rate = batch.rate();
      rates += rate;
    }
  }

  TrainedRound result() {
    return new TrainedRound(
        reported,
        tokens,
        losses / counted,
        lastLoss,
        rates,
        rate,
        gradientNorm,
        reported > 0 && counted == 0,
        counted,
        Coverage.ALL,
        Map.of());
  }

  /** What each stage said at the end. */
  List<ChainMessage.Done> ends() {
    return Arrays.stream(done).map(Objects::requireNonNull).toList();
  }

  boolean diverged() {
    return !Double.isFinite(losses) || !ends().stream().allMatch(ChainMessage.Done::finite);
  }

  long optimizerStep() {
    return optimizerStep;
  }
}
