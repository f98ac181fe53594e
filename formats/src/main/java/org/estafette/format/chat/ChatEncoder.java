package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Example;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.chat.ServedAnswers.Answer;
import org.estafette.format.chat.ServedAnswers.Passage;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.LocatedTokens;
import org.estafette.format.tokenizer.jinja.Rendering;
import org.estafette.format.tokenizer.jinja.Rendering.Span;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/** Makes the examples of a record: tokens, and which of them count. Thread-safe. */
final class ChatEncoder {
  /**
   * Of a longer text, only about this many characters for each token of the context are located.
   */
  private static final int CHARACTERS_PER_TOKEN = 16;

  private static final String REASONING = "reasoning";

  /**
   * What a record has become.
   *
   * @param examples at their full length; for a preference, the chosen and the rejected one
   * @param leftOut the names of what the template does not show
   * @param restored those of what only a finished chat lacks, and the examples have
   */
  record Encoding(List<Example> examples, Set<String> leftOut, Set<String> restored) {
    private Encoding() {
      this(new ArrayList<>(), new HashSet<>(), new HashSet<>());
    }
  }

  private final ChatTokenizer tokenizer;
  private final boolean verbatim;
  private final ChatRenderer renderer;
  private final AssistantTurns turns;
  private final ServedAnswers served;
  private final UnusedParts unused;
  private final String end;

  /** Encodes chats with tools if the model has a template for them; otherwise null. */
  private final @Nullable ChatEncoder forTools;

  ChatEncoder(ChatTokenizer tokenizer, boolean verbatim) {
    this.tokenizer = tokenizer;
    this.verbatim = verbatim;
    this.renderer = new ChatRenderer(tokenizer, verbatim);
    this.turns = new AssistantTurns(renderer, tokenizer);
    this.served = new ServedAnswers(renderer, turns);
    this.unused = new UnusedParts(renderer);
    this.end = tokenizer.end();
    this.forTools = tokenizer.forTools().map(own -> new ChatEncoder(own, verbatim)).orElse(null);
  }

  /** The token with which the template ends an answer; empty if it has none. */
  String endOfTurn() {
    return turns.endOfTurn();
  }

  /**
   * @param context beyond this many tokens, a counted token may not be marked as such
   * @throws IllegalArgumentException if the template rejects the record
   */
  Encoding encode(ChatRecord record, int context) {
    if (forTools != null && hasTools(record)) {
      return forTools.encode(record, context);
    }
    Encoding result = new Encoding();
    switch (record) {
      case ChatRecord.Single(Chat chat) -> single(renderer.adapted(chat), context, result);
      case ChatRecord.Preferred pair -> preferred(pair, result);
      case ChatRecord.Untemplated(String prompt, List<String> completions) -> {
        List<int[]> wholes =
            completions.stream()
                .map(c -> document(prompt + c + (c.endsWith(end) ? "" : end)))
                .toList();
        result.examples().addAll(after(document(prompt), wholes));
      }
    }
    return result;
  }

  private static boolean hasTools(ChatRecord record) {
    return switch (record) {
      case ChatRecord.Single(Chat chat) -> chat.variables().get("tools") != null;
      case ChatRecord.Preferred pair -> pair.prompt().variables().get("tools") != null;
      case ChatRecord.Untemplated _ -> false;
    };
  }

  private void single(Chat chat, int context, Encoding result) {
    if (chat.turns().isEmpty()) {
      result.examples().add(new Example(new int[0], new BitSet()));
      return;
    }
    Rendering whole = renderer.render(chat, false);
    List<Passage> passages = passages(chat, whole, context);
    compare(chat, whole.text(), passages, result);
    boolean asWritten = passages.size() == 1 && passages.getFirst().text().equals(whole.text());
    boolean inPieces = chat.turns().stream().anyMatch(turn -> !turn.pieces().isEmpty());
    if (passages.isEmpty() || (asWritten && !inPieces && !whole.generated().isEmpty())) {
      result.examples().add(example(whole.text(), context, limit -> marked(chat, whole, limit)));
      return;
    }
    for (Passage passage : passages) {
      List<Span> spans = new ArrayList<>();
      for (Answer answer : passage.answers()) {
        String written = passage.text().substring(answer.span().start(), answer.span().end());
        if (UnusedParts.showsCalls(answer.turn(), written, result.leftOut())) {
          spans.addAll(Marks.learned(answer.turn().pieces(), passage.text(), answer.span()));
        }
      }
      result.examples().add(example(passage.text(), context, limit -> spans));
    }
  }

  /** Empty if the whole chat is learned as the template writes it. */
  private List<Passage> passages(Chat chat, Rendering whole, int context) {
    try {
      return verbatim ? List.of() : served.of(chat, whole.text(), characters(context));
    } catch (IllegalArgumentException notFound) {
      if (whole.generated().isEmpty()
          || chat.turns().stream().anyMatch(turn -> !turn.pieces().isEmpty())) {
        throw notFound;
      }
      return List.of(); // The template's own marks say where the answers are.
    }
  }

  private List<Span> marked(Chat chat, Rendering whole, int limit) {
    List<Span> spans = turns.learned(chat, whole, limit);
    return verbatim
        ? spans
        : spans.stream().map(span -> turns.throughEnd(span, whole.text())).toList();
  }

  /** Notes what the finished chat lacks, and whether the examples lack it too. */
  private void compare(Chat chat, String whole, List<Passage> passages, Encoding result) {
    Set<String> missing = unused.missing(chat, whole, false);
    Set<String> lost = new HashSet<>(missing);
    if (!missing.isEmpty() && !passages.isEmpty() && !passages.getLast().text().equals(whole)) {
      Turn last = passages.getLast().answers().getLast().turn();
      Chat asked = chat.until(chat.turns().lastIndexOf(last));
      Set<String> inPrompt = unused.missing(asked, renderer.attempt(asked, true), true);
      lost.removeIf(name -> !inPrompt.contains(name) && !last.fields().containsKey(name));
    }
    for (Turn turn : chat.turns()) {
      Thinking thinking = Thinking.of(turn);
      if (turn.learned() && !thinking.text().isEmpty() && !thinking.isIn(whole)) {
        missing.add(REASONING);
        if (passages.stream().noneMatch(passage -> thinking.isIn(passage.text()))) {
          lost.add(REASONING);
        }
      }
    }
    missing.removeAll(lost);
    result.leftOut().addAll(lost);
    result.restored().addAll(missing);
  }

  private static int characters(int context) {
    return (int) Math.min(Integer.MAX_VALUE, CHARACTERS_PER_TOKEN * (context + 64L));
  }

  /**
   * @param learned the places that count, at least up to a given character
   */
  private Example example(String text, int context, IntFunction<List<Span>> learned) {
    int part = Math.min(text.length(), characters(context));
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
    for (Span span : learned.apply(kept == 0 ? 0 : located.ends()[kept - 1])) {
      for (; token < kept && located.starts()[token] < span.end(); token++) {
        counted.set(token, located.ends()[token] > span.start());
      }
    }
    return new Example(tokens, counted);
  }

  /** As in TRL, everything after the prompt counts, also what follows the end-of-turn token. */
  private void preferred(ChatRecord.Preferred pair, Encoding result) {
    int first = pair.prompt().turns().size();
    List<int[]> wholes = new ArrayList<>();
    String prompt = "";
    for (List<Turn> answer : List.of(pair.chosen(), pair.rejected())) {
      if (answer.stream().noneMatch(Turn::isAssistants)) {
        throw new IllegalArgumentException(
            (wholes.isEmpty() ? "\"chosen\"" : "\"rejected\"")
                + " has no message of the assistant after the prompt (expected an answer)");
      }
      Require.argument(
          verbatim || !answer.stream().anyMatch(ChatEncoder::isMarkedAsBad),
          "an answer of a preference is marked as not to be learned (expected no mark: all of"
              + " both answers counts)");
      List<Turn> turnsOfPrompt = pair.prompt().turns().stream().map(Turn::onlyRead).toList();
      Chat chat = renderer.adapted(pair.prompt().with(turnsOfPrompt).followedBy(answer));
      String whole = renderer.render(chat, false).text();
      List<Passage> one =
          verbatim || answer.size() > 1 ? List.of() : List.of(served.served(chat, first, whole));
      compare(chat, whole, one, result);
      String text = one.isEmpty() ? whole : one.getFirst().text();
      if (wholes.isEmpty()) {
        int start =
            one.isEmpty()
                ? turns.start(chat, first, text, 0)
                : one.getFirst().answers().getFirst().span().start();
        prompt = text.substring(0, start);
      }
      wholes.add(tokenizer.encode(text));
    }
    result.examples().addAll(after(tokenizer.encode(prompt), wholes));
  }

  private static boolean isMarkedAsBad(Turn turn) {
    return turn.isAssistants() && (!turn.learned() || !turn.pieces().isEmpty());
  }

  /** A text and its continuation, tokenized apart, so that the prompt does not depend on it. */
  Encoding continued(String prompt, String answer) {
    int[] before = document(prompt);
    int[] whole =
        IntStream.concat(IntStream.of(before), IntStream.of(tokenizer.encode(answer + end)))
            .toArray();
    return new Encoding(after(before, List.of(whole)), Set.of(), Set.of());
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
