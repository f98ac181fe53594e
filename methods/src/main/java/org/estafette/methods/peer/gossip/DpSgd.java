package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.Set;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/**
 * Decentralised parallel SGD (Lian et al., 2017): x_i ← Σ_j W_ij h_j with the half steps h = x − Δ.
 * Overlapped, the messages carry the parameters before the local steps: x_i ← Σ_j W_ij x_j − Δ_i.
 *
 * <p>The worker's pace must then be overlapped, and messages travel during the local steps.
 *
 * <p>If a message is lost, the remaining weights are renormalized.
 */
public final class DpSgd extends AveragingMethod {
  private final boolean overlap;
  private final FlatVector step;
  private boolean pending;

  /**
   * For vectors of that length and precision.
   *
   * @param overlap whether messages carry the parameters before the local steps
   */
  public DpSgd(long length, Precision precision, boolean overlap) {
    super(1, Averaging.Missing.RESCALE, length, precision);
    this.overlap = overlap;
    this.step = precision.zeros(overlap ? length : 0);
  }

  @Override
  public int vectors(int neighbours) {
    return super.vectors(neighbours) + (overlap ? 1 : 0);
  }

  @Override
  public boolean greets() {
    return overlap;
  }

  @Override
  public void begin(FlatVector x) {
    own.copyFrom(x);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    if (overlap) {
      own.copyFrom(x);
      step.copyFrom(delta);
      pending = true;
    } else {
      own.difference(x, delta);
    }
  }

  @Override
  public boolean average(FlatVector x) {
    averaging.mean(0, own, x, true);
    if (pending) {
      x.axpy(-1, step);
      pending = false;
    }
    own.copyFrom(x);
    return false;
  }

  /** {@code estafette.gossip.method = "dp-sgd"}. */
  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("dp-sgd", "Plain averaging.").only(StrategyKind.GOSSIP);
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.allOf(Pace.class);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new DpSgd(layout.length(), precision, request.pace() == Pace.OVERLAPPED);
    }
  }
}
