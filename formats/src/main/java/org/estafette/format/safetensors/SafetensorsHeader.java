package org.estafette.format.safetensors;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.format.ModelFileException;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * The header of a safetensors file: its length (8 bytes, little endian), then JSON with each
 * tensor's type, shape and position. The data follows directly; the tensors cover it without gaps
 * or overlaps.
 */
public final class SafetensorsHeader {
  public static final int LENGTH_BYTES = 8;

  /** Longer headers are rejected before memory is allocated for them. */
  static final long MAX_BYTES = 100_000_000;

  static final String METADATA = "__metadata__";

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private SafetensorsHeader() {}

  /**
   * Places the tensors one after another and encodes the header.
   *
   * @return the bytes that precede the data. Their number is a multiple of 8, so that 8-byte
   *     elements, which must come first, are aligned in memory
   */
  static byte[] encode(List<StoredTensor> tensorsFromZero, Map<String, String> metadata) {
    ObjectNode root = JSON.createObjectNode();
    if (!metadata.isEmpty()) {
      metadata.forEach(root.putObject(METADATA)::put);
    }
    for (StoredTensor t : tensorsFromZero) {
      ObjectNode node = root.putObject(t.name());
      node.put("dtype", t.dtype().name());
      t.shape().forEach(node.putArray("shape")::add);
      node.putArray("data_offsets").add(t.offset()).add(t.offset() + t.bytes());
    }
    byte[] json = root.toString().getBytes(StandardCharsets.UTF_8);
    int padded = (json.length + 7) / 8 * 8;
    Require.argument(
        padded <= MAX_BYTES, "header of %s bytes (expected at most %s)", padded, MAX_BYTES);
    byte[] header = new byte[LENGTH_BYTES + padded];
    Arrays.fill(header, (byte) ' ');
    ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).putLong(padded);
    System.arraycopy(json, 0, header, LENGTH_BYTES, json.length);
    return header;
  }

  /** Checks the header's length against the file's length and the maximum; returns it. */
  static int checkLength(String file, long headerBytes, long fileBytes) throws ModelFileException {
    if (headerBytes < 2 || headerBytes > MAX_BYTES || headerBytes > fileBytes - LENGTH_BYTES) {
      throw ModelFileException.formatted(
          "%s, offset 0: header length=%s (expected 2 to %s: the file has %s bytes)",
          file,
          Long.toUnsignedString(headerBytes),
          Math.min(MAX_BYTES, fileBytes - LENGTH_BYTES),
          fileBytes);
    }
    return (int) headerBytes;
  }

  /**
   * Parses and validates the JSON part of the header; the file has {@code fileBytes} bytes.
   *
   * @return the tensors by name, ordered by offset
   */
  static Map<String, StoredTensor> parse(String file, byte[] json, long fileBytes)
      throws ModelFileException {
    if (json[0] != '{') {
      throw new ModelFileException(
          file + ", offset 8: the header begins with byte " + json[0] + " (expected '{')");
    }
    List<StoredTensor> tensors = new ArrayList<>();
    long start = (long) LENGTH_BYTES + json.length;
    for (Map.Entry<String, JsonNode> entry : object(file, json).properties()) {
      if (entry.getKey().equals(METADATA)) {
        checkMetadata(file, entry.getValue());
      } else {
        tensors.add(tensor(file, entry.getKey(), entry.getValue(), start, fileBytes));
      }
    }
    tensors.sort(
        Comparator.comparingLong(StoredTensor::offset).thenComparingLong(StoredTensor::bytes));
    long end = start;
    Map<String, StoredTensor> byName = new LinkedHashMap<>();
    for (StoredTensor t : tensors) {
      if (t.offset() != end) {
        String why = t.offset() < end ? "it overlaps the previous tensor" : "there is a hole";
        throw ModelFileException.formatted(
            "%s: begins at offset %s (expected %s: %s)",
            where(file, t.name()), t.offset(), end, why);
      }
      end += t.bytes();
      byName.put(t.name(), t);
    }
    if (end != fileBytes) {
      throw ModelFileException.formatted(
          "%s, offset %s: the file has %s bytes (expected to end with its last tensor at %s)",
          file, end, fileBytes, end);
    }
    return byName;
  }

  private static ObjectNode object(String file, byte[] json) throws ModelFileException {
    try {
      // The format requires UTF-8; Jackson would silently replace some malformed bytes.
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(json)).toString();
      if (JSON.readTree(text) instanceof ObjectNode root) {
        return root;
      }
      throw new ModelFileException(file + ", offset 8: the header is not a JSON object");
    } catch (CharacterCodingException e) {
      throw new ModelFileException(file + ", offset 8: the header is not UTF-8", e);
    } catch (JsonProcessingException e) {
      long at = e.getLocation() == null ? 0 : Math.max(0, e.getLocation().getCharOffset());
      throw new ModelFileException(
          Texts.format(
              "%s, offset %s: the header is not valid JSON: %s",
              file, 8 + at, e.getOriginalMessage()),
          e);
    }
  }

  private static void checkMetadata(String file, JsonNode node) throws ModelFileException {
    if (!node.isObject()) {
      throw new ModelFileException(where(file, METADATA) + ": " + kind(node, "an object"));
    }
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      if (!entry.getValue().isTextual()) {
        throw new ModelFileException(
            where(file, METADATA + "." + entry.getKey()) + ": " + kind(entry.getValue(), "text"));
      }
    }
  }

  private static StoredTensor tensor(
      String file, String name, JsonNode node, long start, long fileBytes)
      throws ModelFileException {
    String where = where(file, name);
    if (!node.isObject()) {
      throw new ModelFileException(where + ": " + kind(node, "an object"));
    }
    for (Map.Entry<String, JsonNode> entry : node.properties()) {
      if (!List.of("dtype", "shape", "data_offsets").contains(entry.getKey())) {
        throw new ModelFileException(
            where + ": unknown field " + entry.getKey() + " (expected dtype, shape, data_offsets)");
      }
    }
    Dtype dtype = dtype(where, node.path("dtype"));
    List<Long> shape = integers(where + ", shape", node.path("shape"));
    List<Long> offsets = integers(where + ", data_offsets", node.path("data_offsets"));
    if (offsets.size() != 2) {
      throw new ModelFileException(
          where + ": data_offsets=" + offsets + " (expected begin and end)");
    }
    long begin = offsets.get(0);
    long end = offsets.get(1);
    if (begin > end || end > fileBytes - start) {
      throw ModelFileException.formatted(
          "%s: data_offsets=%s (expected begin <= end <= %s, the bytes of data in the file)",
          where, offsets, fileBytes - start);
    }
    long bytes = dtype.bytes();
    try {
      for (long size : shape) {
        bytes = Math.multiplyExact(bytes, size);
      }
    } catch (ArithmeticException e) {
      throw new ModelFileException(where + ": shape=" + shape + " overflows 64 bits", e);
    }
    if (bytes != end - begin) {
      throw ModelFileException.formatted(
          "%s, offset %s: %s bytes (expected %s for %s of shape %s)",
          where, start + begin, end - begin, bytes, dtype, shape);
    }
    return new StoredTensor(name, dtype, shape, start + begin, bytes);
  }

  private static Dtype dtype(String where, JsonNode node) throws ModelFileException {
    for (Dtype dtype : Dtype.values()) {
      if (dtype.name().equals(node.textValue())) {
        return dtype;
      }
    }
    throw new ModelFileException(
        where + ": dtype=" + node + " (expected one of " + Arrays.toString(Dtype.values()) + ")");
  }

  private static List<Long> integers(String where, JsonNode node) throws ModelFileException {
    if (!node.isArray()) {
      throw new ModelFileException(where + ": " + kind(node, "an array of integers"));
    }
    List<Long> values = new ArrayList<>();
    for (JsonNode value : node) {
      if (!value.isIntegralNumber() || !value.canConvertToLong() || value.longValue() < 0) {
        throw new ModelFileException(where + ": " + value + " (expected an integer >= 0)");
      }
      values.add(value.longValue());
    }
    return values;
  }

  private static String kind(JsonNode node, String expected) {
    return node.getNodeType() + " (expected " + expected + ")";
  }

  private static String where(String file, String tensor) {
    return file + ", tensor " + tensor;
  }
}
