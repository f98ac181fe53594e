package org.estafette.actor.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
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
  static final Config CONFIG = ConfigFactory.parseString(text());

  private Reference() {}

  /** The whole text as a valid configuration file. */
  static String text() {
    try (InputStream in = Reference.class.getResourceAsStream("/estafette-reference.conf")) {
      String template =
          new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return template.lines().map(Reference::expanded).collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The chosen methods' own defaults: two methods may share an option but need different values.
   */
  static Config defaults(Config all) {
    StringBuilder own = new StringBuilder();
    for (MethodKind<?> kind : MethodKind.ALL) {
      String name = String.valueOf(all.getAnyRef("estafette." + kind.key()));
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
      return names(indent, MethodKind.MAILBOXES);
    }
    MethodKind<?> kind = MethodKind.of(words[2]);
    return switch (words[1]) {
      case "@names" -> indent + "# \"" + String.join("\", \"", kind.methods().names()) + "\".";
      case "@methods" -> names(indent, kind.methods());
      default -> options(indent, kind);
    };
  }

  private static String names(String indent, Methods<?> methods) {
    return methods.all().stream()
        .map(MethodProvider::methodInfo)
        .map(m -> indent + "# \"" + m.name() + "\": " + m.summary())
        .collect(Collectors.joining("\n"));
  }

  private static String options(String indent, MethodKind<?> kind) {
    List<String> lines = new ArrayList<>();
    for (Option<?> option : kind.methods().options()) {
      lines.add(indent + "# " + option.meaning());
      String users = users(kind, option);
      if (!users.isEmpty()) {
        lines.add(indent + "# " + users);
      }
      lines.add(indent + option.name() + " = " + option.literal());
    }
    return String.join("\n", lines);
  }

  /**
   * The methods that have the option, with their defaults if these differ. Empty if all have it, or
   * if its name says so, as in {@code gpt.layers}.
   */
  private static String users(MethodKind<?> kind, Option<?> option) {
    List<String> users = new ArrayList<>();
    for (MethodProvider provider : kind.methods().all()) {
      MethodInfo method = provider.methodInfo();
      if (option.name().startsWith(method.name() + ".")) {
        return "";
      }
      for (Option<?> own : method.options()) {
        if (own.name().equals(option.name())) {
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
