package org.estafette.lab.history.peer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.peer.Peer;
import org.estafette.history.MessageId;
import org.estafette.history.VectorDigest;
import org.estafette.history.Violation.Guarantee;
import org.estafette.history.WorkerIncarnation;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;
import org.estafette.simulation.MessagesOnly;

/**
 * Replays every worker: a fresh one that shares no vector with any other is given the same events,
 * and must produce the same messages and parameters, bit for bit.
 */
final class ReplayCheck implements PeerHistoryCheck, MessagesOnly {
  private record Sent(MessageId id, ExchangeTag tag, long digest) {}

  private final VectorFindings findings;
  private final Function<WorkerIncarnation, Peer> workers;
  private final Map<WorkerIncarnation, Peer> replicas = new HashMap<>();
  private final List<Sent> recorded = new ArrayList<>();
  private final List<Sent> replayed = new ArrayList<>();
  private FlatVector shape = Float64Vector.zeros(0);

  ReplayCheck(VectorFindings findings, Function<WorkerIncarnation, Peer> workers) {
    this.findings = findings;
    this.workers = workers;
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    if (event instanceof PeerHistoryEvent.Sent s) {
      recorded.add(new Sent(s.messageId(), s.tag(), VectorDigest.of(s.vector())));
    } else if (event instanceof PeerHistoryEvent.Handled h) {
      Peer replica = replicas.computeIfAbsent(h.who(), workers);
      shape = h.x();
      replica.on(h.event(), this);
      findings.check(
          recorded.equals(replayed),
          Guarantee.PARAMETERS_ARE_THE_REPLAY,
          h.at(),
          () -> h.who() + " sent " + recorded + " (expected " + replayed + ")");
      findings.check(
          VectorDigest.of(h.x()) == VectorDigest.of(replica.parameters()),
          Guarantee.PARAMETERS_ARE_THE_REPLAY,
          h.at(),
          () -> h.who() + " has other parameters than its replay after " + h.event());
      recorded.clear();
      replayed.clear();
    }
  }

  @Override
  public void end() {
    replicas.values().forEach(Peer::close);
  }

  @Override
  public void send(PeerId to, Message message) {
    if (message instanceof Update u) {
      long digest = VectorDigest.of(PeerHistory.vector(u));
      replayed.add(new Sent(MessageId.of(u.header(), to), PeerHistory.tag(u), digest));
    }
  }

  @Override
  public Lease lease() {
    return Lease.unpooled(shape.precision().zeros(shape.length()));
  }
}
