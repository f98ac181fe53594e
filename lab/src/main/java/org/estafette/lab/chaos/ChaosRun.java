package org.estafette.lab.chaos;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.mailbox.MergingQueue;
import org.estafette.algorithm.mailbox.QueueOptions;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.fault.FaultEvent;
import org.estafette.history.AssignedSteps;
import org.estafette.history.History;
import org.estafette.history.HistoryChecker;
import org.estafette.history.Violation;
import org.estafette.lab.history.ErrorFeedbackCheck;
import org.estafette.lab.history.Replay;
import org.estafette.memory.VectorPool;
import org.estafette.simulation.Link;
import org.estafette.simulation.ServerSimulator;
import org.estafette.simulation.SimulatedServerParts;
import org.estafette.simulation.SimulatedWorkerParts;
import org.estafette.simulation.SimulationPlan;
import org.estafette.simulation.StepTime;

/** Runs a case and checks its history. The same seed gives the same verdict. */
public final class ChaosRun {
  /** A run that has not ended by this virtual second is considered hung. */
  private static final double HORIZON = 20_000;

  /** Seconds after the end of a run by which no message is in flight any more. */
  private static final double DRAIN_SECONDS = 200;

  private final ChaosCase run;
  private final UnaryOperator<Server> mutation;
  private final VectorPool pool;
  private final ErrorFeedbackCheck feedback = new ErrorFeedbackCheck(1);

  private final History history;
  private final List<Server> servers = new ArrayList<>();
  private final List<LocalTrainer> trainers = new ArrayList<>();
  private final Map<Refusal, Integer> refused = new EnumMap<>(Refusal.class);
  private int applied;
  private int wasted;

  private ChaosRun(ChaosCase run, UnaryOperator<Server> mutation) {
    this.run = run;
    this.history = new History(true, new AssignedSteps(run.byEpochs(), 1));
    this.mutation = mutation;
    this.pool = VectorPool.unbounded("chaos", run.precision(), run.dimension());
  }

  /** Runs the case of that seed, which may have a codec. */
  public static Verdict of(long seed) {
    return of(ChaosCase.of(seed).encoded());
  }

  /** Runs the case of that seed with the pushes of a run with rewards. */
  public static Verdict withRewards(long seed) {
    return of(ChaosCase.of(seed).encoded().withRewards());
  }

  static Verdict of(ChaosCase run) {
    return of(run, UnaryOperator.identity());
  }

  /** Runs a case with a deliberate bug in its servers, to test the checker. */
  static Verdict of(ChaosCase run, UnaryOperator<Server> mutation) {
    return new ChaosRun(run, mutation).verdict();
  }

  private Verdict verdict() {
    List<Violation> violations = new ArrayList<>();
    Server last;
    try (ServerSimulator simulator = simulator()) {
      simulator.start();
      simulator.run(HORIZON, () -> servers.getLast().finished());
      simulator.run(
          Math.max(simulator.now(), ChaosCase.FAULTY_SECONDS) + DRAIN_SECONDS, () -> false);
      last = servers.getLast();
      // Every push has arrived or was lost, so none is in flight.
      violations.addAll(HistoryChecker.check(history, !run.synchronous(), List.of()));
      Violation replay =
          Replay.compare(
              history, run.initialParameters(), run.outer(), run.synchronous(), last.parameters());
      if (replay != null) {
        violations.add(replay);
      }
      violations.addAll(feedback.violations(history));
      if (run.byEpochs()) {
        checkAllStepsTrained(violations);
      }
    } finally {
      trainers.forEach(LocalTrainer::close);
    }
    return new Verdict(
        run.seed(),
        run.codec(),
        last.finished(),
        run.faults().faults().size(),
        servers.size() - 1,
        applied,
        refused,
        wasted,
        loss(last),
        Map.of(),
        Verdict.withLeaks(violations, pool));
  }

  private void checkAllStepsTrained(List<Violation> violations) {
    HistoryChecker.StepCount steps = HistoryChecker.steps(history.events());
    if (steps.trained() != ChaosCase.STEPS || steps.open() != 0) {
      String detail = steps + " (expected the first " + ChaosCase.STEPS + " steps)";
      violations.add(new Violation(Violation.Guarantee.EACH_STEP_ONCE, Double.NaN, detail));
    }
  }

  private ServerSimulator simulator() {
    return new ServerSimulator(
        SimulationPlan.of(run.workers(), new Link(0.05, 0.001))
            .dying(0.7, List.of())
            .joining(run.joins())
            .faulty(run.faults()),
        new SimulatedServerParts(
            this::server,
            new MergingQueue(QueueOptions.of(4, ChaosCase.PERIOD)),
            run.secondsPerUpdate(),
            run.saveEvery()),
        this::worker,
        pool::lease,
        this::decided,
        history,
        FaultEvent.Listener.NONE);
  }

  private Server server() {
    Server server = mutation.apply(run.server());
    servers.add(server);
    return server;
  }

  private SimulatedWorkerParts<ServerWorker> worker(int slot, int incarnation) {
    LocalTrainer trainer = run.trainer();
    trainers.add(trainer);
    ServerWorker worker = new LocalSgdWorker(1, run.timeout(), Double.NaN);
    return new SimulatedWorkerParts<>(
        run.codec().isEmpty() ? worker : feedback.watch(slot, worker, run.encoder()),
        trainer,
        StepTime.constant(0.1 + 0.05 * slot));
  }

  private void decided(double at, PeerId who, Decision decision) {
    if (decision instanceof Decision.Refused r && who.isServer()) {
      refused.merge(r.reason(), 1, Integer::sum);
    } else if (decision instanceof Decision.Applied) {
      applied++;
    } else if (decision instanceof Decision.Wasted w) {
      wasted += w.steps();
    }
  }

  private static double loss(Server server) {
    double loss = 0;
    for (int shard = 0; shard < 2; shard++) {
      for (int j = 0; j < server.parameters().length(); j++) {
        double d = server.parameters().get(j) - shard;
        loss += 0.25 * ChaosCase.curvature(j) * d * d;
      }
    }
    return loss;
  }
}
