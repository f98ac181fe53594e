package org.estafette.training.config.section;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.SectionReader;

/** The keys that belong to no section with a record of its own. */
public final class RunKeys {
  public static final Option<String> NAME =
      Option.text("name", "run", "Part of the run folder's name.")
          .where("letters, digits, - and _", name -> name.matches("[A-Za-z0-9_-]+"));
  public static final Option<Long> SEED =
      Option.longInteger("seed", 1, Range.ANY, "Seeds all randomness; any integer.");
  public static final Option<String> STRATEGY =
      Option.text(
          "strategy",
          "async",
          "With a server: \"async\" (pushes are applied as they arrive) or \"sync\" (in rounds)."
              + " Without: \"relay\" (sums of models travel along a tree) or \"gossip\" (averages"
              + " with neighbours).");
  public static final String STRATEGY_OPTIONS = "strategy-options";
  public static final List<String> RECIPES =
      List.of("adaptive", "async-local-sgd", "diloco", "relay-sgd", "gossip");
  public static final Option<String> RECIPE =
      Option.choice(
          "recipe",
          RECIPES.getFirst(),
          RECIPES,
          "The defaults of a new run, from conf/recipes (docs/tuning.md): \"adaptive\", or the"
              + " published \"async-local-sgd\", \"diloco\", \"relay-sgd\" or \"gossip\".");
  public static final Option<String> TUNING =
      Option.choice(
          "tuning",
          "auto",
          List.of("auto", "on", "off"),
          "Whether rules choose optimizer, local steps and merging: \"on\" is the recipe adaptive,"
              + " and \"off\" async-local-sgd unless you name another. \"auto\": as in the"
              + " recipe.");
  public static final Option<Long> TOKENS =
      Option.longInteger(
          "tokens",
          2_000_000,
          Range.atLeast(1),
          "Length of the run, all workers together, in tokens of text or rows of features.");
  public static final Option<String> FOLDER =
      Option.text("run.folder", "runs", "Where run folders are created.").in(Scope.MACHINE);
  public static final Option<Boolean> TENSORBOARD =
      Option.flag("run.tensorboard", false, "Also write event files for TensorBoard.")
          .in(Scope.MACHINE);

  private RunKeys() {}

  /** A name with a dot is a class. Whether it can be used is checked when it is instantiated. */
  public static StrategyKind readStrategy(SectionReader v) {
    return v.get(STRATEGY).contains(".")
        ? StrategyKind.ASYNC
        : v.get(Option.choice(STRATEGY.name(), StrategyKind.ASYNC, ""));
  }
}
