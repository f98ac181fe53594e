package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.function.Function;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.topology.Graph;
import org.estafette.topology.MixingMatrix;
import org.estafette.topology.advice.GraphRequirements;

/**
 * Stochastic gradient push (Assran et al., 2019) on a doubly stochastic, time-varying graph ({@link
 * GraphView#exponential}): a local step, then {@code averagings} times x_i ← (x_i +
 * x_{i−offset})/2. The push-sum weights stay 1 and are not sent. Its worker rewires it before each
 * averaging.
 *
 * <p>If a message is lost, the worker's own value takes its place.
 */
public final class GradientPush extends AveragingMethod {
  private final int averagings;
  private int done;

  /**
   * @param averagings of each round
   */
  public GradientPush(long length, Precision precision, int averagings) {
    super(1, Averaging.Missing.OWN, length, precision);
    Require.argument(averagings >= 1, "averagings=%s (expected >= 1)", averagings);
    this.averagings = averagings;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    super.trained(x, delta, rate);
    done = 0;
  }

  @Override
  public boolean average(FlatVector x) {
    super.average(x);
    done++;
    return done < averagings;
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    private static final Option<Integer> AVERAGINGS =
        Option.integer("averagings", 1, Range.atLeast(1), "Averagings per round.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "sgp",
              "Stochastic gradient push, one peer at a time on an exponential graph.",
              AVERAGINGS)
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.OwnGraph("exponential");
    }

    @Override
    public GraphView graphView(
        Request request, Graph graph, Function<Graph, MixingMatrix> weights) {
      return GraphView.exponential(request.get(AVERAGINGS));
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new GradientPush(layout.length(), precision, request.get(AVERAGINGS));
    }
  }
}
