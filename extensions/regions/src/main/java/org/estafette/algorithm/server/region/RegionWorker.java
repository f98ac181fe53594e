package org.estafette.algorithm.server.region;

import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;

/** Wraps a worker whose server is a {@link RegionServer}. */
public final class RegionWorker extends ForwardingWorker {
  private final PeerId region;

  /**
   * Wraps a worker.
   *
   * @param region the server of its region, which is a worker of the global server
   */
  public RegionWorker(ServerWorker worker, PeerId region) {
    super(worker);
    this.region = region;
  }

  @Override
  public void on(Event event, Effects effects) {
    super.on(
        event,
        new ForwardingEffects(effects) {
          @Override
          public void send(PeerId to, Message message) {
            super.send(to.isServer() ? region : to, message);
          }
        });
  }
}
