package org.estafette.training.checkpoint;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;

/**
 * Checksums of a state's vectors, by name. Equal checksums show that a server continues from
 * exactly the state that was saved.
 */
public final class VectorDigests {
  /** A vector may be larger than any buffer. */
  private static final int PIECE = 1 << 24;

  private VectorDigests() {}

  /** CRC32C of each vector's little-endian floats, 8 hexadecimal digits. */
  public static Map<String, String> of(Map<String, FlatVector> vectors) {
    Map<String, String> digests = new TreeMap<>();
    vectors.forEach((name, vector) -> digests.put(name, of(vector)));
    return digests;
  }

  /** That of one vector. */
  public static String of(FlatVector vector) {
    CRC32C crc = new CRC32C();
    if (vector instanceof Float32Vector floats) {
      MemorySegment all = floats.segment();
      for (long done = 0; done < all.byteSize(); done += PIECE) {
        crc.update(all.asSlice(done, Math.min(PIECE, all.byteSize() - done)).asByteBuffer());
      }
    } else {
      ByteBuffer one = ByteBuffer.allocate(Double.BYTES);
      for (long i = 0; i < vector.length(); i++) {
        crc.update(one.clear().putDouble(vector.get(i)).flip());
      }
    }
    return Manifest.hex((int) crc.getValue());
  }

  /** As text: {@code momentum 1b2c3d4e, parameters 5f60718a}. */
  public static String text(Map<String, String> digests) {
    return digests.entrySet().stream()
        .map(e -> e.getKey() + " " + e.getValue())
        .collect(Collectors.joining(", "));
  }
}
