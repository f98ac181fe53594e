package org.estafette.algorithm.model;

import java.util.List;
import org.estafette.device.AttentionShape;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.notice.Texts;

/**
 * The keys and values of a text's tokens in each layer, so that only each new token has to pass
 * through the model. For a {@link BatchSampler}, it holds several texts.
 *
 * <p>A token has a <em>cell</em>, which texts may share. Cells come in pages, each of which holds
 * their keys and then their values for one layer after the other. A single text has one page.
 */
public final class KeyValueCache implements AutoCloseable {
  /**
   * Consecutive rows of a pass that belong to one text.
   *
   * @param cells of the text's tokens, by position
   * @param from the position of the first row
   */
  record Part(int[] cells, int from, int count) {}

  /**
   * @param texts the most in a pass
   * @param tokens the most in a text
   * @param page the cells of each page
   */
  record Size(int texts, int tokens, int pages, int page) {
    static Size ofOneText(int tokens) {
      return new Size(1, tokens, 1, tokens);
    }
  }

  private final Device device;
  private final Size size;
  private final int capacity;
  private final int shortTexts;
  private final DeviceArena arena;

  /** For each layer, the memory from its first key or value on, as a matrix with a row for each. */
  private final DeviceVector[] keys;

  private final DeviceVector[] values;
  private final DeviceVector scratch;

  /** The rows of these matrices that the texts of a pass have, one text after the other. */
  private final int[] places;

  private final DeviceVector placesOnDevice;

  /** For each row of a pass, where its text begins among the places, and how many it sees. */
  private int[] starts = {};

  private int[] lengths = {};
  private int tokens;
  private List<Part> parts = List.of();

  /**
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  KeyValueCache(Device device, DecoderConfig config, Size size) {
    this.device = device;
    this.size = size;
    this.capacity = size.tokens();
    this.shortTexts = config.shortTexts();
    long cells = (long) size.pages() * size.page();
    this.arena = device.allocate("keys and values of " + cells + " tokens", elements(config, size));
    DeviceVector all = arena.all();
    long piece = piece(config, size);
    long end = 2 * piece * config.layers() * size.pages();
    long span = end - (2L * config.layers() - 1) * piece;
    this.keys = new DeviceVector[config.layers()];
    this.values = new DeviceVector[keys.length];
    for (int l = 0; l < keys.length; l++) {
      keys[l] = all.slice(2 * piece * l, span);
      values[l] = all.slice(2 * piece * l + piece, span);
    }
    this.scratch = all.slice(end, scratch(config, size));
    this.places = new int[size.texts() * size.tokens()];
    this.placesOnDevice = all.slice(end + scratch.length(), places.length);
  }

  /** The elements of device memory that a cache takes. */
  static long elements(DecoderConfig config, Size size) {
    return 2 * piece(config, size) * config.layers() * size.pages()
        + scratch(config, size)
        + (long) size.texts() * size.tokens();
  }

  /** The keys or the values of a layer in a page. Each such piece begins at a cache line. */
  private static long piece(DecoderConfig config, Size size) {
    return ((long) size.page() * config.attentionShape(0, 1, 1).keyWidth() + 15) / 16 * 16;
  }

  private static long scratch(DecoderConfig config, Size size) {
    AttentionShape s = config.attentionShape(0, 1, 1);
    return (s.heads() + (size.page() == CacheCells.PAGE ? 2L * s.keyWidth() : 0)) * size.tokens();
  }

  public int tokens() {
    return tokens;
  }

  /** Whether one more token would change the keys of all others, so that they must be read anew. */
  public boolean isOutgrown() {
    return tokens == shortTexts;
  }

  public void clear() {
    tokens = 0;
  }

  /** Checks that {@code count} tokens can follow. */
  void checkRoom(int count) {
    if (count < 1 || count > capacity - tokens || (count > 1 && tokens > 0) || isOutgrown()) {
      throw new IllegalArgumentException(
          Texts.format(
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
    if (!parts.isEmpty()) {
      attendParts(layer, out, kept, qkv, shape);
      return;
    }
    store(layer, qkv, 0, shape.tokens(), tokens, shape);
    if (tokens == 0) {
      device.attention(out, kept, qkv, shape);
    } else {
      device.decoder().attendLast(out, qkv, keys[layer], values[layer], scratch, tokens + 1, shape);
    }
  }

  private void attendParts(
      int layer, DeviceVector out, DeviceVector kept, DeviceVector qkv, AttentionShape s) {
    int row = 0;
    for (Part part : parts) {
      int count = part.count();
      int first = starts[row] + part.from();
      for (int from = 0, to = 1; to <= count; to++) {
        if (to == count || places[first + to] != places[first + to - 1] + 1) {
          store(layer, qkv, row + from, to - from, places[first + from], s);
          from = to;
        }
      }
      if (part.from() == 0) {
        AttentionShape whole =
            new AttentionShape(1, count, s.heads(), s.headWidth(), s.keyHeads(), s.window());
        device.attention(
            rows(out, row, count, s.width()), kept, rows(qkv, row, count, s.inputWidth()), whole);
      }
      row += count;
    }
    device
        .decoder()
        .attendPaged(
            out, qkv, keys[layer], values[layer], placesOnDevice, starts, lengths, scratch, s);
  }

  /** Caches the keys and values of consecutive rows at consecutive places. */
  private void store(int layer, DeviceVector qkv, int row, int count, int place, AttentionShape s) {
    int width = s.keyWidth();
    long key = (long) row * s.inputWidth() + s.width();
    long span = (count - 1L) * s.inputWidth() + width;
    DeviceVector toKeys = rows(keys[layer], place, count, width);
    DeviceVector toValues = rows(values[layer], place, count, width);
    device.copyBlock(qkv.slice(key, span), s.inputWidth(), toKeys, width, count, width);
    device.copyBlock(qkv.slice(key + width, span), s.inputWidth(), toValues, width, count, width);
  }

  private static DeviceVector rows(DeviceVector matrix, int first, int count, int width) {
    return matrix.slice((long) first * width, (long) count * width);
  }

  Size size() {
    return size;
  }

  /** Says what the rows of the next pass are, if it holds several texts. */
  void expect(List<Part> next) {
    parts = next;
    starts = new int[next.stream().mapToInt(Part::count).sum()];
    lengths = new int[starts.length];
    int row = 0;
    int end = 0;
    for (Part part : next) {
      for (int i = 1; i <= part.count(); i++, row++) {
        starts[row] = end;
        // A text's first rows attend among themselves, which is faster.
        lengths[row] = part.from() == 0 ? 0 : part.from() + i;
      }
      for (int i = 0; i < part.from() + part.count(); i++) {
        int cell = part.cells()[i];
        int within = cell % size.page();
        places[end++] = (cell - within) * 2 * keys.length + within;
      }
    }
    device.upload(places, 0, end, placesOnDevice);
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
