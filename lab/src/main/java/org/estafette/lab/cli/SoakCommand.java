package org.estafette.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.auto.service.AutoService;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.estafette.actor.cli.CommandProvider;
import org.estafette.cli.process.ExitStatus;
import org.estafette.cli.process.InterruptHandler;
import org.estafette.cli.process.RunFailedException;
import org.estafette.lab.chaos.BadWorkerRun;
import org.estafette.lab.chaos.ChaosRun;
import org.estafette.lab.chaos.PeerChaosRun;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code estafette soak}: runs many small simulations under random faults and checks each against
 * Estafette's guarantees.
 */
@AutoService(CommandProvider.class)
@Command(
    name = "soak",
    description = {
      "Checks Estafette's invariants in many runs under random faults.",
      "Simulates many small runs under random faults (killed workers and servers, cut links, lost,"
          + " duplicated, delayed, corrupt and poisoned messages) and checks Estafette's invariants"
          + " in each: runs with a server, and runs without one for all relay and gossip methods."
          + " In runs of a third kind one worker computes garbage, and must not spoil the model"
          + " unnoticed. The same kind and seed always give the same run.",
      "With --minutes faults are injected into one real run instead: processes are killed and"
          + " stopped, messages lost, and its result is compared with that of the same run without"
          + " faults.",
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  estafette soak --runs 10000",
      "  estafette soak --runs 1 --seed 4711 --kind peers     repeat one run",
      "  estafette soak --minutes 10                          real processes",
    })
public final class SoakCommand implements Callable<Integer>, CommandProvider {
  private static final long LINE_NANOS = 2_000_000_000L;

  enum Kind {
    server,
    peers,
    workers,
    rewards,
    all
  }

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description = {
        "Runs with a server, without one (peers), with a bad worker (workers), with rewards, or all"
            + " for each seed: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}."
      })
  Kind kind = Kind.all;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Runs of each kind. Default: ${DEFAULT-VALUE}.")
  int runs = 1000;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "The first run's seed; later runs count up from it. Default: ${DEFAULT-VALUE}.")
  long seed;

  @Option(names = "--json", description = "Print the verdict as JSON.")
  boolean json;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Inject faults into real processes for this long, then run a baseline.")
  @Nullable Double minutes;

  @Option(
      names = "--mean-between",
      paramLabel = "SECONDS",
      description = "Mean time between faults, with --minutes. Default: ${DEFAULT-VALUE}.")
  double meanBetween = 4;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "New folder for the runs of --minutes. Default: one below runs/.")
  @Nullable Path out;

  private final SoakStatistics server = new SoakStatistics("server", "pushes applied");
  private final SoakStatistics peers = new SoakStatistics("peers", "rounds averaged");
  private final BadWorkerTable badWorkers = new BadWorkerTable();
  private final SoakStatistics rewards = new SoakStatistics("rewards", "pushes applied");
  private int done;

  @Override
  public String after() {
    return "fault";
  }

  @Override
  public Integer call() throws Exception {
    if (minutes != null && kind == Kind.rewards) {
      throw new ConfigException(
          "--kind rewards with --minutes (expected --runs; for real processes, give `train` both"
              + " --reward and --faults random)");
    }
    if (minutes != null) {
      return ProcessSoakRunner.run(minutes, meanBetween, seed, out, json);
    }
    if (runs < 1) {
      throw new ConfigException("--runs " + runs + " (expected >= 1)");
    }
    PrintStream to = json ? System.err : System.out;
    AtomicBoolean interrupted = new AtomicBoolean();
    InterruptHandler.onFirst(() -> interrupted.set(true));
    long next = System.nanoTime() + LINE_NANOS;
    for (; done < runs && !interrupted.get(); done++) {
      if (runs(Kind.server)) {
        server.add(ChaosRun.of(seed + done), to);
      }
      if (runs(Kind.peers)) {
        peers.add(PeerChaosRun.of(seed + done), to);
      }
      if (runs(Kind.workers)) {
        badWorkers.add(BadWorkerRun.of(seed + done), to);
      }
      if (runs(Kind.rewards)) {
        rewards.add(ChaosRun.withRewards(seed + done), to);
      }
      if (System.nanoTime() - next > 0) {
        next = System.nanoTime() + LINE_NANOS;
        to.println(
            Texts.format(
                "  %,d of %,d seeds, %,d faults, %,d bad runs",
                done + 1, runs, server.faults() + peers.faults() + rewards.faults(), bad()));
      }
    }
    print(to);
    if (json) {
      System.out.println(new ObjectMapper().writeValueAsString(verdict()));
    }
    if (bad() > 0) {
      throw new RunFailedException(
          bad() + " runs of " + done + " seeds violated an invariant or did not end; seeds above");
    }
    return (interrupted.get() ? ExitStatus.INTERRUPTED : ExitStatus.OK).code();
  }

  private boolean runs(Kind one) {
    return kind == one || kind == Kind.all;
  }

  private int bad() {
    return server.bad() + peers.bad() + badWorkers.bad() + rewards.bad();
  }

  private void print(PrintStream to) {
    to.printf(Locale.ROOT, "  seeds      %d … %d%n", seed, seed + done - 1);
    if (runs(Kind.server)) {
      to.printf(Locale.ROOT, "with a server: %,d runs%n", done);
      server.print("a new server took over", to);
    }
    if (runs(Kind.peers)) {
      to.printf(Locale.ROOT, "without a server: %,d runs%n", done);
      peers.print("a worker rejoined or joined late", to);
    }
    if (runs(Kind.workers)) {
      to.printf(Locale.ROOT, "with a bad worker: %,d runs%n", done);
      badWorkers.print(to);
    }
    if (runs(Kind.rewards)) {
      to.printf(Locale.ROOT, "with rewards: %,d runs%n", done);
      rewards.print("a new server took over", to);
    }
  }

  private Map<String, Object> verdict() {
    Map<String, Object> v = new LinkedHashMap<>();
    v.put("runs", done);
    v.put("first_seed", seed);
    if (runs(Kind.server)) {
      v.put("server", server.json("takeovers", "pushes_applied", "pushes_refused"));
    }
    if (runs(Kind.peers)) {
      v.put("peers", peers.json("joins", "rounds_averaged", "messages_refused"));
    }
    if (runs(Kind.workers)) {
      v.put("workers", badWorkers.json());
    }
    if (runs(Kind.rewards)) {
      v.put("rewards", rewards.json("takeovers", "pushes_applied", "pushes_refused"));
    }
    return v;
  }
}
