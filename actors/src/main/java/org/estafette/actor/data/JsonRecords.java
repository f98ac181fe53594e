package org.estafette.actor.data;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads one text field from each JSON object, in JSON Lines or an array. */
final class JsonRecords {
  /** Strings may have any length; Jackson's limits on names and nesting still apply. */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /** Reading fails early if this many records at the start all lack the text field. */
  private static final int MAX_WITHOUT_TEXT = 1000;

  /** Maximum number of field names to list in a message: some objects have thousands. */
  private static final int MAX_NAMES = 20;

  private final String file;
  private final String field;
  private long records;
  private long recordsWithoutText;

  /** Thrown if no record has the text field. */
  private @Nullable UnreadableDataException missing;

  /**
   * @param file for messages
   * @param field name of the text field
   */
  JsonRecords(String file, String field) {
    this.file = file;
    this.field = field;
  }

  long recordsWithoutText() {
    return recordsWithoutText;
  }

  /**
   * Reads all records.
   *
   * @param source of the documents
   * @return whether more documents are wanted
   * @throws UnreadableDataException with the line, if it is not valid JSON or no record has a text
   */
  boolean read(InputStream in, String source, StreamedDocument.Sink sink)
      throws UnreadableDataException {
    try (JsonParser json = JSON.createParser(in)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.START_OBJECT) {
          String text = text(json);
          if (text != null && !text.isEmpty() && !sink.accept(StreamedDocument.of(source, text))) {
            return false;
          }
        } else if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
          throw unreadable(json, "found " + token + " (expected the start of a record)");
        }
      }
      checkTexts();
      return true;
    } catch (JsonProcessingException e) {
      throw new UnreadableDataException(
          file,
          0,
          "line " + e.getLocation().getLineNr() + " is not valid JSON: " + e.getOriginalMessage(),
          e);
    } catch (IOException e) {
      throw UnreadableDataException.wrap(file, 0, e);
    }
  }

  private @Nullable String text(JsonParser json) throws IOException {
    String text = null;
    List<String> others = new ArrayList<>();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      JsonToken value = json.nextToken();
      if (name.equals(field) && value == JsonToken.VALUE_STRING) {
        text = json.getText();
      } else {
        if (others.size() < MAX_NAMES) {
          others.add(name);
        }
        json.skipChildren();
      }
    }
    if (text == null && recordsWithoutText == 0) {
      missing =
          unreadable(
              json,
              "there is no text in \""
                  + field
                  + "\" (expected one of "
                  + others
                  + " in data.field)");
    }
    records++;
    recordsWithoutText += text == null ? 1 : 0;
    if (recordsWithoutText == MAX_WITHOUT_TEXT) {
      checkTexts();
    }
    return text;
  }

  /** Fails if all records so far lack the text field; it is fine if only some do. */
  private void checkTexts() throws UnreadableDataException {
    if (missing != null && recordsWithoutText == records) {
      throw missing;
    }
  }

  private UnreadableDataException unreadable(JsonParser json, String reason) {
    return new UnreadableDataException(
        file, "line " + json.currentLocation().getLineNr() + ": " + reason);
  }
}
