package org.estafette.format.data.token;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.estafette.algorithm.data.TokenType;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.file.TokenFileNames;
import org.estafette.format.data.file.UnreadableDataException;

/** Reads Megatron's pair of files: the tokens in {@code .bin}, and their type in {@code .idx}. */
final class MegatronFile {
  /**
   * After the magic come a version, the type's code, and the numbers of sequences and documents.
   * The lengths of all sequences follow as int32, and then their offsets as int64.
   */
  private static final int HEADER = 34;

  private static final int CODE_AT = 17;

  private MegatronFile() {}

  static TokenFile read(Path path, MemorySegment memory) throws IOException {
    Path index = TokenFileNames.index(path);
    try (FileChannel file = FileChannel.open(index)) {
      ByteBuffer header = bytes(file, index, 0, HEADER);
      TokenType type = type(index, header.get(CODE_AT));
      long sequences = header.getLong(CODE_AT + 1);
      long count = 0;
      if (sequences != 0) {
        long length = bytes(file, index, HEADER + 4 * (sequences - 1), 4).getInt(0);
        long offset = bytes(file, index, HEADER + 12 * sequences - 8, 8).getLong(0);
        count = offset / type.width() + length;
      }
      return new TokenFile(path, memory, 0, type).expecting(count, DataPaths.fileName(index));
    }
  }

  private static TokenType type(Path index, int code) throws UnreadableDataException {
    return switch (code) {
      case 1 -> TokenType.unsigned(1);
      case 2 -> TokenType.signed(1);
      case 3 -> TokenType.signed(2);
      case 4 -> TokenType.signed(4);
      case 5 -> TokenType.signed(8);
      case 8 -> TokenType.unsigned(2);
      default ->
          throw new UnreadableDataException(
              index.toString(),
              "it gives "
                  + (code == 6 || code == 7 ? "floating-point numbers" : "the code " + code)
                  + " as the type of the data (expected tokens, which are integers)");
    };
  }

  private static ByteBuffer bytes(FileChannel file, Path index, long at, int count)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
    if (at < 0 || file.read(bytes, at) < count) {
      throw new UnreadableDataException(
          index.toString(), "it is cut off or damaged: copy or write it again");
    }
    return bytes;
  }
}
