package org.estafette.training.text;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.apache.commons.io.function.Uncheck;

/**
 * How records are converted to JSON: names in snake_case; unknown properties are ignored, as a
 * later release may have written them.
 */
public final class Json {
  /** Writes one line without spaces. */
  public static final JsonMapper LINES =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .addModule(NonFiniteNumbers.module())
          .configure(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, false)
          .build();

  /** Writes indented text that has every property. */
  public static final JsonMapper PRETTY =
      LINES
          .rebuild()
          .configure(SerializationFeature.INDENT_OUTPUT, true)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
          .build();

  private Json() {}

  /** A value as one line of JSON. */
  public static String line(Object value) {
    return Uncheck.get(() -> LINES.writeValueAsString(value));
  }
}
