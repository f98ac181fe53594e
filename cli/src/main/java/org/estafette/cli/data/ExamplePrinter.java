package org.estafette.cli.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintStream;
import java.util.Locale;
import org.estafette.algorithm.data.Example;
import org.estafette.format.chat.EncodedRecord;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.notice.Texts;

/** Writes examples as the model sees them, with the tokens that count marked. */
record ExamplePrinter(ChatTokenizer tokenizer, int context, boolean colour) {
  private static final String GREEN = "\u001b[32m";
  private static final String FAINT = "\u001b[2m";
  private static final String RESET = "\u001b[0m";

  /** How much of what is cut off is shown. */
  private static final int CUT_TOKENS = 200;

  void print(EncodedRecord record, PrintStream out) {
    for (int side = 0; side < record.sides().size(); side++) {
      Example whole = record.sides().get(side);
      Example kept = record.cut(context).get(side);
      out.printf(
          Locale.ROOT,
          "%n%s%s: %,d tokens, %,d counted%s%n",
          VisibleText.of(record.place()),
          record.sides().size() == 1 ? "" : ", " + name(side),
          whole.length(),
          kept.counted(),
          switch (record.fate(context)) {
            case WHOLE -> "";
            case CUT -> Texts.format("; the last %,d are cut", whole.length() - kept.length());
            case TOO_LONG -> "; left out, because its answer begins beyond the context";
            case NOTHING_TO_LEARN -> "; left out, because it has nothing to learn";
            case ALIKE -> "; left out, because both answers are the same within the context";
          });
      out.println(marked(whole, kept).indent(4).stripTrailing());
    }
  }

  private static String name(int side) {
    return side == 0 ? "chosen" : "rejected";
  }

  private String marked(Example whole, Example kept) {
    StringBuilder text = new StringBuilder();
    for (int from = 0, to = 0; from < kept.length(); from = to) {
      while (to < kept.length() && kept.counts(to) == kept.counts(from)) {
        to++;
      }
      String piece = piece(whole, from, to);
      text.append(kept.counts(from) ? coloured(GREEN, "[[" + piece + "]]") : piece);
    }
    if (whole.length() > kept.length()) {
      int end = Math.min(whole.length(), kept.length() + CUT_TOKENS);
      String rest = piece(whole, kept.length(), end) + (end < whole.length() ? " ..." : "");
      text.append("\n--- cut here ---\n").append(coloured(FAINT, rest));
    }
    return text.toString();
  }

  /** Decoded after the tokens before it, without which some tokenizers drop a first space. */
  private String piece(Example example, int from, int to) {
    String before = tokenizer.spelled(example.tokens(0, from));
    String all = tokenizer.spelled(example.tokens(0, to));
    return lines(
        all.startsWith(before)
            ? all.substring(before.length())
            : tokenizer.spelled(example.tokens(from, to)));
  }

  /** A text with its control characters escaped; a line feed also begins a new line. */
  static String lines(String text) {
    StringBuilder out = new StringBuilder();
    for (String line : text.splitWithDelimiters("\n", -1)) {
      out.append(VisibleText.of(line)).append(line.equals("\n") ? "\n" : "");
    }
    return out.toString();
  }

  private String coloured(String code, String text) {
    return colour ? code + text + RESET : text;
  }

  /** Adds an object for each example of the record, with its tokens within the context. */
  void addTo(ArrayNode examples, EncodedRecord record) {
    for (int side = 0; side < record.sides().size(); side++) {
      Example kept = record.cut(context).get(side);
      ObjectNode json = examples.addObject().put("place", record.place());
      if (record.sides().size() > 1) {
        json.put("side", name(side));
      }
      json.put("status", record.fate(context).name().toLowerCase(Locale.ROOT))
          .put("length", record.sides().get(side).length())
          .put("counted_tokens", kept.counted())
          .put("text", tokenizer.spelled(kept.tokens(0, kept.length())));
      ArrayNode tokens = json.putArray("tokens");
      ArrayNode mask = json.putArray("mask");
      for (int i = 0; i < kept.length(); i++) {
        tokens.add(kept.token(i));
        mask.add(kept.counts(i) ? 1 : 0);
      }
    }
  }
}
