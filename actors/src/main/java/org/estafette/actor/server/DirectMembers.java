package org.estafette.actor.server;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.direct.DirectWire;
import org.estafette.channel.Endpoint;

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
   * Returns a pull's codecs as the server is to see them. A guest reaches no other worker, and one
   * beside the server has no line to spare, so their offers are dropped.
   */
  List<String> pulled(PeerId sender, List<String> codecs) {
    String offer = DirectWire.ENCODING.toString();
    RegisteredWorker worker = workers.find(sender);
    if (worker == null || worker.guest() || worker.isBeside() || !codecs.contains(offer)) {
      return codecs.stream().filter(codec -> !codec.equals(offer)).toList();
    }
    members.add(worker);
    announce(); // A repeated pull may mean that messages were lost.
    return codecs;
  }

  /** Follows a change of the run's workers. */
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
    members.forEach(member -> member.actor().tell(new WorkerMessage.Members(endpoints)));
  }
}
