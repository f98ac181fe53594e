package org.estafette.algorithm.model;

import java.util.Locale;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;

/**
 * The keys and values of a text's tokens in each layer, so that only each new token has to pass
 * through the model.
 */
public final class KeyValueCache implements AutoCloseable {
  private final Device device;
  private final int capacity;
  private final int shortTexts;
  private final DeviceArena arena;
  private final DeviceVector[] keys;
  private final DeviceVector[] values;
  private final DeviceVector scratch;
  private int tokens;

  /**
   * Allocates room for one sequence.
   *
   * @param shape of the attention to the maximum number of tokens
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  public KeyValueCache(Device device, AttentionShape shape, int layers) {
    this(device, shape, layers, Integer.MAX_VALUE);
  }

  /**
   * @param shortTexts see {@link DecoderConfig#shortTexts}
   */
  KeyValueCache(Device device, AttentionShape shape, int layers, int shortTexts) {
    this.shortTexts = shortTexts;
    this.device = device;
    this.capacity = shape.tokens();
    long each = piece(shape);
    long attended = (long) shape.heads() * capacity;
    this.arena =
        device.allocate("keys and values of " + capacity + " tokens", elements(shape, layers));
    DeviceVector all = arena.all();
    this.keys = new DeviceVector[layers];
    this.values = new DeviceVector[layers];
    for (int l = 0; l < layers; l++) {
      keys[l] = all.slice(2 * l * each, each);
      values[l] = all.slice((2 * l + 1) * each, each);
    }
    this.scratch = all.slice(2 * layers * each, attended);
  }

  /** The elements of device memory that a cache takes. */
  static long elements(AttentionShape shape, int layers) {
    return 2L * layers * piece(shape) + (long) shape.heads() * shape.tokens();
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
    int count = shape.tokens();
    int width = shape.keyWidth();
    int row = shape.inputWidth();
    long at = (long) tokens * width;
    DeviceVector k = qkv.slice(shape.width(), qkv.length() - shape.width());
    DeviceVector v = k.slice(width, k.length() - width);
    device.copyBlock(k, row, keys[layer].slice(at, (long) count * width), width, count, width);
    device.copyBlock(v, row, values[layer].slice(at, (long) count * width), width, count, width);
    if (tokens == 0) {
      device.attention(out, kept, qkv, shape);
    } else {
      device.decoder().attendLast(out, qkv, keys[layer], values[layer], scratch, tokens + 1, shape);
    }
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
