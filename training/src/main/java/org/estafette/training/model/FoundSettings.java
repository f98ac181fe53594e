package org.estafette.training.model;

import java.io.IOException;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;

/** Looks at a run's model and data, and adds what it finds to the request. */
public final class FoundSettings {
  private static final String DIGEST = "model.digest";

  private FoundSettings() {}

  /**
   * For a new run, it leaves out the {@linkplain BaseSettings#digest digests}, for which all
   * weights are read.
   */
  public static Request of(Request request) throws IOException {
    return request.isNew()
        ? ofData(ofNewModel(withStreaming(request)))
        : ofResumed(withKeptCommits(request));
  }

  /** Settles whether a new run streams its text. */
  public static Request withStreaming(Request request) throws IOException {
    return request.withFound(DataSettings.streaming(request));
  }

  /** Only what follows from a new run's tokenizer and chats. */
  public static Request ofData(Request request) throws IOException {
    Request split = request.withFound(BaseSettings.tokenizerRules(request.resolve()));
    Request read = split.withFound(TrainedTemplate.ofModel(split.resolve(), false));
    return read.withFound(ChatSettings.of(read.resolve(), false));
  }

  /** A name that is given again to a resumed run means the commit that the run began with. */
  public static Request withKeptCommits(Request request) {
    return request.isNew()
        ? request
        : request.withFound(BaseSettings.keptCommits(request::asBegun, request.resolve()));
  }

  private static Request ofNewModel(Request request) throws IOException {
    RunConfig config = request.resolve();
    boolean otherFiles =
        !config.model().init().isEmpty()
            && !config.isSet(DIGEST)
            && (config.isSet("model.init") || config.isSet("data.tokenizer"));
    Settings reset =
        otherFiles
            ? Settings.NONE.withDerived(DIGEST, "", "the file may be a copy of another run's")
            : Settings.NONE;
    Settings found = BaseSettings.withoutDigest(config.with(reset), false).over(reset);
    if (otherFiles) {
      found =
          BaseSettings.otherArchitecture(config.with(found), config.model().digest()).over(found);
    }
    return request.withFound(found);
  }

  private static Request ofResumed(Request request) throws IOException {
    RunConfig config = request.resolve();
    Request kept = request;
    if (!config.model().init().isEmpty()
        && (request.file() != null || request.known().model() != null)) {
      kept =
          request.withFound(
              BaseSettings.kept(request.asBegun(), config)
                  .filter(s -> !s.key().equals(DIGEST) || !config.isSet(DIGEST)));
    }
    return kept.withFound(BaseSettings.recorded(kept.resolve(), true));
  }
}
