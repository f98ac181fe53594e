package org.estafette.algorithm.server.direct;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.AutoFormats;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.server.direct.DirectMessage.Call;
import org.estafette.algorithm.server.direct.DirectMessage.Slice;
import org.estafette.algorithm.server.direct.DirectMessage.Source;
import org.estafette.algorithm.server.direct.DirectMessage.Sum;
import org.estafette.algorithm.server.direct.DirectMessage.Term;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.Pages;
import org.jspecify.annotations.Nullable;

/**
 * Sums one slice of all pushes, on a worker or the server. The rounding error of each sum goes into
 * the next, as in error feedback (arXiv 1809.07599), until the partition changes.
 */
final class SliceOwner {

  static final String TIMER = "slices";

  /** The most slices kept per sender. A push may wait several exchanges for its fragment's turn. */
  private static final int MOST_KEPT = 6;

  private record Kept(Source source, Lease memory, MemorySegment bytes, double arrivedAt) {}

  /** Receives a sum, whose bytes are valid only during the call. */
  interface Sums {
    void summed(Call call, Sum sum, PackedVector values);
  }

  private final AutoFormats formats;
  private final DirectWire wire;
  private final Map<PeerId, Deque<Kept>> kept = new HashMap<>();

  private @Nullable Call call;
  private double calledAt;
  private boolean overdue;

  private @Nullable Float32Vector residual;

  /** The call whose rounding error is the residual. */
  private @Nullable Call before;

  SliceOwner(AutoFormats formats, DirectWire wire) {
    this.formats = formats;
    this.wire = wire;
  }

  /** Keeps a slice, whose bytes are in the share's memory. */
  void received(DirectShare share, Slice slice, MemorySegment bytes, double now) {
    Source source = new Source(share.header().sender(), share.header().incarnation(), slice.of());
    Deque<Kept> ofSender = kept.computeIfAbsent(source.sender(), _ -> new ArrayDeque<>());
    ofSender.add(new Kept(source, share.bytes().retain(), bytes, now));
    if (ofSender.size() > MOST_KEPT) {
      ofSender.remove().memory().close();
    }
  }

  void called(Call next, double now, Effects effects) {
    long latest =
        call != null ? call.place().exchange() : before != null ? before.place().exchange() : 0;
    if (next.place().exchange() > latest) {
      call = next;
      calledAt = now;
      overdue = false;
      effects.setTimer(TIMER, next.patience());
    }
  }

  void timedOut() {
    overdue = true;
  }

  /** Sums the slices once all have arrived or are overdue. The server's slice is always awaited. */
  void advance(double now, Effects effects, Sums sums) {
    Call due = call;
    Kept ofServer = due == null ? null : find(new Source(PeerId.SERVER, 0, due.place().exchange()));
    if (due == null
        || ofServer == null
        || !(overdue || due.terms().stream().allMatch(term -> find(term.source()) != null))) {
      return;
    }
    call = null;
    effects.cancelTimer(TIMER);
    Format format = formats.numbered(due.format());
    Float32Vector sum = residualFor(due, format);
    BitSet missing = add(due, format, ofServer, sum);
    long bytes = format.bytes(due.place().slice(), due.slices());
    try (Lease memory = wire.lease(bytes)) {
      MemorySegment into = DirectWire.segment(memory).asSlice(0, bytes);
      PackedVector values =
          Objects.requireNonNull(format.view(due.place().slice(), due.slices(), into));
      if (values.takeFrom(sum)) {
        double forServer = Math.max(0, ofServer.arrivedAt() - calledAt);
        sums.summed(due, new Sum(due.place(), missing, now - calledAt, forServer), values);
      } else {
        dropResidual(); // The server gives up on this slice, and the senders take theirs back.
      }
    }
  }

  private Float32Vector residualFor(Call due, Format format) {
    Call last = before;
    long length = format.blocks().slice(due.place().slice(), due.slices()).length();

    if (residual == null
        || last == null
        || last.partition() != due.partition()
        || ignoresTensors(formats.numbered(last.format())) != ignoresTensors(format)) {
      dropResidual();
      residual = Float32Vector.allocate(length);
    }
    before = due;
    return residual;
  }

  /** A whole model of over two bits is sliced at other offsets, so the residual would not fit. */
  private static boolean ignoresTensors(Format format) {
    return format.level().fragments() == 1 && format.level().bits() > 2;
  }

  /** Adds the slices to the sum in one pass, and returns the terms whose slices are missing. */
  private BitSet add(Call due, Format format, Kept ofServer, Float32Vector sum) {
    List<Term> terms = new ArrayList<>(due.terms());
    terms.add(new Term(ofServer.source(), 1));
    List<PackedVector> slices = new ArrayList<>();
    double[] factors = new double[terms.size()];
    BitSet missing = new BitSet();
    for (int i = 0; i < terms.size(); i++) {
      Kept slice = find(terms.get(i).source());
      PackedVector values =
          slice == null ? null : format.view(due.place().slice(), due.slices(), slice.bytes());
      if (values == null) {
        missing.set(i);
      } else {
        factors[slices.size()] = terms.get(i).factor();
        slices.add(values);
      }
    }
    PackedVector.addAll(sum, slices, factors);
    terms.stream().map(term -> find(term.source())).filter(Objects::nonNull).forEach(this::drop);
    return missing;
  }

  private @Nullable Kept find(Source source) {
    return kept.getOrDefault(source.sender(), new ArrayDeque<>()).stream()
        .filter(slice -> slice.source().equals(source))
        .findFirst()
        .orElse(null);
  }

  private void drop(Kept slice) {
    Objects.requireNonNull(kept.get(slice.source().sender())).remove(slice);
    slice.memory().close();
  }

  void dropResidual() {
    if (residual != null) {
      Pages.release(residual);
      residual = null;
    }
  }

  void clear() {
    kept.values().forEach(slices -> slices.forEach(slice -> slice.memory().close()));
    kept.clear();
    dropResidual();
    call = null;
    before = null;
  }
}
