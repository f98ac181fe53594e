package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.estafette.notice.Texts;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.setting.Settings;

/**
 * The reference configuration: every key with its default and a comment. It is generated from the
 * {@linkplain DeclaredKeys#OF_SECTIONS keys of the sections} and the options of the registered
 * methods.
 */
public final class Reference {
  /** Cached by the names of the chosen methods, as a run asks for them hundreds of times. */
  private static final Map<List<String>, Config> DEFAULTS = new ConcurrentHashMap<>();

  private static final Map<List<String>, Config> ALL_DEFAULTS = new ConcurrentHashMap<>();

  private static final Keys KEYS = withMethods();

  public static final Config CONFIG = ConfigFactory.parseString(KEYS.hocon());

  private Reference() {}

  private static Keys withMethods() {
    Keys keys = new Keys().include(DeclaredKeys.OF_SECTIONS);
    for (MethodKind<?> kind : DeclaredKeys.KINDS) {
      Scope ofKind = keys.scopeOf(kind.key());
      kind.options(DeclaredKeys.OF_SECTIONS)
          .forEach((name, declarations) -> {
            String path = kind.section() + "." + name;
            Option<?> first = declarations.getFirst();
            keys.key(path, first.literal(), comment(kind, declarations));
            keys.scope(path, first.scope().orElse(ofKind));
          });
      keys.section(kind.ownSection(), "For a class of your own.").scope(kind.ownSection(), ofKind);
    }
    return keys;
  }

  /** Who decides a key on a node; the key is without {@code estafette.}. */
  public static Scope scope(String key) {
    return KEYS.scopeOf(key);
  }

  /**
   * The chosen methods' own defaults: two methods may share an option but need different values.
   */
  public static Config defaults(Config all) {
    return DEFAULTS.computeIfAbsent(methods(all), Reference::defaultsOf);
  }

  /** The chosen methods' own defaults, and the reference's default for every other key. */
  public static Config allDefaults(Config given) {
    return ALL_DEFAULTS.computeIfAbsent(methods(given), _ -> defaults(given).withFallback(CONFIG));
  }

  /** Expands short forms, and gives every open key its default. */
  public static Settings withDefaults(Settings chosen) {
    // A rule may have chosen another method, whose options have other names.
    Settings own = ChosenMethods.underOwnNames(chosen, chosen.tree());
    return own.withValues(ShortForms.expand(own.tree(), "s").withFallback(allDefaults(own.tree())));
  }

  private static List<String> methods(Config given) {
    List<String> names = new ArrayList<>();
    for (MethodKind<?> kind : DeclaredKeys.KINDS) {
      String name = chosen(kind, given);
      if (kind == MethodKind.LOCAL_STEPS && name.equals("auto")) {
        name = "dylu"; // Or "fixed", which has no options.
      }
      names.add(kind.methods().find(name).isPresent() ? name : "");
    }
    return names;
  }

  private static Config defaultsOf(List<String> names) {
    StringBuilder own = new StringBuilder();
    for (int i = 0; i < names.size(); i++) {
      MethodKind<?> kind = DeclaredKeys.KINDS.get(i);
      for (Option<?> option : kind.optionsOf(names.get(i))) {
        own.append(
            Texts.format(
                "estafette.%s.%s = %s\n", kind.section(), option.name(), option.literal()));
      }
    }
    return ConfigFactory.parseString(own.toString());
  }

  /** Each meaning that methods give an option, and which methods these are. */
  private static String comment(MethodKind<?> kind, List<Option<?>> declarations) {
    return declarations.stream()
        .map(Option::meaning)
        .distinct()
        .map(meaning -> meaning + "\n" + users(kind, declarations.getFirst(), meaning))
        .collect(Collectors.joining("\n"));
  }

  /**
   * The methods for which the option has that meaning, with their defaults if these differ. Empty
   * if all have it, or if its name says so, as in {@code gpt.layers}.
   */
  private static String users(MethodKind<?> kind, Option<?> option, String meaning) {
    List<String> users = new ArrayList<>();
    for (MethodProvider provider : kind.methods().all()) {
      MethodInfo method = provider.methodInfo();
      if (option.name().startsWith(method.name() + ".")) {
        return "";
      }
      for (Option<?> own : method.options()) {
        if (own.name().equals(option.name()) && own.meaning().equals(meaning)) {
          boolean same = own.literal().equals(option.literal());
          users.add(method.name() + (same ? "" : " (" + own.literal() + ")"));
        }
      }
    }
    List<String> others = new ArrayList<>(kind.methods().names());
    users.forEach(user -> others.remove(user.replaceFirst(" \\(.*", "")));
    if (others.isEmpty()) {
      users.removeIf(user -> !user.endsWith(")"));
      return users.isEmpty() ? "" : "Other defaults: " + String.join(", ", users) + ".";
    }
    boolean most = others.size() < users.size() && users.stream().noneMatch(u -> u.endsWith(")"));
    return (most ? "Not for " : "For ") + String.join(", ", most ? others : users) + ".";
  }

  /** The name of the method of that kind that a configuration chooses, or of the default one. */
  static String chosen(MethodKind<?> kind, Config config) {
    String path = Settings.ROOT + kind.key();
    Config from = config.hasPath(path) ? config : CONFIG;
    return kind.registeredName(String.valueOf(from.getAnyRef(path)));
  }
}
