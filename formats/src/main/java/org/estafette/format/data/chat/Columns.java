package org.estafette.format.data.chat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.format.chat.RawRecord;
import org.jspecify.annotations.Nullable;

/**
 * The columns of all records, as Hugging Face's {@code datasets} gives them to a reward function.
 *
 * <p>In CSV, a column of numbers or booleans has that type. Empty cells and marks such as {@code
 * NA} are {@code None}, and turn the whole numbers of their column into floats.
 *
 * <p>In JSON, whole numbers among floats become floats, and a column of ISO dates becomes {@code
 * datetime}. In Parquet and Arrow, values keep their stored types, and those of the type JSON are
 * decoded. Images and sound are not decoded.
 */
final class Columns {
  private final Set<String> names = new LinkedHashSet<>();
  private final Map<String, ColumnType> ofCsv = new HashMap<>();
  private final Map<String, ColumnType> ofJson = new HashMap<>();
  private final boolean inferred;

  /**
   * @param inferred false if values keep the types in which they are written
   */
  Columns(boolean inferred) {
    this.inferred = inferred;
  }

  void add(RawRecord record) {
    names.addAll(record.columns().keySet());
    record
        .columns()
        .forEach((name, value) -> type(record, name).ifPresent(type -> type.add(value)));
  }

  private Optional<ColumnType> type(RawRecord record, String name) {
    Map<String, ColumnType> types = record.cells() ? ofCsv : ofJson;
    return !inferred || record.typed()
        ? Optional.empty()
        : Optional.of(types.computeIfAbsent(name, _ -> new ColumnType(record.cells())));
  }

  /** The columns in which a function gets something else than the file spells. */
  List<String> converted() {
    return Stream.concat(ofCsv.entrySet().stream(), ofJson.entrySet().stream())
        .filter(column -> column.getValue().converts())
        .map(Map.Entry::getKey)
        .distinct()
        .sorted()
        .toList();
  }

  /** One of the records that were added, with a value or null in every column. */
  RawRecord complete(RawRecord record) {
    Map<String, @Nullable Object> all = new LinkedHashMap<>();
    for (String name : names) {
      Object value = record.columns().get(name);
      Optional<ColumnType> type = value == null ? Optional.empty() : type(record, name);
      all.put(name, type.isPresent() ? type.get().convert(value) : value);
    }
    return record.withColumns(all, true);
  }
}
