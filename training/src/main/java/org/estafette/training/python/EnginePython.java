package org.estafette.training.python;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.estafette.cache.Cache;
import org.estafette.cache.UserCache;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.estafette.platform.Tools;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.setting.ConfigException;

/** Finds a Python with the libraries of the PyTorch engine, or offers to install one. */
public final class EnginePython {
  /** Names the only Python to use; a system property of the same name wins. */
  public static final String VARIABLE = "ESTAFETTE_PYTHON";

  /** What a run is told of a node that has none, in place of {@link Found#whyNone}. */
  public static final String MISSING =
      "it needs the PyTorch engine, which `estafette engine install` gets";

  /** The wheel's launcher sets it to the Python that runs it. */
  private static final String LAUNCHER = "ESTAFETTE_LAUNCHER_PYTHON";

  private static volatile BiPredicate<String, Boolean> offer = (_, _) -> false;
  private static volatile Map<String, String> variables = System.getenv();

  /** All Pythons that a search has looked at, in its order. */
  public record Found(List<Interpreter> seen) {
    /** Those that have the libraries, with untested versions last. */
    public List<Interpreter> usable() {
      return seen.stream()
          .filter(Interpreter::isUsable)
          .sorted(Comparator.comparing(Interpreter::isUntested))
          .toList();
    }

    /** The same, but on a machine with a GPU those whose build is only for the CPU come last. */
    public List<Interpreter> ranked() {
      boolean gpu = !Gpus.forTraining().isEmpty();
      return usable().stream()
          .sorted(
              Comparator.comparing(
                  python -> gpu && python.versions().getOrDefault("torch", "").endsWith("+cpu")))
          .toList();
    }

    /** For a search without a usable one: what was looked at, what it lacks, and the remedy. */
    public String whyNone() {
      String looked =
          seen.isEmpty()
              ? "there is no Python in an active environment or on the PATH"
              : seen.stream().map(Interpreter::describe).collect(Collectors.joining("; "));
      return Texts.format(
          "the PyTorch engine is not installed: %s. `estafette engine install` installs it, or %s"
              + " names a Python that has the libraries",
          looked, VARIABLE);
    }
  }

  private EnginePython() {}

  /**
   * Looks anew, which starts each Python for a moment. Our own environments then stay in the cache
   * while this process runs.
   *
   * @throws ConfigException if {@link #VARIABLE} names one that cannot be used
   */
  public static Found find() {
    return find(Platform.current().tools(environment(variables)), UserCache.get());
  }

  /** Has {@link #find} look in that environment from now on. */
  static void lookIn(Map<String, String> environment) {
    variables = environment;
  }

  static Map<String, String> environment(Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    Optional.ofNullable(System.getProperty(VARIABLE)).ifPresent(p -> environment.put(VARIABLE, p));
    return environment;
  }

  static Found find(Tools tools, Cache cache) {
    Optional<String> named = set(tools, VARIABLE);
    if (named.isPresent()) {
      return new Found(List.of(named(tools, named.get())));
    }
    Map<Path, Interpreter> byFolder = new LinkedHashMap<>();
    for (String variable : List.of("VIRTUAL_ENV", "CONDA_PREFIX")) {
      set(tools, variable)
          .ifPresent(f -> add(byFolder, tools, tools.pythonIn(Path.of(f)), variable));
    }
    set(tools, LAUNCHER).ifPresent(p -> add(byFolder, tools, Path.of(p), "runs this command"));
    tools.python().ifPresent(python -> add(byFolder, tools, python, "on the PATH"));
    List<Interpreter> seen = new ArrayList<>(byFolder.values());
    for (EngineFolder own : EngineFolder.complete(cache)) {
      cache.keepEngine(own.path());
      seen.add(own.probe(tools));
    }
    return new Found(List.copyOf(seen));
  }

  private static Optional<String> set(Tools tools, String variable) {
    return tools.variable(variable).filter(value -> !value.isEmpty());
  }

  /** The folder tells environments apart, since their interpreters link to the same file. */
  private static void add(Map<Path, Interpreter> byFolder, Tools tools, Path path, String source) {
    Path python = path.toAbsolutePath();
    byFolder.computeIfAbsent(
        python.normalize().resolveSibling(""), _ -> Interpreter.probe(tools, python, source));
  }

  /** The value is an interpreter, the name of one on the PATH, or the folder of an environment. */
  private static Interpreter named(Tools tools, String value) {
    Path given = Path.of(value);
    Path python =
        Files.isDirectory(given)
            ? tools.pythonIn(given)
            : given.getParent() == null ? tools.find(value).orElse(given) : given;
    Interpreter found = Interpreter.probe(tools, python.toAbsolutePath(), VARIABLE);
    if (!found.isUsable()) {
      String libraries =
          Library.ALL.stream().map(Library::requirement).collect(Collectors.joining(" "));
      throw PlainCause.attach(
          ConfigException.formatted(
              "%s; expected a Python with %s. Install these there, or unset %s and run `estafette"
                  + " engine install`",
              found.describe(), libraries, VARIABLE),
          "the Python that it has chosen for PyTorch cannot be used");
    }
    return found;
  }

  /**
   * Asks the user whether to install the engine, and installs it, which takes minutes. Any thread
   * may call it. Unless a command in a terminal has called {@link #offerThrough}, nobody is asked.
   *
   * @param why a sentence without its full stop, such as "this machine has an RTX 4060"
   * @param required whether the run cannot do without it
   * @return whether our own environment is there now, so that {@link #find} should look again
   */
  public static boolean offer(String why, boolean required) {
    return offer.test(why, required);
  }

  /** Lets a dialogue answer {@link #offer}. */
  public static void offerThrough(BiPredicate<String, Boolean> dialogue) {
    offer = dialogue;
  }
}
