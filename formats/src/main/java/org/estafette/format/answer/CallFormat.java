package org.estafette.format.answer;

import static org.estafette.format.answer.Specimens.KEY;
import static org.estafette.format.answer.Specimens.NUMBER;
import static org.estafette.format.answer.Specimens.NUMBER_KEY;
import static org.estafette.format.answer.Specimens.TOOL;
import static org.estafette.format.answer.Specimens.VALUE;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * How a template writes tool calls: the markup before the first call, between two and after the
 * last, and the syntax of their arguments. Like a server, it reads only calls in just that form.
 */
public final class CallFormat {
  private static final String WORD_START = "(?<![\\p{L}\\w.-])";
  private static final String NAME = "(?<name>[\\p{L}\\w.-]++)";
  private static final ToolCall SPECIMEN =
      new ToolCall(TOOL, JsonText.of(Map.of(KEY, VALUE, NUMBER_KEY, Integer.valueOf(NUMBER))));

  private static final String OBJECT =
      "{\"name\": \"" + TOOL + "\", \"arguments\": " + SPECIMEN.arguments() + "}";
  private static final String TAGGED =
      Texts.format(
          "<function=%s><parameter=%s>%s</parameter><parameter=%s>%s</parameter></function>",
          TOOL, KEY, VALUE, NUMBER_KEY, NUMBER);

  /** The forms in which data spells calls out in its messages, the strictest first. */
  public static final List<CallFormat> USUAL =
      Stream.concat(
              Stream.of(
                      "<tool_call>" + OBJECT + "</tool_call>",
                      "<tool_call>" + TAGGED + "</tool_call>",
                      TAGGED,
                      "<function=" + TOOL + ">" + SPECIMEN.arguments() + "</function>")
                  .map(specimen -> learn(specimen, "", "").orElseThrow()),
              Stream.of(new CallFormat(JsonCalls.ANY, "", "", "", "")))
          .toList();

  /**
   * The calls of an answer.
   *
   * @param rest the text outside of them
   * @param broken whether that text has the markup of a further call
   */
  public record Calls(List<ToolCall> calls, String rest, boolean broken) {}

  private final CallSyntax syntax;
  private final Pattern first;
  private final Pattern next;
  private final Pattern last;

  /** Markup that only calls have. */
  private final List<String> signs = new ArrayList<>();

  private CallFormat(
      CallSyntax syntax, String before, String between, String after, String headerEnd) {
    this.syntax = syntax;
    this.next = Pattern.compile(between.isEmpty() ? "(?!)" : "\\s*+" + regex(between));
    this.last = Pattern.compile("\\s*+" + regex(after));
    signs.addAll(Markup.tags(before + after));
    if (headerEnd.isEmpty() || !before.contains(headerEnd)) {
      this.first = Pattern.compile(before.isBlank() ? "(?=\\{)" : regex(before));
      return;
    }
    String header = Specimens.before(headerEnd, before);
    signs.removeAll(Markup.tags(header + headerEnd));
    String recipient = Specimens.before(TOOL, header).replaceFirst("(?s).*\\s", "");
    if (recipient.isEmpty() || !before.strip().endsWith(headerEnd)) {
      this.first = Pattern.compile(regex(before));
      return;
    }
    // gpt-oss writes the fields of this header in another order than its template does.
    String fields = "(?:(?!" + Pattern.quote(headerEnd) + ").){0,80}?";
    this.first =
        Pattern.compile("^" + fields + regex(recipient + TOOL) + fields + regex(headerEnd));
    signs.add(recipient);
  }

  /**
   * Looks for the first place from which some syntax reads the specimen's call back.
   *
   * @param two may be empty, or hold only one call, if the template allows no more
   * @param headerEnd see {@link TurnLayout#headerEnd}
   */
  static Optional<CallFormat> learn(String one, String two, String headerEnd) {
    for (int at = 0; at < one.indexOf(KEY); at++) {
      String before = one.substring(0, at);
      for (CallSyntax syntax : syntaxes(one, at)) {
        CallSyntax.Read read =
            syntax.read(one, at, before.contains(TOOL) ? TOOL : "", ToolSchemas.NONE);
        if (read != null && read.call().equals(SPECIMEN)) {
          String between = between(syntax, two, read.end());
          return Optional.of(
              new CallFormat(syntax, before, between, one.substring(read.end()), headerEnd));
        }
      }
    }
    return Optional.empty();
  }

  private static List<CallSyntax> syntaxes(String specimen, int at) {
    return switch (specimen.charAt(at)) {
      case '{' ->
          List.of(JsonCalls.learn(specimen, at).orElseGet(() -> LiteralReader.learn(specimen, at)));
      case '(' -> List.of(LiteralReader.learn(specimen, at));
      case '<' -> TaggedCalls.learn(specimen, at).stream().toList();
      default -> List.of();
    };
  }

  private static String between(CallSyntax syntax, String two, int endOfFirst) {
    for (int at = endOfFirst; at < two.length(); at++) {
      CallSyntax.Read read = syntax.read(two, at, TOOL, ToolSchemas.NONE);
      if (read != null && read.call().equals(SPECIMEN)) {
        return two.substring(endOfFirst, at);
      }
    }
    return "";
  }

  /** Markup in which any name, ID and number of a call may stand for those of the specimen. */
  private static String regex(String markup) {
    StringBuilder regex = new StringBuilder();
    for (String piece : Markup.pieces(markup.replaceAll(TOOL + "|" + Specimens.ID, " $0 "))) {
      regex.append(
          switch (piece) {
            case TOOL ->
                regex.indexOf(NAME) >= 0 ? "\\k<name>" : regex.isEmpty() ? WORD_START + NAME : NAME;
            case Specimens.ID -> "[\\w.:-]*+";
            default -> piece.matches("\\d+") ? "\\d++" : Pattern.quote(piece);
          });
      regex.append("\\s*+");
    }
    return regex.toString();
  }

  boolean begins(String message) {
    return first.matcher(message.stripLeading()).lookingAt();
  }

  public Calls read(ParsedAnswer answer, ToolSchemas tools) {
    List<ToolCall> calls = new ArrayList<>();
    StringBuilder rest = new StringBuilder();
    for (String message : answer.messages()) {
      Matcher start = first.matcher(message);
      int done = 0;
      for (int from = 0; from < message.length() && start.find(from); ) {
        Series series = series(message, start, tools);
        if (series != null) {
          calls.addAll(series.calls());
          rest.append(message, done, start.start());
          done = series.end();
        }
        from = Math.max(done, start.start() + 1);
      }
      rest.append(message, done, message.length());
    }
    String text = rest.toString();
    return new Calls(calls, text, signs.stream().anyMatch(text::contains));
  }

  private record Series(List<ToolCall> calls, int end) {}

  /** The calls from this markup to the closing one; null if any is malformed. */
  private @Nullable Series series(String text, Matcher start, ToolSchemas tools) {
    List<ToolCall> calls = new ArrayList<>();
    Matcher before = start;
    while (true) {
      String name = before.namedGroups().containsKey("name") ? before.group("name") : "";
      CallSyntax.Read read = syntax.read(text, before.end(), name, tools);
      if (read == null) {
        return null;
      }
      calls.add(read.call());
      before = next.matcher(text).region(read.end(), text.length());
      if (!before.lookingAt() || before.group().isBlank() && !text.startsWith("{", before.end())) {
        Matcher after = last.matcher(text).region(read.end(), text.length());
        return after.lookingAt() ? new Series(calls, after.end()) : null;
      }
    }
  }
}
