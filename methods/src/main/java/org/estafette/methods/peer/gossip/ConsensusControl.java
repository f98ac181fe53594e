package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;

/**
 * Consensus control (Kong et al., 2021): after the local steps the exchange is repeated until the
 * workers are close enough. The mean model is not observable, so each worker uses the distance to
 * the neighbours whose messages arrived; the target is {@code fraction} times the running mean of
 * its pseudo-gradients' norm (η times that of its gradients).
 *
 * <p>A message's mass encodes whether its sender wants another exchange: 2 yes, 1 no. Both ends of
 * an edge know both answers, and so both know whether the edge is open in the next exchange: as
 * long as one of them wants more, and never again in a round once neither does. So every request is
 * answered, and no worker waits for a message that will not be sent. The weight of a closed edge
 * goes to both its ends, so that a symmetric W stays doubly stochastic.
 *
 * <p>If a message is lost, or a worker joins in the middle of a round's exchanges, one end may
 * consider an edge open that the other has closed. It then waits until its timeout ends or, over
 * ordered links, until the other's next round: a plan should have one of the two.
 *
 * <p>The answer in a message is based on the previous exchange; the first one on the distance left
 * by the previous round plus ‖Δ‖. With fraction ∞ there is one exchange a round.
 */
public final class ConsensusControl extends AveragingMethod {
  private static final double DECAY = 0.9;

  private final double fraction;
  private final int maxExchanges;
  private final Set<PeerId> requesting = new HashSet<>();
  private Neighbourhood around = Neighbourhood.NONE;
  private List<PeerId> open = List.of();

  /** The running mean of ‖Δ‖, 0 before the first round. */
  private double meanNorm;

  private double lastDistance;

  private boolean wantsMore;
  private int exchanges;

  /**
   * @param fraction target distance in units of the running mean of ‖Δ‖
   * @param maxExchanges maximum number of exchanges per round
   */
  public ConsensusControl(long length, Precision precision, double fraction, int maxExchanges) {
    super(1, Averaging.Missing.RESCALE, length, precision);
    Require.argument(fraction > 0, "fraction=%s (expected > 0)", fraction);
    Require.argument(maxExchanges >= 1, "maximum exchanges=%s (expected >= 1)", maxExchanges);
    this.fraction = fraction;
    this.maxExchanges = maxExchanges;
  }

  @Override
  public void rewire(Neighbourhood to, long newGeneration) {
    around = to;
    openAll();
    super.rewire(to, newGeneration);
  }

  private void openAll() {
    List<PeerId> all = new ArrayList<>(around.from());
    around.to().stream().filter(peer -> !all.contains(peer)).forEach(all::add);
    open = all;
    requesting.clear();
  }

  @Override
  public boolean exchangesWith(PeerId neighbour) {
    return open.contains(neighbour);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    double norm = Math.sqrt(delta.squaredNorm());
    meanNorm = meanNorm == 0 ? norm : DECAY * meanNorm + (1 - DECAY) * norm;
    wantsMore = lastDistance + norm > target();
    exchanges = 0;
    int all = open.size();
    openAll();
    if (open.size() != all) {
      averaging.rewire(around);
    }
    super.trained(x, delta, rate);
  }

  private double target() {
    return fraction * meanNorm;
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    double mass = super.compose(to, part, into);
    return wantsMore ? mass + 1 : mass;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    if (mass > 1) {
      requesting.add(from);
    }
    super.receive(from, part, 1, values);
  }

  @Override
  public boolean average(FlatVector x) {
    super.average(x);
    exchanges++;
    double distance = super.spread();
    if (!Double.isNaN(distance)) {
      lastDistance = distance;
    }
    if (exchanges == maxExchanges) {
      return false;
    }
    List<PeerId> next = wantsMore ? open : open.stream().filter(requesting::contains).toList();
    requesting.clear();
    wantsMore = lastDistance > target();
    if (next.isEmpty()) {
      return false;
    }
    if (next.size() != open.size()) {
      open = next;
      averaging.rewire(NeighbourhoodWeights.only(around, next));
    }
    return true;
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    private static final Option<Double> TARGET =
        Option.number(
            "consensus-target",
            0.25,
            Range.above(0),
            "Distance at which they stop, as a share of how far a round moves a worker.");
    private static final Option<Integer> EXCHANGES =
        Option.integer("exchanges", 50, Range.atLeast(1), "Maximum exchanges per round.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "consensus-control",
              "Repeats the exchange until workers are close.",
              TARGET,
              EXCHANGES)
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new ConsensusControl(
          layout.length(), precision, request.get(TARGET), request.get(EXCHANGES));
    }
  }
}
