package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.topology.advice.GraphRequirements;

/**
 * D² (Tang et al., 2018): with u = −Δ, x⁺ = W(x + u + c) and c⁺ = x⁺ − x − u. The corrections c sum
 * to 0 over the workers and cancel the differences between their data. Stable only if W has no
 * eigenvalue at or below −1/3; with (W + I)/2, which is exact diffusion, on every graph.
 *
 * <p>If a message is lost, the remaining weights are renormalized; the corrections then no longer
 * sum to 0, and an error of that size stays. When the live workers change, corrections restart at
 * 0: those of the lost worker would be missing for ever.
 */
public final class D2 extends AveragingMethod {
  private static final long NONE = Long.MIN_VALUE;

  private final boolean lazy;
  private final FlatVector correction;
  private long generation = NONE;
  private boolean begun;

  /**
   * @param lazy whether W is replaced by (W + I)/2: exact diffusion
   */
  public D2(long length, Precision precision, boolean lazy) {
    super(1, Averaging.Missing.RESCALE, length, precision);
    this.lazy = lazy;
    this.correction = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + 1;
  }

  @Override
  public void rewire(Neighbourhood around, long newGeneration) {
    averaging.rewire(lazy ? NeighbourhoodWeights.lazy(around) : around);
    if (generation != NONE && newGeneration > generation) {
      if (begun) {
        own.axpy(-1, correction);
      }
      correction.fill(0);
    }
    generation = newGeneration;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    own.difference(x, delta);
    own.axpy(1, correction);
    begun = true;
  }

  @Override
  public boolean average(FlatVector x) {
    averaging.mean(0, own, x, true);
    // own = x + u + c, so that x⁺ − x − u = c + the exchange's displacement. Use it before it is
    // rounded to the precision of x, or the corrections would accumulate the rounding errors.
    correction.axpy(1, averaging.moved());
    own.copyFrom(x);
    begun = false;
    return false;
  }

  @Override
  public Map<String, FlatVector> state() {
    return Map.of("correction", correction);
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("d2", "Corrects for differences between workers' data.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Averaging(-1.0 / 3);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new D2(layout.length(), precision, false);
    }
  }

  @AutoService(PeerProvider.class)
  public static final class LazyProvider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("exact-diffusion", "D² with lazy weights, for any graph.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Averaging(Double.NEGATIVE_INFINITY);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new D2(layout.length(), precision, true);
    }
  }
}
