package org.estafette.format.gguf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a small GGUF file holds.
 *
 * @param types the number of each tensor's type
 * @param floats the values of the tensors in f32
 */
public record GgufFile(
    Map<String, Object> metadata, Map<String, Integer> types, Map<String, List<Float>> floats) {
  private record Place(String name, long size, long offset) {}

  public static GgufFile read(Path path) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
    assertThat(text(in, 4)).isEqualTo("GGUF");
    assertThat(in.getInt()).isEqualTo(3);
    long tensors = in.getLong();
    long keys = in.getLong();
    GgufFile file = new GgufFile(new HashMap<>(), new HashMap<>(), new HashMap<>());
    for (long i = 0; i < keys; i++) {
      file.metadata.put(text(in, in.getLong()), value(in, in.getInt()));
    }
    List<Place> places = new ArrayList<>();
    for (long i = 0; i < tensors; i++) {
      String name = text(in, in.getLong());
      long size = 1;
      for (int rank = in.getInt(); rank > 0; rank--) {
        size *= in.getLong();
      }
      file.types.put(name, in.getInt());
      places.add(new Place(name, size, in.getLong()));
    }
    int data = Math.ceilDiv(in.position(), 32) * 32;
    for (Place place : places) {
      if (file.types.get(place.name) == 0) {
        in.position(Math.toIntExact(data + place.offset));
        List<Float> values = new ArrayList<>();
        while (values.size() < place.size) {
          values.add(in.getFloat());
        }
        file.floats.put(place.name, values);
      }
    }
    return file;
  }

  private static Object value(ByteBuffer in, int type) {
    return switch (type) {
      case 4, 5 -> in.getInt();
      case 6 -> in.getFloat();
      case 7 -> in.get() != 0;
      case 8 -> text(in, in.getLong());
      case 9 -> {
        int itemType = in.getInt();
        List<Object> items = new ArrayList<>();
        for (long left = in.getLong(); left > 0; left--) {
          items.add(value(in, itemType));
        }
        yield items;
      }
      default -> throw new AssertionError("a value of type " + type);
    };
  }

  private static String text(ByteBuffer in, long length) {
    byte[] bytes = new byte[Math.toIntExact(length)];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
