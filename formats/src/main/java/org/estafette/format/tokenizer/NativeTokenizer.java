package org.estafette.format.tokenizer;

import ai.djl.huggingface.tokenizers.jni.CharSpan;
import ai.djl.huggingface.tokenizers.jni.TokenizersLibrary;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import org.estafette.kernel.BundledLibraries;
import org.estafette.platform.Libraries;

/**
 * Calls Hugging Face's {@code tokenizers} through the native methods of DJL's binding. DJL's Java
 * layer is bypassed: it looks for a GPU variant on the network and converts results that are not
 * needed here.
 */
final class NativeTokenizer {
  /** Includes the Maven artifact's version, so that an upgrade is extracted again. */
  private static final String FOLDER = "tokenizers-0.40.0";

  private static final Cleaner CLEANER = Cleaner.create();

  private static boolean loaded;

  private final long handle;

  private NativeTokenizer(long handle) {
    this.handle = handle;
  }

  /**
   * @param json content of a {@code tokenizer.json}
   * @throws IllegalArgumentException if the library does not understand it
   */
  static NativeTokenizer of(String json) {
    load();
    long handle;
    try {
      handle = TokenizersLibrary.LIB.createTokenizerFromString(json);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("tokenizer.json cannot be used: " + e.getMessage(), e);
    }
    NativeTokenizer tokenizer = new NativeTokenizer(handle);
    CLEANER.register(tokenizer, () -> TokenizersLibrary.LIB.deleteTokenizer(handle));
    // Some files still carry the truncation and padding settings used in training.
    TokenizersLibrary.LIB.disableTruncation(handle);
    TokenizersLibrary.LIB.disablePadding(handle);
    return tokenizer;
  }

  /**
   * The tokens of a text.
   *
   * @param addSpecialTokens whether to add the special tokens that the file puts around a text
   */
  int[] encode(String text, boolean addSpecialTokens) {
    long encoding = TokenizersLibrary.LIB.encode(handle, wellFormed(text), addSpecialTokens);
    try {
      return tokens(encoding);
    } finally {
      TokenizersLibrary.LIB.deleteEncoding(encoding);
      Reference.reachabilityFence(this);
    }
  }

  /** The tokens of a text with their places in it, before any normalization. */
  LocatedTokens locate(String text) {
    long encoding = TokenizersLibrary.LIB.encode(handle, wellFormed(text), false);
    try {
      CharSpan[] spans = TokenizersLibrary.LIB.getTokenCharSpans(encoding);
      // The library counts code points.
      int[] index = new int[text.codePointCount(0, text.length()) + 1];
      for (int i = 1; i < index.length; i++) {
        index[i] = text.offsetByCodePoints(index[i - 1], 1);
      }
      int[] starts = new int[spans.length];
      int[] ends = new int[spans.length];
      for (int i = 0; i < spans.length; i++) {
        starts[i] = index[spans[i].getStart()];
        ends[i] = index[spans[i].getEnd()];
      }
      return new LocatedTokens(tokens(encoding), starts, ends);
    } finally {
      TokenizersLibrary.LIB.deleteEncoding(encoding);
      Reference.reachabilityFence(this);
    }
  }

  private static int[] tokens(long encoding) {
    long[] wide = TokenizersLibrary.LIB.getTokenIds(encoding);
    int[] tokens = new int[wide.length];
    for (int i = 0; i < tokens.length; i++) {
      tokens[i] = (int) wide[i];
    }
    return tokens;
  }

  /** The text of tokens, without special tokens. */
  String decode(int... tokens) {
    return decode(tokens, true);
  }

  String decode(int[] tokens, boolean skipSpecialTokens) {
    long[] wide = new long[tokens.length];
    for (int i = 0; i < wide.length; i++) {
      wide[i] = tokens[i];
    }
    String text = TokenizersLibrary.LIB.decode(handle, wide, skipSpecialTokens);
    Reference.reachabilityFence(this);
    return text;
  }

  /** Half a surrogate pair would make the library misread the whole text. */
  private static String wellFormed(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        if (i + 1 < text.length() && Character.isSurrogatePair(c, text.charAt(i + 1))) {
          i++;
        } else {
          return wellFormed(text.substring(0, i) + '\uFFFD' + text.substring(i + 1));
        }
      }
    }
    return text;
  }

  private static synchronized void load() {
    if (loaded) {
      return;
    }
    BundledLibraries.load(FOLDER, Libraries.Bundled.TOKENIZERS);
    loaded = true;
  }
}
