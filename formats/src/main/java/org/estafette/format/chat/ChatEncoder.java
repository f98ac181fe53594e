package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.LocatedTokens;
import org.estafette.format.tokenizer.jinja.Rendering;
import org.estafette.format.tokenizer.jinja.Rendering.Span;

/** Makes the examples of a record: tokens, and which of them count. Thread-safe. */
final class ChatEncoder {
  /**
   * Of a longer text, only about this many characters for each token of the context are located.
   */
  private static final int CHARACTERS_PER_TOKEN = 16;

  private final ChatTokenizer tokenizer;
  private final ChatRenderer renderer;
  private final AssistantTurns turns;
  private final UnusedParts unused;
  private final String end;

  ChatEncoder(ChatTokenizer tokenizer) {
    this.tokenizer = tokenizer;
    this.renderer = new ChatRenderer(tokenizer);
    this.turns = new AssistantTurns(renderer, tokenizer);
    this.unused = new UnusedParts(renderer);
    this.end = tokenizer.end();
  }

  /** The token with which the template ends an answer; empty if it has none. */
  String endOfTurn() {
    return turns.endOfTurn();
  }

  /**
   * One example, or the chosen and the rejected one. They have their full length.
   *
   * @param context beyond this many tokens, a counted token may not be marked as such
   * @param leftOut receives the names of what the template does not show
   * @throws IllegalArgumentException if the template rejects the record
   */
  List<Example> encode(ChatRecord record, int context, Consumer<String> leftOut) {
    return switch (record) {
      case ChatRecord.Single(Chat chat) ->
          List.of(single(renderer.adapted(chat), context, leftOut));
      case ChatRecord.Preferred pair -> preferred(pair, leftOut);
      case ChatRecord.Untemplated(String prompt, List<String> completions) -> {
        List<int[]> wholes =
            completions.stream()
                .map(c -> document(prompt + c + (c.endsWith(end) ? "" : end)))
                .toList();
        yield after(document(prompt), wholes);
      }
    };
  }

  private Example single(Chat chat, int context, Consumer<String> leftOut) {
    if (chat.turns().isEmpty()) {
      return new Example(new int[0], new BitSet());
    }
    Rendering whole = renderer.render(chat, false);
    String text = whole.text();
    unused.report(chat, text, leftOut);
    int part = (int) Math.min(text.length(), CHARACTERS_PER_TOKEN * (context + 64L));
    LocatedTokens located = tokenizer.locate(text.substring(0, part));
    int[] tokens = part == text.length() ? located.tokens() : tokenizer.encode(text);
    int kept = Math.min(context, tokens.length);
    if (located.tokens().length < kept
        || !Arrays.equals(tokens, 0, kept, located.tokens(), 0, kept)) {
      located = tokenizer.locate(text);
      tokens = located.tokens();
      kept = Math.min(context, tokens.length);
    }
    // As in transformers, a token counts if any of its characters is the assistant's.
    BitSet counted = new BitSet();
    int token = 0;
    for (Span span : turns.learned(chat, whole, kept == 0 ? 0 : located.ends()[kept - 1])) {
      for (; token < kept && located.starts()[token] < span.end(); token++) {
        counted.set(token, located.ends()[token] > span.start());
      }
    }
    return new Example(tokens, counted);
  }

  /** As in TRL, everything after the prompt counts, also what follows the end-of-turn token. */
  private List<Example> preferred(ChatRecord.Preferred pair, Consumer<String> leftOut) {
    int first = pair.prompt().turns().size();
    List<int[]> wholes = new ArrayList<>();
    String prompt = "";
    for (List<Turn> answer : List.of(pair.chosen(), pair.rejected())) {
      if (answer.stream().noneMatch(Turn::isAssistants)) {
        throw new IllegalArgumentException(
            (wholes.isEmpty() ? "\"chosen\"" : "\"rejected\"")
                + " has no message of the assistant after the prompt (expected an answer)");
      }
      Chat chat = renderer.adapted(pair.prompt().followedBy(answer));
      String text = renderer.render(chat, false).text();
      unused.report(chat, text, leftOut);
      if (wholes.isEmpty()) {
        prompt = text.substring(0, turns.start(chat, first, text, 0));
      }
      wholes.add(tokenizer.encode(text));
    }
    return after(tokenizer.encode(prompt), wholes);
  }

  private int[] document(String text) {
    int[] beginning = tokenizer.original().beginning();
    int[] tokens = tokenizer.encode(text);
    boolean spelledOut =
        tokens.length >= beginning.length
            && Arrays.equals(tokens, 0, beginning.length, beginning, 0, beginning.length);
    return spelledOut
        ? tokens
        : IntStream.concat(IntStream.of(beginning), IntStream.of(tokens)).toArray();
  }

  /** Counts from the first token that is not the prompt's: its last may merge with what follows. */
  private static List<Example> after(int[] prompt, List<int[]> wholes) {
    int start = prompt.length;
    for (int[] whole : wholes) {
      int differs = Arrays.mismatch(prompt, whole);
      start = differs < 0 ? start : Math.min(start, differs);
    }
    List<Example> examples = new ArrayList<>();
    for (int[] whole : wholes) {
      BitSet counted = new BitSet();
      counted.set(start, whole.length);
      examples.add(new Example(whole, counted));
    }
    return examples;
  }
}
