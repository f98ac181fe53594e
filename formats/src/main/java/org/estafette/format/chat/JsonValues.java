package org.estafette.format.chat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** JSON as strings, numbers, booleans, lists and maps. */
public final class JsonValues {
  /** Made on first use, since plain text needs none. */
  private static final class Readers {
    static final JsonMapper MAPPER = new JsonMapper();
    static final ObjectReader PART = MAPPER.readerFor(Object.class);

    /** Pandas writes lists into cells with single quotes. */
    static final ObjectReader WHOLE =
        PART.with(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    static final ObjectReader CELL =
        PART.with(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  private JsonValues() {}

  public static @Nullable Object read(JsonParser json) throws IOException {
    return json.currentToken() == JsonToken.VALUE_STRING
        ? json.getText()
        : Readers.PART.readValue(json);
  }

  /** The value in a cell of the type JSON. Not every writer checks it, so other text is kept. */
  public static @Nullable Object decoded(String cell) {
    try {
      return Readers.CELL.readValue(cell);
    } catch (JsonProcessingException e) {
      return cell;
    }
  }

  /** Whether a value is null, or the NaN that pandas has in an empty cell. */
  public static boolean isMissing(@Nullable Object value) {
    return value == null || (value instanceof Double number && number.isNaN());
  }

  /** The list or object that a string spells; any other value as it is. */
  static @Nullable Object unpacked(@Nullable Object value) {
    if (value instanceof String text
        && (text.strip().startsWith("[") || text.strip().startsWith("{"))) {
      try {
        return Readers.WHOLE.readValue(text);
      } catch (JsonProcessingException e) {
        return text; // The caller says what it expected instead.
      }
    }
    return value;
  }

  /** As {@link #unpacked}, also for what Python prints. */
  static @Nullable Object unpackedCell(@Nullable Object value) {
    Object json = unpacked(value);
    if (!(json instanceof String text && text.strip().matches("(?s)[\\[{].*"))) {
      return json;
    }
    Object python = unpacked(PythonLiteral.toJson(text));
    return python instanceof String ? text : python;
  }

  static String written(Object value) {
    return Readers.MAPPER.valueToTree(value).toString();
  }

  /**
   * Writes JSON with spaces, as Python's {@code json.dumps} writes it and as models have seen it.
   */
  static String dumped(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case List<?> list ->
          list.stream().map(JsonValues::dumped).collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(e -> written(String.valueOf(e.getKey())) + ": " + dumped(e.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> written(value);
    };
  }

  static String described(@Nullable Object value) {
    return switch (value) {
      case null -> "missing";
      case String text -> "the text " + VisibleText.quoted(text);
      case List<?> list -> list.isEmpty() ? "an empty list" : "a list";
      case Map<?, ?> map -> "an object";
      default -> value.toString();
    };
  }
}
