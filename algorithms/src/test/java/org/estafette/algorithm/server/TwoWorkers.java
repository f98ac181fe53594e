package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Precision;
import org.estafette.testing.ServerRig;
import org.jspecify.annotations.Nullable;

/** A server with two workers, whose rounds have one step. */
public final class TwoWorkers implements AutoCloseable {
  static final int GOOD = 1;
  static final int BAD = 0;

  public final ServerRig rig;
  private final long[] sequence = {1, 1};

  public TwoWorkers(ServerPlan plan, boolean synchronous) {
    Float64Vector x = Float64Vector.zeros(ServerRig.DIMENSION);
    LinearOuter outer = new LinearOuter(new Rules.Sgd(1e-6), x.length(), Precision.FLOAT64);
    rig =
        new ServerRig(
                synchronous
                    ? ParameterServer.synchronous(plan, x, outer, RoundTerms.mean(2, 30))
                    : new ParameterServer(plan, x, outer))
            .start(2);
  }

  public static ServerPlan plan(long budget, boolean shared) {
    return new ServerPlan(
        ServerRig.RUN,
        1,
        new StalenessPolicy.Constant(),
        0,
        new LocalSteps.Fixed(1),
        GraceWindow.NONE,
        shared ? new ShardChoice.Shared() : new ShardChoice.Own(),
        new long[shared ? 1 : 2],
        budget,
        ServerPlan.ScheduleScope.RUN,
        5);
  }

  /** Pushes a vector of that value, and returns why it was refused; null if it was not. */
  public @Nullable Refusal push(int slot, double value) {
    return give(rig.push(slot, ++sequence[slot], value));
  }

  /** The same after a round in which nothing counted. */
  public @Nullable Refusal pushWithoutGradient(int slot, double value) {
    return pushCounting(slot, value, 0);
  }

  /** The same after a round of ten tokens, with so many terms in its loss. */
  public @Nullable Refusal pushCounting(int slot, double value, long counted) {
    PseudoGradient push = rig.push(slot, ++sequence[slot], value);
    return give(
        new PseudoGradient(
            push.header(),
            push.delta(),
            new RoundReport(1, 10, 1, Double.NaN, 0, counted, Coverage.ALL, 0, null)));
  }

  /** The same with that report. */
  @Nullable Refusal push(int slot, double value, RoundReport report) {
    PseudoGradient push = rig.push(slot, ++sequence[slot], value);
    return give(new PseudoGradient(push.header(), push.delta(), report));
  }

  private @Nullable Refusal give(PseudoGradient push) {
    int before = rig.effects.decisions(Decision.Refused.class).size();
    rig.give(push);
    List<Decision.Refused> refused = rig.effects.decisions(Decision.Refused.class);
    return refused.size() == before ? null : refused.getLast().reason();
  }

  /** Both push vectors of ones that many times. */
  public void train(int rounds) {
    for (int i = 0; i < rounds; i++) {
      push(BAD, 1);
      push(GOOD, 1);
    }
  }

  void diverge(int slot) {
    rig.give(new Pull(rig.header(slot, 1, ++sequence[slot], 0, round(slot).round()), 0.5, true));
  }

  void askAgain(int slot) {
    rig.pull(slot, ++sequence[slot]);
  }

  /** What the worker was told to do last; null for nothing. */
  Assignment round(int slot) {
    return rig.effects.lastTo(slot).assignment();
  }

  public List<Integer> quarantined() {
    return rig.effects.decisions(Decision.Quarantined.class).stream()
        .map(q -> q.worker().slot())
        .toList();
  }

  @Override
  public void close() {
    rig.close();
  }
}
