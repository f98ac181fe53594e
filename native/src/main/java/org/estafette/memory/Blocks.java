package org.estafette.memory;

import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.estafette.kernel.BinQuantizer;
import org.estafette.kernel.KernelCall;
import org.estafette.kernel.OuterKernels;
import org.estafette.kernel.Piece;
import org.estafette.kernel.Quantizer;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a vector that an exchange carries: all of them, or one fragment. Work goes through
 * them one at a time, so that all its operations find a block in the first-level cache, and main
 * memory is read once.
 */
// No finally block is needed around the fences: if a kernel throws, nothing uses the memory
// afterwards.
public final class Blocks {
  /** Elements of a block. The last one of a tensor may have fewer. */
  public static final int SIZE = BinQuantizer.BLOCK;

  private static final int IN_A_PIECE = KernelCall.GRAIN / SIZE;

  /** Blocks begin anew with each span: a tensor, or the whole vector. */
  private final long[] offsets;

  private final long[] sizes;
  private final long length;
  private final int fragments;
  private final int turn;

  /** Of each span, the first block that is in this fragment. */
  private final int[] first;

  /** The number of this fragment's blocks before each span, and after the last. */
  private final long[] before;

  /** Work on one block. Threads call it at the same time. */
  @FunctionalInterface
  interface Action {
    /**
     * Returns the block's term of a sum.
     *
     * @param index of the block among those of its span that are in this fragment
     * @param at bytes from the start of a float32 vector to the block
     * @param scratch address of a block that belongs to the calling thread
     */
    double on(int span, long index, long at, int elements, long scratch);
  }

  private Blocks(long[] offsets, long[] sizes, long length, int fragments, int turn) {
    this.offsets = offsets;
    this.sizes = sizes;
    this.length = length;
    this.fragments = fragments;
    this.turn = Objects.checkIndex(turn, fragments);
    this.first = new int[sizes.length];
    this.before = new long[sizes.length + 1];
    long all = 0;
    for (int span = 0; span < sizes.length; span++) {
      long blocks = Math.ceilDiv(sizes[span], SIZE);
      first[span] = Math.floorMod(turn - all, fragments);
      before[span + 1] = before[span] + Math.ceilDiv(blocks - first[span], fragments);
      all += blocks;
    }
  }

  /** All blocks of a vector, regardless of its tensors. */
  public static Blocks of(long length) {
    return new Blocks(new long[] {0}, new long[] {length}, length, 1, 0);
  }

  /** All blocks of each tensor, without the padding between them. */
  public static Blocks of(Layout layout) {
    List<TensorSpec> tensors = layout.tensors();
    return new Blocks(
        tensors.stream().mapToLong(TensorSpec::offset).toArray(),
        tensors.stream().mapToLong(TensorSpec::size).toArray(),
        layout.length(),
        1,
        0);
  }

  /** One of so many fragments, to which the vector's blocks are dealt in turn. */
  public Blocks fragment(int number, int count) {
    return new Blocks(offsets, sizes, length, count, number);
  }

  /**
   * One of so many slices of about equal length, as blocks of the vector that {@link #cut} gives.
   * Slices begin at the same elements in all fragments. Those of a tiny vector may be empty.
   */
  public Blocks slice(int number, int count) {
    return between(boundary(number, count), boundary(number + 1, count));
  }

  /** A view of the elements of a {@link #slice}. */
  public Float32Vector cut(Float32Vector whole, int number, int count) {
    address(whole);
    long from = boundary(number, count);
    return Float32Vector.wrap(
        whole
            .segment()
            .asSlice(Float.BYTES * from, Float.BYTES * (boundary(number + 1, count) - from)));
  }

  /** The blocks of all slices before that one. */
  Blocks beforeSlice(int number, int count) {
    return between(0, boundary(number, count));
  }

  private long boundary(int slice, int count) {
    long element = length * slice / count;
    int span = lastAtOrBelow(offsets, element);
    long within = Math.ceilDiv(element - offsets[span], SIZE) * SIZE;
    if (within < sizes[span]) {
      return offsets[span] + within;
    }
    return span + 1 < offsets.length ? offsets[span + 1] : length;
  }

  private Blocks between(long from, long to) {
    long skipped = 0;
    for (int span = 0; span < sizes.length; span++) {
      skipped += Math.ceilDiv(Math.clamp(from - offsets[span], 0, sizes[span]), SIZE);
    }
    int[] spans =
        IntStream.range(0, sizes.length)
            .filter(span -> offsets[span] < to && offsets[span] + sizes[span] > from)
            .toArray();
    return new Blocks(
        IntStream.of(spans).mapToLong(span -> Math.max(0, offsets[span] - from)).toArray(),
        IntStream.of(spans)
            .mapToLong(
                span -> Math.min(to, offsets[span] + sizes[span]) - Math.max(from, offsets[span]))
            .toArray(),
        to - from,
        fragments,
        Math.floorMod(turn - skipped, fragments));
  }

  /** The number of fragments of which it is one; 1 if it has all blocks. */
  public int fragments() {
    return fragments;
  }

  /** Its number among those fragments. */
  public int turn() {
    return turn;
  }

  /** Whether it leaves blocks out. */
  public boolean isFragment() {
    return fragments > 1;
  }

  /** The fragments that have the blocks which this one leaves out. */
  public List<Blocks> others() {
    return IntStream.range(0, fragments)
        .filter(other -> other != turn)
        .mapToObj(other -> fragment(other, fragments))
        .toList();
  }

  /**
   * How another process is told of a fragment: it has {@code every} so many blocks, and of each of
   * the {@code tensors} come the offset, the size, and the first block that it has.
   */
  public Map<String, Object> describe() {
    List<List<Long>> tensors =
        IntStream.range(0, sizes.length)
            .mapToObj(span -> List.of(offsets[span], sizes[span], (long) first[span]))
            .toList();
    return Map.of("block", SIZE, "every", fragments, "tensors", tensors);
  }

  /** The length of the whole vector. */
  public long length() {
    return length;
  }

  /** into ← a + factor·b in these blocks. {@code into} may be one of the others. */
  public void sum(Float32Vector into, Float32Vector a, double factor, Float32Vector b) {
    long[] of = {address(into), address(a), address(b)};
    each((_, _, at, n, _) -> {
      OuterKernels.best().addScaled(of[0] + at, of[1] + at, of[2] + at, n, (float) factor);
      return 0;
    });
    Reference.reachabilityFence(into);
    Reference.reachabilityFence(a);
    Reference.reachabilityFence(b);
  }

  /** The sum of the squares of a − b in these blocks. */
  public double squaredDistance(Float32Vector a, Float32Vector b) {
    long[] sides = {address(a), address(b)};
    double sum =
        each((_, _, at, n, scratch) -> {
          OuterKernels.best().difference(scratch, sides[0] + at, sides[1] + at, n);
          return OuterKernels.best().dot(scratch, scratch, n);
        });
    Reference.reachabilityFence(a);
    Reference.reachabilityFence(b);
    return sum;
  }

  /** into ← x + factor·(a − b) in these blocks. {@code into} may be one of the others. */
  public void addDifference(
      Float32Vector into, Float32Vector x, double factor, Float32Vector a, Float32Vector b) {
    long[] of = {address(into), address(x), address(a), address(b)};
    each((_, _, at, n, scratch) -> {
      OuterKernels.best().difference(scratch, of[2] + at, of[3] + at, n);
      OuterKernels.best().addScaled(of[0] + at, of[1] + at, scratch, n, (float) factor);
      return 0;
    });
    Reference.reachabilityFence(List.of(into, x, a, b));
  }

  public boolean isFinite(Float32Vector vector) {
    long x = address(vector);
    double spoiled = each((_, _, at, n, _) -> OuterKernels.best().isFinite(x + at, n) ? 0 : 1);
    Reference.reachabilityFence(vector);
    return spoiled == 0;
  }

  /** The address of a vector that these blocks may be applied to. */
  long address(Float32Vector vector) {
    if (vector.length() != length) {
      throw Operands.wrongLength("vector", vector, length);
    }
    return vector.address();
  }

  /** Goes through the blocks on all cores, and adds their terms in a fixed order. */
  double each(Action action) {
    return KernelCall.over(before[sizes.length], 1, IN_A_PIECE)
        .withObject(action)
        .sum(this, Blocks::piece);
  }

  private void piece(Piece piece) {
    Action action = piece.object(Action.class);
    long scratch = piece.scratch(SIZE);
    int span = lastAtOrBelow(before, piece.from());
    double sum = 0;
    for (long block = piece.from(); block < piece.from() + piece.size(); block++) {
      while (block >= before[span + 1]) {
        span++;
      }
      long index = block - before[span];
      long at = Float.BYTES * (offsets[span] + start(span, index));
      sum += action.on(span, index, at, elements(span, index), scratch);
    }
    piece.add(sum);
  }

  /** Does the block that has this element, on the calling thread; 0 if it is left out. */
  double at(long element, ElementAction action) {
    int span = lastAtOrBelow(offsets, Objects.checkIndex(element, length));
    long within = element - offsets[span];
    if (within >= sizes[span] || within / SIZE % fragments != first[span]) {
      return 0;
    }
    long index = within / SIZE / fragments;
    return action.on(span, index, elements(span, index), (int) (within % SIZE));
  }

  /** Reads the element at {@code position} of a block; see {@link Action}. */
  @FunctionalInterface
  interface ElementAction {
    double on(int span, long index, int elements, int position);
  }

  private static int lastAtOrBelow(long[] ascending, long value) {
    int found = Arrays.binarySearch(ascending, value);
    return found >= 0 ? found : -found - 2;
  }

  private long start(int span, long index) {
    return (first[span] + index * fragments) * SIZE;
  }

  private int elements(int span, long index) {
    return (int) Math.min(SIZE, sizes[span] - start(span, index));
  }

  /** Where each span begins, and the last one ends, if the blocks are encoded one after another. */
  long[] encodedOffsets(Quantizer quantizer) {
    long[] starts = new long[sizes.length + 1];
    for (int span = 0; span < sizes.length; span++) {
      long count = before[span + 1] - before[span];
      long sent = count == 0 ? 0 : (count - 1) * SIZE + elements(span, count - 1);
      starts[span + 1] = starts[span] + quantizer.bytes(sent);
    }
    return starts;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Blocks that
        && fragments == that.fragments
        && turn == that.turn
        && length == that.length
        && Arrays.equals(offsets, that.offsets)
        && Arrays.equals(sizes, that.sizes);
  }

  @Override
  public int hashCode() {
    return Objects.hash(fragments, turn, length, Arrays.hashCode(sizes));
  }
}
