import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.estafette.platform.Platform;

/**
 * Copies jars without what a platform never loads: libraries for other platforms, those for a
 * linker, and the parts of JavaCPP's oneDNN that only JavaCPP reads.
 *
 * @param level of compression, for the jars that change
 * @param forNd4j whether the jars go into the companion, and not into the release
 */
record PackLibraries(Platform platform, int level, boolean forNd4j) {
  private static final Pattern SHARED = Pattern.compile(".*\\.(so|dll|dylib|jnilib|exe)(\\.\\d+)*");

  void copy(List<Path> jars, Path folder) throws IOException {
    Files.createDirectories(folder);
    for (Path jar : jars) {
      copy(jar, folder.resolve(jar.getFileName()));
    }
  }

  /**
   * ND4J looks for OpenMP next to itself, and its jar for Linux on arm64 has none: give it
   * oneDNN's.
   */
  void addOpenMpForNd4j(List<Path> jars, Path folder) throws IOException {
    if (!platform.equals(Platform.LINUX_ARM64)) {
      return;
    }
    String library = "linux-arm64/libgomp.so.1";
    for (Path jar : jars) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        ZipEntry entry = zip.getEntry("org/bytedeco/dnnl/" + library);
        if (entry != null) {
          try (ZipOutputStream out = create(folder.resolve("openmp-linux-arm64.jar"))) {
            add(zip, entry, "org/nd4j/linalg/cpu/nativecpu/bindings/" + library, out);
          }
        }
      }
    }
  }

  /** Where the release holds OpenBLAS, it leaves out the large bindings that only ND4J calls. */
  void addOpenBlasBindings(List<Path> jars, Path folder) throws IOException {
    for (Path jar : jars) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        List<? extends ZipEntry> bindings =
            zip.stream().filter(entry -> isOpenBlasBinding(entry.getName())).toList();
        if (!bindings.isEmpty()) {
          try (ZipOutputStream out = create(folder.resolve("jni-" + jar.getFileName()))) {
            for (ZipEntry entry : bindings) {
              add(zip, entry, entry.getName(), out);
            }
          }
        }
      }
    }
  }

  private static boolean isOpenBlasBinding(String entry) {
    return entry.startsWith("org/bytedeco/openblas/") && entry.contains("/libjniopenblas");
  }

  private boolean needed(String entry) {
    if (!forNd4j && isOpenBlasBinding(entry)) {
      return false;
    }
    boolean shared = SHARED.matcher(entry).matches();
    if (entry.startsWith("org/bytedeco/dnnl/")) {
      return shared && !entry.contains("jnidnnl");
    }
    return shared ? isForPlatform(entry) : !entry.endsWith(".a") && !entry.endsWith(".lib");
  }

  /** Every library names system and processor in its folders, each in its own words. */
  private boolean isForPlatform(String entry) {
    List<String> words =
        List.of(entry.toLowerCase(Locale.ROOT).replaceAll("x86[_-]64", "amd64").split("[/-]"));
    List<String> system =
        switch (platform.os()) {
          case LINUX -> List.of("linux");
          case MACOS -> List.of("darwin", "mac", "macos", "macosx", "osx");
          case WINDOWS -> List.of("win", "win32", "windows");
          case OTHER -> List.of();
        };
    List<String> processor =
        switch (platform.cpu()) {
          case X86_64 -> List.of("amd64");
          case ARM64 -> List.of("aarch64", "arm64");
          case OTHER -> List.of();
        };
    return !Collections.disjoint(words, system)
        && !Collections.disjoint(words, processor)
        && words.stream().noneMatch(word -> word.matches("android|cu\\d+"));
  }

  private void copy(Path from, Path to) throws IOException {
    try (ZipFile zip = new ZipFile(from.toFile())) {
      List<? extends ZipEntry> entries = zip.stream().toList();
      // The archive packs many small classes better together than a jar does one by one.
      boolean stored =
          from.getFileName().toString().matches("(estafette|akka|scala|kotlin|jackson)-.*");
      if (!stored && entries.stream().allMatch(e -> needed(e.getName()))) {
        Files.copy(from, to);
        return;
      }
      try (ZipOutputStream out = create(to)) {
        out.setLevel(stored ? Deflater.NO_COMPRESSION : level);
        for (ZipEntry entry : entries) {
          if (needed(entry.getName())) {
            add(zip, entry, entry.getName(), out);
          }
        }
      }
    }
  }

  private ZipOutputStream create(Path jar) throws IOException {
    ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)));
    out.setLevel(level);
    return out;
  }

  private static void add(ZipFile zip, ZipEntry entry, String name, ZipOutputStream out)
      throws IOException {
    ZipEntry kept = new ZipEntry(name);
    kept.setTime(entry.getTime());
    out.putNextEntry(kept);
    zip.getInputStream(entry).transferTo(out);
    out.closeEntry();
  }
}
