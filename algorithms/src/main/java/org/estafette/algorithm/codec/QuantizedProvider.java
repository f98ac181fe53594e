package org.estafette.algorithm.codec;

import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Optional;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.device.CodecOps;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.memory.Blocks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * Rounds pushes to a grid: see {@link BlockQuantizer}. Without error feedback, rounding is
 * stochastic and unbiased; the worker's device does it, and packing the rounded values into bytes
 * is lossless. With error feedback, and in answers, elements are rounded to the nearest.
 */
abstract class QuantizedProvider implements PackedProvider {
  private static final long KEY = CounterRandom.key("quantized pushes");

  private final int bits;

  QuantizedProvider(int bits) {
    this.bits = bits;
  }

  /**
   * The quantizer is not a field, because it loads the Vector API, and every command creates all
   * providers.
   */
  private BlockQuantizer grid() {
    return BlockQuantizer.of(bits);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.OPTIONAL;
  }

  @Override
  public PushCodec create(Request request) {
    long length = request.layout().length();
    return request.feedback()
        ? new Nearest(request.kernels(), bits, length)
        : new Stochastic(length, CounterRandom.key(KEY, request.seed()));
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(new Nearest(request.kernels(), bits, request.layout().length()));
  }

  /** Rounds to the nearest level, on the CPU. */
  static KernelCodec nearest(int bits, long length) {
    return new Nearest(CodecOps.host(), bits, length);
  }

  private static final class Nearest extends KernelCodec implements Packing.Source {
    private final CodecOps kernels;
    private final int bits;
    private final long length;

    Nearest(CodecOps kernels, int bits, long length) {
      this.kernels = kernels;
      this.bits = bits;
      this.length = length;
    }

    @Override
    public long maxBytes() {
      return CodecOps.bytes(bits, length);
    }

    @Override
    public @Nullable Packing packing() {
      return kernels.equals(CodecOps.host()) ? new Packing(Blocks.of(length), bits) : null;
    }

    @Override
    long write(@Nullable Float32Vector error, Float32Vector push, long to) {
      return kernels.quantize(bits, 1, 0, error, push, 0, length, to);
    }
  }

  private final class Stochastic implements PushCodec {
    private final long length;
    private final long key;

    Stochastic(long length, long key) {
      this.length = length;
      this.key = key;
    }

    @Override
    public long maxBytes() {
      return grid().packedBytes(length);
    }

    @Override
    public void prepare(Device device, DeviceVector push, int shard, long shardStep) {
      device.quantize(push, bits, CounterRandom.key(key, shard, shardStep));
    }

    @Override
    public long encode(Float32Vector push, long random, MemorySegment to) {
      try {
        if (!grid().pack(push.address(), length, to.address())) {
          // The vector was changed after the device rounded it, by a user's participant or another
          // codec.
          grid().quantize(push.address(), length, random);
          if (!grid().pack(push.address(), length, to.address())) {
            return AS_IS;
          }
        }
        return maxBytes();
      } finally {
        Reference.reachabilityFence(push);
      }
    }
  }

  @Override
  public PackedVector view(MemorySegment from, Layout layout) {
    return PackedProvider.view(from, 0, Blocks.of(layout.length()), bits);
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    long expected = grid().packedBytes(layout.length());
    if (from.byteSize() != expected) {
      throw new IllegalArgumentException(
          "bytes=" + from.byteSize() + " (expected " + expected + ")");
    }
    grid().unpack(from.address(), layout.length(), into.address());
    Reference.reachabilityFence(into);
  }

  @Override
  public boolean decodesInPlace() {
    return true;
  }
}
