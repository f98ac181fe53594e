package org.estafette.algorithm.server.direct;

import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.NamedSums.Change;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.scheduler.DirectPlan;
import org.estafette.algorithm.server.direct.DirectMessage.Call;
import org.estafette.algorithm.server.direct.DirectMessage.Partition;
import org.estafette.algorithm.server.direct.DirectMessage.Place;
import org.estafette.algorithm.server.direct.DirectMessage.Sum;
import org.estafette.algorithm.server.direct.DirectMessage.Term;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/** One exchange as the server sees it: its calls, its own part, and the sums that have arrived. */
final class Exchange {

  private record Arrival(Sum sum, double seconds) {}

  final long number;
  final Format format;
  final Partition partition;
  final List<Term> terms;
  final List<PeerId> receivers;
  final double beganAt;

  private final Lease ownMemory;
  private final Lease memory;

  /** The part of the server's model that the members lack, such as the pushes of guests. */
  private final PackedVector own;

  /** The sums of all slices in order. A sum that never arrives is zero at the end. */
  private final PackedVector change;

  private final SortedMap<Integer, Arrival> arrivals = new TreeMap<>();

  Exchange(
      long number,
      Format format,
      Partition partition,
      List<Term> terms,
      List<PeerId> receivers,
      double now,
      DirectWire wire) {
    this.number = number;
    this.format = format;
    this.partition = partition;
    this.terms = terms;
    this.receivers = receivers;
    this.beganAt = now;
    this.ownMemory = wire.lease(format.bytes());
    this.memory = wire.lease(format.bytes());
    this.own = format.begin(DirectWire.segment(ownMemory));
    this.change = format.begin(DirectWire.segment(memory));
  }

  int slices() {
    return partition.owners().size();
  }

  /**
   * Encodes the server's parameters minus the members' {@code known} ones, and returns the norm.
   */
  double contribute(Float32Vector parameters, Float32Vector known) {
    if (!own.encode(parameters, known, null)) {
      own.clear();
    }
    return Math.sqrt(own.squaredNorm());
  }

  Call call(int slice, double patience) {
    Place place = new Place(number, slice);
    return new Call(
        place, partition.number(), slices(), format.number(), patience, terms, receivers);
  }

  MemorySegment own(int slice) {
    return own.slice(slice, slices()).segment();
  }

  /** Records a sum, unless it is malformed or its norm exceeds {@code mostNorm}. */
  void received(PeerId sender, Sum sum, MemorySegment bytes, double mostNorm, double now) {
    int slice = partition.owners().indexOf(sender);
    if (slice < 0
        || !sum.place().equals(new Place(number, slice))
        || has(slice)
        || sum.missing().length() > terms.size()) {
      return;
    }
    PackedVector values = format.view(slice, slices(), bytes);
    try {
      if (values != null && Math.sqrt(values.checked().squaredNorm()) <= mostNorm) {
        change.slice(slice, slices()).segment().copyFrom(bytes);
        arrivals.put(slice, new Arrival(sum, now - beganAt));
      }
    } catch (IllegalArgumentException damaged) {
      // A damaged sum counts as lost.
    }
  }

  boolean has(int slice) {
    return arrivals.containsKey(slice);
  }

  /** Leaves out the server's own sum, which has not travelled and so says nothing about timing. */
  long arrivedFromMembers() {
    return ofMembers().count();
  }

  private Stream<Arrival> ofMembers() {
    return arrivals.entrySet().stream()
        .filter(e -> !partition.owners().get(e.getKey()).isServer())
        .map(Map.Entry::getValue);
  }

  /** The slices of a term that are in no sum. */
  BitSet lost(int term) {
    BitSet lost = new BitSet();
    lost.set(0, slices());
    arrivals.forEach((slice, arrival) -> lost.set(slice, arrival.sum().missing().get(term)));
    return lost;
  }

  /** Whether most other owners lack the term's slice, so that its sender is to blame. */
  boolean wasLate(int term) {
    PeerId sender = terms.get(term).source().sender();
    List<Integer> others =
        arrivals.keySet().stream()
            .filter(slice -> !partition.owners().get(slice).equals(sender))
            .toList();
    BitSet lost = lost(term);
    return 2 * others.stream().filter(lost::get).count() > others.size();
  }

  /** Whether the sum of that slice lacks only terms whose senders were late. */
  boolean isComplete(int slice) {
    return Objects.requireNonNull(arrivals.get(slice)).sum().missing().stream()
        .allMatch(this::wasLate);
  }

  /** The measured times of the exchange; null if no member's sum has arrived. */
  DirectPlan.@Nullable Times times() {
    if (arrivedFromMembers() == 0) {
      return null;
    }
    double last = arrivals.values().stream().mapToDouble(Arrival::seconds).max().orElseThrow();
    return DirectPlan.Times.of(
        format.bits(),
        last,
        median(a -> a.seconds() - a.sum().waited(), last),
        median(a -> a.sum().ofServer(), last),
        receivers.size());
  }

  /** The median of times that the members report, limited to what the server has measured. */
  private double median(ToDoubleFunction<Arrival> seconds, double most) {
    double[] all = ofMembers().mapToDouble(seconds).sorted().toArray();
    double median = all[all.length / 2];
    return median > 0 ? Math.min(median, most) : 0;
  }

  /** Counts the sums that have not come as zero. */
  void giveUpMissing() {
    IntStream.range(0, slices())
        .filter(slice -> !has(slice))
        .forEach(slice -> {
          own.slice(slice, slices()).clear();
          change.slice(slice, slices()).clear();
        });
  }

  /** Adds a multiple of the members' pushes: the sums without the server's own part. */
  void addPushes(FlatVector to, double factor) {
    PackedVector.addAll((Float32Vector) to, List.of(change, own), new double[] {factor, -factor});
  }

  /** The change to the members' parameters. */
  PackedVector values() {
    return change;
  }

  /** The change as an encoded difference, which the caller must close. */
  EncodedVector.Payload difference() {
    return new EncodedVector.Payload(format.encoding(), memory.retain(), format.bytes(), 0);
  }

  /** Names the change for a worker that already has the sums. */
  Change describe() {
    BitSet sums = new BitSet();
    arrivals.keySet().forEach(sums::set);
    return new Change(number, format.number(), slices(), sums);
  }

  /** Releases the server's part. The sums stay until {@link #close}, to be resent. */
  void ended() {
    ownMemory.close();
  }

  void close() {
    memory.close();
  }
}
