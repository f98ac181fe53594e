package org.estafette.algorithm.stage.chain;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.stage.Pass;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.train.EstimatedGradients;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Says what a chain cannot do, so that a run can be refused before it starts. */
final class ChainCheck {
  private ChainCheck() {}

  /** Why stages cannot use this inner optimizer; empty if they can. */
  static Optional<String> refusal(InnerOptimizer optimizer) {
    if (optimizer instanceof EstimatedGradients) {
      return Optional.of(
          "stages pass on the gradients of backpropagation, and inner.gradient.source estimates"
              + " them from the whole model: leave it out");
    }
    if (optimizer.choosesGradients()) {
      return Optional.of(
          "the inner optimizer takes further gradients of the whole model, which no stage has:"
              + " choose another, such as adamw");
    }
    return Optional.empty();
  }

  /**
   * Why this schedule, which may be a user's, would fail in that chain; empty if it passes a few
   * short rounds.
   */
  static Optional<String> refusal(Schedule schedule, ChainPlan plan) {
    for (int steps : new int[] {1, 2, 5}) {
      Optional<String> fault = fault(schedule, plan, new RoundShape(steps, steps));
      if (fault.isPresent()) {
        return fault.map(what -> "the schedule " + schedule.getClass().getName() + " " + what);
      }
    }
    return Optional.empty();
  }

  /** Plays a round in which only the order counts. */
  private static Optional<String> fault(Schedule schedule, ChainPlan plan, RoundShape shape) {
    List<Walk> walks = new ArrayList<>();
    for (int s = 0; s < plan.size(); s++) {
      walks.add(new Walk(schedule, plan.position(s), shape));
    }
    if (walks.getLast().ahead != 0) {
      return Optional.of("lets the last stage be " + walks.getLast().ahead + " ahead (expected 0)");
    }
    boolean moved = true;
    while (moved) {
      moved = false;
      long everywhere = walks.stream().mapToLong(Walk::reachedUpdates).min().orElseThrow();
      for (int s = 0; s < walks.size(); s++) {
        Walk walk = walks.get(s);
        long forwarded = s == 0 ? walk.total : walks.get(s - 1).forward;
        long returned = s == walks.size() - 1 ? walk.total : walks.get(s + 1).backward;
        while (walk.move(forwarded, returned, schedule.commonStep() ? everywhere : shape.steps())) {
          moved = true;
        }
        if (walk.fault != null) {
          return Optional.of(walk.fault + " at stage " + s + " in a chain of " + walks.size());
        }
      }
    }
    return walks.stream().allMatch(walk -> walk.step == shape.steps())
        ? Optional.empty()
        : Optional.of("lets " + walks.size() + " stages wait for each other for ever");
  }

  private static final class Walk {
    private final Schedule schedule;
    private final Schedule.Position at;
    private final RoundShape shape;
    private final int ahead;
    private final long total;
    private Iterator<Pass> passes;
    private @Nullable Pass next;
    private long forward;
    private long backward;
    private int step;
    private @Nullable String fault;

    Walk(Schedule schedule, Schedule.Position at, RoundShape shape) {
      this.schedule = schedule;
      this.at = at;
      this.shape = shape;
      this.ahead = schedule.ahead(at);
      this.total = (long) shape.batches() * at.microBatches();
      this.passes = schedule.passes(at, shape.step(0, at.microBatches()));
    }

    long reachedUpdates() {
      return next == null && !passes.hasNext() ? step + 1L : step;
    }

    /** Does the next thing, if the other stages have come far enough. */
    boolean move(long forwarded, long returned, long updates) {
      if (next == null && passes.hasNext()) {
        next = passes.next();
      }
      Pass pass = next;
      if (pass == null) {
        return step < Math.min(updates, shape.steps()) && update();
      }
      long limit = pass.forward() ? Math.min(total, backward + ahead + 1) : forward;
      if (pass.microBatch() != (pass.forward() ? forward : backward)
          || pass.microBatch() >= limit) {
        fault =
            Texts.format(
                "gives %s after %s forward and %s backward passes (expected each in order, at most"
                    + " %s ahead)",
                pass, forward, backward, ahead);
        return false;
      }
      if (pass.microBatch() >= (pass.forward() ? forwarded : returned)) {
        return false;
      }
      forward += pass.forward() ? 1 : 0;
      backward += pass.forward() ? 0 : 1;
      next = null;
      return true;
    }

    private boolean update() {
      boolean last = ++step == shape.steps();
      if (last && backward < total) {
        fault = "ends a round after " + backward + " backward passes (expected " + total + ")";
      } else if (backward < forward && schedule.weights() == Schedule.Weights.UNCHANGED) {
        fault = "updates weights that it calls unchanged while a micro-batch is in flight";
      } else if (backward < forward && at.later() == 0) {
        fault = "updates between the two passes of a micro-batch (expected them together)";
      } else if (!last) {
        passes = schedule.passes(at, shape.step(step, at.microBatches()));
      }
      return fault == null;
    }
  }
}
