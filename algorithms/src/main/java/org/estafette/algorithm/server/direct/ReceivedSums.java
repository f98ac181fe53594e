package org.estafette.algorithm.server.direct;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.estafette.algorithm.NamedSums.Change;
import org.estafette.algorithm.codec.AutoFormats;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Series;
import org.estafette.algorithm.server.direct.DirectMessage.Place;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;

/** The sums that a worker has received, until an answer says which of them count. */
final class ReceivedSums {

  private record Kept(Lease memory, MemorySegment bytes) {}

  private final AutoFormats formats;
  private final DirectWire wire;
  private final Map<Place, Kept> sums = new HashMap<>();

  /** The latest exchange that is in the worker's model. */
  private long used;

  ReceivedSums(AutoFormats formats, DirectWire wire) {
    this.formats = formats;
    this.wire = wire;
  }

  /** Takes over the memory of a sum. */
  void add(Place place, Lease memory, MemorySegment bytes) {
    if (place.exchange() <= used || sums.putIfAbsent(place, new Kept(memory, bytes)) != null) {
      memory.close();
    }
    dropUpTo(place.exchange() - DirectRounds.KEPT_EXCHANGES);
  }

  /** The sums that these changes need and that have not arrived. */
  List<Place> lacking(List<Change> changes) {
    return changes.stream()
        .flatMap(
            change -> change.sums().stream().mapToObj(slice -> new Place(change.exchange(), slice)))
        .filter(place -> !sums.containsKey(place))
        .toList();
  }

  /**
   * Joins the changes into the difference that a server would have sent.
   *
   * @param leases provides a vector if the difference has to be decoded
   */
  Lease join(List<Change> changes, Supplier<Lease> leases) {
    Lease memory =
        wire.lease(
            changes.stream().mapToLong(change -> formats.numbered(change.format()).bytes()).sum());
    List<PackedVector> terms = new ArrayList<>();
    long at = 0;
    for (Change change : changes) {
      Format format = formats.numbered(change.format());
      PackedVector term = format.begin(DirectWire.segment(memory).asSlice(at));
      for (int slice = 0; slice < change.slices(); slice++) {
        PackedVector part = term.slice(slice, change.slices());
        if (change.sums().get(slice)) {
          Kept sum = Objects.requireNonNull(sums.get(new Place(change.exchange(), slice)));
          part.segment().copyFrom(sum.bytes());
        } else {
          part.clear();
        }
      }
      terms.add(term);
      at += format.bytes();
      used = Math.max(used, change.exchange());
    }
    dropUpTo(used);
    return EncodedVector.arrived(memory, Series.ENCODING, terms, leases);
  }

  private void dropUpTo(long exchange) {
    sums.keySet().stream()
        .filter(place -> place.exchange() <= exchange)
        .toList()
        .forEach(place -> Objects.requireNonNull(sums.remove(place)).memory().close());
  }

  void clear() {
    dropUpTo(Long.MAX_VALUE);
    used = 0;
  }
}
