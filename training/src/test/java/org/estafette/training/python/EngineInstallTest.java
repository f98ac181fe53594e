package org.estafette.training.python;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.estafette.cache.Cache;
import org.estafette.format.hub.PackageIndex;
import org.estafette.notice.ProgressPrinter;
import org.estafette.platform.Platform;
import org.estafette.platform.Sha256;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A script in place of uv, which a local index serves. Files in the test's folder steer it. */
@Timeout(120)
final class EngineInstallTest {
  private static final String WHEEL = "uv-0.13.15-py3-none-any.whl";
  private static final String UV =
      """
      #!/bin/sh
      PATH=/usr/bin:/bin
      [ "$1" != --version ] || exec echo "uv $(cat "$TEST/version") (a1b2c3 2026-12-12)"
      echo "$*" >>"$TEST/calls"
      env >"$TEST/environment"
      for last; do :; done
      if [ "$1" = venv ]; then
        [ ! -e "$TEST/fail$3" ] || { echo "error: no answer for $3"; exit 2; }
        mkdir "$last" "$last/bin" && exec cp "$TEST/python" "$last/bin"
      fi
      mkdir -p "$UV_CACHE_DIR/.tmp$$" && touch "$UV_CACHE_DIR/wheel$$"
      while [ -e "$TEST/hold" ]; do touch "$TEST/holding"; sleep 0.05; done
      [ ! -e "$TEST/fail-packages" ] || { echo "Downloading torch"; echo "error: broken pipe"; exit 2; }
      """;
  private static final String PYTHON =
      """
      if [ "$1" = -I ]; then [ ! -e "$TEST/fail-import" ] || { echo ImportError: libc10; exit 1; }
      else printf 'estafette-has %s\\n' 'torch 2.16.0' 'transformers 5.27.1' 'peft 0.22.0'; fi
      """;

  @TempDir Path dir;
  private final Map<String, String> variables = new HashMap<>();
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer index;
  private volatile byte[] served;
  private PackageIndex.Wheel wheel;
  private Platform platform = Platform.LINUX_X86_64;
  private long free = 100_000_000_000L;

  @BeforeEach
  void serveUv() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.putNextEntry(new ZipEntry("uv-0.13.15.data/scripts/uv"));
      zip.write(UV.getBytes(UTF_8));
    }
    served = bytes.toByteArray();
    wheel =
        new PackageIndex.Wheel(WHEEL, served.length, HexFormat.of().formatHex(Sha256.of(served)));
    index = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    index.createContext("/", this::answer);
    index.start();
    Fakes.script(dir.resolve("python"), PYTHON);
    variables.put("TEST", dir.toString());
    variables.put("PIP_INDEX_URL", "http://me:secret@" + host() + "/simple/");
  }

  private String host() {
    return "localhost:" + index.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
    String page = "<a href=\"../../files/" + WHEEL + "#sha256=00\">" + WHEEL + "</a>";
    byte[] body = path.startsWith("/files/") ? served : page.getBytes(UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(path.startsWith("/wrong") ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @AfterEach
  void stop() throws IOException {
    Files.deleteIfExists(dir.resolve("hold"));
    index.stop(0);
  }

  private Cache cache() {
    return new Cache(dir.resolve("a cache"), OptionalLong.empty(), Cache.Disk.REAL);
  }

  private EngineInstall install(TorchBuild build) {
    BuildChoice choice = BuildChoice.of(platform, List.of(), build);
    return new EngineInstall(choice, List.of(), variables, cache(), _ -> free, wheel);
  }

  private Interpreter run(TorchBuild build) throws IOException {
    return install(build)
        .run(new ProgressPrinter(new PrintStream(screen, true, StandardCharsets.UTF_8), true));
  }

  private Interpreter run() throws IOException {
    return run(TorchBuild.CU132);
  }

  private List<Interpreter> found() {
    return EnginePython.find(Platform.current().tools(variables), cache()).usable();
  }

  private List<String> read(String name) throws IOException {
    return Files.readAllLines(dir.resolve(name));
  }

  private Path folder() {
    return cache().list().getFirst().entry().path();
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(10);
    }
  }

  @Test
  void shouldInstallPinnedWheelsOnceAndBeFound() throws IOException {
    variables.putAll(
        Map.of("UV_TORCH_BACKEND", "auto", "UV_HTTP_TIMEOUT", "90", "PYTHONPATH", "x"));
    install(TorchBuild.CU132).decline();
    Interpreter python = run();
    assertThat(found()).containsExactly(python);
    assertThat(run()).isEqualTo(python);
    assertThat(install(TorchBuild.CU132).isDeclined()).isFalse();
    assertThat(requests)
        .containsExactly(
            "/simple/uv/ Basic bWU6c2VjcmV0", "/files/" + WHEEL + " Basic bWU6c2VjcmV0");
    assertThat(read("calls")).hasSize(2).last().asString().contains(":all: torch==2.16.0 ");
    assertThat(Files.readString(folder().resolve("setup/constraints.txt")))
        .contains("\ntransformers==", "\nnvidia-cublas==");
    assertThat(read("environment"))
        .contains("UV_DEFAULT_INDEX=" + variables.get("PIP_INDEX_URL"), "UV_HTTP_TIMEOUT=90")
        .noneMatch(line -> line.matches("(UV_TORCH_BACKEND|PYTHONPATH|UV_INDEX)=.*"));
    assertThat(folder().resolve("downloads")).doesNotExist();
  }

  @Test
  void anotherBuildShouldComeFromItsIndexOrItsMirror() throws IOException {
    run(TorchBuild.CU126);
    assertThat(read("environment")).contains("UV_INDEX=https://download.pytorch.org/whl/cu126");
    assertThat(Files.readString(folder().resolve("setup/constraints.txt")))
        .doesNotContain("nvidia");
    variables.put(EngineInstall.TORCH_INDEX, "http://" + host() + "/rocm");
    run(TorchBuild.ROCM);
    assertThat(read("environment")).contains("UV_INDEX=http://" + host() + "/rocm");
    assertThat(read("calls").getLast()).contains("--no-binary rocm torch[device-all]==");
  }

  @Test
  void shouldRunNoUvWithAnotherHash() {
    served = new byte[served.length];
    assertThatThrownBy(this::run).hasMessageContaining("(expected " + wheel.sha256() + ")");
    variables.put("UV_DEFAULT_INDEX", "mine=http://me:secret@" + host() + "/wrong");
    assertThatThrownBy(this::run)
        .hasMessageContainingAll("localhost answers 404", "can name a mirror")
        .hasMessageNotContaining("secret");
    assertThat(dir.resolve("calls")).doesNotExist();
  }

  @Test
  void shouldTakeAUvFromThePathOnlyIfItSuits() throws IOException {
    Fakes.script(dir.resolve("bin/uv"), UV);
    variables.put("PATH", dir.resolve("bin").toString());
    Files.writeString(dir.resolve("version"), "0.13.20");
    run();
    assertThat(requests).isEmpty();
    Files.writeString(dir.resolve("version"), "0.13.9");
    run(TorchBuild.CPU);
    assertThat(requests).hasSize(2);
  }

  @Test
  void shouldTakeTheSystemsPythonIfNoneCanBeFetched() throws IOException {
    Files.createFile(dir.resolve("fail--managed-python"));
    Path none = Files.createFile(dir.resolve("fail--no-managed-python"));
    assertThatThrownBy(this::run)
        .hasMessageContainingAll("no answer for --managed", "UV_PYTHON_INSTALL_MIRROR");
    Files.delete(none);
    run();
    assertThat(screen.toString(StandardCharsets.UTF_8))
        .contains("using the system's Python", "  ready  ");
  }

  @Test
  void aFailedAttemptShouldNotLookCompleteAndLeaveItsDownloadsToTheNext() throws IOException {
    Path packages = Files.createFile(dir.resolve("fail-packages"));
    Path libraries = Files.createFile(dir.resolve("fail-import"));
    assertThatThrownBy(this::run)
        .hasMessageContaining(":\n  error: broken pipe\n`estafette engine install` tries again");
    Files.delete(packages);
    assertThatThrownBy(this::run)
        .hasMessageContaining("cannot be imported:\n  ImportError: libc10");
    assertThat(found()).isEmpty();
    assertThat(folder().resolve("downloads").toFile().list())
        .as("two wheels, and only the last attempt's unfinished one")
        .hasSize(3);
    Files.delete(libraries);
    run();
    assertThat(found()).hasSize(1);
    assertThat(requests).hasSize(2);
  }

  @Test
  void shouldRepairAnEnvironmentWhosePythonIsGone() throws IOException {
    Files.delete(run().path());
    assertThat(found()).isEmpty();
    assertThat(run().problem()).isEmpty();
  }

  @Test
  void shouldFetchNothingOntoADiskThatIsTooSmall() {
    free = 2_000_000_000L;
    assertThatThrownBy(this::run).hasMessageContainingAll("needs about 6.0 GB", "has 2.0 GB free");
    assertThat(requests).isEmpty();
  }

  @Test
  void aSecondInstallationShouldWaitForTheFirst() throws Exception {
    Path hold = Files.createFile(dir.resolve("hold"));
    FutureTask<Interpreter> first = new FutureTask<>(this::run);
    FutureTask<Interpreter> second = new FutureTask<>(this::run);
    Thread.ofPlatform().start(first);
    await(() -> Files.exists(dir.resolve("holding")));
    Thread.ofPlatform().start(second);
    await(() -> screen.toString(StandardCharsets.UTF_8).contains("  waiting  "));
    assertThat(cache().clean(_ -> true, _ -> {})).noneMatch(Cache.Cleaned::removed);
    Files.delete(hold);
    assertThat(second.get()).isEqualTo(first.get());
    assertThat(read("calls")).hasSize(2);
  }

  @Test
  void shouldEndTheUvThatAKilledInstallerHasLeftButNoOtherProcess() throws Exception {
    Path python = run().path();
    Process orphan = new ProcessBuilder("sh", "-c", "sleep 600; :", python.toString()).start();
    Process other = new ProcessBuilder("sleep", "600").start();
    try {
      for (Process noted : List.of(orphan, other)) {
        Files.delete(folder().resolve("complete"));
        Files.writeString(folder().resolve("setup/running"), noted.pid() + " 2020-01-01T00:00:00Z");
        run();
      }
      assertThat(orphan.waitFor()).isEqualTo(137);
      assertThat(other.isAlive()).isTrue();
    } finally {
      Platform.current().processes().killTree(orphan);
      other.destroyForcibly();
    }
  }

  @Test
  void aWindowsWithoutVisualCppShouldBeToldBeforeAnyDownload() throws IOException {
    platform = Platform.WINDOWS_X86_64;
    variables.put("SYSTEMROOT", dir.toString());
    Path runtime = Files.createDirectory(dir.resolve("System32")).resolve("msvcp140.dll");
    Files.createFile(runtime);
    assertThat(install(TorchBuild.CU132).describe().toString()).doesNotContain("vc_redist");
    Files.delete(runtime);
    assertThat(install(TorchBuild.CU132).describe().toString()).contains("vc_redist.x64.exe");
    assertThat(requests).isEmpty();
    assertThat(run().isUsable()).isTrue();
  }
}
