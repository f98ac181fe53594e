package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.estafette.algorithm.mailbox.MailboxProvider;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.Option;

/**
 * The reference configuration: every key with its default and a comment. It is {@code
 * estafette-reference.conf} with the registered methods of a key in place of each line {@code
 * # @methods KEY} (or {@code # @names KEY}, without their descriptions), and their options in place
 * of {@code # @options KEY}.
 */
final class Reference {
  private static final String TEMPLATE = template();
  private static final Config FIXED = ConfigFactory.parseString(TEMPLATE).getConfig("estafette");

  static final Config CONFIG = ConfigFactory.parseString(text());

  private Reference() {}

  /** The whole text as a valid configuration file. */
  static String text() {
    return TEMPLATE.lines().map(Reference::expanded).collect(Collectors.joining("\n"));
  }

  /** Whether a value is the reference's own, so that nobody has set it, not even to the same. */
  static boolean isOwn(Config all, String path) {
    ConfigValue own = CONFIG.getValue(path);
    return all.hasPath(path)
        && all.getValue(path).equals(own)
        && all.getValue(path).origin().equals(own.origin());
  }

  private static String template() {
    try (InputStream in = Reference.class.getResourceAsStream("/estafette-reference.conf")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The options that a kind's methods add to its section, by name. A method may also declare a key
   * that the section has anyway, such as {@code inner.rate}; that affects only runs that choose it.
   */
  static Map<String, List<Option<?>>> options(MethodKind<?> kind) {
    Map<String, List<Option<?>>> options = kind.methods().options();
    options.keySet().removeIf(name -> FIXED.hasPathOrNull(kind.section() + "." + name));
    return options;
  }

  /**
   * The chosen methods' own defaults: two methods may share an option but need different values.
   */
  static Config defaults(Config all) {
    StringBuilder own = new StringBuilder();
    for (MethodKind<?> kind : MethodKind.ALL) {
      String name = kind.registeredName(String.valueOf(all.getAnyRef("estafette." + kind.key())));
      if (kind == MethodKind.LOCAL_STEPS && name.equals("auto")) {
        name = "dylu"; // Or "fixed", which has no options.
      }
      kind.methods()
          .find(name)
          .ifPresent(chosen -> {
            for (Option<?> option : chosen.methodInfo().options()) {
              own.append(
                  String.format(
                      Locale.ROOT,
                      "estafette.%s.%s = %s\n",
                      kind.section(),
                      option.name(),
                      option.literal()));
            }
          });
    }
    return ConfigFactory.parseString(own.toString());
  }

  private static String expanded(String line) {
    String[] words = line.strip().split(" ");
    if (words.length != 3 || !words[1].startsWith("@")) {
      return line;
    }
    String indent = line.substring(0, line.indexOf('#'));
    if (words[2].equals("mailbox")) {
      return words[1].equals("@methods")
          ? names(indent, MethodKind.MAILBOXES)
          : mailboxOptions(indent);
    }
    MethodKind<?> kind = MethodKind.of(words[2]);
    return switch (words[1]) {
      case "@names" -> indent + "# \"" + String.join("\", \"", kind.methods().names()) + "\".";
      case "@methods" -> names(indent, kind.methods());
      default -> keys(indent, kind);
    };
  }

  private static String names(String indent, Methods<?> methods) {
    return methods.all().stream()
        .map(MethodProvider::methodInfo)
        .map(m -> indent + "# \"" + m.name() + "\": " + m.summary())
        .collect(Collectors.joining("\n"));
  }

  /** Only comments: each policy has a section of its own, in which any key is allowed. */
  private static String mailboxOptions(String indent) {
    List<String> lines = new ArrayList<>(List.of(describe("NAME", QueueOptions.CAPACITY)));
    for (MailboxProvider provider : MethodKind.MAILBOXES.all()) {
      MethodInfo policy = provider.methodInfo();
      policy.options().forEach(option -> lines.add(describe(policy.name(), option)));
    }
    return lines.stream().map(line -> indent + "# " + line).collect(Collectors.joining("\n"));
  }

  private static String describe(String section, Option<?> option) {
    return section + "." + option.name() + " = " + option.literal() + ": " + option.meaning();
  }

  private static String keys(String indent, MethodKind<?> kind) {
    List<String> lines = new ArrayList<>();
    options(kind)
        .forEach((name, declarations) -> {
          Option<?> common = declarations.getFirst();
          for (String meaning : declarations.stream().map(Option::meaning).distinct().toList()) {
            lines.add(indent + "# " + meaning);
            String users = users(kind, common, meaning);
            if (!users.isEmpty()) {
              lines.add(indent + "# " + users);
            }
          }
          lines.add(indent + name + " = " + common.literal());
        });
    return String.join("\n", lines);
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
}
