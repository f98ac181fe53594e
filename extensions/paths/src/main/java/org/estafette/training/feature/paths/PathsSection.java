package org.estafette.training.feature.paths;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.path.PathShape;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.paths}.
 *
 * @param shape empty if the model has no paths
 * @param layers how many each level has; empty to divide them evenly
 * @param prefix 0 for the usual one
 * @param router as {@code Router.encode} writes it; empty until it is fitted
 * @param servers that hold the modules; 0 if the coordinator does
 * @param patience how long a lost one is awaited
 */
public record PathsSection(
    Optional<PathShape> shape,
    List<Integer> layers,
    int prefix,
    int turn,
    boolean rescale,
    String router,
    int servers,
    Duration patience) {
  public static final String ROUTER_KEY = "paths.router";

  private static final Option<String> MODULES =
      Option.text(
          "paths.modules",
          "off",
          "The number of alternative modules at each level, such as \"2x2\" for four paths, or"
              + " \"1x4\" for four that share the lower layers.");
  private static final Option<List<Integer>> LAYERS =
      Option.integers(
          "paths.layers",
          List.of(),
          Range.within(1, 10_000),
          0,
          "How many layers each level has, such as [20, 10]. Empty: equally many.");
  private static final Option<Optional<Integer>> PREFIX =
      Option.integer(
              "paths.prefix",
              1,
              Range.within(2, 1024),
              "Tokens at the beginning of a document by which it is routed. \"auto\": 32, or 128"
                  + " bytes.")
          .or("auto");
  private static final Option<Integer> TURN =
      Option.integer(
          "paths.turn",
          50,
          Range.atLeast(1),
          "Steps by which a path may lead another before its worker changes over; fewer in a short"
              + " run.");
  private static final Option<Boolean> RESCALE =
      Option.flag(
          "paths.rescale",
          false,
          "Multiply a module's outer gradient by the square root of the number of its paths.");
  private static final Option<String> ROUTER =
      Option.text(ROUTER_KEY, "", "The fitted router, which a run records for itself.");

  private static final Option<Integer> SERVERS =
      Option.integer(
          "paths.servers",
          0,
          Range.within(0, PathShape.MOST_PATHS),
          "Module servers, among which the modules are divided; 0 keeps them all at the"
              + " coordinator. If others can join the run, they join with `node --modules`.");
  private static final Option<Duration> PATIENCE =
      Option.duration(
          "paths.patience",
          "30s",
          Range.atLeast(0),
          "How long a run waits for a lost module server before it moves that one's modules to the"
              + " others, if they fit.");

  public static final Keys KEYS =
      new Keys()
          .section(
              "paths",
              "A mixture of paths through alternative modules (extensions/paths/README.md).")
          .add(MODULES, LAYERS, PREFIX, TURN, RESCALE, SERVERS, PATIENCE, ROUTER);

  public static PathsSection of(RunConfig config) {
    return config.section(PathsSection.class);
  }

  public static PathsSection read(SectionReader v) {
    Optional<PathShape> shape = shape(v);
    List<Integer> layers = v.get(LAYERS);
    if (shape.isPresent() && !layers.isEmpty() && layers.size() != shape.get().levels()) {
      throw v.invalid(LAYERS, "a number for each level of paths.modules = " + shape.get());
    }
    int servers = v.get(SERVERS);
    if (shape.isPresent() && servers > shape.get().modules()) {
      throw v.invalid(SERVERS, "at most one for each of the " + shape.get().modules() + " modules");
    }
    return new PathsSection(
        shape,
        layers,
        v.get(PREFIX).orElse(0),
        v.get(TURN),
        v.get(RESCALE),
        v.get(ROUTER),
        shape.isPresent() ? servers : 0,
        v.get(PATIENCE));
  }

  private static Optional<PathShape> shape(SectionReader v) {
    String text = v.get(MODULES);
    if (text.equals("off")) {
      return Optional.empty();
    }
    String expected =
        "the number of modules at each level, such as 2x2 or 1x4, for 2 to "
            + PathShape.MOST_PATHS
            + " paths; or off";
    try {
      return Optional.of(PathShape.parse(text))
          .filter(shape -> shape.paths() > 1)
          .map(Optional::of)
          .orElseThrow(() -> v.invalid(MODULES, expected));
    } catch (IllegalArgumentException e) {
      throw v.invalid(MODULES, expected);
    }
  }

  public boolean enabled() {
    return shape.isPresent();
  }

  /**
   * The keys of the module servers that the run starts itself, if it also starts its workers: none
   * if other machines can join.
   */
  public static List<String> localServers(RunConfig config) {

    boolean alone =
        config.network().cluster().host().equals("127.0.0.1")
            && config.network().cluster().join().isEmpty()
            && !config.network().gateway().open();
    return IntStream.range(0, alone ? of(config).servers() : 0)
        .mapToObj(i -> "modules-" + i)
        .toList();
  }
}
