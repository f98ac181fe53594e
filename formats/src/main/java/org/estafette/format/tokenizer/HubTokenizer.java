package org.estafette.format.tokenizer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.estafette.format.hub.Hub;
import org.estafette.format.hub.HubName;
import org.estafette.format.hub.Snapshot;

/** Fetches the tokenizer of a model on the Hub, without the model's weights. */
public final class HubTokenizer {
  static final List<String> VOCABULARIES =
      List.of("tokenizer.model", "vocab.json", "tokenizer.json");

  private HubTokenizer() {}

  /** The folder in the cache if a path spells a name on the Hub, else the path itself. */
  public static Path folder(Path location) throws IOException {
    HubName name = HubName.of(location);
    return name == null ? location : fetch(name).folder();
  }

  public static Snapshot fetch(HubName name) throws IOException {
    return Hub.ofEnvironment().fetch(name, HubTokenizer::fetchRequired);
  }

  private static void fetchRequired(Snapshot snapshot) throws IOException {
    // The model's type may decide how text is split.
    snapshot.fetchPresent(List.of(TokenizerFolder.MODEL));
    fetchPresent(snapshot);
    for (String vocabulary : VOCABULARIES) {
      if (snapshot.has(vocabulary)) {
        return;
      }
    }
    throw snapshot.missing(TokenizerJson.NAME, " (expected a model with a tokenizer)");
  }

  /** Fetches whatever files of a tokenizer a model has, its vocabulary last. */
  public static void fetchPresent(Snapshot snapshot) throws IOException {
    // A listing that this question needs also names the other templates.
    snapshot.fetchPresent(List.of(ChatTemplates.fileOf(ChatTemplates.FOR_TOOLS)));
    snapshot.fetch(snapshot.listedSoFar().stream().filter(ChatTemplates::isNamedFile).toList());
    snapshot.fetchPresent(
        TokenizerFolder.FILES.stream()
            .sorted(Comparator.comparingInt(VOCABULARIES::indexOf))
            .toList());
  }
}
