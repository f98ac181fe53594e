package org.estafette.algorithm.data;

/** What text and examples have in common: both are documents, each with a beginning. */
public final class Documents {
  /** The most tokens that count as the beginning of a document. */
  public static final int BEGINNING = 2048;

  private Documents() {}

  /** Whether the data consists of documents, as the built-in text and chats do. */
  public static boolean areIn(Dataset data) {
    return data instanceof WindowDataset || data instanceof ExampleDataset;
  }

  /** The tokens before the first that counts, or the whole if it has no prompt. */
  public static int[] prompt(Example example) {
    int end = 0;
    while (end < example.length() && !example.counts(end)) {
      end++;
    }
    return example.tokens(0, Math.min(BEGINNING, end > 1 ? end : example.length()));
  }
}
