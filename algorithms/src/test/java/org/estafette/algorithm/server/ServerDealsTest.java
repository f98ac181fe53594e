package org.estafette.algorithm.server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.guard.GuardPlan;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.ledger.RecordedDeals;
import org.estafette.algorithm.ledger.Samples;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.outer.StalenessPolicy;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.GraceWindow;
import org.estafette.algorithm.pace.LocalSteps;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Work;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.StepScale;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.junit.jupiter.api.Test;

/** A server's deals through pushes, losses, loops and restarts; see {@link RecordedDeals}. */
final class ServerDealsTest {
  private static final int WORKERS = 3;
  private static final int EVENTS = 300;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> lines = new ArrayList<>();
  private ParameterServer server;
  private Loop loop = new Loop(0, 20, 0);

  @Test
  void inOrder() throws IOException {
    run("server-in-order", new ShardChoice.Shared(), 8, 90);
  }

  @Test
  void inStretches() throws IOException {
    run("server-in-stretches", new ShardChoice.InStretches(40, List.of(), List.of()), 8, 90);
  }

  @Test
  void inLoops() throws IOException {
    run("server-in-loops", LoopLedger.CHOICE, Loop.UNITS, 1000);
  }

  private void run(String name, ShardChoice choice, int batch, long budget) throws IOException {
    ServerPlan plan =
        new ServerPlan(
            1,
            1,
            new StalenessPolicy.Constant(),
            0,
            new LocalSteps.Fixed(1),
            GraceWindow.NONE,
            choice,
            new long[1],
            budget,
            ServerPlan.ScheduleScope.RUN,
            5,
            GuardPlan.STANDARD,
            Double.POSITIVE_INFINITY,
            LearningRate.constant(1),
            StepScale.UNKNOWN,
            new BatchSize(batch, 0));
    server = serverOf(plan);
    for (int slot = 0; slot < WORKERS; slot++) {
      server.workers.add(PeerId.worker(slot)).join();
    }
    open();
    for (int i = 0; i < EVENTS && !server.budget.completed(); i++) {
      int event = random.nextInt(40);
      if (event < 2) {
        restart(plan, event == 0);
      } else if (event == 2) {
        // With only whole batches, the parts that are left have to be completed.
        boolean divide = random.nextBoolean();
        server.workers.all().forEach(w -> server.admit(w.id(), false, divide));
      } else if (server.budget.coordinator.exhausted() || (event == 3 && idle())) {
        loop = RecordedDeals.after(loop, random);
        open();
      } else {
        act(Objects.requireNonNull(server.workers.find(PeerId.worker(random.nextInt(WORKERS)))));
      }
    }
    RecordedDeals.check(name, lines);
  }

  private static ParameterServer serverOf(ServerPlan plan) {
    LinearOuter outer = new LinearOuter(new Rules.Sgd(1), 1, Precision.FLOAT64);
    ParameterServer fresh = new ParameterServer(plan, Float64Vector.zeros(1), outer);
    for (int slot = 1; slot < WORKERS; slot++) {
      fresh.admit(PeerId.worker(slot), false, true);
    }
    return fresh;
  }

  private boolean idle() {
    return !server.workers.any(KnownWorker::training);
  }

  private void open() {
    ScriptQueue.of(server)
        .ifPresent(queue -> {
          queue.open(loop);
          lines.add(loop + ", done " + queue.done());
        });
  }

  private void restart(ServerPlan plan, boolean exactly) {
    ServerState state = server.state();
    ScheduleState.Steps exact = server.budget.exactState();
    lines.add("saved " + state.samples() + " " + RecordedDeals.text(state.open()));
    server = serverOf(plan);
    server.restore(state);
    if (exactly) {
      lines.add("exactly %x %s".formatted(exact.fresh(), RecordedDeals.text(exact.returned())));
      server.budget.restoreExactly(exact);
    }
    open();
  }

  private void act(KnownWorker worker) {
    StepBudget budget = server.budget;
    if (!worker.training()) {
      deal(worker, budget);
    } else if (random.nextInt(5) == 0) {
      lines.add(worker + " loses " + budget.reclaim(worker));
    } else {
      int steps = Math.max(1, worker.assignedSteps() - random.nextInt(4) / 3);
      budget.complete(
          worker,
          new PseudoGradient(
              new Header(1, worker.id(), 1, worker.roundNumber(), 1, 0, 0),
              Lease.unpooled(Float32Vector.allocate(1)),
              new RoundReport(steps, 10, 1, 1, 0)));
      lines.add(worker + " pushes " + steps + ", done " + budget.coordinator.samplesDone());
    }
  }

  private void deal(KnownWorker worker, StepBudget budget) {
    boolean standsBack = random.nextInt(6) == 0;
    long most = budget.samplesFor(worker, standsBack);
    String line = worker + " may have " + most + " near " + budget.nextStep(0);
    if (most > 0) {
      Work wanted = new Work(random.nextInt(1, 5), random.nextInt(1, 9) / 8.0);
      Samples got = budget.reserve(worker, 0, wanted, standsBack);
      double share = got.work(budget.batch).share();
      long start = got.step(budget.batch);
      worker.begin(new Round(got.steps(), share, 0, start, 1, 1, 0, 0, false, false, null));
      line += ", gets " + got.steps() + " x " + got.ofStep() + " from " + got.first();
    }
    lines.add(line);
  }
}
