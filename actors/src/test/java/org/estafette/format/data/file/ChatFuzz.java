package org.estafette.format.data.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.ByteTokenizer;
import org.estafette.format.chat.BadRecordException;
import org.estafette.format.chat.ChatReader;
import org.estafette.format.chat.FieldNames;
import org.estafette.format.chat.JsonValues;
import org.estafette.format.chat.RawRecord;
import org.estafette.format.tokenizer.ChatTokenizer;

/** A file of chats is either encoded, or refused with the place of the fault. */
public final class ChatFuzz {
  private static final FieldNames NAMES = new FieldNames("", Set.of(), false);
  private static final ChatTokenizer TOKENIZER =
      new ChatTokenizer(new ByteTokenizer(), "", LocalDate.EPOCH);

  private ChatFuzz() {}

  /** JSON lines. */
  public static void fuzzerTestOneInput(byte[] data) throws IOException {
    ChatReader reader = new ChatReader(TOKENIZER, NAMES, 64, false, true);
    try (JsonRecords records =
        new JsonRecords(
            "f", new ByteArrayInputStream(data), StandardCharsets.UTF_8, NAMES.wanted())) {
      records.expectChats();
      while (records.next()) {
        Map<String, Object> values = new HashMap<>();
        NAMES.wanted().forEach(name -> values.put(name, records.value(name)));
        values.values().removeIf(JsonValues::isMissing);
        reader.encode(
            List.of(
                new RawRecord(
                    "f",
                    records.position(),
                    records.fields(),
                    values,
                    false,
                    records.fault(),
                    Map.of(),
                    false)));
      }
      reader.checkRecords();
      reader.notices();
    } catch (UnreadableDataException | CharConversionException | BadRecordException e) {
      if (!String.valueOf(e.getMessage()).contains("line ")) {
        throw new IllegalStateException("the message does not name the line: " + e, e);
      }
    }
  }

  /** A record of each shape. */
  public static List<byte[]> seeds() {
    return Stream.of(
            """
            {"messages":[{"role":"user","content":"Hi"},{"role":"assistant","content":"Hé"}]}
            {"conversations":[{"from":"human","value":"a"},{"from":"gpt","value":"b"}]}\
            """,
            """
            {"messages":[{"role":"user","content":[{"type":"text","text":"a"}]},\
            {"role":"assistant","weight":1,"tool_calls":[{"type":"function",\
            "function":{"name":"f","arguments":"{\\"x\\":1}"}}]}],"tools":"[]"}\
            """,
            """
            [{"prompt":"1+2?","completion":"3"},\
            {"instruction":"a","input":"b","output":"c","system":"s","history":[["d","e"]]}]\
            """,
            """
            {"prompt":[{"role":"user","content":"a"}],"chosen":"b","rejected":"c"}\
            """)
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }
}
