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

/**
 * One exchange as the server sees it: its calls, its own part, and the sums that have come back.
 */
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

  /** What the server has and the workers lack, such as the pushes of guests. */
  private final PackedVector own;

  /** The sums in a row, which at the end has zeros for those that have not come. */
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
   * Encodes the server's part.
   *
   * @param known the parameters that the workers have
   * @return its norm
   */
  double contribute(Float32Vector parameters, Float32Vector known) {
    if (!own.encode(parameters, known, null)) {
      own.clear();
    }
    return Math.sqrt(own.squaredNorm());
  }

  /** The call for the owner of a slice. */
  Call call(int slice, double patience) {
    return new Call(
        new Place(number, slice),
        partition.number(),
        slices(),
        format.number(),
        patience,
        terms,
        receivers);
  }

  /** The server's part of that slice. */
  MemorySegment own(int slice) {
    return own.slice(slice, slices()).segment();
  }

  /**
   * Takes in a sum, unless it is unsound.
   *
   * @param mostNorm beyond which its owner must be broken
   */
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
      // It counts as lost.
    }
  }

  boolean has(int slice) {
    return arrivals.containsKey(slice);
  }

  /**
   * The server's own sum has not travelled, and says nothing about the time that the others need.
   */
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

  /** Whether most of the other owners have missed that term, so that its sender is to blame. */
  boolean wasLate(int term) {
    PeerId sender = terms.get(term).source().sender();
    List<Integer> others =
        arrivals.keySet().stream()
            .filter(slice -> !partition.owners().get(slice).equals(sender))
            .toList();
    BitSet lost = lost(term);
    return 2 * others.stream().filter(lost::get).count() > others.size();
  }

  /** Whether the sum of that slice has every term that most others have. */
  boolean isComplete(int slice) {
    return Objects.requireNonNull(arrivals.get(slice)).sum().missing().stream()
        .allMatch(this::wasLate);
  }

  /** Null if no member's sum has come. */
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

  /** Of times that other machines have measured, and that cannot exceed the whole. */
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

  /** Adds a multiple of the members' pushes, which is the sums without the server's own part. */
  void addPushes(FlatVector to, double factor) {
    PackedVector.addAll((Float32Vector) to, List.of(change, own), new double[] {factor, -factor});
  }

  /** What it adds to the parameters that the workers have. */
  PackedVector values() {
    return change;
  }

  /** The same as an encoded difference, which the caller must close. */
  EncodedVector.Payload difference() {
    return new EncodedVector.Payload(format.encoding(), memory.retain(), format.bytes(), 0);
  }

  /** How a worker that has the sums is told of that difference. */
  Change describe() {
    BitSet sums = new BitSet();
    arrivals.keySet().forEach(sums::set);
    return new Change(number, format.number(), slices(), sums);
  }

  /** Releases the server's part, which is of no use once the exchange has ended. */
  void ended() {
    ownMemory.close();
  }

  /** Releases the rest. */
  void close() {
    memory.close();
  }
}
