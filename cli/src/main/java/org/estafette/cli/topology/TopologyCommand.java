package org.estafette.cli.topology;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.cli.process.ExitStatus;
import org.estafette.topology.Edge;
import org.estafette.topology.EdgeList;
import org.estafette.topology.Graph;
import org.estafette.topology.Topologies;
import org.estafette.topology.TopologyOptions;
import org.estafette.topology.draw.NodePositions;
import org.estafette.topology.draw.Positions;
import org.estafette.topology.draw.SvgDrawing;
import org.estafette.topology.draw.TerminalDrawing;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code estafette topology}: analyses a graph and draws it. */
@Command(
    name = "topology",
    description =
        "Shows how a graph affects averaging: eigenvalues, effective neighbours, relay delays, and"
            + " which methods cannot work on it. Draws it too.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette topology ring --n 16",
      "  estafette topology random-regular --n 32 --degree 4 --seed 7 --svg graph.svg",
      "  estafette topology edges --edges links.txt      one edge per line: 0 3",
    })
public final class TopologyCommand implements Callable<Integer> {
  private static final int COLUMNS = 60;

  /** The kinds that the help lists. Lazy, as every command creates it and few need the graphs. */
  static final class Kinds implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return GraphRequest.kinds().iterator();
    }
  }

  @Parameters(
      paramLabel = "KIND",
      completionCandidates = Kinds.class,
      description = "One of ${COMPLETION-CANDIDATES}.")
  String kind = "";

  @Option(
      names = "--n",
      paramLabel = "N",
      description = "Number of nodes. Default: 16; 32 for social; with --edges, those in the file.")
  @Nullable Integer n;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Seed for random-regular and erdos-renyi. Default: ${DEFAULT-VALUE}.")
  long seed = TopologyOptions.defaults().seed();

  @Option(
      names = "--degree",
      paramLabel = "D",
      description = "Neighbours of each node of random-regular. Default: ${DEFAULT-VALUE}.")
  int degree = TopologyOptions.defaults().degree();

  @Option(
      names = "--probability",
      paramLabel = "P",
      description = "Edge probability for erdos-renyi. Default: 2 ln n / n.")
  double probability;

  @Option(
      names = "--rows",
      paramLabel = "R",
      description = "Rows of the torus. Default: as square as possible.")
  int rows;

  @Option(
      names = "--root",
      paramLabel = "NODE",
      description = "Root of social-tree. Default: ${DEFAULT-VALUE}.")
  int root;

  @Option(
      names = "--edges",
      paramLabel = "FILE",
      description =
          "Edges of the kind \"edges\": one per line, two node numbers from 0, # for comments.")
  @Nullable Path edges;

  @Option(
      names = "--weights",
      paramLabel = "W",
      description =
          "metropolis-hastings, max-degree, lazy, or a number for every edge. Default:"
              + " ${DEFAULT-VALUE}.")
  String weights = GraphRequest.METROPOLIS;

  @Option(names = "--json", description = "Print JSON, without the drawing.")
  boolean json;

  @Option(names = "--svg", paramLabel = "FILE", description = "Draws the graph into a file.")
  @Nullable Path svg;

  @Spec @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    GraphRequest request;
    TopologyReport report;
    Graph graph;
    try {
      request = request();
      graph = request.graph();
      report = TopologyAnalysis.of(request);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
    Positions layout = NodePositions.of(request.kind(), graph);
    PrintStream notes = json ? System.err : System.out;
    if (json) {
      System.out.println(report.toJson());
    } else {
      TopologyFormatter.of(report).forEach(System.out::println);
      System.out.println();
      TerminalDrawing.of(graph, layout, COLUMNS)
          .ifPresentOrElse(System.out::print, () -> System.out.println(tooLarge()));
    }
    if (svg != null) {
      String title = request.kind() + ", n=" + graph.size();
      Files.writeString(svg, SvgDrawing.of(graph, layout, title), StandardCharsets.UTF_8);
      notes.println("  drawn     " + svg);
    }
    return ExitStatus.OK.code();
  }

  private String tooLarge() {
    return "too large to draw as text" + (svg == null ? " (--svg FILE draws it)" : "");
  }

  private GraphRequest request() throws IOException {
    List<Edge> given = edges == null ? List.of() : read(edges);
    String name = Topologies.canonical(kind);
    if (name.equals("edges") != (edges != null)) {
      throw new IllegalArgumentException(
          edges == null
              ? "topology=edges (expected --edges FILE, one edge per line)"
              : "--edges " + edges + " (expected only with the kind edges, was " + kind + ")");
    }
    TopologyOptions options = new TopologyOptions(seed, degree, probability, rows, root, given);
    return new GraphRequest(
        kind, n == null ? defaultSize(name, given) : n, options, typed(), weights);
  }

  /** Only these reach a user's graph, whose defaults may differ from those of the command. */
  private Map<String, String> typed() {
    ParseResult parsed = Objects.requireNonNull(spec).commandLine().getParseResult();
    Map<String, String> typed = new TreeMap<>();
    for (String name : List.of("degree", "probability", "rows", "root")) {
      if (parsed.hasMatchedOption("--" + name)) {
        typed.put(name, parsed.matchedOption("--" + name).stringValues().getLast());
      }
    }
    return typed;
  }

  private static int defaultSize(String name, List<Edge> given) {
    return switch (name) {
      case "social", "social-tree" -> 32;
      case "edges" -> EdgeList.nodes(given);
      default -> 16;
    };
  }

  private static List<Edge> read(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException("--edges " + file + " cannot be read (expected a file of edges)");
    }
    try {
      return EdgeList.parse(UnicodeText.decode(Files.readAllBytes(file)).lines().toList());
    } catch (IllegalArgumentException | IOException e) {
      throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
    }
  }
}
