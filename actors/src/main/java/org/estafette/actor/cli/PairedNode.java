package org.estafette.actor.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.WholeNumber;
import org.estafette.actor.invitation.GatewayAddress;
import org.estafette.actor.invitation.Invitation;
import org.estafette.actor.invitation.Pairing;
import org.estafette.actor.machine.ConfiguredThreads;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code estafette node} on a paired machine: what it stores, and how it starts its nodes. */
final class PairedNode {
  /** The options that an owner sets once. */
  private static final Set<String> LIMITS =
      Set.of("--threads", "--workers", "--memory", "--device", "--engine", "--route");

  private final Path file = Pairing.file();
  private final Pairing pairing;
  private final List<String> options = new ArrayList<>();
  private final List<String> program;

  /**
   * Stores the pairing and the limits.
   *
   * @param line null to use the stored pairing
   * @param typed the options for each node, as {@link TypedOptions} has them
   * @param program the user's training program; may be empty
   */
  PairedNode(@Nullable Invitation line, List<String> typed, List<String> program)
      throws IOException {
    Map<String, String> limits = new HashMap<>();
    for (String option : typed) {
      String[] parts = option.split("=", 2);
      if (LIMITS.contains(parts[0])) {
        limits.put(parts[0], parts[1]);
      } else {
        options.add(option);
      }
    }
    Pairing former = Pairing.read(file).orElse(null);
    this.pairing =
        (line == null ? Objects.requireNonNull(former) : Pairing.with(line, former))
            .limited(limits);
    this.program = program.isEmpty() ? program : concat(List.of("--"), program);
    checkLimits();
    if (!pairing.equals(former)) {
      pairing.write(file);
    }
    if (former != null && !Arrays.equals(former.own().fingerprint(), pairing.own().fingerprint())) {
      System.err.println("  note      this replaces the pairing with " + where(former));
    }
  }

  /** The file may have been edited, and a wrong value would show only at the next run. */
  private void checkLimits() throws IOException {
    try {
      if (!LIMITS.containsAll(pairing.limits().keySet())) {
        throw new ConfigException(
            "unknown limits "
                + pairing.limits().keySet()
                + " (expected "
                + new TreeSet<>(LIMITS)
                + ")");
      }
      NodeCommand node = new NodeCommand();
      new CommandLine(node).parseArgs(limits().toArray(String[]::new));
      Map<String, String> settings = new HashMap<>();
      node.machine.addTo(settings);
      ConfigReader.read(null, settings);
    } catch (CommandLine.ParameterException | ConfigException e) {
      throw new ConfigException(file + ": " + e.getMessage());
    }
  }

  private List<String> limits() {
    return pairing.limits().entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).toList();
  }

  private static GatewayAddress where(Pairing pairing) {
    return pairing.own().addresses().getFirst();
  }

  /** The limits are left out, so that the service reads them from the file at each start. */
  ServiceUnit service() {
    return ServiceUnit.of(concat(concat(List.of("node"), options), program));
  }

  /**
   * Waits for runs until a signal arrives.
   *
   * @param key for its nodes; null if the options have one
   */
  int await(@Nullable String key, Path log) throws IOException, InterruptedException {
    List<String> command = ChildJvm.command(log, Main.class);
    command.addAll(command.size() - 1, cores()); // The last flag wins.
    command.addAll(List.of("node", "--waiting-parent=" + ProcessHandle.current().pid()));
    if (key != null) {
      command.add("--key=" + key);
    }
    command.addAll(concat(concat(limits(), options), program));
    WaitingNode node =
        new WaitingNode(
            pairing, file, new ProcessBuilder(command).inheritIO(), System.out::println);
    InterruptHandler.onFirst(node::leave);
    System.out.println("  pairing   " + file + "; from now on, `estafette node` is enough");
    if (!pairing.limits().isEmpty()) {
      System.out.println("  limits    " + String.join(" ", limits()).replace('=', ' '));
    }
    node.run();
    System.out.println("  stopped waiting");
    return ExitStatus.INTERRUPTED.code();
  }

  /** {@code --threads} is for each worker, and a node that saw all cores would start more. */
  private List<String> cores() {
    String threads = pairing.limits().get("--threads");
    if (threads == null) {
      return List.of();
    }
    long all =
        WholeNumber.parse(threads)
            * WholeNumber.parse(pairing.limits().getOrDefault("--workers", "1"));
    return all < ConfiguredThreads.processors()
        ? List.of("-XX:ActiveProcessorCount=" + all)
        : List.of();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
