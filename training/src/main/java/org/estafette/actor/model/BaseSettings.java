package org.estafette.actor.model;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.ModelSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.StoredAdapter;
import org.estafette.format.tokenizer.HubTokenizer;
import org.estafette.platform.Platform;

/**
 * The settings that tie a run to the model it starts from. Being part of the configuration, they
 * reach every node and outlast a resume. Values are in HOCON.
 */
public final class BaseSettings {
  private static final String INIT = "model.init";
  private static final String ADAPTER = "model.adapter";
  private static final String DIGEST = "model.digest";
  private static final String LORA = "model.lora.config";
  private static final String ARCHITECTURE = "model.pretrained.config";
  private static final String TOKENIZER = "data.tokenizer";

  /** The keys whose values may be names on the Hub. */
  private static final List<String> NAMED = List.of(INIT, ADAPTER, TOKENIZER);

  private BaseSettings() {}

  /** The path or name of the run's tokenizer; empty if it has none. */
  public static String tokenizer(RunConfig config) {
    return value(config, TOKENIZER);
  }

  /** The text of the config.json that the run began with; empty if it began with none. */
  public static String architecture(RunConfig config) {
    return value(config, ARCHITECTURE);
  }

  private static String value(RunConfig config, String key) {
    return config.source().getString("estafette." + key);
  }

  /**
   * What to record for a run that starts from a stored model: the commit of each name on the Hub,
   * the digests, and the configuration of an adapter that is trained on.
   *
   * @param resumed whether the run has begun; if so, what it trains stays as it is
   */
  public static Map<String, String> recorded(RunConfig config, boolean resumed) throws IOException {
    Map<String, String> settings = withoutDigest(config, resumed);
    if (needsModel(config.model(), resumed)) {
      settings.putAll(digest(with(config, settings)));
    }
    return settings;
  }

  /** As {@link #recorded}, but without the digests, for which all weights are read. */
  public static Map<String, String> withoutDigest(RunConfig config, boolean resumed)
      throws IOException {
    Map<String, String> settings = commits(config, resumed);
    settings.putAll(ofFiles(with(config, settings), resumed));
    return settings;
  }

  /** The digests that {@link #withoutDigest} left out; empty if the run has them, or needs none. */
  public static Map<String, String> digest(RunConfig config) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    ModelSection m = config.model();
    if (m.digest().isEmpty() && isStored(m)) {
      FileDigests digests = FileDigests.ofModel(HubModel.folder(Path.of(m.init())));
      if (!tokenizer(config).isEmpty()) {
        Path tokenizer = HubTokenizer.folder(Path.of(tokenizer(config)));
        digests = digests.and(FileDigests.ofTokenizer(tokenizer));
      }
      put(settings, DIGEST, digests.text());
    }
    return settings;
  }

  private static boolean isStored(ModelSection m) throws IOException {
    return !m.init().isEmpty() && !m.external() && Files.exists(HubModel.folder(Path.of(m.init())));
  }

  private static RunConfig with(RunConfig config, Map<String, String> settings) {
    return settings.isEmpty() ? config : ConfigReader.with(config, settings);
  }

  /** Replaces branches and tags by their commits, which mean the same files on every machine. */
  private static Map<String, String> commits(RunConfig config, boolean resumed) throws IOException {
    Map<String, String> settings = new LinkedHashMap<>(DataSettings.commits(config));
    Map<HubName, HubName> found = new HashMap<>();
    for (String key : needsModel(config.model(), resumed) ? NAMED : List.of(TOKENIZER)) {
      HubName name = HubName.of(Path.of(value(config, key)));
      if (name != null && !name.isPinned()) {
        if (!found.containsKey(name)) {
          Snapshot files = key.equals(TOKENIZER) ? HubTokenizer.fetch(name) : HubModel.fetch(name);
          found.put(name, files.name());
        }
        put(settings, key, Objects.requireNonNull(found.get(name)));
      }
    }
    return settings;
  }

  /** A resumed run without adapters has all weights in its checkpoint. */
  private static boolean needsModel(ModelSection m, boolean resumed) {
    return !resumed || m.lora().isPresent();
  }

  /**
   * The commits that a resumed run keeps, where its options or its file give the same names again
   * without a revision.
   *
   * @param recorded the run's config.conf
   */
  public static Map<String, String> keptCommits(Path recorded, RunConfig now) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String key : NAMED) {
      Path given = Path.of(value(now, key));
      HubName name = HubName.of(given);
      if (name != null && name.isLatest()) {
        put(settings, key, asBegun(ConfigReader.recorded(recorded, Map.of()), given));
      }
    }
    if (DataSettings.namesLatest(now)) {
      settings.putAll(DataSettings.keptCommits(ConfigReader.recorded(recorded, Map.of()), now));
    }
    return settings;
  }

  /** A name without a revision, at the commit that a run has recorded for it; else the path. */
  public static Path asBegun(RunConfig recorded, Path location) {
    HubName name = HubName.of(location);
    if (name != null && name.isLatest()) {
      for (String key : NAMED) {
        HubName begun = HubName.of(Path.of(value(recorded, key)));
        if (begun != null && begun.repository().equals(name.repository())) {
          return Path.of(begun.toString());
        }
      }
    }
    return location;
  }

  private static Map<String, String> ofFiles(RunConfig config, boolean resumed) throws IOException {
    ModelSection m = config.model();
    Map<String, String> settings = new LinkedHashMap<>();
    Path init = Path.of(m.init());
    if (!needsModel(m, resumed) || !isStored(m)) {
      return settings;
    }
    StoredAdapter adapter = null;
    if (initIsTheAdapter(m, HubModel.folder(init))) {
      adapter = ModelFolder.open(init).adapters();
      put(settings, ADAPTER, init);
      put(settings, TOKENIZER, tokenizer(config)); // It must not move to the base with model.init.
    } else if (!m.adapter().isEmpty() && !resumed) {
      adapter = ModelFolder.open(Path.of(m.adapter()), init).adapters();
    }
    if (adapter != null) {
      ModelFolder base = adapter.base();
      init = base.name() == null ? base.path() : Path.of(base.location());
      put(settings, INIT, init);
      if (m.lora().isPresent() && !resumed) {
        adapter.checkTrainable();
        put(settings, LORA, adapter.config().text());
      }
    }
    if (m.digest().isEmpty() && Files.isDirectory(HubModel.folder(init))) {
      ModelFolder.open(
          HubModel.folder(init)); // Says what is wrong with a folder that holds no model.
    }
    return settings;
  }

  /** Whether {@code model.init} names the run's adapter, not the model below it. */
  private static boolean initIsTheAdapter(ModelSection m, Path folder) {
    return (m.adapter().isEmpty() || m.adapter().equals(m.init()))
        && ModelFolder.hasAdapters(folder);
  }

  /**
   * What a run keeps if it is resumed with {@code --model} or a configuration file.
   *
   * @param now the configuration that these give
   */
  public static Map<String, String> kept(RunConfig recorded, RunConfig now) {
    Map<String, String> settings = new LinkedHashMap<>();
    if (!now.model().adapter().isEmpty() && now.model().adapter().equals(tokenizer(recorded))) {
      // Release 1e0611e0 looked only there, and read bytes if it found no tokenizer.
      put(settings, TOKENIZER, tokenizer(recorded));
    }
    if (now.model().adapter().isEmpty()) {
      put(settings, ADAPTER, recorded.model().adapter());
    }
    for (String key : new String[] {DIGEST, LORA, ARCHITECTURE}) {
      if (!value(recorded, key).isEmpty()) {
        put(settings, key, value(recorded, key));
      }
    }
    return settings;
  }

  /** The settings that say where a run's base model is now, and with it its tokenizer. */
  public static Map<String, String> moved(RunConfig config, Path base) {
    ModelSection m = config.model();
    Map<String, String> settings = new LinkedHashMap<>();
    Path folder = HubName.of(base) == null ? base.toAbsolutePath().normalize() : base;
    put(settings, INIT, folder);
    if (initIsTheAdapter(m, Path.of(m.init()))) {
      put(settings, ADAPTER, m.init());
      put(settings, TOKENIZER, tokenizer(config));
    } else if (!m.init().isEmpty() && tokenizer(config).equals(m.init())) {
      put(settings, TOKENIZER, folder);
    }
    return settings;
  }

  private static void put(Map<String, String> settings, String key, Object value) {
    // On Windows, a path spells a name on the Hub with a backslash.
    String text =
        value instanceof Path path && HubName.of(path) != null
            ? Platform.current().fileNames().withSlashes(path)
            : value.toString();
    settings.put(key, ConfigUtil.quoteString(text));
  }
}
