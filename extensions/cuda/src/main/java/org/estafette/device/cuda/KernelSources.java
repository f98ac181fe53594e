package org.estafette.device.cuda;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.platform.Sha256;

/** The sources of the kernels, which are resources of this package. */
final class KernelSources {
  static final String COMMON = "common.cuh";

  /** The source files. Each is compiled to a separate module. */
  static final List<String> FILES =
      List.of(
          "vectors.cu",
          "quantize.cu",
          "codecs.cu",
          "rows.cu",
          "norms.cu",
          "loss.cu",
          "attention_f.cu",
          "attention_b.cu",
          "images.cu",
          "decoder.cu",
          "frozen.cu");

  private static final Pattern KERNEL =
      Pattern.compile("KERNEL void (?:__launch_bounds__\\([\\w, ]+\\) )?(\\w+?)(##D)?\\(");
  private static final Pattern INSTANCE = Pattern.compile("(?m)^ATTENTION\\((\\d+)[\\d, ]*\\)$");

  private KernelSources() {}

  static String text(String file) {
    try (InputStream in = KernelSources.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalStateException(file + " is missing next to " + KernelSources.class);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Names of the kernels in a file, in order. */
  static List<String> kernels(String file) {
    String text = text(file);
    List<String> widths = INSTANCE.matcher(text).results().map(found -> found.group(1)).toList();
    List<String> names = new ArrayList<>();
    Matcher m = KERNEL.matcher(text);
    while (m.find()) {
      if (m.group(2) == null) {
        names.add(m.group(1));
      } else {
        widths.forEach(w -> names.add(m.group(1) + w));
      }
    }
    return names;
  }

  /**
   * A hash of everything that determines the compiled code: the file, the header and the compiler
   * options.
   */
  static String hash(String file, List<String> options) {
    MessageDigest sha = Sha256.start();
    sha.update(text(COMMON).getBytes(StandardCharsets.UTF_8));
    sha.update(text(file).getBytes(StandardCharsets.UTF_8));
    sha.update(String.join(" ", options).getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(sha.digest(), 0, 12);
  }
}
