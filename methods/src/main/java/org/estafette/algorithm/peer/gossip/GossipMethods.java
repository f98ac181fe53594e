package org.estafette.algorithm.peer.gossip;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.topology.NameSuggestion;

/**
 * Creates the gossip methods of the first release, for programs written against it. New methods are
 * not added here.
 *
 * @deprecated use a method's constructor, or {@code Methods.of(PeerProvider.class)}
 */
@Deprecated
public final class GossipMethods {
  public static final String PAIRWISE = "ad-psgd";

  private static final double MU = 0.9;

  private static final Map<String, Supplier<GossipOptions>> DEFAULTS = new LinkedHashMap<>();

  static {
    GossipOptions.Dp plain = new GossipOptions.Dp(false);
    DEFAULTS.put("dp-sgd", () -> plain);
    DEFAULTS.put("d2", () -> new GossipOptions.Corrected(false));
    DEFAULTS.put("exact-diffusion", () -> new GossipOptions.Corrected(true));
    DEFAULTS.put("gradient-tracking", GossipOptions.Tracked::new);
    DEFAULTS.put("qg", () -> new GossipOptions.QuasiGlobal(QuasiGlobalForm.NESTEROV, MU, plain));
    DEFAULTS.put("qg-adam", () -> new GossipOptions.QuasiGlobalAdaptive(0.9, 0.999, plain));
    DEFAULTS.put(
        "sgp",
        () -> new GossipOptions.Push(new ExponentialGraph(1, ExponentialGraph.Order.IN_TURN)));
    DEFAULTS.put("push-sum", () -> new GossipOptions.Sum(false));
    DEFAULTS.put("async-push-sum", () -> new GossipOptions.AsyncSum(true));
    DEFAULTS.put("consensus-control", () -> new GossipOptions.Controlled(0.25, 50, plain));
    DEFAULTS.put("powergossip", () -> new GossipOptions.Power(1, 1, 0));
  }

  private GossipMethods() {}

  public static List<String> names() {
    return List.copyOf(DEFAULTS.keySet());
  }

  public static GossipOptions defaults(String name) {
    Supplier<GossipOptions> known = DEFAULTS.get(name);
    if (known != null) {
      return known.get();
    }
    if (name.equals(PAIRWISE)) {
      throw new IllegalArgumentException(
          "method=" + name + " has no rounds (create a PairwiseWorker for it instead)");
    }
    throw new IllegalArgumentException(
        "method="
            + name
            + " (expected one of "
            + names()
            + "; did you mean "
            + NameSuggestion.nearest(name, names())
            + "?)");
  }

  public static PeerMethod make(GossipOptions options, Layout layout, Precision precision) {
    return switch (options) {
      case GossipOptions.Power o ->
          new PowerGossip(layout, precision, o.rank(), o.iterations(), EdgeBasis.seeded(o.seed()));
      case GossipOptions.QuasiGlobal o ->
          new QuasiGlobalMomentum(
              make(o.around(), layout, precision), layout.length(), precision, o.mu());
      case GossipOptions.QuasiGlobalAdaptive o ->
          new QuasiGlobalAdam(
              make(o.around(), layout, precision),
              layout.length(),
              precision,
              o.beta1(),
              o.beta2());
      default -> make(options, layout.length(), precision);
    };
  }

  public static PeerMethod make(GossipOptions options, long n, Precision precision) {
    return switch (options) {
      case GossipOptions.Dp o -> new DpSgd(n, precision, o.overlap());
      case GossipOptions.Corrected o -> new D2(n, precision, o.lazy());
      case GossipOptions.Tracked o -> new GradientTracking(n, precision);
      case GossipOptions.Push o -> new GradientPush(n, precision, o.graph().averagings());
      case GossipOptions.Sum o -> new PushSum(n, precision, step(o.weighted()));
      case GossipOptions.AsyncSum o -> new AsyncPushSum(n, precision, step(o.weighted()));
      case GossipOptions.Power o ->
          throw new IllegalArgumentException(
              "method=" + o.name() + " (expected a layout, from which it takes its matrices)");
      case GossipOptions.QuasiGlobal o ->
          new QuasiGlobalMomentum(make(o.around(), n, precision), n, precision, o.mu());
      case GossipOptions.QuasiGlobalAdaptive o ->
          new QuasiGlobalAdam(make(o.around(), n, precision), n, precision, o.beta1(), o.beta2());
      case GossipOptions.Controlled o ->
          new ConsensusControl(make(o.around(), n, precision), o.fraction(), o.most());
    };
  }

  public static PeerMethod powerGossip(
      Layout layout, Precision precision, int rank, int iterations, EdgeBasis basis) {
    return new PowerGossip(layout, precision, rank, iterations, basis);
  }

  public static Optional<InnerOptimizer> optimizer(GossipOptions options, double weightDecay) {
    return switch (options) {
      case GossipOptions.QuasiGlobal o -> Optional.of(o.form().optimizer(o.mu(), weightDecay));
      case GossipOptions.QuasiGlobalAdaptive o ->
          Optional.of(new AdamW(o.beta1(), o.beta2(), 1e-8, weightDecay, true));
      default -> Optional.empty();
    };
  }

  public static boolean needsRounds(GossipOptions options) {
    return switch (options) {
      case GossipOptions.Dp o -> false;
      case GossipOptions.Sum o -> false;
      case GossipOptions.AsyncSum o -> false;
      case GossipOptions.QuasiGlobal o -> needsRounds(o.around());
      case GossipOptions.QuasiGlobalAdaptive o -> needsRounds(o.around());
      case GossipOptions.Corrected o -> true;
      case GossipOptions.Tracked o -> true;
      case GossipOptions.Push o -> true;
      case GossipOptions.Power o -> true;
      case GossipOptions.Controlled o -> true;
    };
  }

  public static Optional<ExponentialGraph> graph(GossipOptions options) {
    return switch (options) {
      case GossipOptions.Push o -> Optional.of(o.graph());
      case GossipOptions.QuasiGlobal o -> graph(o.around());
      case GossipOptions.QuasiGlobalAdaptive o -> graph(o.around());
      default -> Optional.empty();
    };
  }

  private static PushSum.Step step(boolean weighted) {
    return weighted ? PushSum.Step.WEIGHTED : PushSum.Step.PLAIN;
  }
}
