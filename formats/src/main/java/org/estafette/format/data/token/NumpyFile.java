package org.estafette.format.data.token;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.algorithm.data.TokenType;
import org.estafette.format.data.file.UnreadableDataException;

/** Reads an array of integers that {@code numpy.save} has written. Its rows follow each other. */
final class NumpyFile {
  private static final MemorySegment MAGIC =
      MemorySegment.ofArray("\u0093NUMPY".getBytes(StandardCharsets.ISO_8859_1));
  private static final int MAX_HEADER = 1 << 20;

  private static final Pattern TYPE = Pattern.compile("['\"]descr['\"]:\\s*['\"]([^'\"]{2,})['\"]");
  private static final Pattern INTEGER = Pattern.compile("([<>|=])([iu])([1248])");
  private static final Pattern SHAPE = Pattern.compile("['\"]shape['\"]:\\s*(\\([^)]*\\))");
  private static final Pattern SIZE = Pattern.compile("\\d{1,18}");
  private static final Pattern BY_COLUMNS = Pattern.compile("['\"]fortran_order['\"]:\\s*True");

  private NumpyFile() {}

  static boolean hasHeader(MemorySegment memory) {
    return memory.byteSize() >= 12 && memory.asSlice(0, MAGIC.byteSize()).mismatch(MAGIC) < 0;
  }

  static TokenFile read(Path path, MemorySegment memory) throws UnreadableDataException {
    long version = TokenType.unsigned(1).get(memory, MAGIC.byteSize());
    if (version < 1 || version > 3) {
      throw new UnreadableDataException(
          path.toString(), "it has version " + version + " of NumPy's format (expected 1, 2 or 3)");
    }
    int lengthBytes = version == 1 ? 2 : 4;
    long length = TokenType.unsigned(lengthBytes).get(memory.asSlice(8), 0);
    long start = 8 + lengthBytes;
    String header =
        length > Math.min(MAX_HEADER, memory.byteSize() - start)
            ? ""
            : new String(
                memory.asSlice(start, length).toArray(ValueLayout.JAVA_BYTE),
                StandardCharsets.UTF_8);
    Matcher shape = SHAPE.matcher(header);
    if (!shape.find()) {
      throw new UnreadableDataException(
          path.toString(), "its NumPy header is cut off or damaged: copy or write it again");
    }
    TokenType type = type(path, header);
    List<Long> sizes =
        SIZE.matcher(shape.group(1)).results().map(MatchResult::group).map(Long::valueOf).toList();
    if (sizes.isEmpty() || sizes.size() > 2) {
      throw new UnreadableDataException(
          path.toString(),
          "it is a NumPy array of the shape "
              + shape.group(1)
              + " (expected tokens in one or two dimensions)");
    }
    if (BY_COLUMNS.matcher(header).find() && sizes.size() == 2 && !sizes.contains(1L)) {
      throw new UnreadableDataException(
          path.toString(),
          "it is a NumPy array in Fortran order (expected one row after another): save"
              + " numpy.ascontiguousarray(tokens)");
    }
    return new TokenFile(path, memory, start + length, type)
        .expecting(sizes.stream().reduce(1L, (a, b) -> a * b), "its header");
  }

  private static TokenType type(Path path, String header) throws UnreadableDataException {
    Matcher found = TYPE.matcher(header);
    String code = found.find() ? found.group(1) : "|V";
    Matcher integer = INTEGER.matcher(code);
    if (!integer.matches()) {
      throw new UnreadableDataException(
          path.toString(),
          "it is a NumPy array of "
              + name(code)
              + " (expected tokens, which are integers): if it holds tokens, save them as one"
              + " array with astype('uint32')");
    }
    return new TokenType(
        Integer.parseInt(integer.group(3)),
        integer.group(2).equals("i"),
        integer.group(1).equals(">") ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
  }

  private static String name(String code) {
    return switch (code.substring(1)) {
      case "f2" -> "float16";
      case "f4" -> "float32";
      case "f8" -> "float64";
      case "b1" -> "bool";
      case "O" -> "Python objects";
      case "V" -> "records";
      default -> code.matches(".[SU].*") ? "strings" : "the type " + code;
    };
  }
}
