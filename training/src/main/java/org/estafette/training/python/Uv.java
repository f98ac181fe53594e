package org.estafette.training.python;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.estafette.cache.CacheFiles;
import org.estafette.format.hub.PackageIndex;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.platform.Tools;

/** The installer uv: how we get it, and its commands. All that it writes is in our folder. */
record Uv(Path program, EngineFolder folder, Platform platform) {
  /** The newest for which every {@link TorchBuild} has wheels. */
  static final String PYTHON = "3.14";

  static final String OTHER_PYTHONS = ">=3.11,<3.15";

  /** Those of uv's variables that say how to reach the packages, and not what to install where. */
  private static final Pattern OF_THE_NETWORK =
      Pattern.compile(
          "UV_(INDEX(_URL|_\\w+_(USERNAME|PASSWORD))?|EXTRA_INDEX_URL|FIND_LINKS|HTTP_\\w+|OFFLINE"
              + "|SYSTEM_CERTS|NATIVE_TLS|INSECURE_HOST|KEYRING_PROVIDER|CONCURRENT_\\w+"
              + "|PYTHON_INSTALL_MIRROR|PYTHON_DOWNLOADS|ASTRAL_MIRROR_URL)");

  /** Takes one from the PATH if it is of the pinned series and not older, or else fetches it. */
  static Path get(
      PackageIndex.Wheel wheel, Path setup, Map<String, String> variables, Consumer<Notice> notices)
      throws IOException {
    Tools tools = Platform.current().tools(variables);
    String version = wheel.name().split("-", -1)[1];
    Optional<Path> there = tools.find("uv").filter(uv -> suits(tools, uv, version));
    if (there.isPresent()) {
      notices.accept(Notice.of(Label.UV, there.get().toString()));
      return there.get();
    }
    Path program = setup.resolve(tools.fileName("uv"));
    if (!Files.exists(program)) {
      notices.accept(Notice.of(Label.UV, "fetching version " + version));
      Path file = setup.resolve(wheel.name());
      try {
        new PackageIndex(variables).fetch(wheel, file, notices);
      } catch (InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        throw new IOException(
            wheel.name()
                + " could not be fetched: "
                + e.getMessage()
                + ". UV_DEFAULT_INDEX or PIP_INDEX_URL can name a mirror, and HTTPS_PROXY a proxy",
            e);
      }
      unpack(file, "uv-" + version + ".data/scripts/" + program.getFileName(), program);
      Files.delete(file);
    }
    return program;
  }

  private static boolean suits(Tools tools, Path uv, String pinned) {
    String seen = tools.run(Duration.ofSeconds(10), List.of(uv.toString(), "--version")).lastLine();
    return seen.startsWith("uv " + pinned.substring(0, pinned.lastIndexOf('.') + 1))
        && Versions.atLeast(seen.substring("uv ".length()), pinned);
  }

  private static void unpack(Path wheel, String name, Path program) throws IOException {
    try (ZipFile zip = new ZipFile(wheel.toFile())) {
      ZipEntry entry = zip.getEntry(name);
      if (entry == null) {
        throw new IOException(wheel + " has no " + name);
      }
      CacheFiles.write(
          program,
          part -> {
            try (InputStream in = zip.getInputStream(entry)) {
              Files.copy(in, part);
            }
            if (!part.toFile().setExecutable(true, false)) {
              throw new IOException(program + " cannot be made executable");
            }
          });
    }
  }

  /** The user's environment, without what would make uv or Python do something else. */
  static Map<String, String> environment(Map<String, String> user, EngineFolder folder) {
    Map<String, String> variables = new HashMap<>(user);
    variables
        .keySet()
        .removeIf(name ->
            name.matches("VIRTUAL_ENV|CONDA_PREFIX|PYTHON(HOME|PATH)")
                || (name.startsWith("UV_") && !OF_THE_NETWORK.matcher(name).matches()));
    String mirror = new PackageIndex(user).mirror();
    if (!mirror.isEmpty()) {
      variables.put("UV_DEFAULT_INDEX", mirror);
    }
    // uv knows only the first of these, and runs in another folder.
    Stream.of("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
        .map(name -> user.getOrDefault(name, ""))
        .filter(value -> !value.isBlank())
        .findFirst()
        .map(value -> Path.of(value).toAbsolutePath())
        .ifPresent(path ->
            variables.put(Files.isDirectory(path) ? "SSL_CERT_DIR" : "SSL_CERT_FILE", "" + path));
    // Only finished downloads outlive an interruption, and with uv's 50 at once few would be.
    variables.putIfAbsent("UV_CONCURRENT_DOWNLOADS", "4");
    variables.put("UV_NO_CONFIG", "1");
    variables.put("UV_CACHE_DIR", folder.downloads().toString());
    variables.put("UV_PYTHON_INSTALL_DIR", folder.path().resolve("python").toString());
    variables.put("NO_COLOR", "1");
    return variables;
  }

  /** Makes the environment with a Python that uv fetches. */
  List<String> withOwnPython() {
    // Under Rosetta, a uv from the PATH would take Intel's.
    boolean mac = platform.equals(Platform.MACOS_ARM64);
    return venv("--managed-python", mac ? "cpython-" + PYTHON + "-macos-aarch64-none" : PYTHON);
  }

  List<String> withSystemPython() {
    return venv("--no-managed-python", OTHER_PYTHONS);
  }

  private List<String> venv(String kind, String version) {
    String target = folder.environment().toString();
    return List.of(program.toString(), "venv", "--no-project", kind, "--python", version, target);
  }

  /** {@code constraints} is a file in the working folder, since uv splits this option at spaces. */
  List<String> install(BuildChoice choice, Path python, String constraints) {
    List<String> command = new ArrayList<>(List.of(program.toString(), "pip", "install"));
    command.addAll(List.of("--python", python.toString(), "--constraints", constraints));
    // With links the downloads take no room of their own. Where there are none, uv copies.
    command.addAll(List.of("--link-mode", "hardlink", "--only-binary", ":all:"));
    if (!choice.index().isEmpty()) {
      // That index comes first, and also has old versions of common packages, which we pass over.
      command.addAll(List.of("--index-strategy", "unsafe-first-match"));
    }
    if (choice.build() == TorchBuild.ROCM) {
      command.addAll(List.of("--no-binary", "rocm")); // AMD has no wheel of this small package.
    }
    command.addAll(choice.requirements());
    return command;
  }
}
