package org.estafette.bench.finetune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Emulated bfloat16 is many times slower than float32, so peers try it only where it is real. */
public final class Bfloat16Units {
  private static final Pattern FLAG = Pattern.compile("\\b(avx512_bf16|amx_bf16|bf16)\\b");

  private Bfloat16Units() {}

  public static String cpuinfo() throws IOException {
    return Files.readString(Path.of("/proc/cpuinfo"));
  }

  static boolean present(String cpuinfo) {
    return FLAG.matcher(cpuinfo).find();
  }

  /** The modes in float32, and the others if that processor has such instructions. */
  public static List<String> modes(String cpuinfo, List<String> float32, List<String> bfloat16) {
    return present(cpuinfo) ? Stream.concat(float32.stream(), bfloat16.stream()).toList() : float32;
  }

  /** The modes of TRL that may be its fastest on this processor. */
  public static List<String> modesOfTrl(String cpuinfo) {
    return modes(
        cpuinfo,
        List.of("float32", "unpadded-float32", "packed-float32"),
        List.of("autocast", "bfloat16", "packed"));
  }
}
