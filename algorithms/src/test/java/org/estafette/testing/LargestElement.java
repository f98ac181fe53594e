package org.estafette.testing;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/**
 * Sends the largest element of a push and keeps the others for later: error feedback. Answers have
 * the largest element of what a worker lacks.
 */
public final class LargestElement implements CodecProvider {
  private static final int BYTES = 8;

  private final boolean answers;

  /** What became of the pushes, in order; null for one that was applied. */
  public final java.util.List<PushReturn> outcomes = new java.util.ArrayList<>();

  /** A codec for pushes only. */
  public LargestElement() {
    this(false);
  }

  public LargestElement(boolean answers) {
    this.answers = answers;
  }

  /** Whether answers are encoded too. */
  public boolean encodesAnswers() {
    return answers;
  }

  /** An encoder for vectors of that length. */
  public PushEncoder encoder(int length) {
    return PushEncoder.of(this, request(length)).orElseThrow();
  }

  /** An encoder of answers to one worker. */
  public PushEncoder answerEncoder(int length) {
    return PushEncoder.ofAnswers(this, request(length)).orElseThrow();
  }

  private static Request request(int length) {
    return new Request(Layout.of("x", length), 1, OptionValues.none());
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("largest", "The largest element of each push.");
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(Float32Vector.allocate(request.layout().length()));
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return answers ? Optional.of(new Answers()) : Optional.empty();
  }

  private final class Answers implements PushCodec {
    @Override
    public long maxBytes() {
      return BYTES;
    }

    @Override
    public long encode(Float32Vector difference, long key, MemorySegment to) {
      return largest(difference, difference, to);
    }
  }

  /** Encodes the largest element, and leaves it alone in {@code sent}. */
  private long largest(Float32Vector of, Float32Vector sent, MemorySegment to) {
    int largest = 0;
    for (int i = 1; i < of.length(); i++) {
      largest = Math.abs(of.get(i)) > Math.abs(of.get(largest)) ? i : largest;
    }
    to.set(ValueLayout.JAVA_INT, 0, largest);
    to.set(ValueLayout.JAVA_FLOAT, 4, (float) of.get(largest));
    decode(to, null, sent);
    return BYTES;
  }

  private final class Codec implements PushCodec {
    private final Float32Vector error;

    Codec(Float32Vector error) {
      this.error = error;
    }

    @Override
    public long maxBytes() {
      return BYTES;
    }

    @Override
    public long encode(Float32Vector push, long key, MemorySegment to) {
      if (!push.isFinite()) {
        return AS_IS;
      }
      error.axpy(1, push);
      largest(error, push, to);
      error.axpy(-1, push);
      return BYTES;
    }

    @Override
    public SequencedMap<String, FlatVector> memory() {
      SequencedMap<String, FlatVector> memory = new LinkedHashMap<>();
      memory.put("error", error);
      return memory;
    }

    @Override
    public void applied() {
      outcomes.add(null);
    }

    @Override
    public void forget() {
      error.fill(0);
    }

    @Override
    public void returned(PushReturn why, Float32Vector push) {
      outcomes.add(why);
      error.axpy(1, push);
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    into.fill(0);
    into.set(from.get(ValueLayout.JAVA_INT, 0), from.get(ValueLayout.JAVA_FLOAT, 4));
  }
}
