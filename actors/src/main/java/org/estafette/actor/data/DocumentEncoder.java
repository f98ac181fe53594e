package org.estafette.actor.data;

import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.algorithm.tokenizer.Tokenizer;

/**
 * Tokenizes parts of documents, adding the tokenizer's BOS and EOS tokens around each document. A
 * line holding only {@value #SEPARATOR} ends a document, as is common in collections of short
 * texts, whatever the tokenizer's own EOS token is. The byte tokenizer leaves such lines unchanged.
 */
final class DocumentEncoder {
  private static final String SEPARATOR = "<|endoftext|>";

  private final Tokenizer tokenizer;
  private final int[] beginning;
  private final int[] end;

  DocumentEncoder(Tokenizer tokenizer) {
    this.tokenizer = tokenizer;
    this.beginning = tokenizer.beginning();
    OptionalInt last = tokenizer.end();
    this.end = last.isPresent() ? new int[] {last.getAsInt()} : new int[0];
  }

  /** The tokens of a part; may be called by several threads. */
  int[] encode(TextPart part) {
    String text = new String(part.text(), StandardCharsets.UTF_8);
    int separator = tokenizer instanceof ByteTokenizer ? -1 : separator(text, 0);
    if (separator < 0) {
      int[] tokens = part.offset() == 0 ? encodeStart(text) : tokenizer.continued(text);
      return part.last() ? concat(tokens, end) : tokens;
    }
    List<int[]> all = new ArrayList<>();
    boolean begins = part.offset() == 0;
    int from = 0;
    for (; separator >= 0; separator = separator(text, from)) {
      String before = text.substring(from, separator).stripTrailing();
      if (!before.isBlank() || !begins) {
        all.add(begins ? encodeStart(before.strip()) : tokenizer.continued(before));
        all.add(end);
      }
      begins = true;
      from = separator + SEPARATOR.length();
    }
    String rest = text.substring(from).stripLeading();
    if (!rest.isEmpty()) {
      all.add(encodeStart(rest));
      if (part.last()) {
        all.add(end);
      }
    } else if (!part.last()) {
      all.add(beginning);
    }
    return concat(all.toArray(int[][]::new));
  }

  private int[] encodeStart(String text) {
    return concat(beginning, tokenizer.encode(text));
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
          && (after == text.length() || text.charAt(after) == '\n')) {
        return at;
      }
      at = text.indexOf(SEPARATOR, after);
    }
    return -1;
  }
}
