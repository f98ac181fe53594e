package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.kernel.AdamStep;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/**
 * QG-Adam (Lin et al., 2021): the inner AdamW begins each round with moments that are refreshed
 * from d, the round's displacement including exchanges, normalized to global norm 1: m ← β₁m + (1 −
 * β₁)d, v ← β₂v + (1 − β₂)d².
 */
public final class QuasiGlobalAdam extends AveragingMethod {
  private static final double EPSILON = 1e-8;

  private final double beta1;
  private final double beta2;
  private final FlatVector first;
  private final FlatVector second;
  private final FlatVector moved;

  /** Its inner optimizer is AdamW with the same β. */
  public QuasiGlobalAdam(long length, Precision precision, double beta1, double beta2) {
    super(1, Averaging.Missing.RESCALE, length, precision);
    this.beta1 = beta1;
    this.beta2 = beta2;
    this.first = precision.zeros(length);
    this.second = precision.zeros(length);
    this.moved = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + 3;
  }

  @Override
  public List<FlatVector> moments() {
    return List.of(first, second);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double sumOfRates) {
    moved.copyFrom(x);
    super.trained(x, delta, sumOfRates);
  }

  @Override
  public boolean average(FlatVector x) {
    super.average(x);
    moved.axpy(-1, x);
    moved.scale(1 / (Math.sqrt(moved.squaredNorm()) + EPSILON));
    // A step of rate 0 refreshes the moments and leaves x unchanged.
    x.adamStep(first, second, moved, new AdamStep(0, beta1, beta2, EPSILON, 0, 1, 1));
    return false;
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("qg-adam", "Adam with moments from what a whole round changed.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.of(Pace.SYNCHRONOUS, Pace.ASYNCHRONOUS);
    }

    @Override
    public Optional<InnerOptimizer> optimizer(Request request) {
      return Optional.of(
          new AdamW(request.beta1(), request.beta2(), EPSILON, request.weightDecay(), true));
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new QuasiGlobalAdam(layout.length(), precision, request.beta1(), request.beta2());
    }
  }
}
