package org.example;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/**
 * A complete codec in one file. Sends each tensor's mean magnitude and one sign bit per element.
 * The residual is added to the next push.
 */
@AutoService(CodecProvider.class)
public final class SignCodec implements CodecProvider {
  private static final Option<Double> MEMORY =
      Option.number("memory", 1.0, Range.within(0, 1), "How much of the error is kept.");

  private static final Option<Boolean> ANSWERS =
      Option.flag("answers", false, "Whether the server answers in the same way.");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("sign", "Signs with error feedback.", MEMORY, ANSWERS)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(request.layout(), request.get(MEMORY));
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return request.get(ANSWERS) ? Optional.of(new Codec(request.layout(), 0)) : Optional.empty();
  }

  private final class Codec implements PushCodec {
    private final Layout layout;
    private final double kept;
    private final Float32Vector error;

    Codec(Layout layout, double kept) {
      this.layout = layout;
      this.kept = kept;
      this.error = Float32Vector.allocate(layout.length());
    }

    @Override
    public long maxBytes() {
      return layout.tensors().stream().mapToLong(SignCodec::bytes).sum();
    }

    @Override
    public long encode(Float32Vector push, long key, MemorySegment to) {
      if (!push.isFinite()) {
        return AS_IS;
      }
      error.scale(kept);
      error.axpy(1, push);
      long at = 0;
      for (TensorSpec tensor : layout.tensors()) {
        double size = 0;
        for (long i = 0; i < tensor.size(); i++) {
          double x = error.get(tensor.offset() + i);
          size += Math.abs(x) / tensor.size();
          long place = at + Float.BYTES + i / 8;
          int before = i % 8 == 0 ? 0 : to.get(ValueLayout.JAVA_BYTE, place);
          to.set(ValueLayout.JAVA_BYTE, place, (byte) (before | (x < 0 ? 1 << i % 8 : 0)));
        }
        to.set(ValueLayout.JAVA_FLOAT_UNALIGNED, at, (float) size);
        at += bytes(tensor);
      }
      decode(to, layout, push);
      error.axpy(-1, push);
      return at;
    }

    @Override
    public SequencedMap<String, FlatVector> memory() {
      SequencedMap<String, FlatVector> memory = new LinkedHashMap<>();
      memory.put("error", error);
      return memory;
    }

    @Override
    public void returned(PushReturn why, Float32Vector push) {
      error.axpy(1, push);
    }
  }

  private static long bytes(TensorSpec tensor) {
    return Float.BYTES + (tensor.size() + 7) / 8;
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    into.fill(0);
    long at = 0;
    for (TensorSpec tensor : layout.tensors()) {
      float size = from.get(ValueLayout.JAVA_FLOAT_UNALIGNED, at);
      for (long i = 0; i < tensor.size(); i++) {
        int signs = from.get(ValueLayout.JAVA_BYTE, at + Float.BYTES + i / 8);
        into.set(tensor.offset() + i, (signs >> i % 8 & 1) == 0 ? size : -size);
      }
      at += bytes(tensor);
    }
  }
}
