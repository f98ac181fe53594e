package org.estafette.format.answer;

import java.util.Arrays;

/** Gives the text of an answer while a model writes it, without the template's markup. */
public final class AnswerStream {
  /** Each update parses the whole answer, so a long one waits until it has grown by this part. */
  private static final int GROWTH = 512;

  private final AnswerParser parser;
  private final int[] prompt;
  private int[] tokens = new int[64];
  private int count;
  private int parsed;
  private String shown = "";

  public AnswerStream(AnswerParser parser, int[] prompt) {
    this.parser = parser;
    this.prompt = prompt;
  }

  /** The text that this token completes; may be empty. */
  public String next(int token) {
    if (count == tokens.length) {
      tokens = Arrays.copyOf(tokens, 2 * count);
    }
    tokens[count++] = token;
    if (count - parsed <= parsed / GROWTH) {
      return "";
    }
    parsed = count;
    if (parser.isPending(Arrays.copyOf(tokens, count))) {
      return "";
    }
    String whole = answer().whole();
    String added = whole.startsWith(shown) ? whole.substring(shown.length()) : "";
    shown += added;
    return added;
  }

  /** The remaining text. If the answer's end has changed its beginning, that is its result. */
  public String end() {
    ParsedAnswer answer = answer();
    return answer.whole().startsWith(shown)
        ? answer.whole().substring(shown.length())
        : "\n" + answer.result();
  }

  private ParsedAnswer answer() {
    return parser.parse(prompt, Arrays.copyOf(tokens, count));
  }
}
