package org.estafette.training.config.rule;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.reference.DeclaredKeys;
import org.estafette.training.config.reference.Reference;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.ConfigException;

/**
 * Gives a new run the defaults of its recipe, a file in {@code conf/recipes}. These rules come
 * before all others, so that those see the recipe's values.
 */
final class Recipes {
  private static final String RECIPE = RunKeys.RECIPE.name();
  private static final String TUNING = RunKeys.TUNING.name();
  private static final String STRATEGY = RunKeys.STRATEGY.name();

  static final List<Rule> ALL =
      Rule.when(
          Draft::isNew,
          Stream.concat(
                  Stream.of(
                      Rule.choose(
                          RECIPE,
                          "async-local-sgd",
                          run -> run.is(TUNING, "off"),
                          "tuning = off stands for this recipe")),
                  RunKeys.RECIPES.stream().flatMap(Recipes::rules))
              .toList());

  private Recipes() {}

  /** The keys of a recipe, without {@code estafette.}. */
  static Config read(String name) {
    return ConfigFactory.parseResources(
            Recipes.class, name + ".conf", ConfigParseOptions.defaults().setAllowMissing(false))
        .getConfig("estafette");
  }

  /** A recipe's value that equals the default leaves its key open for the later rules. */
  private static Stream<Rule> rules(String name) {
    Config recipe = read(name);
    return recipe.entrySet().stream()
        .filter(e -> !e.getValue().equals(Reference.CONFIG.getValue(ROOT + e.getKey())))
        .sorted(Map.Entry.comparingByKey())
        .map(e ->
            Rule.replace(
                e.getKey(),
                run -> run.is(RECIPE, name) && fills(run, name, recipe, e.getKey()),
                _ -> e.getValue().unwrapped(),
                "the recipe " + name + " has this value"));
  }

  private static boolean fills(Draft run, String name, Config recipe, String key) {
    if (key.equals(TUNING) && run.is(TUNING, "auto")) {
      return true;
    }
    if (run.isOpen(key)) {
      return DeclaredKeys.KINDS.stream()
          .noneMatch(kind -> key.startsWith(kind.section() + ".") && isReplaced(kind, run, recipe));
    }
    ConfigValue own = recipe.getValue(key);
    if (key.equals(TUNING) || key.equals(STRATEGY)) {
      String given = run.values().get(key.equals(TUNING) ? RunKeys.TUNING : RunKeys.STRATEGY);
      if (!given.equalsIgnoreCase(String.valueOf(own.unwrapped()))) {
        throw ConfigException.formatted(
            "%s = %s with recipe = %s (expected %s, as in that recipe); leave out one of the"
                + " two",
            key, given, name, own.unwrapped());
      }
    }
    return false;
  }

  /** Whether the user names another method, which the recipe's options are not meant for. */
  private static boolean isReplaced(MethodKind<?> kind, Draft run, Config recipe) {
    return recipe.hasPath(kind.key())
        && run.isGiven(kind.key())
        && !run.is(kind.key(), recipe.getString(kind.key()));
  }
}
