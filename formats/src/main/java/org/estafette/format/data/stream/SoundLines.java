package org.estafette.format.data.stream;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.format.data.file.DataFile;
import org.estafette.format.data.file.JsonRecords;

/** Takes the broken lines out of text or of JSON lines, so that each costs only itself. */
final class SoundLines {
  /**
   * Plain text with more lines in this many that are not UTF-8 is not damaged but in another
   * encoding. The decoder gets it whole, and so refuses it.
   */
  private static final int STRAY = 100;

  private static final String NOT_UTF8 = "it is not UTF-8";
  private static final byte[] MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

  private record Broken(int line, int from, int to, String reason) {}

  private final byte[] text;
  private final Charset encoding;
  private final List<Broken> broken = new ArrayList<>();
  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
  private final CharBuffer decoded = CharBuffer.allocate(1 << 12);

  /**
   * @param encoding of the text; lines in any other than UTF-8 are left to the decoder
   */
  SoundLines(byte[] text, DataFile format, Charset encoding) throws IOException {
    this.encoding = encoding;
    this.text = text;
    int lines = 0;
    for (int from = 0, to; from < text.length; from = to, lines++) {
      int end = afterLineFeed(text, from);
      to = end < 0 ? text.length : end;
      String reason = faultOfText(from, to);
      if (reason.isEmpty() && format == DataFile.JSON_RECORDS) {
        reason = faultOfJson(from, to);
      }
      if (!reason.isEmpty()) {
        broken.add(new Broken(lines, from, to, reason));
      }
    }
    long foreign = broken.stream().filter(line -> line.reason().equals(NOT_UTF8)).count();
    if (format == DataFile.TEXT && foreign > Math.max(1, lines / STRAY)) {
      broken.removeIf(line -> line.reason().equals(NOT_UTF8));
    }
  }

  /** Whether a file that begins like this has lines, most of which can be read on their own. */
  static boolean begin(byte[] head, DataFile format) {
    String text = new String(head, 0, Math.min(head.length, 1 << 20), StandardCharsets.UTF_8);
    List<String> lines =
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .toList();
    long sound =
        lines.stream()
            .filter(line -> line.indexOf('\0') < 0)
            .filter(line ->
                format == DataFile.TEXT
                    || ((line.startsWith("{") || line.startsWith("\uFEFF{")) && line.endsWith("}")))
            .count();
    return 2 * sound > lines.size();
  }

  /** −1 if there is none from that index on. */
  static int afterLineFeed(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        return i + 1;
      }
    }
    return -1;
  }

  private String faultOfText(int from, int to) {
    boolean ascii = true;
    for (int i = from; i < to; i++) {
      if (text[i] == 0) {
        return "it has a zero byte";
      }
      ascii &= text[i] > 0;
    }
    if (!ascii && encoding.equals(StandardCharsets.UTF_8)) {
      ByteBuffer line = ByteBuffer.wrap(text, from, to - from);
      utf8.reset();
      while (line.hasRemaining()) {
        if (utf8.decode(line, decoded.clear(), true).isError()) {
          return NOT_UTF8;
        }
      }
    }
    return "";
  }

  private String faultOfJson(int from, int to) throws IOException {
    int start = from + mark(from);
    try (JsonParser json =
        encoding.equals(StandardCharsets.UTF_8)
            ? JsonRecords.JSON.createParser(text, start, to - start)
            : JsonRecords.JSON.createParser(new String(text, start, to - start, encoding))) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token != JsonToken.START_OBJECT) {
          return "it is no JSON object";
        }
        json.skipChildren();
      }
    } catch (JsonProcessingException e) {
      return "it is not valid JSON";
    }
    // The parser of a piece takes a byte-order mark only at its start.
    return start > from && from > 0 ? "it has a byte-order mark" : "";
  }

  private int mark(int at) {
    int end = Math.min(text.length, at + MARK.length);
    return Arrays.equals(text, at, end, MARK, 0, MARK.length) ? MARK.length : 0;
  }

  /**
   * The lines that can be read.
   *
   * @param first where the text begins in its file, as a byte or as a line
   */
  byte[] without(PieceDamage damage, Damage.Unit unit, long first) {
    if (broken.isEmpty()) {
      return text;
    }
    ByteArrayOutputStream sound = new ByteArrayOutputStream(text.length);
    int from = 0;
    for (Broken line : broken) {
      sound.write(text, from, line.from() - from);
      from = line.to();
    }
    sound.write(text, from, text.length - from);
    Broken earliest = broken.getFirst();
    int lost = text.length - sound.size();
    damage.add(
        Damage.Kind.LINES,
        unit,
        first + (unit == Damage.Unit.LINE ? earliest.line() : earliest.from()),
        broken.size(),
        lost,
        (double) lost / text.length,
        earliest.reason());
    return sound.toByteArray();
  }
}
