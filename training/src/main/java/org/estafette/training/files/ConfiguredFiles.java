package org.estafette.training.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.data.DatasetProvider;
import org.estafette.algorithm.data.DatasetRequest;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.folder.SplitUse;
import org.estafette.format.data.hub.HubData;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.format.model.ModelFolder;
import org.estafette.format.tokenizer.TokenizerFolder;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.feed.Datasets;
import org.jspecify.annotations.Nullable;

/** Finds the parts of a configuration on this disk. It never uses the network. */
final class ConfiguredFiles {
  private final RunConfig config;

  ConfiguredFiles(RunConfig config) {
    this.config = config;
  }

  /** The path or name that the configuration gives; empty if there is none. */
  String value(Part part) {
    List<String> all = values(part);
    return part.index < all.size() ? all.get(part.index) : "";
  }

  /** All that the key of a part gives. */
  List<String> values(Part part) {
    String key = "estafette." + part.setting; // That of an absent extension has no value.
    return part.kind == Part.Kind.DATA
        ? config.data().paths()
        : List.of(config.source().hasPath(key) ? config.source().getString(key) : "");
  }

  /**
   * Whether workers read a part. Without adapters they get all weights from the server.
   *
   * @param reference whether the loss needs the model that the run began with
   */
  boolean isRead(Part part, boolean reference) {
    if (part.isData() && StreamSection.of(config).enabled()) {
      return false; // It travels block by block.
    }
    boolean lora = config.model().lora().isPresent();
    boolean named = !value(part).isEmpty();
    return switch (part.kind) {
      case MODEL -> named && (lora || reference);
      case ADAPTER -> named && (reference || (lora && config.model().loraConfig().isEmpty()));
      case TOKENIZER -> named;
      case FLOW -> named && transformHas(part.key);
      case VALIDATION -> DataFiles.hasValidation(provider(), request());
      case DATA -> named ? !DataFiles.isGenerated(provider()) : part == Part.DATA && isText();
    };
  }

  private boolean transformHas(String key) {
    return MethodKind.TRANSFORM.provider(config.data().transform()).methodInfo().options().stream()
        .anyMatch(option -> key.equals("data." + option.name()));
  }

  /** Whether the value is a path or a name, whether or not workers read it. */
  boolean namesFile(Part part) {
    return part == Part.VALIDATION ? !DataFiles.isShare(value(part)) : !value(part).isEmpty();
  }

  /**
   * Whether the run uses all that is in its files of data; see {@link DataFiles#usesWholeFiles}.
   */
  boolean usesWholeFiles() {
    try {
      Path data = location(Part.DATA);
      return data != null && DataFiles.usesWholeFiles(provider(), request(), data);
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }

  /** The listed files of a folder of text whose content is not read; none for any other part. */
  Set<String> unread(Part part, Path root) throws IOException {
    return part.isData() && Files.isDirectory(root)
        ? Set.copyOf(DataFiles.unread(provider(), request(), root, part == Part.VALIDATION))
        : Set.of();
  }

  boolean isText() {
    return config.data().isText();
  }

  /** Where a part would be; null if the Hub's cache lacks its name, or the JDK its sources. */
  @Nullable Path location(Part part) {
    try {
      if (part == Part.DATA && value(part).isEmpty()) {
        return DataPaths.jdkSources();
      }
      if (part.isData() && isText()) {
        return HubData.cachedFolder(value(part), use(part));
      }
      Path path = Path.of(value(part));
      HubName name = part.isOnHub() ? HubName.of(path) : null;
      return name == null ? path : Hub.cachedFolder(name);
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  private SplitUse use(Part part) {
    if (part == Part.VALIDATION) {
      return SplitUse.MEASURING;
    }
    return namesFile(Part.VALIDATION) ? SplitUse.TRAINING : SplitUse.TRAINING_AND_VALIDATION;
  }

  /** The files that are read of a part. */
  LocalFiles list(Part part) throws IOException {
    Path root = location(part);
    if (root == null) {
      throw new NoSuchFileException(value(part));
    }
    if (!Files.isDirectory(root)) {
      return LocalFiles.of(root, List.of(""));
    }
    try {
      return LocalFiles.of(
          root,
          switch (part.kind) {
            case MODEL, ADAPTER -> ModelFolder.files(root);
            case TOKENIZER -> TokenizerFolder.files(root);
            case FLOW -> throw new IOException(root + " is a folder (expected a file)");
            case VALIDATION -> DataFiles.ofValidation(request(), root);
            case DATA -> DataFiles.ofTraining(provider(), request(), root);
          });
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private DatasetProvider provider() {
    return MethodKind.DATA.provider(config.data().kind());
  }

  DatasetRequest request() {
    return Datasets.request(config, false, ReadProgress.NONE, _ -> {});
  }
}
