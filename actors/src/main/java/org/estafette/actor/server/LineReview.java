package org.estafette.actor.server;

import java.util.List;
import java.util.Objects;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.channel.ReceiveWindow;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.LineAdvice;
import org.jspecify.annotations.Nullable;

/**
 * Combines the scheduler's measurements with the pings'. It tells the scheduler the processor time
 * of exchanges, and the user what slows the run down. Used by the actor's thread.
 */
final class LineReview {
  private final ModelLinks model;
  private final LinkMonitor links;
  private final WorkerRegistry workers;
  private final LineAdvice advice;
  private final int window = ReceiveWindow.limited();

  LineReview(ModelLinks model, LinkMonitor links, WorkerRegistry workers, LineAdvice advice) {
    this.model = model;
    this.links = links;
    this.workers = workers;
    this.advice = advice;
  }

  void review(double now, ExchangeTimes times) {
    List<PeerId> slow = LineAdvice.slowWorkers(times);
    links.pingAll(model::whyUnused, model::roundToEnd, slow);
    workers.all().forEach(worker -> model.computes(worker.id(), end(worker.id()).computing()));
    advice.review(now, () -> times, this::line);
  }

  private Line.End end(PeerId worker) {
    return Objects.requireNonNullElse(links.end(worker), Line.End.FREE);
  }

  private @Nullable Line line(PeerId id) {
    Line line = links.line(id);
    RegisteredWorker worker = workers.find(id);
    // A guest's tensors travel over TCP, whose buffers grow by themselves.
    return line == null || worker == null
        ? null
        : line.between(end(id), new Line.End(model.computing(id), worker.guest() ? 0 : window))
            .withLoad(model.load(id));
  }
}
