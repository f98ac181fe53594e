package org.estafette.actor.server;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * Tells the workers that can exchange directly where the others are. Used by the actor's thread.
 */
final class DirectMembers {

  private final WorkerRegistry workers;
  private final Set<RegisteredWorker> members = new HashSet<>();

  DirectMembers(WorkerRegistry workers) {
    this.workers = workers;
  }

  /**
   * Returns the offer that the server should see. A guest reaches no other worker, and a worker on
   * the coordinator would save no bandwidth, so neither takes part in the direct exchange.
   */
  Pull.@Nullable Offer pulled(PeerId sender, Pull.@Nullable Offer offer) {
    if (offer == null || !offer.direct()) {
      return offer;
    }
    RegisteredWorker worker = workers.find(sender);
    if (worker == null || worker.guest() || worker.isBeside()) {
      return offer.withDirect(false);
    }
    members.add(worker);
    announce(); // A repeated pull may mean that messages were lost.
    return offer;
  }

  void changed() {
    if (members.stream().anyMatch(this::isGone)) {
      announce();
    }
  }

  private boolean isGone(RegisteredWorker worker) {
    return !workers.trains(worker);
  }

  private void announce() {
    members.removeIf(this::isGone);
    Map<Integer, Endpoint> endpoints =
        members.stream()
            .collect(Collectors.toMap(member -> member.id().slot(), RegisteredWorker::endpoint));
    members.forEach(member -> member.tell(new WorkerMessage.Members(endpoints)));
  }
}
