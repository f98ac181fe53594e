package org.estafette.format.data.token;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.DocumentMarks;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.file.Records;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Takes the tokens of a record, as a tokenizer of Transformers leaves them, without padding. */
final class TokenRow {
  private static final String MASK = "attention_mask";
  private static final String LABELS = "labels";

  /** The label of a token that PyTorch leaves out of the loss. */
  private static final long IGNORED = -100;

  private final String field;
  private final Tokenizer tokenizer;
  private final DocumentMarks marks;

  TokenRow(String field, Tokenizer tokenizer) {
    this.field = field;
    this.tokenizer = tokenizer;
    this.marks = new DocumentMarks(tokenizer);
  }

  Set<String> wanted() {
    return new HashSet<>(List.of(field, MASK, LABELS));
  }

  static boolean isInteger(@Nullable Object value) {
    return value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte;
  }

  /**
   * The tokens of the current record.
   *
   * @throws IOException with the position, if they cannot be trained on as the record says
   */
  int[] read(Records row) throws IOException {
    long[] all = integers(row, field);
    if (all == null) {
      throw fault(
          row, Texts.format("there are no tokens in \"%s\" (expected a list of integers)", field));
    }
    long[] mask = alongside(row, MASK, all);
    // A single label is the class of the row, and no target for its tokens.
    long[] labels = row.exactValue(LABELS) instanceof List ? alongside(row, LABELS, all) : null;
    int end = mask == null && labels != null ? withoutPadding(all, labels) : all.length;
    int[] kept = IntStream.range(0, end).filter(i -> mask == null || mask[i] != 0).toArray();
    for (int i : kept) {
      if (all[i] < 0 || all[i] >= tokenizer.vocabulary()) {
        throw fault(
            row,
            Texts.format(
                "\"%s\" has the token %s at index %s %s",
                field, all[i], i, TokenCheck.expectation(tokenizer)));
      }
    }
    if (labels != null) {
      checkLabels(row, all, labels, kept);
    }
    return Arrays.stream(kept).map(i -> (int) all[i]).toArray();
  }

  /** Without a mask, padding is a repeated token at the end that the labels ignore. */
  private static int withoutPadding(long[] tokens, long[] labels) {
    int end = tokens.length;
    while (end > 0 && labels[end - 1] == IGNORED && tokens[end - 1] == tokens[tokens.length - 1]) {
      end--;
    }
    // Labels that are shifted already ignore the last token of every row.
    return tokens.length - end > 1 ? end : tokens.length;
  }

  /** Accepts labels that ask for each next token, whether or not they are shifted already. */
  private void checkLabels(Records row, long[] tokens, long[] labels, int[] kept)
      throws IOException {
    if (kept.length > 1
        && IntStream.range(1, kept.length).allMatch(i -> labels[kept[i - 1]] == tokens[kept[i]])) {
      return;
    }
    // Nothing predicts the first token. Collators ignore the end token where it also pads.
    for (int k = 1; k < kept.length; k++) {
      int i = kept[k];
      if (labels[i] != tokens[i] && !(labels[i] == IGNORED && marks.isMark((int) tokens[i]))) {
        throw fault(
            row,
            Texts.format(
                "\"%s\" has %s at index %s (expected %s, as in \"%s\", because every token counts"
                    + " in the loss): remove that column to train on all tokens, or give the data"
                    + " as chats or as prompt and completion to train on the answers",
                LABELS, labels[i], i, tokens[i], field));
      }
    }
  }

  private long @Nullable [] alongside(Records row, String name, long[] tokens) throws IOException {
    long[] values = integers(row, name);
    if (values != null && values.length != tokens.length) {
      throw fault(
          row,
          Texts.format(
              "\"%s\" has %s values (expected %s, one for each token in \"%s\"): correct or remove"
                  + " it",
              name, values.length, tokens.length, field));
    }
    return values;
  }

  private static long @Nullable [] integers(Records row, String name) throws IOException {
    if (!(row.exactValue(name) instanceof List<?> list)) {
      return null;
    }
    long[] values = new long[list.size()];
    for (int i = 0; i < values.length; i++) {
      Object value = list.get(i);
      if (value instanceof Number number && number.doubleValue() == (double) number.longValue()) {
        values[i] = number.longValue();
      } else if (value instanceof Boolean set && name.equals(MASK)) {
        values[i] = set ? 1 : 0;
      } else {
        String seen = value instanceof List ? "a list" : String.valueOf(value);
        throw fault(
            row, Texts.format("\"%s\" has %s at index %s (expected an integer)", name, seen, i));
      }
    }
    return values;
  }

  private static IOException fault(Records row, String reason) {
    return new IOException(row.position() + ": " + reason);
  }
}
