package org.estafette.algorithm.data;

import java.util.List;
import org.estafette.algorithm.random.CounterRandom;

/**
 * Which text is kept for validation. No split depends on the seed, so runs with different seeds are
 * evaluated on the same text, and no training window reaches into validation text.
 */
public enum TextSplit {
  /** {@link #BY_DOCUMENT} for {@value #MANY_DOCUMENTS} documents or more, else {@link #TAIL}. */
  AUTO,
  /**
   * Whole documents, chosen by their {@linkplain Document#key keys}: adding or removing other
   * documents does not move a document across the split.
   */
  BY_DOCUMENT,
  /**
   * The end of every document, from the first line that begins there. For a few long documents: the
   * usual split of a single file (nanoGPT).
   */
  TAIL;

  /** Minimum number of documents for holding out whole ones. */
  public static final int MANY_DOCUMENTS = 50;

  private static final long KEY = CounterRandom.key("validation split");

  TextSplit resolve(List<Document> documents) {
    if (this != AUTO) {
      return this;
    }
    return documents.size() >= MANY_DOCUMENTS ? BY_DOCUMENT : TAIL;
  }

  /**
   * Whether a document is kept for validation as a whole.
   *
   * @param document its {@linkplain Document#key key}
   */
  public static boolean isValidation(long document, double fraction) {
    return CounterRandom.uniform(CounterRandom.key(KEY, document), 0) < fraction;
  }

  /**
   * Where a document's validation text begins: at the first line start after the training share, or
   * directly after that share if none is near.
   *
   * @param text the document, or a part of it that ends with a line
   * @param share the end of the share for training, within this part
   */
  public static int tail(byte[] text, int share) {
    return TextChunk.lineStart(text, share, text.length);
  }
}
