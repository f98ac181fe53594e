package org.estafette.format.tokenizer;

import static java.util.Map.entry;

import java.time.Clock;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.format.tokenizer.jinja.Function;
import org.estafette.format.tokenizer.jinja.Rendering;
import org.estafette.format.tokenizer.jinja.Template;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/** Writes conversations in the form that a model was trained with. */
final class ChatTemplate {
  /** Python's strftime directives as Java patterns. */
  private static final Map<String, String> DATE_PARTS =
      Map.ofEntries(
          entry("%a", "EEE"),
          entry("%A", "EEEE"),
          entry("%b", "MMM"),
          entry("%B", "MMMM"),
          entry("%d", "dd"),
          entry("%-d", "d"),
          entry("%e", "ppd"),
          entry("%j", "DDD"),
          entry("%m", "MM"),
          entry("%-m", "M"),
          entry("%y", "yy"),
          entry("%Y", "yyyy"),
          entry("%F", "yyyy-MM-dd"),
          entry("%H", "HH"),
          entry("%I", "hh"),
          entry("%p", "a"),
          entry("%M", "mm"),
          entry("%S", "ss"),
          entry("%T", "HH:mm:ss"),
          entry("%%", "'%'"));

  private static final Pattern DIRECTIVE = Pattern.compile("%-?.?");

  /** The names that chats have for a message's reasoning, the preferred one first. */
  private static final List<String> REASONING =
      List.of("reasoning_content", "thinking", "reasoning");

  private final Template template;
  private final Map<String, @Nullable Object> variables = new LinkedHashMap<>();

  /**
   * @param source the template
   * @param special special tokens by their names, such as "bos_token"
   * @param clock for templates that include the date
   * @throws IllegalArgumentException if the template cannot be read
   */
  ChatTemplate(String source, Map<String, String> special, Clock clock) {
    this.template = Template.of(source);
    variables.putAll(special);
    variables.put("tools", null);
    variables.put("documents", null);
    variables.put("add_generation_prompt", true);
    define("strftime_now", "format", format -> date(format, ZonedDateTime.now(clock)));
    define(
        "raise_exception",
        "message",
        message -> {
          throw new IllegalArgumentException(
              "the model's chat template rejected the conversation: " + message);
        });
  }

  /** Offers the template a function of one text, which it may pass by position or by name. */
  private void define(String name, String parameter, UnaryOperator<String> body) {
    Function function =
        (arguments, named) -> {
          Require.argument(
              !arguments.isEmpty() || named.containsKey(parameter),
              "the template calls %s without an argument (expected a %s)",
              name,
              parameter);
          return body.apply(
              String.valueOf(arguments.isEmpty() ? named.get(parameter) : arguments.getFirst()));
        };
    variables.put(name, function);
  }

  /** The prompt for the model's next answer. */
  String write(List<ChatMessage> conversation) {
    List<Map<String, Object>> messages = new ArrayList<>();
    for (ChatMessage message : conversation) {
      // Templates can see the order of the keys.
      messages.add(new LinkedHashMap<>());
      messages.getLast().put("role", message.role());
      messages.getLast().put("content", message.content());
    }
    return write(messages, Map.of());
  }

  /**
   * As transformers' {@code apply_chat_template}.
   *
   * @param messages as in JSON, with tool calls or whatever else the template reads
   * @param more other variables, such as {@code tools} or {@code add_generation_prompt}
   */
  String write(List<? extends Map<String, ?>> messages, Map<String, ?> more) {
    return render(messages, more).text();
  }

  /** As {@link #write}, with the places that the template marks as the assistant's. */
  Rendering render(List<? extends Map<String, ?>> messages, Map<String, ?> more) {
    Map<String, @Nullable Object> all = new LinkedHashMap<>(variables);
    all.putAll(more);
    all.put("messages", messages.stream().map(ChatTemplate::prepared).toList());
    return template.rendering(all);
  }

  /** Transformers drops fields that are null, and offers reasoning under its common names. */
  private static Map<String, Object> prepared(Map<String, ?> message) {
    Optional<?> reasoning =
        REASONING.stream().map(message::get).filter(Objects::nonNull).findFirst();
    Map<String, Object> fields = new LinkedHashMap<>();
    reasoning.ifPresent(text -> fields.put("thinking", text));
    message.forEach((name, value) -> {
      if (value != null) {
        fields.put(name, value);
      }
    });
    reasoning.ifPresent(text -> fields.put("reasoning_content", text));
    return fields;
  }

  private static String date(String format, ZonedDateTime now) {
    return DIRECTIVE
        .matcher(format)
        .replaceAll(directive -> {
          String part = DATE_PARTS.get(directive.group());
          if (part == null) {
            throw new IllegalArgumentException(
                "the template uses " + directive.group() + " in a date, which is not supported");
          }
          return DateTimeFormatter.ofPattern(part, Locale.ENGLISH).format(now);
        });
  }
}
