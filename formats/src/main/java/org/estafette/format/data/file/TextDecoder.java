package org.estafette.format.data.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.estafette.algorithm.data.Document;
import org.estafette.algorithm.data.UnicodeText;
import org.estafette.notice.Notice;
import org.jspecify.annotations.Nullable;
import org.mozilla.universalchardet.UniversalDetector;

/**
 * Converts texts to UTF-8 with line feeds, so that the encoding does not affect training, and keys
 * them by content, so that every node makes the same validation split regardless of file names.
 */
public final class TextDecoder {
  /** Selects automatic detection of the encoding. */
  public static final String AUTO = "auto";

  /** Bytes that suffice to recognise an encoding. */
  private static final int SAMPLE = 1 << 20;

  /** So many times that are searched for characters that are not ASCII. */
  private static final int MOST_BLOCKS = 64;

  /** The first byte of UTF-8's byte-order mark. */
  private static final byte MARK = (byte) 0xEF;

  private final @Nullable Charset configured;
  private final boolean composes;
  private final List<Notice> notices = new ArrayList<>();

  /**
   * @param encoding of texts that are not Unicode: the name of a charset, or {@link #AUTO}
   * @param composes whether texts are normalized to NFC, as they were before rules 3
   * @throws IllegalArgumentException if there is no such charset
   */
  public TextDecoder(String encoding, boolean composes) {
    this.composes = composes;
    this.configured = charset(encoding);
  }

  /** The charset of that name; null for {@link #AUTO}. */
  public static @Nullable Charset charset(String encoding) {
    if (encoding.equalsIgnoreCase(AUTO)) {
      return null;
    }
    try {
      return Charset.forName(encoding);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "data.encoding = " + encoding + " (expected auto, or an encoding such as windows-1252)");
    }
  }

  /** As {@link TextDetector#binaryAt}, but UTF-16 and UTF-32 are text, too. */
  public static int binaryAt(byte[] content) {
    int at = TextDetector.binaryAt(content);
    Charset unicode = at < 0 ? null : UnicodeText.encoding(content);
    if (unicode == null || unicode.equals(StandardCharsets.UTF_8)) {
      return at;
    }
    byte[] beginning = Arrays.copyOf(content, Math.min(content.length, TextDetector.SAMPLE));
    return TextDetector.binaryAt(UnicodeText.utf8(beginning, unicode)) < 0 ? -1 : at;
  }

  /**
   * The bytes by which the encoding of a long text is recognised: its beginning if that is UTF-16,
   * UTF-32 or marked, and else its first lines that are not ASCII, which may come late.
   *
   * @param rest the text after its beginning
   */
  public static byte[] evidence(byte[] beginning, InputStream rest) throws IOException {
    Charset unicode = UnicodeText.encoding(beginning);
    if (unicode != null && (!unicode.equals(StandardCharsets.UTF_8) || beginning[0] == MARK)) {
      return beginning;
    }
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    byte[] block = beginning;
    for (int i = 0; i < MOST_BLOCKS && block.length > 0 && lines.size() < SAMPLE; i++) {
      int start = 0;
      boolean ascii = true;
      for (int at = 0; at < block.length; at++) {
        ascii &= block[at] >= 0;
        if (block[at] == '\n' || at == block.length - 1) {
          lines.write(block, start, ascii ? 0 : at + 1 - start);
          start = at + 1;
          ascii = true;
        }
      }
      block = rest.readNBytes(SAMPLE);
    }
    return lines.toByteArray();
  }

  /** Converts the documents and orders them by content hash. */
  public List<Document> decode(List<Document> documents) {
    List<@Nullable Charset> unicode =
        documents.parallelStream().map(d -> UnicodeText.encoding(d.bytes())).toList();
    Charset fallback =
        unicode.contains(null) ? fallback(documents, unicode) : StandardCharsets.UTF_8;
    Map<String, Integer> converted = new TreeMap<>();
    List<Charset> charsets = new ArrayList<>();
    for (Charset charset : unicode) {
      charsets.add(charset == null ? fallback : charset);
      if (!StandardCharsets.UTF_8.equals(charset)) {
        converted.merge((charset == null ? fallback : charset).name(), 1, Integer::sum);
      }
    }
    converted.forEach(
        (charset, files) -> notices.add(Notice.plain(describe(charset, files, documents))));
    return IntStream.range(0, documents.size())
        .parallel()
        .mapToObj(i -> decode(documents.get(i), charsets.get(i)))
        .sorted(Comparator.comparingLong(Document::key).thenComparing(Document::name))
        .toList();
  }

  /** One sentence for each encoding that was converted. */
  public List<Notice> notices() {
    return notices;
  }

  private static String describe(String charset, int files, List<Document> documents) {
    return String.format(
        Locale.ROOT,
        "%s converted from %s%s",
        documents.size() == 1
            ? documents.getFirst().name() + " was"
            : String.format(Locale.ROOT, "%,d of %,d files were", files, documents.size()),
        charset,
        charset.startsWith("UTF-") ? "" : "; set data.encoding if that is wrong");
  }

  private Document decode(Document document, Charset charset) {
    byte[] utf8 = UnicodeText.utf8(document.bytes(), charset);
    byte[] bytes = composes ? UnicodeText.composed(utf8) : utf8;
    TextKey key = new TextKey();
    key.add(bytes);
    return new Document(document.source(), document.name(), bytes, key.value());
  }

  /** The encoding of all texts that are not Unicode: each alone may be too short to tell. */
  private Charset fallback(List<Document> documents, List<@Nullable Charset> unicode) {
    if (configured != null) {
      return configured;
    }
    List<byte[]> texts = new ArrayList<>();
    for (int i = 0; i < documents.size(); i++) {
      if (unicode.get(i) == null) {
        texts.add(documents.get(i).bytes());
      }
    }
    return detect(texts);
  }

  /** The most likely encoding of non-Unicode texts that share one. */
  public static Charset detect(List<byte[]> texts) {
    UniversalDetector detector = new UniversalDetector();
    int seen = 0;
    for (int i = 0; i < texts.size() && seen < SAMPLE && !detector.isDone(); i++) {
      int length = Math.min(texts.get(i).length, SAMPLE - seen);
      detector.handleData(texts.get(i), 0, length);
      seen += length;
    }
    detector.dataEnd();
    String found = detector.getDetectedCharset();
    return found != null && Charset.isSupported(found)
        ? Charset.forName(found)
        : UnicodeText.WESTERN;
  }
}
