package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.device.CodecOps;
import org.estafette.kernel.TopK;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * SparseLoCo (arXiv 2508.15706): the largest elements of each tensor, as two-bit values with their
 * indices. See {@link TopK}.
 */
@AutoService(CodecProvider.class)
public final class TopKProvider implements CodecProvider {
  private static final Option<Double> SHARE =
      Option.number("share", 1 / 32.0, Range.within(0.0005, 1), "Share of the elements sent.");

  private static final Option<String> LEVELS =
      Option.choice(
          "levels",
          "means",
          List.of("means", "sigma"),
          "Bins of the values: by \"means\" or, as published, \"sigma\".");

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
            "top-k", "The largest elements, as 2-bit values with indices.", SHARE, LEVELS)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.NEEDED;
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(request);
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(new Codec(request));
  }

  private static final class Codec extends KernelCodec {
    private final Layout layout;
    private final CodecOps kernels;
    private final TopK top;

    Codec(Request request) {
      this.layout = request.layout();
      this.kernels = request.kernels();
      int k = (int) Math.round(request.get(SHARE) * TopK.CHUNK);
      TopK.Levels levels =
          request.get(LEVELS).equals("means") ? TopK.Levels.MEANS : TopK.Levels.SIGMA;
      this.top = new TopK(TopK.CHUNK, Math.max(1, k), levels);
    }

    @Override
    public long maxBytes() {
      return layout.tensors().stream().mapToLong(t -> top.maxBytes(t.size())).sum();
    }

    @Override
    long write(@Nullable Float32Vector error, Float32Vector push, long to) {
      long at = to;
      for (TensorSpec t : layout.tensors()) {
        at += kernels.sparsify(top, error, push, t.offset(), t.size(), at);
      }
      return at - to;
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    into.fill(0);
    long at = 0;
    for (TensorSpec t : layout.tensors()) {
      long x = into.address() + Float.BYTES * t.offset();
      at += TopK.decode(from.asSlice(at), TopK.CHUNK, x, t.size());
    }
    Reference.reachabilityFence(into);
  }
}
