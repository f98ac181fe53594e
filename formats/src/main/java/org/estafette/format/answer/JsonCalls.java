package org.estafette.format.answer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Calls that are a JSON object with the tool's name and its arguments, as in Qwen3 and Llama 3.
 *
 * @param argumentKeys the names that the arguments may have
 * @param quoted whether the arguments may be a string that holds JSON, as in OpenAI's API
 */
record JsonCalls(String nameKey, List<String> argumentKeys, boolean quoted) implements CallSyntax {
  /** Accepts all usual spellings, for data whose template does not say which is right. */
  static final JsonCalls ANY = new JsonCalls("name", List.of("arguments", "parameters"), true);

  /** The syntax of the specimen's object that begins at an index. */
  static Optional<CallSyntax> learn(String specimen, int at) {
    JsonText.Found found = JsonText.at(specimen, at);
    if (found == null) {
      return Optional.empty();
    }
    JsonNode call = unwrapped(found.value());
    if (call.has(Specimens.KEY)) {
      return Optional.of(JsonCalls::onlyArguments);
    }
    String name = keyOf(Specimens.TOOL, call);
    String arguments = keyOf(Specimens.KEY, call);
    return Optional.of(
        new JsonCalls(name, List.of(arguments, "arguments"), call.path(arguments).isTextual()));
  }

  private static String keyOf(String placeholder, JsonNode call) {
    return call.properties().stream()
        .filter(field -> field.getValue().toString().contains(placeholder))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }

  private static JsonNode unwrapped(JsonNode call) {
    return call.path("function").isObject() ? call.get("function") : call;
  }

  /** As in Mistral and gpt-oss, where the name stands before the object. */
  private static @Nullable Read onlyArguments(String text, int at, String name, ToolSchemas tools) {
    JsonText.Found found = text.startsWith("{", at) ? JsonText.at(text, at) : null;
    return found == null ? null : new Read(new ToolCall(name, found.value()), found.end());
  }

  @Override
  public @Nullable Read read(String text, int at, String name, ToolSchemas tools) {
    JsonText.Found found = text.startsWith("{", at) ? JsonText.at(text, at) : null;
    if (found == null) {
      return null;
    }
    JsonNode call = unwrapped(found.value());
    String called = call.path(nameKey).textValue();
    JsonNode given = call.path(argumentKeys.stream().filter(call::has).findFirst().orElse(""));
    JsonNode arguments = quoted && given.isTextual() ? JsonText.whole(given.asText()) : given;
    if (called == null || arguments == null || !arguments.isObject()) {
      return null;
    }
    return name.isEmpty() || name.equals(called)
        ? new Read(new ToolCall(called, arguments), found.end())
        : null;
  }
}
