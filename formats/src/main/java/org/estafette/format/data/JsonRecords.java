package org.estafette.format.data;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.format.chat.JsonValues;
import org.jspecify.annotations.Nullable;

/** The objects of JSON lines, or of an array. */
final class JsonRecords implements Records {
  /**
   * Strings may have any length; Jackson's limits on names and nesting still apply. Python writes
   * NaN for a missing number.
   */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  /** Maximum number of field names to list in a message: some objects have thousands. */
  private static final int MAX_NAMES = 20;

  private final String file;
  private final Set<String> wanted;
  private final JsonParser json;
  private final Map<String, @Nullable Object> values = new HashMap<>();
  private final List<String> fields = new ArrayList<>();

  /** Where the current record begins. */
  private int line;

  /**
   * @param file for messages
   */
  JsonRecords(String file, InputStream in, Set<String> wanted) throws IOException {
    this.file = file;
    this.wanted = wanted;
    try {
      this.json = JSON.createParser(in);
    } catch (CharConversionException e) {
      throw new UnreadableDataException(file, 0, "line 1 is not text: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean next() throws IOException {
    try {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          readObject();
          return true;
        } else if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
          throw new UnreadableDataException(
              file, here() + ": found " + token + " (expected the start of a record)");
        }
      }
      return false;
    } catch (JsonProcessingException e) {
      throw new UnreadableDataException(
          file, 0, here() + " is not valid JSON: " + e.getOriginalMessage(), e);
    } catch (CharConversionException e) {
      // Jackson takes zero bytes at the start for a sign of UTF-32.
      throw new UnreadableDataException(file, 0, here() + " is not text: " + e.getMessage(), e);
    }
  }

  private void readObject() throws IOException {
    values.clear();
    line = json.currentTokenLocation().getLineNr();
    fields.clear();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      if (wanted.contains(name)) {
        values.put(name, JsonValues.read(json));
      }
      json.skipChildren();
      if (fields.size() < MAX_NAMES) {
        fields.add(name);
      }
    }
  }

  @Override
  public @Nullable String text(String field) {
    return values.get(field) instanceof String text ? text : null;
  }

  @Override
  public @Nullable Object value(String field) {
    return values.get(field);
  }

  @Override
  public List<String> fields() {
    return List.copyOf(fields);
  }

  @Override
  public String position() {
    return "line " + line;
  }

  private String here() {
    return "line " + json.currentLocation().getLineNr();
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
