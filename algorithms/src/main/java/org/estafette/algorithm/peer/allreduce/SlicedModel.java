package org.estafette.algorithm.peer.allreduce;

import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import org.estafette.algorithm.peer.allreduce.ModelSlices.Exact;
import org.estafette.algorithm.peer.allreduce.ModelSlices.Head;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Pages;
import org.estafette.memory.TensorSpec;

/**
 * A worker's copy of the common model, and the updates that are not in it yet.
 *
 * <p><b>Updates.</b> Whatever a worker has trained or received waits in one vector. Sending takes
 * out of it only what the codec has kept, so the rest follows a round later, as in error feedback
 * (arXiv 1809.07599). An update can thus be used however late it is, and no message is kept. The
 * owner of a slice compresses the sum once, and all workers apply those same bytes.
 *
 * <p><b>Repair.</b> A worker that misses a sum has another model from then on. So each round
 * compares {@link Checksums} of one window of every slice, and the owner adds its exact values if
 * they differ. A worker that joins gets the whole slice in this way. If it is the owner itself, it
 * says so, and the others send it the slice in the next round.
 */
final class SlicedModel {
  private final Layout layout;
  private final Float32Vector x;
  private final Float32Vector unsent;

  /** The records of the present all-gather that the worker passes on, by their offsets. */
  private final Float32Vector relayed;

  private final BitSet inRelayed = new BitSet();
  private final Checksums checksums = new Checksums();

  /** The slices whose parameters this worker lacks. */
  private final BitSet missing = new BitSet();

  private final BitSet ownerLacks = new BitSet();
  private Hops hops = new Hops(0, 1);
  private ModelSlices slices;

  /**
   * @param known false if the values of {@code x} have yet to come from the others
   */
  SlicedModel(Layout layout, Float32Vector x, boolean known) {
    this.layout = layout;
    this.x = x;
    this.unsent = Float32Vector.allocate(x.length());
    this.relayed = Float32Vector.allocate(x.length());
    Pages.release(relayed); // Encoded records use little of it.

    this.slices = new ModelSlices(x.length(), 1);
    missing.set(0, !known);
  }

  Float32Vector parameters() {
    return x;
  }

  /** Whether it has all parameters of the run's model. */
  boolean isComplete() {
    return missing.isEmpty();
  }

  /** Cuts the model anew. A worker that is alone has nobody to ask, and keeps what it has. */
  void rewire(Hops now) {
    if (now.workers() > x.length() / ModelSlices.SHORTEST) {
      throw new IllegalArgumentException(
          now.workers()
              + " workers (expected at most "
              + x.length() / ModelSlices.SHORTEST
              + " for an all-reduce of so few parameters); choose another method");
    }
    boolean complete = isComplete() || now.workers() == 1;
    hops = now;
    slices = new ModelSlices(x.length(), now.workers());
    missing.clear();
    missing.set(0, now.workers(), !complete);
    ownerLacks.clear();
  }

  /** These bits, or one if the slices are too short for fragments. */
  double possible(double bits) {
    return bits < 1 && !slices.hasFragments() ? 1 : bits;
  }

  /** Sets one fragment of each slice of a vector to zero. */
  void clearFragment(Float32Vector all, int fragment) {
    for (int slice = 0; slice < slices.count(); slice++) {
      slices.fragment(all, slice, fragment).fill(0);
    }
  }

  /** Gives up its model, because the others have gone on without it. */
  void forget() {
    missing.set(0, hops.workers());
  }

  /** The sum that adds the worker's own update, which will be subtracted from the model. */
  Blocks.Sum adding(double weight, Float32Vector update) {
    return new Blocks.Sum(unsent, unsent, weight, update);
  }

  /** The whole round of a worker that is alone. */
  void applyUnsent() {
    x.axpy(-1, unsent);
    unsent.fill(0);
  }

  /** Begins a round. */
  void clearRelayed() {
    inRelayed.clear();
  }

  /**
   * Writes the message of a hop.
   *
   * @return its bytes
   */
  long compose(Position at, double bits, MemorySegment message) {
    int hop = at.hop();
    if (hop == hops.levels()) {
      applyOwnSum(at, bits);
    }
    long bytes = 0;
    for (int i = 0; i < hops.slices(hop); i++) {
      int offset = hops.first(hop) + i;
      MemorySegment record = message.asSlice(bytes);
      bytes +=
          hops.gathers(hop)
              ? passOn(at, offset, record)
              : giveAway(at, hops.at(offset), bits, record);
    }
    return bytes;
  }

  private long giveAway(Position at, int slice, double bits, MemorySegment record) {
    long checksum = checksum(at, slice);
    Head head =
        ownerLacks.get(slice) && !missing.get(slice)
            ? new Head(slice, Exact.ALL, checksum)
            : Head.of(slice, bits, at, Exact.NONE, checksum);
    takeUnsent(head, record);
    return finish(head, at, record);
  }

  private long checksum(Position at, int slice) {
    if (missing.get(slice)) {
      return Checksums.MISSING;
    }
    Float32Vector window = slices.exact(x, new Head(slice, Exact.WINDOW, 0), at.window());
    return checksums.with(at, slice, checksums.of(window));
  }

  private void takeUnsent(Head head, MemorySegment record) {
    if (head.bits() > 0) {
      slices.takeUpdate(head, slices.updated(unsent, head), record);
    }
  }

  private long finish(Head head, Position at, MemorySegment record) {
    slices.writeHead(head, record);
    slices.exactIn(record, head, at.window()).copyFrom(slices.exact(x, head, at.window()));
    return slices.bytes(head, at.window());
  }

  private void applyOwnSum(Position at, double bits) {
    int slice = hops.rank();
    long checksum = checksum(at, slice);
    MemorySegment record = relayedAt(0);
    Head head;
    if (missing.get(slice)) {
      head = new Head(slice, Exact.NONE, Checksums.MISSING);
    } else if (checksum == Checksums.MISSING || bits == ModelSlices.PLAIN) {
      head = new Head(slice, Exact.ALL, 0);
      Float32Vector sum = ModelSlices.orZero(slices.slice(unsent, slice));
      slices.slice(x, slice).axpy(-1, sum);
      sum.fill(0);
    } else {
      head = Head.of(slice, bits, at, checksum == Checksums.DIFFER ? Exact.WINDOW : Exact.NONE, 0);
      takeUnsent(head, record);
      slices.addUpdate(head, record, -1, slices.updated(x, head));
      clearPadding();
    }
    finish(head, at, record);
    inRelayed.set(0);
  }

  private MemorySegment relayedAt(int offset) {
    return relayed.segment().asSlice(offset * slices.mostBytes(), slices.mostBytes());
  }

  /** A sum that has not arrived is left out. */
  private long passOn(Position at, int offset, MemorySegment record) {
    if (!inRelayed.get(offset)) {
      return 0;
    }
    long bytes = slices.bytes(slices.readHead(relayedAt(offset), at.window()), at.window());
    MemorySegment.copy(relayedAt(offset), 0, record, 0, bytes);
    return bytes;
  }

  /**
   * Takes in a message of any round, even of another graph.
   *
   * @param now the worker's own position
   * @throws IllegalArgumentException if it is damaged; the records before that place have been used
   * @throws IndexOutOfBoundsException the same
   */
  void receive(Position at, Position now, MemorySegment message) {
    ModelSlices cut = ModelSlices.of(message, x.length());
    boolean gathers = new Hops(0, cut.count()).gathers(at.hop());
    boolean sameCut = at.generation() == now.generation() && cut.equals(slices);
    for (long done = 0; done < message.byteSize(); ) {
      Head head = cut.readHead(message.asSlice(done), at.window());
      MemorySegment record = message.asSlice(done, cut.bytes(head, at.window()));
      done += record.byteSize();
      Float32Vector exact = ModelSlices.finite(cut.exactIn(record, head, at.window()));
      int slice = head.slice();
      if (head.bits() > 0) {
        cut.addUpdate(head, record, gathers ? -1 : 1, cut.updated(gathers ? x : unsent, head));
      }
      if (!gathers) {
        checksums.heard(at, slice, head.checksum());
      }
      // The exact values of an earlier round would undo the sums that have come since.
      if (sameCut && at.tick() >= now.tick()) {
        if (gathers || missing.get(slice)) {
          slices.exact(x, head, at.window()).copyFrom(exact);
          missing.set(slice, missing.get(slice) && head.exact() != Exact.ALL);
        }
        if (gathers && at.tick() == now.tick()) {
          keep(head, record);
        }
      }
    }
    clearPadding();
  }

  /** The padding between tensors must stay zero, but a codec of few bits has no level for that. */
  private void clearPadding() {
    for (TensorSpec tensor : layout.tensors()) {
      for (long i = tensor.offset() + tensor.size(); i % Layout.ALIGNMENT != 0; i++) {
        x.set(i, 0);
      }
    }
  }

  private void keep(Head head, MemorySegment record) {
    ownerLacks.set(head.slice(), head.checksum() == Checksums.MISSING);
    int offset = hops.offsetOf(head.slice());
    if (offset > 0 && offset < hops.workers() / 2) {
      relayedAt(offset).copyFrom(record);
      inRelayed.set(offset);
    }
  }
}
