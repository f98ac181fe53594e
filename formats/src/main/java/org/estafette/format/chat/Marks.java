package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.format.chat.Chat.Piece;
import org.estafette.format.tokenizer.jinja.Rendering.Span;
import org.jspecify.annotations.Nullable;

/** What data says about whether a message, or a part of one, is to be learned. */
final class Marks {
  private static final List<String> BASIC_NAMES = List.of("weight", "train");

  /**
   * The names of the mark, including those of Axolotl, ms-swift, slime and some data sets in
   * ShareGPT's shape.
   */
  static final List<String> NAMES =
      List.of(
          "weight",
          "train",
          "training",
          "trainable",
          "loss",
          "loss_weight",
          "loss_scale",
          "loss_mask",
          "step_loss_mask");

  /** Torchtune's mark, which is true for a message that is not learned. */
  static final String MASKED = "masked";

  private Marks() {}

  /**
   * Removes the marks, and returns whether the text is learned.
   *
   * @param basic whether only "weight" and "train" are marks
   * @throws IllegalArgumentException if a mark cannot be honoured
   */
  static boolean take(Map<String, Object> fields, boolean basic) {
    boolean learned = true;
    for (String name : basic ? BASIC_NAMES : NAMES) {
      Object value = fields.remove(name);
      learned &= value == null || isOn(name, value);
    }
    if (basic) {
      return learned;
    }
    if (fields.get("train_detail") instanceof List<?> ranges && !ranges.isEmpty()) {
      throw new IllegalArgumentException(
          "has ranges in train_detail (expected typed parts, each with \"train\")");
    }
    if (fields.get("label") instanceof Boolean good) {
      fields.remove("label");
      learned &= good;
    }
    Object masked = fields.remove(MASKED);
    return learned && (masked == null || !isOn(MASKED, masked));
  }

  /**
   * A record's "weight" or "loss" may be any column of the data, but the longer names can only be
   * meant for training.
   *
   * @throws IllegalArgumentException if such a mark cannot be honoured
   */
  static void checkRecord(RecordFields record) {
    for (String name : NAMES) {
      if (name.contains("loss_")
          && record.isFilled(name)
          && truth(record.peek(name), true) == null) {
        throw record.wrong(
            name,
            record.peek(name),
            "0 or 1; mark single answers in their messages, or remove the field");
      }
    }
  }

  static boolean isLearned(Map<?, ?> part) {
    Map<String, Object> fields = new HashMap<>();
    part.forEach((key, value) -> fields.put(String.valueOf(key), value));
    return take(fields, false);
  }

  private static boolean isOn(String name, Object value) {
    Boolean on = truth(value, true);
    if (on == null) {
      throw new IllegalArgumentException(
          "has " + JsonValues.described(value) + " as " + name + " (expected 0 or 1)");
    }
    return on;
  }

  /**
   * A value as yes or no, also if a cell spells it; null if it is neither.
   *
   * @param numbers whether 0, 1, yes and no count, which may also be classes
   */
  static @Nullable Boolean truth(@Nullable Object value, boolean numbers) {
    return switch (String.valueOf(value).strip().toLowerCase(Locale.ROOT)) {
      case "true", "good" -> true;
      case "false", "bad" -> false;
      case "1", "1.0", "yes" -> numbers ? Boolean.TRUE : null;
      case "0", "0.0", "no" -> numbers ? Boolean.FALSE : null;
      default -> null;
    };
  }

  /**
   * The place of an answer without its pieces that are not learned. The end of the turn goes with
   * the last piece.
   *
   * @throws IllegalArgumentException if the template has changed a piece
   */
  static List<Span> learned(List<Piece> pieces, String text, Span answer) {
    List<Span> spans = new ArrayList<>();
    int end = answer.end();
    int searched = end;
    // From the end, since reasoning before the content may quote it.
    for (int i = pieces.size() - 1; i >= 0; i--) {
      String piece = pieces.get(i).text().strip();
      int at = text.lastIndexOf(piece, searched - piece.length());
      if (at < answer.start()) {
        throw new IllegalArgumentException(
            "cannot tell where the chat template puts the part "
                + VisibleText.quoted(piece)
                + ", so its mark cannot be honoured; mark whole messages instead");
      }
      if (!pieces.get(i).learned()) {
        if (i < pieces.size() - 1 && !text.substring(at + piece.length(), end).isBlank()) {
          spans.addFirst(new Span(at + piece.length(), end));
        }
        end = at;
        while (end > answer.start() && Character.isWhitespace(text.charAt(end - 1))) {
          end--; // A space belongs to the token after it.
        }
      }
      searched = at;
    }
    if (end > answer.start()) {
      spans.addFirst(new Span(answer.start(), end));
    }
    return spans;
  }
}
