package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.Map;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/**
 * Gradient tracking (Di Lorenzo and Scutari, 2016; Nedić et al., 2017): with u = −Δ, x⁺ = W(x + u +
 * c) and c⁺ = W(u + c) − u. Part 0 is x + u + c, part 1 is u + c.
 *
 * <p>Part 1 is a share of a sum over the workers, so that no message may be superseded: the two
 * parts of an exchange belong together. If a message is lost, the remaining weights are
 * renormalized; the corrections then no longer sum to 0. When the live workers change they restart
 * at 0.
 */
public final class GradientTracking extends AveragingMethod {
  private static final long NONE = Long.MIN_VALUE;

  private final FlatVector correction;
  private final FlatVector tracker;
  private final FlatVector step;
  private long generation = NONE;
  private boolean first;

  public GradientTracking(long length, Precision precision) {
    super(2, Averaging.Missing.RESCALE, length, precision);
    this.correction = precision.zeros(length);
    this.tracker = precision.zeros(length);
    this.step = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + 3;
  }

  @Override
  public void rewire(Neighbourhood around, long newGeneration) {
    averaging.rewire(around);
    if (generation != NONE && newGeneration > generation) {
      if (first) {
        own.axpy(-1, correction);
      }
      tracker.copyFrom(step);
      tracker.scale(-1);
      correction.fill(0);
    }
    generation = newGeneration;
  }

  @Override
  public int parts() {
    return 2;
  }

  @Override
  public boolean conflatable() {
    return false;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    step.copyFrom(delta);
    tracker.difference(correction, delta);
    own.copyFrom(x);
    own.axpy(1, tracker);
    first = true;
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    into.copyFrom(part == 0 ? own : tracker);
    return 1;
  }

  @Override
  public boolean average(FlatVector x) {
    averaging.mean(0, own, x, true);
    own.copyFrom(x);
    averaging.mean(1, tracker, correction, false);
    // A further exchange of the round mixes u + c once more.
    tracker.copyFrom(correction);
    correction.axpy(1, step);
    first = false;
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
      return MethodInfo.of("gradient-tracking", "Follows the mean of all workers' gradients.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new GradientTracking(layout.length(), precision);
    }
  }
}
