package org.estafette.actor.worker;

import java.util.Map;
import java.util.TreeMap;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.worker.WorkerListener.Phase;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.channel.ReceiveWindow;
import org.estafette.training.monitor.Line;
import org.estafette.training.transport.Traffic;
import org.jspecify.annotations.Nullable;

/**
 * Tells the node's {@link WorkerListener} what the worker does, and the run's actor how much it has
 * sent and received. Used by the worker's actor.
 */
final class ProgressReporter implements AutoCloseable {
  private final WorkerSetup setup;
  private final WorkerListener listener;
  private final ServerRegistration server;
  private final WorkerSlot slot;
  private final LocalEffects local;
  private final int window;
  private String run;
  private Phase phase = Phase.LOADING;
  private int registration;
  private boolean hadRound;
  private Traffic.Count told = Traffic.Count.NONE;

  /**
   * The steps of unfinished rounds that the listener has been told of. An overlapped round may
   * report steps before the previous round is done.
   */
  private final Map<Long, TrainedRound> unfinished = new TreeMap<>();

  ProgressReporter(
      WorkerSetup setup, ServerRegistration server, WorkerSlot slot, LocalEffects local) {
    this.setup = setup;
    this.listener = setup.listener();
    this.server = server;
    this.slot = slot;
    this.local = local;
    this.window = setup.port().isGuest() ? 0 : ReceiveWindow.limited();
    this.run = Long.toHexString(setup.run());
    listener.phase(setup.key(), phase);
  }

  void runNamed(String name) {
    run = name;
  }

  /** Tells the listener what has changed. Call this after each message. */
  void update(boolean paused) {
    PeerId self = slot.id();
    if (self != null && registration != slot.registration()) {
      registration = slot.registration();
      hadRound = false;
      unfinished.clear();
      told = Traffic.Count.NONE;
      listener.joined(setup.key(), run, self, setup.facts().route());
      listener.methods(() -> setup.parts().exchange().facts());
    }
    hadRound |= local.training();
    tellTraffic();
    enter(!server.loaded() ? Phase.LOADING : paused ? Phase.PAUSED : phaseInRun());
  }

  private Phase phaseInRun() {
    if (!server.registered()) {
      return Phase.CONNECTING;
    } else if (local.training()) {
      return Phase.TRAINING;
    } else if (!hadRound) {
      return Phase.AWAITING_MODEL;
    } else if (setup.config().withoutServer()) {
      return Phase.AWAITING_NEIGHBOURS;
    }
    return local.roundUnderWay() ? Phase.AWAITING_SERVER : Phase.IDLE;
  }

  private void enter(Phase next) {
    if (next != phase) {
      phase = next;
      listener.phase(setup.key(), next);
    }
  }

  private void tellTraffic() {
    Traffic.Count now = slot.traffic();
    if (!now.equals(told)) {
      listener.exchanged(now.sent() - told.sent(), now.received() - told.received());
      told = now;
    }
  }

  /** Reports new steps. {@code soFar} covers the whole round, which may be {@code over}. */
  void trained(long number, TrainedRound soFar, boolean over) {
    TrainedRound known = over ? unfinished.remove(number) : unfinished.put(number, soFar);
    unfinished.keySet().removeIf(round -> round < number - 1);
    int steps = soFar.steps();
    long tokens = soFar.tokens();
    if (known != null && known.steps() <= steps) {
      steps -= known.steps();
      tokens -= known.tokens();
    }
    setup.parts().rewards().ifPresent(rewards -> listener.rewarded(rewards.recentFigures()));
    listener.trained(steps, tokens, soFar.meanLoss(), over);
  }

  /** A round's figures for display. The mean of a long round would lag behind a rising reward. */
  Map<String, Double> figures(TrainedRound soFar) {
    Map<String, Double> figures = new TreeMap<>(soFar.figures());
    figures.putAll(local.figures());
    setup.parts().rewards().ifPresent(rewards -> figures.putAll(rewards.recentFigures()));
    return figures;
  }

  void pinged(WorkerMessage.Ping ping) {
    String whyUnused = ping.whyUnused();
    PeerId self = slot.id();
    if (self != null && whyUnused != null) {
      listener.unused(self, whyUnused);
    }
    reportLink(ping);
  }

  void leaving() {
    reportLink(null);
  }

  /** Tells the run why a worker that has not registered will not join. */
  void failedEarly(String why, boolean forGood) {
    server.tell(new ServerMessage.NodeFailed(setup.key(), setup.facts().host(), why, forGood));
  }

  private void reportLink(WorkerMessage.@Nullable Ping ping) {
    PeerId self = slot.id();
    if (self != null) {
      Traffic.Count count = slot.traffic();
      server.tell(
          new ServerMessage.LinkReport(
              self.slot(),
              slot.incarnation(),
              ping == null ? null : ping.stamp(),
              count.sent(),
              count.received(),
              count.codec(),
              ping == null ? null : ping.padding(),
              new Line.End(local.computing().seconds(), window)));
    }
  }

  @Override
  public void close() {
    tellTraffic();
    enter(Phase.ENDED);
  }
}
