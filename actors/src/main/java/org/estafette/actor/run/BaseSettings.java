package org.estafette.actor.run;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.actor.config.ModelSection;
import org.estafette.actor.config.RunConfig;
import org.estafette.format.model.FileDigests;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.model.StoredAdapter;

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

  private BaseSettings() {}

  /** The path of the run's tokenizer; empty if it has none. */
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
   * What to record for a run that starts from a stored model: its digests, and the configuration of
   * an adapter that is trained on.
   *
   * @param resumed whether the run has begun; if so, what it trains stays as it is
   */
  public static Map<String, String> recorded(RunConfig config, boolean resumed) throws IOException {
    ModelSection m = config.model();
    Map<String, String> settings = new LinkedHashMap<>();
    Path init = Path.of(m.init());
    // A resumed run without adapters has all weights in its checkpoint.
    if (m.init().isEmpty()
        || m.external()
        || !Files.exists(init)
        || (resumed && m.lora().isEmpty())) {
      return settings;
    }
    StoredAdapter adapter = null;
    if (initIsTheAdapter(m)) {
      adapter = ModelFolder.open(init).adapters();
      put(settings, ADAPTER, init);
      put(settings, TOKENIZER, tokenizer(config)); // It must not move to the base with model.init.
    } else if (!m.adapter().isEmpty() && !resumed) {
      adapter = ModelFolder.open(Path.of(m.adapter()), init).adapters();
    }
    if (adapter != null) {
      init = adapter.base().path();
      put(settings, INIT, init);
      if (m.lora().isPresent() && !resumed) {
        adapter.checkTrainable();
        put(settings, LORA, adapter.config().text());
      }
    }
    if (m.digest().isEmpty()) {
      if (Files.isDirectory(init)) {
        ModelFolder.open(init); // Says what is wrong with a folder that holds no model.
      }
      FileDigests digests = FileDigests.ofModel(init);
      if (!tokenizer(config).isEmpty()) {
        digests = digests.and(FileDigests.ofTokenizer(Path.of(tokenizer(config))));
      }
      put(settings, DIGEST, digests.text());
    }
    return settings;
  }

  /** Whether {@code model.init} names the run's adapter, not the model below it. */
  private static boolean initIsTheAdapter(ModelSection m) {
    return (m.adapter().isEmpty() || m.adapter().equals(m.init()))
        && ModelFolder.hasAdapters(Path.of(m.init()));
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
    Path folder = base.toAbsolutePath().normalize();
    put(settings, INIT, folder);
    if (initIsTheAdapter(m)) {
      put(settings, ADAPTER, m.init());
      put(settings, TOKENIZER, tokenizer(config));
    } else if (!m.init().isEmpty() && tokenizer(config).equals(m.init())) {
      put(settings, TOKENIZER, folder);
    }
    return settings;
  }

  private static void put(Map<String, String> settings, String key, Object value) {
    settings.put(key, ConfigUtil.quoteString(value.toString()));
  }
}
