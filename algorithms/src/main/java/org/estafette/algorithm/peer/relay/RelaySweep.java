package org.estafette.algorithm.peer.relay;

import com.google.auto.service.AutoService;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.topology.advice.GraphRequirements;

/**
 * RelaySum with as many exchanges in a round as it takes for every model to reach every worker.
 * With one exchange a round, models grow staler with the size of the tree, and many workers gain
 * next to nothing.
 *
 * <p>An edge is done once its two messages together hold all workers' models, or no more models
 * than before; both ends can see that. A model that has not arrived is replaced by the worker's own
 * from before the round.
 */
public final class RelaySweep implements PeerMethod {
  private static final double DONE = -1;

  private final RelaySums tree = new RelaySums();
  private final FlatVector half;
  private List<PeerId> neighbours = List.of();

  /** By edge, the number of models in the last message that was sent. */
  private double[] sent = {};

  /** By edge, the number of models in both messages of the last exchange, or {@link #DONE}. */
  private double[] crossed = {};

  private int workers = 1;
  private double mass = 1;
  private double spread = Double.NaN;

  RelaySweep(long length, Precision precision) {
    this.half = precision.zeros(length);
  }

  @Override
  public int vectors(int degree) {
    return 1 + RelaySums.vectors(degree);
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    workers = around.workers();
    neighbours = around.from();
    tree.rewire(neighbours);
    sent = new double[neighbours.size()];
    crossed = new double[neighbours.size()];
  }

  @Override
  public boolean exchangesWith(PeerId neighbour) {
    int edge = neighbours.indexOf(neighbour);
    return edge >= 0 && crossed[edge] != DONE;
  }

  @Override
  public boolean averagesOnce() {
    return true;
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    half.difference(x, delta);
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    double count = tree.others(half, to, into);
    sent[neighbours.indexOf(to)] = count;
    return count;
  }

  @Override
  public void receive(PeerId from, int part, double count, Lease values) {
    tree.replace(from, count, values);
  }

  @Override
  public boolean average(FlatVector x) {
    if (closeFinishedEdges()) {
      return true;
    }
    // Rounded weights that do not add up to 1 would shrink or blow up the parameters.
    double each = half.precision() == Precision.FLOAT32 ? (float) (1.0 / workers) : 1.0 / workers;
    mass = 1 + tree.count();
    tree.operand(half, each).heldOperands(each);
    tree.operand(x, 1 - each * mass);
    tree.sumInto(x);
    half.axpy(-1, x);
    spread = mass > 1 ? Math.sqrt(half.squaredNorm()) : Double.NaN;
    tree.close();
    Arrays.fill(crossed, 0);
    return false;
  }

  /** Returns whether any edge stays open. */
  private boolean closeFinishedEdges() {
    boolean open = false;
    for (int i = 0; i < crossed.length; i++) {
      List<RelaySums.Entry> edge = tree.edges().get(i);
      double both = DONE;
      if (!edge.isEmpty() && edge.getFirst().fresh) {
        edge.getFirst().fresh = false;
        both = sent[i] + edge.getFirst().count;
      }
      crossed[i] = both >= crossed[i] + 1 && both < workers ? both : DONE;
      open |= crossed[i] != DONE;
    }
    return open;
  }

  @Override
  public double mass() {
    return mass;
  }

  @Override
  public double spread() {
    return spread;
  }

  @Override
  public void close() {
    tree.close();
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "sweep", "Sums of models, relayed through the whole tree in every round.")
          .only(StrategyKind.RELAY);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Tree(1, Integer.MAX_VALUE);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new RelaySweep(layout.length(), precision);
    }
  }
}
