package org.estafette.format.chat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.estafette.format.chat.Chat.Turn;
import org.estafette.format.tokenizer.ChatTokenizer;
import org.estafette.format.tokenizer.jinja.Rendering;
import org.estafette.format.tokenizer.jinja.Rendering.Span;

/**
 * Finds what the assistant says in a rendered chat.
 *
 * <p>Few templates mark it with {@code generation} blocks. In the others, a turn begins where the
 * prompt for it ends, and ends with the end-of-turn token. Both are found by rendering the chat
 * only up to there. That fails where a template writes a turn differently once others follow it, as
 * Qwen3 does with its thinking block and Mistral with the system turn; then the turn is replaced by
 * a placeholder, to see where the text changes.
 */
final class AssistantTurns {
  private final ChatRenderer renderer;

  /** What the template writes after the last answer. */
  private final String closing;

  private final String endOfTurn;

  /** The token that ends an answer which another turn follows; mostly the same. */
  private final String endOfEarlierTurn;

  AssistantTurns(ChatRenderer renderer, ChatTokenizer tokenizer) {
    this.renderer = renderer;
    Turn question = Turn.of("user", "a");
    Chat one = new Chat(List.of(question, placeholder()), Map.of());
    this.closing = afterPlaceholder(one);
    String further = afterPlaceholder(one.followedBy(List.of(question)));
    String first = tokenizer.firstAddedToken(closing).orElse("");
    // Some templates close an answer with several tokens; Phi-3 adds one to the whole chat.
    this.endOfTurn =
        tokenizer.original().stops().stream()
            .sorted()
            .map(tokenizer::spelled)
            .filter(stop -> !stop.isEmpty() && closing.contains(stop))
            .filter(stop -> further.startsWith(through(stop)))
            .min((a, b) -> closing.indexOf(a) - closing.indexOf(b))
            .orElse(first);
    this.endOfEarlierTurn =
        further.startsWith(through(endOfTurn))
            ? endOfTurn
            : tokenizer.firstAddedToken(further).orElse("");
  }

  private static Turn placeholder() {
    return Turn.of(Chat.ASSISTANT, ChatRenderer.PLACEHOLDER);
  }

  private String afterPlaceholder(Chat chat) {
    String text = renderer.attempt(chat, false);
    int at = text.indexOf(ChatRenderer.PLACEHOLDER);
    return at < 0 ? "" : text.substring(at + ChatRenderer.PLACEHOLDER.length());
  }

  private String through(String token) {
    return closing.substring(0, closing.indexOf(token) + token.length());
  }

  /** The token with which the template ends an answer; empty if it has none. */
  String endOfTurn() {
    return endOfTurn;
  }

  /**
   * The places of the turns that are learned, in order.
   *
   * @param whole the chat as the template renders it
   * @param limit turns after this character may be left out
   * @throws IllegalArgumentException if a turn cannot be found
   */
  List<Span> learned(Chat chat, Rendering whole, int limit) {
    if (whole.generated().isEmpty()) {
      return found(chat, whole.text(), limit);
    }
    if (chat.turns().stream().allMatch(turn -> turn.learned() || !turn.isAssistants())) {
      return whole.generated();
    }
    List<Span> wanted = found(chat, whole.text(), limit);
    return whole.generated().stream()
        .filter(g -> wanted.stream().anyMatch(w -> w.start() < g.end() && g.start() < w.end()))
        .toList();
  }

  private List<Span> found(Chat chat, String whole, int limit) {
    List<Span> spans = new ArrayList<>();
    int end = 0;
    for (int i = 0; i < chat.turns().size() && end < limit; i++) {
      Turn turn = chat.turns().get(i);
      if (turn.isAssistants()) {
        int start = start(chat, i, whole, end);
        end = end(chat, i, whole, start);
        if (turn.learned()) {
          spans.add(new Span(start, end));
        }
      }
    }
    return spans;
  }

  /**
   * The place of one turn.
   *
   * @throws IllegalArgumentException if it cannot be found
   */
  Span place(Chat chat, int turn, String whole) {
    // An earlier answer may have the header that this one lacks.
    String before = turn == 0 ? "" : renderer.attempt(chat.until(turn), false);
    int start = start(chat, turn, whole, whole.startsWith(before) ? before.length() : 0);
    return new Span(start, end(chat, turn, whole, start));
  }

  /** A marked text with the end-of-turn token after it, without which no model learns to stop. */
  Span throughEnd(Span marked, String whole) {
    int at = marked.end();
    while (at < whole.length() && Character.isWhitespace(whole.charAt(at))) {
      at++;
    }
    boolean follows = !endOfTurn.isEmpty() && whole.startsWith(endOfTurn, at);
    return follows && !whole.substring(marked.start(), at).contains(endOfTurn)
        ? new Span(marked.start(), at + endOfTurn.length())
        : marked;
  }

  /**
   * @param earliest where the assistant's previous turn ends
   */
  int start(Chat chat, int turn, String whole, int earliest) {
    String prompt = renderer.attempt(chat.until(turn), true);
    if (turn > 0 && !prompt.isEmpty() && prompt.length() >= earliest && whole.startsWith(prompt)) {
      return prompt.length();
    }
    // Without its tool calls, the turn can only be followed by the user's next one.
    List<Turn> rest = new ArrayList<>(List.of(placeholder()));
    chat.turns().stream().skip(turn).dropWhile(t -> !t.role().equals("user")).forEach(rest::add);
    String other = renderer.attempt(chat.until(turn).followedBy(rest), false);
    int changed = sharedLength(whole, other);
    if (!other.contains(ChatRenderer.PLACEHOLDER) || changed < earliest) {
      throw notFound(turn);
    }
    // What the template writes between the turn's header and its text is the assistant's, too.
    String header =
        prompt.substring(sharedLength(prompt, renderer.attempt(chat.until(turn), false)));
    int at = header.isEmpty() ? -1 : whole.lastIndexOf(header, changed - header.length());
    return at >= earliest ? at + header.length() : changed;
  }

  /** Where the turn that begins at {@code start} ends. */
  int end(Chat chat, int turn, String whole, int start) {
    String through =
        turn == chat.turns().size() - 1 ? whole : renderer.attempt(chat.until(turn + 1), false);
    int shared = sharedLength(whole, through);
    int last = endOfTurn.isEmpty() ? -1 : through.lastIndexOf(endOfTurn);
    if (last >= start && last + endOfTurn.length() <= shared) {
      return last + endOfTurn.length();
    }
    if (shared == through.length() && shared > start) {
      return shared;
    }
    int next = endOfEarlierTurn.isEmpty() ? -1 : whole.indexOf(endOfEarlierTurn, start);
    if (next >= 0) {
      return next + endOfEarlierTurn.length();
    }
    String text = chat.turns().get(turn).text().strip();
    int at = whole.indexOf(text, start);
    if (at < 0) {
      throw notFound(turn);
    }
    return at
        + text.length()
        + (whole.startsWith(closing, at + text.length()) ? closing.length() : 0);
  }

  private static IllegalArgumentException notFound(int turn) {
    return new IllegalArgumentException(
        "cannot tell where the chat template puts message "
            + (turn + 1)
            + "; give a template that marks the assistant's text with {% generation %}"
            + " (--chat-template)");
  }

  static int sharedLength(String one, String other) {
    int length = 0;
    int most = Math.min(one.length(), other.length());
    while (length < most && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }
}
