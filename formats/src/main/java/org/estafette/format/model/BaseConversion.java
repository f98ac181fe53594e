package org.estafette.format.model;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.estafette.format.ModelFileException;
import org.estafette.kernel.ComputeThreads;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightKernels;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;

/** Converts tensors to other formats, a few megabytes at a time, and lays them end to end. */
final class BaseConversion {
  /** Weights that are converted between two writes. */
  private static final int CHUNK = 1 << 22;

  /** Weights that a thread takes at once; a multiple of every block. */
  private static final int GRAIN = 1 << 15;

  private static final int CACHE_LINE = 64;
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  @FunctionalInterface
  interface Sink {
    void write(MemorySegment bytes, long offset) throws IOException;
  }

  private record Entry(BaseTensor tensor, WeightFormat format, long offset) {
    long bytes() {
      return format.bytes(tensor.spec().size());
    }
  }

  private final Path model;
  private final WeightFormat format;
  private final Consumer<Notice> notices;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;

  /**
   * @param model and {@code format} name the conversion in messages
   */
  BaseConversion(Path model, WeightFormat format, Consumer<Notice> notices) {
    this.model = model;
    this.format = format;
    this.notices = notices;
  }

  Path model() {
    return model;
  }

  void add(BaseTensor tensor, WeightFormat to) {
    Entry entry = new Entry(tensor, to, Math.ceilDiv(bytes, CACHE_LINE) * CACHE_LINE);
    entries.add(entry);
    bytes = entry.offset() + entry.bytes();
  }

  WeightFormat format() {
    return format;
  }

  long bytes() {
    return bytes;
  }

  /** All that decides the result, besides the original's values. */
  List<String> plan() {
    return entries.stream()
        .map(e -> e.tensor().name() + e.tensor().spec().shape() + e.format() + "@" + e.offset())
        .toList();
  }

  /** The tensors within the result, by name. */
  Map<String, StoredMatrix> matrices(MemorySegment result) {
    Map<String, StoredMatrix> matrices = new HashMap<>();
    for (Entry e : entries) {
      TensorSpec spec = e.tensor().spec();
      matrices.put(
          spec.name(),
          new StoredMatrix(
              result.asSlice(e.offset(), e.bytes()),
              StoredMatrix.rowsOf(spec),
              StoredMatrix.columnsOf(spec),
              e.format()));
    }
    return matrices;
  }

  /**
   * Converts all tensors.
   *
   * @throws ModelFileException if a weight is not finite, before or afterwards
   */
  void writeTo(Sink sink) throws IOException {
    long reported = System.nanoTime();
    try (Arena arena = Arena.ofShared()) {
      MemorySegment floats = arena.allocate(4L * CHUNK, CACHE_LINE);
      MemorySegment out = arena.allocate(4L * CHUNK, CACHE_LINE);
      for (Entry e : entries) {
        StoredMatrix from = e.tensor().source().get();
        for (long done = 0; done < from.size(); done += CHUNK) {
          long n = Math.min(CHUNK, from.size() - done);
          MemorySegment in =
              from.bytes().asSlice(from.format().bytes(done), from.format().bytes(n));
          convert(e, in, floats, out, n);
          sink.write(out.asSlice(0, e.format().bytes(n)), e.offset() + e.format().bytes(done));
          release(in);
        }
        release(from.bytes()); // The system maps some pages around those that are read.
        if (System.nanoTime() - reported > PROGRESS_NANOS) {
          reported = System.nanoTime();
          notices.accept(
              Notice.of(
                  Label.BASE,
                  100 * (e.offset() + e.bytes()) / bytes + " % converted to " + format));
        }
      }
    }
  }

  /** Takes pages of the original out of this process's memory. */
  private static void release(MemorySegment read) {
    if (read.isMapped()) {
      read.unload();
    }
  }

  private void convert(Entry e, MemorySegment in, MemorySegment floats, MemorySegment out, long n)
      throws ModelFileException {
    WeightFormat stored = e.tensor().stored();
    if (e.tensor().spec().shape().isEmpty() && e.format() == stored) {
      out.copyFrom(in); // Such as a bound for clipping, which may be infinite.
      return;
    }
    AtomicBoolean broken = new AtomicBoolean();
    AtomicBoolean overflows = new AtomicBoolean();
    ComputeThreads.run(
        (first, end) -> {
          int count = (int) (end - first);
          Float32Vector x = Float32Vector.wrap(floats.asSlice(4 * first, 4L * count));
          long target = out.address() + e.format().bytes(first);
          WeightKernels.widen(stored, in.address() + stored.bytes(first), x.address(), count);
          if (!x.isFinite()) {
            broken.set(true);
            return;
          }
          WeightKernels.store(e.format(), x.address(), target, count);
          // A scale in float16 may have overflowed.
          WeightKernels.widen(e.format(), target, x.address(), count);
          if (!x.isFinite()) {
            overflows.set(true);
          }
        },
        n,
        GRAIN);
    if (broken.get() || overflows.get()) {
      throw ModelFileException.formatted(
          "%s: %s has %s",
          model,
          e.tensor().name(),
          broken.get()
              ? "NaN or an infinity (expected finite weights); the model is damaged"
              : "a weight that is too large for " + e.format() + "; use the model as stored");
    }
  }
}
