package org.estafette.cli.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A command's options as they were typed, for passing them on to another process. */
public final class TypedOptions {
  private TypedOptions() {}

  /** One word for each: {@code --name} or {@code --name=value}. */
  public static List<String> except(Set<String> names, @Nullable CommandSpec spec) {
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option :
        Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptionsSet()) {
      String name = option.longestName();
      if (names.contains(name)) {
        continue;
      }
      if (option.arity().max() == 0) {
        arguments.add(name);
      } else {
        option.originalStringValues().forEach(value -> arguments.add(name + "=" + value));
      }
    }
    return arguments;
  }
}
