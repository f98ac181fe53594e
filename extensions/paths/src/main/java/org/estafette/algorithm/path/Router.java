package org.estafette.algorithm.path;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.estafette.algorithm.data.Documents;
import org.estafette.notice.Require;

/**
 * Sends a document to the path whose centroid is nearest to the {@link Features} of its beginning.
 * It needs no model, and decides alike on every machine. Immutable.
 *
 * <p>Validation scores a passage by its own path. Since the router has read its beginning, that can
 * lower the sum of its losses by at most the logarithm of the number of paths.
 */
public final class Router {
  /** A centroid's largest possible entry, which is 1, as it is stored. */
  public static final int UNIT = 255;

  private static final byte FORMAT = 1;

  private final Features features;
  private final int passage;

  /** For each path the square roots of its centroid's entries, which keeps small ones apart. */
  private final byte[][] centroids;

  private final float[] biases;

  public Router(Features features, int passage, byte[][] centroids, float[] biases) {
    this.features = features;
    this.passage = passage;
    this.centroids = centroids;
    this.biases = biases;
  }

  public int paths() {
    return biases.length;
  }

  /** The tokens by which a document is routed, after an opening that most documents share. */
  public int prefix() {
    return features.prefix();
  }

  /** The tokens after which a long document is routed anew. */
  public int passage() {
    return passage;
  }

  /** The path of a document that begins with these tokens. */
  public int route(int[] tokens) {
    int[] found = features.of(tokens);
    int best = 0;
    double highest = Double.NEGATIVE_INFINITY;
    for (int path = 0; path < biases.length; path++) {
      double score = likeness(found, centroids[path]) + biases[path];
      if (score > highest) {
        best = path;
        highest = score;
      }
    }
    return best;
  }

  /** The product of a document's unit vector with a centroid. */
  public static double likeness(int[] found, byte[] centroid) {
    long sum = 0;
    for (int feature : found) {
      long root = centroid[feature] & 0xFF;
      sum += root * root;
    }
    return sum / (Math.sqrt(Math.max(1, found.length)) * UNIT * UNIT);
  }

  /** The router as one line of text. */
  public String encode() {
    int[] opening = features.opening();
    ByteBuffer out =
        ByteBuffer.allocate(
            2 + Integer.BYTES * (4 + opening.length) + paths() * (Float.BYTES + Features.COUNT));
    out.put(FORMAT).put((byte) (features.pairs() ? 1 : 0));
    out.putInt(prefix()).putInt(passage).putInt(opening.length).putInt(paths());
    Arrays.stream(opening).forEach(out::putInt);
    for (int path = 0; path < paths(); path++) {
      out.putFloat(biases[path]).put(centroids[path]);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.array());
  }

  /**
   * The reverse of {@link #encode}.
   *
   * @throws IllegalArgumentException if the text is anything else
   */
  public static Router decode(String text) {
    try {
      ByteBuffer in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
      within(in.get(), FORMAT, FORMAT);
      boolean pairs = in.get() != 0;
      int prefix = within(in.getInt(), 1, Features.LONGEST);
      int passage = within(in.getInt(), 1, Integer.MAX_VALUE);
      int[] opening = new int[within(in.getInt(), 0, Documents.BEGINNING)];
      float[] biases = new float[within(in.getInt(), 1, PathShape.MOST_PATHS)];
      Arrays.setAll(opening, _ -> in.getInt());
      byte[][] centroids = new byte[biases.length][Features.COUNT];
      for (int path = 0; path < biases.length; path++) {
        biases[path] = in.getFloat();
        in.get(centroids[path]);
      }
      within(in.remaining(), 0, 0);
      return new Router(new Features(opening, prefix, pairs), passage, centroids, biases);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new IllegalArgumentException("the router is damaged, or from another release", e);
    }
  }

  private static int within(int value, int least, int most) {
    Require.argument(value >= least && value <= most, "%s (expected %s … %s)", value, least, most);
    return value;
  }
}
