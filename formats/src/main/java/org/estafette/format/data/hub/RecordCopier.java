package org.estafette.format.data.hub;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.BufferedReader;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.Temporal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.data.file.ArrowRecords;
import org.estafette.format.data.file.CsvForm;
import org.estafette.format.data.file.CsvRecords;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.JsonRecords;
import org.estafette.format.data.file.ParquetRecords;
import org.estafette.format.data.file.Records;
import org.estafette.format.data.file.TextDecoder;
import org.estafette.format.data.file.UnreadableDataException;
import org.jspecify.annotations.Nullable;

/**
 * Copies a range of a file's records with all their fields. Text, whose records are its lines, and
 * CSV keep their format; the others become JSON lines. Every machine writes the same bytes.
 */
final class RecordCopier {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
          .addModule(new SimpleModule().addSerializer(Temporal.class, ToStringSerializer.instance))
          .build();

  private final Path file;
  private final long from;
  private final long to;
  private final OutputStream out;
  private long read;

  private RecordCopier(Path file, long from, long to, OutputStream out) {
    this.file = file;
    this.from = from;
    this.to = to;
    this.out = out;
  }

  static String ending(String file) {
    return switch (DataFile.named(file)) {
      case TEXT -> ".txt";
      case CSV -> ".csv";
      case JSON_RECORDS, PARQUET, ARROW -> ".jsonl";
    };
  }

  static long count(Path file) throws IOException {
    return copy(file, Long.MAX_VALUE, Long.MAX_VALUE, OutputStream.nullOutputStream());
  }

  /** Copies the records from … to − 1, and returns how many it has read, copied or not. */
  static long copy(Path file, long from, long to, OutputStream out) throws IOException {
    RecordCopier copier = new RecordCopier(file, from, to, out);
    String name = file.toString();
    try (InputStream in = copier.open()) {
      switch (DataFile.named(name)) {
        case TEXT -> copier.lines(in);
        case CSV -> copier.rows(in);
        case JSON_RECORDS -> copier.objects(json(name, in));
        case PARQUET -> copier.objects(ParquetRecords.openAll(file));
        case ARROW -> copier.objects(copier.arrow(in));
      }
    } catch (CharConversionException e) {
      throw new UnreadableDataException(
          name, 0, "it is not in UTF-8, which a slice needs; name the whole split", e);
    }
    return copier.read;
  }

  private InputStream open() throws IOException {
    return DataFile.unpacked(() -> Files.newInputStream(file), true);
  }

  private static Records json(String name, InputStream in) throws IOException {
    JsonRecords records =
        new JsonRecords(name, in, UTF_8, new FieldNames("", Set.of(), false).wanted());
    records.expectChats();
    records.keepAllFields();
    return records;
  }

  private Records arrow(InputStream in) throws IOException {
    try (InputStream again = open();
        Records schema = new ArrowRecords(file.toString(), again, Set.of(), true)) {
      return new ArrowRecords(file.toString(), in, Set.copyOf(schema.fields()), true);
    }
  }

  private void lines(InputStream in) throws IOException {
    try (BufferedReader text =
        new BufferedReader(new InputStreamReader(TextDecoder.open(in, UTF_8), UTF_8))) {
      for (String line = text.readLine(); line != null && read < to; line = text.readLine()) {
        if (read++ >= from) {
          out.write((line + "\n").getBytes(UTF_8));
        }
      }
    }
  }

  private void rows(InputStream in) throws IOException {
    try (var csv =
        new CsvRecords(file.toString(), in, UTF_8, "text"::equals, CsvForm.Rules.BY_HEADER)) {
      write(csv.fields());
      while (read < to && csv.nextRow()) {
        if (read++ >= from) {
          write(csv.cells());
        }
      }
    }
  }

  private void write(List<String> cells) throws IOException {
    out.write(
        cells.stream()
            .map(cell -> cell.replace("\"", "\"\""))
            .collect(Collectors.joining("\",\"", "\"", "\"\n"))
            .getBytes(UTF_8));
  }

  private void objects(Records records) throws IOException {
    try (records) {
      while (read < to && records.next()) {
        if (records instanceof JsonRecords json && !json.fault().isEmpty()) {
          throw new UnreadableDataException(file.toString(), json.position() + ": " + json.fault());
        }
        if (read++ >= from) {
          Map<String, @Nullable Object> values = new LinkedHashMap<>();
          records.fields().forEach(field -> values.put(field, records.value(field)));
          out.write(JSON.writeValueAsBytes(values));
          out.write('\n');
        }
      }
    }
  }
}
