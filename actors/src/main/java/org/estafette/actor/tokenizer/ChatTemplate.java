package org.estafette.actor.tokenizer;

import java.time.Clock;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.actor.tokenizer.jinja.Function;
import org.estafette.actor.tokenizer.jinja.Template;
import org.estafette.algorithm.tokenizer.ChatMessage;

/** Writes conversations in the form that a model was trained with. */
final class ChatTemplate {
  /** Python's strftime directives as Java patterns. */
  private static final Map<Character, String> DATE_PARTS =
      Map.of(
          'd', "dd", 'b', "MMM", 'B', "MMMM", 'm', "MM", 'Y', "yyyy", 'H', "HH", 'M', "mm", 'S',
          "ss", 'A', "EEEE", 'a', "EEE");

  private final Template template;
  private final Map<String, Object> variables = new LinkedHashMap<>();

  /**
   * @param source the template
   * @param special special tokens by their names, such as "bos_token"
   * @param clock for templates that include the date
   * @throws IllegalArgumentException if the template cannot be read
   */
  ChatTemplate(String source, Map<String, String> special, Clock clock) {
    this.template = Template.of(source);
    variables.putAll(special);
    variables.put("add_generation_prompt", true);
    variables.put(
        "strftime_now",
        (Function)
            (arguments, named) ->
                date(String.valueOf(arguments.getFirst()), ZonedDateTime.now(clock)));
    variables.put(
        "raise_exception",
        (Function)
            (arguments, named) -> {
              throw new IllegalArgumentException(
                  "the model's chat template rejected the conversation: " + arguments.getFirst());
            });
  }

  String write(List<ChatMessage> conversation) {
    Map<String, Object> all = new LinkedHashMap<>(variables);
    all.put(
        "messages",
        conversation.stream()
            .map(m -> Map.<String, Object>of("role", m.role(), "content", m.content()))
            .toList());
    return template.render(all);
  }

  private static String date(String format, ZonedDateTime now) {
    StringBuilder date = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      String part =
          c == '%' && i + 1 < format.length() ? DATE_PARTS.get(format.charAt(i + 1)) : null;
      if (part == null) {
        date.append(c);
      } else {
        date.append(DateTimeFormatter.ofPattern(part, Locale.ENGLISH).format(now));
        i++;
      }
    }
    return date.toString();
  }
}
