package org.estafette.training.python;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.cache.UserCache;
import org.estafette.platform.Gpu;
import org.estafette.platform.Platform;
import org.estafette.platform.Tools;
import org.estafette.training.machine.ProofAnswer;
import org.jspecify.annotations.Nullable;

/** Gives this JVM some GPUs, an empty cache, and only the Pythons that a test installs. */
public final class PlayedMachine implements AutoCloseable {
  public static final long GB = 1L << 30;

  /** What is wrong with a card. */
  public enum Fault {
    NONE,
    /** Its gradient is wrong in its fastest precision alone. */
    WRONG_WHEN_FAST,
    WRONG,
    /** The same as {@link #WRONG_WHEN_FAST}, but only with an optional setting. */
    WRONG_WITH_OPTION,
    CRASHES_WITH_OPTION,
    BUSY
  }

  /** A GPU as the engine reports it. */
  public record Card(
      String title, long memory, long free, String precision, boolean integrated, Fault fault) {
    public static final Card RTX_4060 = of("NVIDIA GeForce RTX 4060", 8, "bfloat16");

    /** The driver keeps some of what the box says. */
    public static Card of(String title, int gigabytes, String precision) {
      long memory = gigabytes * GB - 300_000_000;
      return new Card(title, memory, memory - 200_000_000, precision, false, Fault.NONE);
    }

    public Card with(Fault other) {
      return new Card(title, memory, free, precision, integrated, other);
    }

    public Card withFree(long bytes) {
      return new Card(title, memory, bytes, precision, integrated, fault);
    }
  }

  /** The program itself, because what is on the PATH may be a slow script. */
  private static final Tools.Output PYTHON =
      Platform.current()
          .tools(System.getenv())
          .run(
              Duration.ofMinutes(1), List.of("python3", "-c", "import sys; print(sys.executable)"));

  private final Path dir;
  private final Map<String, String> environment = new HashMap<>();
  private final @Nullable String cache;

  public PlayedMachine(Path dir) throws IOException {
    assumeTrue(PYTHON.status() == 0, "skipped: there is no python3");
    this.dir = Files.createDirectories(dir);
    try (InputStream engine = PlayedMachine.class.getResourceAsStream("/played_engine.py")) {
      Files.copy(engine, dir.resolve("engine.py"));
    }
    Files.write(dir.resolve("gradient"), ProofAnswer.RIGHT.gradient());
    this.cache = System.setProperty(UserCache.VARIABLE, dir.resolve("cache").toString());
    EnginePython.lookIn(environment);
    plugIn();
  }

  /** The system has these cards. */
  public void plugIn(Card... cards) {
    Gpus.assume(
        Stream.of(cards)
            .map(c -> new Gpu(Gpu.Vendor.NVIDIA, c.title, c.memory, "580.65", "8.9", false, ""))
            .toList());
  }

  /** The system has these cards, but none of our builds can use them. */
  public void plugInUnsupported(Card... cards) {
    Gpus.assume(
        Stream.of(cards)
            .map(c -> new Gpu(Gpu.Vendor.NVIDIA, c.title, c.memory, "", "", false, "it is hidden"))
            .toList());
  }

  /** The system has these cards, and the active environment has a PyTorch for them. */
  public void equip(Card... cards) throws IOException {
    plugIn(cards);
    activate("2.16.0", cards);
  }

  /** The active environment has that version of PyTorch, which sees these cards. */
  public void activate(String torch, Card... cards) throws IOException {
    environment.put("VIRTUAL_ENV", python(dir.resolve("active"), torch, cards).toString());
  }

  /** As after {@code estafette engine install}. */
  public void install(Card... cards) throws IOException {
    EngineFolder own = new EngineFolder(UserCache.get().engines().resolve("own"));
    python(own.environment(), "2.16.0", cards);
    Files.createFile(own.mark());
  }

  /** How often an engine has been started. */
  public long starts() throws IOException {
    return Files.exists(dir.resolve("starts")) ? Files.size(dir.resolve("starts")) : 0;
  }

  private Path python(Path folder, String torch, Card... cards) throws IOException {
    List<Map<String, Object>> devices = new ArrayList<>();
    for (Card card : cards) {
      devices.add(entry("cuda:" + devices.size(), card));
    }
    devices.add(entry("cpu", new Card("the CPU", 0, 0, "float32", false, Fault.NONE)));
    Path bin = Files.createDirectories(folder.resolve("bin"));
    new ObjectMapper().writeValue(bin.resolve("devices.json").toFile(), devices);
    String script =
        """
        #!/bin/sh
        case $2 in *importlib.metadata*)
          printf 'estafette-has %%s\\n' 'torch %s' 'transformers 5.27' 'peft 0.22'; exit ;;
        esac
        cd '%s' && echo >> starts
        exec '%s' -IS engine.py "${0%%/*}/devices.json" %s gradient
        """
            .formatted(torch, dir, PYTHON.lastLine(), ProofAnswer.RIGHT.loss());
    Files.writeString(bin.resolve("python"), script).toFile().setExecutable(true);
    return folder;
  }

  private static Map<String, Object> entry(String name, Card card) {
    return Map.of(
        "name",
        name,
        "title",
        card.title,
        "memory",
        card.memory,
        "free",
        card.free,
        "precision",
        name.equals("cpu") ? card.precision : "fastest",
        "fastest",
        card.precision,
        "build",
        "CUDA 13.2",
        "integrated",
        card.integrated,
        "options",
        card.fault.name().matches(".*_(OPTION|FAST)") ? List.of("fused attention") : List.of(),
        "fault",
        card.fault);
  }

  @Override
  public void close() {
    Gpus.assume(null);
    EnginePython.lookIn(System.getenv());
    EnginePython.offerThrough((_, _) -> false);
    System.getProperties().compute(UserCache.VARIABLE, (_, _) -> cache);
  }
}
