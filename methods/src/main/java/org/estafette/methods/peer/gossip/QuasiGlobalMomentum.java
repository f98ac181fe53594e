package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * Quasi-global momentum (Lin et al., 2021): the local steps use a momentum m that follows not the
 * worker's gradients but the displacement of the whole round, including exchanges: m ← μm + (1 −
 * μ)(x_old − x_new)/η. With H local steps η is the sum of their rates. The inner optimizer is given
 * m before each round and steps with it in heavy-ball, Nesterov's or normalised form; its changes
 * to m within the round are discarded.
 *
 * <p>A round without messages counts like any other; its displacement is the worker's own steps.
 */
public final class QuasiGlobalMomentum extends AveragingMethod {
  private static final double SMALLEST_RATE = 1e-8;

  private final double mu;
  private final FlatVector momentum;
  private final FlatVector moved;
  private double rate;

  /**
   * Its inner optimizer is {@code form.optimizer(mu, …)}.
   *
   * @param mu μ
   */
  public QuasiGlobalMomentum(long length, Precision precision, double mu) {
    super(1, Averaging.Missing.RESCALE, length, precision);
    Require.argument(mu >= 0 && mu < 1, "mu=%s (expected in [0, 1))", mu);
    this.mu = mu;
    this.momentum = precision.zeros(length);
    this.moved = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + 2;
  }

  @Override
  public List<FlatVector> moments() {
    return List.of(momentum);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double sumOfRates) {
    rate = sumOfRates;
    moved.copyFrom(x);
    super.trained(x, delta, sumOfRates);
  }

  @Override
  public boolean average(FlatVector x) {
    super.average(x);
    // Without steps, the movement says nothing about the gradient.
    if (rate > 0) {
      moved.axpy(-1, x);
      momentum.scale(mu);
      momentum.axpy((1 - mu) / Math.max(rate, SMALLEST_RATE), moved);
    }
    return false;
  }

  @Override
  public Map<String, FlatVector> state() {
    return Map.of("momentum", momentum);
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    private static final Option<QuasiGlobalForm> FORM =
        Option.choice(
            "form",
            QuasiGlobalForm.NESTEROV,
            "\"nesterov\" (as in the published code), \"heavy-ball\" (as in the paper) or"
                + " \"normalised\".");
    private static final Option<Double> MOMENTUM =
        Option.number("momentum", 0.9, Range.below(0, 1), "Decay of the momentum, mu.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "qg", "Momentum from what a whole round changed (quasi-global).", FORM, MOMENTUM)
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.of(Pace.SYNCHRONOUS, Pace.ASYNCHRONOUS);
    }

    @Override
    public Optional<InnerOptimizer> optimizer(Request request) {
      return Optional.of(request.get(FORM).optimizer(request.get(MOMENTUM), request.weightDecay()));
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new QuasiGlobalMomentum(layout.length(), precision, request.get(MOMENTUM));
    }
  }
}
