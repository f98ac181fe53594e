package org.estafette.actor.server;

import java.util.Map;
import java.util.Optional;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.training.machine.ProcessUsage;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.UnpushedSteps;

/** Passes what workers report of their steps and machines on to the run's monitor. */
record WorkerTelemetry(
    RunActor.Setup setup,
    WorkerRegistry workers,
    MemberMonitor nodes,
    Optional<WorkerAnswers> answers) {
  void on(ServerMessage.Telemetry m) {
    RegisteredWorker worker = workers.find(PeerId.worker(m.slot()));
    if (worker != null && worker.incarnation() == m.incarnation()) {
      RunMonitor monitor = setup.monitor();
      String node = nodes.node(worker);
      monitor.trained(worker.id(), node, m.learningRate(), m.gradientNorm());
      double at = setup.now();
      Optional<Map<String, Double>> judged = answers.flatMap(WorkerAnswers::figures);
      if (judged.isPresent()) {
        // All workers get the figures, or a slow worker's old ones would make their mean lag.
        workers.all().forEach(each -> monitor.figures(at, each.id(), judged.get()));
      } else if (!m.figures().isEmpty()) {
        monitor.figures(at, worker.id(), m.figures());
      }
      ProcessUsage.Reading own = setup.parts().usage().now();
      monitor.resourceUsage(nodes.self(), own.memoryBytes(), own.processors(), own.gpus());
      monitor.resourceUsage(node, m.memoryBytes(), m.processors(), m.gpus());
      ServerMessage.OpenRound open = m.open();
      if (open != null) {
        monitor.stepped(
            worker.id(),
            open.round(),
            new UnpushedSteps(
                open.steps(),
                open.tokens(),
                open.meanLoss(),
                at,
                open.counted(),
                (double) open.steps()));
      }
    }
  }
}
