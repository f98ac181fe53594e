package org.estafette.algorithm.peer.relay;

import com.google.auto.service.AutoService;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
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
import org.estafette.topology.advice.GraphRequirements;
import org.jspecify.annotations.Nullable;

/**
 * RelaySGD, model form. With h_i = x_i − Δ_i after the local steps, worker i sends its neighbour j
 * h_i + Σ_{k≠j} m_{k→i}, the sum of all models on its side of the edge, with their number; x_i ←
 * (S_i + (n − Q_i)·f_i)/n, where S_i is the sum of all models it holds, Q_i their number, and f_i
 * the {@link Fill}. All workers start from the same parameters.
 *
 * <p>With {@code keep} a &gt; 0 it is relaysum_mix: (1 − a)·x_i − Δ_i is relayed in place of h_i,
 * and x_i ← a·x_i + (S_i + (n − Q_i)·(1 − a)·f_i)/n.
 *
 * <p>On double trees there are two parts, each relayed on its own tree; of their averages the first
 * gives the even coordinates, the second the odd ones.
 *
 * <p>Asynchronous workers use the newest message of each edge: {@link Fill#HOLD}. Momentum is the
 * inner optimizer's.
 */
public final class RelaySgd implements PeerMethod {
  private final Fill fill;
  private final double keep;
  private RelaySums[] trees = {new RelaySums()};
  private final FlatVector half;
  private final FlatVector scratch;
  private final @Nullable FlatVector start;
  private long generation = Long.MIN_VALUE;
  private int workers = 1;
  private double mass = 1;
  private double spread = Double.NaN;

  /**
   * For vectors of that length and precision.
   *
   * @param keep a in [0, 1): how much of its own parameters a worker keeps out of the average; 0
   *     for plain RelaySGD
   */
  public RelaySgd(Fill fill, double keep, long length, Precision precision) {
    if (!(keep >= 0 && keep < 1)) {
      throw new IllegalArgumentException("keep=" + keep + " (expected in [0, 1))");
    }
    this.fill = fill;
    this.keep = keep;
    this.half = precision.zeros(length);
    this.scratch = precision.zeros(length);
    this.start = fill == Fill.START ? precision.zeros(length) : null;
  }

  /** Plain RelaySGD, with {@code keep} = 0. */
  public RelaySgd(Fill fill, long length, Precision precision) {
    this(fill, 0, length, precision);
  }

  @Override
  public int vectors(int neighbours) {
    return (start == null ? 2 : 3) + trees.length * RelaySums.vectors(neighbours);
  }

  @Override
  public void rewire(Neighbourhood around, long newGeneration) {
    if (newGeneration == generation) {
      return;
    }
    generation = newGeneration;
    workers = around.workers();
    if (around.partners().size() == 2 && trees.length == 1) {
      trees = new RelaySums[] {trees[0], new RelaySums()};
    }
    for (int part = 0; part < trees.length; part++) {
      trees[part].rewire(around.partners().isEmpty() ? around.from() : around.partners().get(part));
    }
  }

  @Override
  public int parts() {
    return trees.length;
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public boolean conflatable() {
    return true;
  }

  @Override
  public boolean takesLate() {
    return fill == Fill.HOLD;
  }

  @Override
  public void begin(FlatVector x) {
    if (start != null) {
      start.copyFrom(x);
    }
    half.copyFrom(x);
    half.scale(1 - keep);
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    RelaySums any = trees[0];
    any.clearOperands();
    any.operand(x, 1 - keep);
    any.operand(delta, -1);
    any.sumInto(half);
    for (RelaySums tree : trees) {
      tree.invalidate();
    }
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    return trees[part].others(half, to, into);
  }

  @Override
  public void receive(PeerId from, int part, double count, Lease values) {
    trees[part].replace(from, count, values);
  }

  @Override
  public boolean average(FlatVector x) {
    for (RelaySums tree : trees) {
      deleteLost(tree);
    }
    spread = measureSpread();
    if (trees.length == 1) {
      mass = average(trees[0], x, x);
    } else {
      // The odd coordinates first: x itself is an operand of both.
      mass = average(trees[1], x, scratch);
      mass = Math.min(mass, average(trees[0], x, x));
      for (long c = 1; c < x.length(); c += 2) {
        x.set(c, scratch.get(c));
      }
    }
    return false;
  }

  /** Except with HOLD, a missing message is left out of both the average and the relayed sums. */
  private void deleteLost(RelaySums tree) {
    if (fill == Fill.HOLD) {
      return;
    }
    for (List<RelaySums.Entry> edge : tree.edges()) {
      if (!edge.isEmpty() && !edge.getFirst().fresh) {
        tree.drop(edge, 0);
      }
    }
  }

  /** Returns Q. */
  private double average(RelaySums tree, FlatVector x, FlatVector into) {
    double received = 0;
    for (List<RelaySums.Entry> edge : tree.edges()) {
      for (RelaySums.Entry e : edge) {
        received += e.count;
      }
    }
    double count = 1 + received;
    double each = rounded(1 / (fill == Fill.COUNT ? count : workers));
    double missing = fill == Fill.START || fill == Fill.PREVIOUS ? workers - count : 0;
    // The worker's half step gets the remaining weight, including rounding errors: float32 weights
    // that do not add up to 1 would shrink or blow up the parameters round by round.
    double own = 1 - each * (received + missing);
    tree.clearOperands();
    tree.operand(half, own);
    for (List<RelaySums.Entry> edge : tree.edges()) {
      for (RelaySums.Entry e : edge) {
        tree.operand(e.vector(), each);
        e.fresh = false;
      }
    }
    double fromStart = start == null ? 0 : each * missing * (1 - keep);
    double fromX = keep + (fill == Fill.PREVIOUS ? each * missing * (1 - keep) : 0);
    if (start != null && fromStart != 0) {
      tree.operand(start, fromStart);
    }
    if (fromX != 0) {
      tree.operand(x, fromX);
    }
    tree.sumInto(into);
    return count;
  }

  private double rounded(double weight) {
    return half.precision() == Precision.FLOAT32 ? (float) weight : weight;
  }

  /** RMS distance between the worker's half step and the mean model of each fresh message. */
  private double measureSpread() {
    double sum = 0;
    int received = 0;
    for (RelaySums tree : trees) {
      for (List<RelaySums.Entry> edge : tree.edges()) {
        for (RelaySums.Entry e : edge) {
          if (e.fresh && e.count > 0) {
            tree.clearOperands();
            tree.operand(e.vector(), 1 / e.count);
            tree.operand(half, -1);
            tree.sumInto(scratch);
            sum += scratch.squaredNorm();
            received++;
          }
        }
      }
    }
    return received == 0 ? Double.NaN : Math.sqrt(sum / received);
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
    for (RelaySums tree : trees) {
      tree.close();
    }
  }

  private static final Option<Fill> FILL =
      Option.choice(
          "fill",
          Fill.HOLD,
          "What replaces models missing from a sum: \"hold\" (that edge's newest message),"
              + " \"start\" (the initial parameters), \"half\" (the worker's own), \"previous\""
              + " (its last average) or \"count\" (nothing: divide by the number present).");

  private static RelaySgd of(
      PeerProvider.Request request, double keep, Layout layout, Precision precision) {
    Fill fill = request.get(FILL);
    if (request.pace() == Pace.ASYNCHRONOUS && fill != Fill.HOLD) {
      throw new IllegalArgumentException(
          "fill = "
              + fill.name().toLowerCase(Locale.ROOT)
              + ", with asynchronous = true (expected hold: nobody waits, and the other fills treat"
              + " every message that has not arrived yet as lost)");
    }
    return new RelaySgd(fill, keep, layout.length(), precision);
  }

  /** Base class of the two providers. */
  abstract static class BaseProvider implements PeerMethodProvider {
    @Override
    public Set<Pace> paces() {
      return EnumSet.allOf(Pace.class);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Tree(2, Integer.MAX_VALUE);
    }
  }

  /** {@code estafette.relay.form = "model"}. */
  @AutoService(PeerProvider.class)
  public static final class Provider extends BaseProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("model", "RelaySGD: sums of models.", FILL).only(StrategyKind.RELAY);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return of(request, 0, layout, precision);
    }
  }

  /** {@code estafette.relay.form = "mix"}. */
  @AutoService(PeerProvider.class)
  public static final class MixProvider extends BaseProvider {
    private static final Option<Double> MIX =
        Option.number("mix", 0.5, Range.below(0, 1), "a, the share that stays.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "mix", "RelaySGD in which each worker keeps a share of its own model.", MIX, FILL)
          .only(StrategyKind.RELAY);
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return of(request, request.get(MIX), layout, precision);
    }
  }
}
