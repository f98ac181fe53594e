package org.estafette.algorithm.server;

import java.util.Optional;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;

/** Gives drivers access to {@link ScriptSteps}. Send {@code PeersChanged} after each change. */
public final class ScriptQueue implements LoopLedger {
  private final ScriptSteps steps;

  private ScriptQueue(ScriptSteps steps) {
    this.steps = steps;
  }

  /** The queue of a server; empty unless its plan has the {@link LoopLedger#CHOICE}. */
  public static Optional<LoopLedger> of(Server server) {
    return ForwardingServer.innermost(server) instanceof ParameterServer inner
            && inner.budget instanceof ScriptSteps steps
        ? Optional.of(new ScriptQueue(steps))
        : Optional.empty();
  }

  @Override
  public void open(Loop loop) {
    steps.coordinator.open(loop);
  }

  @Override
  public void parts(PeerId worker, int parts) {
    steps.workers.members.parts(worker, parts);
  }

  @Override
  public double done() {
    return (double) steps.coordinator.samplesDone() / steps.batch;
  }

  @Override
  public long stepsOf(PeerId worker) {
    long[] progress = steps.shardProgress();
    return progress[worker.slot() % progress.length];
  }
}
