package org.estafette.format.data.file;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import org.estafette.format.chat.FieldNames;
import org.jspecify.annotations.Nullable;

/** Thrown if data cannot be read; the message names the file, the position and the reason. */
public final class UnreadableDataException extends IOException {
  /** For a table that holds no texts. */
  public static final String LABEL_ADVICE = "; to predict a column, name it with --label";

  private final String file;

  public UnreadableDataException(
      String file, long offset, String reason, @Nullable Throwable cause) {
    super(
        "cannot read data " + file + (offset > 0 ? " at byte " + offset : "") + ": " + reason,
        cause);
    this.file = file;
  }

  public UnreadableDataException(String file, String reason) {
    this(file, 0, reason, null);
  }

  /** Adds the file and position to a failure, unless it already has them. */
  public static UnreadableDataException wrap(String file, long offset, IOException cause) {
    // A failure to decode names its line.
    long place = cause instanceof CharConversionException ? 0 : offset;
    return cause instanceof UnreadableDataException unreadable
        ? unreadable
        : new UnreadableDataException(file, place, reason(cause), cause);
  }

  static UnreadableDataException noColumn(String file, Set<String> wanted, List<String> columns) {
    return new UnreadableDataException(
        file,
        "there is no text column \""
            + String.join("\" or \"", wanted)
            + "\" (expected one of "
            + columns
            + " in data.field)"
            + LABEL_ADVICE
            + FieldNames.advice(columns));
  }

  /** For a file in which {@link TextDecoder#binaryAt} has found something. */
  public static UnreadableDataException notText(String file, int binaryAt) {
    return new UnreadableDataException(
        file,
        binaryAt,
        "it is not text (zero bytes or many control characters); if it is UTF-16, save it as UTF-8,"
            + " or set data.encoding",
        null);
  }

  /** The failure for a table without rows, which is reported instead of missing columns. */
  public static UnreadableDataException noRows(String file) {
    return new UnreadableDataException(file, "it has no rows (expected at least one)");
  }

  public static String reason(IOException e) {
    return switch (e) {
      case AccessDeniedException denied -> "permission denied";
      case NoSuchFileException missing -> "there is no such file or folder";
      default -> e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    };
  }

  /** The file, or {@code zip!entry} for an entry of a zip. */
  public String file() {
    return file;
  }
}
