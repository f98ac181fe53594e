package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.Set;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerAlgorithmProvider;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;

/**
 * Decentralised parallel SGD (Lian et al., 2017): x_i ← Σ_j W_ij h_j with the half steps h = x − Δ.
 * Overlapped, the messages carry the parameters before the local steps: x_i ← Σ_j W_ij x_j − Δ_i.
 *
 * <p>The worker's pace must then be overlapped, and messages travel during the local steps.
 *
 * <p>If a message is lost, the remaining weights are renormalized.
 */
public final class DpSgd implements PeerMailbox {
  private final boolean overlap;
  private final Averaging averaging;

  /** The vector that is passed on. */
  private final FlatVector own;

  private final FlatVector step;

  /**
   * @param overlap whether messages carry the parameters before the local steps
   */
  public DpSgd(long length, Precision precision, boolean overlap) {
    this.averaging = new Averaging(1, Averaging.Missing.RESCALE, length, precision);
    this.own = precision.zeros(length);
    this.overlap = overlap;
    this.step = precision.zeros(overlap ? length : 0);
  }

  @Override
  public void receive(Arrival update, Peers run) {
    if (update.sender().equals(run.self())) {
      try (Lease delta = run.take(update)) {
        if (overlap) {
          own.copyFrom(run.model());
          step.copyFrom(delta.vector());
        } else {
          own.difference(run.model(), delta.vector());
        }
      }
    }
  }

  @Override
  public void passOn(Peers run) {
    run.pass(run.neighbours().to(), own, 1);
  }

  @Override
  public void wake(Peers run) {
    if (!run.expected().isEmpty()) {
      return;
    }
    run.waiting().forEach(update -> averaging.put(update.sender(), 0, run.take(update)));
    FlatVector x = run.model();
    averaging.mean(0, own, x, true);
    if (overlap) {
      x.axpy(-1, step);
    }
    own.copyFrom(x);
    run.answer(run.self());
  }

  @Override
  public void begin(FlatVector x) {
    own.copyFrom(x);
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    averaging.rewire(around);
  }

  @Override
  public boolean greets() {
    return overlap;
  }

  @Override
  public boolean takesLate() {
    return false;
  }

  @Override
  public double spread() {
    return averaging.spread();
  }

  @Override
  public int vectors(int neighbours) {
    return overlap ? 3 : 2;
  }

  @Override
  public void close() {
    averaging.close();
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerAlgorithmProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("dp-sgd", "Plain averaging.").only(StrategyKind.GOSSIP);
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.allOf(Pace.class);
    }

    @Override
    public DpSgd method(Request request, Layout layout, Precision precision) {
      return new DpSgd(layout.length(), precision, request.pace() == Pace.OVERLAPPED);
    }
  }
}
