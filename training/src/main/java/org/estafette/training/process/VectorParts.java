package org.estafette.training.process;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.estafette.memory.Float32Vector;

/**
 * Divides a vector by its tensors, so that one process can copy a part while the other one copies
 * the next.
 */
final class VectorParts {
  private static final long MIN_PART_LENGTH = 2 << 20;
  private static final int MAX_PARTS = 16;

  /** Elements {@code begin} … {@code end − 1}. */
  private record Extent(long begin, long end) {}

  /** A range of consecutive tensors, with the fields that name it in a command. */
  record Part(Map<String, Integer> command, List<Extent> extents) {
    /** The memory of these tensors in a vector, with the padding after them. */
    List<Float32Vector> of(Float32Vector vector) {
      return extents.stream()
          .map(e ->
              Float32Vector.wrap(
                  vector
                      .segment()
                      .asSlice(e.begin() * Float.BYTES, (e.end() - e.begin()) * Float.BYTES)))
          .toList();
    }
  }

  private VectorParts() {}

  /**
   * Divides a vector into parts of similar size.
   *
   * @param offsets of the tensors, in the order of the process; negative for those that the run
   *     lacks
   * @param length of the vector
   */
  static List<Part> of(long[] offsets, long length) {
    long[] sorted = Arrays.stream(offsets).filter(offset -> offset >= 0).sorted().toArray();
    int left = sorted.length;
    long wanted = Math.max(MIN_PART_LENGTH, length / MAX_PARTS);
    List<Part> parts = new ArrayList<>();
    List<Extent> extents = new ArrayList<>();
    int first = 0;
    long size = 0;
    for (int i = 0; i < offsets.length; i++) {
      if (offsets[i] < 0) {
        continue;
      }
      left--;
      int place = Arrays.binarySearch(sorted, offsets[i]);
      long end = place + 1 < sorted.length ? sorted[place + 1] : length;
      boolean next = !extents.isEmpty() && extents.getLast().end() == offsets[i];
      extents.add(new Extent(next ? extents.removeLast().begin() : offsets[i], end));
      size += end - offsets[i];
      if (size >= wanted || left == 0) {
        parts.add(new Part(Map.of("first", first, "count", i + 1 - first), List.copyOf(extents)));
        extents.clear();
        first = i + 1;
        size = 0;
      }
    }
    return parts;
  }
}
