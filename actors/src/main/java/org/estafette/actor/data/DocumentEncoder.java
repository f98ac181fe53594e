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
 * Turns parts of documents into tokens, with the tokens before and behind each document that the
 * tokenizer asks for. A line with {@value #SEPARATOR} alone ends a document within a text, as many
 * collections of short texts have it, whatever the tokenizer calls its own end; only bytes stay as
 * they are.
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
      int[] tokens = part.place() == 0 ? begun(text) : tokenizer.continued(text);
      return part.last() ? joined(tokens, end) : tokens;
    }
    List<int[]> all = new ArrayList<>();
    boolean begins = part.place() == 0;
    int from = 0;
    for (; separator >= 0; separator = separator(text, from)) {
      String before = text.substring(from, separator).stripTrailing();
      if (!before.isBlank() || !begins) {
        all.add(begins ? begun(before.strip()) : tokenizer.continued(before));
        all.add(end);
      }
      begins = true;
      from = separator + SEPARATOR.length();
    }
    String rest = text.substring(from).stripLeading();
    if (!rest.isEmpty()) {
      all.add(begun(rest));
      if (part.last()) {
        all.add(end);
      }
    } else if (!part.last()) {
      all.add(beginning);
    }
    return joined(all.toArray(int[][]::new));
  }

  private int[] begun(String text) {
    return joined(beginning, tokenizer.encode(text));
  }

  private static int[] joined(int[]... parts) {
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
      int behind = at + SEPARATOR.length();
      if ((at == 0 || text.charAt(at - 1) == '\n')
          && (behind == text.length() || text.charAt(behind) == '\n')) {
        return at;
      }
      at = text.indexOf(SEPARATOR, behind);
    }
    return -1;
  }
}
