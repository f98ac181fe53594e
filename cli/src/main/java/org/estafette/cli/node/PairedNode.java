package org.estafette.cli.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.actor.cluster.LocalFacts;
import org.estafette.cache.UserCache;
import org.estafette.cli.options.TypedOptions;
import org.estafette.cli.process.ChildJvm;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.notice.Notice;
import org.estafette.notice.Notices;
import org.estafette.platform.Flock;
import org.estafette.platform.Platform;
import org.estafette.training.config.Request;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.WholeNumber;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Pairing;
import org.estafette.training.machine.ConfiguredThreads;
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
  private final boolean hasWorkers;

  /**
   * Stores the pairing and the limits.
   *
   * @param line null to use the stored pairing
   * @param typed the options for each node, as {@link TypedOptions} has them
   * @param program the user's training program; may be empty
   */
  PairedNode(
      @Nullable Invitation line, List<String> typed, List<String> program, boolean hasWorkers)
      throws IOException {
    this.hasWorkers = hasWorkers;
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
    check(pairing.limits());
    if (!pairing.equals(former)) {
      pairing.write(file);
    }
    if (former != null && !former.isWith(pairing.own())) {
      System.err.println(Notice.note("this replaces the pairing with " + where(former)).indented());
    }
  }

  /** Checks the limits, because the file may have been edited. */
  private void check(Map<String, String> limits) throws IOException {
    try {
      if (!LIMITS.containsAll(limits.keySet())) {
        throw new ConfigException(
            "unknown limits " + limits.keySet() + " (expected " + new TreeSet<>(LIMITS) + ")");
      }
      NodeCommand node = new NodeCommand();
      new CommandLine(node).parseArgs(words(limits).toArray(String[]::new));
      Request.of(node.machine.settings()).resolve();
    } catch (CommandLine.ParameterException | ConfigException e) {
      throw new ConfigException(file + ": " + e.getMessage());
    }
  }

  /** All limits but the route are those of workers. */
  private List<String> words(Map<String, String> limits) {
    return limits.entrySet().stream()
        .filter(e -> hasWorkers || e.getKey().equals("--route"))
        .map(e -> e.getKey() + "=" + e.getValue())
        .toList();
  }

  private static GatewayAddress where(Pairing pairing) {
    return pairing.own().addresses().getFirst();
  }

  /** The limits are left out, so that the service reads them from the file at each start. */
  ServiceUnit service() {
    return ServiceUnit.of(concat(concat(List.of("node"), options), program));
  }

  /** Waits for runs until a signal arrives. {@code key} is null if the options have one. */
  int await(@Nullable String key, Path log) throws IOException, InterruptedException {
    Path jar = Path.of(System.getProperty("java.class.path").split(File.pathSeparator, 2)[0]);
    long installed = jar.toFile().lastModified();
    WaitingNode.Nodes nodes =
        limits -> {
          if (jar.toFile().lastModified() != installed) {
            throw new RunFailedException(
                "Estafette was replaced while this node was waiting; start the node again");
          }
          return new ProcessBuilder(command(key, log, limits)).inheritIO();
        };
    WaitingNode node = new WaitingNode(file, nodes, Notices.printer(System.out));
    InterruptHandler.onFirst(node::leave);
    System.out.println("  pairing   " + file + "; from now on, `estafette node` is enough");
    if (!words(pairing.limits()).isEmpty()) {
      System.out.println(
          "  limits    " + String.join(" ", words(pairing.limits())).replace('=', ' '));
    }
    try (Flock alone = tryLock()) {
      if (alone == null) {
        System.out.println(
            Notice.caution(
                    "another node is waiting on this machine, and has these limits from its"
                        + " next run on; both will join, unless you end one")
                .indented());
      }
      node.run();
    }
    System.out.println("  stopped waiting");
    return ExitStatus.INTERRUPTED.code();
  }

  /** The lock is named after the machine, because several may share a home folder. */
  private @Nullable Flock tryLock() throws IOException {
    Path lock = file.resolveSibling(UserCache.key(List.of(LocalFacts.hostName())) + ".lock");
    Files.write(lock, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return Platform.current().files().tryLock(lock);
  }

  private List<String> command(@Nullable String key, Path log, Map<String, String> limits)
      throws IOException {
    if (!limits.equals(pairing.limits())) {
      check(limits);
    }
    List<String> command = ChildJvm.command(log, ChildJvm.MAIN);
    command.addAll(command.size() - 1, cores(limits)); // The last flag wins.
    command.addAll(List.of("node", "--waiting-parent=" + ProcessHandle.current().pid()));
    if (key != null) {
      command.add("--key=" + key);
    }
    return concat(concat(command, words(limits)), concat(options, program));
  }

  /** {@code --threads} is for each worker, and a node that saw all cores would start more. */
  private static List<String> cores(Map<String, String> limits) {
    String threads = limits.get("--threads");
    if (threads == null) {
      return List.of();
    }
    long all =
        WholeNumber.parse(threads) * WholeNumber.parse(limits.getOrDefault("--workers", "1"));
    return all < ConfiguredThreads.processors()
        ? List.of("-XX:ActiveProcessorCount=" + all)
        : List.of();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
