package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.estafette.device.CodecOps;
import org.estafette.kernel.BinQuantizer;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** Sends one or two bits of each element: see {@link BinQuantizer}. */
abstract class BinProvider implements PackedProvider {
  private final int bits;

  BinProvider(int bits) {
    this.bits = bits;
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

  private final class Codec extends KernelCodec implements Packing.Source {
    private final Layout layout;
    private final CodecOps kernels;

    Codec(Request request) {
      this.layout = request.layout();
      this.kernels = request.kernels();
    }

    @Override
    public long maxBytes() {
      return layout.tensors().stream().mapToLong(t -> CodecOps.bytes(bits, t.size())).sum();
    }

    @Override
    public @Nullable Packing packing() {
      return kernels.equals(CodecOps.host()) ? new Packing(Blocks.of(layout), bits) : null;
    }

    @Override
    long write(@Nullable Float32Vector error, Float32Vector push, long to) {
      long at = to;
      for (TensorSpec t : layout.tensors()) {
        at += kernels.quantize(bits, 1, 0, error, push, t.offset(), t.size(), at);
      }
      return at - to;
    }
  }

  @Override
  public PackedVector view(MemorySegment from, Layout layout) {
    return PackedProvider.view(from, 0, Blocks.of(layout), bits);
  }
}
