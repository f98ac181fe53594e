package org.estafette.training.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.estafette.algorithm.loss.CrossEntropy;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.format.data.corpus.TextRequest;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.HubModel;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.StoredAdapter;
import org.estafette.format.tokenizer.HubTokenizer;
import org.estafette.format.tokenizer.PortableTokenizer;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.platform.Platform;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ModelSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;

/**
 * The settings that tie a run to the model it starts from. Being part of the configuration, they
 * reach every node and outlast a resume.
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

  static final String PINNED = "a commit means the same files on every machine";
  static final String AS_BEGUN = "a resumed run keeps what it began with";

  private static final String OF_ADAPTER = "the given model is an adapter, which names its base";

  private BaseSettings() {}

  /** The path or name of the run's tokenizer; empty if it has none. */
  public static String tokenizer(RunConfig config) {
    return config.text(TOKENIZER);
  }

  /** The text of the config.json that the run began with; empty if it began with none. */
  public static String architecture(RunConfig config) {
    return config.text(ARCHITECTURE);
  }

  /** Whether the run began with the trained weights of a model in Hugging Face's format. */
  public static boolean isPretrained(RunConfig config) {
    return !architecture(config).isEmpty() && !config.model().init().isEmpty();
  }

  /**
   * Has a new run with another tokenizer than its model's train on the tokens that transformers
   * will find beside that type of model.
   *
   * @throws ConfigException if transformers could not use the tokenizer there
   */
  static Settings tokenizerRules(RunConfig config) throws IOException {
    String key = "data." + TextRequest.TOKENIZER_FOR.name();
    String type = overrulingType(config);
    return type.equals(config.text(key))
        ? Settings.NONE
        : Settings.NONE.withDerived(
            key, type, "Transformers chooses the tokenizer's class by the type of the model");
  }

  private static String overrulingType(RunConfig config) throws IOException {
    if (architecture(config).isEmpty()
        || tokenizer(config).isEmpty()
        || tokenizer(config).equals(config.model().init())) {
      return "";
    }
    String type = ModelArchitecture.parse(architecture(config)).type();
    Path folder = HubTokenizer.folder(Path.of(tokenizer(config)));
    Tokenizer own;
    try {
      if (!Files.exists(folder) || TokenizerFolder.modelType(folder).equals(type)) {
        return "";
      }
      own = TokenizerFolder.open(folder);
    } catch (IllegalArgumentException e) {
      return ""; // Reading the data for good will report it.
    }
    if (PortableTokenizer.isGarbledBeside(own, type) && !ModelFolder.hasAdapters(folder)) {
      throw ConfigException.formatted(
          "the tokenizer %s is no byte-level BPE, and Transformers reads every tokenizer as one"
              + " beside a model of the type %s, so the trained model would get other tokens"
              + " there (expected a byte-level BPE); make one with `tokenizer train`, or take a"
              + " model of another type, such as llama",
          tokenizer(config), type);
    }
    return PortableTokenizer.beside(own, type).equals(own) ? "" : type;
  }

  /**
   * What to record for a run that starts from a stored model: the commit of each name on the Hub,
   * the digests, and the configuration of an adapter that is trained on.
   *
   * @param resumed whether the run has begun; if so, what it trains stays as it is
   */
  public static Settings recorded(RunConfig config, boolean resumed) throws IOException {
    Settings settings = withoutDigest(config, resumed);
    return needsModel(config.model(), resumed)
        ? digest(config.with(settings)).over(settings)
        : settings;
  }

  /** As {@link #recorded}, but without the digests, for which all weights are read. */
  public static Settings withoutDigest(RunConfig config, boolean resumed) throws IOException {
    Settings settings = commits(config, resumed);
    return ofFiles(config.with(settings), resumed).over(settings);
  }

  /** The digests that {@link #withoutDigest} left out; empty if the run has them, or needs none. */
  public static Settings digest(RunConfig config) throws IOException {
    ModelSection m = config.model();
    if (!m.digest().isEmpty() || !isStored(m)) {
      return Settings.NONE;
    }
    FileDigests digests = FileDigests.ofModel(HubModel.folder(Path.of(m.init())));
    if (!tokenizer(config).isEmpty()) {
      Path tokenizer = HubTokenizer.folder(Path.of(tokenizer(config)));
      digests = digests.and(FileDigests.ofTokenizer(tokenizer));
    }
    return Settings.NONE.withDerived(
        DIGEST,
        digests.text(),
        "nodes and a resumed run check their files against these checksums");
  }

  /**
   * The architecture of {@code model.init}, if the configuration is a copy from a run on another
   * model. The weights might fit that run's architecture, and would then compute something else.
   *
   * @param copied the digests that came with the configuration
   */
  static Settings otherArchitecture(RunConfig config, String copied) throws IOException {
    if (architecture(config).isEmpty() || config.isSet(ARCHITECTURE) || !isStored(config.model())) {
      return Settings.NONE;
    }
    Path folder = HubModel.folder(Path.of(config.model().init()));
    return FileDigests.parse(copied).hasOtherConfig(folder)
        ? Settings.NONE.withDerived(
            ARCHITECTURE, ModelFolder.open(folder).form().text(), "model.init is another model")
        : Settings.NONE;
  }

  private static boolean isStored(ModelSection m) throws IOException {
    return !m.init().isEmpty() && !m.external() && Files.exists(HubModel.folder(Path.of(m.init())));
  }

  /** Replaces branches and tags by their commits, which mean the same files on every machine. */
  private static Settings commits(RunConfig config, boolean resumed) throws IOException {
    Settings settings = DataSettings.commits(config);
    Map<HubName, HubName> found = new HashMap<>();
    for (String key : needsModel(config.model(), resumed) ? NAMED : List.of(TOKENIZER)) {
      HubName name = HubName.of(Path.of(config.text(key)));
      if (name != null && !name.isPinned()) {
        if (!found.containsKey(name)) {
          Snapshot files = key.equals(TOKENIZER) ? HubTokenizer.fetch(name) : HubModel.fetch(name);
          found.put(name, files.name());
        }
        settings =
            settings.withDerived(key, Objects.requireNonNull(found.get(name)).toString(), PINNED);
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
   */
  public static Settings keptCommits(Supplier<RunConfig> recorded, RunConfig now) {
    Settings settings = Settings.NONE;
    for (String key : NAMED) {
      Path given = Path.of(now.text(key));
      HubName name = HubName.of(given);
      if (name != null && name.isLatest()) {
        settings = settings.withDerived(key, text(asBegun(recorded.get(), given)), AS_BEGUN);
      }
    }
    return DataSettings.keptCommits(recorded, now).over(settings);
  }

  /** A name without a revision, at the commit that a run has recorded for it; else the path. */
  public static Path asBegun(RunConfig recorded, Path location) {
    HubName name = HubName.of(location);
    if (name != null && name.isLatest()) {
      for (String key : NAMED) {
        HubName begun = HubName.of(Path.of(recorded.text(key)));
        if (begun != null && begun.repository().equals(name.repository())) {
          return Path.of(begun.toString());
        }
      }
    }
    return location;
  }

  private static Settings ofFiles(RunConfig config, boolean resumed) throws IOException {
    ModelSection m = config.model();
    Settings settings = Settings.NONE;
    Path init = Path.of(m.init());
    if (!needsModel(m, resumed) || !isStored(m)) {
      return settings;
    }
    StoredAdapter adapter = null;
    if (initIsTheAdapter(m, HubModel.folder(init))) {
      adapter = ModelFolder.open(init).adapters();
      settings = settings.withDerived(ADAPTER, text(init), OF_ADAPTER);
      settings =
          settings.withDerived(TOKENIZER, tokenizer(config), "the adapter keeps its tokenizer");
    } else if (!m.adapter().isEmpty() && !resumed) {
      adapter = ModelFolder.open(Path.of(m.adapter()), init).adapters();
    }
    if (adapter != null) {
      ModelFolder base = adapter.base();
      init = base.name() == null ? base.path() : Path.of(base.location());
      settings = settings.withDerived(INIT, text(init), OF_ADAPTER);
      if (m.lora().isPresent() && !resumed) {
        adapter.checkTrainable();
        settings =
            settings.withDerived(
                LORA, adapter.config().text(), "a trained adapter keeps its configuration");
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
  public static Settings kept(RunConfig recorded, RunConfig now) {
    Settings settings = Settings.NONE;
    if (!now.model().adapter().isEmpty() && now.model().adapter().equals(tokenizer(recorded))) {
      // --model would take the base's tokenizer, but the run has named the adapter's folder.
      settings = settings.withDerived(TOKENIZER, tokenizer(recorded), AS_BEGUN);
    }
    if (now.model().adapter().isEmpty()) {
      settings = settings.withDerived(ADAPTER, recorded.model().adapter(), AS_BEGUN);
    }
    for (String key : new String[] {DIGEST, LORA, ARCHITECTURE}) {
      if (!recorded.text(key).isEmpty()) {
        settings = settings.withDerived(key, recorded.text(key), AS_BEGUN);
      }
    }
    return settings;
  }

  /** The settings that say where a run's base model is now, and with it its tokenizer. */
  public static Settings moved(RunConfig config, Path base) {
    ModelSection m = config.model();
    String option = "--base";
    String folder = text(HubName.of(base) == null ? base.toAbsolutePath().normalize() : base);
    Settings settings = Settings.NONE.withOption(option, INIT, folder);
    if (initIsTheAdapter(m, Path.of(m.init()))) {
      return settings
          .withOption(option, ADAPTER, m.init())
          .withOption(option, TOKENIZER, tokenizer(config));
    }
    return !m.init().isEmpty() && tokenizer(config).equals(m.init())
        ? settings.withOption(option, TOKENIZER, folder)
        : settings;
  }

  /** The digest of the adapter that a loss compares with, which a resume must find unchanged. */
  public static Settings reference(RunConfig config, boolean preferences) throws IOException {
    if (config.loss().kind(preferences).name().equals(CrossEntropy.NAME)) {
      return Settings.NONE;
    }
    String adapter = config.model().adapter();
    return Settings.NONE.withDerived(
        "loss.adapter-digest",
        adapter.isEmpty() ? "" : FileDigests.ofModel(HubModel.folder(Path.of(adapter))).text(),
        "the loss compares with the model that the run began with");
  }

  /** On Windows, a path spells a name on the Hub with a backslash. */
  private static String text(Path path) {
    return HubName.of(path) != null
        ? Platform.current().fileNames().withSlashes(path)
        : path.toString();
  }
}
