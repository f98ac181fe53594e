package org.estafette.training.feed;

import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.StreamSection;
import org.estafette.training.config.setting.Settings;

/** What the data is opened for. That decides which settings follow from it. */
public sealed interface DataUse
    permits DataUse.New,
        DataUse.Recorded,
        DataUse.Joined,
        DataUse.Resumed,
        ResumedStream,
        DataUse.Own,
        DataUse.Measured {
  /** A run that is begun. */
  DataUse NEW = new New(ConfigSource.SAME);

  /** A run that has settled what follows from its data. */
  DataUse RECORDED = new Recorded();

  /** Reads the data. */
  SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException;

  /** For a configuration that may or may not be a run's own. */
  static DataUse of(RunConfig config) {
    return !config.epochs().off() && config.data().size() == 0 ? NEW : RECORDED;
  }

  /** The same on a node that joins. */
  static DataUse joining(RunConfig config, StreamedCorpus.Coordinator coordinator) {
    return of(config) instanceof Recorded ? new Joined(coordinator) : NEW;
  }

  /** A new run, some of whose settings follow its data. */
  record New(ConfigSource source) implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      return SettledData.fresh(config, source, datasets);
    }
  }

  record Recorded() implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      return SettledData.recorded(config, datasets);
    }
  }

  /** A node that reads the run's data, and gets a streamed text's blocks from the coordinator. */
  record Joined(StreamedCorpus.Coordinator coordinator) implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      return StreamSection.of(config).enabled()
          ? new SettledData(config, datasets.join(config, coordinator))
          : SettledData.recorded(config, datasets);
    }
  }

  /** A resumed run by epochs, which may get another length than it had {@code before}. */
  record Resumed(RunConfig before) implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      return SettledData.resumed(before, config, datasets);
    }
  }

  /**
   * A node with other data than the run. Its workers divide all of that among themselves, whichever
   * shards the run gives them.
   */
  record Own(int workers, RunData run) implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      return SettledData.own(config, workers, run, datasets);
    }
  }

  /** The measurement of a stored model. With {@code validationOnly}, all data is for validation. */
  record Measured(boolean validationOnly) implements DataUse {
    @Override
    public SettledData read(RunConfig config, Datasets datasets) throws UnreadableDataException {
      // Other data than the run's may be measured, and none of it is trained on.
      int shards = config.withoutServer() ? config.shards().count() : 1;
      String why = "nothing is trained";
      RunConfig measuring =
          config.epochs().off() && config.data().order().name().equals("shuffled")
              ? config
              : config.with(
                  Settings.NONE
                      .withDerived("epochs", "off", why)
                      .withDerived("data.order", "shuffled", why)
                      .withDerived("shards.count", shards, why));
      if (StreamSection.of(config).enabled()) {
        measuring = measuring.withDerived(StreamSection.POSITION, "", why);
      }
      return new SettledData(measuring, datasets.open(measuring, null, validationOnly));
    }
  }
}
