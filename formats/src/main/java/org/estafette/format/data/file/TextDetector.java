package org.estafette.format.data.file;

/** Distinguishes text from binary data. UTF-8 and single-byte encodings count as text. */
public final class TextDetector {
  /** Number of bytes at the beginning in which control characters are counted. */
  public static final int SAMPLE = 8192;

  private TextDetector() {}

  /**
   * Returns −1 for text. For binary content, returns the position of the first zero byte (datasets
   * use it as a separator), or 0 if more than a tenth of the first bytes are control characters.
   */
  public static int binaryAt(byte[] content) {
    for (int i = 0; i < content.length; i++) {
      if (content[i] == 0) {
        return i;
      }
    }
    int sample = Math.min(content.length, SAMPLE);
    int control = 0;
    for (int i = 0; i < sample; i++) {
      int c = content[i] & 0xFF;
      control += c == 0x7F || (c < 0x20 && !(c >= '\b' && c <= '\r') && c != 0x1B) ? 1 : 0;
    }
    return control * 10 > sample ? 0 : -1;
  }
}
