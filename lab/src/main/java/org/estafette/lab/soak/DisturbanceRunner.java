package org.estafette.lab.soak;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.estafette.notice.Texts;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** Applies a plan of disturbances to a run, and measures how long the server is unavailable. */
final class DisturbanceRunner {
  private final LaunchedRun run;
  private final ManagementProbe probe;
  private final LaunchedProcesses processes;
  private final Consumer<String> message;
  private final Set<ProcessHandle> seen = new HashSet<>();
  private final TreeMap<String, Integer> done = new TreeMap<>();
  private final TreeMap<Integer, Integer> workerDeaths = new TreeMap<>();
  private final List<Double> recoveries = new ArrayList<>();
  private int serverDeaths;
  private int missed;
  private String id = "";

  /** The last death of the server, until a successor has taken over. */
  private @Nullable Death pendingDeath;

  private record Death(long nanos, long pid) {}

  DisturbanceRunner(LaunchedRun run, ManagementProbe probe, Consumer<String> message) {
    this.run = run;
    this.probe = probe;
    this.processes = new LaunchedProcesses(run.handle());
    this.message = message;
  }

  /**
   * Waits until the run applies pushes; false if it ends first or takes longer than {@code
   * seconds}.
   */
  boolean awaitProgress(long seconds) throws InterruptedException {
    long until = System.nanoTime() + seconds * 1_000_000_000L;
    while (run.alive() && System.nanoTime() - until < 0) {
      Optional<JsonNode> status = probe.status();
      if (status.isPresent() && status.get().path("version").asLong() > 0) {
        id = status.get().path("run").asText();
        return true;
      }
      Thread.sleep(200);
    }
    return false;
  }

  /** Applies the plan; returns early if the run ends. */
  void apply(List<RandomDisturbances.Timed> plan) throws IOException, InterruptedException {
    long began = System.nanoTime();
    for (RandomDisturbances.Timed next : plan) {
      while (run.alive() && (System.nanoTime() - began) / 1e9 < next.at()) {
        poll();
        Thread.sleep(50);
      }
      if (!run.alive()) {
        return;
      }
      String missing = apply(next.what());
      if (missing == null) {
        done.merge(next.what().kind(), 1, Integer::sum);
      } else {
        missed++;
      }
      String skipped = missing == null ? "" : "skipped, " + missing + ": ";
      message.accept(Texts.format("  %6.1f s  %s%s", next.at(), skipped, next.what().describe()));
    }
  }

  /** Waits for a successor of a dead server; returns whether there is a server again. */
  boolean awaitRecovery(long seconds) throws InterruptedException {
    long until = System.nanoTime() + seconds * 1_000_000_000L;
    while (run.alive() && pendingDeath != null && System.nanoTime() - until < 0) {
      poll();
      Thread.sleep(50);
    }
    return pendingDeath == null;
  }

  /** Null if the disturbance was applied, otherwise the reason why not. */
  private @Nullable String apply(Disturbance what) throws IOException, InterruptedException {
    return switch (what) {
      case Disturbance.KillWorker k -> {
        Optional<ProcessHandle> worker = processes.worker(k.worker());
        worker.ifPresent(LaunchedProcesses::kill);
        worker.ifPresent(w -> workerDeaths.merge(k.worker(), 1, Integer::sum));
        yield worker.isPresent() ? null : "its replacement has not started yet";
      }
      case Disturbance.KillServer k -> {
        Optional<ProcessHandle> server = server();
        if (server.isEmpty() || pendingDeath != null) {
          yield "there is no server at the moment";
        }
        pendingDeath = new Death(System.nanoTime(), server.get().pid());
        LaunchedProcesses.kill(server.get());
        serverDeaths++;
        yield null;
      }
      case Disturbance.KillStandby k -> {
        long pid = server().map(ProcessHandle::pid).orElse(-1L);
        Optional<ProcessHandle> other =
            processes.hosts().stream().filter(h -> pid >= 0 && h.pid() != pid).findFirst();
        other.ifPresent(LaunchedProcesses::kill);
        yield other.isPresent() ? null : "there is no standby at the moment";
      }
      case Disturbance.Stop s -> {
        Optional<ProcessHandle> process = s.worker() < 0 ? server() : processes.worker(s.worker());
        if (process.isEmpty()) {
          yield "the process is not running";
        }
        Platform.current().processes().freeze(process.get().pid());
        Thread.sleep((long) (1000 * s.seconds()));
        Platform.current().processes().thaw(process.get().pid());
        yield null;
      }
      case Disturbance.Injected a -> {
        ManagementProbe.Answer answer = probe.post("/estafette/faults", a.json());
        yield answer.done() ? null : answer.text();
      }
    };
  }

  private Optional<ProcessHandle> server() {
    return probe.location().flatMap(p -> ProcessHandle.of(p.pid())).filter(ProcessHandle::isAlive);
  }

  /** Records the run's processes, and notices when a dead server's successor has taken over. */
  private void poll() throws InterruptedException {
    run.handle().descendants().forEach(seen::add);
    Death death = pendingDeath;
    if (death == null) {
      return;
    }
    Optional<ManagementProbe.Location> location = probe.location();
    if (location.isPresent() && location.get().pid() != death.pid()) {
      Optional<JsonNode> status = probe.status();
      if (status.isPresent() && status.get().path("state").asText().equals("training")) {
        double seconds = (System.nanoTime() - death.nanos()) / 1e9;
        recoveries.add(seconds);
        pendingDeath = null;
        message.accept(Texts.format("            server recovered after %.1f s", seconds));
      }
    }
  }

  /** Number of the run, in hexadecimal; empty if unknown. */
  String id() {
    return id;
  }

  /** All processes that the run had during the disturbances. */
  Set<ProcessHandle> seen() {
    return seen;
  }

  /**
   * Adds a failure for each process that was killed less often, and if a server has stayed away.
   */
  void checkDeaths(int least, List<String> failures) {
    String tooFew = "%s was killed %d times (expected >= %d)";
    for (int worker = 0; worker < ProcessSoak.WORKERS; worker++) {
      int deaths = workerDeaths.getOrDefault(worker, 0);
      if (deaths < least) {
        failures.add(Texts.format(tooFew, "worker " + worker, deaths, least));
      }
    }
    if (serverDeaths < least) {
      failures.add(Texts.format(tooFew, "the server", serverDeaths, least));
    }
    if (recoveries.size() < serverDeaths) {
      failures.add(
          Texts.format(
              "after %d of %d deaths of the server no successor accepted updates",
              serverDeaths - recoveries.size(), serverDeaths));
    }
  }

  SoakVerdict verdict(
      ProcessSoak.Plan plan,
      @Nullable JsonNode summary,
      @Nullable Double baseline,
      List<String> failures) {
    return new SoakVerdict(
        plan.seed(),
        plan.minutes(),
        done.values().stream().mapToInt(Integer::intValue).sum(),
        done,
        missed,
        workerDeaths,
        serverDeaths,
        List.copyOf(recoveries),
        summary == null ? null : (Long) summary.path("tokens").asLong(),
        summary == null ? null : ProcessSoak.loss(summary),
        baseline,
        List.copyOf(failures));
  }
}
