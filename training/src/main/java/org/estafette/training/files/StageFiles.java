package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.download.Retries;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.stages.StageFacts;
import org.estafette.training.feature.stages.StageSource;
import org.estafette.training.files.ListedPart.Offer;

/**
 * What a stage host fetches: the tensors of its layers, and nothing else. Each layer is an entry of
 * the cache, so a range that changes fetches only what is new.
 */
public final class StageFiles implements StageSource {
  /** The name of the part that a layer is. */
  static final String LAYER = "tensors";

  private final RunConfig config;
  private final FileSource source;
  private final FileCache cache;
  private final Retries retries;
  private final Consumer<Notice> notices;
  private final StageFacts facts;
  private volatile Runnable release = () -> {};

  private StageFiles(
      RunConfig config,
      FileSource source,
      FileCache cache,
      Retries retries,
      Consumer<Notice> notices)
      throws IOException {
    this.config = config;
    this.source = source;
    this.cache = cache;
    this.retries = retries;
    this.notices = notices;
    this.facts = get(ServedStages.FACTS, StageFacts.class);
  }

  /**
   * Asks the coordinator for the facts of its run; the parameters are those of {@link
   * NodeFiles#obtain}.
   *
   * @return empty if the run cannot have stages
   */
  public static Optional<StageFiles> of(
      RunConfig config,
      FileSource source,
      Class<? extends IOException> refusal,
      Consumer<Notice> notices)
      throws IOException {
    return of(
        config,
        source,
        FileCache.ofUser(config.network().files().cacheSize()),
        CoordinatorPatience.retries(NodeFiles.PATIENCE, refusal, notices),
        notices);
  }

  static Optional<StageFiles> of(
      RunConfig config,
      FileSource source,
      FileCache cache,
      Retries retries,
      Consumer<Notice> notices)
      throws IOException {
    try {
      return Optional.of(new StageFiles(config, source, cache, retries, notices));
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
  }

  private <T> T get(String name, Class<T> type) throws IOException {
    byte[] json =
        retries.get(() -> {
          try (InputStream in = source.open(name, 0)) {
            return in.readNBytes(FileManifest.MAX_BYTES + 1); // Parsing refuses the one too many.
          }
        });
    try {
      return FileManifest.parse(json, type);
    } catch (IllegalArgumentException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  private static ConfigException invalid(String why) {
    return new ConfigException(
        "the coordinator's description of the model is not valid: "
            + why
            + "; use the same release on both machines");
  }

  @Override
  public StageFacts facts() {
    return facts;
  }

  @Override
  public Optional<Path> copy() {
    return Optional.ofNullable(new ConfiguredFiles(config).location(Part.MODEL))
        .filter(path -> config.isSet(Part.MODEL.key) || Files.exists(path));
  }

  @Override
  public StoredWeights weights(Layout tensors) throws IOException {
    Map<String, TensorList.Tensor> listed = listed(tensors);
    List<ListedPart> layers = byLayer(listed);
    Runnable before = release;
    release = cache.reserve(layers, notices);
    before.run();
    fetch(layers);
    Map<String, StoredMatrix> matrices = new HashMap<>();
    for (ListedPart layer : layers) {
      for (ListedFile file : layer.files()) {
        TensorSpec spec = tensors.get(file.name());
        try (FileChannel in =
            FileChannel.open(cache.entry(layer).root(layer).resolve(file.name()))) {
          matrices.put(
              spec.name(),
              new StoredMatrix(
                  in.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), Arena.ofAuto()),
                  StoredMatrix.rowsOf(spec),
                  StoredMatrix.columnsOf(spec),
                  Objects.requireNonNull(listed.get(spec.name())).format()));
        }
      }
    }
    return new StoredWeights(tensors, t -> Objects.requireNonNull(matrices.get(t.name())));
  }

  /** The coordinator's entries for these tensors, whose sizes must follow from their shapes. */
  private Map<String, TensorList.Tensor> listed(Layout tensors) throws IOException {
    Map<String, TensorList.Tensor> all = new HashMap<>();
    awaitList().tensors().forEach(tensor -> all.put(tensor.name(), tensor));
    Map<String, TensorList.Tensor> listed = new LinkedHashMap<>();
    for (TensorSpec spec : tensors.tensors()) {
      TensorList.Tensor tensor = all.get(spec.name());
      if (tensor == null
          || StoredMatrix.columnsOf(spec) % tensor.format().block() != 0
          || tensor.size() != tensor.format().bytes(spec.size())) {
        throw invalid(
            String.format(Locale.ROOT, "it has no %s of the shape %s", spec.name(), spec.shape()));
      }
      listed.put(spec.name(), tensor);
    }
    return listed;
  }

  private TensorList awaitList() throws IOException {
    try {
      return Manifests.awaitDigests(
          () -> get(ServedStages.TENSORS, TensorList.class),
          TensorList::unread,
          "the model for its digests",
          notices);
    } catch (FileNotFoundException e) {
      throw new ConfigException(
          "cannot fetch the run's model: "
              + VisibleText.messageOf(e)
              + "; give a copy with --base");
    }
  }

  /** The tensors of a block share their name up to its number; any other tensor is on its own. */
  static String layerOf(String tensor) {
    return tensor.replaceFirst("(\\.[0-9]+)\\..*", "$1");
  }

  private static List<ListedPart> byLayer(Map<String, TensorList.Tensor> tensors) {
    Map<String, List<ListedFile>> layers = new LinkedHashMap<>();
    tensors.forEach((name, tensor) ->
        layers.computeIfAbsent(layerOf(name), _ -> new ArrayList<>()).add(tensor.file()));
    return layers.values().stream()
        .map(files ->
            new ListedPart(
                Part.MODEL.key,
                Offer.SERVED,
                "",
                LAYER,
                files.stream().mapToLong(ListedFile::size).sum(),
                ListedPart.digest(files),
                files))
        .toList();
  }

  private void fetch(List<ListedPart> layers) throws IOException {
    long total = 0;
    long there = 0;
    for (ListedPart layer : layers) {
      total += layer.bytes();
      there += Math.min(layer.bytes(), cache.entry(layer).fetchedBytes());
    }
    FetchProgress progress =
        new FetchProgress("this stage's layers", total, there, notices, System::nanoTime);
    if (there < total) {
      progress.begin();
    }
    FileSource tensors = new Tensors();
    boolean fetched = false;
    for (ListedPart layer : layers) {
      fetched |=
          new Download(Part.MODEL, layer, cache, tensors, retries, notices).runWith(progress);
    }
    if (fetched) {
      progress.end();
    } else {
      notices.accept(
          Notice.of(Label.FILES, "this stage's layers are in the cache " + cache.folder()));
    }
  }

  /** A server that has taken over knows the tensors only once it was asked for their list. */
  private final class Tensors implements FileSource {
    @Override
    public byte[] manifest() throws IOException {
      return source.manifest();
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      try {
        return source.open(sha256, from);
      } catch (FileNotFoundException e) {
        awaitList();
        return source.open(sha256, from);
      }
    }
  }

  /** Lets the cache remove the layers. */
  @Override
  public void close() {
    release.run();
    release = () -> {};
  }
}
