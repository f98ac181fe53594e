package org.estafette.format.data.text;

import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.DocumentMarks;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.TextPart;

/**
 * Tokenizes parts of documents, adding the tokenizer's BOS and EOS tokens around each document. A
 * line holding only {@value #SEPARATOR} ends a document, as is common in collections of short
 * texts, whatever the tokenizer's own EOS token is. The byte tokenizer leaves such lines unchanged.
 */
public final class DocumentEncoder {
  static final String SEPARATOR = "<|endoftext|>";

  private final Tokenizer tokenizer;
  private final boolean addsAlways;
  private final DocumentMarks marks;

  /**
   * @param addsAlways whether BOS and EOS are added even where the text has them
   */
  public DocumentEncoder(Tokenizer tokenizer, boolean addsAlways) {
    this.tokenizer = tokenizer;
    this.addsAlways = addsAlways;
    this.marks = new DocumentMarks(tokenizer);
  }

  /** The tokens of a part; may be called by several threads. */
  int[] encode(TextPart part) {
    String text = new String(part.text(), StandardCharsets.UTF_8);
    int separator = tokenizer instanceof ByteTokenizer ? -1 : separator(text, 0);
    if (separator < 0) {
      int[] tokens = part.offset() == 0 ? encodeStart(text) : tokenizer.continued(text);
      return part.last() ? ended(tokens) : tokens;
    }
    List<int[]> all = new ArrayList<>();
    boolean begins = part.offset() == 0;
    int from = 0;
    for (; separator >= 0; separator = separator(text, from)) {
      String before = text.substring(from, separator).stripTrailing();
      if (!before.isBlank() || !begins) {
        all.add(ended(begins ? encodeStart(before.strip()) : tokenizer.continued(before)));
      }
      begins = true;
      from = separator + SEPARATOR.length();
    }
    String rest = text.substring(from).stripLeading();
    if (!rest.isEmpty()) {
      all.add(part.last() ? ended(encodeStart(rest)) : encodeStart(rest));
    } else if (!part.last()) {
      all.add(tokenizer.beginning());
    }
    for (int i = 1; i < all.size(); i++) {
      all.set(i, after(all.get(i - 1), all.get(i)));
    }
    return concat(all.toArray(int[][]::new));
  }

  /**
   * The tokens to store after {@code previous}. Where one token both ends and begins documents, it
   * stands between two of them once.
   */
  int[] after(int[] previous, int[] tokens) {
    boolean repeats =
        !addsAlways
            && previous.length > 0
            && tokens.length > 0
            && tokens[0] == previous[previous.length - 1]
            && marks.isMark(tokens[0]);
    return repeats ? Arrays.copyOfRange(tokens, 1, tokens.length) : tokens;
  }

  private int[] encodeStart(String text) {
    int[] tokens = tokenizer.encode(text);
    return addsAlways ? concat(tokenizer.beginning(), tokens) : marks.begun(tokens);
  }

  private int[] ended(int[] tokens) {
    return addsAlways ? concat(tokens, tokenizer.end().stream().toArray()) : marks.ended(tokens);
  }

  private static int[] concat(int[]... parts) {
    IntBuffer all = IntBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    for (int[] part : parts) {
      all.put(part);
    }
    return all.array();
  }

  /** The next separator that is alone on its line; −1 if there is none. */
  private static int separator(String text, int from) {
    int at = text.indexOf(SEPARATOR, from);
    while (at >= 0) {
      int after = at + SEPARATOR.length();
      if ((at == 0 || text.charAt(at - 1) == '\n')
          && (after == text.length()
              || text.charAt(after) == '\n'
              || text.startsWith("\r\n", after))) {
        return at;
      }
      at = text.indexOf(SEPARATOR, after);
    }
    return -1;
  }
}
