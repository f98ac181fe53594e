package org.estafette.training.sweep;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;
import org.estafette.training.sweep.ExperimentDesign.Cell;

/** Reads the block {@code experiment} of a configuration. */
public record ExperimentFile(Path file, Config block) {
  private static final List<String> KEYS = List.of("variants", "grid", "seeds", "against");

  /** Empty if the file has no such block. */
  public static Optional<ExperimentFile> of(Path file) {
    return switch (HoconFile.parse(file, "configuration", "").root().get(ConfigReader.EXPERIMENT)) {
      case null -> Optional.empty();
      case ConfigValue value -> Optional.of(new ExperimentFile(file, section(value, "experiment")));
    };
  }

  /**
   * The trials. Whether a run can have their keys is not checked.
   *
   * @throws ConfigException if the block is malformed
   */
  public ExperimentDesign design(long firstSeed) throws IOException {
    for (String key : block.root().keySet()) {
      require(KEYS.contains(key), block.root(), "unknown key experiment." + key, "one of " + KEYS);
    }
    Config all =
        block.withFallback(
            ConfigFactory.parseString("variants {}, grid {}, seeds = 5, against = time"));
    int seeds = Integer.parseInt(word(all, "seeds", "[1-9][0-9]{0,3}", "their number, 1 … 9999"));
    String against = word(all, "against", String.join("|", Curves.AXES), "time, steps or tokens");
    ConfigObject variants = section(all.getValue("variants"), "experiment.variants").root();
    List<Cell> cells = new ArrayList<>();
    int most = Budget.MAX_TRIALS / seeds;
    for (String name : variants.isEmpty() ? List.of("base") : inOrder(variants)) {
      Config own =
          section(variants.getOrDefault(name, ConfigFactory.empty().root()), "the variant " + name);
      Map<String, ConfigValue> keys = keys(own.withoutPath("grid").root(), name);
      Map<String, ConfigValue> grid = keys(all.getValue("grid"), "experiment.grid");
      grid.keySet().removeAll(keys.keySet());
      if (own.hasPath("grid")) {
        grid.putAll(keys(own.getValue("grid"), "the grid of " + name));
      }
      List<String> twice = grid.keySet().stream().filter(keys::containsKey).toList();
      require(
          twice.isEmpty(), own.root(), name + " sets and lists " + twice, "only one of the two");
      points(grid).limit(most + 1L).forEach(point -> cells.add(cell(name, keys, point)));
      require(
          cells.size() <= most, block.root(), "too many trials", "at most " + Budget.MAX_TRIALS);
    }
    return new ExperimentDesign(cells, firstSeed, seeds, against);
  }

  private static Cell cell(
      String variant, Map<String, ConfigValue> keys, Map<String, ConfigValue> point) {
    Map<String, String> all = new TreeMap<>();
    Map<String, String> grid = new TreeMap<>();
    Stream.of(keys, point).forEach(map -> map.forEach((key, value) -> all.put(key, text(value))));
    point.forEach((key, value) -> grid.put(key, shown(value)));
    return new Cell(variant, all, grid);
  }

  private static String word(Config all, String key, String form, String expected) {
    String word = text(all.getValue(key));
    require(word.matches(form), all.getValue(key), "experiment." + key + " = " + word, expected);
    return word;
  }

  /** Every combination of the lists' values. */
  private static Stream<Map<String, ConfigValue>> points(Map<String, ConfigValue> grid) {
    Stream<Map<String, ConfigValue>> points = Stream.of(Map.of());
    for (Map.Entry<String, ConfigValue> axis : grid.entrySet()) {
      List<ConfigValue> values = axis.getValue() instanceof ConfigList list ? list : List.of();
      require(
          !values.isEmpty()
              && values.stream().map(ExperimentFile::shown).distinct().count() == values.size(),
          axis.getValue(),
          "the grid has " + axis.getKey() + " = " + text(axis.getValue()),
          "a list of different values, such as [0.1, 0.3]");
      points =
          points.flatMap(point ->
              values.stream()
                  .map(value -> {
                    Map<String, ConfigValue> longer = new TreeMap<>(point);
                    longer.put(axis.getKey(), value);
                    return longer;
                  }));
    }
    return points;
  }

  /** A variant may include a whole configuration, and its own keys then take precedence. */
  private static Map<String, ConfigValue> keys(ConfigValue value, String what) {
    Config own = section(value, what);
    Map<String, ConfigValue> keys = new TreeMap<>();
    Stream.of(own.withOnlyPath("estafette"), own.withoutPath("estafette").atKey("estafette"))
        .flatMap(tree -> Settings.of(tree, Source.USER).all())
        .forEach(setting -> keys.put(setting.key(), setting.value()));
    String expected = "none: experiment.seeds is their number, and estafette.seed the first";
    require(!keys.containsKey("seed"), value, what + " has a seed", expected);
    return keys;
  }

  /** The parser keeps no order, so each name is looked up where the text nests it least deeply. */
  private List<String> inOrder(ConfigObject variants) throws IOException {
    String text =
        UnicodeText.decode(Files.readAllBytes(file))
            .replaceAll("(\"(?:\\\\.|[^\"\\\\\n])*+\")|(#|//).*", "$1")
            .replaceFirst("(?s).*?\\bvariants\\b", "");
    Comparator<Integer> byDepth =
        Comparator.comparingInt(
            at -> text.chars().limit(at).map(c -> c == '{' ? 1 : c == '}' ? -1 : 0).sum());
    Function<String, Integer> place =
        name ->
            Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "\"?\\s*[{=:.]")
                .matcher(text)
                .results()
                .map(MatchResult::start)
                .min(byDepth)
                .orElse(-1);
    return variants.keySet().stream()
        .sorted(
            Comparator.comparing(place)
                .thenComparing(name -> variants.getOrDefault(name, variants).origin().lineNumber()))
        .toList();
  }

  /** As it was written, unless it needs quotes. */
  private static String text(ConfigValue value) {
    String json = value.render(ConfigRenderOptions.concise());
    return json.matches("(?!null$)\"?[\\w.+-]+\"?") ? value.atKey("v").getString("v") : json;
  }

  /** A text is shown without its quotes, unless it would be invisible or break a line. */
  private static String shown(ConfigValue value) {
    return value.unwrapped() instanceof String words && !words.isBlank() && words.matches("\\P{C}+")
        ? words
        : text(value);
  }

  private static Config section(ConfigValue value, String what) {
    require(value instanceof ConfigObject, value, what + " is " + text(value), "keys in { … }");
    return ((ConfigObject) value).toConfig();
  }

  private static void require(boolean holds, ConfigValue where, String seen, String expected) {
    if (!holds) {
      throw new ConfigException(
          where.origin().description() + ": " + seen + " (expected " + expected + ")");
    }
  }
}
