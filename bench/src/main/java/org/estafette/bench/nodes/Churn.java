package org.estafette.bench.nodes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.estafette.cli.Main;
import org.estafette.cli.client.ManagementClient;
import org.estafette.platform.Platform;
import org.estafette.platform.PlatformProcesses;
import org.estafette.training.checkpoint.ServerGenerations;
import org.jspecify.annotations.Nullable;

/**
 * Twelve tasks with steps of a second, of which one is ended, killed or frozen every 30 s. A new
 * process replaces one that has gone, and counts as living once it has joined. A frozen one wakes
 * after 25 s, and counts again at once.
 */
final class Churn {
  private static final int TASKS = 12;
  private static final int PERIOD = 30;
  private static final int FROZEN = 25;

  /** The coordinator has every tenth fault, and so one of each kind in 15 minutes. */
  private static final int FAULTS_PER_TAKEOVER = 10;

  private final Job job;
  private final List<Process> tasks = new ArrayList<>();
  private final PlatformProcesses processes = Platform.current().processes();
  private double livingSeconds;

  private Churn(Job job) {
    this.job = job;
  }

  static Map<String, Object> measure(int minutes, boolean coordinatorToo)
      throws IOException, InterruptedException {
    try (Job job = new Job(1000, "--epochs 100 --set history.record=true")) {
      return new Churn(job).run(minutes * 60 / PERIOD, coordinatorToo);
    }
  }

  private Map<String, Object> run(int faults, boolean coordinatorToo)
      throws IOException, InterruptedException {
    for (int i = 0; i < TASKS; i++) {
      tasks.add(job.startTask());
    }
    for (Process task : tasks) {
      job.await("all tasks have started", () -> job.hasStarted(task));
    }
    pass(PERIOD / 2, null);
    long before = steps();
    livingSeconds = 0;
    SplittableRandom random = new SplittableRandom(1);
    for (int fault = 0; fault < faults; fault++) {
      long coordinator = ServerGenerations.process(job.run.resolve("checkpoints")).orElse(0);
      boolean takeover = coordinatorToo && fault % FAULTS_PER_TAKEOVER == 1;
      List<Process> victims =
          tasks.stream().filter(t -> (t.pid() == coordinator) == takeover).toList();
      strike(victims.get(random.nextInt(victims.size())), fault);
    }
    long steps = steps() - before;
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("faults", faults);
    row.put("takeovers", ServerGenerations.newestIn(job.run.resolve("checkpoints")) - 1);

    row.put("living_seconds", livingSeconds);
    row.put("steps_in_model", steps);
    row.put("share", steps / livingSeconds);
    tasks.forEach(Process::destroy);
    row.put("exit_statuses", tasks.stream().map(t -> t.onExit().join().exitValue()).toList());
    row.put(
        "history_passes",
        job.start(List.of(), Main.class, List.of("history", "check", job.run.toString())).waitFor()
            == 0);
    return row;
  }

  private void strike(Process victim, int fault) throws IOException, InterruptedException {
    if (fault % 3 == 2) {
      processes.freeze(victim.pid());
      pass(FROZEN, victim);
      processes.thaw(victim.pid());
      pass(PERIOD - FROZEN, null);
      return;
    }
    if (fault % 3 == 0) {
      victim.destroy();
    } else {
      victim.destroyForcibly();
    }
    tasks.set(tasks.indexOf(victim), job.startTask());
    pass(PERIOD, null);
  }

  private void pass(int seconds, @Nullable Process frozen)
      throws IOException, InterruptedException {
    for (int i = 0; i < seconds; i++) {
      long began = System.nanoTime();
      Thread.sleep(1000);
      int living = 0;
      for (Process task : tasks) {
        if (!task.isAlive()) {
          throw new IOException("a task has ended unasked:\n" + job.output(task));
        }
        living += !task.equals(frozen) && job.hasStarted(task) ? 1 : 0;
      }
      livingSeconds += living * ((System.nanoTime() - began) / 1e9);
    }
  }

  private long steps() throws IOException, InterruptedException {
    try (ManagementClient client = job.client()) {
      return Job.status(client).progress().localSteps();
    }
  }
}
