package org.estafette.algorithm.model;

import java.util.List;
import java.util.Locale;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;

/**
 * The keys and values of a text's tokens in each layer, so that only each new token has to pass
 * through the model. For a {@link GreedyBatch}, it holds several texts.
 */
public final class KeyValueCache implements AutoCloseable {
  /**
   * Consecutive rows of a pass that belong to one text.
   *
   * @param from the position of the first
   * @param source the text whose keys and values before that position are copied; or the same one
   */
  record Part(int text, int from, int count, int source) {}

  private final Device device;
  private final int texts;
  private final long each;
  private final int capacity;
  private final int shortTexts;
  private final DeviceArena arena;
  private final DeviceVector[] keys;
  private final DeviceVector[] values;
  private final DeviceVector scratch;
  private int tokens;
  private List<Part> parts = List.of();

  /**
   * Allocates room for one sequence.
   *
   * @param shape of the attention to the maximum number of tokens
   * @param shortTexts see {@link DecoderConfig#shortTexts}
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  KeyValueCache(Device device, AttentionShape shape, int layers, int shortTexts, int texts) {
    this.texts = texts;
    this.shortTexts = shortTexts;
    this.device = device;
    this.capacity = shape.tokens();
    this.each = piece(shape);
    long ofLayer = texts * each;
    long attended = (long) shape.heads() * capacity;
    this.arena =
        device.allocate(
            "keys and values of " + (long) texts * capacity + " tokens",
            elements(shape, layers, texts));
    DeviceVector all = arena.all();
    this.keys = new DeviceVector[layers];
    this.values = new DeviceVector[layers];
    for (int l = 0; l < layers; l++) {
      keys[l] = all.slice(2 * l * ofLayer, ofLayer);
      values[l] = all.slice((2 * l + 1) * ofLayer, ofLayer);
    }
    this.scratch = all.slice(2 * layers * ofLayer, attended);
  }

  /** The elements of device memory that a cache takes. */
  static long elements(AttentionShape shape, int layers, int texts) {
    return 2L * layers * texts * piece(shape) + (long) shape.heads() * shape.tokens();
  }

  /** The keys or the values of a layer. Each such piece begins at a cache line. */
  private static long piece(AttentionShape shape) {
    return ((long) shape.tokens() * shape.keyWidth() + 15) / 16 * 16;
  }

  /** The number of cached tokens. */
  public int tokens() {
    return tokens;
  }

  /** Whether one more token would change the keys of all others, so that they must be read anew. */
  public boolean isOutgrown() {
    return tokens == shortTexts;
  }

  /** Empties the cache. */
  public void clear() {
    tokens = 0;
  }

  /** Checks that {@code count} tokens can follow. */
  void checkRoom(int count) {
    if (count < 1 || count > capacity - tokens || (count > 1 && tokens > 0) || isOutgrown()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT,
              "count=%d with %d of %d tokens cached (expected %s)",
              count,
              tokens,
              capacity,
              tokens == 0
                  ? "1 … " + capacity
                  : tokens == capacity || isOutgrown() ? "clear() first" : "1, or clear() first"));
    }
  }

  /**
   * Computes one layer's attention for the text's next tokens.
   *
   * @param out see {@link Device#attention}
   * @param kept likewise
   * @param qkv likewise; its keys and values are cached
   * @param shape of one sequence of these tokens
   */
  public void attend(
      int layer, DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape shape) {
    if (parts.isEmpty()) {
      attend(layer, new Part(0, tokens, shape.tokens(), 0), out, kept, qkv, shape);
    }
    int row = 0;
    for (Part part : parts) {
      DeviceVector ownOut = rows(out, row, part.count(), shape.width());
      attend(layer, part, ownOut, kept, rows(qkv, row, part.count(), shape.inputWidth()), shape);
      row += part.count();
    }
  }

  private void attend(
      int layer,
      Part part,
      DeviceVector out,
      DeviceVector kept,
      DeviceVector qkv,
      AttentionShape s) {
    DeviceVector ownKeys = store(keys[layer], part, qkv, s.width(), s);
    DeviceVector ownValues = store(values[layer], part, qkv, s.width() + s.keyWidth(), s);
    if (part.from() == 0) {
      AttentionShape whole =
          new AttentionShape(1, part.count(), s.heads(), s.headWidth(), s.keyHeads(), s.window());
      device.attention(out, kept, qkv, whole);
      return;
    }
    for (int i = 0; i < part.count(); i++) {
      DeviceVector result = rows(out, i, 1, s.width());
      DeviceVector queries = rows(qkv, i, 1, s.inputWidth());
      int seen = part.from() + i + 1;
      device.decoder().attendLast(result, queries, ownKeys, ownValues, scratch, seen, s);
    }
  }

  /** Caches a part's keys or values, which begin at a column, and returns those of its text. */
  private DeviceVector store(
      DeviceVector all, Part part, DeviceVector qkv, int column, AttentionShape shape) {
    int width = shape.keyWidth();
    DeviceVector own = all.slice(part.text() * each, each);
    long before = (long) part.from() * width;
    if (part.source() != part.text() && before > 0) {
      device.copy(all.slice(part.source() * each, before), own.slice(0, before));
    }
    device.copyBlock(
        qkv.slice(column, qkv.length() - column),
        shape.inputWidth(),
        rows(own, part.from(), part.count(), width),
        width,
        part.count(),
        width);
    return own;
  }

  private static DeviceVector rows(DeviceVector matrix, int first, int count, int width) {
    return matrix.slice((long) first * width, (long) count * width);
  }

  /** The number of texts that it has room for. */
  int texts() {
    return texts;
  }

  /** Says what the rows of the next pass are, if it holds several texts. */
  void expect(List<Part> next) {
    parts = next;
  }

  /** Advances past tokens whose keys and values all layers have cached. */
  public void advance(int count) {
    tokens += count;
  }

  @Override
  public void close() {
    arena.close();
  }
}
