package org.estafette.algorithm.peer.relay;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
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
import org.estafette.algorithm.peer.PeerAlgorithmProvider;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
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
 * gives the even coordinates, the second the odd ones. The price is partly empty vectors.
 *
 * <p>Asynchronous workers use the newest message of each edge: {@link Fill#HOLD}. Momentum is the
 * inner optimizer's.
 */
public final class RelaySgd implements PeerMailbox {
  private final Fill fill;
  private final double keep;
  private final List<RelaySums> trees = new ArrayList<>(List.of(new RelaySums()));
  private final FlatVector half;
  private final FlatVector scratch;
  private final @Nullable FlatVector start;
  private long generation = Long.MIN_VALUE;
  private double mass = 1;
  private double spread = Double.NaN;

  /**
   * @param keep a in [0, 1): how much of its own parameters a worker keeps out of the average; 0
   *     for plain RelaySGD
   */
  public RelaySgd(Fill fill, double keep, long length, Precision precision) {
    Require.argument(keep >= 0 && keep < 1, "keep=%s (expected in [0, 1))", keep);
    this.fill = fill;
    this.keep = keep;
    this.half = precision.zeros(length);
    this.scratch = precision.zeros(length);
    this.start = fill == Fill.START ? precision.zeros(length) : null;
  }

  public RelaySgd(Fill fill, long length, Precision precision) {
    this(fill, 0, length, precision);
  }

  @Override
  public void receive(Arrival update, Peers run) {
    if (update.sender().equals(run.self())) {
      try (Lease delta = run.take(update)) {
        trees.getFirst().operand(run.model(), 1 - keep).operand(delta.vector(), -1).sumInto(half);
      }
      trees.forEach(RelaySums::invalidate);
    } else if (update.staleness() > 0) {
      hold(update, run);
    }
  }

  /** m_{i→j} = h_i + Σ_{k≠j} m_{k→i}, with the number of models in it as its weight. */
  @Override
  public void passOn(Peers run) {
    for (int part = 0; part < trees.size(); part++) {
      RelaySums tree = trees.get(part);
      for (PeerId j : tree.neighbours()) {
        run.pass(List.of(j), part, message -> tree.others(half, j, message));
      }
    }
  }

  @Override
  public void wake(Peers run) {
    if (!run.expected().isEmpty()) {
      return;
    }
    run.waiting().forEach(update -> hold(update, run));
    if (fill != Fill.HOLD) {
      trees.forEach(RelaySums::dropOld);
    }
    spread = RelaySums.spread(trees, half, scratch);
    FlatVector x = run.model();
    int n = run.neighbours().workers();
    // The odd coordinates come first, because x itself is an operand of both averages.
    double odd = trees.size() == 2 ? average(trees.getLast(), n, x, scratch) : Double.MAX_VALUE;
    mass = Math.min(odd, average(trees.getFirst(), n, x, x));
    for (long c = 1; trees.size() == 2 && c < x.length(); c += 2) {
      x.set(c, scratch.get(c));
    }
    run.answer(run.self());
  }

  private void hold(Arrival update, Peers run) {
    trees.get(update.part()).replace(update.sender(), update.weight(), run.take(update));
  }

  /** into ← (S + (n − Q)·f)/n, and returns Q. */
  private double average(RelaySums tree, int n, FlatVector x, FlatVector into) {
    double received = tree.count();
    double count = 1 + received;
    double exact = 1 / (fill == Fill.COUNT ? count : n);
    double each = x.precision() == Precision.FLOAT32 ? (float) exact : exact;
    double missing = fill == Fill.START || fill == Fill.PREVIOUS ? n - count : 0;
    // The worker's half step gets the remaining weight, including rounding errors: float32 weights
    // that do not add up to 1 would shrink or blow up the parameters round by round.
    tree.operand(half, 1 - each * (received + missing)).heldOperands(each);
    double filled = each * missing * (1 - keep);
    if (start != null && filled != 0) {
      tree.operand(start, filled);
    }
    double kept = keep + (fill == Fill.PREVIOUS ? filled : 0);
    if (kept != 0) {
      tree.operand(x, kept);
    }
    tree.sumInto(into);
    return count;
  }

  @Override
  public void begin(FlatVector x) {
    if (start != null) {
      start.copyFrom(x);
    }
    half.copyFrom(x);
    half.scale(1 - keep);
  }

  /** The sums of a former tree would count some models twice. */
  @Override
  public void rewire(Neighbourhood around, long newGeneration) {
    if (newGeneration == generation) {
      return;
    }
    generation = newGeneration;
    if (around.partners().size() > trees.size()) {
      trees.add(new RelaySums());
    }
    for (int part = 0; part < trees.size(); part++) {
      List<PeerId> edges =
          around.partners().isEmpty() ? around.from() : around.partners().get(part);
      trees.get(part).rewire(edges);
    }
  }

  @Override
  public int parts() {
    return trees.size();
  }

  @Override
  public boolean takesLate() {
    return fill == Fill.HOLD;
  }

  @Override
  public int vectors(int neighbours) {
    return (start == null ? 2 : 3) + trees.size() * RelaySums.vectors(neighbours);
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
    trees.forEach(RelaySums::close);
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

  abstract static class BaseProvider implements PeerAlgorithmProvider {
    @Override
    public Set<Pace> paces() {
      return EnumSet.allOf(Pace.class);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Tree(2, Integer.MAX_VALUE);
    }
  }

  @AutoService(PeerProvider.class)
  public static final class Provider extends BaseProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("model", "RelaySGD: sums of models.", FILL).only(StrategyKind.RELAY);
    }

    @Override
    public RelaySgd method(Request request, Layout layout, Precision precision) {
      return of(request, 0, layout, precision);
    }
  }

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
    public RelaySgd method(Request request, Layout layout, Precision precision) {
      return of(request, request.get(MIX), layout, precision);
    }
  }
}
