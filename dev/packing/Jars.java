import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.estafette.platform.Libraries.Blas;
import org.estafette.platform.Libraries.Bundled;
import org.estafette.platform.Platform;

/**
 * The jars of one platform, in the order of the class path.
 *
 * @param base those of the release
 * @param nd4j those of its companion
 */
record Jars(List<Path> base, List<Path> nd4j) {
  /**
   * The native module's other dependencies belong to ND4J. Arrow files need its FlatBuffers too,
   * and texts its Commons IO.
   */
  private static final Pattern SHARED =
      Pattern.compile("(aeron|agrona|apiguardian|slf4j|jspecify|flatbuffers|commons-io)-.*");

  /** Takes our own jars from the build in {@code app}, and asks Maven for the others. */
  static Jars of(Platform platform, Path root, Path app) throws IOException, InterruptedException {
    String file = "target/" + platform.id() + ".classpath";
    // Only after the phase test-compile do the modules find each other; nothing is compiled.
    Programs.run(
        root,
        List.of(
            Platform.current().os() == Platform.Os.WINDOWS ? "mvn.cmd" : "mvn",
            "-B",
            "-q",
            "-P!lint",
            "-Dplatform=" + platform.id(),
            "-Dmaven.main.skip=true",
            "-Dmaven.resources.skip=true",
            "-pl",
            "lab",
            "-am",
            "-Dmaven.test.skip=true",
            "test-compile",
            "dependency:build-classpath",
            "-DincludeScope=runtime",
            "-DexcludeGroupIds=org.estafette",
            "-Dmdep.outputFile=" + file));
    List<Path> base = new ArrayList<>(own(app));
    List<Path> nd4j = new ArrayList<>();
    List<Path> ofNative = read(root.resolve("native").resolve(file));
    for (Path jar : read(root.resolve("lab").resolve(file))) {
      boolean optional =
          ofNative.contains(jar)
              && !SHARED.matcher(jar.getFileName().toString()).matches()
              && !holdsAny(jar, required(platform));
      (optional ? nd4j : base).add(jar);
    }
    return new Jars(base, nd4j);
  }

  /** The jars of our modules, which are the same on all platforms. */
  static List<Path> own(Path app) throws IOException {
    return Files.readAllLines(app.resolve("classpath")).stream()
        .filter(name -> name.startsWith("estafette-"))
        .map(app::resolve)
        .toList();
  }

  /**
   * The native libraries that Estafette loads from a release without its companion. OpenBLAS is
   * among them where it is preferred to oneDNN.
   */
  static List<String> required(Platform platform) {
    List<Blas> order = platform.libraries().blas();
    boolean openBlas = order.indexOf(Blas.OPEN_BLAS) < order.indexOf(Blas.ONE_DNN);
    return Stream.of(Bundled.values())
        .filter(library -> openBlas || library != Bundled.OPEN_BLAS)
        .flatMap(library -> platform.libraries().resources(library).stream())
        .toList();
  }

  static boolean holdsAny(Path jar, List<String> resources) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return resources.stream().anyMatch(resource -> zip.getEntry(resource) != null);
    }
  }

  private static List<Path> read(Path classPath) throws IOException {
    return Stream.of(Files.readString(classPath).strip().split(File.pathSeparator))
        .map(Path::of)
        .toList();
  }
}
