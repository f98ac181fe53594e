package org.estafette.algorithm.server.encoding;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/** The workers that can receive differences, and their parameters, which several may share. */
final class Receivers {

  final SortedMap<PeerId, Receiver> byWorker = new TreeMap<>();

  private final Map<SentModel, List<Receiver>> holders = new LinkedHashMap<>();
  private final long mostKnownBytes;

  /**
   * @param mostKnownBytes the memory for all kept parameters, beyond which {@link #isFull} holds
   */
  Receivers(long mostKnownBytes) {
    this.mostKnownBytes = mostKnownBytes;
  }

  Set<SentModel> models() {
    return holders.keySet();
  }

  void forget(PeerId worker) {
    Receiver receiver = byWorker.remove(worker);
    if (receiver != null) {
      setKnown(receiver, null);
    }
  }

  /** Records that the worker has the newest parameters of that model. */
  void setKnown(Receiver receiver, @Nullable SentModel model) {
    SentModel before = receiver.known;
    if (model != null) {
      holders.computeIfAbsent(model, _ -> new ArrayList<>()).add(receiver);
      receiver.position = model.position();
    }
    receiver.known = model;
    if (before != null) {
      holdersOf(before).remove(receiver);
      trim(before);
    }
  }

  List<Receiver> holdersOf(SentModel model) {
    return Objects.requireNonNull(holders.get(model));
  }

  private void trim(SentModel model) {
    OptionalLong needed = holdersOf(model).stream().mapToLong(holder -> holder.position).min();
    if (needed.isPresent()) {
      boolean direct = holdersOf(model).stream().anyMatch(holder -> holder.direct);
      model.trim(needed.getAsLong(), direct || isFull(model.parameters().vector()));
    } else {
      holders.remove(model);
      model.close();
    }
  }

  boolean isFull(FlatVector parameters) {
    return (holders.size() + 1L) * Float.BYTES * parameters.length() > mostKnownBytes;
  }

  boolean isShared(Receiver receiver) {
    return receiver.known != null && holdersOf(receiver.known).size() > 1;
  }

  /** Gives a worker that is up to date with a shared model an independent copy of it. */
  SentModel fork(Receiver receiver) {
    SentModel copy = Objects.requireNonNull(receiver.known).fork();
    setKnown(receiver, copy);
    return copy;
  }
}
