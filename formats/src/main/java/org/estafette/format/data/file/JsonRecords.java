package org.estafette.format.data.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.chat.JsonValues;
import org.jspecify.annotations.Nullable;

/** The objects of JSON lines, or of an array. */
public final class JsonRecords implements Records {
  /**
   * Strings may have any length; Jackson's limits on names and nesting still apply. Python writes
   * NaN for a missing number.
   */
  public static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .build();

  /** Maximum number of field names to list in a message: some objects have thousands. */
  public static final int MAX_NAMES = 20;

  /**
   * Matches Jackson's message about an unexpected character, except where a comma or a colon is
   * missing: there, a quote within a text may have ended the text early.
   */
  private static final Pattern UNEXPECTED =
      Pattern.compile(
          "Unexpected character \\('([/#`'“”\uFEFF,}\\]])'(?!.*(comma|colon|escape|numeric))");

  private static final String MESSAGES = "messages";

  /** The fields in which a file's only object may hold its records. */
  private static final Set<String> WRAPPERS =
      Set.of("data", "dataset", "records", "rows", "items", "examples", "samples", "train");

  /** Fields of a record that a message may have too. */
  private static final Set<String> MARKS = Set.of("weight", "train", "tools");

  private final String file;
  private final Set<String> wanted;
  private final LineFeed lines;
  private JsonParser json;
  private final Map<String, @Nullable Object> values = new HashMap<>();
  private final List<String> fields = new ArrayList<>();

  /** Where the current record begins. */
  private int line;

  /** The lines before the parser's first. */
  private int skippedLines;

  private boolean chats;
  private boolean allFields;
  private boolean wrapped;
  private boolean begun;
  private String fault = "";

  /**
   * @param file for messages
   * @param encoding of a file without a byte-order mark
   */
  public JsonRecords(String file, InputStream in, Charset encoding, Set<String> wanted)
      throws IOException {
    this.file = file;
    this.wanted = wanted;
    this.lines = new LineFeed(TextDecoder.open(in, encoding).uncheckedIfUtf8());
    this.json = JSON.createParser(lines);
  }

  /**
   * From now on, a list of messages is a record too, the records may stand in a field of one
   * object, and a damaged line is a record with a {@link #fault}.
   */
  public void expectChats() {
    chats = true;
  }

  /** From now on, fields that are not wanted are read too. */
  public void keepAllFields() {
    allFields = true;
  }

  /** Why the current record could not be read; empty if it could. */
  public String fault() {
    return fault;
  }

  @Override
  public boolean next() throws IOException {
    values.clear();
    fields.clear();
    fault = "";
    boolean ownLine = json.getParsingContext().inRoot();
    line = 0;
    try {
      boolean opensList = false;
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        line = opensList && chats && token == JsonToken.START_OBJECT ? line : tokenLine();
        if (token == JsonToken.START_OBJECT) {
          if (chats && opensList) {
            readFirstOfList();
          } else if (!readObject()) {
            opensList = true;
            continue;
          }
          begun = true;
          return true;
        } else if (wrapped && (token == JsonToken.FIELD_NAME || token == JsonToken.END_OBJECT)) {
          skipRestOfWrapper(token);
        } else if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
          throw new UnreadableDataException(
              file, here() + ": found " + token + " (expected the start of a record)");
        }
        opensList = json.currentToken() == JsonToken.START_ARRAY;
      }
      return false;
    } catch (JsonProcessingException e) {
      if (chats && ownLine && hasLines()) {
        resume(e);
        return true;
      }
      throw new UnreadableDataException(file, 0, here() + " is not valid JSON: " + reason(e), e);
    }
  }

  /** Jackson names the character at which it stopped. For the usual slips, this names the cause. */
  private static String reason(JsonProcessingException failure) {
    String message = failure.getOriginalMessage();
    Matcher unexpected = UNEXPECTED.matcher(message);
    if (!unexpected.lookingAt()) {
      return message.startsWith("Invalid UTF-8")
          ? "it is not UTF-8: " + TextDecoder.REMEDY
          : message.contains("code 0)")
              ? "it has a zero character: " + TextDecoder.REMEDY
              : message;
    }
    return switch (unexpected.group(1)) {
      case "/", "#" -> "it has a comment, which JSON does not allow";
      case "`" -> "it has a code fence of Markdown";
      case "'" -> "it has single quotes, as Python prints them (expected double quotes)";
      case "“", "”" -> "it has curly quotes (expected straight ones)";
      case "\uFEFF" -> "it has a byte-order mark, as where two files were joined";
      default -> "it has a comma too many, or lacks a value, at '" + unexpected.group(1) + "'";
    };
  }

  private boolean hasLines() {
    return !DataFile.extension(file).equals("json");
  }

  private void resume(JsonProcessingException cause) throws IOException {
    int seenAt = skippedLines + json.currentLocation().getLineNr();
    line = line == 0 ? seenAt : line;
    values.clear();
    skippedLines = lines.resume(line);
    fault =
        (seenAt > line + 1 ? "the text up to line " + skippedLines : "it")
            + " is not valid JSON: "
            + reason(cause);
    json = JSON.createParser(lines);
  }

  private int tokenLine() {
    return skippedLines + json.currentTokenLocation().getLineNr();
  }

  /** Returns false if the object only wraps the records, whose list is then open. */
  private boolean readObject() throws IOException {
    boolean mayWrap = chats && !begun && !wrapped && !hasLines() && isOutermost();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      JsonToken value = json.nextToken();
      if (mayWrap
          && values.keySet().stream().noneMatch(wanted::contains)
          && value == JsonToken.START_ARRAY
          && WRAPPERS.contains(name)) {
        wrapped = true;
        values.clear();
        fields.clear();
        return false;
      }
      if (allFields || wanted.contains(name)) {
        values.put(name, JsonValues.read(json));
      }
      json.skipChildren();
      name(name);
    }
    return true;
  }

  private boolean isOutermost() {
    return json.getParsingContext().getParent().inRoot();
  }

  private void name(String field) {
    if (allFields || fields.size() < MAX_NAMES) {
      fields.add(field);
    }
  }

  /** Reads a list of messages as one record, and of any other list the first. */
  private void readFirstOfList() throws IOException {
    int ownLine = tokenLine();
    Map<?, ?> first = (Map<?, ?>) Objects.requireNonNull(JsonValues.read(json));
    if ((first.containsKey("role") || first.containsKey("from"))
        && first.keySet().stream().allMatch(key -> MARKS.contains(key) || !wanted.contains(key))) {
      List<@Nullable Object> messages = new ArrayList<>(List.of(first));
      while (json.nextToken() != JsonToken.END_ARRAY) {
        messages.add(JsonValues.read(json));
      }
      values.put(MESSAGES, messages);
      name(MESSAGES);
      return;
    }
    line = ownLine;
    first.forEach((key, value) -> {
      values.put(String.valueOf(key), value);
      name(String.valueOf(key));
    });
  }

  private void skipRestOfWrapper(JsonToken first) throws IOException {
    for (JsonToken token = first; token == JsonToken.FIELD_NAME; token = json.nextToken()) {
      String name = json.currentName();
      if (json.nextToken() == JsonToken.START_ARRAY
          && (WRAPPERS.contains(name) || name.matches("test|dev|val.*|eval.*"))) {
        throw new UnreadableDataException(
            file,
            here()
                + ": there are further records in \""
                + name
                + "\" (expected one list); save each list in a file of its own");
      }
      json.skipChildren();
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
    return "line " + (skippedLines + json.currentLocation().getLineNr());
  }

  @Override
  public void close() throws IOException {
    json.close();
  }
}
