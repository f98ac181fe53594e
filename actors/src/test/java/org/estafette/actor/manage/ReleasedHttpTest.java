package org.estafette.actor.manage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.estafette.training.config.Releases;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * HTTP clients of every release still find all paths, statuses and fields. {@link OpenApiTest}
 * checks the server against the current description; this test checks that against the released
 * ones.
 */
final class ReleasedHttpTest {
  /** A mean reward of −∞ is sent as null. Commit 4bfdb558 left such rewards out of the mean. */
  private static final Pattern NOW_NULLABLE =
      Pattern.compile(".*\\.score\\.(before|after)\\.(value|low|high)");

  private final List<String> missing = new ArrayList<>();
  private JsonNode then;
  private JsonNode now;

  static List<Path> descriptions() throws IOException {
    return Releases.files("openapi.json");
  }

  @ParameterizedTest
  @MethodSource("descriptions")
  void allReleasedOperationsShouldStillBeServed(Path description) throws IOException {
    ObjectMapper json = new ObjectMapper();
    then = json.readTree(description.toFile());
    try (InputStream in = Management.class.getResourceAsStream("openapi.json")) {
      now = json.readTree(Objects.requireNonNull(in));
    }
    then.get("paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .properties()
                .forEach(e ->
                    operation(
                        e.getKey() + " " + path.getKey(),
                        e.getValue(),
                        now.path("paths").path(path.getKey()).path(e.getKey()))));
    assertThat(missing).as("keep it, and put what is new next to it").isEmpty();
  }

  private void operation(String where, JsonNode before, JsonNode after) {
    if (after.isMissingNode()) {
      missing.add(where);
      return;
    }
    if (before.isArray()) { // Parameters of all methods of a path.
      parameters(where, before, after);
      return;
    }
    parameters(where, before.path("parameters"), after.path("parameters"));
    contents(where + " request", before.path("requestBody"), after.path("requestBody"), false);
    before
        .path("responses")
        .properties()
        .forEach(e -> {
          JsonNode answer = after.path("responses").path(e.getKey());
          if (answer.isMissingNode()) {
            missing.add(where + " " + e.getKey());
          } else {
            contents(where + " " + e.getKey(), of(then, e.getValue()), of(now, answer), true);
          }
        });
  }

  private void parameters(String where, JsonNode before, JsonNode after) {
    for (JsonNode p : before) {
      if (!names(after).contains(p.path("name").asText())) {
        missing.add(where + " ?" + p.path("name").asText());
      }
    }
    for (JsonNode p : after) {
      if (p.path("required").asBoolean() && !names(before).contains(p.path("name").asText())) {
        missing.add(where + " without " + p.path("name").asText());
      }
    }
  }

  private static List<String> names(JsonNode parameters) {
    return StreamSupport.stream(parameters.spliterator(), false)
        .map(p -> p.path("name").asText())
        .toList();
  }

  private void contents(String where, JsonNode before, JsonNode after, boolean answered) {
    before
        .path("content")
        .properties()
        .forEach(e -> {
          JsonNode content = after.path("content").path(e.getKey());
          if (content.isMissingNode()) {
            missing.add(where + " as " + e.getKey());
          } else {
            schema(where, e.getValue().path("schema"), content.path("schema"), answered);
          }
        });
  }

  /**
   * @param answered true for a response, whose required fields must stay required; a request must
   *     not require new ones
   */
  private void schema(String where, JsonNode former, JsonNode latter, boolean answered) {
    JsonNode before = of(then, former);
    JsonNode after = of(now, latter);
    JsonNode narrow = answered ? after : before;
    JsonNode wide = answered ? before : after;
    List<String> types = new ArrayList<>(words(wide.path("type")));
    if (NOW_NULLABLE.matcher(where).matches()) {
      types.add("null");
    }
    if (!types.containsAll(words(narrow.path("type")))) {
      missing.add(where + " as " + before.path("type"));
    }
    if (!words(after.path("enum")).containsAll(words(before.path("enum")))) {
      missing.add(where + " of " + before.path("enum"));
    }
    if (!words(narrow.path("required")).containsAll(words(wide.path("required")))) {
      missing.add(where + " with " + wide.path("required") + " always there");
    }
    if (!after.path("const").equals(before.path("const"))) {
      missing.add(where + " = " + before.path("const"));
    }
    before
        .path("properties")
        .properties()
        .forEach(e -> {
          JsonNode field = after.path("properties").path(e.getKey());
          if (field.isMissingNode()) {
            missing.add(where + "." + e.getKey());
          } else {
            schema(where + "." + e.getKey(), e.getValue(), field, answered);
          }
        });
    for (String inner : List.of("items", "additionalProperties")) {
      if (before.path(inner).isObject()) {
        schema(where + "[]", before.path(inner), after.path(inner), answered);
      }
    }
    for (JsonNode kind : before.path("oneOf")) {
      // Identify the matching current schema by what it lacks.
      List<String> least = null;
      for (JsonNode one : after.path("oneOf")) {
        List<String> others = List.copyOf(missing);
        missing.clear();
        schema(where, kind, one, answered);
        least = least == null || missing.size() < least.size() ? List.copyOf(missing) : least;
        missing.clear();
        missing.addAll(others);
      }
      missing.addAll(least == null ? List.of(where + " as " + kind) : least);
    }
  }

  private static List<String> words(JsonNode oneOrMore) {
    return oneOrMore.isArray()
        ? StreamSupport.stream(oneOrMore.spliterator(), false).map(JsonNode::asText).toList()
        : oneOrMore.isMissingNode() ? List.of() : List.of(oneOrMore.asText());
  }

  private static JsonNode of(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.get("$ref").asText().substring(1)) : node;
  }
}
