package org.estafette.actor.stage;

import java.time.Duration;
import java.util.function.Consumer;
import org.estafette.actor.host.Host;
import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.worker.WorkerListener;
import org.estafette.notice.Notice;
import org.estafette.training.feature.stages.StageParts;
import org.estafette.training.transport.TensorPort;

/**
 * What a stage host needs.
 *
 * @param key identifies it across restarts
 * @param facts what it tells the run about its machine
 * @param parts opens its layers; the host does not close them
 * @param port for packets
 * @param threads keeps track of its thread, which may outlive the host by an operation
 * @param notices receives lines for the user of its machine
 * @param listener shows its progress there
 */
public record StageSetup(
    String key,
    NodeFacts facts,
    StageParts parts,
    TensorPort port,
    StageThreads threads,
    Consumer<Notice> notices,
    WorkerListener listener) {
  /** A guest's host outlasts its link, whereas a member starts a new one when it rejoins. */
  Host.Setup host() {
    HostOffer offer = new HostOffer(parts.memory(), parts.speed());
    Host.Setup usual = new Host.Setup(key, Chains.PURPOSE, facts, offer);
    Duration rejoin = parts.config().network().cluster().rejoinWithin();
    return port.isGuest() && rejoin.compareTo(usual.patience()) > 0
        ? new Host.Setup(key, Chains.PURPOSE, facts, offer, rejoin)
        : usual;
  }
}
