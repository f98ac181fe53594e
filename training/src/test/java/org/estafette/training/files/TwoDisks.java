package org.estafette.training.files;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.download.Retries;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.feed.Datasets;
import org.estafette.training.feed.RunData;
import org.jspecify.annotations.Nullable;

/** A coordinator's disk in the folder {@code a}, and a node's in {@code b}, with the same paths. */
final class TwoDisks {
  /** Stands between a node and the files. */
  @FunctionalInterface
  interface Link {
    InputStream carry(InputStream in, long from) throws IOException;
  }

  final Path a;
  final Path b;
  final List<String> notices = new CopyOnWriteArrayList<>();

  /** The bytes of files that were sent. */
  final AtomicLong sent = new AtomicLong();

  volatile Link link = (in, from) -> in;
  long bound = 1L << 30;
  long free = 1L << 40;
  Duration patience = Duration.ofSeconds(30);

  TwoDisks(Path dir) throws IOException {
    this.a = Files.createDirectories(dir.resolve("a"));
    this.b = Files.createDirectories(dir.resolve("b"));
  }

  static Path noise(Path file, int bytes, int seed) throws IOException {
    byte[] content = new byte[bytes];
    new Random(seed).nextBytes(content);
    Files.createDirectories(file.resolveSibling(""));
    return Files.write(file, content);
  }

  /**
   * A run that serves its files as they are, as it does for a user's own kind of data. In its
   * settings, "@" stands for the coordinator's disk.
   */
  Run run(String... settings) {
    return run(ConfigReader.read(null, settings(a, settings)), null);
  }

  /** A run that has read its data. */
  Run opened(String... settings) throws IOException {
    Map<String, String> all = settings(a, settings);
    all.putIfAbsent("data.cache", a.resolveSibling("tokens").toString());
    return opened(ConfigReader.read(null, all));
  }

  Run opened(RunConfig config) throws IOException {
    return run(config, open(config));
  }

  static Dataset open(RunConfig config) throws IOException {
    return Datasets.open(config, ReadProgress.NONE, _ -> {});
  }

  private Run run(RunConfig config, @Nullable Dataset opened) {
    return new Run(
        config,
        new ServedFiles(
            config,
            false,
            new RunData(false, 100, false),
            opened,
            a.resolve("out"),
            List.of(),
            new ServedMemory(Optional::empty)));
  }

  private static Map<String, String> settings(Path disk, String... pairs) {
    Map<String, String> settings = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1].replaceFirst("^@", disk.toString()));
    }
    return settings;
  }

  FileCache cache() {
    return new FileCache(b.resolve("cache"), bound, _ -> free);
  }

  /** Its files as they come over the link. */
  final class Run implements FileSource {
    final RunConfig config;
    final ServedFiles served;

    /** Whether a node has asked for the manifest. */
    volatile boolean asked;

    Run(RunConfig config, ServedFiles served) {
      this.config = config;
      this.served = served;
    }

    /** What a node makes of the configuration; in its settings, "@" stands for its disk. */
    RunConfig onNode(String... settings) {
      String text = ConfigWriter.renderForNodes(config).replace(a.toString(), b.toString());
      return ConfigReader.joined(text, ConfigReader.set(settings(b, settings)));
    }

    NodeFiles join(String... settings) throws IOException {
      return obtain(onNode(settings), false);
    }

    NodeFiles joinOnSameDisk() throws IOException {
      return obtain(ConfigReader.joined(ConfigWriter.renderForNodes(config), Settings.NONE), true);
    }

    private NodeFiles obtain(RunConfig own, boolean sameMachine) throws IOException {
      Retries retries =
          CoordinatorPatience.retries(
              patience, ProtocolException.class, Notices.asLines(notices::add));
      return NodeFiles.obtain(
          own, this, sameMachine, cache(), retries, Notices.asLines(notices::add));
    }

    FileManifest listed() throws IOException {
      return Manifests.await(
          served, CoordinatorPatience.retries(patience, IOException.class, _ -> {}), _ -> {});
    }

    @Override
    public byte[] manifest() throws IOException {
      byte[] json = served.manifest();
      asked = true;
      return json;
    }

    @Override
    public String stamps() {
      return served.stamps();
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      InputStream in = link.carry(served.open(sha256, from), from);
      return new FilterInputStream(in) {
        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          int count = in.read(into, offset, length);
          sent.addAndGet(Math.max(0, count));
          return count;
        }
      };
    }
  }

  /** The value of {@code data.path} in HOCON. */
  static String list(List<String> paths) {
    return ConfigValueFactory.fromAnyRef(DataSection.setting(paths))
        .render(ConfigRenderOptions.concise());
  }
}
