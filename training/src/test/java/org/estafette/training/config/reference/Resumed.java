package org.estafette.training.config.reference;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/** Resumes a configuration without a folder. */
public final class Resumed {
  private Resumed() {}

  /** The configuration that a run has after it was written and read again. */
  public static RunConfig of(RunConfig config) {
    Config written = ConfigFactory.parseString(ConfigWriter.render(config));
    return Request.of(Settings.NONE)
        .withBegun(Settings.of(written.withoutPath("format"), Source.BEGUN_RUN))
        .resolve();
  }
}
