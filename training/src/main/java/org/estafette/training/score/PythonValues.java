package org.estafette.training.score;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Spells the values of columns that JSON lacks, so that the reward's script can restore them. */
final class PythonValues {
  /** Before version 3.11, Python reads only three or six decimals. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT);

  private PythonValues() {}

  static @Nullable Object of(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case List<?> list -> list.stream().map(PythonValues::of).toList();
      case Map<?, ?> map -> {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        map.forEach((name, each) -> fields.put(name, of(each)));
        yield fields;
      }
      case Float number -> of(number.doubleValue());
      case Double number when !Double.isFinite(number) -> spelled("float", number);
      case BigDecimal number -> spelled("decimal", number);
      case byte[] bytes -> spelled("bytes", HexFormat.of().formatHex(bytes));
      case LocalDate date -> spelled("date", date);
      case LocalTime time -> spelled("time", TIME.format(time));
      case LocalDateTime time -> spelled("datetime", text(time));
      case Instant time ->
          spelled("datetime", text(LocalDateTime.ofInstant(time, ZoneOffset.UTC)) + "+00:00");
      case Number _, Boolean _ -> value;
      default -> value.toString();
    };
  }

  private static String text(LocalDateTime time) {
    return time.toLocalDate() + "T" + TIME.format(time);
  }

  private static Map<String, String> spelled(String type, Object value) {
    return Map.of("estafette:" + type, value.toString());
  }
}
