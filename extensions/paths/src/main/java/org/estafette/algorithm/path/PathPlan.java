package org.estafette.algorithm.path;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.TensorSpec;
import org.estafette.memory.VectorPool;

/**
 * Which of a path's tensors belong to which level. All modules of a level have that level's layout.
 */
public final class PathPlan {
  private static final Pattern BLOCK = Pattern.compile("(?:^|\\.)(?:h|layers)\\.(\\d{1,6})\\.");
  private static final Pattern INPUT = Pattern.compile("(?:^|\\.)(?:wte|wpe|embed_tokens)\\.");

  private final PathShape shape;
  private final Layout path;
  private final List<Layout> levels = new ArrayList<>();
  private final Map<Precision, List<VectorPool>> scratch = new EnumMap<>(Precision.class);

  /**
   * @param path the tensors of one path, which is an ordinary model
   * @param levelOf the level of the tensor with that name
   * @throws IllegalArgumentException if a level has no tensor
   */
  public PathPlan(PathShape shape, Layout path, ToIntFunction<String> levelOf) {
    this.shape = shape;
    this.path = path;
    for (int level = 0; level < shape.levels(); level++) {
      Layout.Builder builder = Layout.builder();
      for (TensorSpec t : path.tensors()) {
        if (levelOf.applyAsInt(t.name()) == level) {
          builder.add(t.name(), t.shape().stream().mapToInt(Integer::intValue).toArray());
        }
      }
      levels.add(builder.build());
      if (levels.getLast().length() == 0) {
        throw new IllegalArgumentException(
            "level " + level + " of " + shape + " has nothing to train (expected fewer levels)");
      }
    }
  }

  /**
   * The plan for a decoder or its adapters. The embeddings belong to the first level, and with them
   * an output layer that is tied to them. The final norm and an output layer of its own belong to
   * the last level.
   *
   * @param layers of each level
   */
  public static PathPlan of(PathShape shape, Layout path, List<LayerRange> layers) {
    return new PathPlan(
        shape,
        path,
        name -> {
          Matcher block = BLOCK.matcher(name);
          if (!block.find()) {
            return INPUT.matcher(name).find() ? 0 : shape.levels() - 1;
          }
          int number = Integer.parseInt(block.group(1));
          return (int) layers.stream().filter(range -> range.end() <= number).count();
        });
  }

  /** The number of blocks of a decoder with these tensors; 0 for any other model. */
  public static int blocks(Layout model) {
    return model.tensors().stream()
        .map(t -> BLOCK.matcher(t.name()))
        .filter(Matcher::find)
        .mapToInt(block -> Integer.parseInt(block.group(1)) + 1)
        .max()
        .orElse(0);
  }

  /** Divides the blocks as evenly as possible; there must be one for each level. */
  public static List<LayerRange> evenly(int blocks, int levels) {
    return IntStream.range(0, levels)
        .mapToObj(level -> new LayerRange(level * blocks / levels, (level + 1) * blocks / levels))
        .toList();
  }

  public PathShape shape() {
    return shape;
  }

  /** The tensors of a path. */
  public Layout path() {
    return path;
  }

  /** The tensors of each module of a level, under the names that they have in a path. */
  public Layout level(int level) {
    return levels.get(level);
  }

  /**
   * A vector for a module of that level, whose values are undefined. New ones would pile up until
   * the next garbage collection, to the size of all modules.
   */
  public synchronized Lease lease(int level, Precision precision) {
    return scratch
        .computeIfAbsent(
            precision,
            p -> levels.stream().map(l -> VectorPool.unbounded("modules", p, l.length())).toList())
        .get(level)
        .lease();
  }

  /** The tensors of a module. */
  public Layout module(int module) {
    return levels.get(shape.level(module));
  }

  /** The parameters of all modules together. */
  public long parameters() {
    return IntStream.range(0, shape.modules()).mapToLong(m -> module(m).parameters()).sum();
  }

  /** Copies a level's tensors from a vector of a path into one of a module. */
  public void extract(int level, FlatVector ofPath, FlatVector ofModule) {
    for (TensorSpec t : levels.get(level).tensors()) {
      copy(ofPath, path.get(t.name()).offset(), ofModule, t.offset(), t.size());
    }
  }

  /** The reverse of {@link #extract}. */
  public void insert(int level, FlatVector ofModule, FlatVector ofPath) {
    for (TensorSpec t : levels.get(level).tensors()) {
      copy(ofModule, t.offset(), ofPath, path.get(t.name()).offset(), t.size());
    }
  }

  private static void copy(FlatVector from, long start, FlatVector to, long at, long count) {
    if (from instanceof Float32Vector a && to instanceof Float32Vector b) {
      MemorySegment.copy(
          a.segment(), start * Float.BYTES, b.segment(), at * Float.BYTES, count * Float.BYTES);
      return;
    }
    for (long i = 0; i < count; i++) {
      to.set(at + i, from.get(start + i));
    }
  }
}
