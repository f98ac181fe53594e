package org.estafette.format.data.chat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.chat.JsonValues;
import org.estafette.format.chat.RawRecord;
import org.estafette.format.data.corpus.CorpusStream;
import org.estafette.format.data.file.CsvRecords;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.JsonRecords;
import org.estafette.format.data.file.PythonRows;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.UnsupportedFormats;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;

/** Reads the files of a corpus as records of chats. */
record ChatFiles(CorpusStream corpus, FieldNames names) {
  @FunctionalInterface
  interface Sink {
    /** Returns whether more are wanted. */
    boolean accept(RawRecord record) throws IOException;
  }

  /** What the first records of a file hold. */
  private static final class Beginning {
    int records;
    boolean text;
    boolean damaged;

    /** The value of data.fields for its chats; empty if it has none. */
    String chats = "";

    /** Whether it has the fields of chats and no text field, but a value is missing. */
    boolean emptyChats;
  }

  /**
   * Whether the files hold chats. Records with the text field stay text.
   *
   * @param notices is told if they could be read as chats, too
   */
  boolean holdChats(String textField, Consumer<Notice> notices) {
    if (!corpus.isMostlyRecords()) {
      return false;
    }
    boolean emptyChats = false;
    for (DocumentCandidate file : corpus.files()) {
      Beginning first = beginning(file, textField);
      emptyChats |= first.emptyChats;
      if (first.text && !first.chats.isEmpty()) {
        String advice = "to learn only the answers in them, add --fields " + first.chats;
        notices.accept(
            Notice.note("the records are read as the text in \"" + textField + "\"; " + advice));
      }
      if (first.text || !first.chats.isEmpty()) {
        return !first.text;
      }
    }
    return emptyChats; // Reading them as chats will say what is missing.
  }

  private Beginning beginning(DocumentCandidate file, String textField) {
    Beginning first = new Beginning();
    Set<String> wanted = new HashSet<>(names.wanted());
    wanted.add(textField);
    try {
      read(
          file,
          wanted,
          false,
          record -> {
            first.damaged |= !record.fault().isEmpty();
            first.text = record.values().get(textField) instanceof String;
            first.chats = first.chats.isEmpty() ? record.selection(names) : first.chats;
            first.emptyChats |= !record.fields().contains(textField) && record.hasEmptyField(names);
            return ++first.records < Records.MAX_WITHOUT_TEXT && !first.text;
          });
    } catch (UnreadableDataException e) {
      first.damaged = true; // Reading it will fail in the same way and report it.
    }
    return first;
  }

  /**
   * Reads all records, from the beginning.
   *
   * @return the names of the files in a folder that hold no records, such as notes and settings
   */
  List<String> read(Sink sink) throws UnreadableDataException {
    return read(false, sink);
  }

  /** The same, and if asked with the columns of each record. */
  List<String> read(boolean columns, Sink sink) throws UnreadableDataException {
    corpus.rewind(0);
    List<String> skipped = new ArrayList<>();
    for (DocumentCandidate file : corpus.files()) {
      if (!corpus.hasRecords(file) || isSettings(file)) {
        skipped.add(file.name());
      } else if (!read(file, columns ? allFields(file) : names.wanted(), columns, sink)) {
        break;
      }
    }
    return skipped;
  }

  /** The usual names, and the columns of a table. */
  private Set<String> allFields(DocumentCandidate file) throws UnreadableDataException {
    Set<String> fields = names.wanted();
    long before = corpus.read();
    read(
        file,
        names.wanted(),
        false,
        first -> {
          fields.addAll(first.fields());
          return false;
        });
    corpus.rewind(before);
    return fields;
  }

  private boolean isSettings(DocumentCandidate file) {
    if (corpus.files().size() == 1 || !DataFile.extension(file.name()).equals("json")) {
      return false;
    }
    long before = corpus.read();
    Beginning first = beginning(file, "");
    corpus.rewind(before);
    return first.records <= 1 && first.chats.isEmpty() && !first.damaged;
  }

  private boolean read(DocumentCandidate file, Set<String> wanted, boolean columns, Sink sink)
      throws UnreadableDataException {
    if (!corpus.hasRecords(file) || file.size() == 0) {
      return true;
    }
    String label = corpus.label(file);
    UnsupportedFormats.checkDownloaded(label, file.size(), file.stream());
    return corpus.records(
        file,
        wanted,
        true,
        records -> {
          if (records instanceof JsonRecords json && !names.verbatim()) {
            json.expectChats();
          }
          if (records instanceof JsonRecords json && columns) {
            json.keepAllFields();
          }
          if (names.decodesJson()) {
            records.decodeJson();
          }
          String previous = "";
          for (long number = 1; records.next(); number++) {
            Map<String, Object> values = new HashMap<>();
            for (String name : wanted) {
              values.compute(name, (field, none) -> records.value(field));
            }
            if (columns) {
              // These count towards data.max-bytes, so their number is part of which records a run
              // keeps.
              records.fields().stream()
                  .limit(JsonRecords.MAX_NAMES)
                  .forEach(name -> values.compute(name, (field, _) -> records.value(field)));
            }
            values.values().removeIf(JsonValues::isMissing);
            // A JSON array may be all on one line.
            String position = records.position();
            String exact = position.equals(previous) ? position + ", record " + number : position;
            previous = position;
            boolean cells = records instanceof CsvRecords;
            String fault = records instanceof JsonRecords json ? json.fault() : "";
            RawRecord record =
                new RawRecord(
                    label, exact, records.fields(), values, cells, fault, Map.of(), false);
            record = columns && fault.isEmpty() ? withColumns(record, records) : record;
            if (PythonRows.areIn(file.name())) {
              record = PythonRows.read(record);
            }
            if (!sink.accept(record)) {
              return false;
            }
          }
          return true;
        });
  }

  private static RawRecord withColumns(RawRecord record, Records source) throws IOException {
    Map<String, @Nullable Object> columns = new LinkedHashMap<>();
    for (String name : record.fields()) {
      columns.put(name, source.exactValue(name));
    }
    return record.withColumns(columns, !record.cells() && !(source instanceof JsonRecords));
  }
}
