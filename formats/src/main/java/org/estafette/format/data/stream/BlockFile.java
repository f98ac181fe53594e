package org.estafette.format.data.stream;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.data.TokenArray;
import org.estafette.notice.Texts;

/**
 * The tokens of a block on disk: those for training, the held-out ones, and the numbers of both in
 * eight bytes each. All is little-endian. Thread-safe.
 *
 * <p>Any {@link BlockNotes} follow the held-out tokens, as JSON with its length and a mark. The
 * trailer counts them as held-out tokens.
 */
final class BlockFile implements AutoCloseable {
  static final int TRAILER = 2 * Long.BYTES;

  /** No text ends with the tokens that these bytes would be. */
  private static final long NOTES_MARK = 0xFFF5_3E7A_9CFE_D1FFL;

  private static final int NOTES_END = Integer.BYTES + Long.BYTES;
  private static final int LONGEST_NOTES = 1 << 26;

  /** The JSON of streams must have all known fields, and may have others. */
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private final RandomAccessFile file;
  private final BlockNotes notes;
  private final int vocabulary;
  private final int width;
  private final long training;
  private final long heldOut;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private boolean closed;

  /**
   * @throws IOException if it is not complete
   */
  BlockFile(Path path, int vocabulary) throws IOException {
    this.vocabulary = vocabulary;
    this.width = TokenArray.width(vocabulary);
    // Unlike a mapping, this lets go of the file at once, so that the cache can remove it.
    this.file = new RandomAccessFile(path.toFile(), "r");
    try {
      long bytes = file.length() - TRAILER;
      file.seek(bytes);
      this.training = Long.reverseBytes(file.readLong());
      long rest = Long.reverseBytes(file.readLong());
      if (training < 0
          || rest < 0
          || training > bytes
          || rest > bytes
          || (training + rest) * width != bytes) {
        throw new IOException("a block of tokens is incomplete");
      }
      byte[] json = notesBefore(bytes, rest * width);
      this.notes = json.length == 0 ? BlockNotes.NONE : JSON.readValue(json, BlockNotes.class);
      this.heldOut = rest - (json.length == 0 ? 0 : (json.length + NOTES_END) / width);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Empty if there are none within so many bytes before the end. */
  private byte[] notesBefore(long end, long room) throws IOException {
    if (room < NOTES_END) {
      return new byte[0];
    }
    file.seek(end - NOTES_END);
    int length = Integer.reverseBytes(file.readInt());
    if (Long.reverseBytes(file.readLong()) != NOTES_MARK) {
      return new byte[0];
    }
    if (length < 0 || length > Math.min(LONGEST_NOTES, room - NOTES_END)) {
      throw new IOException("the notes of a block of tokens are damaged");
    }
    byte[] json = new byte[length];
    file.seek(end - NOTES_END - length);
    file.readFully(json);
    return json;
  }

  /** Whether all of a file is there, whose tokens have so many bytes. */
  static boolean isComplete(Path path, int width) {
    try (BlockFile _ =
        new BlockFile(
            path, width == Integer.BYTES ? Integer.MAX_VALUE : 1 << (Byte.SIZE * width))) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  long training() {
    return training;
  }

  BlockNotes notes() {
    return notes;
  }

  long heldOut() {
    return heldOut;
  }

  /**
   * Copies tokens; false if it has been closed.
   *
   * @throws IOException also if one is beyond the vocabulary, since another machine may have sent
   *     it
   */
  synchronized boolean read(long from, int count, int[] into, int at) throws IOException {
    if (closed) {
      return false;
    }
    if (buffer.capacity() < count * width) {
      buffer = ByteBuffer.allocate(count * width).order(ByteOrder.LITTLE_ENDIAN);
    }
    file.seek(from * width);
    file.readFully(buffer.array(), 0, count * width);
    for (int i = 0; i < count; i++) {
      into[at + i] =
          checked(
              switch (width) {
                case 1 -> Byte.toUnsignedInt(buffer.get(i));
                case 2 -> buffer.getChar(2 * i);
                default -> buffer.getInt(4 * i);
              },
              vocabulary);
    }
    return true;
  }

  private static int checked(int token, int vocabulary) throws IOException {
    if (token < 0 || token >= vocabulary) {
      throw new IOException(
          Texts.format(
              "the data contains token %s (expected below %s, the vocabulary size): set"
                  + " data.tokenizer to the tokenizer that produced the data",
              token, vocabulary));
    }
    return token;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    file.close();
  }

  /** Writes one. The held-out tokens wait in memory. */
  static final class Writer {
    private final OutputStream out;
    private final int vocabulary;
    private final List<int[]> heldOut = new ArrayList<>();
    private long training;

    Writer(OutputStream out, int vocabulary) {
      this.out = out;
      this.vocabulary = vocabulary;
    }

    void train(int[] tokens) throws IOException {
      write(tokens);
      training += tokens.length;
    }

    void holdOut(int[] tokens) {
      heldOut.add(tokens);
    }

    private void write(int[] tokens) throws IOException {
      int width = TokenArray.width(vocabulary);
      byte[] bytes = new byte[tokens.length * width];
      for (int i = 0; i < tokens.length; i++) {
        int token = checked(tokens[i], vocabulary);
        for (int b = 0; b < width; b++) {
          bytes[i * width + b] = (byte) (token >> (Byte.SIZE * b));
        }
      }
      out.write(bytes);
    }

    /** Completes it, and returns the number of its training tokens. */
    long finish(BlockNotes notes) throws IOException {
      for (int[] tokens : heldOut) {
        write(tokens);
      }
      long held = heldOut.stream().mapToLong(tokens -> tokens.length).sum();
      if (!notes.equals(BlockNotes.NONE)) {
        byte[] json = JSON.writeValueAsBytes(notes);
        // Spaces fill it up to whole tokens of any width.
        int length = Math.ceilDiv(json.length, Integer.BYTES) * Integer.BYTES;
        ByteBuffer all = ByteBuffer.allocate(length + NOTES_END).order(ByteOrder.LITTLE_ENDIAN);
        Arrays.fill(all.array(), (byte) ' ');
        out.write(all.put(json).position(length).putInt(length).putLong(NOTES_MARK).array());
        held += all.capacity() / TokenArray.width(vocabulary);
      }
      out.write(
          ByteBuffer.allocate(TRAILER)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putLong(training)
              .putLong(held)
              .array());
      return training;
    }
  }
}
