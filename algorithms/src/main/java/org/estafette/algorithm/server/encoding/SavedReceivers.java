package org.estafette.algorithm.server.encoding;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;

/**
 * Saves each worker's last parameters with a simulation, so that a resumed server encodes the same
 * differences. The rest of a {@link Receiver} is in the name of its vector.
 */
record SavedReceivers(Receivers receivers, Function<Encoding, Optional<PushEncoder>> encoders) {
  private static final String KNOWN = "known-";
  private static final String HAS_INITIAL = "@initial";
  private static final String TURN = "turn-";

  ServerState addTo(ServerState state) {
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>(state.vectors());
    receivers.byWorker.forEach((worker, r) -> {
      if (r.known != null && r.position == r.known.position()) {
        Object encoding = r.encoder == null ? "" : r.encoder.encoding();
        String offered =
            (r.hasInitial ? HAS_INITIAL : "")
                + (r.turn == Receiver.OWN_TURN ? "" : "@" + TURN + r.turn);
        vectors.put(
            KNOWN + worker.slot() + "@" + r.answer + "@" + r.request + "@" + encoding + offered,
            r.known.parameters().vector());
      }
    });
    return state.with(vectors);
  }

  /** Restores the receivers, and returns the state without them. */
  ServerState takeFrom(ServerState state) {
    SequencedMap<String, FlatVector> others = new LinkedHashMap<>(state.vectors());
    for (Map.Entry<String, FlatVector> saved : state.vectors().entrySet()) {
      if (saved.getKey().startsWith(KNOWN)) {
        others.remove(saved.getKey());
        restore(saved.getKey().substring(KNOWN.length()).split("@", -1), saved.getValue());
      }
    }
    for (WorkerRecord worker : state.workers()) {
      Receiver receiver = receivers.byWorker.get(PeerId.worker(worker.slot()));
      if (receiver != null) {
        receiver.shard = worker.busyShard();
      }
    }
    return state.with(others);
  }

  private void restore(String[] name, FlatVector vector) {
    Receiver receiver = new Receiver();
    receiver.answer = Long.parseLong(name[1]);
    receiver.request = Long.parseLong(name[2]);
    receiver.encoder = Encoding.parse(name[3]).flatMap(encoders).orElse(null);
    for (String more : List.of(name).subList(4, name.length)) {
      if (more.startsWith(TURN)) {
        receiver.turn = Long.parseLong(more.substring(TURN.length()));
      } else {
        receiver.hasInitial = true;
      }
    }
    FlatVector copy = vector.precision().zeros(vector.length());
    copy.copyFrom(vector);
    receivers.setKnown(receiver, new SentModel(Lease.unpooled(copy), false));
    receivers.byWorker.put(PeerId.worker(Integer.parseInt(name[0])), receiver);
  }
}
