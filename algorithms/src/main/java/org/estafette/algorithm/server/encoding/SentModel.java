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
 * The parameters that one or several workers have been sent, and a log of the latest differences
 * that led to them. A worker that lacks some differences gets the same bytes as the others did, and
 * so arrives at the same parameters.
 */
final class SentModel {
  private Lease parameters;
  private final Deque<EncodedVector.Payload> log = new ArrayDeque<>();
  private long logBytes;

  /** The number of differences so far. */
  private long position;

  private final boolean fromInitial;

  /** Takes over the lease, and changes its vector only while nobody else holds it. */
  SentModel(Lease parameters, boolean fromInitial) {
    this.parameters = parameters;
    this.fromInitial = fromInitial;
  }

  Lease parameters() {
    return parameters;
  }

  Float32Vector vector() {
    return (Float32Vector) parameters.vector();
  }

  @SuppressWarnings("ReferenceEquality")
  boolean is(Lease other) {
    return parameters.vector() == other.vector();
  }

  long position() {
    return position;
  }

  /** An independent model with the same parameters. */
  SentModel fork() {
    return new SentModel(parameters.retain(), false);
  }

  /** An independent model without these latest differences, up to rounding. */
  SentModel before(List<PackedVector> latest, Supplier<Lease> leases) {
    Lease earlier = parameters.retain().toChange(leases);
    latest.forEach(difference -> difference.addTo((Float32Vector) earlier.vector(), -1));
    return new SentModel(earlier, false);
  }

  /** Whether the log has all differences since that position. */
  boolean reaches(long from) {
    return from >= position - log.size();
  }

  /** Whether the log leads all the way from the initial parameters. */
  boolean reachesInitial() {
    return fromInitial && reaches(0);
  }

  /**
   * Encodes one more difference, towards the server's parameters.
   *
   * @param answer the header of the answer that will carry the difference
   * @return false if it cannot be encoded, in which case this model is unusable
   */
  boolean advance(
      Float32Vector x, PushEncoder encoder, PeerId to, Header answer, Supplier<Lease> leases) {
    parameters = parameters.toChange(leases);
    EncodedVector.Payload difference =
        encoder.encodeAnswer(x, vector(), to.slot(), answer.sequence(), leases);
    position++;
    if (difference == null) {
      dropBefore(position);
      return false;
    }
    record(difference);
    return true;
  }

  /** Applies and takes over a difference that a direct exchange has encoded. */
  void add(EncodedVector.Payload difference, PackedVector values, Supplier<Lease> leases) {
    parameters = parameters.toChange(leases);
    values.addTo(vector(), 1);
    position++;
    record(difference);
  }

  private void record(EncodedVector.Payload difference) {
    log.add(difference);
    logBytes += Series.bytes(difference);
  }

  /** Whether the differences since that position are logged, and shorter than whole parameters. */
  boolean canSend(long from) {
    return reaches(from)
        && (from >= position - 1
            || since(from).stream().mapToLong(Series::bytes).sum() < modelBytes());
  }

  /** The differences since that position, of which there must be at least one. */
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
   * Drops the differences that no worker needs, or that exceed the size of whole parameters.
   *
   * @param needed the least position of the model's workers
   * @param forNewcomers whether to keep a short log that leads from the initial parameters
   */
  void trim(long needed, boolean forNewcomers) {
    // A quarter of the model is twice the 4-bit difference that a newcomer would otherwise get.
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
