package org.estafette.format.data.file;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;

/** Formats of data files, detected by name and first bytes. */
public enum DataFile {
  /** Anything that is to be read as text. */
  TEXT,
  /** JSON objects with a text each. */
  JSON_RECORDS,
  /** A table with a column of texts. */
  PARQUET,
  /** A table in text, whatever separates its cells. */
  CSV,
  /** A table as {@code datasets} saves it. */
  ARROW;

  private static final byte[] ZSTD = {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD};

  /** Allows the windows of {@code zstd --long=31}, with which large corpora are packed. */
  private static final int ZSTD_WINDOW_BITS = 31;

  public static DataFile named(String name) {
    return switch (extension(name)) {
      case "json", "jsonl", "ndjson", "jsonlines" -> JSON_RECORDS;
      case "parquet" -> PARQUET;
      case "csv", "tsv" -> CSV;
      case "arrow", "feather" -> ARROW;
      default -> TEXT;
    };
  }

  /** The end of a name in lower case, without that of gzip or zstd: "json" for a.json.gz. */
  public static String extension(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    int end = isPacked(lower) ? lower.lastIndexOf('.') : lower.length();
    int dot = lower.lastIndexOf('.', end - 1);
    return dot <= lower.lastIndexOf('/') ? "" : lower.substring(dot + 1, end);
  }

  /** Whether a name says that the file is compressed with gzip or zstd. */
  public static boolean isPacked(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".gz") || lower.endsWith(".zst") || lower.endsWith(".zstd");
  }

  public boolean isText() {
    return this != PARQUET && this != ARROW;
  }

  /**
   * Opens records that are read from front to back, which Parquet is not.
   *
   * @param file for messages
   * @param encoding of JSON or CSV without a byte-order mark
   * @param nested whether columns may hold more than strings
   */
  public Records open(
      String file,
      InputStream in,
      Charset encoding,
      CsvForm.Rules csv,
      Set<String> wanted,
      boolean nested)
      throws IOException {
    return switch (this) {
      case JSON_RECORDS -> new JsonRecords(file, in, encoding, wanted);
      case CSV -> new CsvRecords(file, in, encoding, wanted::contains, csv);
      case ARROW -> new ArrowRecords(file, in, wanted, nested);
      case TEXT, PARQUET -> throw new IllegalStateException(this + " is no stream of records");
    };
  }

  /** The format of a file among unsorted files, where .json files are plain text. */
  public static DataFile within(String name) {
    String plain = plain(name);
    return plain.endsWith(".parquet")
        ? PARQUET
        : plain.matches(".*\\.(jsonl|ndjson|jsonlines)") ? JSON_RECORDS : TEXT;
  }

  /** The format of a file that is itself the data path of a run with unsorted files. */
  public static DataFile of(Path file) {
    String name = file.toString();
    return plain(name).endsWith(".json") ? JSON_RECORDS : within(name);
  }

  /** The name in lower case, without a .gz suffix. */
  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
  }

  /**
   * A stream that unpacks gzip, whatever the file is called.
   *
   * @param zstd whether it also unpacks zstd
   */
  public static InputStream unpacked(StreamReader.Opener file, boolean zstd) throws IOException {
    BufferedInputStream in = new BufferedInputStream(file.open(), 1 << 16);
    in.mark(ZSTD.length);
    byte[] head = in.readNBytes(ZSTD.length);
    in.reset();
    if (zstd && isZstd(head)) {
      return new BufferedInputStream(unpacking(in, head), 1 << 16);
    }
    return isGzip(head) ? unpacking(in, head) : in;
  }

  /** Unpacks gzip or zstd if the four bytes with which a stream begins say so. */
  public static InputStream unpacking(InputStream in, byte[] head) throws IOException {
    if (isZstd(head)) {
      return new ZstdInputStreamNoFinalizer(in).setLongMax(ZSTD_WINDOW_BITS);
    }
    return isGzip(head) ? new GZIPInputStream(in, 1 << 16) : in;
  }

  /** pzstd begins with a frame that is to be skipped. */
  private static boolean isZstd(byte[] head) {
    return Arrays.equals(head, ZSTD) || Arrays.equals(head, new byte[] {0x50, 0x2A, 0x4D, 0x18});
  }

  /** Uncompressed size from the gzip trailer, modulo 4 GiB; 0 for other files. */
  public static long unpackedSize(Path file) {
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer ends = ByteBuffer.allocate(6).order(ByteOrder.LITTLE_ENDIAN);
      channel.read(ends.limit(2), 0);
      channel.read(ends.limit(6), Math.max(0, channel.size() - 4));
      return isGzip(ends.array()) ? Integer.toUnsignedLong(ends.getInt(2)) : 0;
    } catch (IOException e) {
      return 0; // Reading it will fail in the same way and report it.
    }
  }

  public static boolean isGzip(byte[] head) {
    return head.length >= 2 && Arrays.equals(head, 0, 2, new byte[] {0x1F, (byte) 0x8B}, 0, 2);
  }
}
