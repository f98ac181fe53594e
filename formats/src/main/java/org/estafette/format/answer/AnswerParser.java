package org.estafette.format.answer;

import static org.estafette.format.answer.ParsedAnswer.CLOSE;
import static org.estafette.format.answer.ParsedAnswer.OPEN;

import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;

/**
 * Reads a model's answers. It learns from the chat template where an answer ends, and where its
 * reasoning, text and tool calls stand, by having the template write made-up answers. Thread-safe.
 */
public final class AnswerParser {
  /** Enough tokens at a prompt's end to see whether it opens the reasoning. */
  private static final int PROMPT_END = 32;

  private final Tokenizer tokenizer;
  private final Function<int[], String> spelling;
  private final Set<Integer> added;
  private final Set<Integer> stops;
  private final TurnLayout layout;
  private final Optional<CallFormat> calls;

  public AnswerParser(Tokenizer tokenizer) {
    Optional<ChatTokenizer> chats = withTemplate(tokenizer);
    this.tokenizer = tokenizer;
    this.spelling = chats.isPresent() ? chats.get()::spelled : tokenizer::decode;
    this.added = Set.copyOf(TokenizerFolder.addedTokens(tokenizer).values());
    Specimens turns = chats.map(Specimens::of).orElse(Specimens.NONE);
    this.stops = StopTokens.of(tokenizer, turns);
    Specimens answers =
        turns.until(
            stops.stream()
                .filter(stop -> stop >= 0 && stop < tokenizer.vocabulary())
                .map(this::spelled)
                .filter(stop -> !stop.isBlank())
                .toList());
    this.layout = new TurnLayout(answers);
    this.calls =
        CallFormat.learn(
            lastMessage(answers.oneCall()), lastMessage(answers.twoCalls()), layout.headerEnd());
  }

  /** Empty for a tokenizer of a user's own format, or a template that cannot be read. */
  private static Optional<ChatTokenizer> withTemplate(Tokenizer tokenizer) {
    try {
      return Optional.of(new ChatTokenizer(tokenizer, "", LocalDate.EPOCH));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private String lastMessage(String turn) {
    List<String> messages = layout.split("", turn).messages();
    return messages.isEmpty() ? "" : messages.getLast();
  }

  public Set<Integer> stops() {
    return stops;
  }

  /** How the template writes tool calls; empty if it writes none, or in a form that is unknown. */
  public Optional<CallFormat> calls() {
    return calls;
  }

  /** The tokens before the first one that ends an answer. */
  public int[] untilStop(int[] tokens) {
    return IntStream.of(tokens).takeWhile(token -> !stops.contains(token)).toArray();
  }

  /**
   * @param answer without the token that has ended it
   */
  public ParsedAnswer parse(int[] prompt, int[] answer) {
    int from = Math.max(0, prompt.length - PROMPT_END);
    String before = spelled(Arrays.copyOfRange(prompt, from, prompt.length));
    String turn = spelled(answer);
    List<String> special = specialIn(answer);
    TurnLayout.Parts parts = layout.split(before, turn);
    String reasoning = without(special, parts.reasoning()).strip();
    String result =
        parts.messages().stream()
            .map(message -> without(special, isCall(message) ? message : layout.text(message)))
            .map(String::strip)
            .collect(Collectors.joining("\n"))
            .strip();
    if (layout.isReadable(before, turn)) {
      String whole = without(special, turn);
      return new ParsedAnswer(reasoning, parts.open(), result, whole, whole, parts.messages());
    }
    String block = reasoning.isEmpty() ? "" : OPEN + reasoning + (parts.open() ? "" : CLOSE + "\n");
    return new ParsedAnswer(
        reasoning, parts.open(), result, block + result, result, parts.messages());
  }

  /**
   * As {@link #parse}, but the prompt opens no reasoning if the expected answer closes none. A
   * model that has learned from such data answers at once.
   */
  public ParsedAnswer parseLike(int[] expected, int[] prompt, int[] answer) {
    return parse(parse(prompt, expected).reasoningOpen() ? new int[0] : prompt, answer);
  }

  public boolean hasReasoningMarkup() {
    return layout.writesReasoning();
  }

  /** Whether an unfinished answer has spent tokens on reasoning, or on the markup for it. */
  public boolean reasons(int[] prompt, int[] answer) {
    ParsedAnswer parsed = parse(prompt, answer);
    return parsed.reasoningOpen()
        || !parsed.reasoning().isEmpty()
        || layout.isOpeningReasoning(spelled(answer));
  }

  /** The header of such a message is kept, because it names the tool. */
  private boolean isCall(String message) {
    return calls.isPresent() && calls.get().begins(message);
  }

  /** Whether the next tokens could change how the end of an unfinished answer is read. */
  boolean isPending(int[] answer) {
    return layout.stopsInMarkup(spelled(answer))
        || !tokenizer.settled(answer).equals(tokenizer.decode(answer));
  }

  private String spelled(int... tokens) {
    return spelling.apply(tokens);
  }

  private List<String> specialIn(int[] tokens) {
    return IntStream.of(tokens)
        .distinct()
        .filter(token -> added.contains(token) && tokenizer.decode(token).isEmpty())
        .mapToObj(this::spelled)
        .filter(text -> !text.equals(OPEN) && !text.equals(CLOSE))
        .toList();
  }

  private static String without(List<String> special, String text) {
    String rest = text;
    for (String token : special) {
      rest = rest.replace(token, "");
    }
    return rest;
  }
}
