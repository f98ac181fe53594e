package org.estafette;

import java.io.IOException;
import org.estafette.actor.session.OpenedRun;

/** Lets tests in other packages see what a program's configuration resolves to. */
public final class TrainingConfigs {
  private TrainingConfigs() {}

  public static OpenedRun open(TrainingConfig config) throws IOException {
    return config.open().run();
  }
}
