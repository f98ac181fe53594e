package org.estafette.actor.score;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An answer is right if it calls the expected tools with the expected arguments, or none where none
 * is expected. Both texts are read in the same way, so the template may write calls as it likes.
 */
final class ToolCalls implements Judge {
  /** As Qwen3.5 writes them. */
  private static final Pattern FUNCTION = Pattern.compile("(?s)<function=([^>]+)>(.*?)</function>");

  private static final Pattern PARAMETER =
      Pattern.compile("(?s)<parameter=([^>]+)>(.*?)</parameter>");

  /** The name of a tool of the data, if something like arguments follows. */
  private final Pattern mention;

  private record Call(String name, Object arguments) {}

  /**
   * @param names of the tools that the data calls
   */
  ToolCalls(Set<String> names) {
    String any = names.stream().map(Pattern::quote).collect(Collectors.joining("|"));
    this.mention =
        Pattern.compile(names.isEmpty() ? "(?!)" : "(" + any + ")(?=[^\\w.]*\\w*\\s*[({<>])");
  }

  /** Whether the data has a call here, in {@code tool_calls} or spelled out in the message. */
  static boolean isExpected(Answer expected) {
    return !expected.question().calls().isEmpty() || !parsed(expected.expectedResult()).isEmpty();
  }

  @Override
  public double[] marks(List<Answer> answers) {
    return answers.stream()
        .mapToDouble(a -> calls(a.result()).equals(calls(a.expectedResult())) ? 1 : 0)
        .toArray();
  }

  @Override
  public String lack(Answer expected) {
    return isExpected(expected) && calls(expected.expectedResult()).isEmpty()
        ? "a tool call that the chat template does not write"
        : "";
  }

  /** How often each call is made. Calls of an unknown form count as one, which is their text. */
  private Map<Call, Long> calls(String text) {
    List<Call> calls = parsed(text);
    Matcher named = mention.matcher(text);
    if (calls.isEmpty() && named.find()) {
      calls.add(new Call(named.group(), withCanonicalJson(text.substring(named.end()))));
    }
    return calls.stream().collect(Collectors.groupingBy(call -> call, Collectors.counting()));
  }

  private static List<Call> parsed(String text) {
    List<Call> calls = new ArrayList<>();
    for (MatchResult function : FUNCTION.matcher(text).results().toList()) {
      Map<String, Object> arguments = new HashMap<>();
      PARAMETER
          .matcher(function.group(2))
          .results()
          .forEach(each -> arguments.put(each.group(1), valueOf(each.group(2).strip())));
      String rest = PARAMETER.matcher(function.group(2)).replaceAll("").strip();
      calls.add(new Call(function.group(1), List.of(arguments, valueOf(rest))));
    }
    if (!calls.isEmpty()) {
      return calls;
    }
    for (int at = text.indexOf('{'); at >= 0; ) {
      JsonText.Found found = JsonText.at(text, at);
      Call call = found == null ? null : call(found.value());
      if (found != null && call != null) {
        calls.add(call);
        at = found.end() - 1;
      }
      at = text.indexOf('{', at + 1);
    }
    return calls;
  }

  private static @Nullable Call call(JsonNode object) {
    JsonNode arguments =
        object.has("arguments") ? object.get("arguments") : object.get("parameters");
    if (!object.path("name").isTextual() || arguments == null) {
      return null;
    }
    return new Call(
        object.get("name").asText(),
        arguments.isTextual() ? valueOf(arguments.asText()) : arguments);
  }

  private static Object valueOf(String text) {
    return Objects.requireNonNullElse(JsonText.whole(text), text);
  }

  private static String withCanonicalJson(String text) {
    StringBuilder out = new StringBuilder();
    for (int at = 0; at < text.length(); ) {
      JsonText.Found found = text.charAt(at) == '{' ? JsonText.at(text, at) : null;
      out.append(found == null ? text.charAt(at) : found.value());
      at = found == null ? at + 1 : found.end();
    }
    return out.toString();
  }
}
