package org.estafette.training.score;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.format.answer.CallFormat;
import org.estafette.format.answer.CallFormat.Calls;
import org.estafette.format.answer.JsonText;
import org.estafette.format.answer.ToolCall;
import org.estafette.format.answer.ToolSchemas;

/**
 * An answer is right if a server would run just the expected calls for it. An attempt at a call
 * that a server could not read is wrong, also where no call is expected.
 *
 * <p>If the messages of the data spell their calls out, answers must use that form. JSON and
 * Qwen3.5's form are compared by value, and any other as text from the tool's name on.
 */
final class ToolCalls implements Judge.Check {
  /** A call in JSON or in Python's quotes, however it goes on. */
  private static final String OBJECT =
      "[\"']name[\"']\\s*:\\s*[\"'](?:%s[\"']|[^\"']*+[\"']\\s*,\\s*[\"'](?:arguments|parameters))";

  /** A name with arguments, unlike "search (see below)" or "search(es)". */
  private static final String CODE =
      "(?<![\\p{L}\\w-])%s(?:\\((?!\\p{L}{1,2}\\))|\\s*\\(\\s*\\w+\\s*=|\\s*\\{|\\[[A-Z_]+])";

  /** The template's first. */
  private final List<CallFormat> formats;

  private final Set<String> called;

  /** {@code called} has the names of the tools that the data calls. */
  ToolCalls(Optional<CallFormat> ofTemplate, Set<String> called) {
    this.formats = Stream.concat(ofTemplate.stream(), CallFormat.USUAL.stream()).toList();
    this.called = called;
  }

  /** Whether the data has a call here, in {@code tool_calls} or spelled out in the message. */
  boolean isExpected(Answer answer) {
    return !answer.question().calls().isEmpty() || formatOfExpected(answer).isPresent();
  }

  /** The calls that a server would run for an answer. */
  List<ToolCall> madeIn(Answer answer) {
    CallFormat format = formatOfExpected(answer).orElse(formats.getFirst());
    Calls made = format.read(answer.written(), tools(answer));
    return made.broken() ? List.of() : made.calls();
  }

  @Override
  public boolean isRight(Answer answer) {
    ToolSchemas tools = tools(answer);
    Optional<CallFormat> format = formatOfExpected(answer);
    if (format.isPresent()) {
      Calls made = format.get().read(answer.written(), tools);
      return !made.broken()
          && !naming(OBJECT, answer).matcher(made.rest()).find()
          && counted(made).equals(counted(format.get().read(answer.expected(), tools)));
    }
    String result = answer.written().result();
    String unread = unreadCall(answer);
    if (!unread.isEmpty()) {
      return fromName(result, answer).equals(unread);
    }
    return (!result.isEmpty() || answer.expected().result().isEmpty())
        && !naming(OBJECT, answer).matcher(result).find()
        && !naming(CODE, answer).matcher(result).find()
        && !result.contains("<function=")
        && formats.stream()
            .map(any -> any.read(answer.written(), tools))
            .allMatch(made -> made.calls().isEmpty() && !made.broken());
  }

  @Override
  public String lack(Answer expected) {
    if (formatOfExpected(expected).isPresent() || !unreadCall(expected).isEmpty()) {
      return "";
    }
    return isExpected(expected)
        ? "a tool call that the chat template does not write"
        : isRight(expected) ? "" : "a tool call that cannot be read";
  }

  private Optional<CallFormat> formatOfExpected(Answer answer) {
    ToolSchemas tools = tools(answer);
    for (CallFormat format : formats) {
      Calls expected = format.read(answer.expected(), tools);
      if (!expected.calls().isEmpty() && !expected.broken()) {
        return Optional.of(format);
      }
    }
    return Optional.empty();
  }

  /** An expected call in a form that is unknown, which is then compared as text. */
  private String unreadCall(Answer answer) {
    String expected = answer.expected().result();
    boolean calls =
        !answer.question().calls().isEmpty() || naming(CODE, answer).matcher(expected).find();
    return calls ? fromName(expected, answer) : "";
  }

  private String fromName(String text, Answer answer) {
    Matcher name = naming("(?<![\\p{L}\\w])%s(?=[^.]{0,24}[({<>=:])", answer).matcher(text);
    return name.find() ? JsonText.withCanonicalObjects(text.substring(name.start())) : "";
  }

  /** A pattern with the name of any tool in it. */
  private Pattern naming(String pattern, Answer answer) {
    Set<String> names = new HashSet<>(called);
    names.addAll(tools(answer).names());
    String any = names.stream().map(Pattern::quote).collect(Collectors.joining("|", "(?:", ")"));
    return Pattern.compile(String.format(Locale.ROOT, pattern, names.isEmpty() ? "(?!)" : any));
  }

  private static ToolSchemas tools(Answer answer) {
    return new ToolSchemas(answer.question().tools());
  }

  private static Map<ToolCall, Long> counted(Calls all) {
    return all.calls().stream().collect(Collectors.groupingBy(c -> c, Collectors.counting()));
  }
}
