package org.estafette.algorithm.graph;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.topology.Edge;
import org.estafette.topology.Graph;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;

/**
 * Offers the graphs of {@link Topologies} to the configuration, which that module does not know. A
 * new graph needs no entry in either: it is one {@link GraphProvider}.
 */
public final class BuiltInGraphs {
  private static final Option<Integer> DEGREE =
      Option.integer("degree", 3, Range.atLeast(2), "Neighbours of each worker.");
  private static final Option<Double> PROBABILITY =
      Option.number(
          "probability",
          0,
          Range.within(0, 1),
          "Probability of an edge; 0: 2 ln n / n, nearly always connected.");
  private static final Option<Integer> ROWS =
      Option.integer("rows", 0, Range.atLeast(0), "Number of rows; 0: as square as possible.");
  private static final Option<List<List<Integer>>> EDGES =
      Option.pairs("edges", "The pairs of workers: [[0, 1], [1, 2], …].");

  private BuiltInGraphs() {}

  /** A graph that {@link Topologies} builds under the same name. */
  abstract static class Named implements GraphProvider {
    private final MethodInfo info;

    Named(String name, String summary, Option<?>... options) {
      this.info = MethodInfo.of(name, summary, options);
    }

    @Override
    public MethodInfo methodInfo() {
      return info;
    }

    @Override
    public Graph create(Request request) {
      List<Edge> edges =
          value(EDGES, request).stream().map(p -> new Edge(p.get(0), p.get(1))).toList();
      TopologyOptions options =
          new TopologyOptions(
              request.seed(),
              value(DEGREE, request),
              value(PROBABILITY, request),
              value(ROWS, request),
              0,
              edges);
      return Topologies.named(info.name(), request.nodes(), options);
    }

    private <T> T value(Option<T> option, Request request) {
      return info.options().contains(option) ? request.get(option) : option.defaultValue();
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ChainProvider extends Named {
    public ChainProvider() {
      super("chain", "A line.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class RingProvider extends Named {
    public RingProvider() {
      super("ring", "A closed line.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class StarProvider extends Named {
    public StarProvider() {
      super("star", "All workers are linked to the first.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class CompleteProvider extends Named {
    public CompleteProvider() {
      super("complete", "All pairs are linked.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class BinaryTreeProvider extends Named {
    public BinaryTreeProvider() {
      super("binary-tree", "A tree with up to two children for each worker.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ReversedBinaryTreeProvider extends Named {
    public ReversedBinaryTreeProvider() {
      super("reversed-binary-tree", "The binary tree, numbered from the other end.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ThreeTreeProvider extends Named {
    public ThreeTreeProvider() {
      super("three-tree", "A tree whose root has three children, the others two.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class TorusProvider extends Named {
    public TorusProvider() {
      super("torus", "A grid whose rows and columns are rings.", ROWS);
    }
  }

  @AutoService(GraphProvider.class)
  public static final class TwistedTorusProvider extends Named {
    public TwistedTorusProvider() {
      super("twisted-torus", "A torus whose rows are joined into one spiral.", ROWS);
    }
  }

  @AutoService(GraphProvider.class)
  public static final class HypercubeProvider extends Named {
    public HypercubeProvider() {
      super("hypercube", "Workers whose numbers differ in one bit are linked.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class TwoCliquesProvider extends Named {
    public TwoCliquesProvider() {
      super("two-cliques", "Two complete halves with one link between them.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ExponentialProvider extends Named {
    public ExponentialProvider() {
      super("exponential", "Links at the distances 1, 2, 4, … on a ring.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ElasticProvider extends Named {
    public ElasticProvider() {
      super("elastic", "The exponential graph, built anew whenever workers come or go.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class SocialProvider extends Named {
    public SocialProvider() {
      super("social", "A social network of 32 nodes.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class SocialTreeProvider extends Named {
    public SocialTreeProvider() {
      super("social-tree", "A spanning tree of the social network.");
    }
  }

  @AutoService(GraphProvider.class)
  public static final class RandomRegularProvider extends Named {
    public RandomRegularProvider() {
      super("random-regular", "Random, with the same number of neighbours for all.", DEGREE);
    }
  }

  @AutoService(GraphProvider.class)
  public static final class ErdosRenyiProvider extends Named {
    public ErdosRenyiProvider() {
      super("erdos-renyi", "Each pair is linked with the same probability.", PROBABILITY);
    }
  }

  @AutoService(GraphProvider.class)
  public static final class EdgesProvider extends Named {
    public EdgesProvider() {
      super("edges", "The pairs that are listed in edges.", EDGES);
    }
  }
}
