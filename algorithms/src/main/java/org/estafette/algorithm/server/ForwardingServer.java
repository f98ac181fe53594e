package org.estafette.algorithm.server;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Forwards every call to a server that it owns. Subclasses override what should differ. */
public class ForwardingServer implements Server {
  private final Server to;

  public ForwardingServer(Server to) {
    this.to = to;
  }

  static Server innermost(Server server) {
    return server instanceof ForwardingServer outer ? innermost(outer.to) : server;
  }

  @Override
  public void on(Event event, Effects effects) {
    to.on(event, effects);
  }

  @Override
  public FlatVector parameters() {
    return to.parameters();
  }

  @Override
  public void shareParameters() {
    to.shareParameters();
  }

  @Override
  public @Nullable Lease lend(FlatVector vector) {
    return to.lend(vector);
  }

  @Override
  public boolean sameParameters(int shard, int other) {
    return to.sameParameters(shard, other);
  }

  @Override
  public void admit(PeerId worker, boolean ownData, boolean divides) {
    to.admit(worker, ownData, divides);
  }

  @Override
  public void extraSteps(boolean extra) {
    to.extraSteps(extra);
  }

  @Override
  public void startedByCoordinator(PeerId worker) {
    to.startedByCoordinator(worker);
  }

  @Override
  public String whyUnused(PeerId worker) {
    return to.whyUnused(worker);
  }

  @Override
  public ExchangeTimes exchangeTimes() {
    return to.exchangeTimes();
  }

  @Override
  public long version() {
    return to.version();
  }

  @Override
  public long counter() {
    return to.counter();
  }

  @Override
  public ServerState state() {
    return to.state();
  }

  @Override
  public ServerState exactState() {
    return to.exactState();
  }

  @Override
  public boolean atRest() {
    return to.atRest();
  }

  @Override
  public void restore(ServerState state) {
    to.restore(state);
  }

  @Override
  public boolean finished() {
    return to.finished();
  }

  @Override
  public void budget(long localSteps) {
    to.budget(localSteps);
  }

  @Override
  public boolean quarantine(PeerId worker, Refusal reason, String detail, Effects effects) {
    return to.quarantine(worker, reason, detail, effects);
  }

  @Override
  public Release release(PeerId worker, String by, Effects effects) {
    return to.release(worker, by, effects);
  }

  @Override
  public void close() {
    to.close();
  }
}
