import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.estafette.platform.Platform;

/**
 * Packs and checks the archives and the wheel. dev/release calls it with its settings as system
 * properties and the platforms as arguments. It lists the files that run on this machine in
 * WORK/runnable.
 */
final class Release {
  private static final int LIMIT_MB = 90;
  private static final List<String> FROM_CHECKOUT =
      List.of("estafette", "README.md", "CHANGELOG.md", "SECURITY.md", "conf", "docs", "python");
  private static final List<String> LEGAL =
      List.of("LICENSE", "NOTICE", "THIRD-PARTY.txt", "licenses");
  private static final List<String> FROM_DEV =
      List.of("find-jdk.sh", "launch.sh", "launcher.options", "windows.options");

  private final Path root = Path.of(System.getProperty("root"));
  private final Path app = Path.of(System.getProperty("app"));
  private final Path work = Path.of(System.getProperty("work"));
  private final Path to = Path.of(System.getProperty("to")).toAbsolutePath();
  private final String version = System.getProperty("version");
  private final String name = "estafette-" + version;
  private final int level = Integer.getInteger("level");
  private final boolean withJava = !System.getProperty("java").isEmpty();
  private final String python = System.getProperty("python");
  private final Archives archives =
      new Archives(name, level, Instant.ofEpochSecond(Long.getLong("time")));
  private final List<Path> runnable = new ArrayList<>();

  private Release() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    try {
      if (Boolean.getBoolean("unpacked")) {
        new Release().writeUnpacked(platform("this"));
        return;
      }
      new Release()
          .packAll(
              args.length == 0
                  ? Platform.RELEASED
                  : List.of(args).stream().map(Release::platform).distinct().toList());
    } catch (ReleaseException e) {
      System.err.println("dev/release: " + e.getMessage());
      System.exit(1);
    }
  }

  private static Platform platform(String id) {
    String wanted = id.equals("this") ? Platform.current().id() : id;
    List<String> known = Platform.RELEASED.stream().map(Platform::id).toList();
    if (!known.contains(wanted)) {
      throw new ReleaseException(
          "--platform " + wanted + " (expected one of " + String.join(", ", known) + ")");
    }
    return Platform.RELEASED.get(known.indexOf(wanted));
  }

  private void writeUnpacked(Platform platform) throws IOException, InterruptedException {
    if (Files.exists(to)) {
      throw new ReleaseException(to + " exists (expected a new folder for --unpacked): remove it");
    }
    assemble(platform, Jars.of(platform, root, app).base(), to);
  }

  private void packAll(List<Platform> platforms) throws IOException, InterruptedException {
    ReleasePage page = ReleasePage.of(version, root.resolve("CHANGELOG.md"));
    if (withJava && platforms.contains(Platform.current())) {
      JavaRuntime.requireSources();
      if (python.isEmpty()) {
        throw new ReleaseException(
            "the wheel needs Python 3.9 or later on the PATH. Install it, or pass --without-java");
      }
    }
    Files.createDirectories(to);
    for (Platform platform : platforms) {
      pack(platform);
    }
    page.writeTo(to);
    Files.writeString(work.resolve("runnable"), lines(runnable));
  }

  private void pack(Platform platform) throws IOException, InterruptedException {
    String ending = platform.os() == Platform.Os.WINDOWS ? ".zip" : ".tar.gz";
    String stem = name + "-" + platform.id();
    Jars jars = Jars.of(platform, root, app);

    Path tree = work.resolve(stem);
    assemble(platform, jars.base(), tree);
    Map<String, Binary> binaries = Binaries.in(tree, platform.cpu());
    for (String resource : Jars.required(platform)) {
      if (binaries.keySet().stream().noneMatch(binary -> binary.endsWith("!/" + resource))) {
        throw new ReleaseException(stem + " lacks " + resource + ", which Estafette loads");
      }
    }
    check(stem, platform, binaries);
    requireThatCheckCanFail(platform, binaries);
    Path archive = to.resolve(stem + ending);
    archives.pack(tree, archive);
    long size = Files.size(archive) / 1_000_000;
    if (level == 9 && size > LIMIT_MB) {
      throw new ReleaseException(
          archive
              + " has "
              + size
              + " MB (expected at most "
              + LIMIT_MB
              + "): see what is new in its lib/");
    }

    Path more = work.resolve("nd4j-for-" + stem);
    PackLibraries libraries = new PackLibraries(platform, level, true);
    libraries.copy(jars.nd4j(), more.resolve("lib/nd4j"));
    libraries.addOpenMpForNd4j(jars.base(), more.resolve("lib/nd4j"));
    libraries.addOpenBlasBindings(jars.base(), more.resolve("lib/nd4j"));
    // It may be passed on alone, and must not overwrite files of the release when it is unpacked.
    copyFromCheckout(LEGAL, more.resolve("lib/nd4j/legal"));
    Map<String, Binary> both = new TreeMap<>(binaries);
    both.putAll(Binaries.in(more, platform.cpu()));
    check(stem + " with ND4J", platform, both);
    Path companion = to.resolve("nd4j-for-" + stem + ending);
    archives.pack(more, companion);

    if (platform.equals(Platform.LINUX_X86_64)) {
      // Scripts and guides know these two by their names without a platform.
      Files.copy(archive, to.resolve(name + ending), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(
          companion, to.resolve("nd4j-for-" + name + ending), StandardCopyOption.REPLACE_EXISTING);
    }
    if (platform.equals(Platform.current())) {
      runnable.add(archive);
      if (withJava) {
        packWithJava(platform, tree, to.resolve(stem + "-with-java" + ending));
      }
    }
  }

  private void assemble(Platform platform, List<Path> jars, Path tree) throws IOException {
    Path lib = tree.resolve("lib");
    new PackLibraries(platform, level, false).copy(jars, lib);
    Files.writeString(
        lib.resolve("classpath"), lines(jars.stream().map(Path::getFileName).toList()));
    Files.writeString(lib.resolve("version"), version + "\n");
    for (String file : List.of("jvm.options", "classes.list")) {
      Folders.copy(app.resolve(file), lib.resolve(file));
    }
    for (String file : FROM_DEV) {
      Folders.copy(root.resolve("dev").resolve(file), lib.resolve(file));
    }
    copyFromCheckout(FROM_CHECKOUT, tree);
    copyFromCheckout(LEGAL, tree);
    for (String file : Folders.files(root.resolve("extensions")).keySet()) {
      if (file.matches("[^/]+/README\\.md")) {
        copyFromCheckout(List.of("extensions/" + file), tree);
      }
    }
    if (platform.os() == Platform.Os.WINDOWS) {
      Folders.copy(root.resolve("estafette.cmd"), tree.resolve("estafette.cmd"));
    }
  }

  private void copyFromCheckout(List<String> files, Path folder) throws IOException {
    for (String file : files) {
      Folders.copy(root.resolve(file), folder.resolve(file));
    }
  }

  private void packWithJava(Platform platform, Path tree, Path archive)
      throws IOException, InterruptedException {
    JavaRuntime.link(Jars.own(app), tree.resolve("runtime"));
    Map<String, Binary> binaries = Binaries.in(tree, platform.cpu());
    check(tree.getFileName() + " with Java", platform, binaries);
    archives.pack(tree, archive);
    String tag = wheelTag(platform, binaries.values());
    String built =
        Programs.run(
            root,
            List.of(
                python, "python/build_wheel.py", tree.toString(), tag, "" + level, to.toString()));
    Path wheel = to.resolve(built.lines().toList().getLast());
    System.out.println(wheel + ": " + Files.size(wheel) / 1_000_000 + " MB");
    runnable.addAll(List.of(archive, wheel));
  }

  /** With this tag, pip refuses a system that is too old. */
  private static String wheelTag(Platform platform, Collection<Binary> binaries) {
    int glibc = binaries.stream().mapToInt(Binary::glibc).max().orElseThrow();
    return switch (platform.os()) {
      // That of the JDK. oneDNN and Zstandard need a later one, but most runs need neither.
      case MACOS -> "macosx_11_0_arm64";
      case WINDOWS -> "win_amd64";
      default ->
          "manylinux_2_" + glibc + (platform.cpu() == Platform.Cpu.ARM64 ? "_aarch64" : "_x86_64");
    };
  }

  private static void check(String what, Platform platform, Map<String, Binary> binaries) {
    List<String> faults = new ImportCheck(platform).faults(binaries);
    if (!faults.isEmpty()) {
      throw new ReleaseException(
          what
              + " would not run:\n"
              + lines(faults)
              + "Add what is missing to the poms, or to ImportCheck if every such system has it");
    }
    int imports = binaries.values().stream().mapToInt(binary -> binary.imports().size()).sum();
    System.out.println(
        what + ": " + binaries.size() + " binaries, all " + imports + " imports found");
  }

  /** A reader that overlooked imports or processors would let every release pass. */
  private static void requireThatCheckCanFail(Platform platform, Map<String, Binary> binaries) {
    Map<String, Binary> withoutOpenMp = new TreeMap<>(binaries);
    withoutOpenMp.keySet().removeIf(binary -> binary.matches(".*/(libg?omp|vcomp)[^/]*"));
    Platform.Cpu other =
        platform.cpu() == Platform.Cpu.ARM64 ? Platform.Cpu.X86_64 : Platform.Cpu.ARM64;
    if (new ImportCheck(platform).faults(withoutOpenMp).isEmpty()
        || new ImportCheck(new Platform(platform.os(), other)).faults(binaries).size()
            != binaries.size()) {
      throw new ReleaseException(
          "the check of imports passes "
              + platform.id()
              + " without OpenMP, or for another processor (expected it to fail): see Binary and"
              + " ImportCheck");
    }
  }

  private static String lines(List<?> values) {
    return values.stream().map(value -> value + "\n").collect(Collectors.joining());
  }
}
