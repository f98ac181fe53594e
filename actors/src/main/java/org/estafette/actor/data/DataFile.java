package org.estafette.actor.data;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.GZIPInputStream;

/** Formats of data files, detected by name and first bytes. */
enum DataFile {
  /** Anything that is to be read as text. */
  TEXT,
  /** JSON objects with a text each. */
  JSON_RECORDS,
  /** A table with a column of texts. */
  PARQUET;

  /** Whether a file in a folder is neither a record format nor compressed. */
  static boolean isPlain(String name) {
    return within(name) == TEXT && !name.toLowerCase(Locale.ROOT).endsWith(".gz");
  }

  /** The format of a file within a folder, where .json files are read as plain text. */
  static DataFile within(String name) {
    String plain = plain(name);
    return plain.endsWith(".parquet")
        ? PARQUET
        : plain.matches(".*\\.(jsonl|ndjson|jsonlines)") ? JSON_RECORDS : TEXT;
  }

  /** The format of a file that is itself the data path. */
  static DataFile of(Path file) {
    String name = file.toString();
    return plain(name).endsWith(".json") ? JSON_RECORDS : within(name);
  }

  /** The name in lower case, without a .gz suffix. */
  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
  }

  /** A stream that unpacks gzip, whatever the file is called. */
  static InputStream unpacked(StreamReader.Opener file) throws IOException {
    BufferedInputStream in = new BufferedInputStream(file.open(), 1 << 16);
    in.mark(2);
    byte[] head = in.readNBytes(2);
    in.reset();
    return isGzip(head) ? new GZIPInputStream(in, 1 << 16) : in;
  }

  /** Uncompressed size from the gzip trailer, modulo 4 GiB; 0 for other files. */
  static long unpackedSize(Path file) {
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer ends = ByteBuffer.allocate(6).order(ByteOrder.LITTLE_ENDIAN);
      channel.read(ends.limit(2), 0);
      channel.read(ends.limit(6), Math.max(0, channel.size() - 4));
      return isGzip(ends.array()) ? Integer.toUnsignedLong(ends.getInt(2)) : 0;
    } catch (IOException e) {
      return 0; // Reading it will fail in the same way and report it.
    }
  }

  private static boolean isGzip(byte[] head) {
    return head.length >= 2 && Arrays.equals(head, 0, 2, new byte[] {0x1F, (byte) 0x8B}, 0, 2);
  }
}
