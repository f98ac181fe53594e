package org.estafette.methods.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.kernel.BlockQuantizer;
import org.estafette.kernel.PowerIteration;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * PowerSGD (arXiv 1905.13727) for pushes to a server: sends a low-rank approximation of each
 * matrix, P·Qᵀ, found by one power iteration that starts from the last push's Q. Factors, and
 * tensors that are not matrices, are rounded to 8 bits. See {@link PowerIteration}.
 *
 * <p>Answers have no memory of their own, so each starts from a random Q and takes two iterations.
 */
@AutoService(CodecProvider.class)
public final class PowerProvider implements CodecProvider {
  private static final int MAX_RANK = 64;

  private static final Option<Integer> RANK =
      Option.integer("rank", 2, Range.within(1, MAX_RANK), "Rank of the approximation.");

  private static final String BASIS = "basis";
  private static final long KEY = CounterRandom.key("first factors");
  private static final BlockQuantizer GRID = BlockQuantizer.of(8);

  /** Scratch space for the factors of one matrix while it is decoded. */
  private volatile @Nullable VectorPool factors;

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("power", "Low-rank factors of each matrix.", RANK)
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }

  @Override
  public FeedbackUse feedback() {
    return FeedbackUse.NEEDED;
  }

  @Override
  public PushCodec create(Request request) {
    return new Codec(request, true);
  }

  @Override
  public Optional<PushCodec> createForAnswers(Request request) {
    return Optional.of(new Codec(request, false));
  }

  /**
   * How a tensor is sent: as factors of the matrix (first dimension × the rest), or in full if the
   * rank is 0.
   */
  private record Part(long offset, long size, int rows, int columns, int rank) {
    static Part of(TensorSpec t, int rank) {
      if (t.shape().size() >= 2) {
        int rows = t.shape().getFirst();
        int columns = Math.toIntExact(t.size() / rows);
        Part factors = new Part(t.offset(), t.size(), rows, columns, rank);
        if (factors.bytes() < GRID.packedBytes(t.size())) {
          return factors;
        }
      }
      return new Part(t.offset(), t.size(), 1, 1, 0);
    }

    long bytes() {
      return rank == 0
          ? GRID.packedBytes(size)
          : rank * (GRID.packedBytes(rows) + GRID.packedBytes(columns));
    }

    /** Elements of both factors. */
    long factors() {
      return rank * ((long) rows + columns);
    }
  }

  private static Part[] parts(Layout layout, int rank) {
    return layout.tensors().stream().map(t -> Part.of(t, rank)).toArray(Part[]::new);
  }

  private static long bytes(Part[] parts) {
    long bytes = 1;
    for (Part part : parts) {
      bytes += part.bytes();
    }
    return bytes;
  }

  private static final class Codec implements PushCodec {
    private final int rank;
    private final Part[] parts;
    private final long seed;
    private final boolean warm;

    /** P of one matrix at a time. */
    private final Float32Vector left;

    /** Q of all matrices. */
    private final Float32Vector right;

    Codec(Request request, boolean warm) {
      this.rank = request.get(RANK);
      this.parts = parts(request.layout(), rank);
      this.seed = CounterRandom.key(KEY, request.seed());
      this.warm = warm;
      long leftLength = 1;
      long rightLength = 1;
      for (Part part : parts) {
        leftLength = Math.max(leftLength, (long) part.rank() * part.rows());
        rightLength += (long) part.rank() * part.columns();
      }
      this.left = Float32Vector.allocate(leftLength);
      this.right = Float32Vector.allocate(rightLength);
    }

    @Override
    public long maxBytes() {
      return bytes(parts);
    }

    @Override
    public long encode(Float32Vector push, long key, MemorySegment to) {
      if (!push.isFinite()) {
        return AS_IS;
      }
      if (!warm) {
        right.fill(0);
      }
      to.set(ValueLayout.JAVA_BYTE, 0, (byte) rank);
      long at = to.address() + 1;
      long q = right.address();
      for (Part part : parts) {
        long x = push.address() + Float.BYTES * part.offset();
        if (part.rank() == 0) {
          GRID.encode(0, x, part.size(), at);
        } else {
          encode(part, x, q, warm ? seed : key, at);
          q += (long) Float.BYTES * part.rank() * part.columns();
        }
        at += part.bytes();
      }
      Reference.reachabilityFence(push);
      Reference.reachabilityFence(to);
      return at - to.address();
    }

    private void encode(Part part, long x, long q, long key, long to) {
      long p = left.address();
      int rows = part.rows();
      int columns = part.columns();
      seedZeroColumns(part, q, key);
      for (int more = warm ? 0 : 1; more >= 0; more--) {
        PowerIteration.times(x, rows, columns, q, rank, p);
        PowerIteration.orthonormalize(p, rows, rank);
        if (more == 0) {
          round(p, rows, to); // First, so that Q compensates for the rounding.
        }
        PowerIteration.transposedTimes(x, rows, columns, p, rank, q);
      }
      round(q, columns, to + rank * GRID.packedBytes(rows));
      PowerIteration.product(p, q, rank, rows, columns, x);
    }

    /** Columns of zeros, as at the start or after a push of zeros, would stay zero forever. */
    private void seedZeroColumns(Part part, long q, long key) {
      int n = part.columns();
      for (int k = 0; k < rank; k++) {
        long from = (q - right.address()) / Float.BYTES + (long) k * n;
        boolean zero = true;
        for (int j = 0; j < n && zero; j++) {
          zero = right.get(from + j) == 0;
        }
        for (int j = 0; j < n && zero; j++) {
          right.set(from + j, CounterRandom.gaussian(key, from + j));
        }
      }
    }

    private void round(long columns, int length, long to) {
      for (int k = 0; k < rank; k++) {
        long column = columns + (long) Float.BYTES * k * length;
        GRID.encode(0, column, length, to + k * GRID.packedBytes(length));
      }
    }

    @Override
    public SequencedMap<String, FlatVector> memory() {
      SequencedMap<String, FlatVector> memory = new LinkedHashMap<>();
      if (warm) {
        memory.put(BASIS, right);
      }
      return memory;
    }

    @Override
    public void forget() {
      right.fill(0);
    }
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    int rank = from.get(ValueLayout.JAVA_BYTE, 0);
    if (rank < 1 || rank > MAX_RANK) {
      throw new IllegalArgumentException("rank=" + rank + " (expected 1 … " + MAX_RANK + ")");
    }
    Part[] parts = parts(layout, rank);
    if (from.byteSize() != bytes(parts)) {
      throw new IllegalArgumentException(
          Texts.format("bytes=%d with rank %d (expected %d)", from.byteSize(), rank, bytes(parts)));
    }
    into.fill(0);
    try (Lease lease = leaseScratch(parts)) {
      long factors = ((Float32Vector) lease.vector()).address();
      long at = from.address() + 1;
      for (Part part : parts) {
        long x = into.address() + Float.BYTES * part.offset();
        if (part.rank() == 0) {
          GRID.unpack(at, part.size(), x);
        } else {
          decode(part, at, factors, x);
        }
        at += part.bytes();
      }
    }
    Reference.reachabilityFence(from);
    Reference.reachabilityFence(into);
  }

  private static void decode(Part part, long from, long factors, long x) {
    long at = from;
    long to = factors;
    for (int length : new int[] {part.rows(), part.columns()}) {
      for (int k = 0; k < part.rank(); k++) {
        GRID.unpack(at, length, to);
        at += GRID.packedBytes(length);
        to += (long) Float.BYTES * length;
      }
    }
    long q = factors + (long) Float.BYTES * part.rank() * part.rows();
    PowerIteration.product(factors, q, part.rank(), part.rows(), part.columns(), x);
  }

  private Lease leaseScratch(Part[] parts) {
    long needed = 1;
    for (Part part : parts) {
      needed = Math.max(needed, part.factors());
    }
    VectorPool pool = factors;
    if (pool == null || pool.length() < needed) {
      pool = VectorPool.unbounded("factors", Precision.FLOAT32, needed);
      factors = pool;
    }
    return pool.lease();
  }
}
