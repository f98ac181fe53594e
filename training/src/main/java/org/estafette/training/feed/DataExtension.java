package org.estafette.training.feed;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.Settings;

/** What an extension adds to the runs on its kind of data. It is found as a service. */
public interface DataExtension {
  /** That of a run's data, if there is one. */
  static Optional<DataExtension> of(RunConfig config) {
    return Extensions.all(DataExtension.class).stream()
        .filter(data -> data.kind().equals(config.data().kind().name()))
        .findFirst();
  }

  /** The value of {@code data.kind}. */
  String kind();

  /** The keys that, once they are changed, give certain machines a part that no other can take. */
  List<String> aboutMachines();

  /** What a new run settles once, before it opens its data. */
  Settings settle(RunConfig config, Consumer<Notice> notices) throws UnreadableDataException;

  /** The settings for another file than the run's own; the given ones prevail. */
  Settings forOtherFile(Settings given);

  /** What a checkpoint holds beside the parameters, by the name of the file. */
  Map<String, byte[]> files(RunConfig config);

  /** Refuses a resume with settings that the model was not made for. */
  void checkResume(RunConfig before, RunConfig now);
}
