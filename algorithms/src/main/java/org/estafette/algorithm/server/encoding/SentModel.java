package org.estafette.algorithm.server.encoding;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;

/**
 * The parameters that one or several workers have been sent, and the latest differences that led to
 * them. A worker that lacks some of these gets the same bytes as the others did, and so the same
 * parameters.
 */
final class SentModel {
  private Lease parameters;
  private final Deque<EncodedVector.Payload> log = new ArrayDeque<>();
  private long logBytes;

  /** The number of differences so far. */
  private long position;

  /** Whether the first difference was from the initial parameters. */
  private final boolean fromInitial;

  /** Takes over the lease, and changes its vector only while nobody else holds it. */
  SentModel(Lease parameters, boolean fromInitial) {
    this.parameters = parameters;
    this.fromInitial = fromInitial;
  }

  Lease parameters() {
    return parameters;
  }

  /** Whether it is the very vector of that lease. */
  @SuppressWarnings("ReferenceEquality")
  boolean is(Lease other) {
    return parameters.vector() == other.vector();
  }

  long position() {
    return position;
  }

  /** A model with the same parameters that goes its own way. */
  SentModel fork() {
    return new SentModel(parameters.retain(), false);
  }

  /**
   * A model of its own for a worker that lacks these latest differences, as far as rounding allows.
   */
  SentModel before(List<PackedVector> latest, Supplier<Lease> leases) {
    Lease earlier = parameters.retain().toChange(leases);
    latest.forEach(difference -> difference.addTo((Float32Vector) earlier.vector(), -1));
    return new SentModel(earlier, false);
  }

  /** Whether it has all differences since that position. */
  boolean reaches(long from) {
    return from >= position - log.size();
  }

  /** Whether a worker with the initial parameters can catch up with it. */
  boolean reachesInitial() {
    return fromInitial && reaches(0);
  }

  /**
   * Encodes one more difference, towards the server's parameters.
   *
   * @param answer the header of the answer that will carry it
   * @return false if it cannot be encoded; this model is of no use then
   */
  boolean advance(
      Float32Vector x, PushEncoder encoder, PeerId to, Header answer, Supplier<Lease> leases) {
    parameters = parameters.toChange(leases);
    EncodedVector.Payload difference =
        encoder.encodeAnswer(
            x, (Float32Vector) parameters.vector(), to.slot(), answer.sequence(), leases);
    position++;
    if (difference == null) {
      dropBefore(position);
      return false;
    }
    record(difference);
    return true;
  }

  /** Takes over a difference that others have encoded, and that has these values. */
  void add(EncodedVector.Payload difference, PackedVector values, Supplier<Lease> leases) {
    parameters = parameters.toChange(leases);
    values.addTo((Float32Vector) parameters.vector(), 1);
    position++;
    record(difference);
  }

  private void record(EncodedVector.Payload difference) {
    log.add(difference);
    logBytes += Series.bytes(difference);
  }

  /** Whether the differences since that position are there, and shorter than whole parameters. */
  boolean canSend(long from) {
    return reaches(from)
        && (from >= position - 1
            || since(from).stream().mapToLong(Series::bytes).sum() < modelBytes());
  }

  /**
   * The differences since that position, of which there is at least one.
   *
   * @param base see {@link EncodedVector.Payload#base}
   */
  EncodedVector.Payload payload(long from, long base, Supplier<Lease> leases) {
    List<EncodedVector.Payload> missed = since(from);
    return missed.size() == 1
        ? missed.getFirst().retain(base)
        : Series.of(missed, leases.get(), base);
  }

  private List<EncodedVector.Payload> since(long from) {
    return log.stream().skip(log.size() - (position - from)).toList();
  }

  /**
   * Drops the differences that nobody needs, or that would take longer than whole parameters.
   *
   * @param needed the least position of its workers
   * @param forNewcomers whether to keep a short way from the initial parameters
   */
  void trim(long needed, boolean forNewcomers) {
    // That is twice the difference in 4 bits which a newcomer would get otherwise.
    if (!(forNewcomers && reachesInitial() && logBytes <= modelBytes() / 4)) {
      dropBefore(needed);
    }
    while (logBytes > modelBytes() && log.size() > 1) {
      dropBefore(position - log.size() + 1);
    }
  }

  private long modelBytes() {
    return Float.BYTES * parameters.vector().length();
  }

  private void dropBefore(long kept) {
    while (!log.isEmpty() && position - log.size() < kept) {
      EncodedVector.Payload oldest = log.remove();
      logBytes -= Series.bytes(oldest);
      oldest.memory().close();
    }
  }

  void close() {
    dropBefore(position);
    parameters.close();
  }
}
