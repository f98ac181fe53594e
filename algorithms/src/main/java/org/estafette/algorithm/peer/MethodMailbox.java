package org.estafette.algorithm.peer;

import java.util.List;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.Lease;

/** Runs a {@link PeerMethod}: waits for all updates of an exchange, and has them averaged. */
record MethodMailbox(PeerMethod method) implements PeerMailbox {
  @Override
  public void receive(Arrival update, Peers run) {
    if (update.sender().equals(run.self())) {
      try (Lease delta = run.take(update)) {
        method.trained(run.model(), delta.vector(), run.rate());
      }
    } else if (method.takesLate() && update.staleness() > 0) {
      handOver(update, run);
    }
  }

  @Override
  public void passOn(Peers run) {
    Neighbourhood around = run.neighbours();
    for (int part = 0; part < method.parts(); part++) {
      int p = part;
      List<PeerId> to =
          around.to().stream()
              .filter(id -> around.carries(id, p) && method.exchangesWith(id))
              .toList();
      int together = method.alike() ? to.size() : 1;
      for (int i = 0; i < to.size(); i += together) {
        PeerId first = to.get(i);
        run.pass(to.subList(i, i + together), p, into -> method.compose(first, p, into));
      }
    }
  }

  @Override
  public void wake(Peers run) {
    if (run.expected().isEmpty()) {
      run.waiting().forEach(update -> handOver(update, run));
      if (method.average(run.model())) {
        run.exchangeAgain();
      } else {
        run.answer(run.self());
      }
    }
  }

  private void handOver(Arrival update, Peers run) {
    method.receive(update.sender(), update.part(), update.weight(), run.take(update));
  }
}
