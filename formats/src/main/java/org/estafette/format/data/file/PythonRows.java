package org.estafette.format.data.file;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.format.chat.RawRecord;
import org.jspecify.annotations.Nullable;

/**
 * The JSON lines that the Python client writes for rows in memory. Their values have the types that
 * Python showed, so none is inferred. A value that JSON lacks is an object such as {@code
 * {"estafette:date": "2026-03-31"}}, from which the script of a reward function restores it.
 */
public final class PythonRows {
  private static final String ENDING = ".python.jsonl";
  private static final String TAG = "estafette:";

  private PythonRows() {}

  public static boolean areIn(String file) {
    return file.endsWith(ENDING);
  }

  /** The record with texts in place of the tagged values, except in its columns. */
  public static RawRecord read(RawRecord record) {
    Map<String, Object> values = new HashMap<>();
    record.values().forEach((name, value) -> values.compute(name, (_, _) -> untagged(value)));
    return new RawRecord(
        record.file(),
        record.position(),
        record.fields(),
        values,
        false,
        record.fault(),
        record.columns(),
        true);
  }

  /** A value with texts in place of the tagged values within it. */
  public static @Nullable Object untagged(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(PythonRows::untagged).toList();
    }
    if (!(value instanceof Map<?, ?> object)) {
      return value;
    }
    if (object.size() == 1 && String.valueOf(object.keySet().iterator().next()).startsWith(TAG)) {
      return object.values().iterator().next();
    }
    Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
    object.forEach((name, each) -> fields.put(name, untagged(each)));
    return fields;
  }
}
