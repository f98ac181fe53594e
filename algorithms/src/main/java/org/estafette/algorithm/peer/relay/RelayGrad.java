package org.estafette.algorithm.peer.relay;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.topology.advice.GraphRequirements;

/**
 * RelaySGD/Grad: pseudo-gradients are relayed instead of models. Worker i sends its neighbour j Δ_i
 * + Σ_{k≠j} of the messages received since its last one; x_i ← x_i − (Δ_i + Σ_k received)/n. If all
 * learning rates are equal, Δ is η·s and this is the paper's form; otherwise every gradient counts
 * with the rate of the worker that took it.
 *
 * <p>Each message counts exactly once. Nothing pulls the workers together: a lost message, and a
 * repair of the tree, leave them permanently apart, and it is stable only for η ≲ 1/τ_max.
 */
public final class RelayGrad implements PeerMethod {
  private final RelaySums tree = new RelaySums();
  private final FlatVector delta;
  private long generation = Long.MIN_VALUE;
  private int workers = 1;
  private double mass = 1;
  private boolean composed;

  public RelayGrad(long length, Precision precision) {
    this.delta = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return 1 + RelaySums.vectors(neighbours);
  }

  @Override
  public void rewire(Neighbourhood around, long newGeneration) {
    if (newGeneration == generation) {
      return;
    }
    Require.argument(
        around.partners().isEmpty(),
        "trees=%s (expected 1 for relayed gradients)",
        around.partners().size());
    generation = newGeneration;
    workers = around.workers();
    composed = false;
    tree.rewire(around.from());
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public boolean conflatable() {
    return false;
  }

  @Override
  public void trained(FlatVector x, FlatVector newDelta, double rate) {
    sweep();
    delta.copyFrom(newDelta);
    tree.invalidate();
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    composed = true;
    return tree.others(delta, to, into);
  }

  @Override
  public void receive(PeerId from, int part, double count, Lease values) {
    sweep();
    tree.add(from, count, values);
  }

  /** Drops the messages that have been both relayed and applied. */
  private void sweep() {
    if (!composed) {
      return;
    }
    composed = false;
    for (List<RelaySums.Entry> edge : tree.edges()) {
      for (int i = edge.size() - 1; i >= 0; i--) {
        edge.get(i).relayed = true;
        if (edge.get(i).applied) {
          tree.drop(edge, i);
        }
      }
    }
  }

  @Override
  public boolean average(FlatVector x) {
    sweep();
    tree.operand(x, 1);
    tree.operand(delta, -1.0 / workers);
    mass = 1;
    for (List<RelaySums.Entry> edge : tree.edges()) {
      for (RelaySums.Entry e : edge) {
        if (!e.applied) {
          tree.operand(e.vector(), -1.0 / workers);
          mass += e.count;
          e.applied = true;
        }
      }
    }
    tree.sumInto(x);
    return false;
  }

  @Override
  public double mass() {
    return mass;
  }

  @Override
  public void close() {
    tree.close();
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    /** Delay, in rounds, from which step sizes must be smaller. */
    private static final int DEEP = 4;

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("gradient", "RelaySGD/Grad: sums of pseudo-gradients.")
          .only(StrategyKind.RELAY);
    }

    @Override
    public Set<Pace> paces() {
      return EnumSet.of(Pace.SYNCHRONOUS, Pace.OVERLAPPED);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Tree(1, DEEP);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new RelayGrad(layout.length(), precision);
    }
  }
}
