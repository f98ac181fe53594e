package org.estafette.format.data.corpus;

import java.io.IOException;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.data.file.CsvRecords;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Makes a document of the text field of each record. */
final class RecordTexts {
  private final String file;
  private final String field;
  private long count;
  private long withoutText;

  /** Thrown if no record has the text field. */
  private @Nullable UnreadableDataException missing;

  RecordTexts(String file, String field) {
    this.file = file;
    this.field = field;
  }

  long recordsWithoutText() {
    return withoutText;
  }

  /**
   * Reads all records.
   *
   * @param source of the documents
   * @return whether more documents are wanted
   * @throws UnreadableDataException if the file is damaged or no record has a text
   */
  boolean read(Records records, String source, StreamedDocument.Sink sink) throws IOException {
    while (records.next()) {
      count++;
      String text = records.text(field);
      if (text == null) {
        skip(records);
      } else if (!text.isEmpty() && !sink.accept(StreamedDocument.of(source, text))) {
        return false;
      }
    }
    checkTexts();
    return true;
  }

  private void skip(Records records) throws UnreadableDataException {
    if (missing == null) {
      missing =
          new UnreadableDataException(
              file,
              Texts.format(
                  "%s: there is no text in \"%s\" (expected one of %s in data.field)%s",
                  records.position(), field, records.fields(), advice(records)));
    }
    if (++withoutText == Records.MAX_WITHOUT_TEXT) {
      checkTexts();
    }
  }

  private static String advice(Records records) {
    String chats = FieldNames.advice(records.fields());
    return records instanceof CsvRecords ? UnreadableDataException.LABEL_ADVICE + chats : chats;
  }

  /** Fails if all records so far lack the text field; it is fine if only some do. */
  private void checkTexts() throws UnreadableDataException {
    if (missing != null && withoutText == count) {
      throw missing;
    }
  }
}
