package org.estafette.format.model;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Finds the modules that an adapter's configuration means, by the rules of Python's peft. A module
 * has a name such as {@code model.layers.0.self_attn.q_proj}.
 */
final class ModuleNames {
  private static final String TARGETS = "target_modules";
  private static final String LAYERS = "layers_to_transform";
  private static final String ALL_LINEAR = "all-linear";

  private final ConfigJson c;
  private final List<String> defaultTargets;

  ModuleNames(ConfigJson config, boolean gpt2) {
    this.c = config;
    this.defaultTargets = gpt2 ? List.of("c_attn") : List.of("q_proj", "v_proj");
  }

  static String of(String tensor) {
    return tensor.replaceFirst("\\.(weight|bias)$", "");
  }

  static boolean endsWithAny(String module, List<String> names) {
    return names.stream().anyMatch(name -> ("." + module).endsWith("." + name));
  }

  /** Whether a module, or one that contains it, is trained in full. */
  boolean isSaved(String module) {
    return c.strings("modules_to_save").stream()
        .anyMatch(name -> ("." + module + ".").contains("." + name + "."));
  }

  /**
   * Whether a matrix gets a low-rank adapter.
   *
   * @param inBlock false for embeddings and the output matrix
   */
  boolean isTarget(String module, boolean inBlock) {
    if (matches("exclude_modules", module)) {
      return false;
    }
    List<String> targets = c.has(TARGETS) ? c.strings(TARGETS) : defaultTargets;
    if (targets.size() == 1 && targets.getFirst().equalsIgnoreCase(ALL_LINEAR)) {
      return inBlock;
    }
    if (c.isText(TARGETS)) {
      return matches(TARGETS, module);
    }
    return targets.contains(module) || (endsWithAny(module, targets) && inChosenLayer(module));
  }

  /** A string is a regular expression for the whole name; a list has ends of names. */
  private boolean matches(String key, String module) {
    return c.isText(key)
        ? regex(key, c.string(key, "")).matcher(module).matches()
        : endsWithAny(module, c.strings(key));
  }

  private boolean inChosenLayer(String module) {
    List<String> layers = c.strings(LAYERS);
    if (layers.isEmpty()) {
      return true;
    }
    List<String> lists = c.isSet("layers_pattern") ? c.strings("layers_pattern") : List.of("[^.]*");
    for (String list : lists) {
      Matcher layer =
          regex("layers_pattern", "(?:^|\\.)" + list + "\\.(?<n>\\d+)\\.").matcher(module);
      if (layer.find()) {
        return layers.contains(layer.group("n"));
      }
    }
    return false;
  }

  /** The first key of rank_pattern or alpha_pattern that means a module; else its own name. */
  String key(String section, String module) {
    return c.section(section).keys().stream()
        .filter(key -> regex(section, "(.*\\.)?(" + key + ")").matcher(module).matches())
        .findFirst()
        .orElse(module);
  }

  private Pattern regex(String key, String python) {
    try {
      return Pattern.compile(python.replace("(?P<", "(?<"));
    } catch (PatternSyntaxException e) {
      throw c.unsupported(key, "a regular expression: " + e.getDescription());
    }
  }
}
