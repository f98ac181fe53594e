package org.estafette.training.config.key;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Scope;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a section, in the order of the reference. Paths are below {@code estafette}. A
 * comment may have several lines.
 */
public final class Keys {
  /** A key with its default as HOCON; a section has no default. */
  private record Entry(@Nullable String literal, String comment) {}

  private static final Entry PLAIN_SECTION = new Entry(null, "");

  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final List<Option<?>> options = new ArrayList<>();
  private final Map<String, Scope> scopes = new HashMap<>();

  /** Declares who decides a key on a node, or the keys of a section that do not say otherwise. */
  public Keys scope(String path, Scope scope) {
    scopes.put(path, scope);
    return this;
  }

  /** The scope of a key: its own, or else that of its section. All else is the run's. */
  public Scope scopeOf(String path) {
    return path.isEmpty()
        ? Scope.RUN
        : Objects.requireNonNullElseGet(scopes.get(path), () -> scopeOf(parent(path)));
  }

  /** Describes a section. In one that gets no keys, users choose them. */
  public Keys section(String path, String comment) {
    return put(path, new Entry(null, comment));
  }

  public Keys add(Option<?>... options) {
    return add(List.of(options));
  }

  public Keys add(List<Option<?>> options) {
    options.forEach(option -> key(option.name(), option.literal(), option.meaning()));
    options.forEach(option -> option.scope().ifPresent(own -> scope(option.name(), own)));
    this.options.addAll(options);
    return this;
  }

  /** Adds the key that chooses a method, with a line on each. {@code Reference} adds options. */
  public Keys method(MethodKind<?> kind, String defaultName, String comment) {
    return key(kind.key(), quoted(defaultName), comment + "\n" + summaries(kind.methods()));
  }

  /** As {@link #method}, but only with their names, for methods that a page of the manual lists. */
  public Keys methodNames(MethodKind<?> kind, String defaultName, String comment) {
    String names = quoted(String.join("\", \"", kind.methods().names()));
    return key(kind.key(), quoted(defaultName), comment + "\n" + names + ".");
  }

  /** Adds a key whose default is given as HOCON. */
  public Keys key(String path, String literal, String comment) {
    return put(path, new Entry(literal, comment));
  }

  public Keys include(Keys other) {
    // A section that the other keys only lie in keeps its comment.
    other.entries.forEach(entries::putIfAbsent);
    options.addAll(other.options);
    scopes.putAll(other.scopes);
    return this;
  }

  /** The keys that were added as options. */
  public List<Option<?>> options() {
    return List.copyOf(options);
  }

  /** Whether there is such a key or section. */
  public boolean has(String path) {
    return entries.containsKey(path);
  }

  /** A line on each method. */
  public static String summaries(Methods<?> methods) {
    return methods.all().stream()
        .map(MethodProvider::methodInfo)
        .map(method -> quoted(method.name()) + ": " + method.summary())
        .collect(Collectors.joining("\n"));
  }

  /** A configuration file with all defaults and comments. */
  public String hocon() {
    Map<String, List<String>> children =
        entries.keySet().stream().collect(Collectors.groupingBy(Keys::parent));
    StringBuilder out = new StringBuilder("estafette {\n");
    write("", children, out);
    return out.append("}\n").toString();
  }

  private void write(String section, Map<String, List<String>> children, StringBuilder out) {
    for (String path : children.getOrDefault(section, List.of())) {
      Entry entry = Objects.requireNonNull(entries.get(path));
      entry
          .comment()
          .lines()
          .filter(line -> !line.isBlank())
          .forEach(line -> out.append("# ").append(line).append('\n'));
      out.append(path.substring(path.lastIndexOf('.') + 1));
      if (entry.literal() == null) {
        out.append(" {\n");
        write(path, children, out);
        out.append("}\n");
      } else {
        out.append(" = ").append(entry.literal()).append('\n');
      }
    }
  }

  private Keys put(String path, Entry entry) {
    String parent = parent(path);
    if (!parent.isEmpty() && !has(parent)) {
      put(parent, PLAIN_SECTION);
    }
    entries.put(path, entry);
    return this;
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('.')));
  }

  private static String quoted(String text) {
    return "\"" + text + "\"";
  }
}
