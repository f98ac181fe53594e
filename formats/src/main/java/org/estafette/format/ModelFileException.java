package org.estafette.format;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/** Thrown if a file of a model is missing, corrupt or unsupported; the message names it. */
public class ModelFileException extends IOException {
  public ModelFileException(String message) {
    super(message);
  }

  public ModelFileException(String message, Throwable cause) {
    super(message, cause);
  }

  @FormatMethod
  public static ModelFileException formatted(String format, @Nullable Object... values) {
    return new ModelFileException(Texts.format(format, values));
  }
}
