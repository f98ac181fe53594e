package org.estafette.lab.experiment.compression;

import java.util.Map;
import java.util.Objects;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.SentPush;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.lab.experiment.Sender;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;

/** Sends through the same codec that real runs use. */
final class EncodedSender implements Sender {
  private final PushEncoder encoder;
  private final int slot;
  private final Float32Vector vector;
  private long bytes;
  private long sent;

  /**
   * @param feedback whether to use error feedback, regardless of the codec's default
   */
  EncodedSender(
      CodecProvider codec, Map<String, ?> options, boolean feedback, Layout layout, int slot) {
    OptionValues values = OptionValues.of(codec.methodInfo().options(), options);
    CodecProvider.Request request = new CodecProvider.Request(layout, 0, values).with(feedback);
    this.encoder = PushEncoder.of(codec, request).orElseThrow();
    this.slot = slot;
    this.vector = Float32Vector.allocate(layout.length());
  }

  @Override
  public void send(FlatVector push, long round) {
    vector.copyFrom(push);
    encoder.round(round, 1);
    EncodedVector travelling = new EncodedVector(Lease.unpooled(vector));
    EncodedVector.Payload kept = encoder.encode(travelling, slot, 0, round + 1);
    bytes += Objects.requireNonNull(EncodedVector.payload(travelling)).bytes();
    sent += Float.BYTES * vector.length();
    if (kept != null) {
      encoder.applied(new SentPush(0, 0, round + 1, kept, null));
    }
    travelling.close();
    push.copyFrom(vector);
  }

  @Override
  public void startFrom(FlatVector parameters) {
    vector.copyFrom(parameters);
    encoder.stepAhead(vector, 1, vector, null);
    parameters.copyFrom(vector);
  }

  /** Bytes sent, as a fraction of the float32 size. */
  double share() {
    return (double) bytes / sent;
  }
}
