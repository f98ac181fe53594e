package org.estafette.format.answer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.estafette.format.chat.TemplateProbe;
import org.estafette.format.tokenizer.ChatTokenizer;

/**
 * Made-up answers as a template writes them, from the end of the turn's header on. Whatever stands
 * around their placeholders is the template's markup.
 *
 * @param plain has only {@link #TEXT}
 * @param reasoned has {@link #REASONING} before the text, or else before a call
 * @param oneCall calls {@link #TOOL} with a text for {@link #KEY}, and a number for {@link
 *     #NUMBER_KEY}
 * @param twoCalls makes that call twice
 */
record Specimens(String plain, String reasoned, String oneCall, String twoCalls) {
  static final String TEXT = "Zq7Text";
  static final String REASONING = "Zq7Reasoning";
  static final String TOOL = "Zq7Tool";

  /** Mistral's templates demand nine characters. */
  static final String ID = "Zq7CallId";

  /** Some templates sort the keys, so they are in alphabetical order. */
  static final String KEY = "Zq7KeyA";

  static final String NUMBER_KEY = "Zq7KeyB";
  static final String VALUE = "Zq7Value";
  static final String NUMBER = "70707";

  static final Specimens NONE = new Specimens("", "", "", "");

  static Specimens of(ChatTokenizer tokenizer) {
    Map<String, Object> arguments = new LinkedHashMap<>();
    arguments.put(KEY, VALUE);
    arguments.put(NUMBER_KEY, Integer.valueOf(NUMBER));
    Object function = Map.of("name", TOOL, "arguments", arguments);
    Object call = Map.of("id", ID, "type", "function", "function", function);

    TemplateProbe template = new TemplateProbe(tokenizer, Map.of("enable_thinking", true));
    TemplateProbe calling =
        new TemplateProbe(tokenizer.forTools().orElse(tokenizer), Map.of("enable_thinking", true));
    String plain = template.answer(Map.of("content", TEXT));
    String reasoned = template.answer(Map.of("content", TEXT, "reasoning_content", REASONING));
    if (!reasoned.contains(REASONING)) {
      reasoned =
          template.answer(Map.of("tool_calls", List.of(call), "reasoning_content", REASONING));
    }
    List<String> header = header(template.prompt(), plain, reasoned);
    return new Specimens(
        after(header, plain),
        after(header, reasoned),
        after(header, calling.answer(Map.of("tool_calls", List.of(call)))),
        after(header, calling.answer(Map.of("tool_calls", List.of(call, call)))));
  }

  /** The pieces that begin every answer, but not a tag with which the prompt opens reasoning. */
  private static List<String> header(String prompt, String plain, String reasoned) {
    List<String> pieces = Markup.pieces(prompt);
    List<String> header = pieces.subList(0, shared(pieces, plain).size());
    if (!reasoned.contains(REASONING)) {
      return header;
    }
    header = header.subList(0, shared(header, reasoned).size());
    List<String> tags = Markup.tags(String.join(" ", header));
    boolean opens = after(header, reasoned).stripLeading().startsWith(REASONING);
    return opens && !tags.isEmpty()
        ? header.subList(0, header.lastIndexOf(tags.getLast()))
        : header;
  }

  private static String after(List<String> header, String text) {
    List<MatchResult> shared = shared(header, text);
    return shared.isEmpty() ? text : text.substring(shared.getLast().end());
  }

  private static List<MatchResult> shared(List<String> pieces, String text) {
    Stream.Builder<MatchResult> shared = Stream.builder();
    Matcher next = Markup.PIECE.matcher(text);
    for (String piece : pieces) {
      if (!next.find() || !next.group().equals(piece)) {
        break;
      }
      shared.add(next.toMatchResult());
    }
    return shared.build().toList();
  }

  /** The text before a placeholder; empty if that is missing. */
  static String before(String placeholder, String text) {
    return text.substring(0, Math.max(0, text.indexOf(placeholder)));
  }

  /** The text after a placeholder; empty if that is missing. */
  static String after(String placeholder, String text) {
    int at = text.indexOf(placeholder);
    return at < 0 ? "" : text.substring(at + placeholder.length());
  }

  static String between(String first, String second, String text) {
    return before(second, after(first, text));
  }

  /** The same answers as a model writes them, which stops at any of these tokens. */
  Specimens until(List<String> stops) {
    return new Specimens(
        cut(plain, stops), cut(reasoned, stops), cut(oneCall, stops), cut(twoCalls, stops));
  }

  private static String cut(String text, List<String> stops) {
    int end = stops.stream().mapToInt(text::indexOf).filter(at -> at >= 0).min().orElse(-1);
    return end < 0 ? text : text.substring(0, end);
  }
}
